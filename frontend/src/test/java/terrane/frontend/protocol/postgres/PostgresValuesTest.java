package terrane.frontend.protocol.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Arrays;

/// How values look on the wire, and how errors do.
class PostgresValuesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"0", "0.00", "1", "-12.34", "10000", "0.0001", "99999999.00010", "1e-9"})
    void numbersSurviveTheirBinaryForm(String text) {
        var number = new BigDecimal(text);
        var out = new MessageBuffer();
        PostgresNumeric.write(number, out);

        var in = new MessageReader(Arrays.copyOf(out.bytes(), out.size()));
        assertThat(PostgresNumeric.read(in)).isEqualTo(number.toPlainString());
        assertThat(in.hasMore()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "1.0, 1",
        "-0.0, -0",
        "0.1, 0.1",
        "1.2345678E7, 12345678",
        "1.5E20, 1.5e+20",
        "1.0E-7, 1e-07",
        "1.0E-4, 0.0001",
        "NaN, NaN",
        "-Infinity, -Infinity"
    })
    void numbersLookAsInPostgres(String java, String expected) {
        assertThat(RowEncoder.real(java)).isEqualTo(expected);
    }

    @Test
    void timesHaveTheOffsetOfTheSession() {
        long micros = 1_700_000_000_123_000L;

        assertThat(new PostgresTimes(ZoneId.of("UTC")).timestamp(micros, true))
                .isEqualTo("2023-11-14 22:13:20.123+00");
        assertThat(new PostgresTimes(ZoneId.of("Asia/Kolkata")).timestamp(micros, true))
                .isEqualTo("2023-11-15 03:43:20.123+05:30");
        assertThat(new PostgresTimes(ZoneId.of("UTC")).timestamp(Long.MAX_VALUE, true))
                .isEqualTo("infinity");
        assertThat(new PostgresTimes(ZoneId.of("Asia/Kolkata")).timestamp(micros, false))
                .doesNotContain("+");
        assertThat(new PostgresTimes(ZoneId.of("Asia/Kolkata")).local(micros))
                .isEqualTo(micros + 19_800_000_000L);
        assertThat(PostgresTimes.instant(PostgresTimes.microsSince2000(micros)))
                .isEqualTo("2023-11-14T22:13:20.123Z");
        assertThat(PostgresTimes.date(-719_528)).isEqualTo("0001-01-01 BC");
    }

    private static String text(int type, String value) {
        return ParameterText.of(type, false, value.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void parametersBecomeConstants() {
        assertThat(text(0, "it's")).isEqualTo("'it''s'");
        assertThat(text(16, "TRUE")).isEqualTo("TRUE");
        assertThat(text(701, "NaN")).isEqualTo("CAST('NaN' AS DOUBLE)");
        assertThat(text(17, "\\x00ff")).isEqualTo("X'00ff'");
        assertThat(ParameterText.of(20, true, null)).isEqualTo("NULL");
        byte[] binary = ByteBuffer.allocate(8).putLong(-5).array();
        assertThat(ParameterText.of(20, true, binary)).isEqualTo("-5");
        assertThatThrownBy(() -> text(23, "1; DROP TABLE cpu"))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThatThrownBy(() -> ParameterText.of(23, true, binary))
                .isInstanceOf(TerraneException.Rejected.class);
    }

    @Test
    void malformedMessagesAreRefused() {
        byte[] tooMany = {'s', 0, 'x', 0, 127, 127};

        assertThatThrownBy(() -> ClientMessage.decode('P', tooMany))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThatThrownBy(() -> ClientMessage.decode('Q', new byte[] {'x'}))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThatThrownBy(() -> ClientMessage.decode('?', new byte[0]))
                .isInstanceOf(TerraneException.Rejected.class);
    }

    @Test
    void positionCountsFromTheBeginningOfTheWholeText() {
        var sql = "SELECT 1;\nCREATE\n  TABEL x";
        var error =
                TerraneException.rejected(ErrorCode.INVALID_SQL, "line 2, column 3: found 'TABEL'");

        assertThat(PostgresError.of(error, sql, 10))
                .isEqualTo(
                        new PostgresError(
                                "42601", "found 'TABEL' (TRN-002)", sql.indexOf("TABEL") + 1));
    }
}
