package terrane.cli.bench;

import terrane.cli.client.AdminClient;
import terrane.cli.client.MigrationRequest;
import terrane.cli.client.ProcedureView;
import terrane.cli.client.SqlClient;
import terrane.core.PeerId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Moves a region from datanode to datanode.
public final class RegionMover {
    private static final Duration REPLAY_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(2);

    /// Each check costs a millisecond of the cores that are measured.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private final AdminClient admin;
    private final SqlClient sql;
    private final RegionId region;

    /// @param table whose only region moves
    public RegionMover(AdminClient admin, SqlClient sql, String table) throws InterruptedException {
        this(admin, sql, regions(sql, table).getFirst());
    }

    RegionMover(AdminClient admin, SqlClient sql, RegionId region) {
        this.admin = admin;
        this.sql = sql;
        this.region = region;
    }

    /// The regions of a table; none if there is no such table.
    static List<RegionId> regions(SqlClient sql, String table) throws InterruptedException {
        var query =
                ("SELECT DISTINCT region_id FROM information_schema.region_peers"
                                + " WHERE table_name = '%s' ORDER BY region_id")
                        .formatted(table);
        return sql.query(query).rows().stream()
                .map(row -> RegionId.parse("region_id", row.getFirst().asString()))
                .toList();
    }

    public static NavigableSet<Long> datanodes(SqlClient sql) throws InterruptedException {
        var peers = new TreeSet<Long>();
        var query =
                "SELECT peer_id FROM information_schema.cluster_info WHERE peer_type = 'DATANODE'";
        for (var row : sql.query(query).rows()) {
            peers.add(row.getFirst().asLong());
        }
        return peers;
    }

    /// The datanode with the next higher id. The first follows the last.
    public static PeerId next(NavigableSet<Long> datanodes, PeerId datanode) {
        var higher = datanodes.higher(datanode.value());
        return new PeerId(higher == null ? datanodes.first() : higher);
    }

    public RegionId region() {
        return region;
    }

    public PeerId leader() throws InterruptedException {
        var query =
                ("SELECT peer_id FROM information_schema.region_peers WHERE region_id = %s"
                                + " AND is_leader = 'Yes'")
                        .formatted(region);
        var peer = sql.query(query).rows().getFirst().getFirst();
        return PeerId.parse("peer_id", peer.asString());
    }

    /// Starts a migration.
    ///
    /// @return the id of its procedure; empty if the region is on the target already
    public Optional<String> move(PeerId source, PeerId target) throws InterruptedException {
        return admin.migrate(
                new MigrationRequest(
                        region.toString(),
                        source,
                        target,
                        REPLAY_TIMEOUT,
                        Optional.empty(),
                        false,
                        Randomness.system().nextUuid().toString()));
    }

    /// Blocks until a procedure has ended.
    ///
    /// @return its last state; it is running if that takes too long
    public ProcedureView await(String id, Clock clock) throws InterruptedException {
        return await(id, clock, clock.nanosAfter(MOVE_TIMEOUT));
    }

    /// As [#await(String, Clock)], but at most until a deadline.
    ProcedureView await(String id, Clock clock, long deadline) throws InterruptedException {
        var procedure = admin.procedure(id);
        while (procedure.isRunning() && !clock.passed(deadline)) {
            clock.sleep(CHECK_INTERVAL);
            procedure = admin.procedure(id);
        }
        return procedure;
    }
}
