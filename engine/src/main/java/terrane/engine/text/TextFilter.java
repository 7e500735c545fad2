package terrane.engine.text;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.Dictionary;
import terrane.engine.page.PlainTexts;
import terrane.engine.page.ScanCache;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/// A Bloom filter of one page of texts, which spares a search unpacking the page. It lives only in
/// the cache. Immutable.
public final class TextFilter implements ScanCache.Entry {
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// With three, each page of logs would have all grams of a hexadecimal id.
    private static final int GRAM_BYTES = Integer.BYTES;

    /// Capitals of ASCII count as small letters, so that one filter serves `ILIKE` too.
    private static final int SMALL_LETTERS = 0x2020_2020;

    private static final int BEYOND_ASCII = 0x8080_8080;
    private static final int MULTIPLIER = 0x9E37_79B1;

    /// Gathers the lowest bits of eight bytes in the highest byte.
    private static final long GATHER = 0x0102_0408_1020_4080L;

    /// Most grams of a page repeat.
    private static final int TEXT_BYTES_OF_BIT = 2;

    /// With these two, about one filter in 200 passes a value that it does not have.
    private static final int BITS_OF_ROW = 16;

    private static final int HASHES_OF_VALUE = 3;
    private static final int BITS_MAX = 1 << 20;

    /// What a filter has of each text.
    public enum Kind {
        /// Any four neighbouring bytes.
        GRAMS,
        /// The whole text.
        VALUES
    }

    /// What a page must have if one of its texts passes a test: all hashes of one choice.
    ///
    /// @param asciiChoices for a page that has only ASCII
    public record Probe(Kind kind, List<int[]> choices, List<int[]> asciiChoices) {
        /// With more, nearly each page would pass by chance.
        private static final int CHOICES_MAX = 128;

        /// For texts that contain all of some literals.
        ///
        /// @param inAscii the same for texts that have only ASCII
        /// @return null if they are too short
        static @Nullable Probe ofLiterals(List<byte[]> literals, List<byte[]> inAscii) {
            int[] hashes = gramHashes(inAscii);
            return hashes.length == 0
                    ? null
                    : new Probe(Kind.GRAMS, List.of(gramHashes(literals)), List.of(hashes));
        }

        /// For texts that equal one of some values; null if these are too many.
        static @Nullable Probe ofValues(List<byte[]> values) {
            if (values.size() > CHOICES_MAX) {
                return null;
            }
            var choices = values.stream().map(each -> valueHashes(each, 0, each.length)).toList();
            return new Probe(Kind.VALUES, choices, choices);
        }

        /// For texts that pass one of some tests; null unless there are tests, and all have probes
        /// of grams.
        static @Nullable Probe ofAny(List<TextFunction> tests) {
            var choices = new ArrayList<int[]>();
            var asciiChoices = new ArrayList<int[]>();
            for (var test : tests) {
                var probe = test.probe();
                if (probe == null || probe.kind != Kind.GRAMS) {
                    return null;
                }
                choices.addAll(probe.choices);
                asciiChoices.addAll(probe.asciiChoices);
            }
            return tests.isEmpty() ? null : new Probe(Kind.GRAMS, choices, asciiChoices);
        }
    }

    private final int firstRow;
    private final long[] bits;
    private final boolean isAscii;

    /// Counted from the first row.
    private final BitSet nulls = new BitSet(0);

    TextFilter(Kind kind, PlainTexts page, int firstRow, int endRow) {
        this.firstRow = firstRow;
        // A byte is set without being read.
        byte[] marks = new byte[bitCount(kind, page, endRow - firstRow)];
        int allBytes = 0;
        for (int row = firstRow; row < endRow; row++) {
            int start = page.start(row);
            if (start < 0) {
                nulls.set(row - firstRow);
            } else if (kind == Kind.GRAMS) {
                allBytes |= markGrams(page.bytes(), start, page.end(start), marks);
            } else {
                for (int hash : valueHashes(page.bytes(), start, page.end(start))) {
                    marks[hash >>> shift(marks.length)] = 1;
                }
            }
        }
        this.isAscii = (allBytes & BEYOND_ASCII) == 0;
        this.bits = pack(marks);
    }

    /// A power of two.
    private static int bitCount(Kind kind, PlainTexts page, int rows) {
        long wanted =
                kind == Kind.GRAMS
                        ? page.sizeBytes() / TEXT_BYTES_OF_BIT
                        : (long) BITS_OF_ROW * rows;
        return Integer.highestOneBit(Math.clamp(wanted + wanted / 2, Long.SIZE, BITS_MAX));
    }

    private static int shift(int bitCount) {
        return Integer.numberOfLeadingZeros(bitCount - 1);
    }

    /// @return the bits of all grams
    private static int markGrams(byte[] text, int from, int to, byte[] marks) {
        int shift = shift(marks.length);
        int all = 0;
        for (int at = from; at <= to - GRAM_BYTES; at++) {
            int gram = (int) INT.get(text, at);
            all |= gram;
            marks[(hash(gram) >>> shift) & (marks.length - 1)] = 1;
        }
        return all;
    }

    private static int hash(int gram) {
        return (gram | SMALL_LETTERS) * MULTIPLIER;
    }

    private static long[] pack(byte[] marks) {
        long[] bits = new long[marks.length / Long.SIZE];
        for (int at = 0; at < marks.length; at += Long.BYTES) {
            bits[at / Long.SIZE] |= (((long) LONG.get(marks, at) * GATHER) >>> 56) << at;
        }
        return bits;
    }

    /// The hashes that a filter of [Kind#GRAMS] has if a text contains all of some literals.
    private static int[] gramHashes(List<byte[]> literals) {
        return literals.stream()
                .flatMapToInt(literal ->
                        IntStream.rangeClosed(0, literal.length - GRAM_BYTES)
                                .map(at -> hash((int) INT.get(literal, at))))
                .toArray();
    }

    /// The hashes that a filter of [Kind#VALUES] has for a text.
    private static int[] valueHashes(byte[] bytes, int from, int to) {
        int[] hashes = new int[HASHES_OF_VALUE];
        int hash = Dictionary.hash(bytes, from, to - from);
        for (int i = 0; i < hashes.length; i++) {
            hash = (Integer.rotateLeft(hash, Short.SIZE) + 1) * MULTIPLIER;
            hashes[i] = hash;
        }
        return hashes;
    }

    /// @param probe of this filter's kind
    boolean mayPass(Probe probe) {
        for (int[] hashes : isAscii ? probe.asciiChoices() : probe.choices()) {
            if (hasAll(hashes)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasAll(int[] hashes) {
        int shift = shift(bits.length * Long.SIZE);
        for (int hash : hashes) {
            int bit = hash >>> shift;
            if ((bits[bit / Long.SIZE] & (1L << bit)) == 0) {
                return false;
            }
        }
        return true;
    }

    public boolean hasNulls() {
        return !nulls.isEmpty();
    }

    /// @param row of the file
    public boolean isNull(int row) {
        return nulls.get(row - firstRow);
    }

    @Override
    public long sizeBytes() {
        return (long) Long.BYTES * bits.length + nulls.size() / Byte.SIZE;
    }
}
