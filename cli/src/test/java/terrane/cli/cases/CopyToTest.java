package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.query.text.TextInput;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HexFormat;
import java.util.List;

/// What the files of COPY TO and COPY DATABASE look like to other programs.
@ExtendWith(CaseCluster.Shared.class)
class CopyToTest {
    private static final String VALUES =
            """
            (SELECT '' AS e, NULL::INT AS n, '=a,"b"' AS "-s", -1.5::DOUBLE AS v, 'nan'::FLOAT AS f,
              1.50 AS d, X'61ff' AS b, TIMESTAMP '2026-03-04 10:00:00.25' AS ts)
            """;

    private static String written(
            CaseCluster cluster, CaseSession session, String source, String file, String options)
            throws IOException, InterruptedException {
        session.execute("COPY %s TO '%s' %s".formatted(source, file, options));
        return TextInput.read(cluster.copyFolder().resolve(file));
    }

    private static void assertRefused(CaseSession session, String sql, String message)
            throws IOException, InterruptedException {
        assertThat(session.run(sql).error().orElse("no error")).contains(message);
    }

    @Test
    void nameAndOptionsDecideTheText(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("copy_to")) {
            assertThat(written(cluster, session, VALUES, "to.csv.gz", ""))
                    .isEqualTo(
                            """
                            e,n,-s,v,f,d,b,ts
                            "",,"=a,""b\""",-1.5,nan,1.50,a\\xFF,2026-03-04 10:00:00.25
                            """);
            assertThat(Files.readAllBytes(cluster.copyFolder().resolve("to.csv.gz")))
                    .startsWith(HexFormat.of().parseHex("1f8b"));
            assertThat(
                            written(
                                    cluster,
                                    session,
                                    VALUES,
                                    "to.txt",
                                    "(FORMAT csv, DELIMITER ';', DECIMAL_SEPARATOR ',', NULL '?',"
                                            + " SPREADSHEET true, TIME_ZONE 'Europe/Paris',"
                                            + " TIMESTAMP_FORMAT '%-d.%m.%y %I:%M%.3f %p')"))
                    .isEqualTo(
                            """
                            e;n;'-s;v;f;d;b;ts
                            "";?;"'=a,""b\""";-1,5;nan;1,50;a\\xFF;4.03.26 11:00.250 AM
                            """);
            assertThat(written(cluster, session, VALUES, "to.jsonl", "WITH (TIME_UNIT = 's')"))
                    .isEqualTo(
                            """
                            {"e":"","n":null,"-s":"=a,\\"b\\"","v":-1.5,"f":NaN,"d":"1.50",\
                            "b":"a\\\\xFF","ts":1772618400.25}
                            """);
            var nested = "(SELECT [1, 2] AS a, {'x': 'y'} AS a, INTERVAL 1 DAY AS i, 1 AS n)";
            assertThat(written(cluster, session, nested, "to.tsv", ""))
                    .isEqualTo("a\ta_1\ti\tn\n[1, 2]\t{'x': y}\t1 day\t1\n");
            assertThat(written(cluster, session, nested, "to.json", ""))
                    .isEqualTo("{\"a\":[1,2],\"a_1\":{\"x\":\"y\"},\"i\":\"1 day\",\"n\":1}\n");
        }
    }

    @Test
    void refusedCopyLeavesTheFileAsItWas(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("copy_refused")) {
            session.execute("COPY (SELECT 1 AS a) TO 'kept.csv'");
            var copy = "COPY (SELECT '😀,' AS a) TO 'kept.csv' WITH ";
            assertRefused(session, copy + "(ENCODING = 'latin1')", "lacks a character of line 2");
            assertRefused(session, copy + "(QUOTE = '')", "needs quotes");
            assertRefused(session, copy + "(NULL = ',')", "NULL cannot contain");
            assertRefused(session, copy + "(DATE_FORMAT = '%Q')", "unknown part %Q");
            assertRefused(session, copy + "(START_TIME = '2026-01-01')", "WHERE");
            assertRefused(session, copy + "(FORMAT = 'parquet', TIME_UNIT = 's')", "TIME_UNIT");
            assertRefused(session, "COPY (SELECT 1) TO STDOUT", "PostgreSQL's port");
            assertThat(cluster.copyFolder().resolve("kept.csv")).hasContent("a\n1\n");
        }
    }

    @Test
    void databaseIsCopiedTableByTable(CaseCluster cluster) throws Exception {
        var tables =
                """
                CREATE TABLE "a/b:c" (ts TIMESTAMP TIME INDEX, v DOUBLE);
                CREATE TABLE empty LIKE "a/b:c";
                CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric
                  WITH (physical_metric_table = '');
                CREATE TABLE up (ts TIMESTAMP TIME INDEX, v DOUBLE, job STRING PRIMARY KEY)
                  ENGINE = metric WITH (on_physical_table = 'phy');
                CREATE VIEW seen AS SELECT * FROM up
                """;
        try (var from = cluster.open("copy_source");
                var to = cluster.open("copy_target")) {
            from.execute(tables);
            from.execute(
                    "INSERT INTO \"a/b:c\" VALUES (999, 1), (1000, 2), (2000, 3);"
                            + " INSERT INTO up (ts, v, job) VALUES (1999, 4, 'x')");
            from.execute(
                    "COPY DATABASE copy_source TO 'db/' WITH (FORMAT = 'csv', COMPRESSION_TYPE ="
                            + " 'zstd', PARALLELISM = 4, START_TIME = '1970-01-01 00:00:01',"
                            + " END_TIME = '1970-01-01 00:00:02')");
            assertThat(cluster.copyFolder().resolve("db").toFile().list())
                    .containsExactlyInAnyOrder("a=2Fb=3Ac.csv.zst", "empty.csv.zst", "up.csv.zst");
            var load = "COPY DATABASE copy_target FROM 'db/'";
            assertRefused(to, load, "has no table for a file");
            to.execute(tables);
            assertThat(to.run(load).affected()).hasValue(2);
            assertThat(to.run("SELECT v FROM \"a/b:c\" UNION ALL SELECT v FROM seen").rows())
                    .containsExactlyInAnyOrder(
                            Answer.row(List.of("2.0")), Answer.row(List.of("4.0")));
            from.execute("COPY DATABASE copy_source TO 'db/'");
            assertRefused(to, load, "a table has two files");
            assertThat(to.run(load + " WITH (FORMAT = 'parquet')").affected()).hasValue(4);
            assertRefused(to, "COPY DATABASE copy_target TO 'db'", "end its name with /");
        }
    }
}
