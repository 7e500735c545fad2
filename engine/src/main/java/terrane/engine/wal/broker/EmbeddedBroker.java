package terrane.engine.wal.broker;

import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;
import terrane.core.time.Threads;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Runs a Kafka broker in this process: one KRaft node that is both broker and controller. Kafka
/// exits the process on a fatal error, so run the broker in its own: see [BrokerProcess].
public final class EmbeddedBroker implements AutoCloseable {
    private static final String NODE_ID = "1";

    /// Twice the largest record of the log, so that the broker never refuses a batch.
    private static final int MESSAGE_BYTES_MAX = 8 << 20;

    /// Terrane's topics are not compacted. The default of 128 MiB would fill most of the heap.
    private static final int DEDUPE_BUFFER_BYTES = 4 << 20;

    /// A constant, because a logger without a reference to it is collected and loses its level.
    private static final Logger ROOT = Logger.getLogger("");

    private final KafkaRaftServer server;
    private final BrokerSettings settings;
    private final DirectoryLock lock;

    private EmbeddedBroker(KafkaRaftServer server, BrokerSettings settings, DirectoryLock lock) {
        this.server = server;
        this.settings = settings;
        this.lock = lock;
    }

    /// Formats the directory if necessary, and starts the broker. It serves clients a moment later.
    ///
    /// @throws TerraneException.Rejected if a port or the directory is in use
    public static EmbeddedBroker start(BrokerSettings settings) {
        settings.checkPortsFree();
        try {
            var lock = DirectoryLock.of(settings.directory());
            try {
                return new EmbeddedBroker(startServer(settings), settings, lock);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException | KafkaException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "broker does not start: directory=%s cause=%s"
                            .formatted(settings.directory(), e.getMessage()),
                    e);
        }
    }

    private static KafkaRaftServer startServer(BrokerSettings settings) throws IOException {
        var properties = properties(settings);
        format(settings, properties);
        var server = new KafkaRaftServer(KafkaConfig.fromProps(properties, false), Time.SYSTEM);
        server.startup();
        return server;
    }

    private static Properties properties(BrokerSettings settings) {
        var kafka = new Properties();
        quorum(kafka, settings);
        retention(kafka);
        size(kafka);
        return kafka;
    }

    private static void quorum(Properties kafka, BrokerSettings settings) {
        var clients = "PLAINTEXT://" + settings.address();
        var controller = settings.host() + ":" + settings.controllerPort();
        kafka.put("process.roles", "broker,controller");
        kafka.put("node.id", NODE_ID);
        kafka.put("controller.quorum.voters", NODE_ID + "@" + controller);
        kafka.put("listeners", clients + ",CONTROLLER://" + controller);
        kafka.put("advertised.listeners", clients);
        kafka.put("controller.listener.names", "CONTROLLER");
        kafka.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        kafka.put("inter.broker.listener.name", "PLAINTEXT");
        kafka.put("log.dirs", settings.directory().toAbsolutePath().toString());
        // A killed broker can return only when its old session has expired, by the new settings.
        // Otherwise heartbeats only cost CPU time.
        boolean wasKilled = wasKilled(settings.directory());
        kafka.put("broker.session.timeout.ms", wasKilled ? "1500" : "12000");
        kafka.put("broker.heartbeat.interval.ms", wasKilled ? "500" : "5000");
        // Otherwise an idle controller writes a record twice a second, for followers that it lacks.
        kafka.put("metadata.max.idle.interval.ms", "0");
    }

    private static boolean wasKilled(Path directory) {
        return Files.exists(directory.resolve("meta.properties"))
                && !Files.exists(directory.resolve(".kafka_cleanshutdown"));
    }

    private static void retention(Properties kafka) {
        kafka.put("log.retention.ms", "-1");
        kafka.put("log.retention.bytes", "-1");
        kafka.put("auto.create.topics.enable", "false");
        kafka.put("default.replication.factor", "1");
        kafka.put("min.insync.replicas", "1");
        kafka.put("unclean.leader.election.enable", "false");
        for (var internal : List.of("offsets.topic", "transaction.state.log")) {
            kafka.put(internal + ".replication.factor", "1");
            kafka.put(internal + ".num.partitions", "1");
        }
        kafka.put("transaction.state.log.min.isr", "1");
        kafka.put("share.coordinator.state.topic.replication.factor", "1");
        kafka.put("share.coordinator.state.topic.min.isr", "1");
    }

    /// Small, because the rest of the cluster runs on the same machine.
    private static void size(Properties kafka) {
        kafka.put("message.max.bytes", Integer.toString(MESSAGE_BYTES_MAX));
        kafka.put("replica.fetch.max.bytes", Integer.toString(MESSAGE_BYTES_MAX));
        kafka.put("log.cleaner.dedupe.buffer.size", Integer.toString(DEDUPE_BUFFER_BYTES));
        kafka.put("num.network.threads", "2");
        kafka.put("listener.name.controller.num.network.threads", "1");
        kafka.put("num.io.threads", "4");
        kafka.put("background.threads", "2");
        // Terrane has no consumer groups, and each thread wakes several times a second.
        kafka.put("group.coordinator.threads", "1");
        kafka.put("num.recovery.threads.per.data.dir", "2");
    }

    private static void format(BrokerSettings settings, Properties properties) throws IOException {
        var config = new KafkaConfig(properties, false);
        var formatter =
                new Formatter()
                        .setClusterId(settings.clusterId().orElseGet(EmbeddedBroker::newId))
                        .setNodeId(config.nodeId())
                        .setControllerListenerName("CONTROLLER")
                        .setMetadataLogDirectory(config.metadataLogDir())
                        .setDirectories(List.of(settings.directory().toAbsolutePath().toString()))
                        .setReleaseVersion(MetadataVersion.LATEST_PRODUCTION)
                        .setSupportedFeatures(Feature.PRODUCTION_FEATURES)
                        .setUnstableFeatureVersionsEnabled(false)
                        .setIgnoreFormatted(true)
                        .setPrintStream(
                                new PrintStream(
                                        OutputStream.nullOutputStream(),
                                        false,
                                        StandardCharsets.UTF_8));
        try {
            formatter.run();
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) { // Kafka declares it
            throw new IOException(e);
        }
    }

    private static String newId() {
        var randomness = Randomness.system();
        return new Uuid(randomness.nextLong(), randomness.nextLong()).toString();
    }

    /// The address to which clients connect.
    public Address address() {
        return settings.address();
    }

    @Override
    public void close() {
        server.shutdown();
        server.awaitShutdown();
        try {
            lock.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Starts a broker, runs it until standard input ends, and exits the process. The input ends
    /// when the parent process closes it or ends.
    ///
    /// @param arguments as [BrokerProcess] passes them
    public static void serve(List<String> arguments) {
        ROOT.setLevel(Level.WARNING);
        IdleThreads.preventMeterTimers();
        EmbeddedBroker broker;
        try {
            broker = start(BrokerSettings.ofArguments(arguments));
        } catch (TerraneException e) {
            System.err.println(e.text());
            Runtime.getRuntime().halt(BrokerProcess.EXIT_REFUSED);
            return;
        }
        IdleThreads.endUnusedTimers();
        awaitEndOfInput(System.in);
        // If the shutdown hangs, the process exits anyway. The log survives that, as it survives a
        // kill.
        Threads.platform("broker-end", () -> haltAfter(BrokerProcess.STOP_TIMEOUT)).start();
        broker.close();
        Runtime.getRuntime().halt(0);
    }

    private static void awaitEndOfInput(InputStream input) {
        try {
            while (input.read() >= 0) {
                // The parent writes nothing.
            }
        } catch (IOException e) {
            // The parent has ended.
        }
    }

    private static void haltAfter(Duration delay) {
        try {
            new SystemClock().sleep(delay);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(BrokerProcess.EXIT_HUNG);
    }
}
