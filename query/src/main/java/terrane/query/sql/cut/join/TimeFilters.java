package terrane.query.sql.cut.join;

import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.plan.TimeValue;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.band.ExactShift;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.TimeNumbers;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.ShiftedTime;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.SqlNodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;

/// Makes one [JoinFilter.Part] of all that a partner says about the time of a table.
final class TimeFilters {
    private static final TimeValue ANY = new TimeValue(1, 0);

    private static final long MICROS = 1_000_000;

    private final FlatRelation table;
    private final List<Compared> all = new ArrayList<>();

    /// @param subject what is compared, as a shift of the time
    /// @param type of the comparison's value
    /// @param addedSeconds to that value, of which the condition has the sum
    private record Compared(
            Comparison comparison, ShiftedTime subject, SqlType type, long addedSeconds) {
        Expr number() {
            return TimeNumbers.of(comparison.value(), type);
        }

        TimeValue shifted(long seconds) {
            return TimeNumbers.value(type, addedSeconds - seconds);
        }
    }

    /// @param types gives none unless an expression depends on nothing but a row of the partner
    TimeFilters(
            JoinLeaf leaf,
            List<Comparison> comparisons,
            Function<Expr, Optional<SqlType>> types,
            Binder binder) {
        this.table = leaf.table().orElseThrow();
        var time = table.scan().table().schema().timeIndex();
        for (var comparison : comparisons) {
            var subject = subject(leaf, comparison);
            subject.flatMap(_ -> types.apply(comparison.value()))
                    .filter(type -> TimeNumbers.isExact(time, type))
                    .map(type -> new Compared(comparison, subject.get(), type, 0))
                    .map(whole -> withoutInterval(whole, types, binder).orElse(whole))
                    .ifPresent(all::add);
        }
    }

    /// DuckDB would take longer to add an interval to each time of a large partner than to read it.
    private static Optional<Compared> withoutInterval(
            Compared whole, Function<Expr, Optional<SqlType>> types, Binder binder) {
        var written = whole.comparison();
        var shift =
                ExactShift.of(written.value(), binder)
                        .filter(each -> each.micros() != 0 && each.micros() % MICROS == 0)
                        .orElse(null);
        if (shift == null) {
            return Optional.empty();
        }
        var plain =
                new Comparison(
                        written.subject(), shift.column(), written.isLower(), written.isUpper());
        return types.apply(shift.column())
                .filter(type -> type.isTimestamp() && !(shift.roundsNanos() && type.hasNanos()))
                .map(type -> new Compared(plain, whole.subject(), type, shift.micros() / MICROS));
    }

    private static Optional<ShiftedTime> subject(JoinLeaf leaf, Comparison comparison) {
        var table = leaf.table().orElseThrow();
        var time = Optional.of(table.scan().table().schema().timeIndex());
        return leaf.resolve()
                .apply(comparison.subject())
                .flatMap(resolved -> ShiftedTime.of(resolved.node()))
                .filter(shifted -> table.stored(Expr.of(shifted.column())).equals(time));
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /// @param others the filters by the same partner, whose equalities become keys
    Optional<JoinFilter.Part> ranges(List<JoinFilter.Part> others) {
        var lower = all.stream().filter(each -> each.comparison().isLower()).findFirst();
        var upper = all.stream().filter(each -> each.comparison().isUpper()).findFirst();
        var meaning =
                new Meaning.Times(
                        keys(others),
                        lower.map(each -> each.shifted(each.subject().most())).orElse(ANY),
                        upper.map(each -> each.shifted(each.subject().least())).orElse(ANY),
                        all.stream().noneMatch(each -> each.comparison().isEquality()));
        return Optional.of(part(meaning, others, List.of(lower, upper))).filter(_ -> !isEmpty());
    }

    /// @return empty unless the rows are found by one inequality of the time itself
    Optional<JoinFilter.Part> nearest(NearestRows rows, List<JoinFilter.Part> others) {
        if (all.size() != 1) {
            return Optional.empty();
        }
        var only = all.getFirst();
        boolean isEarlier = only.comparison().isUpper();
        if (only.comparison().isEquality()
                || !only.subject().isColumn()
                || rows.isEarlier().orElse(isEarlier) != isEarlier) {
            return Optional.empty();
        }
        var meaning =
                new Meaning.Nearest(
                        keys(others), only.shifted(0), isEarlier, rows.count(), Optional.empty());
        return Optional.of(part(meaning, others, List.of(Optional.of(only))));
    }

    private JoinFilter.Part part(
            Meaning meaning, List<JoinFilter.Part> others, List<Optional<Compared>> bounds) {
        var keys =
                others.stream()
                        .filter(each -> key(each).isPresent())
                        .map(each -> each.values().getFirst())
                        .toList();
        var numbers =
                bounds.stream()
                        .map(each -> each.map(Compared::number).orElseGet(TimeNumbers::none));
        var times =
                bounds.stream().flatMap(Optional::stream).map(each -> each.comparison().value());
        // A null meets no comparison, and must not count as an infinite time.
        var conditions =
                Stream.concat(keys.stream(), times)
                        .map(value -> Expr.of(SqlNodes.isNotNull(Trees.copy(value).node())))
                        .distinct();
        return new JoinFilter.Part(
                meaning, Stream.concat(keys.stream(), numbers).toList(), conditions.toList());
    }

    private List<Meaning.Lookup.Key> keys(List<JoinFilter.Part> others) {
        return others.stream().flatMap(each -> key(each).stream()).toList();
    }

    private Optional<Meaning.Lookup.Key> key(JoinFilter.Part equality) {
        if (equality.meaning() instanceof Meaning.LabelValues(var label, _)) {
            return Optional.of(
                    new Meaning.Lookup.Key(new RowExpr.Label(label), OptionalInt.empty()));
        }
        if (!(equality.meaning() instanceof Meaning.Values values)) {
            return Optional.empty();
        }
        Column column = table.scan().table().schema().column(values.columnId()).orElseThrow();
        var scale = column.type() == ColumnType.STRING ? OptionalInt.empty() : OptionalInt.of(0);
        return Optional.of(new Meaning.Lookup.Key(new RowExpr.Stored(column.id()), scale))
                .filter(_ -> column.type() != ColumnType.UINT64);
    }
}
