package terrane.duckdb.function;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.ZonedDateTime;

class PatternFunctionsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    YYYY-MM-DD"T"HH24:MI:SS.US|2024-12-30T00:05:09.123456
                    FF9 ms HH12 am OF TZ|123456789 123 12 am +01 CET
                    IYYY-IW-ID DDD Q J CC|2025-01-1 365 4 2460675 21
                    Day, FMDay FMDDth Mon MONTH.|Monday   , Monday 30th Dec DECEMBER .
                    "Year" Year RM FMMI|Year 4ear XII  5
                    """)
    void timeIsWrittenAsByPostgres(String pattern, String text) {
        var time = ZonedDateTime.parse("2024-12-30T00:05:09.123456789+01:00[Europe/Berlin]");
        assertThat(new TimePattern(pattern).format(time)).isEqualTo(text);
    }

    @Test
    void hoursOfAnIntervalGoBeyondADay() {
        assertThat(
                        new TimePattern("YY MM DD HH24:MI:SS.MS")
                                .formatInterval(14, 3, 198_062_500_000L))
                .isEqualTo("01 02 03 55:01:02.500");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    12.345|999.99|'  12.35'
                    -0.5|990.0|'  -0.5'
                    0.5|FM9.99|.5
                    1234.5|FM9G999G999D00|1,234.50
                    1234|999|' ###'
                    1|9.|' 1'
                    -485|999PR|<485>
                    -12|999MI|' 12-'
                    12|S0999|+0012
                    102|FM999th|102nd
                    485|FMRN|CDLXXXV
                    1234.5|9.99EEEE|' 1.23e+03'
                    """)
    void numberIsWrittenAsByPostgres(String number, String pattern, String text) {
        assertThat(new NumberPattern(pattern).format(number)).isEqualTo(text);
    }
}
