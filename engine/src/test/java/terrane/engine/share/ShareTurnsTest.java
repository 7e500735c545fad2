package terrane.engine.share;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class ShareTurnsTest {
    @Test
    void turnsGrowWhileFewRowsPassAndLeaveWorkForEachThread() {
        assertThat(lengths(new ShareTurns(100, 1_000, 2), 1))
                .containsExactly(1, 4, 20, 38, 19, 9, 5, 2, 1, 1);
    }

    @Test
    void turnHasWhatFits() {
        assertThat(lengths(new ShareTurns(10, 1_000, 1), 300)).containsExactly(1, 3, 3, 3);
        assertThat(lengths(new ShareTurns(3, 1_000, 1), 5_000)).containsExactly(1, 1, 1);
        assertThat(lengths(new ShareTurns(3, 0, 1), 0)).containsExactly(1, 1, 1);
    }

    private static List<Integer> lengths(ShareTurns turns, long bytesOfShare) {
        var lengths = new ArrayList<Integer>();
        int end = 0;
        for (var next = turns.next(); next.isPresent(); next = turns.next()) {
            var turn = next.get();
            assertThat(turn.from()).isEqualTo(end);
            end = turn.to();
            lengths.add(turn.to() - turn.from());
            turns.end(turn, bytesOfShare * lengths.getLast());
        }
        return lengths;
    }
}
