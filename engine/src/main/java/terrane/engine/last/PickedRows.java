package terrane.engine.last;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.Cells;
import terrane.core.scan.RowExpr;
import terrane.core.scan.TimeRange;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.engine.compute.PieceWorker;
import terrane.engine.compute.RunExpr;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;

import java.io.IOException;
import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Some rows of one source, which are passed on as runs of a flat one. A column is read when it is
/// first asked for.
public final class PickedRows {
    private static final int RUN_ROWS = 8_192;

    /// If a filter leaves a smaller part of a run, the other columns are read only in these rows.
    private static final int SELECTIVE_PART = 2;

    private final Layout layout;
    private final RowSource source;
    private final int[] rows;

    /// @param runs what a run has
    /// @param stored its first columns, as the table has them. Those of windows follow:
    ///   [LastRowPiece#NUMBER], and one for each present field
    /// @param present the places of [LastRowPiece#presentIds]
    record Layout(SeriesRequest runs, List<Column> stored, List<Integer> present) {}

    interface RunReader {
        void read(Run run) throws IOException;
    }

    /// @param rows ascending
    PickedRows(Layout layout, RowSource source, int[] rows) {
        this.layout = layout;
        this.source = source;
        this.rows = rows;
    }

    public int count() {
        return rows.length;
    }

    /// The place of the first of some ascending rows that is not below a row.
    static int firstFrom(int[] rows, int from, int row) {
        int found = Arrays.binarySearch(rows, from, rows.length, row);
        return found < 0 ? -found - 1 : found;
    }

    /// @param filters those of the worker
    public void pass(List<RowExpr> filters, PieceWorker worker) throws IOException {
        var filter =
                filters.stream()
                        .reduce(RowExpr.Operation.AND::of)
                        .map(all -> new RunExpr(all, layout.runs()));
        forEachRun(run -> {
            if (worker.wants(TimeRange.ALL)) {
                int[] passed = filter.isEmpty() ? run.rows : run.passing(filter.get());
                worker.add(
                        passed.length * SELECTIVE_PART < run.to()
                                ? new Run(run.reader, passed)
                                : run);
            }
        });
    }

    /// Chooses some rows of a run.
    interface RowChoice {
        int[] of(Run run) throws IOException;
    }

    PickedRows only(RowChoice choice) throws IOException {
        var kept = IntBuffer.allocate(rows.length);
        forEachRun(run -> kept.put(choice.of(run)));
        return new PickedRows(layout, source, Arrays.copyOf(kept.array(), kept.position()));
    }

    /// @param some of these
    PickedRows without(PickedRows some) {
        int[] others = new int[rows.length - some.count()];
        for (int at = 0, count = 0; count < others.length; at++) {
            if (at - count == some.count() || some.rows[at - count] != rows[at]) {
                others[count++] = rows[at];
            }
        }
        return new PickedRows(layout, source, others);
    }

    List<PickedRows> divide(int rowsMax) {
        return IntStream.iterate(0, from -> from < rows.length, from -> from + rowsMax)
                .mapToObj(from ->
                        new PickedRows(
                                layout,
                                source,
                                Arrays.copyOfRange(
                                        rows, from, Math.min(rows.length, from + rowsMax))))
                .toList();
    }

    void forEachRun(RunReader runs) throws IOException {
        int rowsMax = Cells.rows(RUN_ROWS, layout.stored().size());
        try (var reader = source.open(layout.stored())) {
            for (int from = 0; from < rows.length; ) {
                PieceWorker.checkInterrupt();
                int to =
                        Math.min(
                                from + rowsMax,
                                firstFrom(rows, from, reader.stretchEnd(rows[from])));
                runs.read(new Run(reader, Arrays.copyOfRange(rows, from, to)));
                from = to;
            }
        }
    }

    final class Run implements SeriesRun {
        private final RowSource.Reader reader;
        private final int[] rows;
        private final @Nullable ColumnValues[] columns =
                new ColumnValues[layout.runs().columns().size()];

        private Run(RowSource.Reader reader, int[] rows) {
            this.reader = reader;
            this.rows = rows;
        }

        /// The rows of the source that meet a condition.
        int[] passing(RunExpr condition) throws IOException {
            int[] passed = new int[rows.length];
            int[] places = new int[RunExpr.ROWS_MAX];
            int count = 0;
            for (int from = 0; from < rows.length; from += places.length) {
                int found = condition.select(this, from, places);
                for (int i = 0; i < found; i++) {
                    passed[count++] = rows[places[i]];
                }
            }
            return Arrays.copyOf(passed, count);
        }

        /// The rows of the source at some places of this run.
        int[] rowsAt(IntPredicate isWanted) {
            return IntStream.range(0, rows.length).filter(isWanted).map(at -> rows[at]).toArray();
        }

        @Override
        public SeriesTable.View series() {
            return SeriesTable.View.FLAT;
        }

        @Override
        public int number() {
            return 0;
        }

        @Override
        public int from() {
            return 0;
        }

        @Override
        public int to() {
            return rows.length;
        }

        @Override
        public ColumnValues values(int column) throws IOException {
            var known = columns[column];
            if (known == null) {
                known =
                        column < layout.stored().size()
                                ? reader.read(column, rows)
                                : ofWindow(column - layout.stored().size());
                columns[column] = known;
            }
            return known;
        }

        private ColumnValues ofWindow(int function) throws IOException {
            return function == 0
                    ? ColumnValues.constant(
                            Windows.columnId(0),
                            ColumnType.INT64,
                            new Literal.Whole(1),
                            rows.length)
                    : values(layout.present().get(function - 1));
        }
    }
}
