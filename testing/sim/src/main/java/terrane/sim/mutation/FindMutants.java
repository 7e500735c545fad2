package terrane.sim.mutation;

import terrane.sim.Scenarios;
import terrane.sim.repartition.RepartitionCase;

import java.io.PrintStream;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// `java … terrane.sim.mutation.FindMutants [FIRST_SEED [COUNT [MUTATION [SCENARIO]]]]` prints for
/// each mutation the first seed whose run fails because of it.
public final class FindMutants {
    private static final int SEEDS_MAX = 2_000;

    /// A prime, so that consecutive seeds get cells that differ much.
    private static final int STRIDE = 101;

    private final PrintStream out;
    private final MutatedRun runs = new MutatedRun();

    private FindMutants(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] arguments) {
        long first = arguments.length > 0 ? Long.parseLong(arguments[0]) : 1;
        long count = arguments.length > 1 ? Long.parseLong(arguments[1]) : SEEDS_MAX;
        var wanted = arguments.length > 2 ? arguments[2] : "";
        var scenario = arguments.length > 3 ? arguments[3] : "";
        Logger.getLogger("").setLevel(Level.OFF);
        var found = new FindMutants(System.out);
        var mutations =
                wanted.isEmpty() || wanted.equals("all")
                        ? Mutation.ALL.stream().map(Mutation::name).toList()
                        : List.of(wanted.split(",", -1));
        for (var mutation : mutations) {
            found.search(mutation, first, count, scenario);
        }
        System.exit(0);
    }

    /// The cells of splits and merges that match a pattern such as `MERGE-.*-KILL` take turns.
    private static String scenario(String wanted, long seed) {
        var cells =
                RepartitionCase.all().stream()
                        .map(RepartitionCase::toString)
                        .filter(cell -> cell.matches(wanted))
                        .toList();
        if (!cells.isEmpty()) {
            return cells.get(Math.floorMod(seed * STRIDE, cells.size()));
        }
        return wanted.isEmpty() ? Scenarios.of(seed).name() : wanted;
    }

    private void search(String mutation, long first, long count, String wanted) {
        long reached = 0;
        for (long seed = first; seed < first + count; seed++) {
            var scenario = scenario(wanted, seed);
            var result = runs.mutated(mutation, scenario, seed);
            reached += result.reached();
            if (!result.broken().isEmpty() && runs.unmutated(scenario, seed).problems().isEmpty()) {
                var problem = result.broken().getFirst().lines().limit(3).toList();
                out.printf("| %s | %s | %d | %s |%n", mutation, scenario, seed, problem);
                return;
            }
        }
        out.printf("| %s | | | not noticed, seeds=%d reached=%d |%n", mutation, count, reached);
    }
}
