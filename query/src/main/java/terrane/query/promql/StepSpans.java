package terrane.query.promql;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// Evaluates the steps of a query or subquery in spans, one after the other, if its operands do not
/// fit into memory for all steps at once. No step depends on another, so the result is the same.
/// One for each query.
final class StepSpans {
    /// A refusal makes the spans so many times shorter. A join holds two operands and a result.
    private static final int DIVISOR = 3;

    /// Each span finds and sends all series again.
    private static final int SPANS_MAX = 81;

    /// When a subquery fails in its shortest spans, the query around it may still make room.
    /// Without this limit, the attempts would multiply with each level.
    private static final int FAILURES_MAX = 3;

    private final QueryMemory memory;
    private int failures;

    interface Evaluation {
        List<StepSeries> at(Steps span) throws InterruptedException;
    }

    interface Receiver {
        /// @param from the place of the span's first step among all
        /// @param series count as garbage afterwards, unless the span has all steps
        void accept(Steps span, int from, List<StepSeries> series);
    }

    StepSpans(QueryMemory memory) {
        this.memory = memory;
    }

    /// Passes the spans in order of time.
    void forEach(Steps steps, Evaluation evaluation, Receiver receiver)
            throws InterruptedException {
        int length = steps.count();
        int from = 0;
        while (from < steps.count()) {
            var span =
                    new Steps(
                            steps.time(from),
                            steps.interval(),
                            Math.min(length, steps.count() - from));
            long held = memory.heldBytes();
            List<StepSeries> series;
            try {
                series = evaluation.at(span);
            } catch (TerraneException.Rejected e) {
                length = shorten(span, steps, e);
                memory.add(held - memory.heldBytes());
                continue;
            }
            long garbage = span.equals(steps) ? 0 : memory.heldBytes() - held;
            receiver.accept(span, from, series);
            memory.add(-garbage);
            from += span.count();
        }
    }

    /// @return the number of steps to try next
    /// @throws TerraneException.Rejected the refusal, if another attempt is pointless
    private int shorten(Steps span, Steps all, TerraneException.Rejected refusal) {
        if (refusal.code() != ErrorCode.OUT_OF_MEMORY
                || failures >= FAILURES_MAX
                || span.count() <= Math.ceilDiv(all.count(), SPANS_MAX)) {
            failures++;
            throw refusal;
        }
        return Math.ceilDiv(span.count(), DIVISOR);
    }

    /// Joins the series of all spans by their labels.
    ///
    /// @param evaluation gives final labels, and none twice
    List<StepSeries> join(Steps steps, Evaluation evaluation) throws InterruptedException {
        var all = new ArrayList<StepSeries>();
        var joined = new LinkedHashMap<Labels, StepSeries>();
        forEach(
                steps,
                evaluation,
                (span, from, parts) -> {
                    if (span.equals(steps)) {
                        all.addAll(parts);
                        return;
                    }
                    for (var part : parts) {
                        copy(
                                part,
                                joined.computeIfAbsent(
                                        part.labels(),
                                        labels -> memory.series(labels, false, steps.count())),
                                from);
                    }
                });
        all.addAll(joined.values());
        return all;
    }

    private void copy(StepSeries part, StepSeries whole, int from) {
        System.arraycopy(part.values(), 0, whole.values(), from, part.values().length);
        for (int step = 0; part.hasHistograms() && step < part.values().length; step++) {
            memory.add(whole.histograms().set(from + step, part.histogram(step)));
        }
    }
}
