package terrane.cli.backup;

import terrane.cli.output.Screen;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.engine.backup.BackupStore;

import java.time.Duration;

/// Shows on standard error how far a backup or a restore is. Several threads may use it.
final class BackupProgress implements AutoCloseable {
    /// Between two lines in a log, where no line can be replaced.
    private static final Duration LINE_INTERVAL = Duration.ofSeconds(10);

    private final boolean isTerminal = Screen.isInteractive();
    private final Screen screen = new Screen(System.err, isTerminal);
    private final Clock clock = new SystemClock();
    private final int tables;
    private int doneTables;
    private long doneBytes;
    private long lineNanos = clock.nanosAfter(LINE_INTERVAL);

    BackupProgress(int tables) {
        this.tables = tables;
    }

    /// For the files of one table.
    BackupStore.Progress ofTable() {
        long[] before = {0};
        return (done, _) -> {
            synchronized (this) {
                doneBytes += Math.max(0, done - before[0]);
                before[0] = Math.max(before[0], done);
                show("");
            }
        };
    }

    synchronized void tableDone() {
        doneTables++;
        show("");
    }

    /// @param detail what the command waits for; may be empty
    synchronized void show(String detail) {
        var text =
                "%d of %d tables, %d MiB copied%s"
                        .formatted(
                                doneTables,
                                tables,
                                doneBytes >> 20,
                                detail.isEmpty() ? "" : "; " + detail);
        if (isTerminal) {
            screen.progress(text);
        } else if (clock.passed(lineNanos)) {
            lineNanos = clock.nanosAfter(LINE_INTERVAL);
            screen.line(text);
        }
    }

    void note(String text) {
        screen.line("terrane: " + text);
    }

    @Override
    public void close() {
        screen.erase();
    }
}
