package terrane.frontend.protocol.prometheus;

import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.TableName;
import terrane.frontend.job.rules.Alert;
import terrane.frontend.job.rules.GroupState;
import terrane.frontend.job.rules.GroupState.RuleState;
import terrane.frontend.job.rules.RuleGroup;
import terrane.frontend.job.rules.RuleStore;
import terrane.frontend.job.rules.RuleStore.StoredGroup;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.session.Session;
import terrane.frontend.statement.StatementExecutor;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Takes rule files, and shows rules and alerts as Prometheus' HTTP API does.
public record RulesApi(StatementExecutor executor, RuleStore store) {
    public List<ApiEndpoint> endpoints() {
        return List.of(
                new ApiEndpoint(
                        "GET PUT POST DELETE",
                        "/v1/prometheus/rules/{name}",
                        this::file,
                        PrometheusApi::fail),
                PrometheusApi.endpoint("/rules", this::rules),
                PrometheusApi.endpoint("/alerts", this::alerts));
    }

    private static String readable(Session session) {
        session.client().check(Privilege.READ, new AccessScope.OneDatabase(session.schema()));
        return session.schema();
    }

    private void file(ApiCall call) throws InterruptedException {
        var session = call.session();
        var key =
                new ObjectKey(
                        ObjectKey.Kind.RULES,
                        TableName.of(session.schema(), call.pathPart("name")));
        switch (call.method()) {
            case "GET" -> {
                var _ = readable(session);
                var file = store.file(key);
                call.send(200, "application/yaml", file.text().getBytes(StandardCharsets.UTF_8));
            }
            case "DELETE" -> {
                executor.changeDocument(key, Optional.empty(), session);
                PrometheusApi.success(call, Map.of("groups", 0, "rules", 0));
            }
            default -> {
                var text = call.file();
                var groups = RuleGroup.parse(text);
                executor.changeDocument(key, Optional.of(text), session);
                int rules = groups.stream().mapToInt(group -> group.rules().size()).sum();
                PrometheusApi.success(call, Map.of("groups", groups.size(), "rules", rules));
            }
        }
    }

    /// The groups of the session's database, in their order.
    private Map<StoredGroup, GroupState> states(ApiCall call) throws InterruptedException {
        var database = readable(call.session());
        var groups =
                store.groups().stream()
                        .filter(group -> group.name().schema().equals(database))
                        .toList();
        var stored =
                groups.isEmpty()
                        ? Map.<TableName, GroupState>of()
                        : store.load(database, Optional.empty());
        var states = new LinkedHashMap<StoredGroup, GroupState>();
        groups.forEach(
                group -> states.put(group, stored.getOrDefault(group.name(), GroupState.NONE)));
        return states;
    }

    private void alerts(ApiCall call) throws InterruptedException {
        var alerts = new ArrayList<Map<String, Object>>();
        states(call)
                .forEach((stored, state) ->
                        state.of(stored.group().rules())
                                .forEach(rule -> alerts.addAll(show(active(rule)))));
        PrometheusApi.success(call, Map.of("alerts", alerts));
    }

    private static boolean isWanted(ApiCall call, String parameter, String value) {
        return call.parameter(parameter).isEmpty() || call.parameters(parameter).contains(value);
    }

    private void rules(ApiCall call) throws InterruptedException {
        var groups = new ArrayList<Map<String, Object>>();
        boolean hasAlerts = !call.parameter("exclude_alerts").orElse("").matches("(?i)true|t|1");
        states(call)
                .forEach((stored, state) -> {
                    var group = stored.group();
                    var file = stored.file().key().shortName();
                    var states = state.of(group.rules());
                    var rules = new ArrayList<Map<String, Object>>();
                    for (int i = 0; i < states.size(); i++) {
                        var rule = group.rules().get(i);
                        if (isWanted(call, "type", rule.isAlert() ? "alert" : "record")
                                && isWanted(call, "rule_name[]", rule.name())) {
                            rules.add(
                                    show(rule, states.get(i), state.evaluatedMillis(), hasAlerts));
                        }
                    }
                    if (!rules.isEmpty()
                            && isWanted(call, "rule_group[]", group.name())
                            && isWanted(call, "file[]", file)) {
                        groups.add(
                                Map.of(
                                        "name", group.name(),
                                        "file", file,
                                        "rules", rules,
                                        "interval", seconds(group.intervalMillis()),
                                        "limit", group.limit(),
                                        "evaluationTime",
                                                state.rules().stream()
                                                        .mapToDouble(RuleState::seconds)
                                                        .sum(),
                                        "lastEvaluation", time(state.evaluatedMillis())));
                    }
                });
        PrometheusApi.success(call, Map.of("groups", groups));
    }

    private static BigDecimal seconds(long millis) {
        return millis % 1_000 == 0
                ? BigDecimal.valueOf(millis / 1_000)
                : BigDecimal.valueOf(millis, 3);
    }

    private static String time(long millis) {
        return millis == 0 ? "0001-01-01T00:00:00Z" : Instant.ofEpochMilli(millis).toString();
    }

    private static List<Alert> active(Optional<RuleState> state) {
        return state.stream()
                .flatMap(rule -> rule.alerts().stream())
                .filter(Alert::isActive)
                .toList();
    }

    private static Map<String, Object> show(
            RuleGroup.Rule rule,
            Optional<RuleState> state,
            long evaluatedMillis,
            boolean hasAlerts) {
        var shown = new LinkedHashMap<String, Object>();
        shown.put("type", rule.isAlert() ? "alerting" : "recording");
        shown.put("name", rule.name());
        shown.put("query", rule.query());
        shown.put("labels", rule.labels());
        shown.put(
                "health",
                state.map(known -> known.error().isEmpty() ? "ok" : "err").orElse("unknown"));
        state.map(RuleState::error)
                .filter(error -> !error.isEmpty())
                .ifPresent(error -> shown.put("lastError", error));
        shown.put("evaluationTime", state.map(RuleState::seconds).orElse(0.0));
        shown.put("lastEvaluation", time(state.isPresent() ? evaluatedMillis : 0));
        if (rule.isAlert()) {
            var alerts = active(state);
            shown.put(
                    "state",
                    alerts.stream()
                            .map(Alert::state)
                            .max(Comparator.naturalOrder())
                            .orElse(Alert.State.RESOLVED)
                            .word());
            shown.put("duration", seconds(rule.forMillis()));
            shown.put("keepFiringFor", seconds(rule.keepMillis()));
            shown.put("annotations", rule.annotations());
            shown.put("alerts", show(hasAlerts ? alerts : List.of()));
        }
        return shown;
    }

    private static List<Map<String, Object>> show(List<Alert> alerts) {
        return alerts.stream()
                .map(alert ->
                        Map.<String, Object>of(
                                "labels", alert.labels(),
                                "annotations", alert.annotations(),
                                "state", alert.state().word(),
                                "activeAt", time(alert.activeMillis()),
                                "value", alert.value()))
                .toList();
    }
}
