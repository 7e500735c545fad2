package terrane.duckdb.function;

import com.dynatrace.hash4j.distinctcount.HyperLogLog;
import com.dynatrace.hash4j.hashing.Hashing;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.TreeSet;

/// A HyperLogLog sketch, which counts distinct values. Its bytes depend only on the set of values,
/// and users store them: see `docs/formats/sketches.md`.
///
/// A value becomes a token: 16 bits of its hash, and the number of zeros behind them. A small
/// sketch keeps the tokens, which tell more values apart than registers do.
final class DistinctSketch {
    private static final byte KIND = 'H';
    private static final byte VERSION = 1;
    private static final byte SPARSE = 0;
    private static final byte DENSE = 1;
    private static final int HEAD_BYTES = 3;

    private static final int PRECISION = 14;
    private static final int DENSE_BYTES = (1 << PRECISION) * 6 / 8;
    private static final int INDEX_BITS = 16;
    private static final int ZERO_BITS = 6;
    private static final int ZEROS_MAX = Long.SIZE - INDEX_BITS;
    private static final int TOKEN_BYTES = 3;

    /// More would take more bytes than the registers.
    private static final int TOKENS_MAX = DENSE_BYTES / TOKEN_BYTES;

    private final TreeSet<Integer> tokens = new TreeSet<>();
    private @Nullable HyperLogLog registers;

    static int token(String value) {
        long hash = Hashing.murmur3_128().hashBytesToLong(value.getBytes(StandardCharsets.UTF_8));
        int zeros = Math.min(Long.numberOfLeadingZeros(hash << INDEX_BITS), ZEROS_MAX);
        return (int) (hash >>> ZEROS_MAX) << ZERO_BITS | zeros;
    }

    private static int zeros(int token) {
        return token & ((1 << ZERO_BITS) - 1);
    }

    /// One of the hashes that have this token.
    private static long hash(int token) {
        return (long) (token >>> ZERO_BITS) << ZEROS_MAX | (1L << (ZEROS_MAX - 1)) >>> zeros(token);
    }

    void add(int token) {
        if (registers != null) {
            registers.add(hash(token));
        } else if (tokens.add(token) && tokens.size() > TOKENS_MAX) {
            var _ = dense();
        }
    }

    private HyperLogLog dense() {
        var dense = registers == null ? HyperLogLog.create(PRECISION) : registers;
        tokens.forEach(token -> dense.add(hash(token)));
        tokens.clear();
        registers = dense;
        return dense;
    }

    /// Adds the values of a stored sketch.
    void merge(byte[] state) {
        if (state.length < HEAD_BYTES || state[0] != KIND) {
            throw damaged();
        }
        if (state[1] != VERSION) {
            throw Arguments.refused(
                    "the state of hll has a format version that this release cannot read;"
                            + " version=%d",
                    state[1]);
        }
        int size = state.length - HEAD_BYTES;
        if (state[2] == DENSE && size == DENSE_BYTES) {
            dense().add(HyperLogLog.wrap(Arrays.copyOfRange(state, HEAD_BYTES, state.length)));
            return;
        }
        if (state[2] != SPARSE || size % TOKEN_BYTES != 0) {
            throw damaged();
        }
        var in = ByteBuffer.wrap(state, HEAD_BYTES, size);
        while (in.hasRemaining()) {
            int token = Byte.toUnsignedInt(in.get()) << 16 | in.getChar();
            if (token >>> (INDEX_BITS + ZERO_BITS) != 0 || zeros(token) > ZEROS_MAX) {
                throw damaged();
            }
            add(token);
        }
    }

    private static BadArgumentException damaged() {
        return Arguments.refused(
                "the value is no state of hll; pass a result of Terrane's hll or hll_merge");
    }

    byte[] encode() {
        var out =
                ByteBuffer.allocate(
                        HEAD_BYTES
                                + (registers == null ? tokens.size() * TOKEN_BYTES : DENSE_BYTES));
        out.put(KIND).put(VERSION).put(registers == null ? SPARSE : DENSE);
        tokens.forEach(token -> out.put((byte) (token >>> 16)).putShort(token.shortValue()));
        return (registers == null ? out : out.put(registers.getState())).array();
    }

    long count() {
        if (registers != null) {
            return Math.round(registers.getDistinctCountEstimate());
        }
        // Two values have one token with a probability of 1 in 3 * 2^16.
        double count = tokens.size();
        return Math.round(count + count * (count - 1) / (6 << INDEX_BITS));
    }
}
