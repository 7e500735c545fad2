package terrane.query.sql.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.query.sql.dialect.MySqlDialect;
import terrane.query.sql.dialect.SessionVariables;

import java.nio.charset.StandardCharsets;

/// PromQL within SQL keeps its own numbers, quotes and comments.
class TqlQueryTest {
    private static final String PROMQL = "rate(a{b=~\"\\\\d?;\\\")\", c='it\\'s'}[5m] offset --1h)";

    private static String marked(String sql) {
        return TqlQuery.replaceAll(
                sql,
                query -> "<%s|%s|%s>".formatted(query.bounds(), query.promql(), query.alias()));
    }

    @Test
    void promqlEndsAtASemicolonABracketOrItsAlias() {
        assertThat(marked("tql eval (0, f(1), '5s') " + PROMQL + "; SELECT 1"))
                .isEqualTo("<0, f(1), '5s'|" + PROMQL + "|> ; SELECT 1");
        assertThat(marked("WITH t AS (TQL EVAL (0, 1, 1) (a) / b # it's\n AS v) SELECT v FROM t"))
                .isEqualTo("WITH t AS (<0, 1, 1|(a) / b # it's|v> ) SELECT v FROM t");
        assertThat(marked("TQL EVALUATE up")).isEqualTo("<0, 0, '5m'|up|> ");
        assertThat(marked("SELECT tql FROM tql WHERE a = 'TQL EVAL '")).doesNotContain("<");
    }

    @Test
    void statementsAreSplitAroundIt() {
        var sql = "TQL ANALYZE VERBOSE (0, 1, 1) " + PROMQL;
        assertThat(StatementText.split(sql + ";SELECT $1").stream().map(StatementText::sql))
                .containsExactly(sql, "SELECT $1");
        assertThat(StatementParser.parse(sql))
                .containsExactly(
                        new Statement.ExplainTql(new TqlQuery("0, 1, 1", PROMQL, ""), true));
        assertThatThrownBy(() -> StatementParser.parse("TQL EVAL (0, 1 up"))
                .hasMessageContaining("expected ')'");
    }

    @Test
    void dialectOfMySqlLeavesItAsItIs() {
        var sql = "TQL EVAL (0, ?, \"1m\") " + PROMQL + "; SELECT \"a\"";
        assertThat(
                        MySqlDialect.translate(
                                sql.getBytes(StandardCharsets.UTF_8), new SessionVariables(), 1))
                .isEqualTo("TQL EVAL (0,  $1 , '1m') " + PROMQL + "; SELECT 'a'");
    }
}
