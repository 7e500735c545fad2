package terrane.cli.role;

import terrane.cli.config.ProcessMemory;
import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.core.ErrorCode;
import terrane.core.PeerId;
import terrane.core.Readiness;
import terrane.core.TerraneException;
import terrane.core.time.Durations;
import terrane.datanode.Datanode;
import terrane.datanode.DatanodeConfig;
import terrane.datanode.DatanodeDependencies;
import terrane.datanode.HostPlatform;
import terrane.engine.storage.ObjectStore;
import terrane.engine.wal.Wal;
import terrane.metasrv.raft.CatalogStore.Member;

import java.time.Duration;
import java.util.List;

/// A datanode, with the log and the storage that it closes.
///
/// @param drain how long its regions may take to move to others before it ends
public record DatanodeRole(
        Datanode datanode, Wal wal, ObjectStore store, Duration drain, List<DependencyCheck> checks)
        implements ServerRole {
    private static final System.Logger LOG = System.getLogger(DatanodeRole.class.getName());

    private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);

    /// Ten seconds less than a process has for an orderly end.
    private static final Duration DRAIN_MAX = Duration.ofSeconds(40);

    public static DatanodeRole start(SharedResources shared) throws InterruptedException {
        return start(shared, 1);
    }

    /// @param datanodes how many share this process' heap
    public static DatanodeRole start(SharedResources shared, int datanodes)
            throws InterruptedException {
        var drain = drain(shared.settings());
        shared.warmUp()
                .perform(shared.settings().folder(SettingKey.DATANODE_FOLDER).resolve("rehearsal"));
        var wal = shared.wal();
        var store = shared.store();
        try {
            var dependencies =
                    new DatanodeDependencies(
                            shared.transport(),
                            wal,
                            store,
                            shared.clock(),
                            shared.randomness(),
                            HostPlatform.system(shared.clock()));
            var datanode = Datanode.start(config(shared.settings(), datanodes), dependencies);
            shared.heapGuard().add(datanode.readGate());
            var storage =
                    new DependencyCheck(
                            DependencyCheck.Dependency.STORAGE,
                            () -> DependencyCheck.checkStorage(store),
                            shared.clock());
            var kafka =
                    new DependencyCheck(
                            DependencyCheck.Dependency.KAFKA, wal::check, shared.clock());
            Readiness ofKafka = kafka::failure;
            datanode.dependOn(ofKafka.and(storage::failure));
            return new DatanodeRole(datanode, wal, store, drain, List.of(kafka, storage));
        } catch (InterruptedException | RuntimeException e) {
            store.close();
            wal.close();
            throw e;
        }
    }

    private static Duration drain(Settings settings) {
        var drain = settings.duration(SettingKey.DATANODE_DRAIN);
        if (drain.compareTo(DRAIN_MAX) > 0) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is too long: %s, the most is %s",
                    SettingKey.DATANODE_DRAIN.key(),
                    Durations.format(drain),
                    Durations.format(DRAIN_MAX));
        }
        return drain;
    }

    /// Rows beyond half of the heap would end this datanode, and then each that replays them.
    static long memtableBytes(Settings settings, long heapBytes, int datanodes) {
        long wanted = settings.size(SettingKey.DATANODE_MEMTABLES, heapBytes);
        long most = heapBytes / 2 / datanodes;
        if (wanted > most) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    ("%s is cut to half of the Java heap, for all datanodes of this process; give"
                                    + " it more memory: wanted_bytes=%d heap_bytes=%d datanodes=%d")
                            .formatted(
                                    SettingKey.DATANODE_MEMTABLES.key(),
                                    wanted,
                                    heapBytes,
                                    datanodes));
        }
        return Math.min(wanted, most);
    }

    private static DatanodeConfig config(Settings settings, int datanodes) {
        var rpc =
                settings.addressOr(
                        SettingKey.DATANODE_RPC_ADVERTISED, SettingKey.DATANODE_RPC_BIND);
        var http = settings.address(SettingKey.DATANODE_HTTP_BIND);
        var memory = ProcessMemory.ofThisProcess();
        long duckBytes = settings.size(SettingKey.DATANODE_DUCKDB, memory.totalBytes());
        return new DatanodeConfig(
                new PeerId(settings.number(SettingKey.DATANODE_ID)),
                settings.address(SettingKey.DATANODE_RPC_BIND),
                rpc,
                http,
                settings.browsers(http, List.of(rpc)),
                settings.members().stream().map(Member::rpc).toList(),
                settings.folder(SettingKey.DATANODE_FOLDER),
                settings.ack(),
                settings.numberedTables(),
                new DatanodeConfig.Limits(
                        settings.size(SettingKey.DATANODE_REGION_FLUSH),
                        memtableBytes(settings, memory.heapBytes(), datanodes),
                        duckBytes,
                        settings.threads(
                                SettingKey.DATANODE_THREADS,
                                duckBytes,
                                Runtime.getRuntime().availableProcessors()),
                        settings.size(SettingKey.DATANODE_CACHE),
                        CONNECT_TIMEOUT),
                DatanodeConfig.Cleanup.DEFAULT,
                new DatanodeConfig.FlushLimits(
                        settings.duration(SettingKey.DATANODE_REGION_FLUSH_AGE),
                        settings.number(SettingKey.DATANODE_REGION_FLUSH_RECORDS)));
    }

    @Override
    public String describe() {
        return "datanode %s  rpc %s  http %s"
                .formatted(datanode.node().peer(), datanode.address(), datanode.httpAddress());
    }

    @Override
    public TerraneException awaitFailure() throws InterruptedException {
        return datanode.awaitReplaced();
    }

    @Override
    public void close() {
        try {
            datanode.drain(drain);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        checks.forEach(DependencyCheck::close);
        datanode.close();
        store.close();
        wal.close();
    }
}
