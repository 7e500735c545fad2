package terrane.frontend.job.rules;

import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// One series of an alerting rule. Times are milliseconds since 1970.
///
/// @param value as the HTTP API prints it
/// @param activeMillis since when the condition holds
/// @param seenMillis when it held last
/// @param changedMillis when the alert came to its state
/// @param sentMillis when Alertmanager last heard of it; 0 for never
public record Alert(
        Map<String, String> labels,
        Map<String, String> annotations,
        String value,
        State state,
        long activeMillis,
        long seenMillis,
        long changedMillis,
        long sentMillis) {
    /// Alertmanager hears of a resolved alert for so long, in case it was down.
    private static final long RESOLVED_MILLIS = Duration.ofMinutes(15).toMillis();

    /// Of a rule, beside those that were resolved just now. Alertmanager ends the others by itself
    /// if it has missed them.
    private static final int RESOLVED_COUNT_MAX = 2_000;

    static final long RESEND_MILLIS = Duration.ofMinutes(1).toMillis();

    public enum State {
        RESOLVED,
        PENDING,
        FIRING;

        public String word() {
            return this == RESOLVED ? "inactive" : name().toLowerCase(Locale.ROOT);
        }
    }

    /// A series for which the condition holds at this time.
    static Alert found(Labels labels, Map<String, String> annotations, double value, long now) {
        return new Alert(
                labels.toMap(),
                annotations,
                PromValues.format(value),
                State.PENDING,
                now,
                now,
                now,
                0);
    }

    /// Computes the alerts of a rule after an evaluation.
    ///
    /// @param found each with other labels
    static List<Alert> next(
            RuleGroup.Rule rule,
            List<Alert> before,
            List<Alert> found,
            long now,
            long intervalMillis) {
        var others = new LinkedHashMap<Map<String, String>, Alert>();
        before.forEach(alert -> others.put(alert.labels(), alert));
        var alerts = new ArrayList<Alert>();
        for (var alert : found) {
            var known = others.remove(alert.labels());
            var active = known == null || !known.isActive() ? alert : known.seenAgain(alert);
            boolean isDue =
                    active.state() == State.PENDING
                            && now - active.activeMillis() >= rule.forMillis();
            alerts.add(isDue ? active.in(State.FIRING, now) : active);
        }
        int resolvedCount = 0;
        for (var alert : others.values()) {
            // The first evaluation without the condition was one interval after the last with it.
            boolean isKept =
                    rule.keepMillis() > 0
                            && now - alert.seenMillis() - intervalMillis < rule.keepMillis();
            if (alert.state() == State.FIRING) {
                alerts.add(isKept ? alert : alert.in(State.RESOLVED, now));
            } else if (alert.state() == State.RESOLVED
                    && now - alert.changedMillis() < RESOLVED_MILLIS
                    && resolvedCount++ < RESOLVED_COUNT_MAX) {
                alerts.add(alert);
            }
        }
        return alerts;
    }

    private Alert seenAgain(Alert found) {
        return new Alert(
                labels,
                found.annotations(),
                found.value(),
                state,
                activeMillis,
                found.seenMillis(),
                changedMillis,
                sentMillis);
    }

    private Alert in(State next, long now) {
        return new Alert(
                labels, annotations, value, next, activeMillis, seenMillis, now, sentMillis);
    }

    public boolean isActive() {
        return state != State.RESOLVED;
    }

    /// Whether Alertmanager must hear of it.
    boolean isUnsent(long now) {
        return state != State.PENDING
                && (sentMillis < changedMillis || now - sentMillis >= RESEND_MILLIS);
    }

    /// Since when it [#isUnsent].
    long waitsSinceMillis() {
        return sentMillis < changedMillis ? changedMillis : sentMillis + RESEND_MILLIS;
    }

    Alert sent(long now) {
        return isUnsent(now)
                ? new Alert(
                        labels,
                        annotations,
                        value,
                        state,
                        activeMillis,
                        seenMillis,
                        changedMillis,
                        now)
                : this;
    }
}
