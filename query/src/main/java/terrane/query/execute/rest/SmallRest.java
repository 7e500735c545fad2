package terrane.query.execute.rest;

import org.apache.arrow.memory.BufferAllocator;

import terrane.core.table.ColumnType;
import terrane.duckdb.LentRows;
import terrane.query.result.RowSink;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The rest of a statement as steps over the rows of its one piece.
public final class SmallRest {
    /// Each takes some nanoseconds, in which the thread serves nobody else, and nine bytes.
    private static final long CELLS_MAX = 1 << 19;

    /// Of a result, which is passed on at once.
    private static final long TEXT_BYTES_MAX = 2 << 20;

    private final List<Step> steps;
    private final List<String> names;

    /// Of all terms together.
    private final int size;

    /// @param names of the columns that the last step gives
    public SmallRest(List<Step> steps, List<String> names) {
        this.steps = List.copyOf(steps);
        this.names = List.copyOf(names);
        size = steps.stream().flatMap(SmallRest::terms).mapToInt(Term::size).sum();
    }

    public int size() {
        return size;
    }

    private static Stream<Term> terms(Step step) {
        return switch (step) {
            case Step.Filter(var condition) -> Stream.of(condition);
            case Step.Project(var terms) -> terms.stream();
            case Step.Group(var keys, var aggregates) ->
                    Stream.concat(keys.stream(), aggregates.stream().flatMap(SmallRest::terms));
            case Step.Sort sort -> sort.keys().stream().map(Step.SortKey::term);
        };
    }

    private static Stream<Term> terms(Step.Aggregate aggregate) {
        return Stream.concat(aggregate.operands().stream(), Stream.of(aggregate.filter()));
    }

    /// @return false if DuckDB must compute it; the sink has got nothing then
    public boolean tryRun(LentRows input, BufferAllocator allocator, RowSink sink) {
        var rows = read(input);
        if ((long) rows.count() * size > CELLS_MAX) {
            return false;
        }
        try {
            for (var step : steps) {
                rows = apply(step, rows);
            }
        } catch (ArithmeticException _) {
            return false;
        }
        if (rows.columns().stream().mapToLong(CellColumn::textBytes).sum() > TEXT_BYTES_MAX) {
            return false;
        }
        try (var result = CellVectors.of(names, rows, allocator)) {
            sink.begin(result.getSchema());
            if (rows.count() > 0) {
                sink.add(result);
            }
        }
        if (rows.count() > 0) {
            sink.flush();
        }
        return true;
    }

    /// The type that a column of lent rows has in a statement.
    public static ColumnType typeOfLent(ColumnType stored) {
        return stored.isText() ? ColumnType.STRING : stored;
    }

    private static Rows read(LentRows input) {
        var columns = new ArrayList<CellColumn>();
        for (var type : input.types()) {
            columns.add(CellColumn.of(input.batches(), columns.size(), typeOfLent(type)));
        }
        return new Rows(input.batches().stream().mapToInt(LentRows.Batch::rowCount).sum(), columns);
    }

    private static Rows apply(Step step, Rows rows) {
        return switch (step) {
            case Step.Filter(var condition) -> {
                var truths = rows.compute(condition);
                yield rows.select(truths.setRows(truths));
            }
            case Step.Project(var terms) -> new Rows(rows.count(), rows.compute(terms));
            case Step.Group group -> Groups.apply(group, rows);
            case Step.Sort sort -> RowOrder.apply(sort, rows);
        };
    }
}
