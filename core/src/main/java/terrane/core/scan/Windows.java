package terrane.core.scan;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Window functions over partitions by tags. A scan computes them before the rest of a
/// [PieceRequest], which reads them as fields. From format level 10 on.
///
/// @param tagIds have one value in a partition
/// @param filters choose the rows that the functions see; no others reach the rest
/// @param functions the expressions of one may read those before it
/// @param isReported whether the region sends a hash of each partition, because another region may
///   have rows of it too
/// @param labels of a physical table, if these are what has one value in a partition. The scan
///   takes each series for a partition, and reports a hash of these labels, so that the frontend
///   sees whether that was right. From format level 12 on
public record Windows(
        List<Integer> tagIds,
        List<RowExpr> filters,
        List<Function> functions,
        boolean isReported,
        List<String> labels,
        Optional<WindowBuckets> buckets) {
    /// The tags of windows with labels.
    public static final List<Integer> SERIES_TAGS =
            List.of(MetricTables.DATA_ID_COLUMN, MetricTables.LABELS_COLUMN);

    /// For [PieceRequest#tooMany].
    public static final String PARTITION_ROWS = "rows in the partitions of a window";

    /// The column of the first function has this id, which no table reaches.
    private static final int FIRST_ID = 1 << 30;

    public Windows {
        tagIds = List.copyOf(tagIds);
        filters = List.copyOf(filters);
        functions = List.copyOf(functions);
        labels = List.copyOf(labels);
    }

    public Windows(
            List<Integer> tagIds,
            List<RowExpr> filters,
            List<Function> functions,
            boolean isReported) {
        this(tagIds, filters, functions, isReported, List.of(), Optional.empty());
    }

    /// What is computed of a frame. But for [#COUNT], it is null without a value. The order is part
    /// of the form.
    public enum Kind {
        /// The value of the first row, null or not.
        FIRST,
        LAST,
        /// This one and those below skip nulls.
        FIRST_PRESENT,
        LAST_PRESENT,
        COUNT,
        SUM,
        MIN,
        MAX,
        /// The sum of the squared deviations of doubles from their mean.
        SPREAD,

        /// Of doubles. From format level 19 on.
        PERCENTILE,

        /// The sum of the products of two doubles' deviations from their means, in the rows in
        /// which the first is not null. From format level 20 on.
        JOINT_SPREAD;

        /// Whether it takes the value of one row, which may then be a text.
        public boolean picksRow() {
            return compareTo(COUNT) < 0;
        }

        public boolean skipsNulls() {
            return this != FIRST && this != LAST;
        }

        /// The same for the opposite order.
        public Kind mirrored() {
            return switch (this) {
                case FIRST -> LAST;
                case LAST -> FIRST;
                case FIRST_PRESENT -> LAST_PRESENT;
                case LAST_PRESENT -> FIRST_PRESENT;
                case COUNT, SUM, MIN, MAX, SPREAD, PERCENTILE, JOINT_SPREAD -> this;
            };
        }
    }

    /// The rows around one row, from `first` to `last`. Both count from that row, and the least and
    /// the greatest integer mean no bound.
    ///
    /// @param isByTime whether they count units of the time index, and not rows. With sort keys
    ///   they then count groups of rows with equal keys
    public record Frame(boolean isByTime, long first, long last) {
        /// The same rows, if the frame was meant for descending times.
        public Frame mirrored() {
            return new Frame(isByTime, mirrored(last), mirrored(first));
        }

        private static long mirrored(long bound) {
            return bound == Long.MIN_VALUE || bound == Long.MAX_VALUE ? ~bound : -bound;
        }
    }

    /// How one function divides and orders the rows of a partition. From format level 20 on, but
    /// for [#BY_TIME]. A text is a column.
    ///
    /// @param keys a frame has only rows with the same values of these
    /// @param order rows with equal keys stay in order of time
    public record Sorting(List<RowExpr> keys, List<PieceRequest.SortKey> order) {
        public static final Sorting BY_TIME = new Sorting(List.of(), List.of());

        public Sorting {
            keys = List.copyOf(keys);
            order = List.copyOf(order);
        }

        public Stream<RowExpr> expressions() {
            return Stream.concat(keys.stream(), order.stream().map(PieceRequest.SortKey::value));
        }
    }

    /// @param type of the result
    /// @param percentile present for [Kind#PERCENTILE]
    /// @param second the other operand of [Kind#JOINT_SPREAD]
    public record Function(
            Kind kind,
            RowExpr operand,
            Frame frame,
            ColumnType type,
            Optional<Percentile> percentile,
            Optional<RowExpr> second,
            Sorting sorting) {
        public Function(Kind kind, RowExpr operand, Frame frame, ColumnType type) {
            this(kind, operand, frame, type, Optional.empty(), Optional.empty(), Sorting.BY_TIME);
        }

        public static Function of(Percentile percentile, RowExpr operand, Frame frame) {
            return new Function(
                    Kind.PERCENTILE,
                    operand,
                    frame,
                    ColumnType.FLOAT64,
                    Optional.of(percentile),
                    Optional.empty(),
                    Sorting.BY_TIME);
        }

        public static Function ofPairs(RowExpr first, RowExpr second, Frame frame) {
            return new Function(
                    Kind.JOINT_SPREAD,
                    first,
                    frame,
                    ColumnType.FLOAT64,
                    Optional.empty(),
                    Optional.of(second),
                    Sorting.BY_TIME);
        }

        public Function with(Sorting other) {
            return new Function(kind, operand, frame, type, percentile, second, other);
        }

        public boolean sorts() {
            return !sorting.equals(Sorting.BY_TIME);
        }

        public Stream<RowExpr> operands() {
            return Stream.concat(Stream.of(operand), second.stream());
        }

        public Stream<RowExpr> expressions() {
            return Stream.concat(operands(), sorting.expressions());
        }
    }

    /// @param index of a function
    public static int columnId(int index) {
        return FIRST_ID + index;
    }

    public static String columnName(int index) {
        return "__window_" + index;
    }

    public static boolean isFunction(int columnId) {
        return columnId >= FIRST_ID;
    }

    public Function function(int columnId) {
        return functions.get(columnId - FIRST_ID);
    }

    /// A schema with a field for each function.
    public TableSchema extend(TableSchema schema) {
        var columns = Stream.<Column>builder();
        schema.columns().stream().filter(each -> !isFunction(each.id())).forEach(columns::add);
        for (int i = 0; i < functions.size(); i++) {
            var type = functions.get(i).type();
            columns.add(new Column(columnId(i), columnName(i), type, Column.Semantic.FIELD, true));
        }
        return new TableSchema(
                schema.version(),
                columns.build().toList(),
                schema.mergeMode(),
                schema.nextColumnId(),
                schema.options());
    }

    /// The columns that it reads.
    public Stream<Integer> columnIds() {
        return Stream.concat(tagIds.stream(), expressions().flatMap(RowExpr::columnIds));
    }

    Stream<RowExpr> expressions() {
        return Stream.concat(filters.stream(), functions.stream().flatMap(Function::expressions));
    }

    /// Whether a function has another [Sorting] than by time.
    public boolean sorts() {
        return functions.stream().anyMatch(Function::sorts);
    }

    /// Whether a condition on some columns drops only whole partitions, and so may come first.
    public boolean keepsPartitions(Stream<Integer> columnIds) {
        return columnIds.allMatch(id -> labels.isEmpty() && tagIds.contains(id));
    }

    public boolean keepsPartitions(RowExpr condition) {
        if (labels.isEmpty()) {
            return keepsPartitions(condition.columnIds());
        }
        long ofLabels =
                condition
                        .parts()
                        .filter(part ->
                                part instanceof RowExpr.Label(var name) && labels.contains(name))
                        .count();
        return ofLabels == condition.columnIds().count();
    }

    public boolean keepsPartitions(Predicate condition) {
        if (labels.isEmpty()) {
            return tagIds.contains(condition.columnId());
        }
        return condition.columnId() == MetricTables.LABELS_COLUMN
                && LabelTerms.condition(condition)
                        .filter(each -> labels.contains(each.label()))
                        .isPresent();
    }

    /// Whether only one row of each bucket reaches the rest.
    public boolean dropsRows() {
        return buckets.filter(WindowBuckets::keepsOneRow).isPresent();
    }

    /// The times that must be read for the functions of the rows of some times.
    public TimeRange around(TimeRange times) {
        return buckets.map(each -> each.around(times)).orElse(TimeRange.ALL);
    }

    public Windows withFilters(List<RowExpr> others) {
        return new Windows(tagIds, others, functions, isReported, labels, buckets);
    }

    public Windows reported() {
        return new Windows(tagIds, filters, functions, true, labels, buckets);
    }

    public Windows unreported() {
        return new Windows(tagIds, filters, functions, false, labels, buckets);
    }
}
