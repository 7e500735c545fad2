package terrane.engine.series;

import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.Predicate;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.engine.memtable.SeriesTable;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.WeakHashMap;

/// The series of each source that meet all conditions on tags. They are found once for a source,
/// which may be in many slices.
public class WantedSeries {
    private final List<Predicate> conditions;
    private final ScanCache cache;
    private final WeakHashMap<SeriesTable.View, BitSet> known = new WeakHashMap<>();

    /// @param conditions on tags
    public WantedSeries(List<Predicate> conditions, ScanCache cache) {
        this.conditions = conditions;
        this.cache = cache;
    }

    /// @param source the name of the series of a data file, or the identity of a memtable
    /// @return stays this object's
    public BitSet of(Object source, SeriesTable.View series) {
        return known.computeIfAbsent(series, _ -> find(source, series));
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
    public long rowsOf(Object source, SeriesTable.View series, long rowCount) {
        boolean isFast = !conditions.isEmpty() && isEquality(conditions.getFirst());
        return isFast
                ? rowCount * of(source, series).cardinality() / Math.max(1, series.count())
                : rowCount;
    }

    private BitSet find(Object source, SeriesTable.View series) {
        var wanted = new BitSet(series.count());
        wanted.set(0, series.count());
        boolean isFirst = true;
        for (var condition : conditions) {
            var tag = series.tag(condition.columnId());
            if (tag.isEmpty()) { // all are null
                if (!isForNull(condition)) {
                    wanted.clear();
                }
            } else if (isFirst && tag.get().type() == ColumnType.STRING && isEquality(condition)) {
                wanted =
                        SeriesByTag.of(source, series, tag.get(), cache)
                                .find(series, tag.get(), texts(condition));
            } else {
                narrow(wanted, tag.get(), condition);
            }
            isFirst = false;
        }
        return wanted;
    }

    private static boolean isForNull(Predicate condition) {
        return condition instanceof Predicate.IsNull(int _, boolean isNegated) && !isNegated;
    }

    private static boolean isEquality(Predicate condition) {
        return switch (condition) {
            case Predicate.Compare compare ->
                    compare.operator() == Operator.EQ && compare.value() instanceof Literal.Text;
            case Predicate.In in -> in.values().stream().allMatch(Literal.Text.class::isInstance);
            case Predicate.IsNull _, Predicate.HasTerm _ -> false;
        };
    }

    private static byte[][] texts(Predicate condition) {
        var values =
                condition instanceof Predicate.In in
                        ? in.values()
                        : List.of(((Predicate.Compare) condition).value());
        return values.stream()
                .map(value -> ((Literal.Text) value).value().getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    /// Tests each distinct value of these series once.
    private static void narrow(BitSet wanted, SeriesTable.TagView tag, Predicate condition) {
        var codes = new BitSet(tag.valueCount() + 1);
        wanted.stream().forEach(series -> codes.set(tag.codes()[series]));
        boolean hasNull = codes.get(0);
        codes.clear(0);
        int[] values = codes.stream().map(code -> code - 1).toArray();
        int count =
                ColumnCondition.of(condition, tag.type())
                        .narrow(TagValues.distinct(tag), values, values.length);
        codes.clear();
        codes.set(0, hasNull && isForNull(condition));
        for (int i = 0; i < count; i++) {
            codes.set(values[i] + 1);
        }
        for (int at = wanted.nextSetBit(0); at >= 0; at = wanted.nextSetBit(at + 1)) {
            if (!codes.get(tag.codes()[at])) {
                wanted.clear(at);
            }
        }
    }
}
