package terrane.engine.last;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.engine.compute.RunExpr;
import terrane.engine.series.TagValues;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// Takes out the newest rows that may not be the last of their partitions as they are: deletes,
/// rows that fail a condition, and those through which an older value may show. An ordinary scan
/// reads all partitions that have one of their values of a tag.
final class DoubtfulRows {
    /// That scan may read all rows of its partitions, so they must be a small part.
    private static final int PART = 16;

    private static final int ROWS_MAX = 1 << 14;

    private final PickedRows.Layout layout;
    private final List<Integer> fields;
    private final Optional<RunExpr> condition;
    private final List<PickedRows> sure = new ArrayList<>();
    private final List<PickedRows> doubtful = new ArrayList<>();
    private final long doubtfulMax;
    private long doubtfulCount;

    /// @param others for the ordinary scan; empty if none is needed
    record Division(List<PickedRows> sure, Optional<Predicate> others) {}

    /// @param conditions that read more than tags
    DoubtfulRows(PickedRows.Layout layout, List<RowExpr> conditions, long partitionCount) {
        this.doubtfulMax = Math.clamp(partitionCount / PART, PART, ROWS_MAX);
        this.layout = layout;
        this.fields =
                IntStream.range(0, layout.stored().size())
                        .filter(place ->
                                layout.stored().get(place).semantic() == Column.Semantic.FIELD)
                        .boxed()
                        .toList();
        this.condition =
                conditions.stream()
                        .reduce(RowExpr.Operation.AND::of)
                        .map(all -> new RunExpr(all, layout.runs()));
    }

    /// @return false if too many are doubtful by now, or their tags cannot be read
    boolean add(LastRowTable.Rows found) throws IOException {
        boolean isReadable = found.kind() != LastPlaces.DELETE;
        for (var column : layout.stored()) {
            boolean canRead = found.source().canRead(column);
            if (!canRead && column.semantic() == Column.Semantic.TAG) {
                return false;
            }
            isReadable &= canRead;
        }
        Arrays.sort(found.rows());
        var all = new PickedRows(layout, found.source(), found.rows());
        var kept = isReadable ? all : all.without(all);
        if (found.kind() == LastPlaces.REPEATED
                && layout.runs().schema().mergeMode() == MergeMode.LAST_NON_NULL) {
            kept = kept.only(run -> withoutNulls(run, fields));
        }
        if (!layout.present().isEmpty()) {
            kept = kept.only(run -> withoutNulls(run, layout.present()));
        }
        if (condition.isPresent()) {
            kept = kept.only(run -> run.passing(condition.orElseThrow()));
        }
        sure.add(kept);
        doubtful.add(all.without(kept));
        doubtfulCount += doubtful.getLast().count();
        return doubtfulCount <= doubtfulMax;
    }

    private static int[] withoutNulls(PickedRows.Run run, List<Integer> places) throws IOException {
        var nulls = new BitSet();
        for (int place : places) {
            var values = run.values(place);
            if (values.validity().isPresent()) {
                IntStream.range(0, run.to()).filter(values::isNull).forEach(nulls::set);
            }
        }
        return run.rowsAt(at -> !nulls.get(at));
    }

    /// Takes the tag with the most values in the doubtful rows, which has the fewest other rows.
    ///
    /// @param tags of the partitions
    /// @return empty if none can name these rows
    Optional<Division> divide(List<Column> tags) throws IOException {
        if (doubtfulCount == 0) {
            return Optional.of(new Division(sure, Optional.empty()));
        }
        Predicate.In best = null;
        for (var tag : tags) {
            var values = values(tag);
            if (!values.contains(Optional.empty())
                    && (best == null || values.size() >= best.values().size())) {
                best =
                        new Predicate.In(
                                tag.id(), values.stream().map(Optional::orElseThrow).toList());
            }
        }
        return best == null
                ? Optional.empty()
                : Optional.of(
                        new Division(
                                tags.size() == 1 ? sure : sureBeside(best), Optional.of(best)));
    }

    private Set<Optional<Literal>> values(Column tag) throws IOException {
        var values = new LinkedHashSet<Optional<Literal>>();
        for (var rows : doubtful) {
            rows.forEachRun(run -> {
                var column = run.values(layout.runs().place(tag.id()));
                IntStream.range(0, run.to()).forEach(at -> values.add(literal(column, at)));
            });
        }
        return values;
    }

    private List<PickedRows> sureBeside(Predicate.In others) throws IOException {
        var taken = new HashSet<>(others.values());
        var left = new ArrayList<PickedRows>();
        for (var rows : sure) {
            left.add(
                    rows.only(run -> {
                        var column = run.values(layout.runs().place(others.columnId()));
                        return run.rowsAt(
                                at -> literal(column, at).filter(taken::contains).isEmpty());
                    }));
        }
        return left;
    }

    /// @return empty for null, and for types that predicates do not list
    private static Optional<Literal> literal(ColumnValues column, int row) {
        if (column.isNull(row)) {
            return Optional.empty();
        }
        if (column.type() == ColumnType.STRING) {
            return Optional.of(
                    new Literal.Text(
                            new String(TagValues.bytes(column, row), StandardCharsets.UTF_8)));
        }
        return column instanceof ColumnValues.Longs longs
                        && column.type().isInteger()
                        && (column.type() != ColumnType.UINT64 || longs.values()[row] >= 0)
                ? Optional.of(new Literal.Whole(longs.values()[row]))
                : Optional.empty();
    }
}
