package terrane.frontend.job.rules;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.SampleSink;
import terrane.core.table.MetricTables;
import terrane.core.time.Clock;
import terrane.frontend.job.rules.GroupState.RuleState;
import terrane.frontend.job.rules.RuleGroup.Rule;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.frontend.write.MetricSamples;
import terrane.frontend.write.WriteService;
import terrane.query.promql.Evaluator;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;
import terrane.query.promql.StepSeries;
import terrane.query.promql.Steps;
import terrane.query.promql.parse.PromParser;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Evaluates the rules of one group, and writes their samples. For one thread.
final class GroupEvaluator {
    private final QueryService queries;
    private final WriteService writes;
    private final AlertMemory alertMemory;
    private final Clock clock;

    /// The series that each recording rule wrote last. One that ends gets a stale marker. After a
    /// change of the frontend it gets none, and ends five minutes later.
    private Map<Rule, Set<Labels>> written = Map.of();

    /// @param value of a histogram its count, for alerts and templates
    private record Sample(double value, @Nullable NativeHistogram histogram) {
        static Sample of(StepSeries series) {
            var histogram = series.histogram(0);
            return new Sample(
                    histogram == null ? series.values()[0] : histogram.count(), histogram);
        }
    }

    GroupEvaluator(
            QueryService queries, WriteService writes, AlertMemory alertMemory, Clock clock) {
        this.alertMemory = alertMemory;
        this.queries = queries;
        this.writes = writes;
        this.clock = clock;
    }

    /// A rule that fails keeps its alerts, and the other rules still run.
    GroupState evaluate(RuleGroup group, GroupState before, long now, Session session)
            throws InterruptedException {
        alertMemory.hold(before);
        var states = new ArrayList<RuleState>();
        var nextWritten = new HashMap<Rule, Set<Labels>>();
        var known = before.of(group.rules());
        for (var rule : group.rules()) {
            long began = clock.nanos();
            var alerts = known.get(states.size()).map(RuleState::alerts).orElse(List.of());
            var series = written.getOrDefault(rule, Set.of());
            var error = "";
            try {
                long time = now - group.offsetMillis();
                var found = query(rule.query(), time, session);
                checkLimit(found.size(), group);
                if (rule.isAlert()) {
                    var functions =
                            new TemplateFunctions(promql -> values(query(promql, time, session)));
                    var raised =
                            FoundAlerts.of(
                                    rule, values(found), alerts, functions, alertMemory, now);
                    // A new evaluator knows the series of alerts from their state.
                    var ended = alertSamples(alerts).keySet();
                    alerts = Alert.next(rule, alerts, raised.alerts(), now, group.intervalMillis());
                    write(alertSamples(alerts), ended, time, session);
                    error = raised.error();
                } else {
                    var samples = recorded(rule, found);
                    write(samples, series, time, session);
                    series = samples.keySet();
                }
            } catch (TerraneException e) {
                error = e.text();
            }
            nextWritten.put(rule, series);
            states.add(
                    new RuleState(
                            rule.identity(),
                            error,
                            (double) (clock.nanos() - began) / 1e9,
                            alerts));
        }
        written = nextWritten;
        var state = new GroupState(now, states);
        alertMemory.hold(state);
        return state;
    }

    private static void checkLimit(int count, RuleGroup group) {
        if (group.limit() != 0 && count > group.limit()) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the rule has too many series; aggregate them: series=%d limit=%d",
                    count,
                    group.limit());
        }
    }

    private Map<Labels, Sample> query(String promql, long time, Session session)
            throws InterruptedException {
        var expression = PromParser.parse(promql, time);
        var found = new LinkedHashMap<Labels, Sample>();
        queries.queryMetrics(
                promql,
                session,
                (store, memory) ->
                        new Evaluator(store, Steps.instant(time), Evaluator.LOOKBACK_MILLIS, memory)
                                .evaluate(expression).stream()
                                        .filter(series -> series.has(0))
                                        .forEach(series ->
                                                found.put(series.labels(), Sample.of(series))));
        return found;
    }

    private static Map<Labels, Double> values(Map<Labels, Sample> samples) {
        var values = new LinkedHashMap<Labels, Double>();
        samples.forEach((labels, sample) -> values.put(labels, sample.value()));
        return values;
    }

    private static Map<Labels, Sample> recorded(Rule rule, Map<Labels, Sample> found) {
        var samples = new LinkedHashMap<Labels, Sample>();
        found.forEach((labels, value) ->
                samples.put(labels.with(rule.labels()).with(Labels.NAME, rule.name()), value));
        checkDistinct(samples.size(), found.size());
        return samples;
    }

    static void checkDistinct(int distinct, int all) {
        if (distinct < all) {
            throw PromValues.invalid(
                    "vector contains metrics with the same labelset after applying rule labels");
        }
    }

    /// The metrics `ALERTS` and `ALERTS_FOR_STATE`.
    private static Map<Labels, Sample> alertSamples(List<Alert> alerts) {
        var samples = new LinkedHashMap<Labels, Sample>();
        for (var alert : alerts.stream().filter(Alert::isActive).toList()) {
            var labels = Labels.of(alert.labels());
            samples.put(
                    labels.with(Labels.NAME, "ALERTS").with("alertstate", alert.state().word()),
                    new Sample(1, null));
            samples.put(
                    labels.with(Labels.NAME, "ALERTS_FOR_STATE"),
                    new Sample(Math.floor((double) alert.activeMillis() / 1_000), null));
        }
        return samples;
    }

    /// @param before the series of the last evaluation
    private void write(Map<Labels, Sample> values, Set<Labels> before, long time, Session session)
            throws InterruptedException {
        var samples = new MetricSamples();
        values.forEach((labels, sample) -> {
            samples.series(labels);
            add(samples, time, sample);
        });
        for (var labels : before) {
            if (!values.containsKey(labels)) {
                samples.series(labels);
                samples.add(time, SampleSink.ABSENT);
            }
        }
        if (!values.isEmpty() || !before.isEmpty()) {
            writes.write(samples, session, MetricTables.DEFAULT_NAME);
        }
        if (samples.refusedCount() > 0) {
            throw PromValues.invalid(samples.reason());
        }
    }

    private static void add(MetricSamples samples, long time, Sample sample) {
        var histogram = sample.histogram();
        if (histogram == null) {
            samples.add(time, sample.value());
            return;
        }
        try {
            samples.add(time, histogram.withoutResetHint().checked(false));
        } catch (TerraneException.Rejected e) { // a difference may have negative counts
            samples.refuseOfSeries(e.text());
        }
    }
}
