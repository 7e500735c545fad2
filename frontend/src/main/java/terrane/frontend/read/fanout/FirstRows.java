package terrane.frontend.read.fanout;

import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.TerraneException;
import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.wire.message.RegionRequest.ScanChunk;
import terrane.wire.message.RegionRequest.SelectRows;
import terrane.wire.rpc.ReplyStream;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.LongStream;

/// Fetches the rows for a small LIMIT from many regions. Once it has enough, it asks the remaining
/// regions only for rows that come before these in time, or not at all if any rows will do.
///
/// It holds all replies, so that the query can begin again if a region has moved. Used once.
public final class FirstRows {
    public static final int LIMIT_MAX = 4_096;

    private static final long BYTES_MAX = 16 << 20;
    private static final int OPEN_MAX = 16;

    private final RegionStreams.Client client;
    private final RowRequest request;
    private final Function<ScanChunk, long[]> timesOfRows;
    private final Map<LeaderHint, List<ScanChunk>> replies = new LinkedHashMap<>();

    /// The ranks of the first rows so far, ascending: their times, inverted if these descend.
    private long[] ranks = {};

    private long rowCount;
    private long bytes;

    /// @param request for all rows or those by time, with a limit of at most [#LIMIT_MAX]
    /// @param timesOfRows is called only for rows by time
    public FirstRows(
            RegionStreams.Client client,
            RowRequest request,
            Function<ScanChunk, long[]> timesOfRows) {
        this.client = client;
        this.request = request;
        this.timesOfRows = timesOfRows;
    }

    /// Returns the replies of the regions that have rows, and of the first one, in their order.
    /// They have the first rows if, of equal times, those of the earlier region come first.
    ///
    /// @param firstCount how many regions answer before the others are asked
    /// @throws TerraneException.Rejected with code TOO_LARGE if the rows take too much memory
    public List<ReplyStream<ScanChunk>> fetch(List<LeaderHint> regions, int firstCount)
            throws InterruptedException {
        ask(regions.subList(0, firstCount));
        ask(regions.subList(firstCount, regions.size()));
        return replies.values().stream().map(FirstRows::replay).toList();
    }

    private void ask(List<LeaderHint> regions) throws InterruptedException {
        if (isComplete()) {
            return;
        }
        try (var streams = RegionStreams.open(client, regions, OPEN_MAX, this::select)) {
            for (var next = streams.next(); next.isPresent(); next = streams.next()) {
                add(streams.region(), next.get());
                if (isComplete()) {
                    return;
                }
            }
        }
    }

    private boolean isComplete() {
        return request.selection() instanceof Selection.All
                && !replies.isEmpty()
                && rowCount >= request.rows().limit();
    }

    private SelectRows select(LeaderHint leader) {
        var rows = request.rows();
        var narrowed =
                new ScanRequest(
                        rows.columnIds(),
                        rows.times().intersection(timesThatMatter()),
                        rows.predicates(),
                        rows.limit());
        return new SelectRows(
                leader.region(),
                leader.epoch(),
                leader.leader().incarnation(),
                new RowRequest(narrowed, request.selection()));
    }

    private TimeRange timesThatMatter() {
        if (ranks.length == 0 || ranks.length < request.rows().limit()) {
            return TimeRange.ALL;
        }
        long last = Math.max(Long.MIN_VALUE + 1, ranks[ranks.length - 1]) - 1;
        return isDescending()
                ? new TimeRange(~last, Long.MAX_VALUE)
                : new TimeRange(Long.MIN_VALUE, last);
    }

    private boolean isDescending() {
        return request.selection().equals(new Selection.ByTime(/* isDescending= */ true));
    }

    private void add(LeaderHint region, ScanChunk chunk) {
        if (chunk.rowCount() == 0 && !replies.isEmpty()) {
            return;
        }
        bytes += chunk.arrow().length;
        if (bytes > BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the first rows of its regions take more than %d MiB",
                    BYTES_MAX >> 20);
        }
        replies.computeIfAbsent(region, _ -> new ArrayList<>()).add(chunk);
        rowCount += chunk.rowCount();
        if (request.selection() instanceof Selection.ByTime) {
            long inversion = isDescending() ? -1 : 0;
            var added = Arrays.stream(timesOfRows.apply(chunk)).map(time -> time ^ inversion);
            ranks =
                    LongStream.concat(Arrays.stream(ranks), added)
                            .sorted()
                            .limit(request.rows().limit())
                            .toArray();
        }
    }

    private static ReplyStream<ScanChunk> replay(List<ScanChunk> chunks) {
        var left = chunks.iterator();
        return new ReplyStream<>() {
            @Override
            public Optional<ScanChunk> next() {
                return left.hasNext() ? Optional.of(left.next()) : Optional.empty();
            }

            @Override
            public void close() {
                // The region has sent everything.
            }
        };
    }
}
