package terrane.cli.importing.run;

import static terrane.cli.importing.run.CountComparison.number;

import terrane.cli.output.Screen;
import terrane.core.time.Clock;

import java.io.PrintStream;
import java.time.Duration;

/// Shows how far an import is: in one line that changes on a terminal, elsewhere in a plain line
/// now and then. Thread-safe.
final class ImportProgress {
    private static final Duration TERMINAL_INTERVAL = Duration.ofMillis(200);
    private static final Duration LINE_INTERVAL = Duration.ofSeconds(10);

    /// What this process has done.
    record Totals(long rows, Duration elapsed) {}

    private final Screen screen;
    private final boolean isTerminal;
    private final Clock clock;
    private final long beganNanos;
    private long nextNanos;
    private long rows;

    // Rate and time left are measured from the first update, not from before a question or from
    // what an earlier run did.
    private long firstNanos;
    private long firstDone = -1;
    private long firstRows;

    ImportProgress(PrintStream out, boolean isTerminal, Clock clock) {
        this.screen = new Screen(out, isTerminal);
        this.isTerminal = isTerminal;
        this.clock = clock;
        this.beganNanos = clock.nanos();
        this.nextNanos = clock.nanosAfter(isTerminal ? TERMINAL_INTERVAL : LINE_INTERVAL);
    }

    synchronized void update(long done, long total, long sentRows) {
        rows = sentRows;
        if (firstDone < 0) {
            firstNanos = clock.nanos();
            firstDone = done;
            firstRows = sentRows;
            nextNanos = clock.nanosAfter(isTerminal ? TERMINAL_INTERVAL : LINE_INTERVAL);
        } else if (clock.passed(nextNanos)) {
            preview(describe(done, total, (clock.nanos() - firstNanos) / 1e9));
        }
    }

    synchronized void preview(String text) {
        if (!clock.passed(nextNanos)) {
            return;
        }
        nextNanos = clock.nanosAfter(isTerminal ? TERMINAL_INTERVAL : LINE_INTERVAL);
        if (isTerminal) {
            screen.progress(text);
        } else {
            screen.line(text);
        }
    }

    private String describe(long done, long total, double seconds) {
        var text =
                "%s rows, %s a second"
                        .formatted(number(rows), number((long) ((rows - firstRows) / seconds)));
        if (total <= 0 || done <= firstDone) {
            return text;
        }
        long left = (long) Math.ceil(seconds * Math.max(0, total - done) / (done - firstDone));
        long percent = Math.min(100, (long) (100.0 * done / total));
        return "%s, %d%%, %s left".formatted(text, percent, time(Duration.ofSeconds(left)));
    }

    static String time(Duration time) {
        if (time.toHours() > 0) {
            return time.toHours() + " h " + time.toMinutesPart() + " min";
        }
        return time.toMinutes() > 0
                ? time.toMinutes() + " min " + time.toSecondsPart() + " s"
                : time.toSeconds() + " s";
    }

    void note(String text) {
        screen.line("terrane: " + text);
    }

    void print(String text) {
        screen.line(text);
    }

    synchronized Totals totals() {
        return new Totals(rows, Duration.ofNanos(clock.nanos() - beganNanos));
    }

    void erase() {
        screen.erase();
    }
}
