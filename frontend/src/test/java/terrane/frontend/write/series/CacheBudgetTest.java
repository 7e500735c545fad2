package terrane.frontend.write.series;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.stream.IntStream;

class CacheBudgetTest {
    private static final int BYTES = 4 << 20;
    private static final int MANY = 4 * CacheBudget.FEW_SERIES;

    private final CacheBudget budget = new CacheBudget(BYTES);

    @Test
    void aCacheThatWasOfUseGrowsAgain() {
        IntStream.range(0, 3 * MANY).forEach(_ -> budget.countLine());

        assertThat(budget.mustForget(MANY, 0)).isTrue();
        assertThat(budget.mustForget(MANY / 2, BYTES)).isFalse();
        assertThat(budget.mustForget(MANY / 2, BYTES + 1)).isTrue();
    }

    @Test
    void aCacheThatWasOfNoUseStaysSmallForAWhile() {
        IntStream.range(0, MANY).forEach(_ -> budget.countLine());

        assertThat(budget.mustForget(MANY, 0)).isTrue();
        assertThat(budget.mustForget(CacheBudget.FEW_SERIES - 1, 0)).isFalse();
        for (int i = 0; i < 4 * CacheBudget.PAUSE_FACTOR; i++) {
            assertThat(budget.mustForget(CacheBudget.FEW_SERIES, 0)).isTrue();
        }
        assertThat(budget.mustForget(CacheBudget.FEW_SERIES, 0)).isFalse();
    }
}
