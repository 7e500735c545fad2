package terrane.datanode.read;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowRequest;
import terrane.query.promql.Fragment;
import terrane.query.promql.FragmentCodec;
import terrane.wire.message.MessageCodec;
import terrane.wire.message.RegionRequest;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;

/// Remembers the latest query of each kind that a region's leader has answered. The target of a
/// migration runs them before it takes over (`CacheWarmer`). Thread-safe.
public final class RecentQueries {
    /// The panels of a dashboard. With the longest queries they take 64 KiB.
    public static final int QUERIES_MAX = 16;

    private static final int QUERY_BYTES_MAX = 4 << 10;

    /// A dashboard that is open asks more often.
    public static final Duration KEEP_TIMEOUT = Duration.ofMinutes(10);

    /// By their kinds; the latest comes last.
    private final LinkedHashMap<List<Object>, Answered> queries = new LinkedHashMap<>();

    private record Answered(byte[] query, int schemaVersion, long nanos) {}

    public void add(RegionRequest.DirectQuery query, int schemaVersion, long nowNanos) {
        var out = MessageCodec.writerFor(query);
        MessageCodec.encode(out, query);
        byte[] bytes = out.toBytes();
        if (bytes.length > QUERY_BYTES_MAX || countsSeries(query)) {
            return;
        }
        synchronized (queries) {
            queries.putLast(kind(query), new Answered(bytes, schemaVersion, nowNanos));
            if (queries.size() > QUERIES_MAX) {
                queries.pollFirstEntry();
            }
        }
    }

    /// Such a query reads everything of two hours, and no dashboard waits for it.
    private static boolean countsSeries(RegionRequest.DirectQuery query) {
        return query instanceof RegionRequest.Evaluate evaluate
                && FragmentCodec.decode(evaluate.fragment()).task() instanceof Fragment.Count;
    }

    /// Queries are of one kind if only their times and conditions differ.
    private static List<Object> kind(RegionRequest.DirectQuery query) {
        return switch (query) {
            case RegionRequest.Aggregate(_, _, _, var request) ->
                    List.of(request.aggregates(), request.tagIds(), request.bucketLength());
            case RegionRequest.Compute compute ->
                    List.copyOf(compute.pieces().stream().map(PieceRequest::shape).toList());
            // The first condition says which metrics it reads.
            case RegionRequest.Evaluate(_, _, _, var rows, _) ->
                    List.of(rows.columnIds(), rows.predicates().stream().findFirst());
            case RegionRequest.SelectRows select -> kind(select.request());
            case RegionRequest.SelectText select -> kind(select.request());
        };
    }

    private static List<Object> kind(RowRequest request) {
        return List.of(request.rows().columnIds(), request.selection());
    }

    /// The encoded queries; the latest comes first.
    ///
    /// @param schemaVersion queries of other versions are left out: their columns may be gone
    public List<byte[]> list(int schemaVersion, long nowNanos) {
        synchronized (queries) {
            return queries.sequencedValues().reversed().stream()
                    .filter(answered -> nowNanos - answered.nanos < KEEP_TIMEOUT.toNanos())
                    .filter(answered -> answered.schemaVersion == schemaVersion)
                    .map(Answered::query)
                    .toList();
        }
    }
}
