package terrane.frontend.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.core.FormatLevel.METRICS;
import static terrane.core.FormatLevel.RECOVERY;

import org.junit.jupiter.api.Test;

import terrane.core.FormatLevel;
import terrane.frontend.SleepClock;

import java.time.Duration;

class ClusterLevelTest {
    private final SleepClock clock = new SleepClock();
    private final ClusterLevel level = new ClusterLevel(_ -> reply(), clock);
    private FormatLevel inCatalog = RECOVERY;
    private int requests;

    private FormatLevel reply() {
        requests++;
        return inCatalog;
    }

    @Test
    void frequentQuestionsReachTheMetasrvOnlyNowAndThen() throws Exception {
        assertThat(level.has(METRICS)).isFalse();
        inCatalog = METRICS;
        assertThat(level.has(METRICS)).isFalse();
        assertThat(requests).isEqualTo(1);

        clock.sleep(Duration.ofSeconds(2));
        assertThat(level.has(METRICS)).isTrue();
        clock.sleep(Duration.ofHours(1));
        assertThat(level.has(METRICS)).isTrue();
        assertThat(requests).isEqualTo(2);
    }

    @Test
    void statementWorksRightAfterTheRaise() throws Exception {
        assertThatThrownBy(() -> level.require(METRICS, "downsampling"))
                .hasMessageContainingAll("downsampling", "terrane upgrade");
        inCatalog = METRICS;
        level.require(METRICS, "downsampling");
        assertThat(level.has(METRICS)).isTrue();
    }
}
