package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.core.tags.SeriesTag;
import terrane.core.tags.ValuePacker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// One search in the index of a file. The postings of tags say which pages of series to read, those
/// of labels which series of these pages to take. Only their values are read.
final class FileSearch {
    /// Of a greater part of the texts of labels, nearly each page has several.
    private static final int FEW_TEXTS_SHARE = 64;

    /// A series that lies apart from the others costs a scan as much as so many neighbours.
    private static final int APART_COST = 8;

    /// Of a tag with more series for each value, an average says too little.
    private static final int RARE_SERIES_MAX = 64;

    private final FileIndex index;
    private final SeriesFilter filter;
    private final IndexBlocks.Source blocks;
    private final TermPages.Cursor[] values;
    private final List<Codes> conditions = new ArrayList<>();
    private final BitSet pages = new BitSet();
    private final int labelsTag;
    private final int tableTag;
    private final @Nullable IntPredicate sieve;

    /// The codes of the wanted texts of labels, as pages of series have them; null unless they are
    /// few.
    private int @Nullable [] fewTexts;

    /// The series that were found: the codes of each tag, their first rows, and their ends.
    private final int[][] found;

    private int count;

    /// See [#weigh].
    private long weight = Long.MAX_VALUE;

    /// The page that is being read, as `found` without the first rows; and which columns of it are
    /// decoded.
    private final int[][] decoded;

    private final BitSet isDecoded = new BitSet();
    private final int[] columnPositions;
    private byte[] page = new byte[0];

    /// Which series of the page are decoded: the first, and how many.
    private int firstSeries;

    private int pageSeries;

    /// @param named the codes of the values that a condition names, as pages of series have them
    private record Codes(int tag, BitSet named, boolean isNegated) {}

    FileSearch(FileIndex index, SeriesFilter filter, IndexBlocks.Source blocks) {
        this.index = index;
        this.filter = filter;
        this.blocks = blocks;
        this.values = new TermPages.Cursor[index.values.length];
        Arrays.setAll(values, tag -> index.values[tag].open(blocks));
        this.labelsTag = index.place(MetricTables.LABELS_COLUMN);
        this.tableTag = index.place(MetricTables.DATA_ID_COLUMN);
        this.found = new int[values.length + 2][16];
        this.decoded = new int[values.length + 1][0];
        this.columnPositions = new int[values.length + 1];
        this.sieve =
                filter.sieve()
                        .map(each ->
                                each.open(List.of(new PageTag(tableTag), new PageTag(labelsTag))))
                        .or(() ->
                                filter.examples()
                                        .map(each ->
                                                each.open(
                                                        IntStream.range(0, index.columnIds.length)
                                                                .mapToObj(PageTag::new)
                                                                .toList())))
                        .orElse(null);
    }

    /// A tag in whichever page is being read. Only of a physical table's is more read than the
    /// codes.
    private final class PageTag implements SeriesTag {
        private final int tag;

        PageTag(int tag) {
            this.tag = tag;
        }

        @Override
        public int columnId() {
            return index.columnIds[tag];
        }

        @Override
        public ColumnType type() {
            return ColumnType.STRING;
        }

        @Override
        public int valueCount() {
            return index.values[tag].keyCount();
        }

        @Override
        public byte[] value(int place) {
            return values[tag].key(place);
        }

        @Override
        public int[] codes() {
            return column(tag);
        }
    }

    /// Finds the pages that the conditions on tags leave.
    ///
    /// @return how many series they have at most
    int findPages() {
        pages.set(0, index.positions.length - 1);
        filter.tags().forEach(this::narrow);
        return pages.cardinality() * FileIndex.PAGE_SERIES;
    }

    /// See [FileIndex#weigh].
    int weigh() {
        int atMost = findPages();
        return (int) Math.min(atMost, weight);
    }

    /// A value that is in no more pages than its tag's average explains has few series in each.
    private long weight(int tag, int pageCount) {
        int average = Math.ceilDiv(index.seriesCount, index.values[tag].keyCount());
        return average <= RARE_SERIES_MAX && pageCount <= 2 * average
                ? (long) APART_COST * Math.max(average, pageCount)
                : (long) FileIndex.PAGE_SERIES * pageCount;
    }

    /// Finds the codes and rows of the series, and reads none of their values.
    private @Nullable LabelSearch findSeries() {
        int atMost = findPages();
        var range = filter.range();
        int least = range.from() == null ? 0 : firstCode(range.from());
        int end = range.before() == null ? Integer.MAX_VALUE : firstCode(range.before());
        for (int number = 0; !range.isAll() && number < index.positions.length - 1; number++) {
            if (index.greatestLabels[number] < least || index.leastLabels[number] >= end) {
                pages.clear(number);
            }
        }
        var labels = index.labels == null || atMost == 0 ? null : search(index.labels, atMost);
        fewTexts = labels == null ? null : few(labels.codes());
        if (blocks.isRemote()) {
            var needed =
                    pages.stream().filter(each -> labels == null || mayHave(each, labels.codes()));
            blocks.prefetch(IndexBlocks.places(index.positions, needed).toArray());
        }
        for (int number = pages.nextSetBit(0); number >= 0; number = pages.nextSetBit(number + 1)) {
            if (labels == null || (!labels.isComplete() && mayHave(number, labels.codes()))) {
                read(number, labels);
            }
        }
        if (!range.isAll()) {
            keep(series -> found[labelsTag][series] >= least && found[labelsTag][series] < end);
        }
        return labels;
    }

    private int @Nullable [] few(@Nullable BitSet texts) {
        int textCount = index.values[labelsTag].keyCount();
        if (texts == null || texts.cardinality() > textCount / FEW_TEXTS_SHARE) {
            return null;
        }
        int[] codes = new int[texts.cardinality()];
        for (int i = 0; i < codes.length; i++) {
            codes[i] = texts.nextSetBit(i == 0 ? 0 : codes[i - 1]) + 1;
        }
        return codes;
    }

    /// Of the first text of labels that is not less than one, as pages of series have it.
    private int firstCode(byte[] text) {
        int low = 0;
        int high = index.values[labelsTag].keyCount();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(values[labelsTag].key(middle), text) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low + 1;
    }

    /// See [FileIndex#cuts].
    List<byte[]> cuts(int seriesMax) {
        var _ = findSeries();
        int[] codes =
                Arrays.stream(found[labelsTag], 0, count)
                        .filter(code -> code > 0)
                        .sorted()
                        .toArray();
        int parts = codes.length <= 2 * seriesMax ? 1 : Math.ceilDiv(codes.length, seriesMax);
        return IntStream.range(1, parts)
                .map(i -> codes[(int) ((long) i * codes.length / parts)])
                .distinct()
                .mapToObj(code -> values[labelsTag].key(code - 1))
                .toList();
    }

    /// Finds the series whose values must be read.
    private @Nullable LabelSearch findNeeded() {
        var labels = findSeries();
        var examples = labels == null ? null : labels.examples();
        if (examples != null) {
            keep(series -> examples.get(found[labelsTag][series] - 1));
        }
        if (blocks.isRemote()) {
            blocks.prefetch(IntStream.range(0, values.length).flatMap(this::valuePlaces).toArray());
        }
        return labels;
    }

    private IntStream valuePlaces(int tag) {
        return index.values[tag].places(
                Arrays.stream(found[tag], 0, count).filter(code -> code > 0).map(code -> code - 1));
    }

    /// See [FileIndex#rows].
    FileIndex.Found rows() {
        var _ = findNeeded();
        return with(List.of());
    }

    FileIndex.Found run() {
        var labels = findNeeded();
        var result = result();
        return labels != null && labels.needsTexts() ? tested(result, labels) : result;
    }

    private void narrow(SeriesFilter.OnTag onTag) {
        int tag = index.place(onTag.columnId());
        var condition = onTag.condition();
        var named = new BitSet();
        var theirPages = new BitSet();
        long[] theirWeight = {0};
        if (tag >= 0 && !pages.isEmpty()) {
            condition.visit(
                    values[tag],
                    term -> {
                        named.set(term.code() + 1);
                        term.addTo(theirPages);
                        theirWeight[0] += weight(tag, term.count());
                    });
            conditions.add(new Codes(tag, named, condition.isNegated()));
        }
        if (!condition.isNegated()) {
            pages.and(theirPages);
            weight = Math.min(weight, theirWeight[0]);
        }
    }

    private LabelSearch search(TermPages labels, int seriesCount) {
        int textCount = index.values[labelsTag].keyCount();
        return new LabelSearch(labels.open(blocks), textCount, filter, seriesCount);
    }

    private boolean mayHave(int number, @Nullable BitSet texts) {
        if (texts == null) {
            return true;
        }
        if (fewTexts != null) { // the next bit may be far
            int found = Arrays.binarySearch(fewTexts, index.leastLabels[number]);
            int next = found >= 0 ? found : -found - 1;
            return next < fewTexts.length && fewTexts[next] <= index.greatestLabels[number];
        }
        int first = texts.nextSetBit(Math.max(0, index.leastLabels[number] - 1));
        return first >= 0 && first < index.greatestLabels[number];
    }

    /// See [FileIndex#all].
    FileIndex.Found all() {
        Arrays.setAll(found, _ -> new int[index.seriesCount]);
        var _ = findPages();
        pages.stream().forEach(number -> read(number, null));
        var tags =
                IntStream.range(0, values.length)
                        .mapToObj(tag ->
                                new FileIndex.Tag(
                                        index.columnIds[tag], values[tag].keys(), found[tag]));
        return new FileIndex.Found(found[values.length], found[values.length + 1], tags.toList());
    }

    private void read(int number, @Nullable LabelSearch labels) {
        int position = index.positions[number];
        page = blocks.block(position, index.positions[number + 1] - position);
        pageSeries =
                Math.min(FileIndex.PAGE_SERIES, index.seriesCount - number * FileIndex.PAGE_SERIES);
        isDecoded.clear();
        var in = new DeltaRuns(page, 0);
        for (int tag = 0; tag < values.length; tag++) {
            int length = in.varint();
            columnPositions[tag] = in.position();
            in.skip(length);
        }
        int firstRow = in.varint();
        columnPositions[values.length] = in.position();
        narrowPage();
        if (pageSeries == 0) {
            return;
        }
        if (labels != null) {
            addAdmitted(labels, firstRow);
            return;
        }
        for (int series = 0; series < pageSeries; series++) {
            if (meetsConditions(series) && (sieve == null || sieve.test(series))) {
                add(series, firstRow);
            }
        }
    }

    /// The series are sorted by their tags, so a condition on the first mostly leaves neighbours,
    /// as do few texts of labels.
    private void narrowPage() {
        var places =
                fewTexts == null
                        ? new DeltaRuns.Places(0, pageSeries)
                        : new DeltaRuns(page, columnPositions[labelsTag])
                                .find(fewTexts, pageSeries);
        for (var codes : conditions) {
            if (codes.tag() == 0 && !codes.isNegated() && places.from() < places.end()) {
                places =
                        places.and(
                                new DeltaRuns(page, columnPositions[0])
                                        .find(codes.named(), pageSeries));
            }
        }
        // The series before them is not wanted, but says where their rows begin.
        firstSeries = Math.max(0, places.from() - 1);
        pageSeries = places.from() < places.end() ? places.end() - firstSeries : 0;
    }

    private void addAdmitted(LabelSearch labels, int firstRow) {
        int[] tables = column(tableTag);
        int[] texts = column(labelsTag);
        for (int series = 0; series < pageSeries && !labels.isComplete(); series++) {
            if (labels.admits(tables[series], texts[series] - 1)
                    && meetsConditions(series)
                    && (sieve == null || sieve.test(series))) {
                labels.take(tables[series], texts[series] - 1);
                add(series, firstRow);
            }
        }
    }

    private int[] column(int column) {
        if (!isDecoded.get(column)) {
            if (decoded[column].length < pageSeries) {
                decoded[column] = new int[pageSeries];
            }
            new DeltaRuns(page, columnPositions[column])
                    .read(firstSeries, decoded[column], pageSeries);
            isDecoded.set(column);
        }
        return decoded[column];
    }

    private boolean meetsConditions(int series) {
        for (int i = 0; i < conditions.size(); i++) {
            var codes = conditions.get(i);
            if (codes.named().get(column(codes.tag())[series]) == codes.isNegated()) {
                return false;
            }
        }
        return true;
    }

    /// @param firstRow of the page
    private void add(int series, int firstRow) {
        if (count == found[0].length) {
            Arrays.setAll(found, column -> Arrays.copyOf(found[column], 2 * count));
        }
        for (int tag = 0; tag < values.length; tag++) {
            found[tag][count] = column(tag)[series];
        }
        int[] ends = column(values.length);
        found[values.length][count] = series == 0 ? firstRow : ends[series - 1];
        found[values.length + 1][count++] = ends[series];
    }

    private void keep(IntPredicate isKept) {
        int kept = 0;
        for (int series = 0; series < count; series++) {
            if (isKept.test(series)) {
                for (int[] column : found) {
                    column[kept] = column[series];
                }
                kept++;
            }
        }
        count = kept;
    }

    private FileIndex.Found result() {
        var tags = new ArrayList<FileIndex.Tag>();
        for (int tag = 0; tag < values.length; tag++) {
            int[] codes = Arrays.copyOf(found[tag], count);
            var used =
                    ValuePacker.copy(
                            values[tag].keys().pick(UsedCodes.renumber(codes)),
                            filter.hasLabels() && tag == labelsTag
                                    ? ValuePacker.QUERY_PLAIN_BYTES
                                    : Long.MAX_VALUE);
            tags.add(new FileIndex.Tag(index.columnIds[tag], used, codes));
        }
        return with(tags);
    }

    private FileIndex.Found with(List<FileIndex.Tag> tags) {
        return new FileIndex.Found(
                Arrays.copyOf(found[values.length], count),
                Arrays.copyOf(found[values.length + 1], count),
                tags);
    }

    /// Leaves out the series whose texts fail the conditions that no postings were read for.
    private FileIndex.Found tested(FileIndex.Found all, LabelSearch labels) {
        var texts = all.tags().get(labelsTag);
        var passed = new BitSet();
        for (int code = 0; code < texts.values().count(); code++) {
            passed.set(code + 1, labels.passes(texts.values().get(code)));
        }
        if (passed.cardinality() == texts.values().count()) {
            return all;
        }
        keep(series -> passed.get(texts.codes()[series]));
        return result();
    }
}
