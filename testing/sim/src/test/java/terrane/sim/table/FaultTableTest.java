package terrane.sim.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Runs the fault table: one cell in seven in every build, and each with several seeds in the soak.
///
/// `-Dterrane.cell=MOMENT-ROLE-FAULT` runs the cells whose names begin so and prints their events;
/// `-Dterrane.fault-table=write` writes the document.
class FaultTableTest {
    private static final Path DOCUMENT = Path.of("..", "..", "docs", "testing", "fault-table.md");
    private static final long FIRST = 1;
    private static final int SOAK_SEEDS = 10;
    private static final String ONLY = System.getProperty("terrane.cell", "");

    private static final int EVERY =
            ONLY.isEmpty() && !RealProcessResult.WRITES
                    ? Integer.getInteger("terrane.cells.every", 1)
                    : 1;

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @Test
    void everyCellHoldsAndTheDocumentSaysSo() throws IOException {
        var reports = new ArrayList<FaultCaseRun.Report>();
        for (var cell : cells()) {
            seeds().forEach(seed -> reports.add(reported(cell, seed)));
        }
        var bad = reports.stream().filter(report -> !report.isGood()).toList();
        System.out.println("cells run=" + reports.size() + " bad=" + bad.size() + ends(reports));
        var broken = bad.stream().map(FaultCaseRun.Report::cell).toList();
        var document = FaultTableWriter.of(broken, RealProcessResult.load());
        if (RealProcessResult.WRITES && ONLY.isEmpty()) {
            Files.writeString(DOCUMENT, document);
        }
        assertThat(bad.stream().map(FaultCaseRun.Report::text).toList()).isEmpty();
        assertThat(Files.readString(DOCUMENT))
                .as("written again with -Dterrane.fault-table=write")
                .isEqualTo(document);
    }

    private static List<FaultCase> cells() {
        var cells = FaultTable.cells();
        return IntStream.range(0, cells.size())
                .filter(i -> i % EVERY == 0)
                .mapToObj(cells::get)
                .filter(cell -> cell.toString().startsWith(ONLY))
                .toList();
    }

    /// Drops the events of a run, because thousands of them take too much memory.
    private static FaultCaseRun.Report reported(FaultCase cell, long seed) {
        var report = new FaultCaseRun(cell, seed).execute();
        if (!ONLY.isEmpty()) {
            System.out.println(String.join("\n", report.events()));
        }
        return report.withoutEvents();
    }

    private static LongStream seeds() {
        var only = Long.getLong("terrane.seed");
        if (only != null) {
            return LongStream.of(only);
        }
        int count = Boolean.getBoolean("terrane.soak") ? SOAK_SEEDS : 1;
        return LongStream.range(FIRST, FIRST + count);
    }

    private static Map<MigrationEnd, Integer> ends(List<FaultCaseRun.Report> reports) {
        Map<MigrationEnd, Integer> ends = new EnumMap<>(MigrationEnd.class);
        reports.forEach(report -> report.end().ifPresent(end -> ends.merge(end, 1, Integer::sum)));
        return ends;
    }
}
