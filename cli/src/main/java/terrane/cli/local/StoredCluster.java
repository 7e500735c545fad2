package terrane.cli.local;

import terrane.cli.config.Settings;
import terrane.cli.role.BrokerMain;
import terrane.cli.role.BrokerRole;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.engine.wal.broker.BrokerProcess;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// What a cluster has stored, as far as this machine reaches it: the shared storage, Kafka, and the
/// folders of some metasrvs.
public final class StoredCluster implements AutoCloseable {
    private final List<Settings> metasrvs;
    private final Optional<Local> local;
    private Optional<BrokerProcess> broker = Optional.empty();

    private record Local(Path root, DataFolder data, Settings broker) {}

    private StoredCluster(List<Settings> metasrvs, Optional<Local> local) {
        this.metasrvs = metasrvs;
        this.local = local;
    }

    /// @param settings of one metasrv
    public static StoredCluster configured(Settings settings) {
        return new StoredCluster(List.of(settings), Optional.empty());
    }

    /// Locks the folder of a `terrane up`.
    ///
    /// @param given more settings, each as `key=value`
    public static StoredCluster inFolder(Path root, List<String> given) {
        if (!Files.exists(root.resolve(DataFolder.SHAPE))) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is not a folder of 'terrane up': it has no file %s",
                    root,
                    DataFolder.SHAPE);
        }
        var data = DataFolder.open(root);
        try {
            var shape = data.shape().orElseThrow();
            var settings = NodeSettings.of(shape, data, given);
            return new StoredCluster(
                    IntStream.range(0, shape.metasrvs()).mapToObj(settings::metasrv).toList(),
                    Optional.of(new Local(root, data, settings.broker())));
        } catch (RuntimeException e) {
            data.close();
            throw e;
        }
    }

    /// Names the shared storage, Kafka and all metasrvs.
    public Settings settings() {
        return metasrvs.getFirst();
    }

    /// The settings of each metasrv whose folder is on this machine: all of a data folder, or the
    /// one that was configured.
    public List<Settings> metasrvs() {
        return metasrvs;
    }

    /// The folder of `terrane up`; empty for another cluster.
    public Optional<Path> folder() {
        return local.map(Local::root);
    }

    /// Runs the broker of a data folder until this is closed. Does nothing for another cluster,
    /// whose Kafka runs by itself.
    public void startBroker(Clock clock) throws InterruptedException {
        if (local.isPresent() && broker.isEmpty()) {
            broker =
                    Optional.of(
                            BrokerProcess.start(
                                    BrokerRole.settings(local.get().broker()),
                                    BrokerMain.class.getName(),
                                    local.get().data().folder("logs").resolve("broker.log"),
                                    clock));
        }
    }

    /// Safe to repeat.
    @Override
    public void close() {
        broker.ifPresent(BrokerProcess::close);
        broker = Optional.empty();
        local.ifPresent(each -> each.data().close());
    }
}
