package terrane.query.execute;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.time.SystemClock;
import terrane.duckdb.ComputedResult;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.execute.pass.GroupPasses;
import terrane.query.sql.tree.SqlAst;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Compares statements whose joins are merged with the same statements in DuckDB alone.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MergeJoinsTest {
    private static final int JOINS = Boolean.getBoolean("terrane.soak") ? 100 : 5;

    private static final String MERGED = "the frontend merges a join by time";

    private DuckDatabase database;

    /// Series in two stretches of time, as of two files, with gaps, repeated times and nulls. The
    /// fields depend only on host and time, so it does not matter which of equal times ASOF takes.
    /// The last column makes the rows large.
    private static String rows(String name, int seed, String timeType, String coreType) {
        return """
        SELECT host, core, ts::%3$s AS ts, nullif(h %% 7, 0)::BIGINT AS %1$s_n,
               (h %% 1000) / 8 AS %1$s_x, nullif(h %% 3, 0) = 1 AS %1$s_b,
               nullif(repeat('ü', (h %% 4)::INT), 'ü') AS %1$s_s,
               (h %% 99999 / 100)::DECIMAL(9, 2) AS %1$s_d, repeat('.', 500) AS %1$s_pad
        FROM (SELECT *, hash(host, ts, %2$d) AS h FROM (
          SELECT [NULL, '', 'a', 'aa', 'aaa', 'b', 'host_10', 'host_11'][1 + s // 2] AS host,
                 (s %% 2)::%4$s AS core, s, i,
                 CASE WHEN hash(s, i, %2$d) %% 97 > 0 THEN make_timestamp_ns(
                   (i - 300 - (hash(s, i, %2$d, 1) %% 9 = 0)::INT) * 3000000000
                   + (hash(s, %2$d) %% 3 = 0)::INT * 1000000500) END AS ts
          FROM range(16) a(s), range(900) b(i)
          WHERE hash(s, %2$d, 2) %% 9 > 0 AND hash(s, i // (1 + s * 2), %2$d) %% 5 > 0))
        ORDER BY i >= 500, s, i
        """
                .formatted(name, seed, timeType, coreType);
    }

    @BeforeAll
    void open(@TempDir Path spill) {
        database =
                DuckDatabase.open(new DuckDatabase.Limits(spill, 512L << 20, 2), new SystemClock());
    }

    @AfterAll
    void close() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void randomJoinsAgreeWithDuckDb(int seed) throws Exception {
        var random = new Random(seed);
        try (var query = new Query(seed)) {
            for (int i = 0; i < JOINS; i++) {
                String sql = randomJoin(random);
                assertThat(query.compare(sql)).as(sql).containsExactly(MERGED);
            }
        }
    }

    private static String randomJoin(Random random) {
        String kind =
                pick(random, "", "LEFT", "RIGHT", "SEMI", "ANTI", "ASOF", "ASOF", "ASOF LEFT");
        String right = pick(random, "r", "r", "m");
        String time = kind.startsWith("ASOF") ? pick(random, ">=", ">", "<=", "<") : "=";
        var conditions = new ArrayList<String>();
        conditions.add(
                pick(random, "a.ts %s b.ts", "b.ts %s a.ts", "a.ts %s b.ts + INTERVAL 6 SECONDS")
                        .formatted(time));
        conditions.add(
                pick(
                        random,
                        "a.host = b.host",
                        "b.host IS NOT DISTINCT FROM a.host",
                        "a.host = lower(b.host)"));
        if (random.nextBoolean()) {
            conditions.add(random.nextInt(2), "a.core = b.core");
        }
        String on =
                random.nextInt(4) == 0
                        ? pick(random, "USING (host, ts)", "USING (core, host, ts)")
                        : "ON " + String.join(" AND ", conditions);
        String items =
                kind.matches("SEMI|ANTI")
                        ? "* EXCLUDE (l_pad)"
                        : "a.ts, b.ts, b.host, a.core, l_n, l_s, l_b, _n, b._x, _b, _s, _d"
                                .replaceAll("(?<=[ .])_", right + "_");
        return "SELECT %s FROM %s a %s JOIN %s b %s"
                .formatted(
                        items,
                        pick(random, "$l", "$l", "(FROM $l WHERE l_n > 1)"),
                        kind,
                        pick(
                                        random,
                                        "$%",
                                        "$%",
                                        "$%",
                                        "(SELECT 0 AS x, %_s AS %_pad, %_n, %_x, %_b, %_s, %_d,"
                                                + " core, host, ts FROM $% t WHERE true)",
                                        "(SELECT %_n AS %_x, t.%_x AS %_n, %_b, %_s, %_d, core,"
                                                + " host AS h, h AS host, ts FROM $% t)",
                                        "(FROM $% WHERE %_x > 40)",
                                        "(FROM $% WHERE false)")
                                .replace("%", right),
                        on);
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 7})
    void joinsByADistanceAgreeWithDuckDb(int seed) throws Exception {
        var random = new Random(seed);
        try (var query = new Query(seed)) {
            for (int i = 0; i < JOINS; i++) {
                String kind = pick(random, "", "", "LEFT", "RIGHT", "SEMI", "ANTI");
                var sides = pick(random, "l r", "l m", "m r", "m n", "m n").split(" ", -1);
                String left = sides[0];
                String right = sides[1];
                String sql =
                        "SELECT a.host, a.ts%s FROM %s a %s JOIN %s b ON a.host = b.host AND %s%s"
                                .formatted(
                                        kind.matches("SEMI|ANTI") ? "" : ", b.ts, b.core",
                                        withInfinite(random, left, right.equals("n")),
                                        kind,
                                        withInfinite(random, right, right.equals("n")),
                                        distance(random, left, right, kind.isEmpty()),
                                        pick(random, "", " AND true", " AND a.core = b.core"));
                assertThat(query.compare(sql)).as(sql).containsExactly(MERGED);
            }
        }
    }

    @Test
    void joinsWithPeriodsAgreeWithDuckDb() throws Exception {
        var random = new Random(8);
        String periods =
                "(SELECT host, if(m_x < 1, '-infinity', ts::TIMESTAMP) AS since, if(m_x > 124,"
                        + " 'infinity', ts + to_seconds(m_n * 3)) AS until FROM $m) p";
        try (var query = new Query(8)) {
            for (int i = 0; i < 12; i++) {
                String sql =
                        "SELECT since, until, ts, n_n FROM %s ON p.host = n.host AND %s"
                                .formatted(
                                        pick(
                                                        random,
                                                        "%s JOIN $n n",
                                                        "$n n JOIN %s",
                                                        "%s LEFT JOIN $n n",
                                                        "$n n RIGHT JOIN %s")
                                                .formatted(periods),
                                        pick(
                                                random,
                                                "ts BETWEEN since AND until",
                                                "since < ts AND until > ts",
                                                "ts >= since - INTERVAL 3 SECONDS AND ts < until"));
                assertThat(query.compare(sql)).as(sql).containsExactly(MERGED);
            }
        }
    }

    private static String withInfinite(Random random, String relation, boolean isPossible) {
        // The macros for nanoseconds take no infinite times.
        return isPossible && random.nextBoolean()
                ? ("(SELECT host, core, if(%1$s_x < 3, if(core = 0, 'infinity',"
                                + " '-infinity')::TIMESTAMP, ts::TIMESTAMP) AS ts FROM $%1$s)")
                        .formatted(relation)
                : "$" + relation;
    }

    private static String distance(Random random, String left, String right, boolean isInner) {
        String earlier = shifted("a", left, "-", random);
        String later = shifted("a", left, "+", random);
        String other = shifted("b", right, "+", random);
        String exact =
                pick(
                        random,
                        "b.ts = %1$s",
                        "b.ts BETWEEN %1$s AND a.ts",
                        "b.ts BETWEEN %2$s AND %1$s",
                        "b.ts > %1$s AND %2$s >= b.ts",
                        "a.ts < b.ts AND b.ts < %2$s",
                        "a.ts >= b.ts AND a.ts < %3$s");
        return (isInner && random.nextBoolean()
                        ? pick(
                                random,
                                "abs(epoch(a.ts) - epoch(b.ts)) <= 3",
                                "b.ts >= a.ts AND date_diff('second', a.ts, b.ts) < 7")
                        : exact)
                .formatted(earlier, later, other);
    }

    /// As the rules write it.
    private static String shifted(String alias, String relation, String sign, Random random) {
        String step =
                pick(
                        random,
                        "INTERVAL 6 SECONDS",
                        "INTERVAL '1.0000005 s'",
                        "INTERVAL '3000500 us'");
        return (relation.matches("m|n")
                        ? "%s.ts %s %s"
                        : "__with_nanos(__cut_nanos(%s.ts) %s %s, %1$s.ts)")
                .formatted(alias, sign, step);
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void namesKeepTheirMeaning() throws Exception {
        try (var query = new Query(4)) {
            for (String sql :
                    List.of(
                            "SELECT * FROM $l JOIN $r USING (host, core, ts)",
                            "SELECT b.*, a.L_N FROM $l a LEFT JOIN $r b ON a.host = b.host AND a.ts"
                                    + " = b.ts",
                            "SELECT * EXCLUDE (l_pad) FROM $l RIGHT JOIN $m USING (ts, core, host)",
                            "SELECT count(*) FROM $l a ASOF JOIN $r b USING (host, ts)",
                            "SELECT list_transform([{'core': 7::BIGINT}], lambda b: b.core) v,"
                                    + " b.core FROM $l a JOIN $r b USING (host, ts)",
                            "SELECT host, sum(a.l_n - b.r_n) FROM $l a JOIN $r b USING (host, ts)"
                                    + " GROUP BY a.host ORDER BY ALL",
                            "SELECT b.host, l_n AS r_n, count(*) FROM $l a LEFT JOIN $r b USING"
                                + " (host, ts) WHERE r_n IS NULL GROUP BY ALL ORDER BY host, r_n"
                                + " LIMIT 9",
                            "SELECT a.core, b.core, l_x FROM $l a, $r b WHERE a.host = b.host AND"
                                    + " l_n < r_n AND b.ts = a.ts",
                            "SELECT l_n, r_n FROM $l a JOIN $r b ON a.host = b.host AND a.ts = b.ts"
                                    + " AND l_x = r_x + 1 AND l_n <> b.r_n",
                            "SELECT (SELECT max(b.i + a.core) FROM range(3) b(i)), b.core FROM $l a"
                                    + " JOIN $r b USING (host, ts)",
                            "SELECT c.core, l_n, r_n FROM (VALUES (1), (7)) c(core) LEFT JOIN ($l a"
                                    + " JOIN $r b USING (host, core, ts)) USING (core)",
                            "SELECT name, r_n FROM $l a JOIN (VALUES ('a', 'x'), ('b', 'y'))"
                                    + " n(host, name) USING (host) ASOF JOIN $r b USING (host, ts)",
                            "WITH j AS (SELECT a.core + b.core, l_n FROM $l a JOIN $r b USING"
                                    + " (host, ts)) FROM j UNION ALL SELECT 1, 1",
                            "SELECT l_n FROM $l SEMI JOIN (SELECT DISTINCT host, ts FROM $r) USING"
                                    + " (host, ts)",
                            "SELECT a.ts, v FROM $l a ASOF JOIN (SELECT max(r_n) v, ts FROM $r"
                                    + " GROUP BY ts) b ON a.ts > b.ts",
                            "SELECT l_n, r_n FROM $l a JOIN $r b ON a.host = b.host AND"
                                    + " date_trunc('minute', a.ts) = date_trunc('minute', b.ts)")) {
                assertThat(query.compare(sql)).as(sql).contains(MERGED);
            }
            assertThat(
                            query.compare(
                                    "SELECT ts, l_n, b.r_n, m_n, c.ts FROM $l a JOIN $r b USING"
                                            + " (host, ts) ASOF LEFT JOIN $m c USING (host, ts)"))
                    .containsExactly(MERGED, MERGED);
        }
    }

    @Test
    void duckDbKeepsWhatAMergeCannotDo() throws Exception {
        try (var query = new Query(5)) {
            for (String sql :
                    List.of(
                            "SELECT l_n, r_n FROM $l FULL JOIN $r USING (host, ts)",
                            "SELECT l_n, r_n FROM $l NATURAL JOIN $r",
                            "SELECT count(*) FROM $l a JOIN $r b ON a.host = b.host AND l_x = r_x",
                            "SELECT l_n, r_n FROM $l a LEFT JOIN $r b ON a.host = b.host AND a.ts ="
                                    + " b.ts AND l_n < r_n",
                            "SELECT count(*) FROM $l a JOIN $r b ON a.l_d = b.r_d AND a.ts IS NOT"
                                    + " DISTINCT FROM b.ts",
                            "SELECT count(*) FROM $l a JOIN $m b ON a.host = b.host AND l_x = m_x"
                                    + " AND a.ts BETWEEN b.ts AND b.ts + INTERVAL 1 HOUR",
                            "SELECT max(COLUMNS('_n')) FROM $l JOIN $r USING (host, ts)",
                            "SELECT 1 FROM $l a JOIN $r b ON a.host = b.host AND l_x = r_x WHERE"
                                    + " a.ts = b.ts USING SAMPLE 0 ROWS",
                            "SELECT #4 FROM $l JOIN $r USING (host, ts)",
                            "SELECT b FROM $l a JOIN $r b USING (host, ts)",
                            "SELECT v FROM $l JOIN (SELECT host, ts, [r_n] v FROM $r) USING (host,"
                                    + " ts)",
                            "SELECT l_n FROM $l JOIN (SELECT host COLLATE NOCASE AS host, ts FROM"
                                    + " $r) USING (host, ts)",
                            "WITH c AS (FROM $r) SELECT l_n, r_n FROM $l JOIN c USING (host, ts)",
                            // Fails for rows that the statement leaves out.
                            "SELECT v FROM $l JOIN (SELECT host, ts, r_n, (r_n * 100)::TINYINT v"
                                    + " FROM $r) USING (host, ts) WHERE r_n = 1",
                            // A key whose runs all overlap.
                            "SELECT count(*) FROM $l a JOIN (SELECT make_timestamp_ns((hash(ts,"
                                    + " host) % 9000)::INT * 3000000000) ts FROM $r) b USING (ts)",
                            "SELECT sum(length(v)) FROM $l JOIN (SELECT host, ts, repeat('x',"
                                    + " if(hash(ts) % 500 = 0, 99999, 1)) v FROM $r) USING (host,"
                                    + " ts)")) {
                assertThat(query.compare(sql)).as(sql).doesNotContain(MERGED);
            }
        }
    }

    /// Has the relations `l` and `r`, and with other types of keys `m` and `n`.
    private final class Query implements AutoCloseable {
        private final DuckSession session =
                database.session(database.clock().nanosAfter(Duration.ofMinutes(5)));
        private final int seed;
        private final FetchedRelations relations = new FetchedRelations(session, new GroupPasses());

        Query(int seed) throws InterruptedException {
            this.seed = seed;
            fetch("l", "TIMESTAMP_NS", "BIGINT");
            fetch("r", "TIMESTAMP_NS", "BIGINT");
            fetch("m", "TIMESTAMP_MS", "SMALLINT");
            fetch("n", "TIMESTAMP_MS", "BIGINT");
        }

        private void fetch(String name, String timeType, String coreType)
                throws InterruptedException {
            String sql = rows(name, 1000 * seed + name.charAt(0), timeType, coreType);
            var items = new ArrayList<FetchedRows.Item>();
            for (var column : cells("DESCRIBE " + sql)) {
                items.add(new FetchedRows.Item(column.get(0), column.get(1), items.size()));
            }
            var parts =
                    session.run(() -> {
                        var all = new ArrayList<Chunk>();
                        var result = ComputedResult.buffered(session, sql);
                        while (result.hasNext()) {
                            var batch = result.next();
                            for (int from = 0; from < batch.getRowCount(); from += 1_001) {
                                all.add(
                                        part(
                                                batch,
                                                from,
                                                Math.min(1_001, batch.getRowCount() - from)));
                            }
                        }
                        return all;
                    });
            var rows = new FetchedRows(session, name, items);
            for (var part : parts) {
                rows.add(part);
            }
            relations.add(rows);
        }

        private static Chunk part(VectorSchemaRoot batch, int from, int count) throws IOException {
            var out = new ByteArrayOutputStream();
            try (var rows = batch.slice(from, count);
                    var writer = new ArrowStreamWriter(rows, null, out)) {
                writer.writeBatch();
            }
            return new Chunk(count, out.toByteArray());
        }

        /// @param written with `$l` for a relation
        /// @return the notes
        List<String> compare(String written) throws InterruptedException {
            String sql =
                    SqlAst.print(
                            session, SqlAst.parse(session, written.replace("$", "temp.main.")));
            var expected = answer(sql);
            var notes = new ArrayList<String>();
            String merged = new MergeJoins(session, relations, notes::add, 1).apply(sql);
            assertThat(answer(merged)).as("%s%n%s", sql, merged).isEqualTo(expected);
            return notes;
        }

        /// The columns, and a sum over the rows.
        private List<List<String>> answer(String sql) throws InterruptedException {
            String ready = relations.prepare(sql);
            var answer = cells("DESCRIBE " + ready);
            answer.addAll(
                    cells("SELECT count(*), sum(hash(q::VARCHAR)) FROM (%s) q".formatted(ready)));
            return answer;
        }

        /// The first two of each row.
        private List<List<String>> cells(String sql) throws InterruptedException {
            return session.run(() -> {
                var all = new ArrayList<List<String>>();
                try (var statement = session.statement();
                        var rows = statement.executeQuery(sql)) {
                    while (rows.next()) {
                        all.add(List.of(rows.getString(1), String.valueOf(rows.getString(2))));
                    }
                }
                return all;
            });
        }

        @Override
        public void close() {
            session.close();
        }
    }
}
