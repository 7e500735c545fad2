package terrane.core.scan;

import terrane.core.table.Column;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.time.CalendarSpans;
import terrane.core.time.Spans;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A request for the part of a statement that the scan of a region can compute:
/// `docs/protocols/pushdown.md`.
///
/// @param rows the columns of the result, and the times and conditions of the rows that count
/// @param filters all must hold too
/// @param windows are computed over all rows of these times and conditions, before the filters
/// @param mayBeCutAgain asks a region to refuse with [WindowBuckets#MANY] if the groups are many
///   and small, or are by many values of tags and not by time; or with [#MANY_ROWS] if the filters
///   leave a large part of many rows. It need not. From format level 17 on
/// @param labels of a physical table, which are the last columns of the result. From format level
///   21 on
public record PieceRequest(
        ScanRequest rows,
        List<RowExpr> filters,
        Shape shape,
        Optional<Windows> windows,
        boolean mayBeCutAgain,
        List<String> labels) {
    public static final String MANY_ROWS =
            "a piece has so many rows that DuckDB is faster on the datanodes";

    /// So many filtered rows of a region are sent, whatever part of the table they are.
    public static final int FEW_ROWS = 1 << 18;

    public PieceRequest {
        filters = List.copyOf(filters);
        labels = List.copyOf(labels);
    }

    public PieceRequest(ScanRequest rows, List<RowExpr> filters, Shape shape) {
        this(rows, filters, shape, Optional.empty());
    }

    public PieceRequest(
            ScanRequest rows, List<RowExpr> filters, Shape shape, Optional<Windows> windows) {
        this(rows, filters, shape, windows, false, List.of());
    }

    /// Why a region gives up.
    public static String tooMany(String what) {
        return "a piece has so many %s that DuckDB is faster".formatted(what);
    }

    /// See [#mayBeCutAgain].
    public PieceRequest refusable() {
        return refusable(true);
    }

    public PieceRequest refusable(boolean isSo) {
        return new PieceRequest(rows, filters, shape, windows, isSo, labels);
    }

    public PieceRequest withRows(ScanRequest others) {
        return new PieceRequest(others, filters, shape, windows, mayBeCutAgain, labels);
    }

    public PieceRequest withFilters(List<RowExpr> others) {
        return new PieceRequest(rows, others, shape, windows, mayBeCutAgain, labels);
    }

    public PieceRequest withShape(Shape other) {
        return new PieceRequest(rows, filters, other, windows, mayBeCutAgain, labels);
    }

    public PieceRequest withWindows(Windows others) {
        return new PieceRequest(rows, filters, shape, Optional.of(others), mayBeCutAgain, labels);
    }

    public PieceRequest withLabels(List<String> names) {
        return new PieceRequest(rows, filters, shape, windows, mayBeCutAgain, names);
    }

    /// One whose result also has the JSON from which its [#labels] are taken.
    public PieceRequest withLabelText() {
        if (labels.isEmpty() || rows.columnIds().contains(MetricTables.LABELS_COLUMN)) {
            return this;
        }
        var ids = Stream.concat(rows.columnIds().stream(), Stream.of(MetricTables.LABELS_COLUMN));
        return withRows(
                new ScanRequest(ids.toList(), rows.times(), rows.predicates(), rows.limit()));
    }

    /// Whether it needs what format level 10 has added for window functions.
    public boolean servesWindows() {
        var first = shape instanceof Shape.TopOfGroups each ? each.top() : shape;
        return windows.isPresent() || (first instanceof Shape.Top top && top.ties() != Ties.ANY);
    }

    /// Whether it names single labels of a physical table.
    public boolean readsLabels() {
        return windows.filter(each -> !each.labels().isEmpty()).isPresent()
                || allParts().anyMatch(RowExpr.Label.class::isInstance);
    }

    /// Whether it asks for anything else than all rows of a table.
    public boolean isSelective() {
        return !(shape instanceof Shape.Filtered)
                || !filters.isEmpty()
                || windows.isPresent()
                || !rows.predicates().isEmpty()
                || !rows.times().equals(TimeRange.ALL);
    }

    /// Whether it lowers or measures texts.
    public boolean hasTextFunctions() {
        return allParts()
                .anyMatch(part ->
                        part instanceof RowExpr.TextLength
                                || (part instanceof RowExpr.TextTest test
                                        && test.relation() == RowExpr.TextRelation.LOWER_LIKE));
    }

    public boolean hasMathCalls() {
        return allParts().anyMatch(RowExpr.MathCall.class::isInstance);
    }

    public boolean readsCalendar() {
        return allParts().anyMatch(RowExpr.Calendar.class::isInstance)
                || windows.flatMap(Windows::buckets)
                        .filter(each -> each.spans() instanceof CalendarSpans)
                        .isPresent();
    }

    public boolean hasDraws() {
        return allParts().anyMatch(RowExpr.Draw.class::isInstance);
    }

    /// For each use of a lookup, how many entries it has.
    public IntStream lookupSizes() {
        return allParts()
                .flatMapToInt(part ->
                        part instanceof RowExpr.Lookup lookup
                                ? IntStream.of(lookup.hashes().size())
                                : IntStream.empty());
    }

    private Stream<RowExpr> allParts() {
        var ofWindows = windows.stream().flatMap(Windows::expressions);
        return Stream.concat(expressions(), ofWindows).flatMap(RowExpr::parts);
    }

    public boolean hasGroups() {
        return shape instanceof Shape.Grouped || shape instanceof Shape.TopOfGroups;
    }

    /// Whether a series has one group of a few values, however many its rows are.
    public boolean hasOnlySeriesGroups(TableSchema schema) {
        var tags = schema.tags().stream().map(Column::id).toList();
        if (shape instanceof Shape.TopOfGroups(var columnIds, var spans, var top, _, var period)) {
            return spans.isEmpty()
                    && period.isEmpty()
                    && top.count() <= 2
                    && tags.containsAll(columnIds);
        }
        return shape instanceof Shape.Grouped(var keys, var spans, _)
                && spans.isEmpty()
                && !hasRanks()
                && !hasSketches()
                && keys.stream()
                        .flatMap(RowExpr::parts)
                        .noneMatch(part ->
                                part instanceof RowExpr.Stored(int id) && !tags.contains(id));
    }

    /// The tags of groups by tags and the time, which [WindowBuckets] might replace. Further keys
    /// may be operands of aggregates.
    ///
    /// @return in the order of the schema; empty for any other piece
    public List<Column> bucketTags(TableSchema schema) {
        var time = new RowExpr.Stored(schema.timeIndex().id());
        var all =
                switch (shape) {
                    case Shape.Grouped(var keys, var spans, _) ->
                            Stream.concat(keys.stream(), spans.stream().map(_ -> time)).toList();
                    case Shape.TopOfGroups each ->
                            Stream.concat(each.keys(), each.spans().stream().map(_ -> time))
                                    .toList();
                    case Shape.Top _, Shape.Filtered _ -> List.<RowExpr>of();
                };
        var read = all.stream().flatMap(RowExpr::columnIds).toList();
        return read.contains(time.columnId()) && windows.isEmpty() && !hasSketches()
                ? schema.tags().stream().filter(tag -> read.contains(tag.id())).toList()
                : List.of();
    }

    public boolean hasPeriodGroups() {
        return (shape instanceof Shape.TopOfGroups each
                        && each.computed().stream().anyMatch(RowExpr.Period.class::isInstance))
                || (shape instanceof Shape.Grouped grouped
                        && grouped.keys().stream().anyMatch(RowExpr.Period.class::isInstance));
    }

    public boolean hasBuckets() {
        return windows.flatMap(Windows::buckets).isPresent();
    }

    public boolean hasRanks() {
        return has(Reduction.RANKS);
    }

    public boolean hasSketches() {
        return has(Reduction.DISTINCT_SKETCH) || has(Reduction.QUANTILE_SKETCH);
    }

    private boolean has(Reduction reduction) {
        return shape instanceof Shape.Grouped grouped
                && grouped.partials().stream().anyMatch(each -> each.reduction() == reduction);
    }

    public boolean hasWindowPercentiles() {
        return windows.stream()
                .flatMap(each -> each.functions().stream())
                .anyMatch(function -> function.percentile().isPresent());
    }

    public boolean hasTopOfSpans() {
        return shape instanceof Shape.TopOfGroups each && each.spans().isPresent();
    }

    /// The filters without which a row has no effect at all.
    public List<RowExpr> firstFilters() {
        return windows.map(Windows::filters).orElse(filters);
    }

    /// Whether the rows that fail a condition need not be read.
    public boolean canSkipBy(Predicate condition) {
        return windows.isEmpty() || windows.get().keepsPartitions(condition);
    }

    /// Which rows the result has. They are in no order.
    public sealed interface Shape {
        /// One row of each group, followed by partial aggregates of the group. A group may come in
        /// several parts, each with a row of its own. Beyond [ScanRequest#limit] values of its tags
        /// the scan may give up, because the sender has another method.
        ///
        /// @param keys have one value in a group
        /// @param spans a group lies within one of them
        record Grouped(List<RowExpr> keys, Optional<TimeSpans> spans, List<Partial> partials)
                implements Shape {
            public Grouped {
                keys = List.copyOf(keys);
                partials = List.copyOf(partials);
            }
        }

        /// At least the first so many rows.
        record Top(List<SortKey> keys, int count, Ties ties) implements Shape {
            public Top {
                keys = List.copyOf(keys);
            }

            public Top(List<SortKey> keys, int count) {
                this(keys, count, Ties.ANY);
            }

            private Top with(List<RowExpr> values) {
                return new Top(
                        keys.stream()
                                .map(k ->
                                        new SortKey(
                                                k.value().with(values),
                                                k.isDescending(),
                                                k.hasNullsFirst()))
                                .toList(),
                        count,
                        ties);
            }
        }

        /// At least the first so many rows of each group.
        ///
        /// @param columnIds tags, and from format level 14 on also fields, that have one value in a
        ///   group
        /// @param spans a group lies within one of them. From format level 11 on
        /// @param labels have one value in a group, as the tags do. From format level 12 on
        /// @param computed periods, or fields of a calendar, that have one value in a group. From
        ///   format level 20 on
        record TopOfGroups(
                List<Integer> columnIds,
                Optional<TimeSpans> spans,
                Top top,
                List<String> labels,
                List<RowExpr> computed)
                implements Shape {
            public TopOfGroups {
                columnIds = List.copyOf(columnIds);
                labels = List.copyOf(labels);
                computed = List.copyOf(computed);
            }

            public TopOfGroups(
                    List<Integer> columnIds,
                    Optional<TimeSpans> spans,
                    Top top,
                    List<String> labels) {
                this(columnIds, spans, top, labels, List.of());
            }

            public TopOfGroups(List<Integer> columnIds, Optional<TimeSpans> spans, Top top) {
                this(columnIds, spans, top, List.of());
            }

            public TopOfGroups(List<Integer> columnIds, Top top) {
                this(columnIds, Optional.empty(), top);
            }

            public TopOfGroups withComputed(List<RowExpr> other) {
                return new TopOfGroups(columnIds, spans, top, labels, other);
            }

            /// The columns, the labels and the computed keys.
            public Stream<RowExpr> keys() {
                Stream<RowExpr> stored =
                        Stream.concat(
                                columnIds.stream().map(RowExpr.Stored::new),
                                labels.stream().map(RowExpr.Label::new));
                return Stream.concat(stored, computed.stream());
            }
        }

        /// All, up to [ScanRequest#limit] or more.
        record Filtered() implements Shape {}
    }

    /// Which rows with equal keys count as first rows. The order is part of the form.
    public enum Ties {
        /// Any may be left out.
        ANY,
        /// All whose `rank()` is at most the count. This and the next from format level 10 on.
        RANK,
        DENSE_RANK
    }

    /// Divides time, in the unit of the time index.
    ///
    /// @param phase a time at which a span begins, from 0 to before `length`
    /// @param since each earlier time is a span of its own
    public record TimeSpans(long length, long phase, long since) implements Spans {
        /// A number that only the times of one span have.
        @Override
        public long of(long time) {
            long age = age(time);
            return time < since
                    ? time
                    : Long.compareUnsigned(time - since, age) < 0 ? since : time - age;
        }

        @Override
        public long last(long time) {
            long rest = length - 1 - age(time);
            return time < since ? time : Math.min(time, Long.MAX_VALUE - rest) + rest;
        }

        /// Whether a later time lies in the whole span that follows the last time of another.
        public boolean isInNext(long last, long time) {
            return last >= since && last <= Long.MAX_VALUE - length && time <= last + length;
        }

        private long age(long time) {
            if (length == 1) {
                return 0;
            }
            long age = Math.floorMod(time, length) - phase;
            return age < 0 ? age + length : age;
        }
    }

    /// @param value a column, if it is a text
    public record SortKey(RowExpr value, boolean isDescending, boolean hasNullsFirst) {}

    /// What is computed of the values that are not null. Their order is part of the form.
    public enum Reduction {
        COUNT,
        SUM,
        MIN,
        MAX,
        /// Of two doubles, in the rows in which the first is not null. It has four columns: their
        /// number, both means, and the sum of the products of both deviations from the means.
        SPREAD,
        /// The second operand, null or not, of the row in which the first is least.
        AT_MIN,
        AT_MAX,
        /// Of a double, a text with `ValueBuckets`. A `RankRequest` follows the operand. From
        /// format level 13 on.
        RANKS,

        /// A text with the state of `hll`. The operands are a condition, and an integer or a column
        /// of texts. This and the next from format level 19 on.
        DISTINCT_SKETCH,

        /// A text with that of `uddsketch_state`. The operands are a condition, a double, and as
        /// constants the number of buckets and the error rate.
        QUANTILE_SKETCH
    }

    public record Partial(Reduction reduction, List<RowExpr> operands) {
        public Partial {
            operands = List.copyOf(operands);
        }
    }

    /// The filters, and what its shape computes.
    public Stream<RowExpr> expressions() {
        var own =
                switch (shape) {
                    case Shape.Grouped(var keys, var _, var partials) ->
                            Stream.concat(
                                    keys.stream(),
                                    partials.stream().flatMap(each -> each.operands().stream()));
                    case Shape.Top(var keys, int _, _) -> keys.stream().map(SortKey::value);
                    case Shape.TopOfGroups each ->
                            Stream.concat(
                                    each.keys(), each.top().keys().stream().map(SortKey::value));
                    case Shape.Filtered _ -> Stream.<RowExpr>empty();
                };
        return Stream.concat(filters.stream(), own);
    }

    /// A request for all columns that must be read.
    public ScanRequest columns() {
        var ids =
                Stream.of(
                                withLabelText().rows().columnIds().stream(),
                                expressions().flatMap(RowExpr::columnIds),
                                windows.stream().flatMap(Windows::columnIds))
                        .flatMap(some -> some)
                        .filter(id -> !Windows.isFunction(id));
        return new ScanRequest(
                ids.distinct().toList(), rows.times(), rows.predicates(), ScanRequest.NO_LIMIT);
    }

    /// A request for all that some pieces read.
    public static ScanRequest columns(List<PieceRequest> pieces) {
        var all = pieces.stream().map(PieceRequest::columns).toList();
        var times =
                new TimeRange(
                        all.stream().mapToLong(each -> each.times().from()).min().orElse(1),
                        all.stream().mapToLong(each -> each.times().to()).max().orElse(0));
        var conditions =
                all.stream().flatMap(each -> each.predicates().stream()).distinct().toList();
        var ids =
                Stream.concat(
                        all.stream().flatMap(each -> each.columnIds().stream()),
                        conditions.stream().map(Predicate::columnId));
        return new ScanRequest(
                ids.distinct().toList(),
                times,
                conditions.stream()
                        .filter(one ->
                                all.stream().allMatch(each -> each.predicates().contains(one)))
                        .toList(),
                ScanRequest.NO_LIMIT);
    }

    /// The same request with its [RowExpr.Given] constants, and without the times that its filters
    /// then exclude.
    public PieceRequest with(List<RowExpr> values, int timeId) {
        UnaryOperator<List<RowExpr>> all = some -> some.stream().map(e -> e.with(values)).toList();
        Shape bound =
                switch (shape) {
                    case Shape.Grouped(var keys, var spans, var partials) ->
                            new Shape.Grouped(
                                    all.apply(keys),
                                    spans,
                                    partials.stream()
                                            .map(p ->
                                                    new Partial(
                                                            p.reduction(), all.apply(p.operands())))
                                            .toList());
                    case Shape.Top top -> top.with(values);
                    case Shape.TopOfGroups(var ids, var spans, var top, var labels, var computed) ->
                            new Shape.TopOfGroups(
                                    ids, spans, top.with(values), labels, all.apply(computed));
                    case Shape.Filtered filtered -> filtered;
                };
        var given =
                new PieceRequest(
                        rows,
                        all.apply(filters),
                        bound,
                        windows.map(each -> each.withFilters(all.apply(each.filters()))),
                        mayBeCutAgain,
                        labels);
        var times = rows.times();
        for (var condition : given.firstFilters()) {
            times = narrow(times, condition, new RowExpr.Stored(timeId));
        }
        for (var condition : given.hasBuckets() ? given.filters() : List.<RowExpr>of()) {
            var passing = narrow(TimeRange.ALL, condition, new RowExpr.Stored(timeId));
            times = times.intersection(windows.orElseThrow().around(passing));
        }
        return given.withRows(
                new ScanRequest(rows.columnIds(), times, rows.predicates(), rows.limit()));
    }

    /// The bounds stay inclusive, because the filter still holds.
    private static TimeRange narrow(TimeRange times, RowExpr condition, RowExpr time) {
        if (!(condition instanceof RowExpr.Call(var operation, var operands))) {
            return times;
        }
        var first = operands.getFirst();
        var last = operands.getLast();
        return switch (operation) {
            case AND -> narrow(narrow(times, first, time), last, time);
            case LESS -> ordered(times, first, last, time);
            case EQUAL -> ordered(ordered(times, first, last, time), last, first, time);
            case NOT ->
                    first instanceof RowExpr.Call(var inner, var pair)
                                    && inner == RowExpr.Operation.LESS
                            ? ordered(times, pair.getLast(), pair.getFirst(), time)
                            : times;
            default -> times;
        };
    }

    private static TimeRange ordered(TimeRange times, RowExpr low, RowExpr high, RowExpr time) {
        if (low.equals(time) && high instanceof RowExpr.WholeValue(long to)) {
            return new TimeRange(times.from(), Math.min(times.to(), to));
        }
        return high.equals(time) && low instanceof RowExpr.WholeValue(long from)
                ? new TimeRange(Math.max(times.from(), from), times.to())
                : times;
    }
}
