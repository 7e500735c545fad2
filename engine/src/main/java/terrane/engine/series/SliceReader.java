package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.WorkerMemory;
import terrane.core.scan.Cells;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.statistics.RowGroup;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/// Yields the rows of a slice as runs of one series each. The runs of a series come in order of
/// time, and all of them before the next series. Several threads may each read a part of the
/// series, with a reader of their own.
public final class SliceReader implements Closeable {
    /// With fewer rows, a share saves less than it takes to open the slice again.
    private static final int SHARE_ROWS_MIN = 1 << 17;

    /// A longer series is merged in stretches.
    private static final int MERGED_ROWS_MAX = 1 << 14;

    private final SeriesSlice slice;
    private final OpenSlice open;
    private final Deque<SourceRows> waiting = new ArrayDeque<>();

    /// The rest of a series that is merged, behind the waiting rows.
    private final MergeStretches stretches = new MergeStretches();

    /// Null if all row groups are read.
    private @Nullable Predicate<RowGroup> isWanted;

    private int nextSeries;
    private int endSeries;

    private SliceReader(SeriesSlice slice, OpenSlice open) {
        this.slice = slice;
        this.open = open;
        this.nextSeries = open.nextSeries(0);
        this.endSeries = open.seriesCount();
    }

    /// @param wanted stays with this reader
    /// @throws terrane.core.TerraneException.Corrupt if a file is damaged
    public static SliceReader open(
            SeriesRequest request, SeriesSlice slice, WantedSeries wanted, FileCaches files)
            throws IOException {
        var conditions =
                request.rowConditions().isEmpty() || slice.files().isEmpty()
                        ? null
                        : new RowConditions(request);
        var reader = new SliceReader(slice, OpenSlice.open(request, slice, wanted, files));
        if (conditions != null) {
            reader.skipUnless(conditions::mayHold);
        }
        return reader;
    }

    /// Lets [#next] leave out the row groups that fail a test, where their rows need no merge.
    public void skipUnless(Predicate<RowGroup> test) {
        isWanted = isWanted == null ? test : isWanted.and(test);
    }

    /// Into how many shares the series of a slice are worth dividing: one for each thread at most,
    /// because each opens the slice anew.
    public static int shareCount(SeriesRequest request, SeriesSlice slice) {
        return slice.hasBlocks() && request.wantsAllSeries()
                ? Math.clamp(slice.rowCount() / SHARE_ROWS_MIN, 1, WorkerMemory.THREADS)
                : 1;
    }

    /// Makes [#next] yield only one of so many equal shares of the series.
    public void selectShare(int share, int shareCount) {
        long count = open.seriesCount();
        int from = (int) (count * share / shareCount);
        select(new Part(slice, from, (int) (count * (share + 1) / shareCount), 0));
    }

    public SeriesSlice slice() {
        return slice;
    }

    /// Some series of a slice.
    ///
    /// @param from the number of the first one
    /// @param to the number behind the last one
    /// @param rowCount about how many rows they have
    public record Part(SeriesSlice slice, int from, int to, long rowCount) {}

    /// Divides off some series that have about so many rows. If it can, the part ends with a page,
    /// which would otherwise be decoded once more for the next part.
    ///
    /// @param from the first series
    /// @return empty if there is no such series
    public Optional<Part> part(int from, long rowCount) throws IOException {
        long rows = 0;
        int to = from;
        while (to < open.seriesCount()
                && (rows < rowCount || (rows < 2 * rowCount && !open.beginsPage(to)))) {
            rows += open.rowCount(to++);
        }
        return from == to ? Optional.empty() : Optional.of(new Part(slice, from, to, rows));
    }

    /// Goes to the first series of a part. Then [#next] yields only those of the part.
    public void select(Part part) {
        waiting.clear();
        stretches.clear();
        nextSeries = open.nextSeries(part.from());
        endSeries = part.to();
    }

    /// @return empty at the end
    /// @throws terrane.core.TerraneException.Corrupt if a file is damaged
    public Optional<SeriesRun> next() throws IOException {
        return next((_, _) -> true);
    }

    /// Says from the tags of a series whether its rows are worth merging.
    public interface SeriesTest {
        boolean passes(SeriesTable.View series, int number) throws IOException;
    }

    /// As [#next()], but it leaves out the series that fail a test.
    public Optional<SeriesRun> next(SeriesTest test) throws IOException {
        return next(test, _ -> false);
    }

    /// May read rows where they lie.
    interface RowTaker {
        boolean takes(SourceRows rows) throws IOException;
    }

    /// As [#next(SeriesTest)], but it offers rows that need no merge to a taker first, each in its
    /// turn.
    Optional<SeriesRun> next(SeriesTest test, RowTaker taker) throws IOException {
        while (!waiting.isEmpty() || stretches.hasNext() || nextSeries < endSeries) {
            if (waiting.isEmpty()) {
                var merged = stretches.hasNext() ? nextStretch() : beginSeries(test);
                if (merged.isPresent()) {
                    return merged;
                }
            } else if (isUnwanted(waiting.getFirst())) {
                skipGroup(waiting.removeFirst());
            } else if (taker.takes(waiting.getFirst())) {
                waiting.removeFirst();
            } else {
                return Optional.of(nextBlock(waiting.removeFirst()));
            }
        }
        return Optional.empty();
    }

    private boolean isUnwanted(SourceRows rows) {
        if (isWanted == null) {
            return false;
        }
        var group = rows.source().rowGroup(rows.from());
        return group != null && !isWanted.test(group);
    }

    private void skipGroup(SourceRows rows) {
        int end = Objects.requireNonNull(rows.source().rowGroup(rows.from())).endRow();
        if (end < rows.to()) {
            waiting.addFirst(new SourceRows(rows.source(), rows.number(), end, rows.to()));
        }
    }

    private SeriesRun nextBlock(SourceRows rows) throws IOException {
        var block = rows.block();
        if (block.to() < rows.to()) {
            waiting.addFirst(new SourceRows(rows.source(), rows.number(), block.to(), rows.to()));
        }
        return block.run();
    }

    private Optional<SeriesRun> beginSeries(SeriesTest test) throws IOException {
        var rows = open.rows(nextSeries);
        nextSeries = open.nextSeries(nextSeries + 1);
        if (rows.isEmpty()
                || !test.passes(rows.getFirst().source().series(), rows.getFirst().number())) {
            return Optional.empty();
        }
        var consecutive = open.consecutive(rows);
        if (consecutive.isEmpty()
                && (open.hasTexts()
                        || count(rows) > Cells.rows(MERGED_ROWS_MAX, open.columnCount()))) {
            stretches.begin(rows);
            return Optional.empty();
        }
        return mergeUnless(consecutive, rows);
    }

    private static long count(List<SourceRows> rows) {
        long count = 0;
        for (var each : rows) {
            count += each.to() - each.from();
        }
        return count;
    }

    private Optional<SeriesRun> nextStretch() throws IOException {
        var rows = stretches.next();
        return mergeUnless(open.consecutive(rows), rows);
    }

    /// @param consecutive the same rows if they need no merge, and otherwise none
    private Optional<SeriesRun> mergeUnless(List<SourceRows> consecutive, List<SourceRows> rows)
            throws IOException {
        waiting.addAll(consecutive);
        return consecutive.isEmpty()
                ? Optional.<SeriesRun>of(open.merged(rows)).filter(run -> run.to() > 0)
                : Optional.empty();
    }

    @Override
    public void close() throws IOException {
        open.close();
    }
}
