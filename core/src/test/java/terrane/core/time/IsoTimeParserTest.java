package terrane.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Random;

class IsoTimeParserTest {
    private static final ZoneOffset EAST = ZoneOffset.ofHours(8);

    @ParameterizedTest
    @CsvSource({
        "2025-3-10 0:00:00, 2025-03-09T16:00:00Z",
        "2025/3/10, 2025-03-09T16:00:00Z",
        "2025 3 10 1:2:3, 2025-03-09T17:02:03Z",
        "2025-03-10   10:, 2025-03-10T02:00:00Z",
        "2025-03-10T10:05:06., 2025-03-10T02:05:06Z",
        "2025-03-10 24:00:00, 2025-03-10T16:00:00Z",
        "1969-12-31 23:59:59.9999999999Z, 1969-12-31T23:59:59.999999999Z",
        "2025-03-10 10:00:00.5 +05:45, 2025-03-10T04:15:00.5Z",
        "2025-03-10 10:00:00+08:30:15, 2025-03-10T01:29:45Z",
        "2025-07-10 10:00:00 europe/berlin, 2025-07-10T08:00:00Z",
        "2025-03-10 10:00:00 EST, 2025-03-10T15:00:00Z",
        "2025-03-10 10:00:00 utc, 2025-03-10T10:00:00Z",
        "2025-03-10 10:00:00 UTC+3, 2025-03-10T07:00:00Z",
        "0002-01-01 (BC) 08:00:00, -0001-01-01T00:00:00Z",
        "12025-03-10 08:00, +12025-03-10T00:00:00Z"
    })
    void textIsInTheGivenZoneUnlessItNamesOne(String text, Instant expected) {
        assertThat(IsoTimeParser.parseInstant(text, EAST)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2025/3-10",
                "2025-02-30",
                "2025-03-10 24:00:01",
                "2025-03-10 10",
                "2025-03-10 10:00:60",
                "2025-03-10 10:00:00 PM",
                "2025-03-10 10:00:00 Mars/Olympus",
                "10/03/25",
                "20250310"
            })
    void otherTextIsNoTime(String text) {
        assertThat(IsoTimeParser.parseInstant(text, EAST)).isEmpty();
    }

    @Test
    void shortYearIsReadOnRequest() {
        assertThat(IsoTimeParser.parseInstantOfAnyYear("25-3-10 8:00", EAST))
                .contains(Instant.parse("0025-03-10T00:00:00Z"));
    }

    @Test
    void dateHasNoTime() {
        assertThat(IsoTimeParser.parseDate("2025/3/1")).contains(LocalDate.of(2025, 3, 1));
        assertThat(IsoTimeParser.parseDate("2025-03-01 00:00:00")).isEmpty();
    }

    @Test
    void usualFormsMeanTheSameAsByTheGeneralRule() {
        var random = new Random(1);
        var ends =
                List.of(
                        "",
                        "",
                        "Z",
                        "z",
                        ".",
                        ".5",
                        ".1234567891",
                        ".25+01",
                        "-05:45",
                        "+19",
                        "+0130",
                        ".5 UTC",
                        " ",
                        "x");
        var berlin = ZoneId.of("Europe/Berlin");
        for (int i = 0; i < 5_000; i++) {
            var text =
                    String.format(
                            Locale.ROOT,
                            "%04d-%02d-%02d%s%02d:%02d:%02d%s",
                            random.nextInt(2_100),
                            random.nextInt(14),
                            random.nextInt(33),
                            random.nextBoolean() ? "T" : " ",
                            random.nextInt(26),
                            random.nextInt(3) * 30,
                            random.nextInt(3) * 30,
                            ends.get(random.nextInt(ends.size())));
            assertThat(IsoTimeParser.parseInstant(text, berlin))
                    .as(text)
                    .isEqualTo(IsoTimeParser.parseInstantOfAnyYear(text, berlin));
        }
    }
}
