package terrane.core.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;

class WriteGapWaitTest {
    private final WriteGapWait wait = new WriteGapWait(0);

    private boolean isOver(long gapMillis, long millis) {
        return wait.isOver(Optional.of(Duration.ofMillis(gapMillis)), millis * 1_000_000);
    }

    @Test
    void waitEndsSoonWithoutWriters() {
        assertThat(wait.isOver(Optional.empty(), 900_000_000)).isFalse();
        assertThat(wait.isOver(Optional.empty(), 1_000_000_000)).isTrue();
    }

    @Test
    void otherFrontendsMayReportALongerGap() {
        assertThat(isOver(5, 10)).isFalse();
        assertThat(isOver(40, 150)).isFalse();
        assertThat(isOver(40, 300)).isFalse();
        assertThat(isOver(40, 350)).isTrue();
    }

    @Test
    void slowWriterIsWaitedForButNotForEver() {
        assertThat(isOver(0, 100)).isFalse();
        assertThat(isOver(0, 2_000)).isFalse();
        assertThat(isOver(0, 2_200)).isTrue();
    }
}
