package terrane.engine.window;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.time.CalendarSpans;
import terrane.engine.compute.RunExpr;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.merge.TimeRadixSort;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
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
    private final Map<Integer, EarlierRows> earlier;
    private final List<Run> runs = new ArrayList<>();

    /// For each run the places of its rows among all; empty if there is one run.
    private final List<int[]> places = new ArrayList<>();

    private @Nullable FrameBounds buckets;
    private final Map<Windows.Sorting, SortedPartition> sortings = new HashMap<>();

    /// What all partitions of a scan have in common.
    ///
    /// @param request has the stored columns first, and then those of the functions
    /// @param operands by the column of their function
    /// @param others keys and second operands, but for columns that are taken as they are
    record Layout(
            SeriesRequest request,
            Windows windows,
            Map<Integer, RunExpr> operands,
            Map<RowExpr, RunExpr> others) {}

    /// @param rows the places of its rows among the collected ones, in order of time
    record Member(SeriesTable.View series, int number, int[] rows) {}

    /// @param collected the stored columns of this partition and others
    /// @param earlier by the column of their function; [#forget] changes them
    PartitionRows(
            Layout layout,
            List<ColumnValues> collected,
            List<Member> members,
            Map<Integer, EarlierRows> earlier) {
        this.earlier = earlier;
        this.layout = layout;
        this.collected = collected;
        this.columns = new ColumnValues[layout.request().columns().size()];
        if (members.size() == 1) {
            this.rows = members.getFirst().rows();
            runs.add(new Run(members.getFirst(), null));
            return;
        }
        this.rows = new int[members.stream().mapToInt(each -> each.rows().length).sum()];
        merge(members, ((ColumnValues.Longs) collected.get(SeriesRequest.TIME)).values());
        for (int i = 0; i < members.size(); i++) {
            runs.add(new Run(members.get(i), places.get(i)));
        }
    }

    /// Rows with one time stand in the order of their series, and so keep it when more rows come.
    private void merge(List<Member> members, long[] times) {
        long[] all = new long[rows.length];
        int count = 0;
        for (var member : members) {
            for (int row : member.rows()) {
                all[count++] = times[row];
            }
        }
        int[] order = TimeRadixSort.order(all, count);
        int[] placeOf = new int[rows.length];
        for (int place = 0; place < order.length; place++) {
            placeOf[order[place]] = place;
        }
        int first = 0;
        for (var member : members) {
            int[] own = Arrays.copyOfRange(placeOf, first, first + member.rows().length);
            for (int i = 0; i < own.length; i++) {
                rows[own[i]] = member.rows()[i];
            }
            places.add(own);
            first += own.length;
        }
    }

    int count() {
        return rows.length;
    }

    long[] times() throws IOException {
        return ((ColumnValues.Longs) column(SeriesRequest.TIME)).values();
    }

    /// The rows between two places, with all columns of the request.
    List<SeriesRun> runs(int from, int to) {
        return runs.stream()
                .<SeriesRun>map(run -> new Part(run, run.countBefore(from), run.countBefore(to)))
                .filter(part -> part.from() < part.to())
                .toList();
    }

    /// The rows that stand for the buckets before a place, with the functions of these buckets.
    List<SeriesRun> bucketRuns(int to) throws IOException {
        boolean isLast = layout.windows().buckets().orElseThrow().kept() == WindowBuckets.Kept.LAST;
        var all = buckets();
        int found = Arrays.binarySearch(all.to(), to);
        int[] chosen = new int[found < 0 ? -found - 1 : found + 1];
        Arrays.setAll(chosen, bucket -> isLast ? all.to()[bucket] - 1 : all.from()[bucket]);
        if (chosen.length == 0) {
            return List.of();
        }
        var members =
                runs.stream()
                        .map(run -> run.among(chosen))
                        .filter(each -> each.rows().length > 0)
                        .toList();
        var kept = new PartitionRows(layout, collected, members, Map.of());
        for (int i = 0; i < layout.windows().functions().size(); i++) {
            int id = Windows.columnId(i);
            int place = layout.request().place(id);
            var values =
                    new FrameAggregates(all).compute(layout.windows().function(id), operands(id));
            kept.columns[place] = Columns.as(layout.request().columns().get(place), values);
        }
        return kept.runs(0, chosen.length);
    }

    private FrameBounds buckets() throws IOException {
        var spans = layout.windows().buckets().orElseThrow().spans();
        if (buckets == null && spans instanceof CalendarSpans calendar) {
            buckets = FrameBounds.ofCalendar(calendar, times());
        }
        if (buckets == null) {
            long[] times = times();
            long limit =
                    WindowBuckets.SECONDS_MAX
                            * layout.request().schema().timeIndex().type().unitsPerSecond();
            if (times[0] < -limit || times[times.length - 1] > limit) {
                throw TerraneException.rejected(
                        ErrorCode.UNSUPPORTED, "a time lies too far from 1970 for buckets");
            }
            buckets = FrameBounds.ofBuckets((PieceRequest.TimeSpans) spans, times);
        }
        return buckets;
    }

    /// See [FrameReach.Operands].
    int lastPresent(int columnId, int count) throws IOException {
        var values = operand(columnId);
        int row = count - 1;
        while (row >= 0 && values.isNull(row)) {
            row--;
        }
        return row;
    }

    /// Notes what later frames need of the first rows.
    ///
    /// @param spareCounts see [FrameReach#spareCounts]
    /// @param count of the rows that will no longer be held
    /// @return for each member how many of its rows these are
    int[] forget(int[] spareCounts, int count) throws IOException {
        // A function that is computed only now still needs the old ones.
        var updated = new HashMap<Integer, EarlierRows>();
        for (int i = 0; i < spareCounts.length && layout.windows().buckets().isEmpty(); i++) {
            int id = Windows.columnId(i);
            if (layout.windows().function(id).frame().first() == Long.MIN_VALUE) {
                updated.put(id, earlier(id).upTo(operands(id), spareCounts[i], count));
            }
        }
        earlier.putAll(updated);
        return runs.stream().mapToInt(run -> run.countBefore(count)).toArray();
    }

    private EarlierRows earlier(int columnId) {
        return Objects.requireNonNullElseGet(
                earlier.get(columnId), () -> EarlierRows.none(layout.windows().function(columnId)));
    }

    private ColumnValues column(int place) throws IOException {
        var values = columns[place];
        if (values == null) {
            var column = layout.request().columns().get(place);
            values =
                    Windows.isFunction(column.id())
                            ? compute(column)
                            : Columns.gather(collected.get(place), rows);
            columns[place] = values;
        }
        return values;
    }

    private ColumnValues compute(Column column) throws IOException {
        var function = layout.windows().function(column.id());
        var values = operands(column.id());
        long[] times = function.frame().isByTime() ? times() : new long[0];
        if (function.sorts()) {
            return Columns.as(column, sorted(function.sorting()).compute(function, values, times));
        }
        var parts =
                layout.windows().buckets().isPresent() ? buckets() : FrameBounds.whole(rows.length);
        var frames = FrameBounds.of(function.frame(), times, parts);
        return Columns.as(column, earlier(column.id()).compute(frames, values));
    }

    private SortedPartition sorted(Windows.Sorting sorting) throws IOException {
        var known = sortings.get(sorting);
        if (known != null) {
            return known;
        }
        var partKeys = new ArrayList<long[]>();
        if (layout.windows().buckets().isPresent()) {
            partKeys.add(buckets().numbers());
        }
        for (var key : sorting.keys()) {
            partKeys.addAll(SortValues.of(value(key), rows.length, false, false));
        }
        var sortKeys = new ArrayList<long[]>();
        for (var key : sorting.order()) {
            sortKeys.addAll(
                    SortValues.of(
                            value(key.value()),
                            rows.length,
                            key.isDescending(),
                            key.hasNullsFirst()));
        }
        var sorted = new SortedPartition(partKeys, sortKeys, rows.length);
        sortings.put(sorting, sorted);
        return sorted;
    }

    private ColumnValues value(RowExpr expression) throws IOException {
        var computed = layout.others().get(expression);
        if (computed != null) {
            return evaluate(computed);
        }
        int id = ((RowExpr.Stored) expression).columnId();
        int place = layout.request().place(id);
        return place < 0 ? tagValues(id) : column(place);
    }

    /// @param id of a tag of texts
    private ColumnValues tagValues(int id) {
        byte[] @Nullable [] texts = new byte[runs.size()][];
        Arrays.setAll(texts, i -> WindowStage.tagValue(runs.get(i), id));
        int[] codes = new int[rows.length];
        for (int i = 0; i < places.size(); i++) {
            for (int place : places.get(i)) {
                codes[place] = i;
            }
        }
        var validity = Columns.validity(rows.length, row -> texts[codes[row]] != null);
        byte[][] present = new byte[texts.length][];
        Arrays.setAll(present, i -> Objects.requireNonNullElse(texts[i], new byte[0]));
        return new ColumnValues.Bytes(id, ColumnType.STRING, validity, present, codes);
    }

    /// @param columnId of a function
    private List<ColumnValues> operands(int columnId) throws IOException {
        var second = layout.windows().function(columnId).second();
        return second.isEmpty()
                ? List.of(operand(columnId))
                : List.of(operand(columnId), value(second.get()));
    }

    private ColumnValues operand(int columnId) throws IOException {
        var computed = layout.operands().get(columnId);
        if (computed != null) {
            return evaluate(computed);
        }
        var stored = (RowExpr.Stored) layout.windows().function(columnId).operand();
        return column(layout.request().place(stored.columnId()));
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
                        : Columns.validity(rows.length, row -> !nulls.get(row));
        return isReal
                ? new ColumnValues.Doubles(0, ColumnType.FLOAT64, validity, doubles)
                : new ColumnValues.Longs(0, ColumnType.INT64, validity, longs);
    }

    private record Part(Run all, int from, int to) implements SeriesRun {
        @Override
        public SeriesTable.View series() {
            return all.series();
        }

        @Override
        public int number() {
            return all.number();
        }

        @Override
        public ColumnValues values(int place) throws IOException {
            return all.values(place);
        }
    }

    /// All rows of one series.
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

        /// Its series with only some rows.
        ///
        /// @param chosen ascending places among all
        Member among(int[] chosen) {
            int[] left = new int[own == null ? chosen.length : Math.min(own.length, chosen.length)];
            int count = 0;
            int next = 0;
            for (int place : chosen) {
                while (own != null && next < own.length - 1 && own[next] < place) {
                    next++;
                }
                if (own == null || own[next] == place) {
                    left[count++] = rows[place];
                }
            }
            return new Member(member.series(), member.number(), Arrays.copyOf(left, count));
        }

        /// How many of its rows lie before a place among all.
        int countBefore(int place) {
            int found = own == null ? place : Arrays.binarySearch(own, place);
            return found < 0 ? -found - 1 : found;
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
                gathered[place] = Columns.gather(column(place), own);
            }
            return Objects.requireNonNull(gathered[place]);
        }
    }
}
