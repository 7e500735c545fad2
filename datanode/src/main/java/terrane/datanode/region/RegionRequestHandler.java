package terrane.datanode.region;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Incarnation;
import terrane.core.MemoryLimiter;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.memory.MemoryTurns;
import terrane.core.memory.ReadGate;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.MetricTables;
import terrane.core.time.Clock;
import terrane.core.wal.InheritedKeys;
import terrane.datanode.cardinality.SeriesLimiter;
import terrane.datanode.read.AnalyzedReplies;
import terrane.datanode.read.FollowerViews;
import terrane.datanode.read.LimitSearch;
import terrane.datanode.read.ReadFiles;
import terrane.datanode.read.RegionRead;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.write.BundledWrites;
import terrane.datanode.write.ReplicaWriter;
import terrane.datanode.write.WriteBufferManager;
import terrane.engine.fetch.FileFetcher;
import terrane.engine.fetch.QueryFiles;
import terrane.engine.manifest.AncestorChanges;
import terrane.engine.manifest.FileThinning;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.RegionData;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.scan.ScanStep;
import terrane.engine.storage.FileCache;
import terrane.engine.wal.Wal;
import terrane.query.execute.pass.GroupPasses;
import terrane.query.promql.Fragment;
import terrane.query.promql.FragmentCodec;
import terrane.query.promql.FragmentRun;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;
import terrane.query.promql.cardinality.SeriesCounter;
import terrane.query.result.RowText;
import terrane.query.sql.analyze.QueryCheck;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.ReplySink;
import terrane.wire.rpc.RequestHandler;
import terrane.wire.rpc.RpcPeer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/// Handles the requests of frontends: writes, scans, and questions about a region's state.
public final class RegionRequestHandler implements RequestHandler {
    /// How long a write waits for its acknowledgement. Then the frontend repeats it with the same
    /// idempotency key.
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);

    /// For what a record has besides its batch: key, epoch, ids.
    private static final int RECORD_OVERHEAD_BYTES = 256;

    /// Of a message. A few of them wait in the frontend while a client reads slowly.
    private static final int TEXT_BYTES_MAX = 1 << 20;

    /// As many scans of regions that are larger than the cache can run at the same time.
    private static final int STEPS_IN_CACHE = 4;

    /// Reads that run or wait: half of the requests that one frontend may have open, so that its
    /// writes always find room.
    private static final int READS_MAX = 512;

    /// After a refusal for a full heap. Each attempt plans its query again.
    private static final Duration READ_RETRY_DELAY = Duration.ofMillis(250);

    /// For the memory of PromQL. Then the frontend asks again.
    private static final Duration TURN_TIMEOUT = Duration.ofSeconds(20);

    private final Semaphore reads = new Semaphore(READS_MAX);
    private final ReadGate readGate = new ReadGate("datanode", READ_RETRY_DELAY);
    private final GroupPasses passes = new GroupPasses();
    private final Node node;
    private final RegionMap regionMap;
    private final WriteBufferManager writeBuffers;
    private final RegionEngine engine;
    private final FileCache cache;
    private final FileFetcher fetcher;
    private final LimitSearch limits;
    private final SeriesLimiter series;
    private final FollowerViews followers;
    private final Load load;
    private final MemoryLimiter promqlMemory = QueryMemory.newLimiter();
    private final MemoryTurns promqlTurns;
    private final Clock clock;

    /// Counts requests.
    public interface Load {
        void countWrite(int bytes);

        void countScannedRows(long rows);

        void countFollowerRead();
    }

    /// Gives a request its view of a region.
    private interface Views {
        RegionRead.Source of(RegionId region, Epoch epoch, Incarnation leader)
                throws InterruptedException;
    }

    public RegionRequestHandler(
            Node node,
            RegionMap regionMap,
            WriteBufferManager writeBuffers,
            RegionEngine engine,
            FileCache cache,
            FollowerViews.ManifestLoader manifests,
            Load load,
            Clock clock) {
        this.node = node;
        this.regionMap = regionMap;
        this.writeBuffers = writeBuffers;
        this.engine = engine;
        this.cache = cache;
        this.fetcher = new FileFetcher(cache);
        this.limits = new LimitSearch(engine, cache, fetcher);
        this.series = new SeriesLimiter(engine, fetcher, clock);
        this.followers = new FollowerViews(regionMap, manifests, clock);
        this.load = load;
        this.promqlTurns = new MemoryTurns(promqlMemory, clock);
        this.clock = clock;
    }

    @Override
    public Reply handle(Request<?> request, RpcPeer from) throws InterruptedException {
        return switch (request) {
            case RegionRequest.Write write -> write(write, List.of());
            case RegionRequest.WriteRerouted(var write, var attempts) -> write(write, attempts);
            case RegionRequest.WriteAll(var writes) ->
                    new RegionRequest.WrittenAll(
                            writeAll(writes).stream()
                                    .map(RegionRequest.SeriesOutcome::outcome)
                                    .toList());
            case RegionRequest.WriteSeries(var writes) ->
                    new RegionRequest.WrittenSeries(writeAll(writes));
            case RegionRequest.ListChanges(var region, var epoch, var since) -> {
                var view = regionMap.get(region).read(epoch);
                yield new RegionRequest.ChangedTimes(view.timesSince(since), view.applied());
            }
            case RegionRequest.ListInheritedChanges list -> inheritedChanges(list);
            case RegionRequest.GetReadPosition(var region, var epoch) ->
                    regionMap.get(region).readPosition(epoch);
            case RegionRequest.AwaitPositions(var positions) -> {
                followers.await(positions);
                yield new Reply.Ack();
            }
            case RegionRequest.AdmitSeries admit ->
                    series.admit(regionMap.get(admit.region()), admit);
            case RegionRequest.GetOffsets(var regions) ->
                    new RegionRequest.Offsets(
                            regions.stream()
                                    .map(id -> regionMap.get(id).describe().applied())
                                    .toList());
            case RegionRequest.Describe describe -> regionMap.get(describe.region()).describe();
            default -> throw RequestHandler.unsupported(request);
        };
    }

    private RegionRequest.InheritedChanges inheritedChanges(
            RegionRequest.ListInheritedChanges request) throws InterruptedException {
        var replica = regionMap.get(request.region());
        replica.data().checkNotPending();
        var view = replica.read(request.epoch());
        var manifest = replica.data().manifest();
        var since = new HashMap<RegionId, WalOffset>();
        request.since().forEach(each -> since.put(each.region(), each.offset()));
        return new RegionRequest.InheritedChanges(
                AncestorChanges.find(manifest, view.files(), since, replica.manifests()::latestOf)
                        .map(inherited -> {
                            var times = new ArrayList<>(inherited);
                            times.addAll(view.timesSince(AncestorChanges.firstOwn(manifest)));
                            return new RegionRequest.ChangedTimes(
                                    TimeRange.union(times), view.applied());
                        }));
    }

    private RegionRequest.Written write(
            RegionRequest.Write write, List<InheritedKeys.Attempt> attempts)
            throws InterruptedException {
        var writer = writerOf(write);
        writeBuffers.checkMemory();
        var written = writer.write(write, attempts, WRITE_TIMEOUT);
        load.countWrite(write.batch().length);
        return written;
    }

    private List<RegionRequest.SeriesOutcome> writeAll(List<RegionRequest.Write> writes)
            throws InterruptedException {
        var writers = writes.stream().map(this::writerOf).toList();
        writeBuffers.checkMemory();
        var outcomes = BundledWrites.write(writers, writes, WRITE_TIMEOUT, clock);
        for (int i = 0; i < writes.size(); i++) {
            if (outcomes.get(i).outcome().written().isPresent()) {
                load.countWrite(writes.get(i).batch().length);
            }
        }
        return outcomes;
    }

    private ReplicaWriter writerOf(RegionRequest.Write write) {
        if (write.batch().length > Wal.Producer.RECORD_BYTES_MAX - RECORD_OVERHEAD_BYTES) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the batch is too large for one log record, send fewer rows:"
                            + " bytes=%d bytes_max=%d",
                    write.batch().length,
                    Wal.Producer.RECORD_BYTES_MAX - RECORD_OVERHEAD_BYTES);
        }
        var replica = regionMap.get(write.region());
        checkIncarnation(replica, write.leader());
        return replica.writer();
    }

    /// @param incarnation of the datanode that the frontend wants to reach
    private void checkIncarnation(RegionReplica replica, Incarnation incarnation) {
        if (!incarnation.equals(node.incarnation())) {
            throw new TerraneException.NotLeader(
                    ErrorCode.REGION_ELSEWHERE,
                    "the request is for an earlier run of this datanode: region=%s node=%s"
                            .formatted(replica.region(), node),
                    replica.describe().hint().orElse(null),
                    null);
        }
    }

    @Override
    public void handleStream(Request<?> request, ReplySink parts, RpcPeer from)
            throws InterruptedException {
        read(request, parts);
    }

    public void read(Request<?> request, ReplySink parts) throws InterruptedException {
        switch (request) {
            case RegionRequest.FollowerRead(var positions, var read) ->
                    readCounted((Request<?>) read, ofFollowers(positions), parts);
            case RegionRequest.FollowerTextRead(var positions, var read) ->
                    readCounted(read, ofFollowers(positions), parts);
            default -> readCounted(request, this::ofLeader, parts);
        }
    }

    /// Counts the read, and the memtables that it keeps.
    private void readCounted(Request<?> request, Views views, ReplySink parts)
            throws InterruptedException {
        if (!reads.tryAcquire()) {
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED,
                    "too many queries at once on this datanode, try again in a moment: max=%d",
                    READS_MAX);
        }
        try (var _ = readGate.enter(parts::abort);
                var retained = writeBuffers.retained().begin(parts)) {
            Views counted =
                    (region, epoch, leader) -> {
                        var source = views.of(region, epoch, leader);
                        retained.add(source.view().memtables());
                        return source;
                    };
            read(request, counted, parts);
        } finally {
            reads.release();
        }
    }

    private RegionRead.Source ofLeader(RegionId region, Epoch epoch, Incarnation leader)
            throws InterruptedException {
        var replica = regionMap.get(region);
        checkIncarnation(replica, leader);
        return new RegionRead.Source(replica, replica.read(epoch));
    }

    private Views ofFollowers(RegionRequest.ReadPositions positions) {
        return (region, _, _) -> {
            var source = followers.view(region, positions);
            load.countFollowerRead();
            return source;
        };
    }

    private void read(Request<?> request, Views views, ReplySink parts)
            throws InterruptedException {
        switch (request) {
            case RegionRequest.Scan scan -> scan(scan, views, parts);
            case RegionRequest.DirectQuery query -> answer(query, views, parts);
            case RegionRequest.Query query -> query(query, views, parts);
            case RegionRequest.AnalyzeFetches(var analyzed) -> {
                var replies = new AnalyzedReplies(parts, clock);
                read(analyzed, views, replies);
                var fetched = replies.traffic();
                parts.send(new RegionRequest.FetchStatistics(fetched.requests(), fetched.bytes()));
                parts.send(replies.statistics());
            }
            case RegionRequest.Analyze(var analyzed) -> {
                var replies = new AnalyzedReplies(parts, clock);
                read(analyzed, views, replies);
                parts.send(replies.statistics());
            }
            default -> throw RequestHandler.unsupported(request);
        }
    }

    /// @throws TerraneException.Rejected as [#query]
    private void answer(RegionRequest.DirectQuery query, Views views, ReplySink parts)
            throws InterruptedException {
        var source = views.of(query.region(), query.epoch(), query.leader());
        var replica = source.replica();
        var read = limits.narrow(RegionRead.of(source, query), stepBytesMax(), parts);
        try (var open = new ReadFiles(fetcher, parts)) {
            var region = sources(read, open);
            switch (read.request()) {
                case RegionRequest.Evaluate evaluate -> {
                    try (var memory = new QueryMemory(promqlMemory)) {
                        QueryMemory.Work<List<RawSeries>> work =
                                () -> evaluate(evaluate, region, memory);
                        FragmentCodec.send(
                                parts.runWhileOpen(
                                        () -> memory.inTurn(promqlTurns, TURN_TIMEOUT, work)),
                                part -> parts.send(new RegionRequest.ScanChunk(0, part)));
                    }
                }
                case RegionRequest.Aggregate aggregate -> {
                    var request = aggregate.request();
                    for (var groups : parts.runWhileOpen(() -> engine.aggregate(request, region))) {
                        parts.send(new RegionRequest.ScanChunk(groups.size(), groups.toBytes()));
                    }
                }
                case RegionRequest.Compute compute -> send(compute, region, parts);
                case RegionRequest.SelectRows select -> {
                    try (var result = engine.rows(select.request(), region)) {
                        var _ = send(result, parts);
                    }
                }
                case RegionRequest.SelectText select -> {
                    try (var result = text(select, region)) {
                        send(result, parts);
                    }
                }
            }
            countScanned(parts, replica, read.view(), region);
            replica.recordQuery(query, read.view().schema());
        }
    }

    /// See `CacheWarmer.Runner`. Of a large result it reads the first part only.
    public void warm(RegionReplica follower, RegionRequest.DirectQuery query)
            throws InterruptedException {
        var read = RegionRead.ofFollower(follower, query);
        if (read.isEmpty()) {
            return;
        }
        ReplySink nobody = _ -> {};
        var narrowed = limits.narrow(read.get(), stepBytesMax(), nobody);
        try (var open = new ReadFiles(fetcher, nobody)) {
            var region = sources(narrowed, open);
            switch (narrowed.request()) {
                case RegionRequest.Evaluate evaluate -> {
                    try (var memory = new QueryMemory(promqlMemory)) {
                        evaluate(evaluate, region, memory);
                    }
                }
                case RegionRequest.Aggregate aggregate ->
                        engine.aggregate(aggregate.request(), region);
                case RegionRequest.Compute compute -> send(compute, region, nobody);
                case RegionRequest.SelectRows select -> {
                    try (var result = engine.rows(select.request(), region)) {
                        var _ = result.next();
                    }
                }
                case RegionRequest.SelectText select -> {
                    try (var result = text(select, region)) {
                        var _ = result.next();
                    }
                }
            }
        }
    }

    private RegionEngine.RegionSources sources(
            RegionRead<RegionRequest.DirectQuery> read, ReadFiles open)
            throws InterruptedException {
        var view = read.view();
        var rows =
                switch (read.request()) {
                    case RegionRequest.Aggregate aggregate ->
                            aggregate.request().columns(view.schema());
                    case RegionRequest.Compute compute -> PieceRequest.columns(compute.pieces());
                    case RegionRequest.Evaluate evaluate -> evaluate.rows();
                    case RegionRequest.SelectRows select -> select.request().rows();
                    case RegionRequest.SelectText select -> select.request().rows();
                };
        var need = ReadFiles.ofQuery(read.request(), rows, view.schema());
        var files = openAll(read.replica(), rows, view, need, open);
        return new RegionEngine.RegionSources(
                view.schema(), files, view.memtables(), new LongAdder(), read.replica().region());
    }

    private List<RawSeries> evaluate(
            RegionRequest.Evaluate request, RegionEngine.RegionSources region, QueryMemory memory)
            throws InterruptedException {
        var fragment = FragmentCodec.decode(request.fragment());
        if (fragment.task() instanceof Fragment.Count task) {
            return SeriesCounter.count(
                    fragment,
                    task,
                    memory,
                    sink -> engine.samples(request.rows(), region, () -> sink));
        }
        var thinned =
                FileThinning.timesOf(
                        region.files().stream().map(SourceFile::file).toList(),
                        region.schema().timeIndex().type());
        boolean hasHistograms =
                fragment.source() instanceof Fragment.Source.Physical
                        && request.rows().columnIds().contains(MetricTables.HISTOGRAM_COLUMN);
        var runs = new ArrayList<FragmentRun>();
        engine.samples(
                request.rows(),
                region,
                () -> {
                    runs.add(new FragmentRun(fragment, memory, thinned, hasHistograms));
                    return runs.getLast();
                });
        // The frontend adds them up as it does those of several regions.
        return runs.stream().flatMap(run -> run.result().stream()).toList();
    }

    private RegionEngine.TextRows text(
            RegionRequest.SelectText select, RegionEngine.RegionSources region) {
        return engine.text(
                select.request(), region, columns -> new RowText(columns, select.format()));
    }

    private void send(
            RegionRequest.Compute compute, RegionEngine.RegionSources region, ReplySink parts)
            throws InterruptedException {
        for (var piece : compute.pieces()) {
            var result = engine.piece(piece, region);
            for (var round = parts.runWhileOpen(result::next);
                    !round.isEmpty();
                    round = parts.runWhileOpen(result::next)) {
                for (var part : round) {
                    load.countScannedRows(part.rowCount());
                    parts.send(new RegionRequest.ScanChunk(part.rowCount(), part.arrow()));
                }
            }
            parts.send(new RegionRequest.ScanChunk(0, new byte[0]));
        }
    }

    private void send(RegionEngine.TextRows result, ReplySink parts) throws InterruptedException {
        for (var part = parts.runWhileOpen(result::next);
                part.isPresent();
                part = parts.runWhileOpen(result::next)) {
            var text = part.get().text();
            load.countScannedRows(part.get().rowCount());
            while (text.remaining() > TEXT_BYTES_MAX) {
                parts.send(new RegionRequest.TextChunk(0, text.slice(0, TEXT_BYTES_MAX)));
                text = text.slice(TEXT_BYTES_MAX, text.remaining() - TEXT_BYTES_MAX);
            }
            parts.send(new RegionRequest.TextChunk(part.get().rowCount(), text));
        }
    }

    private static void countScanned(
            ReplySink parts,
            RegionReplica replica,
            RegionData.View view,
            RegionEngine.RegionSources region) {
        replica.traffic().countScanned(region.rowsRead().sum());
        if (parts instanceof AnalyzedReplies analyzed) {
            analyzed.addFiles(replica.region(), view, region.files());
            analyzed.addRows(replica.region(), region.rowsRead().sum());
        }
    }

    /// @throws TerraneException.Rejected with code UNSUPPORTED if the statement does more than read
    ///   the relations of the request; with code TOO_LARGE if the local cache has no room for all
    ///   that the query reads. The frontend scans the regions instead, which goes step by step
    private void query(RegionRequest.Query query, Views views, ReplySink parts)
            throws InterruptedException {
        check(query);
        try (var open = new ReadFiles(fetcher, parts)) {
            var relations = new ArrayList<RegionEngine.Relation>();
            var rows = new LongAdder();
            for (var relation : query.relations()) {
                var regions = new ArrayList<RegionEngine.RegionSources>();
                var specs = new ArrayList<ScanRequest>();
                for (var led : relation.regions()) {
                    var source = views.of(led.region(), led.epoch(), query.leader());
                    var replica = source.replica();
                    var read = RegionRead.of(source, relation.spec());
                    var view = read.view();
                    var spec = read.request();
                    specs.add(spec);
                    var files =
                            openAll(
                                    replica,
                                    spec,
                                    view,
                                    ReadFiles.ofDuckDb(spec, view.schema()),
                                    open);
                    replica.traffic().countScanned(rowCount(files, view));
                    rows.add(rowCount(files, view));
                    if (parts instanceof AnalyzedReplies analyzed) {
                        analyzed.addFiles(led.region(), view, files);
                    }
                    regions.add(
                            new RegionEngine.RegionSources(view.schema(), files, view.memtables()));
                }

                relations.add(new RegionEngine.Relation(relation.name(), specs, regions));
            }
            try (var result =
                    engine.query(
                            query.sql(),
                            relations,
                            query.isReadOnce(),
                            (session, sql) -> passes.prepare(session, sql, rows.sum()))) {
                var _ = send(result, parts);
            }
        }
    }

    /// DuckDB does not say how many rows it reads, so all that it may read count.
    private static long rowCount(List<SourceFile> files, RegionData.View view) {
        return files.stream().mapToLong(file -> file.file().rowCount()).sum()
                + view.memtables().stream().mapToLong(MemtableSnapshot::rowCount).sum();
    }

    /// DuckDB may read the files of all regions in the cache, so the statement must not name any.
    private void check(RegionRequest.Query query) throws InterruptedException {
        var names =
                query.relations().stream()
                        .map(RegionRequest.Relation::name)
                        .collect(Collectors.toUnmodifiableSet());
        QueryCheck.check(query.sql(), engine.parse(query.sql()), names);
    }

    private List<SourceFile> openAll(
            RegionReplica replica,
            ScanRequest spec,
            RegionData.View view,
            QueryFiles.Need need,
            ReadFiles open)
            throws InterruptedException {
        var whole = ScanStep.divide(spec.times(), view.files(), Long.MAX_VALUE).getFirst();
        try {
            return open.open(replica.region(), whole, need);
        } catch (TerraneException.Unavailable e) {
            open.checkNotAborted();
            if (e.code() != ErrorCode.OVERLOADED) {
                throw e;
            }
            throw new TerraneException.Rejected(ErrorCode.TOO_LARGE, e.text(), e);
        }
    }

    /// @return the number of rows
    private long send(RegionEngine.Rows result, ReplySink parts) throws InterruptedException {
        long rows = 0;
        while (true) {
            var part = parts.runWhileOpen(result::next);
            if (part.isEmpty()) {
                return rows;
            }
            rows += part.get().rowCount();
            load.countScannedRows(part.get().rowCount());
            parts.send(new RegionRequest.ScanChunk(part.get().rowCount(), part.get().arrow()));
        }
    }

    public void scan(RegionRequest.Scan scan, ReplySink parts) throws InterruptedException {
        read(scan, parts);
    }

    /// Scans step by step, so that a region may be larger than the cache.
    private void scan(RegionRequest.Scan scan, Views views, ReplySink parts)
            throws InterruptedException {
        var read = RegionRead.of(views.of(scan.region(), scan.epoch(), scan.leader()), scan.spec());
        var replica = read.replica();
        var view = read.view();
        var spec = read.request();
        var need = ReadFiles.ofDuckDb(spec, view.schema());
        var steps =
                limits.canSaveFetches(read, spec)
                        ? ScanStep.growing(spec.times(), view.files(), stepBytesMax(), false)
                        : ScanStep.divide(spec.times(), view.files(), stepBytesMax());
        long limit = spec.limit();
        for (var step : steps) {
            var stepSpec =
                    new ScanRequest(spec.columnIds(), step.times(), spec.predicates(), limit);
            try (var open = new ReadFiles(fetcher, parts)) {
                var files = open.open(replica.region(), step, need);
                replica.traffic().countScanned(rowCount(files, view));
                if (parts instanceof AnalyzedReplies analyzed) {
                    analyzed.addFiles(scan.region(), view, files);
                }
                try (var result = engine.scan(stepSpec, view.schema(), files, view.memtables())) {
                    long rows = send(result, parts);
                    limit = limit == ScanRequest.NO_LIMIT ? limit : limit - rows;
                }
            }
            if (limit <= 0) {
                return;
            }
        }
    }

    ReadGate readGate() {
        return readGate;
    }

    FileFetcher fetcher() {
        return fetcher;
    }

    private long stepBytesMax() {
        return cache.bytesMax() / STEPS_IN_CACHE;
    }
}
