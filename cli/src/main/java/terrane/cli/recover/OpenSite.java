package terrane.cli.recover;

import terrane.cli.config.SettingKey;
import terrane.cli.local.StoredCluster;
import terrane.cli.output.Screen;
import terrane.cli.role.ConfiguredTopics;
import terrane.cli.role.SharedResources;
import terrane.cli.upgrade.StoredFormat;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.recovery.RecoverySite;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageConfig;
import terrane.engine.storage.StorageMark;
import terrane.metasrv.wal.KafkaWalTopics;

import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/// The connections of a recovery to the shared storage and to Kafka.
final class OpenSite implements AutoCloseable {
    private final StoredCluster cluster;
    private final Screen screen = new Screen(System.err, Screen.isInteractive());

    /// The last opened first.
    private final ArrayDeque<Runnable> closers = new ArrayDeque<>();

    OpenSite(StoredCluster cluster) {
        this.cluster = cluster;
    }

    /// Call this once. It starts the broker of a data folder.
    RecoverySite open() throws InterruptedException {
        var settings = cluster.settings();
        var config = SharedResources.storage(settings);
        // Opening a folder creates it, which must not happen to one that was mistyped.
        if (config instanceof StorageConfig.Folder folder && !Files.isDirectory(folder.root())) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the folder of the shared storage does not exist; check %s: folder=%s",
                    SettingKey.STORAGE_FOLDER.key(),
                    folder.root());
        }
        var shared = SharedResources.open(settings);
        closers.push(shared::close);
        var store = ObjectStore.open(config);
        closers.push(store::close);
        var mark = StorageMark.read(store);
        if (mark.isPresent()) {
            mark.get().level().checkKnown("the shared storage");
        } else {
            var options = cluster.folder().map(root -> "--data " + root).orElse("--config FILE");
            StoredFormat.of(store).checkOpenable("the shared storage", options);
        }
        if (cluster.folder().isPresent()) {
            progress("starting the broker");
            cluster.startBroker(shared.clock());
        }
        var wal = shared.wal();
        closers.push(wal::close);
        var topics = ConfiguredTopics.open(settings, shared.clock());
        closers.push(topics::close);
        return new RecoverySite(
                store,
                wal,
                new KafkaTopics(topics),
                shared.clock(),
                shared.randomness(),
                this::progress);
    }

    private void progress(String text) {
        if (Screen.isInteractive()) {
            screen.progress(text);
        } else {
            screen.line(text);
        }
    }

    /// Prints to standard output, in place of the progress.
    void print(String text) {
        screen.erase();
        System.out.println(text);
    }

    private record KafkaTopics(KafkaWalTopics topics) implements RecoverySite.Topics {
        @Override
        public Optional<String> id(String topic) throws InterruptedException {
            try {
                return topics.topicId(topic);
            } catch (TerraneException.Unavailable e) {
                throw new TerraneException.Unavailable(
                        e.code(),
                        "a recovery must ask Kafka what it has; if Kafka is lost, start an empty"
                                + " one first: "
                                + e.text(),
                        e.retryAfter(),
                        e);
            }
        }

        @Override
        public List<String> configured(ClusterId cluster) {
            return topics.names(cluster);
        }

        @Override
        public void create(ClusterId cluster, List<String> names) throws InterruptedException {
            topics.create(cluster, names);
        }
    }

    @Override
    public void close() {
        screen.erase();
        closers.forEach(Runnable::run);
    }
}
