package terrane.cli.local;

import terrane.cli.client.Health;
import terrane.cli.config.Settings;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.engine.wal.broker.ChildJvm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A node in a JVM of its own, which is restarted some time after it has died.
///
/// The child ends when its standard input ends. So it ends with this process, even if this process
/// is killed.
final class ChildProcessNode implements LocalNode {
    /// Long enough to watch the other nodes take over before the node comes back.
    private static final Duration RESTART_DELAY = Duration.ofSeconds(10);

    /// A frontend completes the requests that are running, which takes 31 s at most.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(40);

    /// Eight JVMs that start together on two cores take half a minute.
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// What to run in the child.
    ///
    /// @param role the command, as in `terrane datanode`
    /// @param name for people, for example `datanode 1`
    /// @param heap the value of `-Xmx`
    /// @param http where the node serves `/health`
    record Program(
            String role, String name, String heap, Settings settings, Address http, Path log) {}

    private final Program program;
    private final ChildJvm jvm;
    private final Clock clock;
    private final Consumer<String> events;
    private volatile Process process;
    private boolean stopping; // guarded by this

    private ChildProcessNode(Program program, Clock clock, Consumer<String> events) {
        this.program = program;
        this.clock = clock;
        this.events = events;
        this.jvm = jvm(program);
        this.process = jvm.start();
    }

    /// @param events receives a line when the process dies and when it is restarted
    static ChildProcessNode start(Program program, Clock clock, Consumer<String> events) {
        var node = new ChildProcessNode(program, clock, events);
        Threads.virtual("supervise-" + program.name(), node::supervise);
        return node;
    }

    private static ChildJvm jvm(Program program) {
        // A heap that grows does so by full collections. Memory that is never used costs nothing.
        var flags =
                new ArrayList<>(
                        List.of(
                                "-Xmx" + program.heap(),
                                "--add-opens=java.base/java.nio=ALL-UNNAMED"));
        flags.addAll(
                program.role().equals("metasrv")
                        ? List.of("-Xms" + program.heap(), "-Xmn40m", "-XX:TieredStopAtLevel=1")
                        : List.of("-Xms192m", "-XX:NewSize=64m"));
        var arguments = new ArrayList<String>();
        arguments.addAll(List.of("terrane.cli.Terrane", program.role(), "--with-parent"));
        for (var setting : program.settings().asFlags()) {
            arguments.addAll(List.of("--set", setting));
        }
        return new ChildJvm(
                "terrane", flags, arguments, program.settings().secretVariables(), program.log());
    }

    private void supervise() {
        try {
            while (true) {
                int status = process.waitFor();
                if (isStopping()) {
                    return;
                }
                events.accept(
                        "%s ended with status %d and is restarted in %d s; log: %s"
                                .formatted(
                                        program.name(),
                                        status,
                                        RESTART_DELAY.toSeconds(),
                                        program.log()));
                clock.sleep(RESTART_DELAY);
                restart();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    private synchronized void restart() {
        if (!stopping) {
            process = jvm.start();
            events.accept("%s is started again, %s".formatted(program.name(), note()));
        }
    }

    /// Blocks until the node serves.
    ///
    /// @throws TerraneException.Unavailable if its process ends, or takes too long
    void awaitReady() throws InterruptedException {
        long deadline = clock.nanosAfter(READY_TIMEOUT);
        try (var health = new Health(program.http())) {
            while (!health.isServing()) {
                if (!process.isAlive()) {
                    throw notReady("%s ended while it started; see its log: %s");
                }
                if (clock.passed(deadline)) {
                    throw notReady("%s does not serve after two minutes; see its log: %s");
                }
                clock.sleep(CHECK_INTERVAL);
            }
        }
    }

    private TerraneException.Unavailable notReady(String format) {
        return TerraneException.unavailable(
                ErrorCode.NOT_READY, format, program.name(), program.log());
    }

    @Override
    public String note() {
        return "pid " + process.pid();
    }

    /// The processor time that the present process has used; empty if it has ended.
    Optional<Duration> cpuTime() {
        return process.info().totalCpuDuration();
    }

    /// Stops the process with `SIGSTOP`. It closes no connection, as if its machine had failed.
    void freeze() throws InterruptedException {
        try {
            var kill = new ProcessBuilder("/bin/sh", "-c", "kill -STOP " + process.pid()).start();
            Invariant.check(kill.waitFor() == 0, "cannot freeze %s", program.name());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void kill() {
        stopping = true;
        process.destroyForcibly();
    }

    @Override
    public void close() {
        Process last;
        synchronized (this) {
            stopping = true;
            last = process;
        }
        ChildJvm.end(last, clock, STOP_TIMEOUT);
    }
}
