package terrane.frontend.job.rules;

import terrane.core.access.Access;
import terrane.core.time.SystemClock;
import terrane.frontend.FrontendParts;
import terrane.frontend.session.Session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Evaluates a rule file at the times that a test chooses, in place of the scheduler.
public final class RuleFileRun {
    private final List<RuleGroup> groups;
    private final List<GroupEvaluator> evaluators = new ArrayList<>();
    private final List<GroupState> states = new ArrayList<>();
    private final Session session;

    /// @throws terrane.core.TerraneException.Rejected if the file has a mistake
    public RuleFileRun(String yaml, FrontendParts frontend, String database) {
        groups = RuleGroup.parse(yaml);
        var memory = AlertMemory.newLimiter();
        for (var _ : groups) {
            evaluators.add(
                    new GroupEvaluator(
                            frontend.queries(),
                            frontend.writes(),
                            new AlertMemory(memory),
                            new SystemClock()));
            states.add(GroupState.NONE);
        }
        var client = Session.Client.ofTask("rules", Optional.empty(), () -> Access.OPEN);
        session = new Session(client, database, Duration.ofMinutes(1));
    }

    /// Evaluates each group once, and returns the states of all rules.
    public List<GroupState.RuleState> evaluate(long millis) throws InterruptedException {
        for (int i = 0; i < groups.size(); i++) {
            states.set(
                    i, evaluators.get(i).evaluate(groups.get(i), states.get(i), millis, session));
        }
        return states.stream().flatMap(state -> state.rules().stream()).toList();
    }
}
