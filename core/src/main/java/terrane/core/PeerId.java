package terrane.core;

/// The id of a datanode from its configuration: an unsigned number, from 0 on. It belongs to one
/// [Incarnation] at a time.
public record PeerId(long value) implements Comparable<PeerId> {
    /// @param parameter name of the parameter, for the error message
    /// @throws TerraneException.Rejected if `text` is not an unsigned 64-bit decimal
    public static PeerId parse(String parameter, String text) {
        return new PeerId(IntegerParser.parse(parameter, text, IntegerParser.UNSIGNED, "1"));
    }

    @Override
    public int compareTo(PeerId other) {
        return Long.compareUnsigned(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(value);
    }

    /// Written out, because the generated method is slow until the JVM has compiled it thoroughly.
    @Override
    public boolean equals(Object other) {
        return other instanceof PeerId that && value == that.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }
}
