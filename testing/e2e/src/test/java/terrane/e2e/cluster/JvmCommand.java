package terrane.e2e.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;

/// The beginning of every command that runs Terrane in a JVM of its own.
///
/// The tests start a few hundred JVMs, so the first use runs a cluster for a moment and has the JVM
/// keep its classes in an AOT cache.
final class JvmCommand {
    /// Options for a small JVM that starts quickly.
    private static final List<String> OPTIONS =
            List.of(
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:MetaspaceSize=128m",
                    "-XX:SweeperThreshold=100",
                    "--sun-misc-unsafe-memory-access=allow",
                    "--enable-native-access=ALL-UNNAMED",
                    "--add-opens=java.base/java.nio=ALL-UNNAMED");

    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration CACHE_TIMEOUT = Duration.ofMinutes(4);

    /// Without the folders, which hold the tests: a cache is possible for jars only.
    private static final String JARS =
            Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                    .filter(entry -> entry.endsWith(".jar"))
                    .collect(Collectors.joining(File.pathSeparator));

    private static final boolean HAS_JARS = JARS.contains("terrane-cli");

    private static final Path FOLDER = Path.of("target", "e2e", "aot-cache").toAbsolutePath();
    private static final Path TRAINING_JAR = FOLDER.resolve("training.jar");

    /// A cache fits only the class path that it was made with.
    private static final String CLASS_PATH =
            HAS_JARS
                    ? JARS + File.pathSeparator + TRAINING_JAR
                    : System.getProperty("java.class.path");

    /// Empty if there is no cache.
    private static final List<String> CACHE = HAS_JARS ? cache() : List.of();

    private JvmCommand() {}

    /// @param options more options of the JVM
    static List<String> of(String... options) {
        return command(CACHE, options);
    }

    /// The same for the program of an earlier release.
    static List<String> ofRelease(String classPath, String... options) {
        return command(classPath, List.of(), options);
    }

    private static List<String> command(List<String> cache, String... options) {
        return command(CLASS_PATH, cache, options);
    }

    private static List<String> command(String classPath, List<String> cache, String... options) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OPTIONS);
        command.addAll(cache);
        command.addAll(List.of(options));
        command.add("-cp");
        command.add(classPath);
        command.add("terrane.cli.Terrane");
        return command;
    }

    private static List<String> cache() {
        try {
            var folder = TestCluster.emptyFolder(FOLDER.getFileName().toString());
            writeTrainingJar();
            var file = folder.resolve("classes.aot");
            train(folder, file);
            return Files.exists(file)
                    ? List.of("-XX:AOTCache=" + file, "-Xlog:aot*=off")
                    : List.of();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private static void writeTrainingJar() throws IOException {
        var name = CacheTraining.class.getName().replace('.', '/') + ".class";
        try (var jar = new JarOutputStream(Files.newOutputStream(TRAINING_JAR));
                var bytes =
                        Objects.requireNonNull(JvmCommand.class.getResourceAsStream("/" + name))) {
            jar.putNextEntry(new JarEntry(name));
            bytes.transferTo(jar);
        }
    }

    /// Starts a whole cluster in one process, uses it once, and ends it in order.
    private static void train(Path folder, Path file) throws IOException, InterruptedException {
        int offset = UpCluster.freeOffset();
        // With profiles, each process would begin by compiling the methods of all roles.
        var noProfiles = List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTRecordTraining");
        var command = command(noProfiles, "-Xmx1g", "-XX:AOTCacheOutput=" + file);
        command.set(command.size() - 1, CacheTraining.class.getName());
        command.add(folder.resolve("broker").toString());
        Ports.free(2).forEach(port -> command.add(port.toString()));
        command.addAll(List.of("up", "--with-parent", "--data", folder.resolve("data").toString()));
        command.addAll(List.of("--port-offset", Integer.toString(offset)));
        var log = folder.resolve("up.log");
        var up =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try (var calls = new HttpCalls(READY_TIMEOUT)) {
            UpCluster.awaitReady(up, log, READY_TIMEOUT);
            var frontend = "127.0.0.1:" + (4000 + offset);
            calls.post("http://" + frontend + "/api/v2/write", "aot,host=a x=1,y=2i", Map.of());
            calls.sql(frontend, "SELECT host, count(*) FROM aot GROUP BY host", Map.of());
            up.destroy();
            var _ = up.waitFor(CACHE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            up.destroyForcibly();
        }
    }
}
