package terrane.metasrv.admin;

import org.jspecify.annotations.Nullable;

import terrane.core.Quoting;
import terrane.core.RegionId;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.RegionRecord;
import terrane.core.partition.PartitionExpr;
import terrane.core.table.Literal;
import terrane.core.table.Table;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.metasrv.frontend.ClusterInfo;
import terrane.metasrv.live.LiveFeed;
import terrane.metasrv.placement.DrainManager;
import terrane.metasrv.procedure.ProcedureReporter;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.NodeReport;
import terrane.wire.message.ProcedureReport;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Function;

/// Writes what `/admin/live` sends: everything that the console shows of the cluster.
///
/// Lists are objects by id, so that a change of one entry is sent alone. Ids are texts, because
/// JavaScript rounds numbers above 2^53. What is not known is left out instead of being null.
final class LiveDocument implements LiveFeed.Cluster {
    /// About 60 KB. `/admin/procedures` has the older ones.
    private static final int MOVES_MAX = 100;

    /// `/admin/procedures` has the older ones. Those that are running are always sent.
    private static final int REPARTITIONS_MAX = 20;

    /// Of one drain, the most urgent first. `/admin/drains` has all.
    private static final int WAITING_MAX = 20;

    private final CatalogStore store;
    private final MetasrvStatus status;
    private final Clock clock;

    LiveDocument(CatalogStore store, MetasrvStatus status, Clock clock) {
        this.store = store;
        this.status = status;
        this.clock = clock;
    }

    @Override
    public List<NodeReport> nodes() {
        return status.nodes();
    }

    @Override
    public ObjectNode state(Function<RegionId, OptionalDouble> rates) {
        var document = AdminJson.object().put("now", clock.now().toEpochMilli());
        var nodes = document.putObject("nodes");
        for (var node : status.nodes()) {
            nodes.set(node.kind().toLowerCase(Locale.ROOT) + " " + id(node), node(node));
        }
        var files = new HashMap<RegionId, ClusterInfo.LedRegion>();
        for (var datanode : status.datanodes()) {
            datanode.regions().forEach(region -> files.put(region.region(), region));
            if (nodes.get("datanode " + datanode.node().node().peer()) instanceof ObjectNode node) {
                node.put("memory_bytes", datanode.lastHeartbeat().load().memoryBytes())
                        .put("replicas", datanode.lastHeartbeat().load().regionCount());
            }
        }
        var regions = document.putObject("regions");
        var moves = document.putObject("moves");
        var repartitions = document.putObject("repartitions");
        store.read(catalog -> {
            catalog.tables().forEach(table -> addRegions(catalog, table.table(), regions));
            newestMoves(catalog)
                    .forEach(move -> moves.set(move.id().toString(), withoutNulls(move)));
            addRepartitions(catalog, repartitions);
            return catalog.version();
        });
        for (var entry : regions.properties()) {
            var id = RegionId.parse("region_id", entry.getKey());
            addFigures((ObjectNode) entry.getValue(), rates.apply(id), files.get(id));
        }
        status.followers()
                .forEach((region, follower) -> {
                    if (regions.get(region.toString()) instanceof ObjectNode node) {
                        node.put("follower", follower.node().peer().toString());
                    }
                });
        addRecords(document);
        addDrains(document.putObject("drains"));
        addMaintenance(document.putObject("maintenance"));
        return document;
    }

    private static String id(NodeReport node) {
        return node.kind().equals("FRONTEND") ? node.http().toString() : Long.toString(node.id());
    }

    private static ObjectNode node(NodeReport report) {
        var node =
                AdminJson.object()
                        .put("kind", report.kind())
                        .put("id", id(report))
                        .put("address", report.address().toString())
                        .put("http", report.http().toString())
                        .put("alive", report.alive())
                        .put("leader", report.leader());
        report.version().ifPresent(version -> node.put("version", version));
        report.started().ifPresent(started -> node.put("started", started.toEpochMilli()));
        if (!report.alive()) {
            report.lastSeen().ifPresent(seen -> node.put("last_seen", seen.toEpochMilli()));
        }
        return node;
    }

    private static void addRegions(Catalog catalog, Table table, ObjectNode regions) {
        int place = 0;
        for (var region : catalog.regions(table.id())) {
            var node =
                    regions.putObject(region.id().toString())
                            .put("database", table.name().schema())
                            .put("table", table.name().table())
                            .put("number", region.id().number());
            if (!table.partitions().regions().isEmpty()) {
                node.put(
                        "holds",
                        text(table.share(region.id()).orElseThrow(), table.schema(), false));
                node.put("place", place++).put("hashed", table.partitions().hash().isPresent());
            }
            addLeader(node, region);
        }
    }

    /// During a handover the source still leads.
    private static void addLeader(ObjectNode node, RegionRecord region) {
        switch (region.leadership()) {
            case Leadership.Led led -> node.put("peer", led.leader().peer().toString());
            case Leadership.HandingOver handing ->
                    node.put("peer", handing.source().peer().toString());
            case Leadership.Reclaiming reclaiming ->
                    node.put("claimant", reclaiming.claimant().peer().toString());
        }
    }

    /// @param inner whether it is a part of another expression
    private static String text(PartitionExpr expr, TableSchema schema, boolean inner) {
        return switch (expr) {
            case PartitionExpr.HashRange range -> range.describe(schema);
            case PartitionExpr.And and ->
                    text(and.lhs(), schema, true) + " AND " + text(and.rhs(), schema, true);
            case PartitionExpr.Or or ->
                    (inner ? "(%s OR %s)" : "%s OR %s")
                            .formatted(text(or.lhs(), schema, true), text(or.rhs(), schema, true));
            case PartitionExpr.Comparison comparison ->
                    comparison.column()
                            + " "
                            + comparison.operator().symbol()
                            + " "
                            + text(comparison.value());
        };
    }

    private static String text(Literal literal) {
        return switch (literal) {
            case Literal.Text text -> Quoting.text(text.value());
            case Literal.Whole whole -> Long.toString(whole.value());
            case Literal.Real real -> Double.toString(real.value());
        };
    }

    private static void addFigures(
            ObjectNode node, OptionalDouble rate, ClusterInfo.@Nullable LedRegion led) {
        // More digits than people can read would change every second.
        rate.ifPresent(rows -> node.put("rate", Math.round(rows * 10) / 10.0));
        if (led != null) {
            led.files()
                    .ifPresent(files ->
                            node.put("rows", files.rowCount()).put("bytes", files.manifestBytes()));
        }
    }

    /// Migrations and failovers, the newest first. The catalog has the oldest procedures first.
    private static List<ProcedureReport> newestMoves(Catalog catalog) {
        var newest = new ArrayList<ProcedureReport>();
        for (var procedure : List.copyOf(catalog.procedures()).reversed()) {
            if (newest.size() < MOVES_MAX && procedure instanceof Procedure.Migrating) {
                var report = ProcedureReporter.of(procedure);
                if (!report.kind().equals("region_creation")) {
                    newest.add(report);
                }
            }
        }
        return newest;
    }

    private static void addRepartitions(Catalog catalog, ObjectNode repartitions) {
        for (var procedure : List.copyOf(catalog.procedures()).reversed()) {
            if (procedure instanceof Procedure.Repartitioning repartition
                    && (repartitions.size() < REPARTITIONS_MAX || !repartition.finished())) {
                var node = RepartitionApi.describe(repartition);
                node.remove("region_id");
                var parents = node.putArray("parents");
                repartition.ancestry().parentIds().forEach(id -> parents.add(id.toString()));
                var children = node.putArray("children");
                repartition.ancestry().children().forEach(id -> children.add(id.toString()));
                removeNulls(node);
                repartitions.set(repartition.id().toString(), node);
            }
        }
    }

    private static ObjectNode withoutNulls(ProcedureReport report) {
        var node = AdminJson.procedure(report);
        report.region().ifPresent(region -> node.put("region_id", region.toString()));
        removeNulls(node);
        return node;
    }

    private static void removeNulls(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.remove(
                    object.properties().stream()
                            .filter(entry -> entry.getValue().isNull())
                            .map(Map.Entry::getKey)
                            .toList());
        }
        node.forEach(LiveDocument::removeNulls);
    }

    private void addRecords(ObjectNode document) {
        var reporter = status.quarantineReporter();
        if (reporter.isEmpty()) {
            return;
        }
        var records = document.putObject("records");
        for (var record : reporter.get().all()) {
            records.putObject(record.region() + " " + record.offset() + " " + record.peer())
                    .put("region_id", record.region().toString())
                    .put("offset", record.offset().toString())
                    .put("partition", record.wal().toString())
                    .put("peer", record.peer().toString())
                    .put("blocking", record.isBlocking())
                    .put("skippable", record.isBlocking() && record.canSkip())
                    .put("reason", record.reason());
        }
        var skipped = document.putObject("skipped");
        for (var region : reporter.get().skipped()) {
            var offsets = skipped.putArray(region.region().toString());
            region.offsets().forEach(offset -> offsets.add(offset.toString()));
        }
    }

    private void addDrains(ObjectNode drains) {
        status.drains()
                .ifPresent(manager -> {
                    for (var report : manager.reports()) {
                        drain(drains.putObject(report.drain().peer().toString()), report);
                    }
                });
    }

    private static void drain(ObjectNode node, DrainManager.Report report) {
        node.put("state", report.state().name())
                .put("owner", report.drain().owner())
                .put("reason", report.drain().reason())
                .put("regions_left", report.regionsLeft())
                .put("followers_left", report.followersLeft());
        report.expected().ifPresent(time -> node.put("expected_ms", time.toMillis()));
        var waiting = node.putArray("regions");
        report.waiting().stream()
                .limit(WAITING_MAX)
                .forEach(region ->
                        waiting.addObject()
                                .put("region_id", region.region().toString())
                                .put("waits_for", region.reason()));
    }

    private void addMaintenance(ObjectNode modes) {
        status.maintenance()
                .ifPresent(manager -> {
                    for (var mode : manager.modes()) {
                        modes.putObject(mode.id())
                                .put("owner", mode.owner())
                                .put("reason", mode.reason())
                                .put("failover", mode.failover())
                                .put("seconds_left", mode.left().toSeconds());
                    }
                });
    }
}
