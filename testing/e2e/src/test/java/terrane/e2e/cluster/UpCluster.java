package terrane.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import terrane.cli.local.ClusterShape;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A cluster started by `terrane up --processes`: three metasrvs, three datanodes, a frontend and a
/// broker. Its output names the process of each metasrv.
public final class UpCluster implements AutoCloseable {
    public static final int DATANODES = 3;
    private static final int METASRVS = 3;

    private static final String HOST = "127.0.0.1";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(60);

    /// `metasrv 0 http://… pid 7` at the start, and `metasrv 0 is started again, pid 8`.
    private static final Pattern METASRV = Pattern.compile("metasrv (\\d) .*pid (\\d+)");

    private final Path output;
    private final int offset;
    private final Process up;
    private final Map<Integer, Long> killed = new HashMap<>();

    private UpCluster(Path output, int offset, Process up) {
        this.output = output;
        this.offset = offset;
        this.up = up;
    }

    /// Starts the cluster on an empty folder, and waits until it is ready.
    public static UpCluster start(String name) throws IOException {
        var folder = TestCluster.emptyFolder(name);
        int offset = freeOffset();
        var output = folder.resolve("up.log");
        var command = JvmCommand.of();
        command.addAll(List.of("up", "--processes", "--with-parent"));
        command.addAll(List.of("--data", folder.resolve("data").toString()));
        command.addAll(List.of("--port-offset", Integer.toString(offset)));
        var up =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        awaitReady(up, output, START_TIMEOUT);
        return new UpCluster(output, offset, up);
    }

    /// Waits until `terrane up` says that it is ready.
    static void awaitReady(Process up, Path output, Duration timeout) {
        await("terrane up is ready, see " + output)
                .atMost(timeout)
                .until(() -> {
                    assertThat(up.isAlive()).as("%s", Files.readString(output)).isTrue();
                    return Files.readAllLines(output).contains("ready");
                });
    }

    /// Finds an offset to the documented ports at which all of them are free.
    static int freeOffset() {
        int first = (int) (ProcessHandle.current().pid() % 200);
        return IntStream.range(first, first + 200)
                .map(i -> 1_000 + i % 200 * 100)
                .filter(offset -> new ClusterShape(1, 1, offset).canBrowsersOpenConsole())
                .filter(UpCluster::free)
                .findFirst()
                .orElseThrow();
    }

    static boolean free(int offset) {
        return IntStream.of(3001, 4000, 4001, 4002, 4003, 4101, 4111, 4121, 9192, 9193)
                .allMatch(port -> Ports.isFree(port + offset));
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(output);
    }

    /// Returns `host:port` of the metasrv's admin API.
    public String metasrv(int id) {
        return HOST + ":" + (3002 + 10 * id + offset);
    }

    /// Returns `host:port` of the frontend.
    public String frontend() {
        return HOST + ":" + (4000 + offset);
    }

    /// Returns `host:port` at which other roles reach the datanode.
    public String datanode(int peer) {
        return HOST + ":" + (4101 + 10 * peer + offset);
    }

    /// Runs statements that must succeed.
    public void sql(String sql) throws IOException, InterruptedException {
        try (var calls = new HttpCalls(START_TIMEOUT)) {
            var answer = calls.sql(frontend(), sql, Map.of());
            assertThat(answer.status()).as("%s: %s", sql, answer.body()).isEqualTo(200);
        }
    }

    /// Kills a metasrv (`kill -9`); `terrane up` restarts it after a while.
    public void kill(int id) throws IOException, InterruptedException {
        long pid = pid(id);
        killed.put(id, pid);
        signal("KILL", pid);
    }

    /// Waits until a killed metasrv has a new process.
    public void awaitStartedAgain(int id) {
        var before = killed.get(id);
        await("metasrv " + id + " is started again")
                .atMost(START_TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> before != null && pid(id) != before);
    }

    public void pause(int id) throws IOException, InterruptedException {
        signal("STOP", pid(id));
    }

    public void resume(int id) throws IOException, InterruptedException {
        signal("CONT", pid(id));
    }

    private void resumeIfThere(int id) throws IOException, InterruptedException {
        if (ProcessHandle.of(pid(id)).isPresent()) {
            resume(id);
        }
    }

    private long pid(int id) throws IOException {
        return lines().stream()
                .map(METASRV::matcher)
                .filter(Matcher::find)
                .filter(found -> found.group(1).equals(Integer.toString(id)))
                .map(found -> Long.parseLong(found.group(2)))
                .reduce((_, last) -> last)
                .orElseThrow();
    }

    private static void signal(String signal, long pid) throws IOException, InterruptedException {
        var kill = new ProcessBuilder("kill", "-" + signal, Long.toString(pid)).start();
        assertThat(kill.waitFor()).as("kill -%s %d", signal, pid).isZero();
    }

    /// Shuts the cluster down, also if processes are stopped.
    @Override
    public void close() throws IOException {
        try {
            for (int id = 0; id < METASRVS; id++) {
                resumeIfThere(id);
            }
            up.destroy();
            boolean ended = up.waitFor(END_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(ended).as("terrane up ends in order, see %s", output).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            up.destroyForcibly();
        }
    }
}
