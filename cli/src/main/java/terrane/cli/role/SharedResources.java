package terrane.cli.role;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.cli.process.HeapGuard;
import terrane.cli.process.JavaHeap;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.datanode.HostPlatform;
import terrane.datanode.warmup.JvmWarmUp;
import terrane.engine.series.FileCaches;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.S3Encryption;
import terrane.engine.storage.StorageConfig;
import terrane.engine.wal.KafkaWal;
import terrane.engine.wal.KafkaWalConfig;
import terrane.engine.wal.Wal;
import terrane.metasrv.raft.LocalMembers;
import terrane.metasrv.raft.RaftPace;
import terrane.wire.LocalTransport;
import terrane.wire.TcpTransport;
import terrane.wire.Transport;

import java.util.function.UnaryOperator;

/// What all roles in one process share: the clock, the connections to other nodes, compiled code
/// and the heap.
///
/// @param storeWrapper lets a benchmark slow the shared storage down
public record SharedResources(
        Settings settings,
        Clock clock,
        Randomness randomness,
        Transport transport,
        JvmWarmUp warmUp,
        HeapGuard heapGuard,
        LocalMembers metasrvs,
        RaftPace raftPace,
        UnaryOperator<ObjectStore> storeWrapper)
        implements AutoCloseable {
    public static SharedResources open(Settings settings) {
        var clock = new SystemClock();
        var transport =
                new LocalTransport(new TcpTransport(clock, settings.clusterTls(clock)), clock);
        var randomness = Randomness.system();
        var warmUp = new JvmWarmUp(HostPlatform.system(clock), clock, randomness);
        var heapGuard =
                new HeapGuard(
                        JavaHeap.ofThisProcess(),
                        FileCaches.ofThisProcess().pages(),
                        () -> FileCaches.ofThisProcess().clearPages(),
                        clock);
        heapGuard.start();
        return new SharedResources(
                settings,
                clock,
                randomness,
                transport,
                warmUp,
                heapGuard,
                new LocalMembers(),
                RaftPace.SEPARATE_PROCESSES,
                store -> store);
    }

    /// Returns the same resources for a role with other settings.
    public SharedResources with(Settings other) {
        return new SharedResources(
                other,
                clock,
                randomness,
                transport,
                warmUp,
                heapGuard,
                metasrvs,
                raftPace,
                storeWrapper);
    }

    public SharedResources withStoreWrapper(UnaryOperator<ObjectStore> wrapper) {
        return new SharedResources(
                settings,
                clock,
                randomness,
                transport,
                warmUp,
                heapGuard,
                metasrvs,
                raftPace,
                wrapper);
    }

    /// For a process that runs all metasrvs of its cluster.
    public SharedResources withAllMetasrvs() {
        return new SharedResources(
                settings,
                clock,
                randomness,
                transport,
                warmUp,
                heapGuard,
                metasrvs,
                RaftPace.ONE_PROCESS,
                storeWrapper);
    }

    /// Opens the log that `kafka.*` names.
    public Wal wal() {
        return new KafkaWal(
                new KafkaWalConfig(
                        settings.required(SettingKey.KAFKA_SERVERS),
                        settings.kafkaClient(),
                        KafkaWalConfig.DELIVERY_TIMEOUT),
                clock);
    }

    /// Opens the shared storage that `storage.*` names.
    ///
    /// @throws TerraneException.Unavailable if it does not reply
    public ObjectStore store() throws InterruptedException {
        return storeWrapper.apply(ObjectStore.open(storage(settings)));
    }

    /// Returns where the shared storage is that `storage.*` names.
    public static StorageConfig storage(Settings settings) {
        return switch (settings.text(SettingKey.STORAGE_KIND)) {
            case "local" -> new StorageConfig.Folder(settings.folder(SettingKey.STORAGE_FOLDER));
            case "s3" ->
                    new StorageConfig.S3(
                            settings.url(SettingKey.S3_ENDPOINT),
                            settings.required(SettingKey.S3_REGION),
                            settings.required(SettingKey.S3_BUCKET),
                            prefix(settings.text(SettingKey.S3_PREFIX)),
                            settings.flag(SettingKey.S3_PATH_STYLE),
                            credentials(settings),
                            settings.duration(SettingKey.S3_TIMEOUT),
                            new S3Encryption(
                                    settings.text(SettingKey.S3_SSE),
                                    settings.text(SettingKey.S3_SSE_KMS_KEY_ID),
                                    settings.flag(SettingKey.S3_SSE_BUCKET_KEY)));
            case "azblob" -> AzblobSettings.read(settings);
            case "gcs" ->
                    throw TerraneException.rejected(
                            ErrorCode.UNSUPPORTED,
                            "Google Cloud Storage is not supported; set storage.kind to local, s3"
                                    + " or azblob");
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "storage.kind must be local, s3 or azblob, not '%s'",
                            settings.text(SettingKey.STORAGE_KIND));
        };
    }

    static String prefix(String text) {
        return text.isEmpty() || text.endsWith("/") ? text : text + "/";
    }

    private static StorageConfig.Credentials credentials(Settings settings) {
        return settings.text(SettingKey.S3_ACCESS_KEY).isEmpty()
                ? new StorageConfig.Credentials.Environment()
                : new StorageConfig.Credentials.KeyPair(
                        settings.required(SettingKey.S3_ACCESS_KEY),
                        settings.required(SettingKey.S3_SECRET_KEY));
    }

    @Override
    public void close() {
        heapGuard.close();
        transport.close();
    }
}
