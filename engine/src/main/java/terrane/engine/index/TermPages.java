package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.tags.TextRanges;
import terrane.core.tags.ValueList;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Sorted keys in the index of a file: where their pages are, and the first key of each. Immutable.
final class TermPages {
    /// A search passes half the keys of a page, in a microsecond or two.
    private static final int SEARCHED_KEYS_MAX = 128;

    /// A search takes as long as to visit so many keys.
    private static final int SEEK_COST = 8;

    /// Keys without postings are long and alike, and compress better in larger pages.
    private static final int PAGE_KEYS_MAX = 512;

    /// A page ends with the key that makes it larger.
    private static final int PAGE_BYTES = 16 << 10;

    /// Longer postings begin a page, so that a search for the keys before does not read them.
    private static final int POSTINGS_BYTES = 2 << 10;

    /// Without postings, keys are found only by their codes.
    private final boolean hasPostings;

    /// For each page, and for the end.
    private final int[] positions;

    private final int[] firstCodes;
    private final byte[][] firstKeys;

    /// @param position of the first page
    TermPages(ByteReader root, int position) {
        hasPostings = root.bool();
        int pages = root.count(2);
        positions = new int[pages + 1];
        firstCodes = new int[pages + 1];
        firstKeys = new byte[hasPostings ? pages : 0][];
        positions[0] = position;
        for (int page = 0; page < pages; page++) {
            positions[page + 1] = positions[page] + root.varint32();
            firstCodes[page + 1] = firstCodes[page] + root.varint32();
            if (hasPostings) {
                firstKeys[page] = root.bytes();
            }
        }
    }

    /// Writes keys in their order.
    static final class Writer {
        private final IndexBlocks blocks;
        private final boolean hasPostings;
        private final ByteWriter directory = new ByteWriter();
        private int pageCount;
        private ByteWriter page = new ByteWriter(PAGE_BYTES);
        private int keyCount;
        private byte[] firstKey = new byte[0];
        private byte[] lastKey = new byte[0];

        Writer(IndexBlocks blocks, boolean hasPostings) {
            this.blocks = blocks;
            this.hasPostings = hasPostings;
        }

        void add(byte[] key) {
            if (keyCount == (hasPostings ? SEARCHED_KEYS_MAX : PAGE_KEYS_MAX)
                    || page.size() > PAGE_BYTES) {
                endPage();
            }
            int shared = keyCount == 0 ? 0 : Arrays.mismatch(lastKey, key);
            page.varint(shared).varint(key.length - shared).raw(key, shared, key.length - shared);
            firstKey = keyCount++ == 0 ? key : firstKey;
            lastKey = key;
        }

        void add(byte[] key, int[] postings) {
            var list = new ByteWriter(16 + postings.length);
            DeltaRuns.write(postings, 0, postings.length, list);
            if (list.size() > POSTINGS_BYTES) {
                endPage();
            }
            add(key);
            page.varint(postings.length).bytes(list.toBytes());
        }

        private void endPage() {
            if (keyCount == 0) {
                return;
            }
            directory.varint(blocks.add(page)).varint(keyCount);
            if (hasPostings) {
                directory.bytes(firstKey);
            }
            pageCount++;
            page = new ByteWriter(PAGE_BYTES);
            keyCount = 0;
        }

        void finish(ByteWriter root) {
            endPage();
            root.bool(hasPostings).varint(pageCount).raw(directory.toBytes(), 0, directory.size());
        }
    }

    /// The position behind the last page.
    int end() {
        return positions[positions.length - 1];
    }

    int keyCount() {
        return firstCodes[firstCodes.length - 1];
    }

    long sizeBytes() {
        long bytes = 8L * positions.length;
        for (byte[] key : firstKeys) {
            bytes += 24 + key.length;
        }
        return bytes;
    }

    Cursor open(IndexBlocks.Source blocks) {
        return new Cursor(blocks);
    }

    /// Where the keys with some codes are, for [IndexBlocks.Source#prefetch].
    IntStream places(IntStream codes) {
        var pages = new BitSet();
        codes.forEach(code -> pages.set(pageOf(code)));
        return IndexBlocks.places(positions, pages.stream());
    }

    private int pageOf(int code) {
        int found = Arrays.binarySearch(firstCodes, code);
        return found >= 0 ? found : -found - 2;
    }

    /// The page that has a key if any has.
    private int pageOf(byte[] key) {
        int found = Arrays.binarySearch(firstKeys, key, Arrays::compareUnsigned);
        return found >= 0 ? found : Math.max(0, -found - 2);
    }

    /// Reads the keys, and stands at one of them. For one thread.
    final class Cursor implements Terms, Terms.Term {
        private final IndexBlocks.Source blocks;
        private byte[] bytes = new byte[0];
        private DeltaRuns in = new DeltaRuns(bytes, 0);
        private int page = -1;
        private int code;
        private byte[] key = new byte[128];
        private int keyLength;
        private int count;
        private int postingsAt;

        private Cursor(IndexBlocks.Source blocks) {
            this.blocks = blocks;
        }

        /// Goes to the first key of a page.
        private void begin(int number) {
            if (number != page) {
                bytes = blocks.block(positions[number], positions[number + 1] - positions[number]);
                page = number;
            }
            in = new DeltaRuns(bytes, 0);
            code = firstCodes[number] - 1;
            step();
        }

        /// Goes to the next key of the page.
        private void step() {
            int shared = in.varint();
            int rest = in.varint();
            keyLength = shared + rest;
            if (key.length < keyLength) {
                key = Arrays.copyOf(key, 2 * keyLength);
            }
            System.arraycopy(bytes, in.position(), key, shared, rest);
            in.skip(rest);
            if (hasPostings) {
                count = in.varint();
                int length = in.varint();
                postingsAt = in.position();
                in.skip(length);
            }
            code++;
        }

        private boolean isLastOfPage() {
            return code + 1 == firstCodes[page + 1];
        }

        private int compareTo(byte[] other) {
            return Arrays.compareUnsigned(key, 0, keyLength, other, 0, other.length);
        }

        /// Goes to the first key that is not less than `wanted`, or to the last one of its page.
        private void seek(byte[] wanted) {
            int number = pageOf(wanted);
            if (number != page || compareTo(wanted) > 0) {
                begin(number);
            }
            while (compareTo(wanted) < 0 && !isLastOfPage()) {
                step();
            }
        }

        /// All keys, of which this reads those that are asked for.
        ValueList keys() {
            return new ValueList() {
                @Override
                public int count() {
                    return keyCount();
                }

                @Override
                public byte[] get(int wanted) {
                    return key(wanted);
                }

                @Override
                public long sizeBytes() {
                    return bytes.length;
                }
            };
        }

        /// The key with a code. Fast if the codes ascend.
        byte[] key(int wanted) {
            if (page < 0 || wanted < code || wanted >= firstCodes[page + 1]) {
                begin(pageOf(wanted));
            }
            while (code < wanted) {
                step();
            }
            return key();
        }

        private void prefetch(IntStream pages) {
            if (firstKeys.length > 0) {
                blocks.prefetch(IndexBlocks.places(positions, pages.distinct()).toArray());
            }
        }

        @Override
        public void find(byte[][] keys, Consumer<Term> visitor) {
            if (blocks.isRemote()) {
                prefetch(Arrays.stream(keys).mapToInt(TermPages.this::pageOf));
            }
            for (int i = 0; i < keys.length && firstKeys.length > 0; i++) {
                // A key that the search before has passed is not there.
                if (i == 0 || compareTo(keys[i]) < 0) {
                    seek(keys[i]);
                }
                if (compareTo(keys[i]) == 0) {
                    visitor.accept(this);
                }
            }
        }

        @Override
        public void scan(TextRanges ranges, Consumer<Term> visitor) {
            if (blocks.isRemote()) {
                prefetch(IntStream.range(0, ranges.count()).flatMap(each -> pagesOf(ranges, each)));
            }
            for (int range = 0; range < ranges.count() && firstKeys.length > 0; range++) {
                scan(ranges.from(range), ranges.end(range), visitor);
            }
        }

        private IntStream pagesOf(TextRanges ranges, int range) {
            return IntStream.rangeClosed(pageOf(ranges.from(range)), lastPage(ranges.end(range)));
        }

        private void scan(byte[] from, byte @Nullable [] end, Consumer<Term> visitor) {
            seek(from);
            int lastPage = lastPage(end);
            // Only the last key of a page can be less than the one that was sought.
            boolean isWithin = compareTo(from) >= 0;
            while (end == null || compareTo(end) < 0) {
                if (isWithin) {
                    visitor.accept(this);
                }
                isWithin = true;
                if (!isLastOfPage()) {
                    step();
                } else if (page < lastPage) {
                    begin(page + 1);
                } else {
                    return;
                }
            }
        }

        /// The last page with a key that is less than `end`, or else the first.
        private int lastPage(byte @Nullable [] end) {
            if (end == null) {
                return firstKeys.length - 1;
            }
            int found = Arrays.binarySearch(firstKeys, end, Arrays::compareUnsigned);
            return Math.max(0, found >= 0 ? found - 1 : -found - 2);
        }

        @Override
        public long scanCost(TextRanges ranges) {
            long cost = 0;
            for (int range = 0; range < ranges.count() && firstKeys.length > 0; range++) {
                int keys =
                        firstCodes[lastPage(ranges.end(range)) + 1]
                                - firstCodes[pageOf(ranges.from(range))];
                // It mostly has only a part of its first and last page.
                cost += Math.max(SEEK_COST, keys - SEARCHED_KEYS_MAX);
            }
            return cost;
        }

        @Override
        public int code() {
            return code;
        }

        @Override
        public byte[] key() {
            return Arrays.copyOf(key, keyLength);
        }

        @Override
        public int count() {
            return count;
        }

        @Override
        public void addTo(BitSet postings) {
            new DeltaRuns(bytes, postingsAt).addTo(postings, count);
        }

        @Override
        public int[] postings() {
            int[] postings = new int[count];
            new DeltaRuns(bytes, postingsAt).read(postings, count);
            return postings;
        }

        @Override
        public int anyIn(BitSet set) {
            for (int posting : postings()) {
                if (set.get(posting)) {
                    return posting;
                }
            }
            return -1;
        }
    }
}
