package terrane.sim.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import terrane.sim.Scenarios;
import terrane.sim.cluster.SimulationRun;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Removes one safety check after the other, and checks that the simulation notices it at the seed
/// that `docs/testing/mutations.md` names.
class MutationTest {
    private static final Path TABLE = Path.of("..", "..", "docs", "testing", "mutations.md");

    private static final Path MODEL = Path.of("..", "model", "runs");

    /// Number of parts of a table row, with the empty ones outside of the first and the last bar.
    private static final int CELLS = 8;

    /// Any change of the product changes what a seed does. If a seed notices nothing any more, the
    /// test tries the next ones: at most this many for all mutations together, of a quarter of a
    /// second each. Some mutations are noticed by one seed in seventy, so a table that is old
    /// throughout takes some hundred.
    private static final int OTHERS_MAX = 1_500;

    private static final MutatedRun RUNS = new MutatedRun();

    /// @param scenario empty, like `seed` and `reported`, if the simulation does not notice the
    ///   mutation
    /// @param variant variant of the model without the same check; empty if there is none
    private record Row(
            String mutation, String scenario, String seed, String reported, String variant) {
        boolean isCaught() {
            return !seed.isEmpty();
        }
    }

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    private static List<Row> table() throws IOException {
        var rows = new ArrayList<Row>();
        for (var line : Files.readAllLines(TABLE)) {
            var cells = line.split("\\|", -1);
            if (cells.length == CELLS && cells[1].strip().startsWith("`")) {
                rows.add(
                        new Row(
                                cells[1].strip().replace("`", ""),
                                cells[3].strip(),
                                cells[4].strip(),
                                cells[5].strip(),
                                cells[6].strip().replace("`", "")));
            }
        }
        return rows;
    }

    @Test
    void theTableNamesEveryMutationOnce() throws IOException {
        assertThat(table())
                .extracting(Row::mutation)
                .containsExactlyInAnyOrderElementsOf(
                        Mutation.ALL.stream().map(Mutation::name).toList());
    }

    @Test
    void everyMutationIsNoticedBySimulationOrModel() throws IOException {
        var fails =
                Files.readAllLines(MODEL).stream()
                        .filter(line -> line.startsWith("fails ") || line.startsWith("loops "))
                        .map(line -> line.split(" +", -1)[1])
                        .toList();
        assertThat(table())
                .allSatisfy(row -> {
                    assertThat(row.isCaught() || !row.variant().isEmpty()).isTrue();
                    assertThat(row.variant().isEmpty() || fails.contains(row.variant())).isTrue();
                });
    }

    @Test
    void theSimulationNoticesEveryCheckThatIsMissing() throws IOException {
        var missed = new ArrayList<String>();
        int others = 0;
        for (var row : table()) {
            if (row.isCaught()) {
                long seed = Long.parseLong(row.seed());
                boolean noticed = noticed(row, seed);
                while (!noticed && others++ < OTHERS_MAX) {
                    noticed = noticed(row, ++seed);
                }
                if (!noticed) {
                    missed.add(row.toString());
                } else if (seed != Long.parseLong(row.seed())) {
                    System.out.println("the table is old: " + row + " noticed by seed " + seed);
                }
            }
        }
        assertThat(missed).isEmpty();
    }

    /// Returns whether the run fails without the check and passes with it. For the table's own
    /// seeds, only the soak repeats the second run.
    private static boolean noticed(Row row, long seed) {
        boolean isKnown = seed == Long.parseLong(row.seed()) && !Boolean.getBoolean("terrane.soak");
        return !RUNS.mutated(row.mutation(), row.scenario(), seed).broken().isEmpty()
                && (isKnown || RUNS.unmutated(row.scenario(), seed).problems().isEmpty());
    }

    @Test
    void weavingAloneChangesNothing() {
        var plain = new SimulationRun(Scenarios.named("moves", 1), 1).execute();
        assertThat(RUNS.unmutated("moves", 1).digest()).isEqualTo(plain.digest());
    }

    @Test
    void aMutationOfWhatIsNotThereIsRefused() {
        refused(
                new MethodPatch(
                        "terrane.core.Node", "gone", MethodPatch.WHOLE, 1, new Replacement.True()));
        refused(
                new MethodPatch(
                        "terrane.core.Node", "toString", "PeerId.gone", 1, new Replacement.True()));
        refused(
                new MethodPatch(
                        "terrane.core.Gone", "gone", MethodPatch.WHOLE, 1, new Replacement.True()));
    }

    private static void refused(MethodPatch cut) {
        var classes = new MutatedClasses(List.of(new Mutation("none", List.of(cut))));
        assertThatThrownBy(classes::loadAll).isInstanceOf(IllegalStateException.class);
    }
}
