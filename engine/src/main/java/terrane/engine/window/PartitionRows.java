package terrane.engine.window;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.RowExpr;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.compute.RunExpr;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// All rows of one partition in order of time. It computes a column, and so a window function, when
/// that is first asked for.
final class PartitionRows {
    private final Layout layout;
    private final List<ColumnValues> collected;

    /// For each row its place in [#collected].
    private final int[] rows;

    private final @Nullable ColumnValues[] columns;
    private final List<SeriesRun> runs = new ArrayList<>();

    /// For each run the places of its rows among all; empty if there is one run.
    private final List<int[]> places = new ArrayList<>();

    /// What all partitions of a scan have in common.
    ///
    /// @param request has the stored columns first, and then those of the functions
    /// @param operands by the column of their function
    record Layout(SeriesRequest request, Windows windows, Map<Integer, RunExpr> operands) {}

    /// @param rows the places of its rows among the collected ones, in order of time
    record Member(SeriesTable.View series, int number, int[] rows) {}

    /// @param collected the stored columns of this partition and others
    PartitionRows(Layout layout, List<ColumnValues> collected, List<Member> members) {
        this.layout = layout;
        this.collected = collected;
        this.columns = new ColumnValues[layout.request().columns().size()];
        if (members.size() == 1) {
            this.rows = members.getFirst().rows();
            runs.add(new Run(members.getFirst(), null));
            return;
        }
        members.forEach(member -> places.add(new int[member.rows().length]));
        this.rows = new int[places.stream().mapToInt(each -> each.length).sum()];
        merge(members, ((ColumnValues.Longs) collected.get(SeriesRequest.TIME)).values());
        for (int i = 0; i < members.size(); i++) {
            runs.add(new Run(members.get(i), places.get(i)));
        }
    }

    /// Takes the rows from a heap of the series, whose root has the earliest next row.
    private void merge(List<Member> members, long[] times) {
        int[] taken = new int[members.size()];
        long[] next = new long[members.size()];
        Arrays.setAll(next, member -> times[members.get(member).rows()[0]]);
        int[] heap = new int[members.size()];
        Arrays.setAll(heap, member -> member);
        int size = heap.length;
        for (int place = size / 2; place >= 0; place--) {
            sink(heap, size, place, next);
        }
        for (int row = 0; row < rows.length; row++) {
            int member = heap[0];
            int[] own = members.get(member).rows();
            rows[row] = own[taken[member]];
            places.get(member)[taken[member]++] = row;
            if (taken[member] < own.length) {
                next[member] = times[own[taken[member]]];
            } else {
                heap[0] = heap[--size];
            }
            sink(heap, size, 0, next);
        }
    }

    private static void sink(int[] heap, int size, int start, long[] keys) {
        int member = heap[start];
        int place = start;
        for (int child = 2 * place + 1; child < size; child = 2 * place + 1) {
            child += child + 1 < size && keys[heap[child + 1]] < keys[heap[child]] ? 1 : 0;
            if (keys[heap[child]] >= keys[member]) {
                break;
            }
            heap[place] = heap[child];
            place = child;
        }
        heap[place] = member;
    }

    /// One for each series, with all columns of the request.
    List<SeriesRun> runs() {
        return runs;
    }

    private ColumnValues column(int place) throws IOException {
        var values = columns[place];
        if (values == null) {
            var column = layout.request().columns().get(place);
            values =
                    Windows.isFunction(column.id())
                            ? compute(column)
                            : gather(collected.get(place), rows, column);
            columns[place] = values;
        }
        return values;
    }

    private ColumnValues compute(Column column) throws IOException {
        var function = layout.windows().function(column.id());
        long[] times =
                function.frame().isByTime()
                        ? ((ColumnValues.Longs) column(SeriesRequest.TIME)).values()
                        : new long[0];
        var frames = new FrameAggregates(FrameBounds.of(function.frame(), times, rows.length));
        var operand = layout.operands().get(column.id());
        var values =
                operand == null
                        ? column(
                                layout.request()
                                        .place(((RowExpr.Stored) function.operand()).columnId()))
                        : evaluate(operand);
        if (!function.kind().picksRow()) {
            return frames.reduce(function, column.id(), values);
        }
        FrameAggregates.check(values.type().physical() == column.type().physical(), function);
        return gather(values, frames.pick(function.kind(), values), column);
    }

    private ColumnValues evaluate(RunExpr operand) throws IOException {
        boolean isReal = operand.isReal();
        long[] longs = new long[isReal ? 0 : rows.length];
        double[] doubles = new double[isReal ? rows.length : 0];
        var nulls = new BitSet();
        for (int i = 0; i < runs.size(); i++) {
            operand.copy(
                    runs.get(i), places.isEmpty() ? null : places.get(i), longs, doubles, nulls);
        }
        Optional<long[]> validity =
                nulls.isEmpty()
                        ? Optional.empty()
                        : Validity.of(rows.length, row -> !nulls.get(row));
        return isReal
                ? new ColumnValues.Doubles(0, ColumnType.FLOAT64, validity, doubles)
                : new ColumnValues.Longs(0, ColumnType.INT64, validity, longs);
    }

    /// @param sources for each row of the result a place in the values; -1 for null
    private static ColumnValues gather(ColumnValues values, int[] sources, Column as) {
        int least = 0;
        for (int source : sources) {
            least = Math.min(least, source);
        }
        Optional<long[]> validity =
                least == 0 && values.validity().isEmpty()
                        ? Optional.empty()
                        : Validity.of(
                                sources.length,
                                row -> sources[row] >= 0 && !values.isNull(sources[row]));
        return switch (values) {
            case ColumnValues.Longs from -> {
                long[] into = new long[sources.length];
                for (int row = 0; row < into.length; row++) {
                    into[row] = from.values()[Math.max(0, sources[row])];
                }
                yield new ColumnValues.Longs(as.id(), as.type(), validity, into);
            }
            case ColumnValues.Doubles from -> {
                double[] into = new double[sources.length];
                for (int row = 0; row < into.length; row++) {
                    into[row] = from.values()[Math.max(0, sources[row])];
                }
                yield new ColumnValues.Doubles(as.id(), as.type(), validity, into);
            }
            case ColumnValues.Bytes from -> {
                int[] into = new int[sources.length];
                Arrays.setAll(into, row -> sources[row] < 0 ? 0 : from.codes()[sources[row]]);
                yield new ColumnValues.Bytes(as.id(), as.type(), validity, from.dictionary(), into);
            }
        };
    }

    private final class Run implements SeriesRun {
        private final Member member;

        /// The places of its rows among all; null if it has all.
        private final int @Nullable [] own;

        private final @Nullable ColumnValues[] gathered;

        Run(Member member, int @Nullable [] own) {
            this.member = member;
            this.own = own;
            this.gathered = own == null ? columns : new ColumnValues[columns.length];
        }

        @Override
        public SeriesTable.View series() {
            return member.series();
        }

        @Override
        public int number() {
            return member.number();
        }

        @Override
        public int from() {
            return 0;
        }

        @Override
        public int to() {
            return member.rows().length;
        }

        @Override
        public ColumnValues values(int place) throws IOException {
            if (own == null) {
                return column(place);
            }
            if (gathered[place] == null) {
                gathered[place] = gather(column(place), own, layout.request().columns().get(place));
            }
            return Objects.requireNonNull(gathered[place]);
        }
    }
}
