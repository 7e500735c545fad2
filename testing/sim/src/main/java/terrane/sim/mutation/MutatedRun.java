package terrane.sim.mutation;

import terrane.sim.Scenarios;
import terrane.sim.cluster.NewTablesRun;
import terrane.sim.cluster.RecoveryRun;
import terrane.sim.cluster.SimulationRun;
import terrane.sim.repartition.RepartitionCase;
import terrane.sim.repartition.RepartitionCaseRun;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/// Runs scenarios with all mutations woven into the product and at most one of them active.
public final class MutatedRun {
    private static final String THROWN = "thrown: ";
    private static final String NO_FAULT = "no fault of";
    private static final List<String> INVALID_RUN =
            List.of(THROWN, "thread died", "a thread outside", "a thread waits", "the world hangs");

    private final Method runMethod;

    /// @throws IllegalStateException if the product is not what the mutations were written for
    public MutatedRun() {
        var classes = new MutatedClasses(Mutation.ALL);
        classes.loadAll();
        try {
            runMethod =
                    classes.loadClass(InMutatedClasses.class.getName())
                            .getMethod("run", String.class, long.class, int.class);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /// The result of a run.
    ///
    /// @param problems empty if the simulation noticed nothing
    /// @param reached how often the mutated code ran
    public record Result(List<String> problems, String digest, long reached) {
        /// Returns the broken invariants, and why the cluster did not recover. Empty if the run
        /// ended for another reason, because then neither says anything about the mutation.
        public List<String> broken() {
            return problems.stream().anyMatch(Result::isOtherwise)
                    ? List.of()
                    : problems.stream().filter(problem -> !problem.contains(NO_FAULT)).toList();
        }

        private static boolean isOtherwise(String problem) {
            return INVALID_RUN.stream().anyMatch(problem::contains);
        }
    }

    /// @param mutation name of the mutation
    public Result mutated(String mutation, String scenario, long seed) {
        return run(scenario, seed, Mutation.number(mutation));
    }

    /// Runs a scenario without any mutation.
    public Result unmutated(String scenario, long seed) {
        return run(scenario, seed, ActiveMutation.NONE);
    }

    private Result run(String scenario, long seed, int number) {
        try {
            var result = (String[]) runMethod.invoke(null, scenario, seed, number);
            var problems = List.of(result).subList(2, result.length);
            return new Result(problems, result[0], Long.parseLong(result[1]));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        } catch (InvocationTargetException e) {
            if (number == ActiveMutation.NONE) {
                throw new IllegalStateException("the unmutated product failed", e);
            }
            // The mutation broke the run itself.
            return new Result(List.of(THROWN + e.getCause()), "", 1);
        }
    }

    /// The part that [MutatedClasses] loads.
    public static final class InMutatedClasses {
        private InMutatedClasses() {}

        /// Runs a scenario. Parameters and result are types of the JDK, because the caller's
        /// classes come from another class loader.
        public static String[] run(String scenario, long seed, int number) {
            ActiveMutation.activate(number);
            try {
                if (scenario.equals(NewTablesRun.SCENARIO)) {
                    return result("", NewTablesRun.execute(seed));
                }
                var cell = RepartitionCase.named(scenario);
                if (cell.isPresent()) {
                    return result("", new RepartitionCaseRun(cell.get(), seed).execute());
                }
                var report =
                        RecoveryRun.SCENARIOS.contains(scenario)
                                ? new RecoveryRun(scenario, seed).execute()
                                : new SimulationRun(Scenarios.named(scenario, seed), seed)
                                        .execute();
                return result(report.digest(), report.problems());
            } finally {
                ActiveMutation.activate(ActiveMutation.NONE);
            }
        }

        private static String[] result(String digest, List<String> problems) {
            return Stream.concat(
                            Stream.of(digest, Long.toString(ActiveMutation.reached())),
                            problems.stream())
                    .toArray(String[]::new);
        }
    }
}
