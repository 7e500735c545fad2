package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.core.partition.PartitionExpr;
import terrane.core.scan.Predicate;
import terrane.core.scan.Words;
import terrane.core.table.Literal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// The Bloom filters of one column of a data file: one for each [#ROWS] rows, with their words.
///
/// A filter consists of blocks of 64 bytes, each with a checksum of its own, and all bits of a word
/// lie in one block. So a search reads one block for each filter, and keeps none in memory.
///
/// @param hasParts whether the filters also have the parts of words; see [Words]
public record WordFilters(List<ParquetFooter.Extent> extents, boolean hasParts) {
    /// Few enough that a match makes a search decode only a page or two.
    public static final int ROWS = 8_192;

    private static final int BLOCK_BYTES = 64;
    private static final int BITS_BYTES = BLOCK_BYTES - Integer.BYTES;
    private static final int BITS_OF_WORD = 7;

    /// 14 bits for each word: one filter in 300 matches a word that it does not have.
    private static final int WORDS_IN_BLOCK = 34;

    /// The values or terms of which a row must have at least one, to meet a condition. Empty if the
    /// condition does not say so.
    public static List<String> neededTexts(Predicate condition) {
        List<Literal> values =
                switch (condition) {
                    case Predicate.HasTerm terms ->
                            terms.terms().stream().<Literal>map(Literal.Text::new).toList();
                    case Predicate.In in -> in.values();
                    case Predicate.Compare compare ->
                            compare.operator() == PartitionExpr.Operator.EQ
                                    ? List.of(compare.value())
                                    : List.of();
                    case Predicate.IsNull _, Predicate.InShare _ -> List.of();
                };
        return values.stream().allMatch(Literal.Text.class::isInstance)
                ? values.stream().map(value -> ((Literal.Text) value).value()).toList()
                : List.of();
    }

    public static long[] hashes(String text) {
        var hashes = LongStream.builder();
        Words.hashes(text.getBytes(StandardCharsets.UTF_8), hashes);
        return hashes.build().toArray();
    }

    /// What a filter has if one of its texts has the term.
    public static long[] termHashes(String term, boolean hasParts) {
        var hashes = LongStream.builder();
        Words.termHashes(term.getBytes(StandardCharsets.UTF_8), hasParts, hashes);
        return hashes.build().distinct().toArray();
    }

    private static int blockOf(long hash, long blocks) {
        return (int) (((hash >>> 32) * blocks) >>> 32);
    }

    /// @param number from 0 to before [#BITS_OF_WORD]
    private static int bitOf(long hash, int number) {
        long mixed = (hash + number) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xBF58476D1CE4E5B9L;
        return (int) (((mixed >>> 32) * (8 * BITS_BYTES)) >>> 32);
    }

    private static int checksum(byte[] bytes, int at) {
        var crc = new CRC32();
        crc.update(bytes, at, BITS_BYTES);
        return (int) crc.getValue();
    }

    /// Whether the rows of a filter may have all these words.
    ///
    /// @throws terrane.core.TerraneException.Corrupt if a block is damaged
    public boolean mayHave(RangeReader file, int filter, long[] hashes) throws IOException {
        var extent = extents.get(filter);
        byte[] block = new byte[BLOCK_BYTES];
        for (long hash : hashes) {
            long number = blockOf(hash, (extent.end() - extent.start()) / BLOCK_BYTES);
            file.read(extent.start() + number * BLOCK_BYTES, block, BLOCK_BYTES);
            check(file, block, 0);
            if (!isSet(block, 0, hash)) {
                return false;
            }
        }
        return true;
    }

    /// Makes one filter for all words of some texts.
    public static byte[] inMemory(byte[][] texts) {
        var builder = new Builder(0);
        for (byte[] text : texts) {
            Words.filterHashes(text, builder);
        }
        builder.endFilter();
        return builder.unwritten.getFirst();
    }

    /// Whether the texts of a filter [in memory][#inMemory] may have all these words.
    public static boolean mayHave(byte[] filter, long[] hashes) {
        for (long hash : hashes) {
            if (!isSet(filter, blockOf(hash, filter.length / BLOCK_BYTES) * BLOCK_BYTES, hash)) {
                return false;
            }
        }
        return true;
    }

    /// @param at where the block of the hash begins
    private static boolean isSet(byte[] bytes, int at, long hash) {
        for (int i = 0; i < BITS_OF_WORD; i++) {
            int bit = bitOf(hash, i);
            if ((bytes[at + (bit >> 3)] & (1 << (bit & 7))) == 0) {
                return false;
            }
        }
        return true;
    }

    private static void check(RangeReader file, byte[] bytes, int at) {
        if (PageBuffer.getInt(bytes, at + BITS_BYTES) != checksum(bytes, at)) {
            throw ParquetFooter.corrupt(file, "filter of words");
        }
    }

    /// Reads all blocks, and checks them.
    void verify(RangeReader file) throws IOException {
        for (var extent : extents) {
            byte[] bytes = new byte[Math.toIntExact(extent.end() - extent.start())];
            file.read(extent.start(), bytes, bytes.length);
            for (int at = 0; at < bytes.length; at += BLOCK_BYTES) {
                check(file, bytes, at);
            }
        }
    }

    /// As the footer has them: `start+length`, with commas between.
    String encode() {
        return extents.stream()
                .map(each -> each.start() + "+" + (each.end() - each.start()))
                .collect(Collectors.joining(","));
    }

    static WordFilters decode(String text, boolean hasParts) {
        return new WordFilters(
                Stream.of(text.split(",", -1))
                        .map(each ->
                                Stream.of(each.split("\\+", 2))
                                        .mapToLong(Long::parseLong)
                                        .toArray())
                        .map(each -> new ParquetFooter.Extent(each[0], each[0] + each[1]))
                        .toList(),
                hasParts);
    }

    /// Makes the filters of a column while it is written.
    static final class Builder implements LongConsumer {
        private final int rowCount;
        private final List<byte[]> unwritten = new ArrayList<>();
        private final List<ParquetFooter.Extent> extents = new ArrayList<>();

        /// The distinct hashes of the current filter, in a table that is at most half full; 0 is a
        /// free place.
        private long[] hashes = new long[1 << 10];

        private int hashCount;
        private int row;

        Builder(int rowCount) {
            this.rowCount = rowCount;
        }

        /// Takes rows as [ParquetWriter#append] does.
        void add(
                byte[][] dictionary, int[] codes, long @Nullable [] validity, int from, int count) {
            int previous = -1;
            for (int i = from; i < from + count; i++) {
                if ((validity == null || (validity[i >> 6] & (1L << i)) != 0)
                        && codes[i] != previous) {
                    previous = codes[i];
                    Words.filterHashes(dictionary[previous], this);
                }
                if (++row % ROWS == 0 || row == rowCount) {
                    endFilter();
                    previous = -1;
                }
            }
        }

        @Override
        public void accept(long hash) {
            if (insert(hashes, hash) && 2 * ++hashCount > hashes.length) {
                long[] larger = new long[2 * hashes.length];
                LongStream.of(hashes).forEach(each -> insert(larger, each));
                hashes = larger;
            }
        }

        /// @return whether it is new
        private static boolean insert(long[] table, long hash) {
            int place = (int) hash & (table.length - 1);
            while (table[place] != 0 && table[place] != hash) {
                place = (place + 1) & (table.length - 1);
            }
            boolean isNew = table[place] != hash;
            table[place] = hash;
            return isNew;
        }

        /// Each filter also gets the hash 0, which the table cannot hold.
        private void endFilter() {
            int blocks = 1 + hashCount / WORDS_IN_BLOCK;
            byte[] bytes = new byte[blocks * BLOCK_BYTES];
            set(bytes, 0);
            for (long hash : hashes) {
                if (hash != 0) {
                    set(bytes, hash);
                }
            }
            var numbers = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            for (int at = 0; at < bytes.length; at += BLOCK_BYTES) {
                numbers.putInt(at + BITS_BYTES, checksum(bytes, at));
            }
            unwritten.add(bytes);
            Arrays.fill(hashes, 0);
            hashCount = 0;
        }

        private static void set(byte[] bytes, long hash) {
            int at = blockOf(hash, bytes.length / BLOCK_BYTES) * BLOCK_BYTES;
            for (int i = 0; i < BITS_OF_WORD; i++) {
                int bit = bitOf(hash, i);
                bytes[at + (bit >> 3)] |= (byte) (1 << (bit & 7));
            }
        }

        /// Writes the filters that are complete. Only between two row groups.
        void write(PageOutput output) throws IOException {
            for (byte[] bytes : unwritten) {
                extents.add(
                        new ParquetFooter.Extent(
                                output.position(), output.position() + bytes.length));
                output.raw(bytes, bytes.length);
            }
            unwritten.clear();
        }

        WordFilters build() {
            return new WordFilters(List.copyOf(extents), true);
        }
    }
}
