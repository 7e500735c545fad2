package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import terrane.core.TerraneException;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/// Collects the mistakes in Terrane that requests between nodes meet. When one ends a method of a
/// query, the next method answers, and no comparison of answers would show it.
final class HiddenFailures extends Handler {
    private final List<Throwable> failures = new ArrayList<>();

    @Override
    public synchronized void publish(LogRecord record) {
        if (record.getLevel().equals(Level.SEVERE)
                && record.getThrown() != null
                && !(record.getThrown() instanceof TerraneException)) {
            failures.add(record.getThrown());
        }
    }

    /// Fails if there were any since the last call.
    synchronized void check() {
        var found = List.copyOf(failures);
        failures.clear();
        assertThat(found).as("logged as errors").isEmpty();
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
