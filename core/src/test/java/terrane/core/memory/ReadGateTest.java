package terrane.core.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;
import terrane.core.time.InterruptedOutage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

class ReadGateTest {
    private final ReadGate gate = new ReadGate("datanode", Duration.ofSeconds(1));
    private final List<String> ended = new ArrayList<>();

    private ReadGate.Read enter(String name) {
        return gate.enter(_ -> ended.add(name));
    }

    @Test
    void theYoungestReadsAreEndedAndNoMoreAreAdmitted() {
        var oldest = enter("a");
        var _ = enter("b");
        var youngest = enter("c");

        assertThat(gate.shed(1)).isEqualTo(2);
        youngest.close();

        assertThat(ended).containsExactly("c", "b");
        assertThat(gate.counts()).isEqualTo(new ReadGate.Counts(1, 1, 0, 2, true));
        assertThatThrownBy(() -> enter("d"))
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessageContaining("heap of the datanode");
        oldest.close();
        enter("d").close();
    }

    @Test
    void aLimitThatNobodyReachesGoesAway() {
        var _ = gate.shed(0);

        for (int i = 0; i < 100; i++) {
            gate.widen();
        }

        assertThat(gate.counts().isLimited()).isFalse();
    }

    @Test
    void readsWaitInTheirOrderAlsoBehindOneThatGivesUp() throws Exception {
        var _ = gate.shed(0);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var line = new ArrayList<Future<ReadGate.Read>>();
            while (line.size() < 3) {
                line.add(threads.submit(() -> gate.await(_ -> {})));
                awaitWaiting(line.size());
            }
            line.get(0).cancel(true);
            awaitWaiting(2);

            gate.widen();

            var second = line.get(1).get();
            assertThat(gate.counts().waiting()).isEqualTo(1);
            second.close();
            line.get(2).get().close();
        }
    }

    @Test
    void anInterruptedWaitSaysWhatWasMissing() {
        var _ = gate.shed(0);
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> gate.await(_ -> {}))
                .isInstanceOf(InterruptedOutage.class)
                .hasMessageContaining("more heap");
    }

    private void awaitWaiting(int count) {
        while (gate.counts().waiting() != count) {
            Thread.onSpinWait();
        }
    }
}
