package terrane.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class LintTest {
    private static void writeProject(Path root, String scope, String method) throws IOException {
        Files.writeString(root.resolve("pom.xml"), "<module>one</module>");
        var target = Files.createDirectories(root.resolve("one/target"));
        Files.writeString(target.resolve("classpath.txt"), System.getProperty("java.class.path"));
        var folder = Files.createDirectories(root.resolve("one/src/" + scope + "/java/one"));
        Files.writeString(
                folder.resolve("Sample.java"),
                "package one; @org.jspecify.annotations.NullMarked class Sample { %s }"
                        .formatted(method));
    }

    /// A finding of NullAway, a warning of Error Prone, and a warning of javac.
    @ParameterizedTest
    @CsvSource({
        "main, Object get() { return null; }, Object get() { return this; }",
        "test, private void run() {}, void run() {}",
        "main, int get(int i) { return (int) i; }, int get(int i) { return i; }"
    })
    void aFindingFailsUntilItIsMended(String scope, String bad, String good, @TempDir Path root)
            throws Exception {
        writeProject(root, scope, bad);
        assertThat(Lint.isClean(root, List.of(root))).isFalse();
        writeProject(root, scope, good);
        assertThat(Lint.isClean(root, List.of(root))).isTrue();
    }

    @Test
    void aRunWithoutSourcesFails(@TempDir Path root) throws Exception {
        writeProject(root, "main", "");
        assertThat(Lint.isClean(root, List.of(root.resolve("two")))).isFalse();
    }
}
