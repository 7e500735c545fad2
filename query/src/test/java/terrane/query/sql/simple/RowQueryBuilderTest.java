package terrane.query.sql.simple;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TableId;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Literal;
import terrane.core.table.Table;
import terrane.query.plan.RowQuery;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.util.List;
import java.util.Optional;

class RowQueryBuilderTest {
    private static final String CPU =
            """
            CREATE TABLE cpu (
              host STRING, dc STRING, rack INT, ts TIMESTAMP(3) TIME INDEX,
              used BIGINT, idle DOUBLE, note STRING, ready BOOLEAN, price DECIMAL(9, 2),
              PRIMARY KEY (host, dc, rack)
            )
            """;

    private static final int HOST = 1;
    private static final int DC = 2;
    private static final int TIME = 4;
    private static final int USED = 5;
    private static final int IDLE = 6;

    private static Optional<RowQuery> parse(String sql) {
        var made = (Statement.CreateTable) StatementParser.parse(CPU).getFirst();
        var table =
                new Table(
                        new TableId(1),
                        made.name(),
                        made.schema(),
                        made.partitions(),
                        made.options());
        return SimpleSelectParser.parse(
                        sql,
                        QueryScope.of(
                                name -> Optional.of(table).filter(_ -> name.equals(made.name()))))
                .query()
                .filter(RowQuery.class::isInstance)
                .map(RowQuery.class::cast);
    }

    private static ScanRequest rows(String sql) {
        return parse(sql).orElseThrow().request().rows();
    }

    private static Selection selection(String sql) {
        return parse(sql).orElseThrow().request().selection();
    }

    @Test
    void conditionsOnAllKindsOfColumnsAreRead() {
        var rows =
                rows(
                        "select ts, used from cpu where used > -90 and host in ('a', 'b') and"
                                + " idle <= 0.5 and dc <> 'x' and note is not null and"
                                + " ts >= '1970-01-01 00:00:01' and ts < '1970-01-01 00:00:02'");
        assertThat(rows)
                .isEqualTo(
                        new ScanRequest(
                                List.of(TIME, USED),
                                new TimeRange(1_000, 1_999),
                                List.of(
                                        new Predicate.Compare(
                                                USED, Operator.GT, new Literal.Whole(-90)),
                                        new Predicate.In(
                                                HOST,
                                                List.of(
                                                        new Literal.Text("a"),
                                                        new Literal.Text("b"))),
                                        new Predicate.Compare(
                                                IDLE, Operator.LT_EQ, new Literal.Real(0.5)),
                                        new Predicate.Compare(
                                                DC, Operator.NOT_EQ, new Literal.Text("x")),
                                        new Predicate.IsNull(7, true)),
                                ScanRequest.NO_LIMIT));
    }

    @Test
    void limitOfTheRegionsIncludesTheOffset() {
        var query = parse("SELECT * FROM cpu ORDER BY ts DESC LIMIT 10 OFFSET 5;").orElseThrow();
        assertThat(query.request().rows().limit()).isEqualTo(15);
        assertThat(query.offset()).isEqualTo(5);
        assertThat(query.request().selection()).isEqualTo(new Selection.ByTime(true));
        assertThat(query.request().rows().columnIds()).hasSize(9);
    }

    @Test
    void lastRowsComeInTheOrderOfTheirTags() {
        assertThat(selection("SELECT DISTINCT ON (host) * FROM cpu ORDER BY host, ts DESC"))
                .isEqualTo(new Selection.Last(List.of(HOST)));
        var sql = "SELECT DISTINCT ON (host, dc) ts FROM cpu WHERE host = 'a' ORDER BY dc, host,";
        assertThat(selection(sql + " ts DESC")).isEqualTo(new Selection.Last(List.of(DC, HOST)));
    }

    /// DuckDB gives these another meaning, or an error.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM other",
                "SELECT ts, ts FROM cpu",
                "SELECT \"Host\" FROM cpu",
                "SELECT host h FROM cpu",
                "SELECT host, count(*) FROM cpu GROUP BY host",
                "SELECT user FROM cpu",
                "SELECT * FROM cpu, cpu",
                "SELECT * FROM cpu c",
                "SELECT * FROM cpu WHERE used > 1 OR used < 0",
                "SELECT * FROM cpu WHERE used > 1.5",
                "SELECT * FROM cpu WHERE used > '1'",
                "SELECT * FROM cpu WHERE used > idle",
                "SELECT * FROM cpu WHERE used > 1 + 1",
                "SELECT * FROM cpu WHERE idle > 0.12345678901234567",
                "SELECT * FROM cpu WHERE NOT ready",
                "SELECT * FROM cpu WHERE price > 1",
                "SELECT * FROM cpu WHERE host = lower('A')",
                "SELECT * FROM cpu WHERE host = 'a' COLLATE nocase",
                "SELECT * FROM cpu WHERE ts > now() - INTERVAL '1 month'",
                "SELECT * FROM cpu WHERE ts <> '2026-01-01'",
                "SELECT * FROM cpu ORDER BY host",
                "SELECT * FROM cpu ORDER BY ts, host",
                "SELECT * FROM cpu ORDER BY ts NULLS FIRST",
                "SELECT * FROM cpu LIMIT 10 %",
                "SELECT DISTINCT host FROM cpu",
                "SELECT DISTINCT ON (host) * FROM cpu",
                "SELECT DISTINCT ON (host) * FROM cpu ORDER BY host, ts",
                "SELECT DISTINCT ON (host) * FROM cpu ORDER BY host, dc, ts DESC",
                "SELECT DISTINCT ON (host, dc) * FROM cpu ORDER BY host, ts DESC",
                "SELECT DISTINCT ON (used) * FROM cpu ORDER BY used, ts DESC",
                "SELECT DISTINCT ON (host) * FROM cpu WHERE used > 1 ORDER BY host, ts DESC",
                "SELECT * FROM cpu UNION ALL SELECT * FROM cpu"
            })
    void otherQueriesAreForDuckDb(String sql) {
        assertThat(parse(sql)).isEmpty();
    }
}
