package terrane.engine.wal.broker;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Runs a broker in its own JVM and restarts it after a crash. The broker exits when its standard
/// input ends, so it never outlives this process.
public final class BrokerProcess implements AutoCloseable {
    static final int EXIT_REFUSED = 3;
    static final int EXIT_HUNG = 4;

    /// A broker needs a second or two to write its data and stop.
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /// A broker replies 2 to 4 s after the start of the JVM, and much later on a busy machine or if
    /// it has a long log to recover.
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(90);

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(50);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration FIRST_RESTART_DELAY = Duration.ofMillis(200);
    private static final Duration LAST_RESTART_DELAY = Duration.ofSeconds(5);

    /// Enough for the whole of an error message.
    private static final int LOG_TAIL_CHARS = 2_000;

    private static final System.Logger LOG = System.getLogger(BrokerProcess.class.getName());

    private final BrokerSettings settings;
    private final ChildJvm jvm;
    private final Clock clock;
    private volatile Process process;
    private volatile boolean isSupervised; // from the time when it was ready first
    private boolean isStopping; // guarded by this

    private BrokerProcess(BrokerSettings settings, ChildJvm jvm, Clock clock) {
        this.settings = settings;
        this.jvm = jvm;
        this.clock = clock;
        process = jvm.start();
    }

    /// Starts a broker with the class path of this process, and waits until it replies.
    ///
    /// @param mainClass a class whose `main` calls [EmbeddedBroker#serve]
    /// @param log the file to which the broker's output is appended
    /// @throws TerraneException.Rejected if it cannot start, for example because a port is in use
    /// @throws TerraneException.Unavailable if it does not reply in time
    public static BrokerProcess start(
            BrokerSettings settings, String mainClass, Path log, Clock clock)
            throws InterruptedException {
        settings.checkPortsFree();
        var broker = new BrokerProcess(settings, jvm(settings, mainClass, log), clock);
        try {
            broker.awaitReady();
        } catch (InterruptedException | RuntimeException e) {
            broker.close();
            throw e;
        }
        broker.isSupervised = true;
        Threads.virtual("broker-supervisor", broker::supervise);
        return broker;
    }

    private static ChildJvm jvm(BrokerSettings settings, String mainClass, Path log) {
        var flags =
                List.of(
                        "-Xms64m",
                        "-Xmx512m",
                        "-XX:ReservedCodeCacheSize=64m",
                        // A broker has no hot loops, so the second compiler costs more than it
                        // saves (decision 0012).
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.awt.headless=true");
        var arguments = new ArrayList<>(List.of(mainClass));
        arguments.addAll(settings.toArguments());
        return new ChildJvm("terrane-broker", flags, arguments, Map.of(), log);
    }

    /// Waits until the broker replies, also after a restart; at most 90 s.
    ///
    /// @throws TerraneException.Rejected if it refused to start
    /// @throws TerraneException.Unavailable if it does not reply
    public void awaitReady() throws InterruptedException {
        long deadlineNanos = clock.nanosAfter(READY_TIMEOUT);
        while (!clock.passed(deadlineNanos)) {
            checkNotEnded();
            if (isListening() && settings.clusterId().isPresent() && isReady()) {
                return;
            }
            clock.sleep(PROBE_INTERVAL);
        }
        throw TerraneException.unavailable(
                ErrorCode.WAL_UNAVAILABLE,
                "broker does not reply: address=%s log: %s",
                settings.address(),
                logTail());
    }

    /// Throws if the broker has ended and will not be restarted.
    private void checkNotEnded() {
        var current = process;
        if (current.isAlive()) {
            return;
        }
        if (current.exitValue() == EXIT_REFUSED) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT, "broker does not start: %s", logTail());
        }
        if (!isSupervised) {
            throw TerraneException.unavailable(
                    ErrorCode.WAL_UNAVAILABLE,
                    "broker ended while it started: status=%d log: %s",
                    current.exitValue(),
                    logTail());
        }
    }

    /// Whether some program listens on the port. Checked first, because Kafka's client waits and
    /// logs warnings if none does.
    private boolean isListening() {
        try (var socket = new Socket(settings.host(), settings.port())) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /// Whether a broker replies on the port, and it is this one.
    private boolean isReady() throws InterruptedException {
        Map<String, Object> client =
                Map.of(
                        AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG,
                        settings.address().toString(),
                        AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG,
                        20,
                        AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG,
                        100,
                        AdminClientConfig.RETRY_BACKOFF_MS_CONFIG,
                        20);
        var admin = Admin.create(client);
        try {
            var cluster = admin.describeCluster();
            var id =
                    clock.get(
                            cluster.clusterId().toCompletionStage().toCompletableFuture(),
                            PROBE_TIMEOUT);
            var nodes =
                    clock.get(
                            cluster.nodes().toCompletionStage().toCompletableFuture(),
                            PROBE_TIMEOUT);
            return !nodes.isEmpty() && settings.clusterId().equals(Optional.of(id));
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private String logTail() {
        try {
            var text = Files.readString(jvm.log());
            return text.substring(Math.max(0, text.length() - LOG_TAIL_CHARS)).strip();
        } catch (IOException e) {
            return "there is no log at " + jvm.log();
        }
    }

    private void supervise() {
        var delay = FIRST_RESTART_DELAY;
        try {
            while (true) {
                long startedNanos = clock.nanos();
                int status = process.waitFor();
                if (isStopping()) {
                    return;
                }
                LOG.log(
                        System.Logger.Level.WARNING,
                        "broker ended unexpectedly and is restarted: status={0} log={1}",
                        status,
                        jvm.log());
                boolean wasStable = clock.nanos() - startedNanos > LAST_RESTART_DELAY.toNanos();
                delay =
                        wasStable
                                ? FIRST_RESTART_DELAY
                                : min(delay.multipliedBy(2), LAST_RESTART_DELAY);
                clock.sleep(delay);
                restart();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean isStopping() {
        return isStopping;
    }

    private synchronized void restart() {
        if (!isStopping) {
            process = jvm.start();
        }
    }

    private static Duration min(Duration first, Duration second) {
        return first.compareTo(second) <= 0 ? first : second;
    }

    /// The address to which clients connect.
    public Address address() {
        return settings.address();
    }

    /// The current process. A restart creates another one.
    public ProcessHandle handle() {
        return process.toHandle();
    }

    /// Asks the broker to stop, and kills it after a timeout.
    @Override
    public void close() {
        Process current;
        synchronized (this) {
            isStopping = true;
            current = process;
        }
        ChildJvm.end(current, clock, STOP_TIMEOUT.plusSeconds(2));
    }
}
