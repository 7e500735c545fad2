package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The analysis and DuckDB's binder are recursive, and a full native stack ends the process.
@ExtendWith(CaseCluster.Shared.class)
class DeepQueryTest {
    @Test
    void queriesUpToTheLimitsOfDepthRun(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("deep_query")) {
            session.execute("CREATE TABLE c0 (ts TIMESTAMP TIME INDEX, v INT)");
            session.execute("INSERT INTO c0 VALUES (1, 7)");
            String calls = "abs(".repeat(120) + "v" + ")".repeat(120);
            String chain =
                    IntStream.rangeClosed(1, 200)
                            .mapToObj(i -> "c%d AS (SELECT v FROM c%d)".formatted(i, i - 1))
                            .collect(Collectors.joining(", "));

            assertThat(session.run("SELECT " + calls + " / 2 AS x FROM c0").rows())
                    .containsExactly("| 3 |");
            assertThat(session.run("WITH " + chain + " SELECT v / 2 FROM c200").rows())
                    .containsExactly("| 3 |");
        }
    }
}
