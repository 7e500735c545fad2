package terrane.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;

import terrane.e2e.cluster.TestCluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// An earlier release, and what `testing/releases` keeps of it.
///
/// @param format the format level of what it stored
public record Release(int format, String commit) {
    /// Oldest first.
    public static final List<Release> ALL =
            List.of(
                    new Release(1, "d82b49eb"),
                    new Release(2, "d6dcdb08"),
                    new Release(3, "8dfb49db"),
                    new Release(5, "2958507a"),
                    new Release(7, "de933d69"),
                    new Release(8, "7329bc9e"),
                    new Release(9, "67f2fbc5"),
                    new Release(10, "cd5e7e46"),
                    new Release(11, "2dee01dd"),
                    new Release(12, "7d1544c3"),
                    new Release(13, "905f2171"),
                    new Release(14, "d4451831"),
                    new Release(15, "1d03e529"),
                    new Release(16, "73b2dc34"),
                    new Release(17, "cdb3c7b2"),
                    new Release(18, "c4a94399"),
                    new Release(19, "bbbfee93"),
                    new Release(20, "df2b7b52"),
                    new Release(21, "d27038f2"));

    private static final Path ROOT = Path.of(System.getProperty("terrane.root", "../.."));

    public static Release of(int format) {
        return ALL.stream().filter(release -> release.format() == format).findFirst().orElseThrow();
    }

    /// Returns a file beside the archive of its data folder.
    public Path file(String name) {
        return ROOT.resolve("testing/releases/" + format).resolve(name).toAbsolutePath();
    }

    /// Returns a file with its recorded interfaces.
    public Path interfaces(String name) {
        return ROOT.resolve("testing/releases/interfaces/" + format).resolve(name);
    }

    /// Returns a new copy of the data folder that this release has written.
    ///
    /// @param name name of the folder below the build's that gets the copy
    public Path unpack(String name) throws IOException, InterruptedException {
        var data = Files.createDirectory(TestCluster.emptyFolder(name).resolve("data"));
        var archive = file("data.tar.gz").toString();
        run(data, data.resolveSibling("tar.log"), "tar", "--no-same-owner", "-xzf", archive);
        return data;
    }

    /// Returns the class path of this release's program. The first call builds it from the history
    /// of this repository, which takes minutes, unless the system property `terrane.release.COMMIT`
    /// names a checkout that is built.
    public String classPath() throws IOException, InterruptedException {
        var given = System.getProperty("terrane.release." + commit);
        var target = (given == null ? build() : Path.of(given)).resolve("cli/target");
        var jar = target.resolve("terrane-cli.jar");
        assertThat(jar).as("run bin/terrane --version in that checkout to build it").exists();
        return jar + File.pathSeparator + target.resolve("lib/*");
    }

    private Path build() throws IOException, InterruptedException {
        var name = "release-" + commit;
        var checkout = Path.of("target", "e2e", name).toAbsolutePath();
        if (Files.exists(checkout.resolve("cli/target/built"))) {
            return checkout;
        }
        var log = TestCluster.emptyFolder(name).resolve("build.log");
        var sources = checkout.resolve("sources.tar").toString();
        System.err.printf("building %s from the history in git, see %s%n", commit, log);
        run(ROOT, log, "git", "archive", "--output", sources, commit);
        run(checkout, log, "tar", "-xf", sources);
        run(checkout, log, checkout.resolve("bin/terrane").toString(), "--version");
        return checkout;
    }

    private static void run(Path folder, Path log, String... command)
            throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().put("JAVA25_HOME", System.getProperty("java.home"));
        var process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        assertThat(process.waitFor())
                .as("%s: %s", List.of(command), Files.readString(log))
                .isZero();
    }

    @Override
    public String toString() {
        return commit;
    }
}
