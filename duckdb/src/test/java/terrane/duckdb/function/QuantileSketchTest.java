package terrane.duckdb.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;

import terrane.duckdb.DuckSetup;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HexFormat;

class QuantileSketchTest {
    /// Of -2, 0, 1, 1 and 100.
    private static final String GOLDEN =
            "550100000000803f847ae147ae147b"
                    + "ffefffffffffffdd0000000000000001"
                    + "00000000000000000000000000000001"
                    + "00100000000000000000000000000002"
                    + "00100000000000e70000000000000001";

    /// The keys come from a macro.
    private static byte[] state(String relation) throws SQLException {
        String select =
                "SELECT __uddsketch_state(128, 0.01, histogram(__uddsketch_key(0.01, x))) FROM "
                        + relation;
        try (var connection = DriverManager.getConnection("jdbc:duckdb:")) {
            DuckSetup.apply(connection);
            try (var statement = connection.createStatement();
                    var rows = statement.executeQuery(select)) {
                assertThat(rows.next()).isTrue();
                return rows.getBytes(1);
            }
        }
    }

    @Test
    void bytesNeverChange() throws SQLException {
        var state = state("unnest([1, 100, -2, 0, 1]) t(x)");
        assertThat(HexFormat.of().formatHex(state)).isEqualTo(GOLDEN);
        assertThat(QuantileSketch.decode(state).quantile(0.5))
                .hasValueCloseTo(1.0, withinPercentage(1.01));
    }

    /// 1 to 10,000 need 461 buckets at 1 %, so two collapses make the error 4 %.
    @Test
    void quantilesStayWithinTheErrorAfterCollapses() throws SQLException {
        var state = state("range(1, 10001) t(x)");
        assertThat(state[2]).isEqualTo((byte) 2);
        for (int percent = 0; percent < 100; percent++) {
            assertThat(QuantileSketch.decode(state).quantile(percent / 100.0))
                    .hasValueCloseTo(percent * 100 + 1.0, withinPercentage(4.01));
        }
    }

    @Test
    void otherBytesAreRefused() {
        byte[] state = HexFormat.of().parseHex(GOLDEN);
        assertThatThrownBy(() -> QuantileSketch.decode(Arrays.copyOf(state, state.length - 1)))
                .hasMessageContaining("no state");
        state[1] = 2;
        assertThatThrownBy(() -> QuantileSketch.decode(state)).hasMessageContaining("version=2");
    }
}
