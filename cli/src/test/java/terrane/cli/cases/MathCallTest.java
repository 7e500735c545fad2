package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// The logarithms, powers and angles of scans have the bits of DuckDB's.
@ExtendWith(CaseCluster.Shared.class)
class MathCallTest {
    private static final List<String> CALLS =
            List.of(
                    "ln(v)",
                    "log(v)",
                    "log10(v)",
                    "log2(v)",
                    "log(n, v)",
                    "log(v, n)",
                    "exp(v)",
                    "cbrt(v)",
                    "sin(v)",
                    "cos(v)",
                    "tan(v)",
                    "asin(v)",
                    "acos(v)",
                    "atan(v)",
                    "atan2(v, n)",
                    "atan2(f, v)",
                    "sinh(v)",
                    "cosh(v)",
                    "tanh(v)",
                    "pow(v, 3)",
                    "power(v, 0.5)",
                    "n ^ v",
                    "v ** n",
                    "radians(v)",
                    "degrees(v)",
                    "ln(f)",
                    "log2(n)");

    @Test
    void eachRowHasTheValueOfDuckDb(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("math_calls")) {
            session.execute(
                    """
                    CREATE TABLE t (ts TIMESTAMP TIME INDEX, v DOUBLE, f FLOAT, n INT);
                    INSERT INTO t SELECT i, v, i / 7, nullif(i % 23 - 3, 9) FROM (SELECT i,
                      coalesce((['nan', 'inf', '-inf', '0', '-0.0', '1', '-1', '1e308',
                          '5e-324']::DOUBLE[])[i // 23 + 1],
                        CASE i % 4 WHEN 0 THEN 2 ** (i // 4 - 70) WHEN 1 THEN sin(i)
                          WHEN 2 THEN tan(i) * 9 ELSE nullif(i % 12, 3) END) AS v
                      FROM range(1500) r(i));
                    ADMIN flush_table('t')
                    """);
            for (String call : CALLS) {
                String query =
                        "SELECT ts, max(%s)::STRING FROM t WHERE n IS DISTINCT FROM 7 GROUP BY ts"
                                .formatted(call);
                assertThat(session.run("EXPLAIN " + query).rows())
                        .as(query)
                        .anyMatch(row -> row.contains(" with max("));
                assertThat(session.checkAgainstDuckDb(query, "").rows()).hasSizeGreaterThan(1_400);
            }
        }
    }
}
