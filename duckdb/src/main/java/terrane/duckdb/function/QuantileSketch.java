package terrane.duckdb.function;

import static terrane.duckdb.function.Arguments.refused;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalDouble;

/// A UDDSketch (Epicoco and others, 2020), which estimates quantiles within a relative error. Its
/// bytes depend only on the values and not on their order, and users store them: see
/// `docs/formats/sketches.md`.
///
/// Bucket `i` counts the magnitudes up to `gamma^i`. When there are too many buckets, each two
/// become one, which squares gamma.
public final class QuantileSketch implements Sketch {
    static final int BUCKETS_MAX = 1_000_000;

    private static final byte KIND = 'U';
    private static final byte VERSION = 1;
    private static final int HEAD_BYTES = 3 + Integer.BYTES + Double.BYTES;
    private static final double ERROR_MIN = 1e-12;

    /// A key is 0 for zero, and else the sign times the sum of this and the bucket's number. So
    /// keys have the order of values. `__uddsketch_key` in `aggregates.sql` makes them.
    private static final long KEY_BASE = 1L << 52;

    private static final int COLLAPSES_MAX = 54;

    /// Below and above 1 for each sign, and zero: no collapse joins these.
    private static final int BUCKETS_MIN = 5;

    private final int bucketsMax;
    private final double error;
    private int collapses;
    private KeyCounts counts = new KeyCounts(0);

    public QuantileSketch(int bucketsMax, double error) {
        this.bucketsMax = bucketsMax;
        this.error = checkedError(error);
    }

    static double checkedError(double error) {
        if (Double.isNaN(error) || error < ERROR_MIN || error >= 1) {
            throw refused("the error rate of a UDDSketch is from 1e-12 to below 1, not %s", error);
        }
        return error;
    }

    public static boolean isPossible(long buckets, double error) {
        return buckets >= 1 && buckets <= BUCKETS_MAX && error >= ERROR_MIN && error < 1;
    }

    /// The logarithm of gamma.
    public static double step(double error) {
        return StrictMath.log((1 + checkedError(error)) / (1 - error));
    }

    /// The key of a finite value.
    ///
    /// @throws ArithmeticException if it depends on the last digit of a logarithm, in which Java
    ///   and DuckDB may differ
    public static long key(double value, double step) {
        if (value == 0) {
            return 0;
        }
        double bucket = Math.log(Math.abs(value)) / step;
        if (Math.abs(bucket - Math.rint(bucket)) < Math.abs(bucket) * 0x1p-50) {
            throw new ArithmeticException("a value lies on the bound of a bucket");
        }
        long key = KEY_BASE + (long) Math.ceil(bucket);
        return value < 0 ? -key : key;
    }

    @Override
    public void add(long key) {
        add(key, 1);
    }

    @Override
    public int sizeBytes() {
        return counts.sizeBytes();
    }

    /// @param key of a sketch without collapses
    void add(long key, long count) {
        counts.add(collapsed(key, collapses), count);
        shrink();
    }

    void merge(QuantileSketch other) {
        if (other.bucketsMax != bucketsMax || Double.compare(other.error, error) != 0) {
            throw refused(
                    "a state was made with %d buckets and the error rate %s; pass these to"
                            + " uddsketch_merge",
                    other.bucketsMax, other.error);
        }
        while (collapses < other.collapses) {
            collapse();
        }
        counts.expect(other.counts.size());
        other.counts.forEach(
                (key, count) -> counts.add(collapsed(key, collapses - other.collapses), count));
        shrink();
    }

    private void shrink() {
        while (counts.size() > Math.max(bucketsMax, BUCKETS_MIN)) {
            collapse();
        }
    }

    private void collapse() {
        var fewer = new KeyCounts(counts.size());
        counts.forEach((key, count) -> fewer.add(collapsed(key, 1), count));
        counts = fewer;
        collapses++;
    }

    private static long collapsed(long key, int times) {
        return Long.signum(key) * (KEY_BASE - ((KEY_BASE - Math.abs(key)) >> times));
    }

    /// Empty if the sketch has no values.
    OptionalDouble quantile(double share) {
        if (Double.isNaN(share) || share < 0 || share > 1) {
            throw refused("a quantile is a number from 0 to 1, not %s", share);
        }
        long[] keys = counts.sortedKeys();
        long total = Arrays.stream(keys).map(counts::count).reduce(0, Math::addExact);
        long rank = Math.min(total, (long) (total * share) + 1);
        for (long key : keys) {
            rank -= counts.count(key);
            if (rank <= 0) {
                return OptionalDouble.of(value(key));
            }
        }
        return OptionalDouble.empty();
    }

    private double value(long key) {
        double alpha = error;
        double gamma = (1 + error) / (1 - error);
        for (int i = 0; i < collapses; i++) {
            alpha = 2 * alpha / (1 + alpha * alpha);
            gamma *= gamma;
        }
        double size = StrictMath.pow(gamma, (double) (Math.abs(key) - KEY_BASE - 1)) * (1 + alpha);
        return Long.signum(key) * Math.min(size, Double.MAX_VALUE);
    }

    @Override
    public byte[] encode() {
        var out = ByteBuffer.allocate(HEAD_BYTES + counts.size() * 2 * Long.BYTES);
        out.put(KIND).put(VERSION).put((byte) collapses).putInt(bucketsMax).putDouble(error);
        for (long key : counts.sortedKeys()) {
            out.putLong(key).putLong(counts.count(key));
        }
        return out.array();
    }

    static QuantileSketch decode(byte[] state) {
        if (state.length < 2 || state[0] != KIND) {
            throw damaged();
        }
        if (state[1] != VERSION) {
            throw refused(
                    "the state of a UDDSketch has a format version that this release cannot read;"
                            + " version=%d",
                    state[1]);
        }
        if (state.length < HEAD_BYTES || (state.length - HEAD_BYTES) % (2 * Long.BYTES) != 0) {
            throw damaged();
        }
        var in = ByteBuffer.wrap(state, 2, state.length - 2);
        int collapses = Byte.toUnsignedInt(in.get());
        var sketch = new QuantileSketch(in.getInt(), in.getDouble());
        sketch.collapses = collapses;
        sketch.counts.expect(in.remaining() / (2 * Long.BYTES));
        while (in.hasRemaining()) {
            long key = in.getLong();
            long count = in.getLong();
            if (count <= 0 || key <= -2 * KEY_BASE || key >= 2 * KEY_BASE) {
                throw damaged();
            }
            sketch.counts.add(key, count);
        }
        if (collapses > COLLAPSES_MAX) {
            throw damaged();
        }
        return sketch;
    }

    private static BadArgumentException damaged() {
        return refused(
                "the value is no state of a UDDSketch; pass a result of Terrane's uddsketch_state"
                        + " or uddsketch_merge");
    }
}
