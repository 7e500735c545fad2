package terrane.fuzz;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One search by Jazzer, in its own JVM, because Jazzer's agent instruments every class there.
///
/// The seed is fixed, so that a build that passed passes again. How far a search gets still depends
/// on the machine.
final class JazzerRun {
    /// An input that takes longer counts as a hang; the slowest take a few milliseconds.
    private static final int INPUT_SECONDS_MAX = 5;

    /// Long enough for every loop to repeat often, and short enough for thousands of inputs a
    /// second.
    private static final int INPUT_BYTES_MAX = 16 << 10;

    private static final boolean LONG = Boolean.getBoolean("terrane.soak");

    private static final Pattern DONE = Pattern.compile("Done (\\d+) runs");

    private final Path folder;
    private final List<String> command = new ArrayList<>();

    /// @param folder for the log, new inputs and findings; is emptied first
    JazzerRun(Path folder) {
        this.folder = folder;
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        if (!LONG) {
            // A short search ends before the optimizing compiler pays off.
            command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        }
        command.addAll(
                List.of(
                        "-Xmx512m",
                        "-Dterrane.root=" + FuzzInputs.root(),
                        "-XX:+EnableDynamicAgentLoading",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path")));
    }

    /// The result of a search.
    ///
    /// @param runs number of inputs; 0 if the search did not finish
    /// @param findings inputs that failed a check
    /// @param corpus inputs that reached new code
    record Result(int exitCode, long runs, List<Path> findings, List<Path> corpus, String log) {}

    /// @param limit of libFuzzer: `-runs=` or `-max_total_time=`
    static Result of(FuzzTarget target, Path folder, String limit) throws Exception {
        var run = new JazzerRun(folder);
        run.command.add("-D" + EntryPoint.PROPERTY + "=" + target);
        return run.search(EntryPoint.class, List.of(FuzzInputs.folder(target).toString()), limit);
    }

    /// Searches all targets in one JVM. The first byte of each input names its target.
    ///
    /// @param inputs an empty folder, for such copies of the saved inputs
    static Result ofAll(Path folder, Path inputs, String limit) throws Exception {
        for (var target : FuzzTarget.values()) {
            for (var input : FuzzInputs.of(target)) {
                Files.write(
                        inputs.resolve(target.folder() + "-" + input.getFileName()),
                        EntryPoint.withTarget(target, Files.readAllBytes(input)));
            }
        }
        return new JazzerRun(folder).search(EntryPoint.class, List.of(inputs.toString()), limit);
    }

    static Result of(Class<?> entry, Path folder, String limit) throws Exception {
        return new JazzerRun(folder).search(entry, List.of(), limit);
    }

    private Result search(Class<?> entry, List<String> inputs, String limit)
            throws IOException, InterruptedException {
        empty();
        command.addAll(
                List.of(
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + entry.getName(),
                        "--instrumentation_includes=terrane.**",
                        // To put its detectors into the libraries too takes the agent a minute.
                        "--custom_hook_includes=" + (LONG ? "**" : "terrane.**"),
                        // For each class that is loaded already, it searches the class path.
                        "--custom_hook_excludes=java.**:jdk.**:sun.**:com.sun.**:org.junit.**",
                        "--reproducer_path=" + folder,
                        "-artifact_prefix=" + folder + "/finding-",
                        "-seed=1",
                        "-timeout=" + INPUT_SECONDS_MAX,
                        "-max_len=" + INPUT_BYTES_MAX,
                        limit,
                        folder.resolve("corpus").toString()));
        command.addAll(inputs);
        var log = folder.resolve("log.txt");
        var process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            int exitCode = process.waitFor();
            var output = Files.readString(log, StandardCharsets.ISO_8859_1);
            var findings = files(folder).stream().filter(JazzerRun::isFinding).toList();
            return new Result(
                    exitCode, runs(output), findings, files(folder.resolve("corpus")), output);
        } finally {
            process.destroyForcibly();
        }
    }

    private void empty() throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> all = Files.walk(folder)) {
                for (var path : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
        Files.createDirectories(folder.resolve("corpus"));
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static boolean isFinding(Path file) {
        return file.getFileName().toString().startsWith("finding-");
    }

    private static long runs(String output) {
        var done = DONE.matcher(output);
        return done.find() ? Long.parseLong(done.group(1)) : 0;
    }
}
