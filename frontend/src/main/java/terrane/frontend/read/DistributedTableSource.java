package terrane.frontend.read;

import terrane.core.LeaderHint;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.RegionPart;
import terrane.frontend.catalog.RpcClient;
import terrane.query.execute.ChunkStream;
import terrane.query.execute.TableSource;
import terrane.query.plan.TableScan;
import terrane.wire.Reply;
import terrane.wire.message.RegionRequest.Scan;

import java.time.Duration;
import java.util.List;

/// Reads tables from the leaders of their regions, several at a time. It leaves out regions that
/// have no rows for the query.
public final class DistributedTableSource implements TableSource {
    private final RemoteRegionScan.World world;
    private final Duration atMost;
    private final Duration leaderWait;

    /// @param atMost how long one scan may wait for leaders
    public DistributedTableSource(
            CatalogCache cache, RpcClient rpcClient, Clock clock, Duration atMost) {
        this(cache, rpcClient, clock, atMost, atMost);
    }

    /// @param atMost how long one scan may wait for rows
    /// @param leaderWait how much of that it may look for the leader of a region
    DistributedTableSource(
            CatalogCache cache,
            RpcClient rpcClient,
            Clock clock,
            Duration atMost,
            Duration leaderWait) {
        this.leaderWait = leaderWait;
        this.world = new RemoteRegionScan.World(cache, rpcClient, clock);
        this.atMost = atMost;
    }

    @Override
    public ChunkStream scan(Table table, ScanRequest spec) {
        var scans =
                RegionPart.of(table, spec).stream()
                        .map(part -> follow(part, DistributedTableSource::scanOf))
                        .toList();
        return new MergeScan(scans);
    }

    private static Scan scanOf(LeaderHint leader, ScanRequest rows) {
        return new Scan(leader.region(), leader.epoch(), leader.leader().incarnation(), rows);
    }

    /// Asks whoever has the rows of one region when the first reply is wanted.
    <R extends Reply> RemoteRegionScan<R> follow(
            RegionPart part, RemoteRegionScan.Requests<R> requests) {
        return new RemoteRegionScan<>(
                world, part, requests, world.clock().nanosAfter(atMost), leaderWait);
    }

    /// Blocks until each region of some scans has had a leader, and fails as a scan would.
    void awaitLeaders(List<TableScan> scans) throws InterruptedException {
        long giveUpNanos = world.clock().nanosAfter(leaderWait);
        for (var scan : scans) {
            for (var part : RegionPart.of(scan.table(), scan.spec())) {
                var _ = RemoteRegionScan.awaitLeader(world, part.region(), giveUpNanos);
            }
        }
    }
}
