package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;

/// What COPY FROM writes to a table. `FileReadingTest` has the forms of files.
@ExtendWith(CaseCluster.Shared.class)
class CopyFromTest {
    private static final String TABLE =
            "CREATE TABLE t (ts TIMESTAMP(3) TIME INDEX, host STRING PRIMARY KEY, n BIGINT, ok"
                + " BOOLEAN, note STRING) PARTITION ON COLUMNS (host) (host < 'b', host >= 'b')";

    private static void write(CaseCluster cluster, String name, String text) throws IOException {
        var file = cluster.copyFolder().resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    @Test
    void folderIsWrittenOnlyIfAllItsFilesAreGood(CaseCluster cluster) throws Exception {
        write(cluster, "from/host=a/0.csv", "ts;n;note\n1;1;\n2;2;\n");
        write(cluster, "from/host=b/0.jsonl", "{\"ts\":1,\"n\":3.0,\"rack\":7}");
        write(cluster, "from/host=c/0.csv", "ts,n\n1,4\n2,4.5\n");
        write(cluster, "from/_SUCCESS", "done");
        try (var session = cluster.open("copy_from")) {
            session.execute(TABLE);
            assertThat(session.run("COPY t FROM 'from/'").error().orElseThrow())
                    .contains("'from/host=c/0.csv', line 3, column 'n'");
            assertThat(session.run("SELECT * FROM t").rows()).isEmpty();
            assertThat(session.run("COPY t FROM 'from/' LIMIT 3").affected()).hasValue(3);
            assertThat(session.run("COPY t FROM 'from/' (SKIP_BAD_RECORDS)").affected())
                    .hasValue(4);
            assertThat(session.run("SELECT host, n, note FROM t ORDER BY n").rows())
                    .containsExactly(
                            "| a | 1 | NULL |",
                            "| a | 2 | NULL |",
                            "| b | 3 | NULL |",
                            "| c | 4 | NULL |");
        }
    }

    @Test
    void insertOfAQueryLosesNoFraction(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("insert_fraction")) {
            session.execute(TABLE);
            assertThat(
                            session.run("INSERT INTO t (ts, n) SELECT 1, 1.7::DOUBLE")
                                    .error()
                                    .orElseThrow())
                    .contains("round()");
            assertThat(session.run("INSERT INTO t (ts, ok) SELECT 1, 7").error()).isPresent();
            session.execute("INSERT INTO t (ts, n, ok) SELECT 1, 3::DOUBLE, 1");
            assertThat(session.run("SELECT n, ok FROM t").rows()).containsExactly("| 3 | true |");
        }
    }
}
