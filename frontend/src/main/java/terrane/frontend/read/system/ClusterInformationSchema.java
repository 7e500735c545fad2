package terrane.frontend.read.system;

import terrane.core.PeerId;
import terrane.core.table.Table;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.catalog.RegionLeader;
import terrane.frontend.session.AuditLog;
import terrane.frontend.session.ProcessManager;
import terrane.query.sql.system.InformationSchemaSource;
import terrane.query.sql.system.VirtualRow;
import terrane.query.sql.system.VirtualRow.Member;
import terrane.query.sql.system.VirtualRow.Procedure;
import terrane.query.sql.system.VirtualRow.ProcedureSummary;
import terrane.query.sql.system.VirtualRow.RegionMigration;
import terrane.query.sql.system.VirtualRow.RegionPeer;
import terrane.wire.message.FrontendRequest.Follower;
import terrane.wire.message.FrontendRequest.ListFollowers;
import terrane.wire.message.FrontendRequest.ListNodes;
import terrane.wire.message.FrontendRequest.ListProcedures;
import terrane.wire.message.FrontendRequest.ListRegions;
import terrane.wire.message.FrontendRequest.ListUnreadableRecords;
import terrane.wire.message.FrontendRequest.PlanBalance;
import terrane.wire.message.FrontendRequest.RegionReport;
import terrane.wire.message.NodeReport;
import terrane.wire.message.ProcedureReport;
import terrane.wire.message.UnreadableRecordReport;

import tools.jackson.databind.ObjectMapper;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Provides the tables of `information_schema` about nodes, leaders and procedures, as the metasrv
/// leader knows them at the time of the query, and those about the queries of this frontend.
public final class ClusterInformationSchema implements InformationSchemaSource {
    private static final Duration AT_MOST = Duration.ofSeconds(10);

    /// The procedures that move a region from a leader that could keep it.
    private static final Set<String> MIGRATION_KINDS =
            Set.of("region_migration", "region_drain", "region_return", "region_balancing");

    /// Provides the refused rows of all frontends.
    public interface RefusedRowSource {
        List<VirtualRow.RefusedRow> all() throws InterruptedException;
    }

    private final CatalogCache cache;
    private final MetasrvClient metasrv;
    private final ProcessManager processes;
    private final AuditLog audit;
    private final RefusedRowSource refused;
    private final ObjectMapper json = new ObjectMapper();

    public ClusterInformationSchema(
            CatalogCache cache,
            MetasrvClient metasrv,
            ProcessManager processes,
            AuditLog audit,
            RefusedRowSource refused) {
        this.cache = cache;
        this.metasrv = metasrv;
        this.processes = processes;
        this.audit = audit;
        this.refused = refused;
    }

    @Override
    public List<RegionPeer> regionPeers() throws InterruptedException {
        var nodes = new HashMap<PeerId, NodeReport>();
        for (var node : metasrv.call(new ListNodes(), AT_MOST).nodes()) {
            node.node().ifPresent(known -> nodes.put(known.peer(), node));
        }
        var followers = metasrv.call(new ListFollowers(), AT_MOST).followers();
        var poisons = metasrv.call(new ListUnreadableRecords(), AT_MOST).records();
        cache.refresh(AT_MOST);
        var rows = new ArrayList<RegionPeer>();
        for (var table : cache.all()) {
            for (var region : table.regions()) {
                cache.leader(region).ifPresent(leader -> peer(table, leader, nodes, rows));
                followers.stream()
                        .filter(follower -> follower.region().equals(region))
                        .forEach(follower -> rows.add(peer(table, follower, nodes)));
                poisons.stream()
                        .filter(poison -> poison.region().equals(region))
                        .forEach(poison -> rows.add(peer(table, poison, nodes)));
            }
        }
        return rows;
    }

    private static void peer(
            Table table,
            RegionLeader region,
            Map<PeerId, NodeReport> nodes,
            List<RegionPeer> rows) {
        if (region.leader().isEmpty()) {
            return;
        }
        var leader = region.leader().get();
        var node = Optional.ofNullable(nodes.get(leader.node().peer()));
        boolean alive = node.map(NodeReport::alive).orElse(false);
        rows.add(
                new RegionPeer(
                        table.name(),
                        region.region(),
                        leader.node().peer(),
                        Optional.of(leader.address()),
                        true,
                        !alive ? "DOWN" : region.handingOver() ? "DOWNGRADED" : "ALIVE",
                        Optional.empty()));
    }

    /// A follower serves no requests, whatever its status is.
    private static RegionPeer peer(Table table, Follower follower, Map<PeerId, NodeReport> nodes) {
        var node = Optional.ofNullable(nodes.get(follower.peer()));
        boolean alive = node.map(NodeReport::alive).orElse(false);
        return new RegionPeer(
                table.name(),
                follower.region(),
                follower.peer(),
                node.map(NodeReport::address),
                false,
                !alive ? "DOWN" : follower.caughtUp() ? "FOLLOWER" : "CATCHING_UP",
                Optional.empty());
    }

    /// The replica that last found the unreadable record. It does not lead the region.
    private static RegionPeer peer(
            Table table, UnreadableRecordReport poison, Map<PeerId, NodeReport> nodes) {
        return new RegionPeer(
                table.name(),
                poison.region(),
                poison.peer(),
                Optional.ofNullable(nodes.get(poison.peer())).map(NodeReport::address),
                false,
                poison.isBlocking() ? "QUARANTINED" : "STALLED",
                Optional.empty());
    }

    @Override
    public List<VirtualRow.RegionStatistic> regionStatistics() throws InterruptedException {
        return metasrv.call(new ListRegions(), AT_MOST).regions().stream()
                .map(ClusterInformationSchema::statistic)
                .toList();
    }

    private static VirtualRow.RegionStatistic statistic(RegionReport report) {
        var work = report.work();
        return new VirtualRow.RegionStatistic(
                work.region(),
                work.rowCount(),
                work.writtenBytes(),
                work.memoryBytes(),
                report.fileBytes(),
                work.fileCount());
    }

    @Override
    public List<VirtualRow.PlannedMove> balancePlan() throws InterruptedException {
        var plan = metasrv.call(new PlanBalance(), AT_MOST);
        return plan.moves().stream()
                .map(move ->
                        new VirtualRow.PlannedMove(
                                plan.planId(),
                                move.region(),
                                move.source(),
                                move.target(),
                                move.isMove(),
                                move.verdict(),
                                move.reason()))
                .toList();
    }

    @Override
    public List<Member> members() throws InterruptedException {
        return metasrv.call(new ListNodes(), AT_MOST).nodes().stream()
                .map(ClusterInformationSchema::member)
                .toList();
    }

    private static Member member(NodeReport node) {
        return new Member(
                node.id(),
                node.kind(),
                new Member.Addresses(node.address(), node.http()),
                node.version(),
                new Member.Lifetime(node.started(), node.lastSeen(), status(node)),
                node.leader(),
                node.regions());
    }

    private static String status(NodeReport node) {
        return node.alive() ? node.drain().orElse("ALIVE") : "DOWN";
    }

    @Override
    public List<VirtualRow.MaintenanceMode> maintenance() throws InterruptedException {
        return metasrv.call(new ListNodes(), AT_MOST).maintenance().stream()
                .map(mode ->
                        new VirtualRow.MaintenanceMode(
                                mode.id(),
                                mode.owner(),
                                mode.reason(),
                                mode.failover(),
                                mode.began(),
                                mode.left()))
                .toList();
    }

    @Override
    public List<Procedure> procedures() throws InterruptedException {
        return reports().stream()
                .map(report -> new Procedure(summary(report), report.region(), report.lagRecords()))
                .toList();
    }

    @Override
    public List<RegionMigration> regionMigrations() throws InterruptedException {
        return reports().stream()
                .filter(report -> MIGRATION_KINDS.contains(report.kind()))
                .flatMap(report -> migration(report).stream())
                .toList();
    }

    @Override
    public List<VirtualRow.RunningQuery> processes() {
        return processes.processes();
    }

    @Override
    public List<VirtualRow.Event> events() {
        return audit.events().stream().map(VirtualRow.Event::new).toList();
    }

    @Override
    public List<VirtualRow.RefusedRow> refusedRows() throws InterruptedException {
        return refused.all();
    }

    @Override
    public List<VirtualRow.SlowQuery> slowQueries() {
        return processes.slowQueries();
    }

    private List<ProcedureReport> reports() throws InterruptedException {
        return metasrv.call(new ListProcedures(Optional.empty()), AT_MOST).procedures();
    }

    private Optional<RegionMigration> migration(ProcedureReport report) {
        return report.region()
                .map(region ->
                        new RegionMigration(
                                summary(report),
                                region,
                                report.source(),
                                report.target(),
                                stages(report),
                                report.lagRecords(),
                                outcome(report)));
    }

    private RegionMigration.Outcome outcome(ProcedureReport report) {
        return new RegionMigration.Outcome(
                report.predictedGap(),
                report.writeGap(),
                report.certificate().map(this::certificate),
                report.certificate().flatMap(ProcedureReport.Certificate::agreed));
    }

    private static ProcedureSummary summary(ProcedureReport report) {
        var stages = report.stages();
        boolean running = report.status().equals("Running");
        return new ProcedureSummary(
                report.id(),
                report.kind(),
                stages.isEmpty() ? Instant.EPOCH : stages.getFirst().began(),
                running || stages.isEmpty() ? Optional.empty() : ended(stages.getLast()),
                report.status(),
                report.error(),
                report.stage());
    }

    /// A finished procedure shows its last state as its stage.
    private static Optional<Instant> ended(ProcedureReport.Stage last) {
        return Optional.of(last.ended().orElse(last.began()));
    }

    private String stages(ProcedureReport report) {
        var list = new ArrayList<Map<String, Object>>();
        for (var stage : report.stages()) {
            var entry = new LinkedHashMap<String, Object>();
            entry.put("stage", stage.name());
            entry.put("began", stage.began().toString());
            stage.ended().ifPresent(ended -> entry.put("ended", ended.toString()));
            list.add(entry);
        }
        return json.writeValueAsString(list);
    }

    private String certificate(ProcedureReport.Certificate certificate) {
        var entry = new LinkedHashMap<String, Object>();
        certificate.sourceEpoch().ifPresent(epoch -> entry.put("source_epoch", epoch.value()));
        entry.put("target_epoch", certificate.targetEpoch().value());
        entry.put("fence_offset", certificate.fence().value());
        entry.put("manifest_version", certificate.manifestVersion());
        entry.put("manifest_digest", certificate.manifestDigest());
        certificate.source().ifPresent(sum -> entry.put("source_unflushed", sum.toString()));
        entry.put("target_unflushed", certificate.target().toString());
        certificate.agreed().ifPresent(agreed -> entry.put("agreed", agreed));
        entry.put("skipped_records", certificate.skipped());
        return json.writeValueAsString(entry);
    }
}
