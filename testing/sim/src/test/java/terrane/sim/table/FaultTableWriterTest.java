package terrane.sim.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.LocalDate;
import java.util.List;

/// The document shows the result of every cell.
class FaultTableWriterTest {
    private static final FaultCase GOOD =
            new FaultCase(FaultMoment.OPENING, FaultTarget.SOURCE, Fault.KILL);
    private static final FaultCase BAD =
            new FaultCase(FaultMoment.OPENING, FaultTarget.TARGET, Fault.KILL);

    private static final int CELLS = FaultTable.cells().size();

    @Test
    void cellThatDoesNotHoldIsMarked() {
        var text = FaultTableWriter.of(List.of(BAD), List.of());
        assertThat(text).contains("%d cells; %d hold, 1 do not.".formatted(CELLS, CELLS - 1));
        assertThat(text).contains("| source | R |").contains("| target | B ✗ |");
    }

    @Test
    void cellThatFailsUnderTwoSeedsCountsOnce() {
        assertThat(FaultTableWriter.of(List.of(BAD, BAD), List.of())).contains(" hold, 1 do not.");
    }

    @Test
    void cellsThatWereTriedNameTheirDay() {
        var tried =
                List.of(
                        new RealProcessResult(
                                GOOD, MigrationEnd.RECLAIMED, LocalDate.of(2026, 11, 22)));
        assertThat(FaultTableWriter.of(List.of(), tried))
                .contains("| source | killed | reclaimed | 2026-11-22 |");
    }
}
