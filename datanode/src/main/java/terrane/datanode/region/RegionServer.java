package terrane.datanode.region;

import org.apache.arrow.memory.BufferAllocator;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.MemoryLimiter;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.memory.ReadGate;
import terrane.core.table.TableSchema;
import terrane.core.time.Threads;
import terrane.datanode.AckMode;
import terrane.datanode.DatanodeConfig;
import terrane.datanode.DatanodeDependencies;
import terrane.datanode.heartbeat.DatanodeHeartbeat;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.datanode.heartbeat.MetasrvSession;
import terrane.datanode.maintenance.BundleUnpacker;
import terrane.datanode.maintenance.CompactionScheduler;
import terrane.datanode.maintenance.DeadlineFlusher;
import terrane.datanode.maintenance.FlushScheduler;
import terrane.datanode.maintenance.HoldManager;
import terrane.datanode.maintenance.Housekeeping;
import terrane.datanode.maintenance.IdleLogReleaser;
import terrane.datanode.repartition.CutProposer;
import terrane.datanode.repartition.RepartitionHandler;
import terrane.datanode.replica.ClaimBundler;
import terrane.datanode.replica.FollowerManager;
import terrane.datanode.replica.OpeningQueue;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionOpener;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.UnreadableRecordTracker;
import terrane.datanode.wal.WalClientPool;
import terrane.datanode.warmup.CacheWarmer;
import terrane.datanode.warmup.FilePrefetcher;
import terrane.datanode.write.NumberedTables;
import terrane.datanode.write.ReplicaWriter;
import terrane.datanode.write.StalledWrites;
import terrane.datanode.write.WriteBufferManager;
import terrane.duckdb.DuckDatabase;
import terrane.engine.manifest.IdleRangeStore;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestStore;
import terrane.engine.region.RegionData;
import terrane.engine.region.RegionEngine;
import terrane.engine.storage.FileCache;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.rpc.RequestHandler;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// Everything of a datanode that concerns regions. Creates the parts, starts and closes them.
public final class RegionServer
        implements AutoCloseable, DatanodeHeartbeat.NodeReport, RegionReplica.GiveUpListener {
    private static final System.Logger LOG = System.getLogger(RegionServer.class.getName());

    /// A large flush is one DuckDB call.
    private static final Duration DUCKDB_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration GIVE_UP_TIMEOUT = Duration.ofSeconds(2);

    private final DatanodeDependencies dependencies;
    private final Identity identity;
    private final LeaseTable leases;
    private final MetasrvSession session;
    private final RegionMap regionMap = new RegionMap();
    private final MemoryLimiter stalledWrites = StalledWrites.nodeLimiter();
    private final UnreadableRecordTracker unreadableRecords = new UnreadableRecordTracker();
    private final BufferAllocator allocator;
    private final Engine engine;
    private final RegionReplica.Dependencies replicaDependencies;
    private final WalClientPool walClients;
    private final WriteBufferManager writeBuffers;
    private final FlushScheduler flushScheduler;
    private final CompactionScheduler compactionScheduler;
    private final FollowerManager followerManager;
    private final Housekeeping housekeeping;
    private final BundleUnpacker bundleUnpacker;
    private final IdleRangeStore idleRanges;
    private final IdleLogReleaser idleLogReleaser;
    private final DeadlineFlusher deadlineFlusher;
    private final FilePrefetcher filePrefetcher;
    private final RegionRequestHandler requestHandler;
    private final InstructionHandler instructionHandler;
    private final DatanodeMetrics metrics;
    private final LoadMeter loadMeter;
    private final StoredLevel level;

    /// @param address where frontends reach this datanode
    public record Identity(ClusterId cluster, Node node, Address address) {}

    /// DuckDB, the file cache, and the folder for files that are being written.
    private record Engine(RegionEngine engine, FileCache cache, Path flushFolder)
            implements AutoCloseable {
        static Engine open(
                DatanodeConfig config,
                DatanodeDependencies dependencies,
                BufferAllocator allocator) {
            var limits = config.limits();
            var cacheFolder = createFolder(config.folder().resolve("cache"));
            // Locks its folder, so all that is in the other two was left by a killed process.
            var cache =
                    new FileCache(
                            dependencies.store(),
                            cacheFolder,
                            limits.cacheBytesMax(),
                            limits.regionFlushBytes());
            var flushFolder = createEmptyFolder(config.folder().resolve("flushing"));
            var spillFolder = createEmptyFolder(config.folder().resolve("spill"));
            var settings =
                    new DuckDatabase.Settings(
                            limits.duckBytesMax(),
                            limits.duckThreads(),
                            spillFolder,
                            List.of(cacheFolder, flushFolder, spillFolder),
                            DUCKDB_TIMEOUT);
            var engine = dependencies.platform().engine(settings, allocator);
            return new Engine(engine, cache, flushFolder);
        }

        /// Keeps the folder itself, which may be a disk of its own.
        private static Path createEmptyFolder(Path path) {
            var folder = createFolder(path);
            try (var left = Files.walk(folder)) {
                for (var each : left.sorted(Comparator.reverseOrder()).toList()) {
                    if (!each.equals(folder)) {
                        Files.delete(each);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot empty folder: " + folder, e);
            }
            return folder;
        }

        private static Path createFolder(Path folder) {
            try {
                return Files.createDirectories(folder).toAbsolutePath();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot create folder: " + folder, e);
            }
        }

        @Override
        public void close() {
            engine.close();
            cache.close();
        }
    }

    public static RegionServer open(
            DatanodeConfig config,
            DatanodeDependencies dependencies,
            Identity identity,
            LeaseTable leases,
            MetasrvSession session) {
        return new RegionServer(config, dependencies, identity, leases, session);
    }

    private RegionServer(
            DatanodeConfig config,
            DatanodeDependencies dependencies,
            Identity identity,
            LeaseTable leases,
            MetasrvSession session) {
        this.dependencies = dependencies;
        this.identity = identity;
        this.leases = leases;
        this.session = session;
        level = new StoredLevel(dependencies.store(), dependencies.clock());
        allocator = dependencies.platform().allocator();
        engine = Engine.open(config, dependencies, allocator);
        writeBuffers =
                new WriteBufferManager(
                        regionMap,
                        config.limits().regionFlushBytes(),
                        config.limits().memtableBytesMax());
        metrics = createMetrics();
        replicaDependencies =
                new RegionReplica.Dependencies(
                        dependencies.clock(),
                        leases,
                        config.ack(),
                        isNumbered(config.numbered()),
                        () -> level.has(FormatLevel.COMPRESSED_LABELS),
                        stalledWrites,
                        ReplicaWriter.readBackLimiter(),
                        unreadableRecords,
                        this);
        walClients =
                new WalClientPool(
                        dependencies.wal(),
                        identity.cluster(),
                        dependencies.clock(),
                        dependencies.platform().threads(),
                        metrics);
        flushScheduler = createFlushScheduler();
        compactionScheduler = createCompactionScheduler();
        metrics.watch(compactionScheduler);
        metrics.watch(walClients);
        var regionOpener = createRegionOpener(config.ack());
        idleRanges =
                new IdleRangeStore(
                        dependencies.store(), identity.cluster(), dependencies.randomness());
        idleLogReleaser = createIdleLogReleaser(config, regionOpener);
        deadlineFlusher = createDeadlineFlusher(config.flush());
        followerManager = createFollowerManager(config, regionOpener);
        filePrefetcher = new FilePrefetcher(regionMap, engine.cache(), engine.engine());
        requestHandler = createRequestHandler();
        metrics.watch(requestHandler.readGate());
        instructionHandler = createInstructionHandler(regionOpener, config);
        bundleUnpacker = new BundleUnpacker(regionOpener.bundles(), dependencies.clock());
        housekeeping = createHousekeeping(config.cleanup());
        loadMeter = createLoadMeter(config);
        start();
    }

    private LoadMeter createLoadMeter(DatanodeConfig config) {
        return new LoadMeter(
                regionMap,
                engine.cache(),
                dependencies.platform(),
                config.limits().memtableBytesMax(),
                dependencies.clock());
    }

    private Predicate<TableSchema> isNumbered(NumberedTables tables) {
        return schema -> tables.includes(schema) && level.has(FormatLevel.SERIES);
    }

    private void start() {
        flushScheduler.start();
        deadlineFlusher.start();
        idleLogReleaser.start();
        compactionScheduler.start();
        followerManager.start();
        housekeeping.start();
    }

    private FlushScheduler.Settings fileSettings() {
        return new FlushScheduler.Settings(engine.flushFolder(), dependencies.randomness());
    }

    private FlushScheduler createFlushScheduler() {
        return new FlushScheduler(
                writeBuffers,
                engine.engine(),
                dependencies.store(),
                engine.cache(),
                identity.node(),
                dependencies.clock(),
                fileSettings(),
                level::hasNow,
                metrics);
    }

    private DeadlineFlusher createDeadlineFlusher(DatanodeConfig.FlushLimits limits) {
        return new DeadlineFlusher(
                regionMap, flushScheduler, idleLogReleaser::ends, limits, dependencies.clock());
    }

    private IdleLogReleaser createIdleLogReleaser(DatanodeConfig config, RegionOpener opener) {
        return new IdleLogReleaser(
                regionMap,
                idleRanges,
                new IdleLogReleaser.Dependencies(
                        dependencies.wal(), dependencies.store(), opener::manifests, config.ack()),
                config.flush(),
                dependencies.clock());
    }

    private FollowerManager createFollowerManager(DatanodeConfig config, RegionOpener opener) {
        return new FollowerManager(
                regionMap,
                opener,
                idleRanges,
                walClients,
                dependencies.clock(),
                FollowerManager.Limits.of(config.limits().memtableBytesMax() / 2));
    }

    private CompactionScheduler createCompactionScheduler() {
        return new CompactionScheduler(
                regionMap,
                engine.engine(),
                dependencies.store(),
                engine.cache(),
                identity.node(),
                dependencies.clock(),
                fileSettings(),
                metrics);
    }

    private RegionOpener createRegionOpener(AckMode ack) {
        return new RegionOpener(
                identity.cluster(),
                identity.node(),
                dependencies.store(),
                dependencies.wal(),
                dependencies.clock(),
                dependencies.randomness(),
                regionMap,
                walClients,
                this::createReplica,
                // A datanode that reads back relies on no clock.
                (region, epoch) -> ack == AckMode.LEASE && leases.isHeld(region, epoch));
    }

    private InstructionHandler createInstructionHandler(
            RegionOpener regionOpener, DatanodeConfig config) {
        return new InstructionHandler(
                regionMap,
                regionOpener,
                idleRanges,
                new OpeningQueue(OpeningQueue.TURNS_MAX, dependencies.clock()),
                new ClaimBundler(
                        regionOpener,
                        leases,
                        dependencies.wal(),
                        () -> config.ack() == AckMode.LEASE && level.hasNow(FormatLevel.BUNDLES),
                        dependencies.clock()),
                leases,
                walClients,
                flushScheduler,
                compactionScheduler,
                followerManager,
                filePrefetcher,
                new CacheWarmer(requestHandler::warm, dependencies.clock()),
                new HoldManager(flushScheduler, identity.node()),
                new RepartitionHandler(
                        regionMap,
                        regionOpener,
                        flushScheduler,
                        compactionScheduler,
                        new CutProposer(engine.engine(), engine.cache(), level::hasNow),
                        config.cleanup().gracePeriod()));
    }

    private Housekeeping createHousekeeping(DatanodeConfig.Cleanup cleanup) {
        return new Housekeeping(
                regionMap,
                leases,
                dependencies.store(),
                identity.node(),
                dependencies.clock(),
                cleanup,
                compactionScheduler::unpublished,
                metrics::countDeletedOrphans);
    }

    private RegionReplica createReplica(
            ProcedureId procedure, Manifest manifest, ManifestStore manifests) {
        var replica =
                new RegionReplica.Identity(
                        identity.cluster(),
                        manifest.region(),
                        manifest.wal(),
                        identity.node(),
                        identity.address());
        var data = new RegionData(manifest);
        idleRanges.find(manifest).ifPresent(data::skip);
        return new RegionReplica(replica, procedure, data, manifests, replicaDependencies);
    }

    /// Handles the requests of frontends.
    public RequestHandler requestHandler() {
        return requestHandler;
    }

    /// See [terrane.datanode.Datanode#dropCaches].
    public void dropCaches() {
        requestHandler.fetcher().clear();
    }

    /// Of the rows in memory and in files, in its regions of some tables.
    public long dataBytes(Predicate<TableSchema> isCounted) {
        long bytes = 0;
        for (var replica : regionMap.leading()) {
            var data = replica.data();
            if (isCounted.test(data.schema())) {
                bytes += data.memoryBytes();
                bytes += data.manifest().files().stream().mapToLong(file -> file.sizeBytes()).sum();
            }
        }
        return bytes;
    }

    private DatanodeMetrics createMetrics() {
        var retained = writeBuffers.retained();
        return new DatanodeMetrics(
                regionMap, stalledWrites, retained, unreadableRecords, engine.engine());
    }

    public ReadGate readGate() {
        return requestHandler.readGate();
    }

    private RegionRequestHandler createRequestHandler() {
        return new RegionRequestHandler(
                identity.node(),
                regionMap,
                writeBuffers,
                engine.engine(),
                engine.cache(),
                followerManager::loadManifest,
                metrics,
                dependencies.clock());
    }

    /// Handles the instructions of the metasrv.
    public RequestHandler instructionHandler() {
        return instructionHandler;
    }

    /// In the Prometheus text format.
    public String metrics() {
        return metrics.scrape();
    }

    // ------------------------------------------------------------ what heartbeats report

    @Override
    public List<DatanodeRequest.FlushedRegion> regions() {
        return regionMap.leading().stream().map(RegionServer::flushed).toList();
    }

    private static DatanodeRequest.FlushedRegion flushed(RegionReplica replica) {
        var neededFrom = replica.data().neededFrom();
        var manifest = replica.data().manifest();
        long bytes = manifest.files().stream().mapToLong(Manifest.DataFile::ownSizeBytes).sum();
        long rows = manifest.files().stream().mapToLong(Manifest.DataFile::ownRowCount).sum();
        return new DatanodeRequest.FlushedRegion(
                replica.region(), neededFrom, bytes, rows, manifest.skipped());
    }

    @Override
    public List<DatanodeRequest.UnreadableRecord> unreadable() {
        return unreadableRecords.all();
    }

    @Override
    public DatanodeRequest.Load load() {
        return new DatanodeRequest.Load(
                regionMap.size(), regionMap.memoryBytes(), loadMeter.take());
    }

    /// Tells the metasrv at once, so that the failover starts. If that fails, the next heartbeat
    /// says that the epoch is final, which has the same effect.
    @Override
    public void onGiveUp(RegionId region, Epoch epoch, String reason) {
        LOG.log(
                Level.WARNING,
                "gave up the leadership of a region: region={0} epoch={1} reason={2}",
                region,
                epoch,
                reason);
        Threads.virtual("give-up-" + region, () -> reportGiveUp(region, epoch, reason));
    }

    private void reportGiveUp(RegionId region, Epoch epoch, String reason) {
        try {
            session.call(
                    new DatanodeRequest.GiveUpRegion(identity.node(), region, epoch, reason),
                    GIVE_UP_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TerraneException e) {
            LOG.log(
                    Level.INFO,
                    "could not tell the metasrv that a region was given up; the next heartbeat"
                            + " will: region={0} cause={1}",
                    region,
                    e.getMessage());
        }
    }

    @Override
    public void close() {
        loadMeter.close();
        flushScheduler.close();
        deadlineFlusher.close();
        idleLogReleaser.close();
        compactionScheduler.close();
        followerManager.close();
        filePrefetcher.close();
        requestHandler.fetcher().stopDownloads();
        housekeeping.close();
        bundleUnpacker.close();
        regionMap.close();
        walClients.close();
        engine.close();
    }
}
