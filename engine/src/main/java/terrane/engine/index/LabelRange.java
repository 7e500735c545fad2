package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.cardinality.SeriesHash;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.Predicate;
import terrane.core.table.Literal;
import terrane.core.table.MetricTables;
import terrane.core.tags.SeriesTag;
import terrane.core.tags.ValueList;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The series of a physical table whose texts of labels lie between two. A scan takes a large
/// metric range by range, so that it never holds all its labels.
///
/// @param from null for no bound, as `before`
public record LabelRange(byte @Nullable [] from, byte @Nullable [] before) {
    public static final LabelRange ALL = new LabelRange(null, null);

    private static final int SAMPLES_OF_RANGE = 64;

    /// What some conditions leave at most.
    static LabelRange of(List<Predicate> conditions) {
        return new LabelRange(bound(conditions, Operator.GT_EQ), bound(conditions, Operator.LT));
    }

    private static byte @Nullable [] bound(List<Predicate> conditions, Operator wanted) {
        for (var condition : conditions) {
            if (condition instanceof Predicate.Compare(int id, var operator, Literal.Text(var text))
                    && id == MetricTables.LABELS_COLUMN
                    && operator == wanted) {
                return text.getBytes(StandardCharsets.UTF_8);
            }
        }
        return null;
    }

    /// @param cuts ascending
    /// @return ranges that have each series once
    public static List<LabelRange> between(List<byte[]> cuts) {
        return IntStream.rangeClosed(0, cuts.size())
                .mapToObj(i ->
                        new LabelRange(
                                i == 0 ? null : cuts.get(i - 1),
                                i == cuts.size() ? null : cuts.get(i)))
                .toList();
    }

    /// Divides some series into ranges of about so many, if they are more than twice as many.
    ///
    /// @param texts their tag `__labels`
    public static List<LabelRange> divide(SeriesTag texts, int seriesCount, int seriesMax) {
        int parts = seriesCount <= 2 * seriesMax ? 1 : Math.ceilDiv(seriesCount, seriesMax);
        var sample =
                IntStream.range(0, SAMPLES_OF_RANGE * (parts - 1))
                        .map(i -> texts.codes()[Math.floorMod(SeriesHash.of(i, 0), seriesCount)])
                        .filter(code -> code > 0)
                        .distinct()
                        .mapToObj(code -> texts.value(code - 1))
                        .sorted(Arrays::compareUnsigned)
                        .toList();
        return between(
                IntStream.range(1, parts)
                        .map(i -> (int) ((long) i * sample.size() / parts))
                        .filter(place -> place > 0)
                        .distinct()
                        .mapToObj(sample::get)
                        .toList());
    }

    public Stream<Predicate> conditions() {
        return Stream.concat(condition(Operator.GT_EQ, from), condition(Operator.LT, before));
    }

    private static Stream<Predicate> condition(Operator operator, byte @Nullable [] bound) {
        return bound == null
                ? Stream.empty()
                : Stream.of(
                        new Predicate.Compare(
                                MetricTables.LABELS_COLUMN,
                                operator,
                                new Literal.Text(new String(bound, StandardCharsets.UTF_8))));
    }

    public boolean isAll() {
        return from == null && before == null;
    }

    public boolean has(ValueList texts, int code) {
        return (from == null || texts.compareTo(code, from, 0, from.length) >= 0)
                && (before == null || texts.compareTo(code, before, 0, before.length) < 0);
    }
}
