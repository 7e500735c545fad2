package terrane.query.sql.simple;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TableId;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionRule;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Aggregate;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.scan.Predicate;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.plan.AggregateQuery;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What datanodes answer without DuckDB, and what they leave to it.
class AggregateQueryBuilderTest {
    private static final Table TABLE =
            new Table(
                    new TableId(1),
                    new TableName("terrane", "public", "cpu"),
                    new TableSchema(
                            1,
                            List.of(
                                    column(1, "host", ColumnType.STRING, Semantic.TAG),
                                    column(
                                            2,
                                            "ts",
                                            ColumnType.TIMESTAMP_MILLISECOND,
                                            Semantic.TIMESTAMP),
                                    column(3, "usage", ColumnType.FLOAT64, Semantic.FIELD),
                                    column(4, "note", ColumnType.STRING, Semantic.FIELD)),
                            MergeMode.LAST_ROW),
                    PartitionRule.SINGLE,
                    new TreeMap<>());

    private static Column column(int id, String name, ColumnType type, Semantic semantic) {
        return new Column(id, name, type, semantic, semantic != Semantic.TIMESTAMP);
    }

    private static Optional<AggregateRequest> request(String sql) {
        return SimpleSelectParser.parse(sql, QueryScope.of(_ -> Optional.of(TABLE)))
                .query()
                .map(query -> ((AggregateQuery) query).request());
    }

    @Test
    void dashboardsAskForSpansOfTime() {
        var sql =
                """
                SELECT time_bucket(INTERVAL '5 minutes', ts) AS t, max(usage) FROM cpu
                WHERE host = 'a' AND host <> 'b' AND host IS NOT NULL
                AND ts >= '1970-01-01 00:00:01'
                GROUP BY t ORDER BY t DESC LIMIT 7
                """;
        assertThat(request(sql))
                .contains(
                        new AggregateRequest(
                                new TimeRange(1_000, Long.MAX_VALUE),
                                List.of(
                                        new Predicate.In(1, List.of(new Literal.Text("a"))),
                                        new Predicate.Compare(
                                                1, Operator.NOT_EQ, new Literal.Text("b")),
                                        new Predicate.IsNull(1, true)),
                                300_000,
                                List.of(),
                                List.of(new Aggregate(Function.MAX, 3)),
                                7));
    }

    @Test
    void conditionsMayCompareFieldsAndTimesWithNumbers() {
        var sql =
                "SELECT host, avg(usage) FROM cpu WHERE usage > 90 AND note = 'x' AND ts >= -5"
                        + " AND ts < 1000 GROUP BY host";
        var request = request(sql).orElseThrow();
        assertThat(request.times()).isEqualTo(new TimeRange(-5, 999));
        assertThat(request.conditions())
                .containsExactly(
                        new Predicate.Compare(3, Operator.GT, new Literal.Real(90)),
                        new Predicate.In(4, List.of(new Literal.Text("x"))));
    }

    @Test
    void onlyTheNewestGroupsMatterIfTheNewestComeFirst() {
        var start = "SELECT date_trunc('hour', ts) AS h, host, count(*) FROM cpu GROUP BY 1, 2 ";
        assertThat(request(start + "ORDER BY h DESC, host LIMIT 3").orElseThrow().newestGroups())
                .isEqualTo(3);
        for (var end : List.of("LIMIT 3", "ORDER BY h LIMIT 3", "ORDER BY host, h DESC LIMIT 3")) {
            assertThat(request(start + end).orElseThrow().newestGroups()).as(end).isZero();
        }
    }

    @Test
    void firstAndLastValuesComeWithTheirTimes() {
        var sql = "SELECT arg_max(usage, ts), min(usage), arg_min(usage, ts) AS f FROM cpu";
        assertThat(request(sql))
                .map(AggregateRequest::aggregates)
                .contains(
                        List.of(
                                new Aggregate(Function.LAST, 3),
                                new Aggregate(Function.LAST_TIME, 3),
                                new Aggregate(Function.MIN, 3),
                                new Aggregate(Function.FIRST, 3),
                                new Aggregate(Function.FIRST_TIME, 3)));
    }

    @Test
    void daysBeforeNowGoByTheZoneAndHoursDoNot() {
        var now = Instant.parse("2025-03-30T10:00:00Z"); // the clocks went forward this morning
        var scope =
                new QueryScope("public", ZoneId.of("Europe/Berlin"), now, _ -> Optional.of(TABLE));
        Map.of("1 day", 23, "1 week", 167, "24 hours", 24)
                .forEach((interval, hours) -> {
                    var sql =
                            "SELECT count(*) FROM cpu WHERE ts >= now() - INTERVAL '%s'"
                                    .formatted(interval);
                    var query = SimpleSelectParser.parse(sql, scope).query().orElseThrow();
                    assertThat(((AggregateQuery) query).request().times().from())
                            .as(interval)
                            .isEqualTo(now.minusSeconds(3_600L * hours).toEpochMilli());
                });
    }

    @Test
    void firstAndLastTimeNeedNoRows() {
        assertThat(request("SELECT min(ts), max(ts), count(*) FROM cpu").orElseThrow().aggregates())
                .containsExactly(
                        new Aggregate(Function.MIN, 2),
                        new Aggregate(Function.MAX, 2),
                        new Aggregate(Function.COUNT, 2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT sum(ts) FROM cpu",
                "SELECT max(usage) ISNULL FROM cpu",
                "SELECT max(usage) AS usage FROM cpu ORDER BY min(usage)",
                "SELECT date_bin('1h', ts) AS ts, count(*) FROM cpu GROUP BY ts",
                "SELECT unix_timestamp(ts) // 60 * 60 AS t, count(*) FROM cpu GROUP BY t",
                "SELECT count(*) FROM cpu WHERE (host = 'a' AND usage > 1) OR usage < 0",
                "SELECT max(note) FROM cpu",
                "SELECT max(usage, 3) FROM cpu",
                "SELECT max(usage, ts) FROM cpu",
                "SELECT arg_max(usage) FROM cpu",
                "SELECT arg_max(usage, usage) FROM cpu",
                "SELECT arg_max(ts, ts) FROM cpu",
                "SELECT time_bucket(INTERVAL '7 minutes', ts) AS t, count(*) FROM cpu GROUP BY t",
                "SELECT time_bucket(INTERVAL '1 month', ts) AS t, count(*) FROM cpu GROUP BY t",
                "SELECT time_bucket('5 minutes', ts) AS t, count(*) FROM cpu GROUP BY t",
                "SELECT date_trunc('week', ts) AS t, count(*) FROM cpu GROUP BY t",
                "SELECT count(*) FROM cpu WHERE host IS TRUE",
                "SELECT count(*) FROM cpu WHERE host = 'a' OR host = 'b'",
                "SELECT count(*) FROM cpu HAVING count(*) > 1"
            })
    void everythingElseIsForDuckDb(String sql) {
        assertThat(request(sql)).isEmpty();
    }
}
