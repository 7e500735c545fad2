package terrane.engine.memtable;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.LargeArrays;
import terrane.core.rows.PackedBatch;
import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.core.tags.PackedDictionary;
import terrane.core.tags.ValueList;
import terrane.core.tags.ValuePacker;
import terrane.engine.index.SeriesFilter;
import terrane.engine.index.SeriesPostings;
import terrane.engine.index.UsedCodes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Numbers the series of one memtable, from 0 in the order in which they come. A series is a set of
/// tags. The numbers are private to the memtable: no file, record or message has them.
///
/// Called under the memtable's lock, except for [View].
public final class SeriesTable {
    /// Clients send the same series again and again, so whole tag sections repeat. A section of
    /// 5,000 series is compared in a microsecond and decoded in 300.
    private static final int SECTIONS_MAX = 64;

    /// Longer sections of metrics are not kept. They come again only if the log has no numbers of
    /// series.
    private static final int LABEL_SECTION_BYTES_MAX = 128 << 10;

    /// In how many places a section may be. With one, a client whose series take 20 requests would
    /// lose some of their sections each time.
    private static final int CHOICES = 4;

    /// From here on the hash table grows in smaller steps: its memory counts more than its copies.
    private static final int LARGE_PLACES = 1 << 20;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final @Nullable Section[] sections = new Section[SECTIONS_MAX];

    /// The samples of sections that came once. Most of those that come once never come again, so
    /// only the second time they are kept.
    private final int[] seen = new int[4 * SECTIONS_MAX];

    private int replaced;
    private final boolean hasLabels;
    private final SeriesPostings postings = new SeriesPostings();
    private View view = new View(0, List.of(), postings);
    private final List<Tag> tags = new ArrayList<>();
    private int count;

    /// Series + 1 at each taken place; at most half full.
    private int[] places = new int[64];

    private long[] hashes = new long[16];

    /// Tag sets that came before, with the numbers of their series.
    private record Section(byte[] bytes, int[] numbers) {
        boolean isIn(PackedBatch batch) {
            return numbers.length == batch.seriesCount()
                    && Arrays.equals(
                            bytes,
                            0,
                            bytes.length,
                            batch.bytes(),
                            batch.tagsFrom(),
                            batch.tagsTo());
        }
    }

    /// One tag column: its distinct values, and for each series 0 for null, otherwise 1 more than
    /// the value's code.
    private static final class Tag {
        final int columnId;
        final ColumnType type;
        final PackedDictionary values;
        int[] codes;

        Tag(int columnId, ColumnType type, int room, long plainBytesMax) {
            this.values = new PackedDictionary(plainBytesMax);
            this.columnId = columnId;
            this.type = type;
            this.codes = new int[room];
        }
    }

    /// The series as they were when it was taken. Later series do not appear in it; what it refers
    /// to does not change.
    ///
    /// A view equals only itself. Scans use views as weak keys, so that they do not keep the series
    /// of all files that they have passed.
    public static final class View {
        /// Of a flat source: one series without tags.
        public static final View FLAT = new View(1, List.of());

        private final int count;
        private final List<TagView> tags;

        /// Shared with the later views of a memtable. Null in a selection.
        private final @Nullable SeriesPostings postings;

        /// All series of a file.
        public View(int count, List<TagView> tags) {
            this(count, tags, new SeriesPostings());
        }

        private View(int count, List<TagView> tags, @Nullable SeriesPostings postings) {
            this.count = count;
            this.tags = tags;
            this.postings = postings;
        }

        /// Only those series of a source that an index has found for one query.
        public static View selection(int count, List<TagView> tags) {
            return new View(count, tags, null);
        }

        /// About what the tags take in memory. Looks at every value.
        public long tagBytes() {
            long bytes = 4L * count * tags.size();
            for (var tag : tags) {
                bytes += tag.values().sizeBytes();
            }
            return bytes;
        }

        public boolean isSelection() {
            return postings == null;
        }

        /// The numbers of the series that meet some conditions, ascending. Not for a selection.
        public int[] find(SeriesFilter filter) {
            return find(filter, new BitSet(0));
        }

        /// As if some series did not exist.
        public int[] find(SeriesFilter filter, BitSet ignored) {
            return Objects.requireNonNull(postings).find(filter, tags, count, ignored);
        }

        /// Some of these series, numbered from 0.
        public View select(int[] numbers) {
            var selected = new ArrayList<TagView>();
            for (var tag : tags) {
                int[] codes = new int[numbers.length];
                Arrays.setAll(codes, i -> tag.codes[numbers[i]]);
                var values = tag.values.pick(UsedCodes.renumber(codes));
                selected.add(new TagView(tag.columnId, tag.type, values, codes));
            }
            return selection(numbers.length, selected);
        }

        public int count() {
            return count;
        }

        public List<TagView> tags() {
            return tags;
        }

        /// @return the tag column, or null in every series if it is not here
        public Optional<TagView> tag(int columnId) {
            for (var tag : tags) {
                if (tag.columnId() == columnId) {
                    return Optional.of(tag);
                }
            }
            return Optional.empty();
        }
    }

    /// @param codes the first [View#count] are in use
    public record TagView(int columnId, ColumnType type, ValueList values, int[] codes)
            implements SeriesPostings.Tag {}

    /// @param hasLabels only then values are packed: those of other tags share no pieces
    SeriesTable(boolean hasLabels) {
        this.hasLabels = hasLabels;
    }

    private Tag addTag(int columnId, ColumnType type) {
        boolean isLabels = hasLabels && columnId == MetricTables.LABELS_COLUMN;
        tags.add(
                new Tag(
                        columnId,
                        type,
                        hashes.length,
                        isLabels ? ValuePacker.KEPT_PLAIN_BYTES : Long.MAX_VALUE));
        return tags.getLast();
    }

    int count() {
        return count;
    }

    /// The same object until there are more series or tags.
    View view() {
        if (view.count() != count || view.tags().size() != tags.size()) {
            view = newView();
        }
        return view;
    }

    private View newView() {
        return new View(
                count,
                tags.stream()
                        .map(tag ->
                                new TagView(tag.columnId, tag.type, tag.values.values(), tag.codes))
                        .toList(),
                postings);
    }

    /// The numbers of the batch's series, in the batch's order. Not to be changed.
    int[] numbers(PackedBatch batch) {
        if (hasLabels && batch.tagsTo() - batch.tagsFrom() > LABEL_SECTION_BYTES_MAX) {
            return decode(batch);
        }
        int sample = sample(batch.bytes(), batch.tagsFrom(), batch.tagsTo());
        int place = sample & (SECTIONS_MAX - 1);
        for (int i = 0; i < CHOICES; i++) {
            var known = sections[(place + i) & (SECTIONS_MAX - 1)];
            if (known != null && known.isIn(batch)) {
                return known.numbers;
            }
        }
        int[] numbers = decode(batch);
        if (seen[sample & (seen.length - 1)] == sample) {
            byte[] bytes = Arrays.copyOfRange(batch.bytes(), batch.tagsFrom(), batch.tagsTo());
            int choice = replaced++ & (CHOICES - 1);
            sections[(place + choice) & (SECTIONS_MAX - 1)] = new Section(bytes, numbers);
        }
        seen[sample & (seen.length - 1)] = sample;
        return numbers;
    }

    /// Tells most sections apart by their length and a few bytes.
    static int sample(byte[] bytes, int from, int to) {
        int step = Math.max(1, (to - from) / 16);
        int hash = to - from;
        for (int at = from; at < to; at += step) {
            hash = 31 * hash + bytes[at];
        }
        return hash ^ (hash >>> 16);
    }

    private int[] decode(PackedBatch batch) {
        int[] numbers = new int[batch.seriesCount()];
        var given = batch.packedTags();
        for (var tag : given) {
            if (tags.stream().noneMatch(known -> known.columnId == tag.columnId())) {
                var _ = addTag(tag.columnId(), tag.type());
            }
        }
        int[][] codes = new int[tags.size()][];
        for (int i = 0; i < codes.length; i++) {
            codes[i] = codes(tags.get(i), batch, given, true);
        }
        long[] hashOfSeries = hashes(codes, numbers.length);
        for (int series = 0; series < numbers.length; series++) {
            int expected = series == 0 ? 0 : numbers[series - 1] + 1;
            int known = find(codes, series, hashOfSeries[series], expected);
            numbers[series] = known >= 0 ? known : add(codes, series, hashOfSeries[series]);
        }
        return numbers;
    }

    /// As [#numbers], but adds nothing: a series that is not here gets -1.
    int[] find(PackedBatch batch) {
        int[] numbers = new int[batch.seriesCount()];
        var given = batch.packedTags();
        for (var tag : given) {
            if (tags.stream().noneMatch(known -> known.columnId == tag.columnId())) {
                Arrays.fill(numbers, -1);
                return numbers;
            }
        }
        int[][] codes = new int[tags.size()][];
        for (int i = 0; i < codes.length; i++) {
            codes[i] = codes(tags.get(i), batch, given, false);
        }
        long[] hashOfSeries = hashes(codes, numbers.length);
        for (int series = 0; series < numbers.length; series++) {
            int expected = series == 0 ? 0 : numbers[series - 1] + 1;
            numbers[series] = find(codes, series, hashOfSeries[series], expected);
        }
        return numbers;
    }

    /// A table with only some of these series, in the same order.
    ///
    /// @param kept their numbers, ascending
    SeriesTable select(int[] kept) {
        var table = new SeriesTable(hasLabels);
        int[][] codes = new int[tags.size()][kept.length];
        for (int i = 0; i < codes.length; i++) {
            var from = tags.get(i);
            var values = from.values.values();
            var to = table.addTag(from.columnId, from.type);
            for (int series = 0; series < kept.length; series++) {
                int code = from.codes[kept[series]];
                if (code > 0) {
                    byte[] value = values.get(code - 1);
                    codes[i][series] = 1 + to.values.code(value, 0, value.length);
                }
            }
        }
        long[] hashOfSeries = hashes(codes, kept.length);
        for (int series = 0; series < kept.length; series++) {
            table.add(codes, series, hashOfSeries[series]);
        }
        return table;
    }

    /// The codes of the batch's series in this table's dictionary.
    ///
    /// @param adds whether new values are added; otherwise they get -1, which no series has
    private static int[] codes(
            Tag tag, PackedBatch batch, List<PackedBatch.PackedTag> given, boolean adds) {
        int[] codes = new int[batch.seriesCount()];
        for (var from : given) {
            if (from.columnId() == tag.columnId) {
                int[] renumbered = new int[from.starts().length + 1];
                for (int i = 0; i < from.starts().length; i++) {
                    int code =
                            adds
                                    ? tag.values.code(
                                            batch.bytes(), from.starts()[i], from.lengths()[i])
                                    : tag.values.find(
                                            batch.bytes(), from.starts()[i], from.lengths()[i]);
                    renumbered[i + 1] = code < 0 ? -1 : 1 + code;
                }
                for (int series = 0; series < codes.length; series++) {
                    codes[series] = renumbered[from.codes()[series]];
                }
            }
        }
        return codes;
    }

    /// The hash of each series. Null changes nothing, so that a new tag column leaves the hashes of
    /// older series as they are.
    ///
    /// @param codes by tag and series
    static long[] hashes(int[][] codes, int seriesCount) {
        long[] ofSeries = new long[seriesCount];
        for (int tag = 0; tag < codes.length; tag++) {
            int[] ofTag = codes[tag];
            for (int series = 0; series < seriesCount; series++) {
                if (ofTag[series] != 0) {
                    long mixed =
                            (ofSeries[series] ^ (((long) tag << 32) | ofTag[series])) * MULTIPLIER;
                    ofSeries[series] = mixed ^ (mixed >>> 32);
                }
            }
        }
        return ofSeries;
    }

    /// @param expected is tried first, which spares a large table's misses of the processor's cache
    /// @return -1 if the series is not here
    private int find(int[][] codes, int series, long hash, int expected) {
        if (expected < count && hashes[expected] == hash && same(codes, series, expected)) {
            return expected;
        }
        int place = LargeArrays.place((int) (hash >>> 32), places.length);
        while (places[place] != 0) {
            int known = places[place] - 1;
            if (hashes[known] == hash && same(codes, series, known)) {
                return known;
            }
            place = LargeArrays.place(place + 1, places.length);
        }
        return -1;
    }

    private boolean same(int[][] codes, int series, int known) {
        for (int tag = 0; tag < codes.length; tag++) {
            if (codes[tag][series] != tags.get(tag).codes[known]) {
                return false;
            }
        }
        return true;
    }

    private int add(int[][] codes, int series, long hash) {
        int number = count++;
        if (number == hashes.length) {
            hashes = Arrays.copyOf(hashes, LargeArrays.doubled(number));
            tags.forEach(tag -> tag.codes = Arrays.copyOf(tag.codes, hashes.length));
        }
        hashes[number] = hash;
        for (int tag = 0; tag < codes.length; tag++) {
            tags.get(tag).codes[number] = codes[tag][series];
        }
        if (2 * count > places.length) {
            rehash();
        } else {
            place(number);
        }
        return number;
    }

    private void rehash() {
        places =
                new int
                        [LargeArrays.doubled(
                                (places.length <= LARGE_PLACES / 2 ? 2 : 1) * places.length)];
        for (int number = 0; number < count; number++) {
            place(number);
        }
    }

    private void place(int number) {
        int place = LargeArrays.place((int) (hashes[number] >>> 32), places.length);
        while (places[place] != 0) {
            place = LargeArrays.place(place + 1, places.length);
        }
        places[place] = number + 1;
    }

    /// About what the table takes, without the recent sections.
    long sizeBytes() {
        long bytes = 8L * hashes.length + 4L * places.length;
        for (var tag : tags) {
            bytes += 4L * tag.codes.length + tag.values.sizeBytes();
        }
        return bytes;
    }

    /// As if no value was packed. The log has them so.
    long unpackedBytes() {
        return sizeBytes() + tags.stream().mapToLong(tag -> tag.values.savedBytes()).sum();
    }
}
