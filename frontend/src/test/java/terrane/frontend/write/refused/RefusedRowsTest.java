package terrane.frontend.write.refused;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.access.Access;
import terrane.core.table.TableName;
import terrane.frontend.SleepClock;
import terrane.frontend.session.Session;
import terrane.wire.message.RefusedRowsReport;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

class RefusedRowsTest {
    private static final Address SELF = new Address("frontend", 4000);

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final SleepClock clock = new SleepClock();
    private final RefusedRows refused = new RefusedRows(registry, clock);

    private void add(String reason, String row) {
        var client = Session.Client.ofTask("test", Optional.empty(), () -> Access.OPEN);
        refused.add(RefusedRows.Protocol.LOKI, client, TableName.of("t"), reason, row, 2);
    }

    private List<RefusedRowsReport> entries() {
        return refused.since(0, SELF).entries();
    }

    @Test
    void floodIsCountedWholeAndKeptInPart() {
        for (int second = 1; second <= 12; second++) {
            for (int i = 0; i < 500; i++) {
                add("reason " + second + " " + i, "");
            }
            assertThat(entries()).hasSize(Math.min(100 * second, 1_000));
            clock.sleep(Duration.ofSeconds(1));
        }
        assertThat(registry.counter("terrane_frontend_rows_refused", "protocol", "loki").count())
                .isEqualTo(12_000);
    }

    @Test
    void equalMistakesShareAnEntryWithAShortAndCleanExcerpt() {
        add("first", "a");
        add("second", "b");
        long seen = refused.since(0, SELF).version();
        add("first", "\0" + "😀".repeat(1_000));
        assertThat(entries()).extracting(RefusedRowsReport::count).containsExactly(2L, 4L);
        assertThat(refused.since(seen, SELF).entries())
                .extracting(RefusedRowsReport::excerpt)
                .containsExactly("\uFFFD" + "😀".repeat(249) + "\uFFFD…");
    }
}
