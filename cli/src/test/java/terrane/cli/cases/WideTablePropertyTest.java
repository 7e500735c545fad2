package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.cli.bench.query.WideBench;
import terrane.core.time.SystemClock;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A table of hundreds of fields, most of them sparse, has the rows of a model: in memory, in files
/// and in both. Its other answers are DuckDB's.
@ExtendWith(CaseCluster.Shared.class)
class WideTablePropertyTest {
    private static final int FIELDS = 240;
    private static final int HOSTS = 5;

    /// A field has the type of its number modulo 4.
    private static final List<String> TYPES = List.of("DOUBLE", "BIGINT", "STRING", "BOOLEAN");

    private static final List<String> QUERIES =
            List.of(
                    "SELECT h, count($d), sum($d), min($d), max($n), avg($n), arg_max($n, ts) FROM"
                            + " t GROUP BY h",
                    "SELECT date_bin('100 milliseconds', ts), sum($d), min($n), count($s) FROM t"
                            + " GROUP BY 1",
                    "SELECT count(*), sum($n * 2), max(-$d) FROM t WHERE NOT $d > 20 OR $n BETWEEN"
                            + " 5 AND 60 OR $b",
                    "SELECT upper(h), sum($d), min($d), max($n), sum($n), count($b) FROM t GROUP BY"
                            + " 1",
                    "SELECT $s, count(*), median($d) FROM t WHERE $s LIKE 'v1%' OR $n IS NOT NULL"
                            + " GROUP BY 1",
                    "SELECT h, ts, $d, $s, $b FROM t WHERE $n <> 7",
                    "SELECT sum(x) FROM (SELECT lag($n IGNORE NULLS) OVER (PARTITION BY h ORDER BY"
                            + " ts) x FROM t)");

    private final Dice dice = new Dice();

    /// By the time times [#HOSTS] plus the host: the fields as CSV has them.
    private final TreeMap<Integer, String[]> model = new TreeMap<>();

    private int nextKey;

    @ParameterizedTest
    @ValueSource(strings = {"last_row", "last_non_null"})
    void rowsAreThoseOfTheModel(String mode, CaseCluster cluster) throws Exception {
        boolean fillsNulls = mode.equals("last_non_null");
        try (var session = cluster.open("wide_" + mode)) {
            session.execute(
                    ("CREATE TABLE t (h STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, %s) %s"
                                    + " WITH (merge_mode = '%s')")
                            .formatted(
                                    IntStream.range(0, FIELDS)
                                            .mapToObj(i -> "f" + i + " " + TYPES.get(i % 4))
                                            .collect(Collectors.joining(", ")),
                                    fillsNulls ? "" : "PARTITION BY HASH (h) PARTITIONS 2",
                                    mode));
            for (int round = 0; round < Dice.rounds(2); round++) {
                for (int request = 0; request < 10; request++) {
                    write(
                            session,
                            request == 9 ? 2_500 : 1 << dice.below(9),
                            round > 0,
                            fillsNulls);
                }
                if (round > 0) {
                    int time = dice.below(nextKey / HOSTS);
                    session.execute(
                            "DELETE FROM t WHERE ts >= %d AND ts < %d".formatted(time, time + 30));
                    model.subMap(time * HOSTS, (time + 30) * HOSTS).clear();
                }
                check(session);
                session.execute("ADMIN flush_table('t')");
            }
            session.execute("ADMIN compact_table('t')");
            check(session);
        }
    }

    private void write(CaseSession session, int rows, boolean hasLateRows, boolean fillsNulls)
            throws Exception {
        var lines = new StringBuilder();
        for (int i = 0; i < rows; i++) {
            int key =
                    hasLateRows && dice.below(3) == 0
                            ? nextKey - 1 - dice.below(1 + dice.below(nextKey))
                            : nextKey++;
            if (!fillsNulls || !model.containsKey(key)) {
                model.put(key, Collections.nCopies(FIELDS, "").toArray(String[]::new));
            }
            var cells = Objects.requireNonNull(model.get(key));
            var fields =
                    IntStream.generate(this::field)
                            .limit(1L + dice.below(6))
                            .distinct()
                            .mapToObj(field -> "f" + field + "=" + value(field, cells))
                            .collect(Collectors.joining(","));
            lines.append("t,h=h%d %s %d\n".formatted(key % HOSTS, fields, key / HOSTS));
        }
        var reply =
                session.post(
                        "/v1/influxdb/write?precision=ms",
                        "text/plain",
                        lines.toString().getBytes(StandardCharsets.UTF_8));
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(204);
    }

    /// The first are in many rows, and the last in none.
    private int field() {
        return dice.below(dice.below(2) == 0 ? 4 : 1 + dice.below(FIELDS - 4));
    }

    /// Chooses a value, and puts it into a row of the model.
    ///
    /// @return as line protocol has it
    private String value(int field, String[] cells) {
        int number = dice.below(100);
        cells[field] =
                List.of(
                                number + ".5",
                                Integer.toString(number),
                                "v" + number,
                                Boolean.toString(number < 50))
                        .get(field % 4);
        return List.of("%s", "%si", "\"%s\"", "%s").get(field % 4).formatted(cells[field]);
    }

    private void check(CaseSession session) throws Exception {
        checkRows(session, "* FROM t", model.keySet().stream());
        checkRows(
                session,
                "* FROM t WHERE ts >= 9 ORDER BY ts",
                model.tailMap(9 * HOSTS).keySet().stream());
        checkRows(
                session, "* FROM t WHERE h = 'h1' ORDER BY ts DESC LIMIT 7", newestOf(1).limit(7));
        checkRows(
                session,
                "DISTINCT ON (h) * FROM t ORDER BY h, ts DESC",
                IntStream.range(0, HOSTS).boxed().flatMap(host -> newestOf(host).limit(1)));
        checkRows(
                session,
                "* FROM t ORDER BY f6 DESC NULLS LAST, ts, h LIMIT 9 OFFSET 2",
                model.entrySet().stream()
                        .sorted(
                                Comparator.comparing(
                                        row -> row.getValue()[6], Comparator.reverseOrder()))
                        .map(Map.Entry::getKey)
                        .skip(2)
                        .limit(9));
        for (var pattern : QUERIES) {
            String query = pattern;
            for (int type = 0; type < 4; type++) {
                query =
                        query.replace(
                                "$" + "dnsb".charAt(type),
                                "f" + (4 * dice.pick(List.of(0, 1, 2, 30, 57, 59)) + type));
            }
            var expected = session.runOnce("SET direct_scan = false; " + query);
            assertThat(expected.error()).as(query).isEmpty();
            assertThat(PushdownPropertyTest.difference(session.runOnce(query), expected, query))
                    .as("%s with %s", query, dice)
                    .isEmpty();
        }
    }

    private Stream<Integer> newestOf(int host) {
        return model.descendingKeySet().stream().filter(key -> key % HOSTS == host);
    }

    private void checkRows(CaseSession session, String select, Stream<Integer> keys)
            throws Exception {
        var expected =
                keys.map(key ->
                                "h%d,%d,%s"
                                        .formatted(
                                                key % HOSTS,
                                                key / HOSTS,
                                                String.join(
                                                        ",",
                                                        Objects.requireNonNull(model.get(key)))))
                        .collect(Collectors.toCollection(HashSet::new));
        String csv =
                session.get(
                                "/v1/sql?format=csv&db="
                                        + session.database()
                                        + "&sql="
                                        + CaseSession.encode("SELECT " + select))
                        .body();
        assertThat(csv.lines().filter(line -> !expected.remove(line)).findFirst())
                .as("surplus of %s with %s", select, dice)
                .isEmpty();
        assertThat(expected.stream().findFirst())
                .as("missing in %s with %s", select, dice)
                .isEmpty();
    }

    @Test
    void benchmarkWritesItsValues(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("wide_bench")) {
            var millis =
                    new WideBench(cluster.address(), new SystemClock(), 300, 2)
                            .run("bench_wide", 4);

            assertThat(millis).containsKeys("write", "flush", "top rows, flushed");
            assertThat(
                            session.run(
                                            "SELECT count(f0) + count(f1), count(f2) + count(f3)"
                                                    + " FROM public.bench_wide")
                                    .rows())
                    .containsExactly("| 300 | 300 |");
            session.execute("DROP TABLE public.bench_wide NOW");
        }
    }
}
