package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/// Runs each file of `resources/cases` in a database of its own.
@ExtendWith(CaseCluster.Shared.class)
class CasesTest {
    private static final Path FOLDER = Path.of("src/test/resources/cases");

    /// Each has a database of its own. One at a time would leave a processor idle.
    private static final int FILES_AT_ONCE = 3;

    @TestFactory
    Stream<DynamicTest> everyCaseGivesWhatItExpects(CaseCluster cluster) throws IOException {
        var shown = System.getProperty("terrane.cases.show", "");
        if (!shown.isEmpty()) {
            return Stream.of(shown.split(",", -1))
                    .map(file -> dynamicTest(file, () -> show(cluster, Path.of(file))));
        }
        var wanted = System.getProperty("terrane.cases", "");
        var files = new ArrayList<Path>();
        for (var name : wanted.split(",", -1)) {
            files.addAll(find(name));
        }
        var threads = Executors.newFixedThreadPool(FILES_AT_ONCE);
        var tests = new ArrayList<DynamicTest>();
        for (var file : files) {
            var checked =
                    threads.submit(() -> {
                        check(cluster, file);
                        return file;
                    });
            tests.add(dynamicTest(name(file), () -> await(checked)));
        }
        threads.shutdown();
        return tests.stream();
    }

    private static void await(Future<Path> checked) throws Throwable {
        try {
            checked.get();
        } catch (ExecutionException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }

    /// @param name the beginning of a file's name, or a path
    private static List<Path> find(String name) throws IOException {
        if (name.contains("/")) {
            return List.of(Path.of(name));
        }
        try (var all = Files.list(FOLDER)) {
            var found = all.filter(file -> name(file).startsWith(name)).sorted().toList();
            assertThat(found).as("files of %s that begin with %s", FOLDER, name).isNotEmpty();
            return found;
        }
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    private static String database(Path file) {
        return name(file).replaceFirst("\\.\\w+$", "").replaceAll("\\W", "_");
    }

    private static void check(CaseCluster cluster, Path file)
            throws IOException, InterruptedException {
        var reports = new ArrayList<String>();
        var cases = Case.parse(name(file), Files.readAllLines(file));
        try (var session = cluster.open(database(file))) {
            var runner = new CaseRunner(cluster, session);
            for (var each : cases) {
                var failures = runner.check(each);
                if (!failures.isEmpty()) {
                    reports.add(
                            "%s:%d: %s;\n%s\n%s"
                                    .formatted(
                                            name(file),
                                            each.line(),
                                            each.command(),
                                            String.join("\n", each.expectations()),
                                            String.join("\n", failures)));
                }
            }
        }
        if (!reports.isEmpty()) {
            throw new AssertionError(
                    "%d of %d cases failed\n\n%s\n"
                            .formatted(reports.size(), cases.size(), String.join("\n\n", reports)));
        }
    }

    private static void show(CaseCluster cluster, Path file)
            throws IOException, InterruptedException {
        try (var session = cluster.open(database(file))) {
            var runner = new CaseRunner(cluster, session);
            for (var each : Case.parse(name(file), Files.readAllLines(file))) {
                System.out.println(runner.show(each));
            }
        }
    }
}
