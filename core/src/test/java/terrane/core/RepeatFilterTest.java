package terrane.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class RepeatFilterTest {
    @Test
    void eachKindOfMessagePassesOnceAMinute() {
        var filter = new RepeatFilter();
        long minute = Duration.ofMinutes(1).toNanos();
        assertThat(filter.admit("node -1 denies Read", 0)).isTrue();
        assertThat(filter.admit("node 22 denies Read", minute - 1)).isFalse();
        assertThat(filter.admit("node 22 denies Write", minute - 1)).isTrue();
        assertThat(filter.admit("node 3 denies Read", minute)).isTrue();
        assertThat(filter.admit("node 3 denies Read", minute + 1)).isFalse();
    }
}
