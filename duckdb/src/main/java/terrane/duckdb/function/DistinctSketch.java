package terrane.duckdb.function;

import com.dynatrace.hash4j.distinctcount.HyperLogLog;
import com.dynatrace.hash4j.hashing.Hashing;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A HyperLogLog sketch, which counts distinct values. Its bytes depend only on the set of values,
/// and users store them: see `docs/formats/sketches.md`.
///
/// A value becomes a token: 16 bits of its hash, and the number of zeros behind them. A small
/// sketch keeps the tokens, which tell more values apart than registers do.
public final class DistinctSketch implements Sketch {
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

    private static final int MULTIPLIER = 0x9E3779B9;

    /// Until there are registers, a hash table that is at most half full: 1 more than a token, or
    /// 0.
    private int[] tokens = new int[8];

    private int tokenCount;
    private @Nullable HyperLogLog registers;

    static int token(String value) {
        byte[] text = value.getBytes(StandardCharsets.UTF_8);
        return token(text, 0, text.length);
    }

    public static int token(byte[] text, int from, int to) {
        long hash = Hashing.murmur3_128().hashBytesToLong(text, from, to - from);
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

    @Override
    public void add(long token) {
        if (registers != null) {
            registers.add(hash((int) token));
            return;
        }
        tokenCount += put((int) token + 1) ? 1 : 0;
        if (tokenCount > TOKENS_MAX) {
            var _ = dense();
        } else if (2 * tokenCount > tokens.length) {
            int[] all = listed();
            tokens = new int[2 * tokens.length];
            for (int each : all) {
                var _ = put(each + 1);
            }
        }
    }

    /// @return whether it is new
    private boolean put(int entry) {
        int mask = tokens.length - 1;
        int at = (entry * MULTIPLIER) >>> Integer.numberOfLeadingZeros(mask);
        while (tokens[at] != 0 && tokens[at] != entry) {
            at = (at + 1) & mask;
        }
        boolean isNew = tokens[at] == 0;
        tokens[at] = entry;
        return isNew;
    }

    private int[] listed() {
        int[] all = new int[tokenCount];
        for (int at = 0, found = 0; found < all.length; at++) {
            all[found] = tokens[at] - 1;
            found += -tokens[at] >>> 31;
        }
        return all;
    }

    @Override
    public int sizeBytes() {
        return 64 + (registers == null ? Integer.BYTES * tokens.length : DENSE_BYTES);
    }

    private HyperLogLog dense() {
        var dense = registers == null ? HyperLogLog.create(PRECISION) : registers;
        for (int token : listed()) {
            dense.add(hash(token));
        }
        tokens = new int[0];
        tokenCount = 0;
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

    @Override
    public byte[] encode() {
        var out =
                ByteBuffer.allocate(
                        HEAD_BYTES + (registers == null ? tokenCount * TOKEN_BYTES : DENSE_BYTES));
        out.put(KIND).put(VERSION).put(registers == null ? SPARSE : DENSE);
        int[] all = listed();
        Arrays.sort(all);
        for (int token : all) {
            out.put((byte) (token >>> 16)).putShort((short) token);
        }
        return (registers == null ? out : out.put(registers.getState())).array();
    }

    long count() {
        if (registers != null) {
            return Math.round(registers.getDistinctCountEstimate());
        }
        // Two values have one token with a probability of 1 in 3 * 2^16.
        double count = tokenCount;
        return Math.round(count + count * (count - 1) / (6 << INDEX_BITS));
    }
}
