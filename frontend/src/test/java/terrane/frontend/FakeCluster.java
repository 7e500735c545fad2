package terrane.frontend;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Incarnation;
import terrane.core.LeaderHint;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.cardinality.SeriesCount;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.partition.PartitionRule;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.PieceRequest;
import terrane.core.table.Column;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableRoute;
import terrane.core.table.TableSchema;
import terrane.core.wal.IdempotencyKey;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.write.MetricSamples;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.NodeReport;
import terrane.wire.message.RefusedRowsReport;
import terrane.wire.message.RegionRequest;
import terrane.wire.message.UnreadableRecordReport;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/// A metasrv and datanodes behind [RpcClient], which answer as the real ones do unless a test says
/// what to answer next.
public final class FakeCluster implements RpcClient {
    volatile FormatLevel level = FormatLevel.CURRENT;

    public static final Address METASRV = new Address("metasrv", 3001);

    /// What a region's log holds.
    public record Landed(RegionRequest.Write request, WalOffset offset) {
        public RowBatch rows() {
            return RowBatchCodec.decode(request.batch());
        }
    }

    /// A datanode's answer to one write, in place of the usual one.
    public interface Script extends Function<RegionRequest.Write, RegionRequest.Written> {}

    private final Map<TableName, Table> tables = new TreeMap<>();
    private final Map<RegionId, LeaderHint> leaders = new LinkedHashMap<>();
    private final Map<RegionId, Boolean> known = new LinkedHashMap<>();
    private final Map<RegionId, List<Landed>> logs = new LinkedHashMap<>();
    private List<NodeReport> nodes = List.of();
    private final Deque<Script> scripts = new ArrayDeque<>();
    private final List<FrontendRequest.ReportWriteGap> gaps = new ArrayList<>();
    private final List<RefusedRowsReport> refused = new ArrayList<>();
    private final List<FrontendRequest<?>> asked = new ArrayList<>();
    private final List<RegionRequest.Write> attempts = new ArrayList<>();
    private final List<Integer> bundles = new ArrayList<>();
    private final List<PieceRequest> pieces = new ArrayList<>();
    private final List<RegionRequest.Scan> scans = new ArrayList<>();
    private final Deque<Function<RegionRequest.Scan, ReplyStream<RegionRequest.ScanChunk>>>
            streams = new ArrayDeque<>();
    private final Deque<ReplyStream<RegionRequest.TextChunk>> texts = new ArrayDeque<>();
    private final Deque<TerraneException> readFailures = new ArrayDeque<>();
    private final List<String> reads = new ArrayList<>();
    private final List<TableId> dropped = new ArrayList<>();
    private final Map<RegionId, UnreadableRecordReport> waiting = new LinkedHashMap<>();

    /// Has users, objects and at most one table.
    private final Catalog catalog = new Catalog();

    private long version = 1;
    private int nextTable = 1024;

    private boolean forgetful;

    /// The only snapshot, whatever was asked for.
    private static final FrontendRequest.SnapshotReport SNAPSHOT =
            new FrontendRequest.SnapshotReport(
                    "monday",
                    TableName.of("cpu"),
                    "TAKEN",
                    2,
                    2,
                    1_000,
                    20_000,
                    Instant.EPOCH,
                    Optional.of(Instant.ofEpochMilli(7)));

    /// Keeps nothing of what is written: for benchmarks.
    public FakeCluster forgetful() {
        forgetful = true;
        return this;
    }

    public static Node node(long peer) {
        return new Node(new PeerId(peer), new Incarnation(peer, 7));
    }

    public static Address address(long peer) {
        return new Address("datanode-" + peer, 4101);
    }

    public static LeaderHint hint(RegionId region, long epoch, long peer) {
        return new LeaderHint(region, new Epoch(epoch), node(peer), address(peer));
    }

    /// Every region is led by peer 1 under epoch 1.
    public synchronized Table create(String name, TableSchema schema, PartitionRule partitions) {
        return create(TableName.of(name), schema, partitions);
    }

    private Table create(TableName name, TableSchema schema, PartitionRule partitions) {
        var table = new Table(new TableId(nextTable++), name, schema, partitions, new TreeMap<>());
        tables.put(name, table);
        for (var region : table.regions()) {
            logs.put(region, new ArrayList<>());
            lead(hint(region, 1, 1), true);
        }
        return table;
    }

    /// Creates the default physical table, also in the catalog, which checks logical tables against
    /// it. It must be the first table, so that both give it the same id.
    synchronized void createPhysical() {
        var name = TableName.of(MetricTables.DEFAULT_NAME);
        var options = new TreeMap<>(Map.of(MetricTables.PHYSICAL, ""));
        var schema = MetricSamples.SCHEMA.withOptions(options);
        var table = create(name, schema, PartitionRule.SINGLE);
        tables.put(name, new Table(table.id(), name, schema, PartitionRule.SINGLE));
        createPhysical(catalog);
    }

    /// Creates the default physical table in a new catalog.
    public static void createPhysical(Catalog catalog) {
        var name = TableName.of(MetricTables.DEFAULT_NAME);
        var options = new TreeMap<>(Map.of(MetricTables.PHYSICAL, ""));
        var schema = MetricSamples.SCHEMA.withOptions(options);
        var placement = new Change.Placement(new ProcedureId(new UUID(1, 1)), node(1));
        List.<Change>of(
                        new Change.ConfigureWal(List.of(new WalPartition("wal", 0))),
                        new Change.RegisterNode(
                                node(1),
                                address(1),
                                address(1),
                                FormatLevel.PROGRAM_VERSION,
                                Instant.EPOCH,
                                Optional.empty()),
                        new Change.StorageProven(node(1)),
                        new Change.CreateTable(
                                name,
                                schema,
                                PartitionRule.SINGLE,
                                options,
                                List.of(placement),
                                Instant.EPOCH))
                .forEach(catalog::apply);
    }

    /// The region has no leader any more, because of an unreadable record.
    public synchronized void quarantine(UnreadableRecordReport poison) {
        waiting.put(poison.region(), poison);
        version++;
        notifyAll();
    }

    /// Changes who leads; only if `published` the metasrv's watchers learn of it.
    public synchronized void lead(LeaderHint leader, boolean published) {
        waiting.remove(leader.region());
        leaders.put(leader.region(), leader);
        known.put(leader.region(), published);
        if (published) {
            version++;
            notifyAll();
        }
    }

    public synchronized void publish() {
        known.replaceAll((_, _) -> true);
        version++;
        notifyAll();
    }

    /// The next write that arrives at a datanode is answered so.
    public synchronized void next(Script script) {
        scripts.add(script);
    }

    /// From now on a metasrv leads, whose admin API is there.
    synchronized void leadMetasrvAt(Address http) {
        nodes =
                List.of(
                        new NodeReport(
                                "METASRV",
                                Optional.empty(),
                                0,
                                METASRV,
                                http,
                                true,
                                true,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                0,
                                Optional.empty()));
    }

    public synchronized void nextScan(
            Function<RegionRequest.Scan, ReplyStream<RegionRequest.ScanChunk>> stream) {
        streams.add(stream);
    }

    /// What a datanode replies to the next request for text.
    public synchronized void nextText(ReplyStream<RegionRequest.TextChunk> stream) {
        texts.add(stream);
    }

    /// The next read that arrives at a datanode fails so.
    public synchronized void failNextRead(TerraneException failure) {
        readFailures.add(failure);
    }

    /// The kinds of the reads that have arrived since the last call.
    public synchronized List<String> takeReads() {
        var all = List.copyOf(reads);
        reads.clear();
        return all;
    }

    public synchronized List<RegionRequest.Write> attempts() {
        return List.copyOf(attempts);
    }

    public synchronized List<PieceRequest> pieces() {
        return List.copyOf(pieces);
    }

    public synchronized List<RegionRequest.Scan> scans() {
        return List.copyOf(scans);
    }

    public synchronized List<Landed> log(RegionId region) {
        return List.copyOf(logs.getOrDefault(region, List.of()));
    }

    public synchronized List<FrontendRequest.ReportWriteGap> gaps() {
        return List.copyOf(gaps);
    }

    public synchronized List<FrontendRequest<?>> asked() {
        return List.copyOf(asked);
    }

    public synchronized Optional<Table> table(String name) {
        return Optional.ofNullable(tables.get(TableName.of(name)));
    }

    public static TerraneException lost() {
        return TerraneException.uncertain(ErrorCode.OUTCOME_UNKNOWN, "connection lost");
    }

    public static TerraneException.NotLeader elsewhere(LeaderHint hint) {
        return new TerraneException.NotLeader(
                ErrorCode.REGION_ELSEWHERE, "not the leader", hint, null);
    }

    @Override
    @SuppressWarnings("unchecked") // each request is answered by the type that it names
    public <R extends Reply> R call(Address to, Request<R> request, Duration atMost)
            throws InterruptedException {
        return switch (request) {
            case FrontendRequest<?> question when to.equals(METASRV) -> (R) metasrv(question);
            case RegionRequest.Write write -> (R) write(to, write);
            case RegionRequest.WriteAll all -> (R) writeAll(to, all);
            case RegionRequest.WriteSeries(var writes) ->
                    (R)
                            new RegionRequest.WrittenSeries(
                                    writeAll(to, new RegionRequest.WriteAll(writes))
                                            .outcomes()
                                            .stream()
                                            .map(RegionRequest.SeriesOutcome::of)
                                            .toList());
            case RegionRequest.GetOffsets(var regions) -> (R) offsets(regions);
            case RegionRequest.Describe describe -> (R) describe(describe);
            case RegionRequest.AdmitSeries admit -> (R) admit(admit);
            default -> throw new IllegalArgumentException(to + " " + request);
        };
    }

    private synchronized Reply offsets(List<RegionId> regions) {
        return new RegionRequest.Offsets(
                regions.stream().map(region -> new WalOffset(logOf(region).size())).toList());
    }

    private synchronized Reply describe(RegionRequest.Describe request) {
        var end = new WalOffset(logOf(request.region()).size());
        return new RegionRequest.Described(new Epoch(1), true, end, Optional.empty());
    }

    /// How many writes each message for several regions had.
    public synchronized List<Integer> bundles() {
        return List.copyOf(bundles);
    }

    private RegionRequest.WrittenAll writeAll(Address to, RegionRequest.WriteAll all) {
        synchronized (this) {
            bundles.add(all.writes().size());
        }
        var outcomes = new ArrayList<RegionRequest.WriteOutcome>();
        for (var write : all.writes()) {
            try {
                outcomes.add(new RegionRequest.WriteOutcome(Optional.of(write(to, write)), false));
            } catch (TerraneException e) {
                outcomes.add(
                        new RegionRequest.WriteOutcome(
                                Optional.empty(), e instanceof TerraneException.Uncertain));
            }
        }
        return new RegionRequest.WrittenAll(outcomes);
    }

    private RegionRequest.Written write(Address to, RegionRequest.Write request) {
        if (forgetful) {
            return new RegionRequest.Written(WalOffset.ZERO, WalOffset.ZERO, Optional.empty());
        }
        Script script;
        synchronized (this) {
            attempts.add(request);
            script = scripts.poll();
        }
        return script == null ? land(to, request) : script.apply(request);
    }

    /// What a datanode does: refuses unless it leads so, and writes once per key.
    public synchronized RegionRequest.Written land(Address to, RegionRequest.Write request) {
        var leader = leaderOf(request.region());
        if (!leader.address().equals(to)
                || !leader.epoch().equals(request.epoch())
                || !leader.leader().incarnation().equals(request.leader())) {
            throw elsewhere(leader);
        }
        return append(request);
    }

    public synchronized RegionRequest.Written append(RegionRequest.Write request) {
        var log = logOf(request.region());
        var offset = new WalOffset(log.size());
        for (var landed : log) {
            if (landed.request().key().equals(request.key())) {
                return new RegionRequest.Written(landed.offset(), offset, Optional.empty());
            }
        }
        log.add(new Landed(request, offset));
        return new RegionRequest.Written(offset, new WalOffset(log.size()), Optional.empty());
    }

    public synchronized List<IdempotencyKey> keys(RegionId region) {
        return log(region).stream().map(landed -> landed.request().key().orElseThrow()).toList();
    }

    private synchronized Reply metasrv(FrontendRequest<?> request) throws InterruptedException {
        if (!(request instanceof FrontendRequest.WatchCatalog)) {
            asked.add(request);
        }
        return switch (request) {
            case FrontendRequest.WatchCatalog watch -> watch(watch);
            case FrontendRequest.CreateTable create -> createTable(create);
            case FrontendRequest.CreateTables(var all) -> {
                all.forEach(this::createTable);
                yield new Reply.Ack();
            }
            case FrontendRequest.AlterTable alter -> addColumns(alter);
            case FrontendRequest.RenameTable _,
                    FrontendRequest.CloneTable _,
                    FrontendRequest.Repartition _,
                    FrontendRequest.GetSnapshot _,
                    FrontendRequest.RestoreTable _,
                    FrontendRequest.WatchCatalogPage _,
                    FrontendRequest.UndropTable _ ->
                    throw new UnsupportedOperationException("no test renames a table here");
            case FrontendRequest.GetCluster _ ->
                    new FrontendRequest.ClusterIdentity(
                            new ClusterId(new UUID(1, 1)), level.number());
            case FrontendRequest.DropTable drop -> dropTable(drop);
            case FrontendRequest.ReplaceObjects(var replacement) -> replace(replacement);
            case FrontendRequest.AlterUsers alter -> alterUsers(alter);
            case FrontendRequest.ReportWriteGap gap -> {
                gaps.add(gap);
                yield new Reply.Ack();
            }
            case FrontendRequest.ReportRefusedRows report -> {
                refused.addAll(report.entries());
                yield new Reply.Ack();
            }
            case FrontendRequest.ListRefusedRows _ ->
                    new FrontendRequest.RefusedRowsList(List.copyOf(refused));
            case FrontendRequest.MigrateRegion _ ->
                    new FrontendRequest.Submitted(Optional.of(new ProcedureId(new UUID(1, 2))));
            case FrontendRequest.ListNodes _ -> new FrontendRequest.Nodes(nodes, List.of());
            case FrontendRequest.ListRegions _ -> new FrontendRequest.Regions(List.of());
            case FrontendRequest.PlanBalance _ ->
                    new FrontendRequest.PlannedMoves("00ff", List.of());
            case FrontendRequest.RunBalance _ -> new FrontendRequest.Started(List.of());
            case FrontendRequest.ListFollowers _ -> new FrontendRequest.Followers(List.of());
            case FrontendRequest.ListUnreadableRecords _ ->
                    new FrontendRequest.UnreadableRecords(List.copyOf(waiting.values()));
            case FrontendRequest.ListProcedures _ -> new FrontendRequest.Procedures(List.of());
            case FrontendRequest.CreateSnapshot _, FrontendRequest.ListSnapshots _ ->
                    new FrontendRequest.Snapshots(List.of(SNAPSHOT));
            case FrontendRequest.DropSnapshot _ -> new Reply.Ack();
            case FrontendRequest.Heartbeat _,
                    FrontendRequest.FlushTable _,
                    FrontendRequest.FlushRegion _,
                    FrontendRequest.CompactTable _,
                    FrontendRequest.CompactRegion _,
                    FrontendRequest.CancelProcedure _ ->
                    new Reply.Ack();
        };
    }

    private Reply replace(List<CatalogObject.Replacement> replacements) {
        var result =
                catalog.reserveObstacle(replacements, Long.MAX_VALUE)
                        .<ChangeResult>map(full -> full)
                        .orElseGet(() -> catalog.apply(new Change.ReplaceObjects(replacements)));
        if (result instanceof ChangeResult.Refused(var code, var text)) {
            throw new TerraneException.Rejected(code, text, null);
        }
        version++;
        notifyAll();
        return new FrontendRequest.ObjectReplaced(result instanceof ChangeResult.Done);
    }

    private Reply alterUsers(FrontendRequest.AlterUsers request) {
        if (catalog.apply(new Change.AlterUsers(request.change()))
                instanceof ChangeResult.Refused(var code, var text)) {
            throw new TerraneException.Rejected(code, text, null);
        }
        version++;
        notifyAll();
        return new Reply.Ack();
    }

    private List<Landed> logOf(RegionId region) {
        return logs.computeIfAbsent(region, _ -> new ArrayList<>());
    }

    private LeaderHint leaderOf(RegionId region) {
        return leaders.computeIfAbsent(region, id -> hint(id, 1, 1));
    }

    @SuppressWarnings("WaitNotInLoop") // an answer without a change is a good one too
    private Reply watch(FrontendRequest.WatchCatalog watch) throws InterruptedException {
        // A quarter of a second stands for the real one's ten, so that tests end soon.
        if (watch.version() >= version && !watch.timeout().isZero()) {
            wait(250);
        }
        var all = tables.values().stream().map(this::describe).toList();
        return new FrontendRequest.CatalogChanges(
                version,
                true,
                all,
                List.copyOf(dropped),
                List.copyOf(waiting.values()),
                Optional.of(List.copyOf(catalog.access().users())),
                catalog.changesSince(0).objects());
    }

    private FrontendRequest.TableDescription describe(Table table) {
        var routes = new ArrayList<TableRoute.RegionRoute>();
        for (var region : table.regions()) {
            var leader = leaderOf(region);
            if (waiting.containsKey(region)) {
                routes.add(
                        new TableRoute.RegionRoute(
                                region, leader.epoch().next(), Optional.empty(), false));
            } else if (known.getOrDefault(region, false)) {
                routes.add(
                        new TableRoute.RegionRoute(
                                region,
                                leader.epoch(),
                                Optional.of(
                                        new TableRoute.Leader(leader.leader(), leader.address())),
                                false));
            }
        }
        return new FrontendRequest.TableDescription(
                table, new TableRoute(table.id(), version, routes));
    }

    private Reply createTable(FrontendRequest.CreateTable request) {
        var existing = tables.get(request.name());
        if (existing != null && !request.ifNotExists()) {
            throw TerraneException.rejected(
                    ErrorCode.TABLE_EXISTS, "table '%s' exists", request.name().table());
        }
        var table =
                existing != null
                        ? existing
                        : create(request.name(), request.schema(), request.partitions());
        return describe(table);
    }

    private Reply addColumns(FrontendRequest.AlterTable request) {
        var before = table(request.name().table()).orElseThrow();
        var columns = new ArrayList<>(before.schema().columns());
        for (var alteration : request.alterations()) {
            var column = ((TableAlteration.AddColumn) alteration).column();
            if (before.schema().column(column.name()).isEmpty()) {
                columns.add(
                        new Column(
                                columns.size() + 1,
                                column.name(),
                                column.type(),
                                column.semantic(),
                                true));
            }
        }
        var schema =
                new TableSchema(
                        before.schema().version() + 1, columns, before.schema().mergeMode());
        var after = new Table(before.id(), before.name(), schema, before.partitions());
        tables.put(request.name(), after);
        version++;
        notifyAll();
        return describe(after);
    }

    private Reply dropTable(FrontendRequest.DropTable request) {
        var table = tables.remove(request.name());
        if (table == null && !request.ifExists()) {
            throw TerraneException.rejected(
                    ErrorCode.TABLE_NOT_FOUND, "table '%s' does not exist", request.name().table());
        }
        if (table != null) {
            dropped.add(table.id());
            version++;
            notifyAll();
        }
        return new Reply.Ack();
    }

    @Override
    @SuppressWarnings("unchecked") // scans and queries have the same parts
    public synchronized <R extends Reply> ReplyStream<R> stream(
            Address to, Request<R> request, Duration atMost) {
        reads.add(request.getClass().getSimpleName());
        if (request instanceof RegionRequest.Compute compute) {
            pieces.addAll(compute.pieces());
        }
        if (!readFailures.isEmpty()) {
            throw readFailures.remove();
        }
        if (request instanceof RegionRequest.SelectText && !texts.isEmpty()) {
            return (ReplyStream<R>) texts.remove();
        }
        if (!(request instanceof RegionRequest.Scan scan)) {
            throw TerraneException.rejected(ErrorCode.TOO_LARGE, "the cache is full");
        }
        scans.add(scan);
        var stream = streams.remove();
        return (ReplyStream<R>) stream.apply(scan);
    }

    /// Its leaders count nothing, and let all series pass.
    private static RegionRequest.AdmittedSeries admit(RegionRequest.AdmitSeries request) {
        int count = request.metrics().stream().mapToInt(each -> each.hashes().length).sum();
        return new RegionRequest.AdmittedSeries(new byte[count], SeriesCount.NONE);
    }
}
