package terrane.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.scan.PieceRequest.TimeSpans;

import java.util.HashMap;
import java.util.List;
import java.util.Random;

/// The table may forget a group, but never names another one than a map does.
class SpanGroupsTest {
    /// The last case has more groups than the table has places.
    @ParameterizedTest
    @CsvSource({"1, 3, false", "7, 20, false", "60, 1, false", "1, 3000, true"})
    void findsTheGroupsThatWerePut(long length, int lineCount, boolean forgets) {
        var random = new Random(length + lineCount);
        var spans = new TimeSpans(length, length / 2, -400);
        var table = new SpanGroups(spans);
        var groups = new HashMap<List<Long>, Integer>();
        int forgotten = 0;
        for (int series = 0; series < 2_000; series++) {
            int line = random.nextInt(lineCount);
            long time = random.nextInt(2_000) - 1_000L;
            for (int row = 0; row < 50; row++) {
                time += random.nextInt(4) * (1 + length / 3);
                assertThat(table.moveTo(time)).isEqualTo(spans.last(time));
                assertThat(table.firstTime()).isEqualTo(spans.of(time));
                var key = List.of((long) line, spans.of(time));
                int known = groups.getOrDefault(key, -1);
                int found = table.find(line);
                assertThat(found).isIn(known, -1);
                if (found < 0) {
                    forgotten += known < 0 ? 0 : 1;
                    table.put(line, groups.computeIfAbsent(key, _ -> groups.size()));
                }
            }
        }
        assertThat(forgotten > 0).isEqualTo(forgets);
    }
}
