package terrane.frontend.job.rules;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// What the last evaluation of a group has left.
///
/// @param evaluatedMillis its time since 1970; 0 if there was none
public record GroupState(long evaluatedMillis, List<RuleState> rules) {
    public static final GroupState NONE = new GroupState(0, List.of());

    /// @param identity see [RuleGroup.Rule#identity]
    /// @param error empty if the evaluation has succeeded
    public record RuleState(String identity, String error, double seconds, List<Alert> alerts) {}

    /// The states of these rules, which may differ from those that were evaluated.
    public List<Optional<RuleState>> of(List<RuleGroup.Rule> wanted) {
        var left = new ArrayList<>(rules);
        var found = new ArrayList<Optional<RuleState>>();
        for (var rule : wanted) {
            found.add(
                    left.stream()
                            .filter(state -> state.identity().equals(rule.identity()))
                            .findFirst());
            found.getLast().ifPresent(left::remove);
        }
        return found;
    }

    GroupState withoutPending() {
        return withAlerts(alerts -> alerts.filter(alert -> alert.state() != Alert.State.PENDING));
    }

    GroupState withoutAlerts() {
        return withAlerts(_ -> Stream.empty());
    }

    /// Those that have waited longest come first, so all get their turn with an Alertmanager that
    /// takes only some in each evaluation.
    List<Alert> unsent() {
        return rules.stream()
                .flatMap(rule -> rule.alerts().stream())
                .filter(alert -> alert.isUnsent(evaluatedMillis))
                .sorted(Comparator.comparingLong(Alert::waitsSinceMillis))
                .toList();
    }

    /// @param taken some of [#unsent]
    GroupState sent(List<Alert> taken) {
        var all = new HashSet<>(taken);
        return withAlerts(alerts ->
                alerts.map(alert -> all.contains(alert) ? alert.sent(evaluatedMillis) : alert));
    }

    private GroupState withAlerts(UnaryOperator<Stream<Alert>> change) {
        return new GroupState(
                evaluatedMillis,
                rules.stream()
                        .map(rule ->
                                new RuleState(
                                        rule.identity(),
                                        rule.error(),
                                        rule.seconds(),
                                        change.apply(rule.alerts().stream()).toList()))
                        .toList());
    }
}
