package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.cardinality.KeyNumbers;
import terrane.core.histogram.HistogramCodec;
import terrane.core.histogram.NativeHistogram;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.TagBytes;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.core.tags.SeriesKeys;
import terrane.engine.index.NumberPlaces;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.MilliScale;
import terrane.engine.page.PagedSamples;
import terrane.engine.page.SamplePage;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/// Passes the rows of a region to a [SampleSink], which chooses the series by their tags.
public final class SampleScan {
    /// Their place among the columns, behind the time and the value.
    private static final int HISTOGRAMS = 2;

    private final SeriesRequest request;
    private final List<Integer> tagIds;
    private final SeriesShare share;
    private final SampleSink sink;
    private final FileCaches files;
    private final ChosenSeries chosen;

    /// Null for a listing, and with histograms.
    private final @Nullable PagedSamples paged;

    /// The tags of the series that the sink has wanted, and its number for each.
    private final SeriesKeys keys;

    private int[] numbers = new int[64];

    /// Files have their series in the same order, so this one is tried first.
    private int nextKey;

    /// For a listing: the series of the sources with deletes, by [#hash]. These are listed only if
    /// they have a row left. Another series with the same hash is merely read too.
    private final BitSet mayBeDeleted = new BitSet();

    /// For a listing: memtables, and the names of files. Each may be in many slices.
    private final Set<Object> listed = new HashSet<>();

    /// @param rows its columns are tags and one numeric field, and maybe then the native histograms
    ///   of a physical table; without a field only the rows of series with deletes are read
    public SampleScan(
            ScanRequest rows,
            TableSchema schema,
            SeriesShare share,
            SeriesSelector selector,
            SampleSink sink,
            FileCaches files) {
        this.share = share;
        this.request = SeriesRequest.of(rows, schema);
        this.tagIds = rows.columnIds().stream().filter(id -> request.place(id) < 0).toList();
        this.keys = new SeriesKeys(tagIds.size());
        this.sink = sink;
        this.files = files;
        this.chosen = new ChosenSeries(selector);
        var columns = request.columns();
        this.paged =
                columns.size() == 2
                        ? new PagedSamples(columns.getFirst(), columns.getLast(), sink)
                        : null;
    }

    /// @param slices in order of time
    /// @return the number of rows read
    public long run(List<SeriesSlice> slices) throws IOException {
        long rows = 0;
        if (request.columns().size() == 1) {
            noteDeletes(slices);
        }
        for (int i = 0; i < slices.size() && !sink.isFull(); i++) {
            var slice = slices.get(i);
            if (i == slices.size() - 1) {
                sink.beginLastSlice();
            }
            if (request.columns().size() == 1) {
                list(slice);
            } else {
                rows += read(slice);
            }
        }
        sink.end();
        return rows + (paged == null ? 0 : paged.rowCount());
    }

    /// Lists series that have no deletes, and leaves the sink open for further ones.
    public void listUndeleted(SeriesSlice slice) throws IOException {
        if (!sink.isFull()) {
            list(slice);
        }
    }

    private void list(SeriesSlice slice) throws IOException {
        for (var file : slice.files()) {
            if (listed.add(file.file().name())) {
                var series = chosen.selector().index(file.file().name(), file.path()).series();
                list(series, inShare(series));
            }
            if (sink.isFull()) {
                return;
            }
        }
        slice.memtables().stream().filter(listed::add).forEach(this::list);
        if (mayBeDeleted.isEmpty()) {
            return;
        }
        try (var reader = SliceReader.open(request, slice, chosen, files)) {
            for (var run = reader.next(); run.isPresent(); run = reader.next()) {
                var tags = tagIds.stream().map(run.get().series()::tag).toList();
                if (run.get().to() > run.get().from()) {
                    var _ = sink.open(texts(tags, run.get().number()));
                }
            }
        }
    }

    private void list(MemtableSnapshot memtable) {
        var series = chosen.selector().seriesWithRows(memtable);
        list(series, inShare(series));
    }

    /// Leaves out those that may be deleted.
    private void list(SeriesTable.View series, BitSet wanted) {
        var tags = tagIds.stream().map(series::tag).toList();
        for (int at = wanted.nextSetBit(0);
                at >= 0 && !sink.isFull();
                at = wanted.nextSetBit(at + 1)) {
            if (!mayBeDeleted(tags, at)) {
                var _ = sink.open(texts(tags, at));
            }
        }
    }

    private BitSet inShare(SeriesTable.View series) {
        var wanted = chosen.find(series);
        share.narrow(series, wanted);
        return wanted;
    }

    private boolean mayBeDeleted(List<Optional<SeriesTable.TagView>> tags, int series) {
        return !mayBeDeleted.isEmpty() && mayBeDeleted.get(hash(tags, series));
    }

    /// Looks at all slices first: a file may reach beyond the times of the deletes of its rows.
    private void noteDeletes(List<SeriesSlice> slices) throws IOException {
        var selector = chosen.selector();
        var seen = new HashSet<>();
        for (var slice : slices) {
            for (var file : slice.files()) {
                if (file.file().hasState() && seen.add(file.file().name())) {
                    noteDeletes(selector.index(file.file().name(), file.path()).series());
                }
            }
            slice.memtables().stream()
                    .filter(memtable -> memtable.hasDeletes() && seen.add(memtable))
                    .forEach(memtable -> noteDeletes(selector.series(memtable)));
        }
    }

    private void noteDeletes(SeriesTable.View series) {
        var tags = tagIds.stream().map(series::tag).toList();
        for (int number = 0; number < series.count(); number++) {
            mayBeDeleted.set(hash(tags, number));
        }
    }

    /// Has 24 bits, so that a set of them takes at most 2 MiB.
    private static int hash(List<Optional<SeriesTable.TagView>> tags, int series) {
        int hash = 0;
        for (var tag : tags) {
            hash = (hash + value(tag, series).map(Arrays::hashCode).orElse(0)) * 0x9E3779B9;
        }
        return hash >>> 8;
    }

    /// @return how many rows it has read without [#paged]
    private long read(SeriesSlice slice) throws IOException {
        long rows = 0;
        try (var reader = SliceReader.open(request, slice, chosen, files)) {
            for (var run = next(reader); run.isPresent(); run = next(reader)) {
                pass(run.get());
                rows += run.get().to() - run.get().from();
            }
        }
        return rows;
    }

    private Optional<SeriesRun> next(SliceReader reader) throws IOException {
        return reader.next((_, _) -> true, this::passFromPages);
    }

    private boolean passFromPages(SourceRows rows) throws IOException {
        if (paged == null) {
            return false;
        }
        var source = rows.source().paged(request.columns().getLast());
        if (source.isEmpty()) {
            return false;
        }
        int series = chosen.number(rows.source().series(), rows.number());
        paged.read(source.get(), rows.from(), rows.to(), series);
        return true;
    }

    private void pass(SeriesRun run) throws IOException {
        int series = chosen.number(run.series(), run.number());
        var times = (ColumnValues.Longs) run.values(SeriesRequest.TIME);
        var values = run.values(1);
        long perSecond = times.type().unitsPerSecond();
        if (perSecond == 1_000
                && values instanceof ColumnValues.Doubles doubles
                && doubles.validity().isEmpty()) {
            sink.add(series, times.values(), doubles.values(), run.from(), run.to());
            return;
        }
        long[] millis = Arrays.copyOfRange(times.values(), run.from(), run.to());
        double[] samples = new double[millis.length];
        MilliScale.of(times.type()).toMillis(millis, millis.length);
        for (int i = 0; i < millis.length; i++) {
            samples[i] =
                    values.isNull(run.from() + i)
                            ? SampleSink.ABSENT
                            : number(values, run.from() + i);
        }
        if (request.columns().size() > HISTOGRAMS) {
            passMixed(series, millis, samples, run);
        } else {
            sink.add(series, millis, samples, 0, millis.length);
        }
    }

    /// Passes each histogram that a step needs by itself, and the floats and stale markers between
    /// them together.
    private void passMixed(int series, long[] millis, double[] samples, SeriesRun run)
            throws IOException {
        var histograms = (ColumnValues.Bytes) run.values(HISTOGRAMS);
        var windows = sink.windows().orElse(null);
        NativeHistogram last = null;
        int from = 0;
        for (int i = 0; i < millis.length; i++) {
            if (SampleSink.isAbsent(samples[i]) && !histograms.isNull(run.from() + i)) {
                if (from < i) {
                    sink.add(series, millis, samples, from, i);
                }
                boolean hasNext = i + 1 < millis.length && !histograms.isNull(run.from() + i + 1);
                if (windows == null
                        || windows.needs(millis[i], hasNext ? millis[i + 1] : Long.MAX_VALUE)) {
                    byte[] stored = histograms.dictionary()[histograms.codes()[run.from() + i]];
                    last = HistogramCodec.decodeAfter(stored, last);
                    sink.add(series, millis[i], last);
                }
                from = i + 1;
            }
        }
        if (from < millis.length) {
            sink.add(series, millis, samples, from, millis.length);
        }
    }

    private static double number(ColumnValues values, int row) {
        if (values instanceof ColumnValues.Doubles doubles) {
            return doubles.values()[row];
        }
        return SamplePage.number(values.type(), ((ColumnValues.Longs) values).values()[row]);
    }

    /// Asks the sink, unless it has wanted the same series in another source.
    ///
    /// @return the key of the series, which is the same in all sources; or [SampleSink#UNWANTED]
    private int open(List<Optional<SeriesTable.TagView>> tags, int series) {
        if (request.columns().size() == 1) { // a listing, which wants no samples
            return mayBeDeleted(tags, series) && !sink.isListed(texts(tags, series))
                    ? 0
                    : SampleSink.UNWANTED;
        }
        if (sink.remembersSeries()) {
            return sink.open(texts(tags, series));
        }
        var key = key(tags, series);
        if (keys.has(nextKey, key)) {
            return nextKey++;
        }
        int hash = SeriesKeys.hash(key);
        int known = keys.find(key, hash);
        if (known >= 0) {
            nextKey = known + 1;
            return known;
        }
        int number = sink.open(texts(tags, key));
        if (number == SampleSink.UNWANTED) {
            return number;
        }
        int added = keys.add(key, hash);
        numbers = added < numbers.length ? numbers : Arrays.copyOf(numbers, 2 * added);
        numbers[added] = number;
        return added;
    }

    private static byte[] @Nullable [] key(List<Optional<SeriesTable.TagView>> tags, int series) {
        byte[] @Nullable [] key = new byte[tags.size()][];
        for (int i = 0; i < key.length; i++) {
            var tag = tags.get(i).orElse(null);
            int code = tag == null ? 0 : tag.codes()[series];
            key[i] = tag == null || code == 0 ? null : tag.value(code - 1);
        }
        return key;
    }

    private static List<String> texts(List<Optional<SeriesTable.TagView>> tags, int series) {
        return texts(tags, key(tags, series));
    }

    private static List<String> texts(
            List<Optional<SeriesTable.TagView>> tags, byte[] @Nullable [] key) {
        var texts = new ArrayList<String>(key.length);
        for (byte[] value : key) {
            texts.add(
                    value == null ? "" : text(tags.get(texts.size()).orElseThrow().type(), value));
        }
        return texts;
    }

    private static Optional<byte[]> value(Optional<SeriesTable.TagView> tag, int series) {
        return tag.filter(view -> view.codes()[series] > 0)
                .map(view -> view.value(view.codes()[series] - 1));
    }

    private static String text(ColumnType type, byte[] value) {
        return switch (type.kind()) {
            case STRING, BINARY -> new String(value, StandardCharsets.UTF_8);
            case FLOAT32, FLOAT64 -> Double.toString(TagBytes.toDouble(value));
            case BOOLEAN -> Boolean.toString(TagBytes.toLong(type, value) != 0);
            case UINT64 -> Long.toUnsignedString(TagBytes.toLong(type, value));
            case DECIMAL ->
                    BigDecimal.valueOf(TagBytes.toLong(type, value), type.scale()).toPlainString();
            default -> Long.toString(TagBytes.toLong(type, value));
        };
    }

    /// @param own numbers of series in a source, ascending
    /// @param keys the key of each
    private record Numbers(int[] own, int[] keys, NumberPlaces places) {}

    /// The series that meet the conditions, and that the sink wants.
    private final class ChosenSeries extends WantedSeries {
        private final Map<SeriesTable.View, Numbers> known = new WeakHashMap<>();

        ChosenSeries(SeriesSelector selector) {
            super(selector);
        }

        @Override
        public BitSet of(SeriesTable.View series) {
            var wanted = super.of(series);
            known.computeIfAbsent(series, _ -> narrow(series, wanted));
            return wanted;
        }

        @Override
        boolean isReadAgain() {
            return true;
        }

        private Numbers narrow(SeriesTable.View series, BitSet wanted) {
            share.narrow(series, wanted);
            var tags = tagIds.stream().map(series::tag).toList();
            int[] own = wanted.stream().toArray();
            int[] found = new int[own.length];
            for (int i = 0; i < own.length; i++) {
                found[i] = sink.isFull() ? SampleSink.UNWANTED : open(tags, own[i]);
                wanted.set(own[i], found[i] != SampleSink.UNWANTED);
            }
            return new Numbers(own, found, new NumberPlaces(own));
        }

        /// The sink's number for a series of a source.
        int number(SeriesTable.View series, int own) {
            var found = Objects.requireNonNull(known.get(series));
            int key = found.keys()[found.places().placeOf(own)];
            return sink.remembersSeries() ? key : numbers[key];
        }

        /// The keys have told the series apart already.
        @Override
        CommonNumbers commonNumbers(List<Column> tags) {
            if (request.columns().size() == 1 || tags.size() != tagIds.size()) {
                return super.commonNumbers(tags);
            }
            return new CommonNumbers() {
                private final KeyNumbers inSlice = new KeyNumbers();

                @Override
                public int[] numbers(SeriesTable.View series, int[] wanted) {
                    var found = Objects.requireNonNull(known.get(series));
                    int[] common = new int[wanted.length];
                    for (int i = 0, at = 0; i < wanted.length; i++) {
                        while (found.own()[at] != wanted[i]) {
                            at++;
                        }
                        common[i] = inSlice.number(found.keys()[at]);
                    }
                    return common;
                }

                @Override
                public int count() {
                    return inSlice.size();
                }
            };
        }
    }
}
