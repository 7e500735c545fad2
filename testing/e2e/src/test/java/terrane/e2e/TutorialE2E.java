package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Runs the commands of the tutorial and the README as they stand there, but for their ports.
/// `ManualTest` compares the results of their statements.
@ExtendWith(SharedCluster.class)
class TutorialE2E {
    private static final Path ROOT = Path.of(System.getProperty("terrane.root"));
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(sql|sh)\\n(.*?)^```");
    private static final String TERRANE = "bin/terrane ";

    @Test
    void everyStepOfTheTutorialSucceeds(TestCluster cluster) throws Exception {
        var frontend = cluster.frontendHttp();
        var output = new StringBuilder();
        try {
            for (var block :
                    BLOCK.matcher(Files.readString(ROOT.resolve("docs/tutorial.md")))
                            .results()
                            .toList()) {
                if (block.group(1).equals("sql")) {
                    output.append(
                            Cli.run(List.of("sql", "--frontend", frontend, "-e", block.group(2))));
                    continue;
                }
                for (var line : block.group(2).lines().toList()) {
                    output.append(
                            line.startsWith(TERRANE)
                                    ? terrane(line, "--frontend", frontend)
                                    : shell(line.replace("127.0.0.1:4000", frontend)));
                }
            }
        } finally {
            cluster.sql("DROP TABLE IF EXISTS cpu");
        }

        assertThat(output.toString())
                .as("curl reads the point that it has written")
                .contains("\"rows\":[[45.0]]")
                .as("the list of regions has the table")
                .containsPattern("cpu +\\| +\\d{13}")
                .doesNotContain("TRN-");
    }

    /// Starts a cluster of its own, and writes for twenty seconds.
    @Test
    @Tag("soak")
    void demoOfTheReadmeMovesARegion() throws Exception {
        var line =
                Files.readAllLines(ROOT.resolve("README.md")).stream()
                        .filter(each -> each.startsWith(TERRANE + "demo"))
                        .findFirst()
                        .orElseThrow();
        int offset = UpProcess.offset(TestCluster.emptyFolder("demo"));

        assertThat(terrane(line, "--port-offset", Integer.toString(offset)))
                .contains("moving region", "parents and children agree");
    }

    private static String terrane(String line, String... more) throws Exception {
        var command = line.substring(TERRANE.length()).replaceFirst(" +#.*", "");
        var words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of(more));
        return Cli.run(words);
    }

    private static String shell(String line) throws Exception {
        var process = new ProcessBuilder("sh", "-c", line).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", line, output).isZero();
        return output;
    }
}
