package terrane.core;

/// Id of one run of a process: 128 random bits, created at start. A datanode that restarts has
/// another incarnation.
public record Incarnation(long high, long low) implements Comparable<Incarnation> {
    public static Incarnation random(Randomness randomness) {
        return new Incarnation(randomness.nextLong(), randomness.nextLong());
    }

    @Override
    public int compareTo(Incarnation other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    @Override
    public String toString() {
        return "%016x%016x".formatted(high, low);
    }

    /// Written out, because the generated method is slow until the JVM has compiled it thoroughly.
    @Override
    public boolean equals(Object other) {
        return other instanceof Incarnation that && high == that.high && low == that.low;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(high) + Long.hashCode(low);
    }
}
