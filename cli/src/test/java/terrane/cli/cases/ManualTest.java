package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Runs the `sql` blocks of the manual's pages as they stand there, each page in a database of its
/// own. A table right below a block is the result of its last statement.
@ExtendWith(CaseCluster.Shared.class)
class ManualTest {
    private enum Place {
        PROSE,
        STATEMENTS,
        BELOW_STATEMENTS,
        RESULT
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "docs/tutorial.md",
                "docs/data-model.md",
                "docs/operating/partitioning.md"
            })
    void statementsGiveWhatThePageShows(String page, CaseCluster cluster)
            throws IOException, InterruptedException {
        var cases = Case.parse(page, asCases(Files.readAllLines(Path.of("..", page))));
        assertThat(cases).isNotEmpty();
        try (var session = cluster.open(database(page))) {
            var runner = new CaseRunner(cluster, session);
            for (var each : cases) {
                assertThat(runner.check(each)).as("%s: %s", page, each.command()).isEmpty();
            }
        }
    }

    private static String database(String page) {
        return "manual_" + page.toLowerCase(Locale.ROOT).replaceAll("\\W", "_");
    }

    private static List<String> asCases(List<String> page) {
        var lines = new ArrayList<String>();
        var place = Place.PROSE;
        for (var line : page) {
            if (line.equals("```sql")) {
                place = Place.STATEMENTS;
                lines.add("");
            } else if (place == Place.STATEMENTS && line.equals("```")) {
                place = Place.BELOW_STATEMENTS;
            } else if (place == Place.STATEMENTS) {
                lines.add(line);
            } else if (place == Place.BELOW_STATEMENTS && line.startsWith("| ")) {
                place = Place.RESULT;
                lines.add("columns: " + line.substring(2, line.length() - 2));
            } else if (place == Place.RESULT && line.startsWith("| ")) {
                if (!line.startsWith("| ---")) {
                    lines.add(line);
                }
            } else if (place == Place.RESULT || !line.isEmpty()) {
                place = Place.PROSE;
            }
        }
        return lines;
    }
}
