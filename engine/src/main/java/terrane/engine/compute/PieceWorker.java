package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.memory.WorkerMemory;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.RowExpr;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.filter.PageFilter;
import terrane.engine.filter.PageFilterBuilder;
import terrane.engine.flat.FlatFilter;
import terrane.engine.flat.FlatPart;
import terrane.engine.flat.FlatRequest;
import terrane.engine.group.SeriesStretches;
import terrane.engine.mask.Masks;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.merge.RowRanges;
import terrane.engine.series.RowCollector;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;
import terrane.engine.series.SortedSource;
import terrane.engine.statistics.RowGroup;
import terrane.engine.statistics.RowGroupMemo;
import terrane.engine.top.DeferredRows;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One thread's share of a [PieceRequest]: filters the rows that it gets, and passes them to a
/// [PieceOutput].
public final class PieceWorker {
    /// Of the fields in groups and first rows. They take as much again while they are sent.
    static final long TEXT_BYTES_MAX = HeapLimit.of(Long.MAX_VALUE, 8 * WorkerMemory.PLACES);

    /// The first stretch of a series that is read from its end.
    private static final int NEWEST_ROWS = 256;

    /// A series with fewer rows costs more than they do.
    private static final int SHORT_ROWS = 256;

    /// To send a row and to group it again takes as long as DuckDB needs for so many stored ones.
    private static final int SENT_ROW_COST = 16;

    /// So much of the room for groups is left for the next task at least.
    private static final double GROWTH_MIN = 1.0 / 8;

    private final SeriesRequest series;
    private final RowBlock block = new RowBlock();
    private final Optional<CompiledExpr> onTags;
    private final Optional<CompiledExpr> onRows;
    private final PieceOutput output;
    private final WorkerMemory.Claim claim;

    /// Whether a row may pass [#onRows].
    private final RowGroupMemo<Boolean> mayPass;

    /// Those filters of [#onRows] that are tested in whole pages, where rows are in pages.
    private final Optional<PageFilter> inPages;

    /// Their result for a block.
    private final RowVector passedInPage = new RowVector(false);

    /// That result, and the other filters.
    private final CompiledExpr afterPages;

    /// Whether a block may have the rows of several series, because nothing tells them apart.
    private final boolean canJoinSeries;

    /// Null unless short series may share a block although groups tell them apart.
    private final @Nullable SeriesStretches stretches;

    /// Which rows of such a block lie in its stretches, and the filters.
    private final RowVector inStretches = new RowVector(false);

    private final Optional<CompiledExpr> afterStretches;

    /// Present if it reads flat sources.
    private final Optional<FlatFilter> flatFilter;

    private @Nullable FlatPart flatPart;

    private long rowsRead;

    /// Not if the frontend would then ask for last rows, which a region finds far faster.
    private final boolean maySendEarly;

    /// Of the output after the last task.
    private double fullness;

    /// The columns of the request, followed by those of its partial aggregates.
    public record Found(int rowCount, List<ColumnValues> columns) {}

    /// Takes filtered rows that are then no part of the [#result].
    public interface Spill {
        /// @param found is valid only during the call
        /// @return the bytes of all that it has taken
        long take(Found found) throws IOException;
    }

    /// What the workers of one thread share.
    public record Host(Spill spill, WorkerMemory.Claim claim) {}

    /// @param series has all columns that the request reads. Its conditions on fields may be
    ///   ignored unless the request is for filtered rows
    /// @param columns of the result
    public PieceWorker(
            PieceRequest request, SeriesRequest series, List<Column> columns, Host host) {
        this(request, series, Optional.empty(), columns, host);
    }

    /// For [FlatPart]s only.
    public PieceWorker(PieceRequest request, FlatRequest flat, List<Column> columns, Host host) {
        this(request, flat.series(), Optional.of(new FlatFilter(flat)), columns, host);
    }

    private PieceWorker(
            PieceRequest request,
            SeriesRequest series,
            Optional<FlatFilter> flatFilter,
            List<Column> columns,
            Host host) {
        this.series = series;
        this.claim = host.claim();
        this.flatFilter = flatFilter;
        this.maySendEarly = request.rows().limit() != LastRowPiece.FEW;
        var compiler = new ExprCompiler(series);
        this.onTags = all(request.filters().stream().filter(compiler::readsOnlyTags), compiler);
        var filters = request.filters().stream().filter(f -> !compiler.readsOnlyTags(f)).toList();
        this.onRows = afterFlatFilter(all(filters.stream(), compiler));
        this.mayPass =
                new RowGroupMemo<>(group ->
                        flatFilter.stream().allMatch(each -> each.mayHold(group))
                                && filters.stream()
                                        .allMatch(each -> compiler.range(each, group).mayBeTrue()));
        var builder = new PageFilterBuilder(series);
        var parts =
                filters.stream()
                        .collect(Collectors.partitioningBy(f -> builder.build(f).isPresent()));
        this.inPages =
                parts.getOrDefault(true, List.of()).stream()
                        .reduce(RowExpr.Operation.AND::of)
                        .flatMap(builder::build);
        this.afterPages =
                after(
                        _ -> passedInPage,
                        afterFlatFilter(
                                all(parts.getOrDefault(false, List.of()).stream(), compiler)));
        this.canJoinSeries = canJoinSeries(request, compiler);
        this.stretches =
                canShareBlocks(request, compiler) ? new SeriesStretches(RowBlock.ROWS_MAX) : null;
        this.afterStretches = Optional.of(after(_ -> inStretches, onRows));
        var collected =
                !FlatRequest.isFlat(series)
                        ? columns
                        : columns.stream().map(FlatRequest::asField).toList();
        this.output =
                output(
                        request,
                        compiler,
                        new RowCollector(series, collected),
                        columns,
                        host.spill());
    }

    private PieceOutput output(
            PieceRequest request,
            ExprCompiler compiler,
            RowCollector rows,
            List<Column> columns,
            Spill spill) {
        return switch (request.shape()) {
            case Shape.Grouped shape ->
                    new GroupOutput(
                            shape, request.rows().limit(), compiler, rows, rowBytes(columns));
            case Shape.TopOfGroups shape ->
                    new TopOutput(
                            shape,
                            compiler,
                            rows,
                            new DeferredRows(series.columns()),
                            rowBytes(columns));
            case Shape.Top shape ->
                    new TopOutput(
                            new Shape.TopOfGroups(List.of(), shape),
                            compiler,
                            rows,
                            new DeferredRows(series.columns()),
                            rowBytes(columns));
            case Shape.Filtered _ ->
                    new FilteredOutput(
                            series,
                            request.rows().limit(),
                            rows,
                            WorkerMemory.BYTES_MAX / 4 / rowBytes(columns),
                            spill);
        };
    }

    /// Tags count only in the filters that choose series, and times not at all: they ascend only
    /// within a series.
    private static boolean canJoinSeries(PieceRequest request, ExprCompiler compiler) {
        if (!(request.shape() instanceof Shape.Grouped(var keys, var spans, var partials))) {
            return false;
        }
        var computed =
                Stream.of(
                                keys.stream(),
                                partials.stream().flatMap(each -> each.operands().stream()),
                                request.filters().stream().filter(f -> !compiler.readsOnlyTags(f)))
                        .flatMap(expressions -> expressions.flatMap(RowExpr::columnIds));
        return spans.isEmpty()
                && computed.allMatch(id -> compiler.column(id).semantic() == Column.Semantic.FIELD)
                && request.rows().columnIds().stream()
                        .noneMatch(id -> compiler.column(id).semantic() == Column.Semantic.TAG);
    }

    /// Whether nothing that is computed for rows reads a tag. Percentiles read the keys, and
    /// DISTINCT alone skips most series.
    private static boolean canShareBlocks(PieceRequest request, ExprCompiler compiler) {
        if (!(request.shape() instanceof Shape.Grouped(var keys, var _, var partials))
                || (partials.isEmpty()
                        && request.filters().stream().allMatch(compiler::readsOnlyTags))
                || request.hasRanks()) {
            return false;
        }
        var ofRows =
                Stream.concat(keys.stream(), request.filters().stream())
                        .filter(each -> !compiler.readsOnlyTags(each));
        return Stream.concat(ofRows, partials.stream().flatMap(each -> each.operands().stream()))
                .flatMap(RowExpr::columnIds)
                .noneMatch(id -> compiler.column(id).semantic() == Column.Semantic.TAG);
    }

    private static Optional<CompiledExpr> all(Stream<RowExpr> conditions, ExprCompiler compiler) {
        return conditions.reduce(RowExpr.Operation.AND::of).map(compiler::compile);
    }

    private Optional<CompiledExpr> afterFlatFilter(Optional<CompiledExpr> others) {
        if (flatFilter.isEmpty()) {
            return others;
        }
        var counted = new RowVector(false);
        CompiledExpr.Step test =
                rows -> {
                    flatFilter
                            .orElseThrow()
                            .test(
                                    Objects.requireNonNull(flatPart),
                                    rows.run(),
                                    counted.ownTruths());
                    return counted.ofTruths(rows.count());
                };
        return Optional.of(after(test, others));
    }

    private static CompiledExpr after(CompiledExpr.Step test, Optional<CompiledExpr> others) {
        var first = new CompiledExpr(false, test);
        var out = new RowVector(false);
        return others.map(rest ->
                        new CompiledExpr(false, b -> ConditionLoops.and(first, rest, out, b)))
                .orElse(first);
    }

    /// About what a row of the result takes while it is collected and sent.
    private static int rowBytes(List<Column> columns) {
        return 32
                + columns.stream()
                        .mapToInt(column ->
                                column.semantic() == Column.Semantic.FIELD
                                                && column.type().physical()
                                                        == ColumnType.Physical.BYTES
                                        ? 1_024
                                        : 32)
                        .sum();
    }

    /// Of how many groups it can hold the first rows.
    public static long groupsMax(Shape.Top top, List<Column> columns) {
        return TopOutput.groupsMax(top, rowBytes(columns));
    }

    public static TerraneException tooLarge(String what) {
        return TerraneException.rejected(ErrorCode.UNSUPPORTED, "%s", PieceRequest.tooMany(what));
    }

    /// Whether a row of some times could change the result.
    public boolean wants(TimeRange times) {
        return output.wants(times);
    }

    /// Adds rows that need no merge.
    ///
    /// @param numbers of series
    /// @param hidden are left out
    public void read(SortedSource.Opening opening, int[] numbers, TimeRange times, RowRanges hidden)
            throws IOException {
        try (var source = opening.open()) {
            read(new PageRun(opening, source, series.columns()), numbers, times, hidden);
        }
    }

    private void read(PageRun run, int[] numbers, TimeRange times, RowRanges hidden)
            throws IOException {
        var source = run.source();
        boolean joinsSeries = canJoinSeries && times.equals(TimeRange.ALL);
        int next = 0;
        while (next < numbers.length) {
            int number = numbers[next++];
            int row = source.firstRow(number);
            int end = source.endRow(number);
            if (row == end || !wants(run.series(), number)) {
                continue;
            }
            while (joinsSeries
                    && next < numbers.length
                    && source.firstRow(numbers[next]) == end
                    && (onTags.isEmpty() || wants(run.series(), numbers[next]))) {
                end = source.endRow(numbers[next++]);
            }
            row = skip(source, row, end);
            if (times.from() > Long.MIN_VALUE) {
                row = source.firstAtOrAfter(row, end, times.from());
            }
            if (times.to() < Long.MAX_VALUE) {
                end = source.firstAtOrAfter(row, end, times.to() + 1);
            }
            for (row = hidden.skip(row); row < end; ) {
                int to = hidden.endOfGap(row, end);
                if (output.wantsNewestFirst()) {
                    readBackward(run, number, row, to, times);
                } else if (stretches != null && to - row < SHORT_ROWS) {
                    join(run, number, row, to, stretches);
                } else {
                    addJoined(run);
                    readForward(run, number, row, to, times);
                }
                row = to < end ? hidden.skip(to) : end;
            }
        }
        addJoined(run);
    }

    private void join(PageRun run, int number, int from, int to, SeriesStretches joined)
            throws IOException {
        for (int row = from; row < to; row = joined.add(number, row, to)) {
            if (!joined.reaches(row)) {
                addJoined(run);
                joined.begin(row, run.moveTo(number, row, Integer.MAX_VALUE));
            }
        }
    }

    private void addJoined(PageRun run) throws IOException {
        if (stretches == null || stretches.count() == 0) {
            return;
        }
        checkInterrupt();
        var _ = run.moveTo(stretches.series(0), stretches.firstRow(), stretches.endRow());
        block.moveTo(run, 0);
        block.join(stretches);
        stretches.mark(inStretches.ownTruths());
        block.filter(inStretches.ofTruths(block.count()));
        rowsRead += stretches.rowCount();
        addBlock(afterStretches);
        stretches.clear();
    }

    public void read(FlatPart part) throws IOException {
        flatPart = part;
        try (var source = part.source().get()) {
            int end = part.endIn(source);
            if (wants(source.series(), 0)) {
                var run = new PageRun(part.opening(), source, series.columns());
                readForward(run, 0, skip(source, part.from(), end), end, TimeRange.ALL);
            }
        }
    }

    /// Reads ever longer stretches from the end of a series, until the rest is too old.
    private void readBackward(PageRun run, int number, int from, int to, TimeRange times)
            throws IOException {
        var source = run.source();
        int end = to;
        for (long rows = NEWEST_ROWS; end > from; rows *= 4) {
            int begin = (int) Math.max(from, end - rows);
            int first = skip(source, begin, end);
            long oldest = output.oldestWanted();
            if (first < end
                    && oldest > Long.MIN_VALUE
                    && source.times(end - 1).time(end - 1) < oldest) {
                return;
            }
            readForward(run, number, first, end, times);
            end = begin;
        }
    }

    private void readForward(PageRun run, int number, int from, int end, TimeRange times)
            throws IOException {
        int row = from;
        while (row < end && output.wants(times)) {
            if (inPages.isPresent()) {
                int to = Math.min(end, run.source().pageEnd(row));
                addPassed(run, number, row, to);
                row = to;
            } else {
                row = run.moveTo(number, row, end);
                add(run, 0);
            }
            row = skip(run.source(), row, end);
        }
    }

    /// Passes over the row groups that cannot change the result.
    private int skip(SortedSource source, int from, int to) {
        int row = from;
        while (row < to) {
            var group = source.rowGroup(row);
            if (group == null || wants(group)) {
                break;
            }
            row = Math.min(to, group.endRow());
        }
        return row;
    }

    /// Whether a row of the series at hand in a row group could change the result.
    public boolean wants(RowGroup group) {
        return (onRows.isEmpty() || mayPass.of(group)) && output.wants(group);
    }

    /// Adds some rows of one page. Each block begins with a row that passes [#inPages].
    private void addPassed(PageRun run, int number, int from, int to) throws IOException {
        checkInterrupt();
        int rows = to - from;
        rowsRead += rows;
        long[] mask = inPages.orElseThrow().find(run.pages(), from, to);
        for (int at = Masks.firstSet(mask, 0, rows); at < rows; ) {
            int next = run.moveTo(number, from + at, to) - from;
            block.moveTo(run, 0);
            Masks.copy(mask, at, passedInPage.ownTruths(), next - at);
            block.filter(passedInPage.ofTruths(next - at));
            addBlock(Optional.of(afterPages));
            at = Masks.firstSet(mask, next, rows);
        }
    }

    /// Adds rows whose versions are merged.
    public void add(SeriesRun run) throws IOException {
        if (wants(run.series(), run.number())) {
            for (int from = run.from(); from < run.to(); from += RowBlock.ROWS_MAX) {
                add(run, from);
            }
        }
    }

    /// Whether a row of a series could change the result.
    public boolean wants(SeriesTable.View view, int number) throws IOException {
        block.moveTo(view, number);
        return (onTags.isEmpty() || onTags.get().of(block).longs()[0] == 1) && output.wants(block);
    }

    private void add(SeriesRun run, int from) throws IOException {
        checkInterrupt();
        block.moveTo(run, from);
        rowsRead += block.count();
        addBlock(onRows);
    }

    public static void checkInterrupt() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the query was cancelled");
        }
    }

    private void addBlock(Optional<CompiledExpr> filter) throws IOException {
        var passed = filter.isEmpty() ? null : filter.get().of(block);
        if (passed == null || passed.least() == 1) {
            output.add(block, null);
        } else if (passed.most() == 1) {
            block.guard(passed, true);
            block.filter(passed);
            output.add(block, passed);
        }
        hold(0);
    }

    /// Blocks until the thread may hold the result so far, and so much beside it.
    public void hold(long otherBytes) throws InterruptedIOException {
        if (claim.isLimited()) {
            claim.hold(output.sizeBytes() + otherBytes);
        }
    }

    /// About how many rows it will get. Each source has only a few rows of a series, so the first
    /// one does not show whether groups are worth it.
    public void expect(long rows) {
        output.expect(rows);
    }

    /// Into how many groups it has put the series.
    public int seriesGroupCount() {
        return output.seriesGroupCount();
    }

    public int groupCount() {
        return output.groupCount();
    }

    /// Whether its result should be sent now, and another worker go on. So it is if the next task
    /// may not find room for its groups, and these are worth sending. Call this after each task.
    public boolean isDueToSend() {
        double growth = output.fullness() - fullness;
        fullness = output.fullness();
        return output.isDueToSend()
                || (maySendEarly
                        && fullness + Math.max(GROWTH_MIN, 1.5 * growth) > 1
                        && output.groupRowCount() <= rowsRead / SENT_ROW_COST);
    }

    public long rowsRead() {
        return rowsRead;
    }

    public Found result() throws IOException {
        return output.result();
    }
}
