package terrane.query.sql.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuerySyntaxTest {
    /// Each line is followed by what becomes of it.
    private static final String REWRITTEN =
            """
            SELECT max(x) RANGE '10s' FROM t ALIGN '5s'
            SELECT max(x) ::"__range||'10s'" FROM t GROUP BY __align('5s', '', '')
            SELECT max(x) RANGE '9s' FILL -1 FROM t ALIGN '5s' TO NOW BY (a) FILL PREV
            SELECT max(x) ::"__range|-1|'9s'" FROM t GROUP BY __align('5s', 'NOW', 'PREV', __by(a))
            SELECT max(x) RANGE (INTERVAL '1' day) ALIGN '1d' BY ()
            SELECT max(x) ::"__range||(INTERVAL '1' day)" GROUP BY __align('1d', '', '', __by())
            SELECT isnull(x), insert(a, 1, 2, b)
            SELECT "isnull"(x), "insert"(a, 1, 2, b)
            SELECT approx_percentile_cont(0.5) WITHIN GROUP (ORDER BY x)
            SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY x)
            """;

    @Test
    void extensionsBecomeSqlThatDuckDbParses() {
        var lines = REWRITTEN.lines().toList();
        for (int i = 0; i < lines.size(); i += 2) {
            assertThat(QuerySyntax.toDuck(lines.get(i))).isEqualTo(lines.get(i + 1));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT a ISNULL, sum(x) OVER (ORDER BY t RANGE INTERVAL '5s' PRECEDING) FROM t",
                "SELECT 'align', \"isnull\" FROM range(3) -- isnull(x)",
                "SELECT approx_percentile_cont(x, 0.5) FROM t"
            })
    void otherSqlStaysAsItIs(String sql) {
        assertThat(QuerySyntax.toDuck(sql)).isEqualTo(sql);
    }
}
