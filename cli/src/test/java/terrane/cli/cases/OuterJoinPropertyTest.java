package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// Readings on the optional side of an outer join are not all fetched, and the answers are
/// DuckDB's.
@ExtendWith(CaseCluster.Shared.class)
class OuterJoinPropertyTest {
    /// Each fails without a row of `a`.
    private static final List<String> NEED_A_ROW =
            List.of(
                    """
                    a.v + s.k > 9; 1 - a.n * 2 < 0; a.n / 2 = 1; a.n // 2 = 1; a.n % 2 = 1; \
                    2 ^ a.n > 3; a.n ** 2 > 3; abs(-a.v) > 1; sign(a.v) = 1; round(a.v) = 2; \
                    round(a.v, 1) > 0; floor(a.v) = 2; ceil(a.v) = 2; ceiling(a.v) = 2; \
                    trunc(a.v) = 2; mod(a.n, 2) = 0; pow(1, a.n) = 1; power(a.n, 0) = 1; \
                    sqrt(a.v) > 2; exp(a.n) > 9; ln(a.v + 1) > 1; log(a.v + 1) > 1; \
                    log2(a.v + 1) > 1; log10(a.v + 1) > 1; lower(note) = 'n1'; \
                    upper(note) = 'N1'; length(note) = 2; starts_with(note, ''); \
                    ends_with('n1', note); contains(note, ''); contains(['n1', NULL], note); \
                    note LIKE '%'; note ILIKE '%'; note NOT LIKE 'x'; note NOT ILIKE 'x'; \
                    regexp_matches(note, ''); regexp_full_match(note, '.*'); \
                    date_trunc('hour', a.ts) > since; date_part('minute', a.ts) > 9; \
                    date_diff('minute', since, a.ts) > 9; date_bin('1 hour', a.ts) = since; \
                    date_bin('1 hour', since, a.ts) < since; \
                    time_bucket(INTERVAL 1 HOUR, a.ts) = since; \
                    a.ts AT TIME ZONE 'Asia/Tokyo' > since; epoch(a.ts) > 0; epoch_ms(a.ts) > 0; \
                    epoch_us(a.ts) > 0; epoch_ns(a.ts) > 0; year(a.ts) = 1970; month(a.ts) = 1; \
                    day(a.ts) = 1; hour(a.ts) = 1; minute(a.ts) = 1; a.ts::DATE = '1970-01-01'; \
                    a.ts > 0; a.n BETWEEN 2 AND 4; s.k BETWEEN 0 AND a.n; a.n NOT BETWEEN 2 AND 4; \
                    a.n IN (1, 2); a.n NOT IN (1, 2); a.dev IN (SELECT dev FROM moves); \
                    a.v IS NOT NULL; NOT (a.n = 1 OR a.v > 2); a.n = 1 OR a.v > 2 AND s.k = 1; \
                    coalesce(a.n, a.v) > 1; CASE WHEN a.n > 1 THEN 1 WHEN s.k = 1 THEN a.v END > 0\
                    """
                            .split("; "));

    /// Each may hold without one.
    private static final List<String> NEED_NO_ROW =
            List.of(
                    """
                    a.n IS NULL; a.ts IS NULL; a.dev IS NULL; a.part IS NULL; a.n = 1 OR s.k > 1; \
                    coalesce(a.n, 0) < 2; a.n IS DISTINCT FROM 1; a.n IS NOT DISTINCT FROM NULL; \
                    NOT (a.n = 1 AND s.k = 1); s.k NOT BETWEEN a.n AND 2; s.k IN (a.n, 3); \
                    a.dev NOT IN (SELECT dev FROM moves WHERE k = 77); greatest(a.n, s.k) > 2; \
                    CASE WHEN a.n > 1 THEN 0 ELSE 1 END = 1; (a.n > 1) IS NOT TRUE; \
                    concat(note, 'x') = 'x'; (a.n, 1) > (0, 0); s.k > 1; s.owner IS NULL; \
                    a.ts IS NULL AND s.k > 1; a.ts IS NULL OR a.ts > 0; \
                    [a.n] IS NOT NULL\
                    """
                            .split("; "));

    private static CaseSession session;
    private final Dice dice = new Dice();

    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = DeviceTables.open(cluster, "outer_joins");
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    @Test
    void conditionThatNeedsARowMakesTheJoinAnInnerOne() throws Exception {
        String query = "SELECT count(*), count(a.ts) FROM d s LEFT JOIN t a USING (dev) WHERE %s";
        for (String condition : NEED_A_ROW) {
            check(query, condition);
            assertThat(session.runOnce("EXPLAIN " + query.formatted(condition)).rows())
                    .as(condition)
                    .noneMatch(row -> row.matches("(?s).*(LEFT JOIN|Join Type: (LEFT|RIGHT)).*"));
        }
        for (String condition : NEED_NO_ROW) {
            check(query, condition);
        }
    }

    @Test
    void timesOfWhereNarrowEveryMethod() throws Exception {
        String query = "EXPLAIN SELECT * FROM d LEFT JOIN t USING (dev) WHERE ts >= '1970-01-01'";

        assertThat(session.runEveryWay(query).values())
                .allSatisfy(plan ->
                        assertThat(plan.rows()).anyMatch(row -> row.contains("t from 1970-01-01")));
    }

    @Test
    void keyOfUsingIsOfBothSides() throws Exception {
        for (String join : List.of("LEFT", "RIGHT", "FULL")) {
            check(
                    "SELECT dev, count(*) FROM d %s JOIN t USING (dev) WHERE %%s GROUP BY dev"
                            .formatted(join),
                    "dev > 'd'");
            check(
                    "SELECT dev, count(*) FROM d NATURAL %s JOIN t WHERE %%s GROUP BY dev"
                            .formatted(join),
                    "dev > 'd'");
        }
        check(
                "WITH c AS (FROM d) SELECT count(*) FROM c x LEFT JOIN c y ON x.k = y.k + 2 WHERE"
                        + " %s",
                "x.k > 0");
    }

    @Test
    void fewRowsAreSent() throws Exception {
        var queries =
                """
                owner, avg(v * 2 + 1), count(*) FILTER (v > 9) FROM d LEFT JOIN $ USING (dev) \
                GROUP BY owner
                owner, sum(v) FROM d FULL JOIN $ USING (dev) GROUP BY owner
                team, sum(v) FROM teams LEFT JOIN (d JOIN $ USING (dev)) USING (owner) GROUP BY 1
                DISTINCT ON (d.dev) d.dev, v FROM d LEFT JOIN $ USING (dev) ORDER BY d.dev, ts DESC
                dev, last(v ORDER BY ts) FROM d LEFT JOIN $ USING (dev) GROUP BY dev
                dev, ts FROM d LEFT JOIN $ USING (dev) ORDER BY ts DESC NULLS LAST LIMIT 3
                d.dev, v FROM d JOIN $ a ON a.dev = d.dev AND v > 1 \
                QUALIFY row_number() OVER (PARTITION BY d.dev ORDER BY ts) = 1
                * FROM d LEFT JOIN $ a ON a.dev = d.dev AND v > 1 WHERE ts IS NULL
                """;
        for (String line : queries.lines().toList()) {
            for (String table : List.of("t", "metric", "named")) {
                String query = "SELECT " + line.replace("$", table);
                assertThat(session.rowsSent(query)).as(query).isBetween(1L, 100L);
                var _ = session.checkAgainstDuckDb(query, dice);
            }
        }
    }

    @Test
    void randomStatementsAreDuckDbs() throws Exception {
        for (int round = 0; round < Dice.rounds(80); round++) {
            String rest = " FROM " + from() + " WHERE %s ";
            String key =
                    dice.pick(
                            "s.dev", "s.owner", "a.dev", "a.part", "a.dev IS NULL", "s.k + a.part");
            String order =
                    dice.pick(
                            "a.ts",
                            "a.ts DESC",
                            "a.ts DESC NULLS LAST",
                            "a.v, a.ts",
                            "a.n + a.v DESC, a.ts");
            String query =
                    dice.pick(
                            "$key, $aggregate, $other $rest GROUP BY 1",
                            "$key, $aggregate, $other $rest GROUP BY 1",
                            "$aggregate, $other $rest",
                            "DISTINCT ON (1) $key, a.ts $rest ORDER BY 1, $order",
                            "$key, a.ts $rest QUALIFY dense_rank() OVER (PARTITION BY $key ORDER BY"
                                    + " $order) < 3",
                            "$key, (list(a.ts ORDER BY $order))[1:2] $rest GROUP BY 1",
                            "a.ts $rest ORDER BY $order LIMIT 7",
                            "s.dev, s.k, a.part, a.v $rest");
            check(
                    "SELECT "
                            + query.replace("$key", key)
                                    .replace("$order", order)
                                    .replace("$aggregate", aggregate())
                                    .replace("$other", aggregate())
                                    .replace("$rest", rest),
                    condition());
        }
    }

    /// Each device has 200 readings, and `d` has 13 rows.
    @Test
    void conditionsOnAViewOfAJoinNarrowBothTables() throws Exception {
        for (String join : List.of("LEFT JOIN d USING (dev)", "JOIN d ON a.dev = d.dev")) {
            for (String table : List.of("t", "metric")) {
                String query =
                        "SELECT v, owner FROM (SELECT a.*, owner, k FROM %s a %s) WHERE "
                                .formatted(table, join);
                assertThat(session.rowsSent(query + "dev = 'd2' AND v > 99")).as(query).isZero();
                assertThat(session.rowsSent(query + "dev = 'd2'")).as(query).isBetween(1L, 202L);
                assertThat(session.rowsSent(query + "k = 3 AND dev <> 'd3'"))
                        .as(query)
                        .isBetween(1L, 206L);
            }
        }
    }

    @Test
    void randomConditionsOnAViewOfAJoinAreDuckDbs() throws Exception {
        for (int round = 0; round < Dice.rounds(30); round++) {
            String view =
                    dice.pick(
                            "SELECT a.part, a.n, a.v, s.owner, s.k FROM %s",
                            "SELECT a.part, a.n, max(a.v) AS v, s.owner, s.k FROM %s GROUP BY ALL",
                            "SELECT a.part, coalesce(a.n, 1) AS n, a.v, s.owner, s.k FROM %s");
            String condition =
                    dice.pick(
                            "owner = 'o1'",
                            "part = 1",
                            "n = 1",
                            "n IS NULL",
                            "owner IS NULL",
                            "k = 1 AND part IN (1, 2)",
                            "k = 1 OR n = 2",
                            "v > 20 AND k > 1");
            check(
                    "SELECT owner, count(*), sum(v) FROM (%s) WHERE %%s GROUP BY 1"
                            .formatted(view.formatted(from())),
                    condition);
        }
    }

    private String from() {
        String table = dice.pick("t a", "t a", "named a");
        String partner = dice.pick("d s", "moves s");
        String on =
                dice.pick(
                        " USING (dev)",
                        " ON a.dev = s.dev",
                        " ON a.dev IS NOT DISTINCT FROM s.dev",
                        " ON a.part = s.k",
                        " ON a.dev = s.dev AND a.v > 24",
                        " ON a.dev = s.dev AND a.ts > '1970-01-01 02:49:06'",
                        " ON a.dev = s.dev AND s.k > 1",
                        " ON a.dev = s.dev AND a.n > 2 * s.k");
        String join =
                dice.pick(
                                "$partner LEFT JOIN $table",
                                "$partner LEFT JOIN $table",
                                "$table RIGHT JOIN $partner",
                                "$table FULL JOIN $partner",
                                "$partner FULL JOIN $table",
                                "$table LEFT JOIN $partner",
                                "$partner JOIN $table")
                        + on;
        return dice.pick(
                        "$join",
                        "$join",
                        "$join",
                        "$join LEFT JOIN teams x ON x.owner = s.owner",
                        "$join JOIN teams x ON x.owner = 'o' || a.part",
                        "$join JOIN teams x ON length(x.team) = a.part",
                        "$join ANTI JOIN teams x ON length(x.team) = a.part",
                        "$join FULL JOIN teams x ON x.owner = 'o' || a.n",
                        "teams x LEFT JOIN ($join) ON x.owner = s.owner")
                .replace("$join", join)
                .replace("$table", table)
                .replace("$partner", partner);
    }

    private String aggregate() {
        return dice.pick(
                "count(*)",
                "count(a.n)",
                "count(a.v + a.n)",
                "sum(a.v * a.n)",
                "sum(coalesce(a.n, 7))",
                "sum(CASE WHEN a.v > 9 THEN 1 ELSE 2 END)",
                "sum(CASE WHEN a.v > 9 THEN a.n END)",
                "sum(CASE WHEN a.n IS NULL THEN 1 END)",
                "count(*) FILTER (a.v > 9)",
                "count(*) FILTER (a.n IS NULL)",
                "sum(s.k) FILTER (a.v > 9)",
                "median(s.k) FILTER (a.n <> 1)",
                "max(a.v - a.n)",
                "min(greatest(a.n, 0))",
                "median(a.v + 1)",
                "max(a.ts - TIMESTAMP '1970-01-01')",
                "arg_max(a.v * 2, a.ts)",
                "last(a.v ORDER BY a.ts)",
                "count(DISTINCT a.dev)");
    }

    private String condition() {
        var conditions = dice.below(2) == 0 ? NEED_A_ROW : NEED_NO_ROW;
        return dice.below(3) == 0 ? "true" : conditions.get(dice.below(conditions.size()));
    }

    /// Behind `coalesce`, a condition leaves the joins as they are.
    private void check(String query, String condition) throws Exception {
        String hidden = query.replace("%s", "coalesce(%s, false)".formatted(condition));
        var expected = session.runOnce("SET direct_scan = false; " + hidden);
        String plain = query.replace("%s", condition);
        assertThat(expected.error()).as(hidden).isEmpty();
        assertThat(session.checkAgainstDuckDb(plain, dice).rows())
                .as("%s with %s", plain, dice)
                .containsExactlyInAnyOrderElementsOf(expected.rows());
    }
}
