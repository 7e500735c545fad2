package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.cardinality.SamplePlaces;
import terrane.core.scan.Predicate;
import terrane.core.scan.SampleSink;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.engine.index.DistinctSeries;
import terrane.engine.index.HeldSamples;
import terrane.engine.memtable.SeriesTable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// The series that one thread of a scan reads at a time: a range of their tags. So a series belongs
/// to the same thread in every file and memtable, and the threads read different pages of a file.
public final class SeriesShare {
    /// With fewer series for each, another thread takes longer to start than it saves.
    private static final int SERIES_MIN = 128;

    /// The same for the samples in their windows.
    private static final int SAMPLES_MIN = 1 << 18;

    /// So many series are sorted to find the bounds.
    private static final int SAMPLES = 256;

    // What the value of the first tag says of a series.
    private static final byte UNKNOWN = 0;
    private static final byte INSIDE = 1;
    private static final byte OUTSIDE = 2;

    private static final byte[] NULL = new byte[0];
    private static final Comparator<byte[][]> ORDER =
            (a, b) -> Arrays.compare(a, b, Arrays::compareUnsigned);

    private final List<Column> tags;
    private final byte @Nullable [][] from;
    private final byte @Nullable [][] before;

    private SeriesShare(List<Column> tags, byte @Nullable [][] from, byte @Nullable [][] before) {
        this.tags = tags;
        this.from = from;
        this.before = before;
    }

    /// @param sink if it has no memory for all series, there are more shares than threads
    /// @return shares that have each series once
    public static List<SeriesShare> divide(
            SeriesRequest request,
            List<SeriesSlice> slices,
            int threads,
            SampleSink sink,
            SeriesSelector selector)
            throws IOException {
        var tags = request.schema().tags();
        var wanted = new WantedSeries(selector);
        var sources = distinctSources(slices);
        long sourceCount = sources.size();
        var ofLargest = new ArrayList<byte[][]>();
        int largest = 0;
        var ofAll = new DistinctSeries();
        var held =
                new HeldSamples(
                        sink.heldMillis(), request.schema().timeIndex().type().unitsPerSecond());
        for (var source : sources) {
            var series = countRows(source, wanted, held);
            var own = wanted.of(series);
            if (own.cardinality() > largest) {
                ofLargest.clear();
                largest = sample(tags, series, own, ofLargest);
            }
            // All smaller sources together fit.
            if (own.cardinality() * sourceCount > sink.openSeriesMax(held.ofFullWindow())) {
                var views = views(tags, series);
                own.stream().forEach(number -> ofAll.add(key(views, number)));
            }
        }
        long seriesCount = Math.max(largest, ofAll.estimate());
        long rounds = Math.ceilDiv(seriesCount, sink.openSeriesMax(held.ofEach(seriesCount)));
        var keys = 2 * ofAll.estimate() > largest ? ofAll.sample() : ofLargest;
        long worthwhile =
                Math.max(
                        seriesCount / SERIES_MIN,
                        seriesCount * held.ofEach(seriesCount) / SAMPLES_MIN);
        long count = rounds > 1 ? rounds * threads : Math.min(worthwhile, threads);
        return between(tags, keys, tags.isEmpty() ? 1 : (int) Math.min(count, keys.size()));
    }

    /// @param source one file or one memtable
    /// @return its series
    private static SeriesTable.View countRows(
            SeriesSlice source, WantedSeries wanted, HeldSamples held) throws IOException {
        if (source.files().isEmpty()) {
            var memtable = source.memtables().getFirst();
            var series = wanted.selector().series(memtable);
            long each = Math.ceilDiv(memtable.rowCount(), Math.max(1, memtable.series().count()));
            held.add(memtable.times(), each * wanted.of(series).cardinality(), each);
            return series;
        }
        var local = source.files().getFirst();
        var file = wanted.selector().index(local.file().name(), local.path());
        var own = wanted.of(file.series());
        long all = 0;
        int longest = 0;
        for (int i = own.nextSetBit(0); i >= 0; i = own.nextSetBit(i + 1)) {
            int rows = file.index().endRow(i) - file.index().firstRow(i);
            all += rows;
            longest = Math.max(longest, rows);
        }
        held.add(local.file().times(), all, longest);
        return file.series();
    }

    /// The share that has every series.
    public static SeriesShare all() {
        return new SeriesShare(List.of(), null, null);
    }

    /// A slice for each source, so that its series are looked at once, and only one source's at a
    /// time.
    private static List<SeriesSlice> distinctSources(List<SeriesSlice> slices) {
        var sources = new LinkedHashMap<Object, SeriesSlice>();
        for (var slice : slices) {
            var times = slice.times();
            for (var file : slice.files()) {
                sources.put(
                        file.file().name(),
                        new SeriesSlice(times, List.of(file), List.of(), false));
            }
            for (var memtable : slice.memtables()) {
                sources.put(
                        memtable.series(),
                        new SeriesSlice(times, List.of(), List.of(memtable), false));
            }
        }
        return List.copyOf(sources.values());
    }

    /// Takes the bounds from a sample of the series.
    private static List<SeriesShare> between(List<Column> tags, List<byte[][]> keys, int count) {
        keys.sort(ORDER);
        var shares = new ArrayList<SeriesShare>();
        byte[][] from = null;
        for (int i = 1; i < count; i++) {
            byte[][] bound = keys.get((int) ((long) i * keys.size() / count));
            if (from == null || ORDER.compare(from, bound) < 0) {
                shares.add(new SeriesShare(tags, from, bound));
                from = bound;
            }
        }
        shares.add(new SeriesShare(tags, from, null));
        return shares;
    }

    /// Whether some conditions list several values of the first tag, as for several metrics.
    public static boolean canNarrow(List<Column> tags, List<Predicate> conditions) {
        return conditions.stream().anyMatch(condition -> listed(tags, condition).size() > 1);
    }

    /// The conditions without the values of the first tag that only other shares have. So the
    /// indexes find hardly more than this share's series.
    public List<Predicate> narrow(List<Predicate> conditions) {
        var narrowed = new ArrayList<Predicate>();
        for (var condition : conditions) {
            var own = listed(tags, condition).stream().filter(this::mayBeginWith).toList();
            narrowed.add(own.isEmpty() ? condition : new Predicate.In(condition.columnId(), own));
        }
        return narrowed;
    }

    private static List<Literal> listed(List<Column> tags, Predicate condition) {
        return condition instanceof Predicate.In(int columnId, var values)
                        && !tags.isEmpty()
                        && columnId == tags.getFirst().id()
                        && tags.getFirst().type() == ColumnType.STRING
                ? values
                : List.of();
    }

    private boolean mayBeginWith(Literal value) {
        if (!(value instanceof Literal.Text(var text))) {
            return true;
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return (from == null || Arrays.compareUnsigned(bytes, from[0]) >= 0)
                && (before == null || Arrays.compareUnsigned(bytes, before[0]) <= 0);
    }

    /// @return how many series are wanted
    private static int sample(
            List<Column> tags, SeriesTable.View series, BitSet wanted, List<byte[][]> keys) {
        int[] numbers = wanted.stream().toArray();
        var views = views(tags, series);
        int step = 1 + numbers.length / SAMPLES;
        for (int i = 0; SamplePlaces.of(i, step) < numbers.length; i++) {
            keys.add(key(views, numbers[(int) SamplePlaces.of(i, step)]));
        }
        return numbers.length;
    }

    private static List<Optional<SeriesTable.TagView>> views(
            List<Column> tags, SeriesTable.View series) {
        return tags.stream().map(tag -> series.tag(tag.id())).toList();
    }

    /// Null is the same as an empty text, as it is for a label.
    private static byte[][] key(List<Optional<SeriesTable.TagView>> tags, int series) {
        byte[][] key = new byte[tags.size()][];
        for (int i = 0; i < key.length; i++) {
            var tag = tags.get(i).orElse(null);
            key[i] =
                    tag == null || tag.codes()[series] == 0
                            ? NULL
                            : tag.value(tag.codes()[series] - 1);
        }
        return key;
    }

    /// Clears the series of the other threads.
    void narrow(SeriesTable.View series, BitSet wanted) {
        if (from == null && before == null) {
            return;
        }
        var views = views(tags, series);
        var first = views.getFirst().orElse(null);
        // Mostly the first tag decides, so each of its values is compared once.
        byte[] verdicts = new byte[first == null ? 1 : first.valueCount() + 1];
        for (int i = wanted.nextSetBit(0); i >= 0; i = wanted.nextSetBit(i + 1)) {
            int code = first == null ? 0 : first.codes()[i];
            if (verdicts[code] == INSIDE) {
                continue;
            }
            boolean isInside = false;
            if (verdicts[code] == UNKNOWN) {
                isInside =
                        (from == null || compare(views, i, from) >= 0)
                                && (before == null || compare(views, i, before) < 0);
                byte[] value = first == null || code == 0 ? NULL : first.value(code - 1);
                if (!beginsWith(from, value) && !beginsWith(before, value)) {
                    verdicts[code] = isInside ? INSIDE : OUTSIDE;
                }
            }
            wanted.set(i, isInside);
        }
    }

    /// As [#ORDER] for the [#key] of a series, which is not unpacked.
    private static int compare(
            List<Optional<SeriesTable.TagView>> tags, int series, byte[][] bound) {
        int order = 0;
        for (int i = 0; order == 0 && i < bound.length; i++) {
            var tag = tags.get(i).orElse(null);
            int code = tag == null ? 0 : tag.codes()[series];
            order =
                    tag == null || code == 0
                            ? -bound[i].length
                            : tag.values().compareTo(code - 1, bound[i], 0, bound[i].length);
        }
        return order;
    }

    private static boolean beginsWith(byte @Nullable [][] bound, byte[] value) {
        return bound != null && Arrays.equals(value, bound[0]);
    }
}
