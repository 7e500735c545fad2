package terrane.frontend.job.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.table.TableName;
import terrane.query.promql.Labels;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/// Tests rule files, the states of an alert, and who may evaluate a group.
class RuleGroupTest {
    private static final long SECOND_NANOS = 1_000_000_000;

    private static RuleGroup group(String rule) {
        return RuleGroup.parse("groups:\n- name: g\n  interval: 10s\n  rules:\n  - " + rule)
                .getFirst();
    }

    /// @param condition whether it holds, at each evaluation
    /// @return the state after each, in capitals if Alertmanager hears of it
    private static String states(String times, String condition) {
        var rule = group("{alert: A, expr: up, " + times + "}").rules().getFirst();
        var alerts = List.<Alert>of();
        var states = new StringBuilder();
        for (int i = 0; i < condition.length(); i++) {
            long now = 1_000_000 + 10_000L * i;
            var found =
                    condition.charAt(i) == '1'
                            ? List.of(Alert.found(Labels.EMPTY, Map.of(), 1, now))
                            : List.<Alert>of();
            alerts = Alert.next(rule, alerts, found, now, 10_000);
            char state = alerts.isEmpty() ? '-' : alerts.getFirst().state().name().charAt(0);
            states.append(
                    alerts.stream().anyMatch(alert -> alert.isUnsent(now))
                            ? state
                            : Character.toLowerCase(state));
            alerts = alerts.stream().map(alert -> alert.sent(now)).toList();
        }
        return states.toString();
    }

    @ParameterizedTest
    @CsvSource({
        "for: 0s, 0110011, -FfRrFf",
        "for: 20s, 110111101, pp-ppFfRp",
        "for: 0s, 11111111, FfffffFf",
        "keep_firing_for: 20s, 1001000, FfffffR",
    })
    void alertsChangeTheirStatesAsInPrometheus(String times, String condition, String expected) {
        assertThat(states(times, condition)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {record: a, expr: sum(} | line 5:
                    {record: a, expr: "up[5m]"} | instant vector
                    {record: a, alert: b, expr: up} | either
                    {record: a, expr: up, for: 1m} | unknown key
                    {alert: a, expr: up, for: soon} | soon
                    {alert: a, expr: up, annotations: {a: "{{ $x }}"}} | no variable $x
                    {alert: a} | missing
                    """)
    void wrongRuleIsRefused(String rule, String reason) {
        assertThatThrownBy(() -> group(rule))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining(reason);
    }

    @Test
    void groupIsDueOnceInEachInterval() {
        var group = group("{record: a, expr: up}");
        long due = group.dueMillis(1_000_000);
        assertThat(due).isBetween(990_001L, 1_000_000L).isEqualTo(group.dueMillis(due + 9_999));
        assertThat(group.dueMillis(due + 10_000)).isEqualTo(due + 10_000);
    }

    @Test
    void leaseIsTakenOverOnlyAfterItsHolderMustHaveStopped() {
        var groups = Set.of(TableName.of("file/g"));
        var first = new GroupLeases(new UUID(0, 1));
        var second = new GroupLeases(new UUID(0, 2));
        var lease = wanted(first.changes(groups, List.of(), 0));
        assertThat(second.changes(groups, lease, 0)).isEmpty();
        lease = wanted(first.changes(groups, lease, 4 * SECOND_NANOS));
        long seen = 13 * SECOND_NANOS;
        long valid = GroupLeases.VALID_TIMEOUT.toNanos();
        assertThat(second.changes(groups, lease, seen)).isEmpty();
        assertThat(second.changes(groups, lease, seen + valid)).isEmpty();
        var takeover = second.changes(groups, lease, seen + 2 * valid);
        assertThat(second.isUrgent(takeover)).isTrue();
        assertThat(wanted(takeover).getFirst().holder()).isEqualTo(new UUID(0, 2));
        assertThat(first.changes(Set.of(), lease, seen))
                .as("the group was deleted")
                .containsExactly(CatalogObject.Replacement.drop(lease.getFirst()));
    }

    private static List<CatalogObject.GroupLease> wanted(List<CatalogObject.Replacement> changes) {
        return changes.stream()
                .map(change -> (CatalogObject.GroupLease) change.wanted().orElseThrow())
                .toList();
    }
}
