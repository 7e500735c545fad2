package terrane.frontend.job.rules;

import terrane.core.rows.RegionBatch;
import terrane.frontend.job.rules.GroupState.RuleState;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// The state of a group as the JSON in its row.
final class GroupStateCodec {
    /// Leaves room for the group's name.
    private static final int BYTES_MAX = RegionBatch.ROW_BYTES_MAX - (4 << 10);

    private static final String SHORTENED =
            "the group has too many alerts to store and list them all; all are sent, but if another"
                + " frontend takes over, the others begin again. Aggregate the series, or divide"
                + " the group: stored=%d alerts=%d";

    private GroupStateCodec() {}

    /// Has as many alerts as fit into a row. The error of a rule says if some are missing.
    static String encode(GroupState state) {
        return JsonMapper.shared().writeValueAsString(fitting(state));
    }

    /// The rules take turns, so small ones keep all their alerts. Firing alerts come first.
    private static GroupState fitting(GroupState state) {
        var rules = state.rules();
        var ranked = rules.stream().map(GroupStateCodec::byUrgency).toList();
        long room = BYTES_MAX - bytes(state.withoutAlerts());
        room -= ranked.stream().filter(all -> !all.isEmpty()).count() * (SHORTENED.length() + 32);
        int most = ranked.stream().mapToInt(List::size).max().orElse(0);
        for (int kept = 0; kept < most; kept++) {
            for (var alerts : ranked) {
                room -= kept < alerts.size() ? bytes(alerts.get(kept)) + 1 : 0;
            }
            if (room < 0) {
                var shortened = new ArrayList<RuleState>();
                for (int i = 0; i < rules.size(); i++) {
                    shortened.add(first(kept, rules.get(i), ranked.get(i)));
                }
                return new GroupState(state.evaluatedMillis(), shortened);
            }
        }
        return state;
    }

    private static List<Alert> byUrgency(RuleState rule) {
        return rule.alerts().stream()
                .sorted(Comparator.comparing(Alert::state).reversed())
                .toList();
    }

    private static RuleState first(int count, RuleState rule, List<Alert> ranked) {
        if (ranked.size() <= count) {
            return rule;
        }
        // Alertmanager ends a resolved alert by itself, and the API lists none.
        long active = ranked.stream().filter(Alert::isActive).count();
        var error = rule.error();
        if (active > count) {
            error += (error.isEmpty() ? "" : ". Also, ") + SHORTENED.formatted(count, active);
        }
        return new RuleState(rule.identity(), error, rule.seconds(), ranked.subList(0, count));
    }

    private static long bytes(Object value) {
        return JsonMapper.shared().writeValueAsBytes(value).length;
    }

    /// A user may have changed the row; then the group begins anew.
    static GroupState decode(String json) {
        try {
            var reader =
                    JsonMapper.shared()
                            .readerFor(GroupState.class)
                            .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
            return Objects.requireNonNullElse(reader.readValue(json), GroupState.NONE);
        } catch (JacksonException e) {
            return GroupState.NONE;
        }
    }
}
