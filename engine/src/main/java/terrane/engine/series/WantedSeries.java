package terrane.engine.series;

import terrane.core.rows.ShareFilter;
import terrane.core.scan.Predicate;
import terrane.core.table.Column;
import terrane.engine.memtable.SeriesTable;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/// The series of each source that meet all conditions on tags. They are found once for a source,
/// which may be in many slices.
public class WantedSeries {
    /// So many values are tested at a time.
    private static final int UNPACKED_MAX = 1_024;

    private final SeriesSelector selector;
    private final WeakHashMap<SeriesTable.View, BitSet> known = new WeakHashMap<>();

    public WantedSeries(SeriesSelector selector) {
        this.selector = selector;
    }

    /// For a scan that makes a small result of their rows, as aggregates do.
    public static WantedSeries reduced(SeriesSelector selector) {
        return new WantedSeries(selector) {
            @Override
            boolean areReduced() {
                return true;
            }
        };
    }

    /// For one of several shares. It caches the pages, whose other series the next share has.
    ///
    /// @param finder gives those of its series that meet the conditions
    public static WantedSeries ofShare(
            SeriesSelector selector, Function<SeriesTable.View, BitSet> finder) {
        return new WantedSeries(selector) {
            @Override
            BitSet find(SeriesTable.View series) {
                return finder.apply(series);
            }

            @Override
            boolean isReadAgain() {
                return true;
            }
        };
    }

    /// Then decoding takes most of a scan's time, so it caches the pages.
    boolean areReduced() {
        return false;
    }

    public SeriesSelector selector() {
        return selector;
    }

    /// The same series as the only share, for one thread.
    public WantedSeries asShare() {
        return ofShare(selector, new WantedSeries(selector)::find);
    }

    /// @param series all of a source, or what [#selector] has left of them
    /// @return stays this object's
    public BitSet of(SeriesTable.View series) {
        return known.computeIfAbsent(series, this::find);
    }

    /// Gives the wanted series of the sources of one slice common numbers.
    interface CommonNumbers {
        /// @param wanted numbers among these series
        /// @return the common number of each
        int[] numbers(SeriesTable.View series, int[] wanted);

        /// An upper bound of the numbers so far.
        int count();
    }

    CommonNumbers commonNumbers(List<Column> tags) {
        return new SeriesMatcher(tags);
    }

    /// Whether dashboards read these series again and again, so that their pages should be cached
    /// however many they are.
    boolean isReadAgain() {
        return false;
    }

    /// About how many rows of a source are of these series.
    ///
    /// @param rowCount of all series
    /// @return all rows if the series cannot be found in some microseconds
    public long rowsOf(SeriesTable.View series, long rowCount) {
        return selector.filter().isEmpty()
                ? rowCount
                : rowCount * of(series).cardinality() / Math.max(1, series.count());
    }

    BitSet find(SeriesTable.View series) {
        var wanted = new BitSet(series.count());
        var filter = selector.filter();
        if (series.isSelection() || filter.isEmpty()) {
            wanted.set(0, series.count());
        } else {
            for (int number : series.find(filter)) {
                wanted.set(number);
            }
        }
        for (var condition : filter.others()) {
            if (condition instanceof Predicate.InShare(int _, var share)) {
                var isIn = ShareFilter.of(share, selector.schema(), series.tags());
                for (int at = wanted.nextSetBit(0); at >= 0; at = wanted.nextSetBit(at + 1)) {
                    wanted.set(at, isIn.test(at));
                }
                continue;
            }
            var tag = series.tag(condition.columnId());
            if (tag.isPresent()) {
                narrow(wanted, tag.get(), condition);
            } else if (!isForNull(condition)) { // all are null
                wanted.clear();
            }
        }
        return wanted;
    }

    private static boolean isForNull(Predicate condition) {
        return condition instanceof Predicate.IsNull(int _, boolean isNegated) && !isNegated;
    }

    /// Tests each distinct value of these series once.
    private static void narrow(BitSet wanted, SeriesTable.TagView tag, Predicate condition) {
        var codes = new BitSet(tag.valueCount() + 1);
        wanted.stream().forEach(series -> codes.set(tag.codes()[series]));
        boolean hasNull = codes.get(0);
        codes.clear(0);
        int[] values = codes.stream().map(code -> code - 1).toArray();
        var test = ColumnCondition.of(condition, tag.type());
        codes.clear();
        codes.set(0, hasNull && isForNull(condition));
        for (int from = 0; from < values.length; from += UNPACKED_MAX) {
            int[] some =
                    Arrays.copyOfRange(values, from, Math.min(values.length, from + UNPACKED_MAX));
            int[] places = IntStream.range(0, some.length).toArray();
            int count =
                    test.narrow(TagValues.of(tag, tag.values().pick(some)), places, places.length);
            for (int i = 0; i < count; i++) {
                codes.set(some[places[i]] + 1);
            }
        }
        for (int at = wanted.nextSetBit(0); at >= 0; at = wanted.nextSetBit(at + 1)) {
            if (!codes.get(tag.codes()[at])) {
                wanted.clear(at);
            }
        }
    }
}
