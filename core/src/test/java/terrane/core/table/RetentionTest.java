package terrane.core.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class RetentionTest {
    private static TableSchema table(ColumnType time, Map<String, String> options) {
        var ts = new Column(1, "ts", time, Column.Semantic.TIMESTAMP, false);
        return new TableSchema(1, List.of(ts), MergeMode.LAST_ROW)
                .withOptions(new TreeMap<>(options));
    }

    @ParameterizedTest
    @CsvSource({
        "TimestampSecond, 1h30m, 1_000_000",
        "TimestampMillisecond, 1h30m, 1_000_000_250",
        "TimestampMicrosecond, 5400s, 1_000_000_250_000",
        "TimestampNanosecond, 90 minutes, 1_000_000_250_000_000",
        "TimestampNanosecond, forever, -9_223_372_036_854_775_808",
        "TimestampSecond, 60y, -1_892_450_600",
    })
    void rowsExpireInTheUnitOfTheirTime(String type, String ttl, String expected) {
        var now = Instant.ofEpochSecond(1_005_400, 250_000_000);
        var time =
                List.of(
                                ColumnType.TIMESTAMP_SECOND,
                                ColumnType.TIMESTAMP_MILLISECOND,
                                ColumnType.TIMESTAMP_MICROSECOND,
                                ColumnType.TIMESTAMP_NANOSECOND)
                        .stream()
                        .filter(candidate -> candidate.label().equals(type))
                        .findFirst()
                        .orElseThrow();
        assertThat(Retention.of(table(time, Map.of("ttl", ttl)), now).oldestTime())
                .isEqualTo(Long.parseLong(expected.replace("_", "")));
        assertThat(Retention.of(table(time, Map.of()), now).oldestTime()).isEqualTo(Long.MIN_VALUE);
    }
}
