package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A result that has begun to leave stays whole when regions move, split and merge.
@ExtendWith(CaseCluster.Shared.class)
class StreamedRowsTest {
    private static final int ROWS = 4_000;

    /// A megabyte in each region. No buffer holds so many that the last regions would be asked
    /// before the client reads on.
    private static final String TABLE =
            """
            CREATE TABLE t (n INT PRIMARY KEY, ts TIMESTAMP TIME INDEX, filling STRING)
            PARTITION BY HASH (n) PARTITIONS 40;
            INSERT INTO t SELECT i, 0, repeat('x', 10000) FROM range(4000) r(i)
            """;

    private static BufferedReader begin(CaseSession session, String query) throws Exception {
        assertThat(session.run("EXPLAIN " + query).rows().getFirst()).contains("ROWS:");
        var reply =
                session.post(
                        "/v1/sql?format=csv",
                        "application/x-www-form-urlencoded",
                        ("sql=" + CaseSession.encode(query)).getBytes(UTF_8),
                        HttpResponse.BodyHandlers.ofInputStream());
        return new BufferedReader(new InputStreamReader(reply.body(), UTF_8));
    }

    private static void move(CaseSession session, int number) throws Exception {
        var leader =
                ("SELECT region_id, peer_id FROM information_schema.region_peers WHERE table_schema"
                                + " = '%s' AND is_leader = 'Yes' AND region_id %% 4294967296 = %d")
                        .formatted(session.database(), number);
        var cells = List.of(session.run(leader).rows().getFirst().split(" ?\\| ?", -1));
        int from = Integer.parseInt(cells.get(2));
        session.execute("ADMIN migrate_region(%s, %d, %d)".formatted(cells.get(1), from, 3 - from));
        DeleteSeriesTest.awaitRow(session, leader, "| %s | %d |".formatted(cells.get(1), 3 - from));
    }

    private static Stream<Integer> numbers(BufferedReader lines) {
        return lines.lines().map(line -> Integer.valueOf(line.substring(0, line.indexOf(','))));
    }

    @Test
    void aStatementDoesNotReadTheRowsThatItWrites(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("streamed_insert")) {
            session.execute(
                    """
                    CREATE TABLE t (a INT PRIMARY KEY, b INT, ts TIMESTAMP TIME INDEX)
                    PARTITION BY HASH (a) PARTITIONS 24 WITH (append_mode = 'true');
                    INSERT INTO t SELECT i % 1000, i % 997, i FROM range(200000) r(i);
                    INSERT INTO t (b, a, ts) SELECT a, b, ts FROM t
                    """);
            assertThat(session.runOnce("SELECT count(*) FROM t").rows())
                    .containsExactly("| 400000 |");
        }
    }

    @Test
    void regionsThatWereNotAskedYetAreFollowed(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("streamed_rows")) {
            session.execute(TABLE);
            // Datanodes write the text of the first, and the frontend that of the second.
            try (var all = begin(session, "SELECT n, filling FROM t");
                    var limited = begin(session, "SELECT n, filling FROM t LIMIT 10000")) {
                move(session, 36);
                session.execute("ADMIN merge_regions('t/37', 't/38') WITH (wait = true)");
                session.execute("ADMIN split_region('t/39') WITH (wait = true)");

                var expected = IntStream.range(0, ROWS).boxed().toList();
                assertThat(numbers(all).sorted()).isEqualTo(expected);
                assertThat(numbers(limited).sorted()).isEqualTo(expected);
            }
        }
    }
}
