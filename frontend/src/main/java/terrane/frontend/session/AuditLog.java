package terrane.frontend.session;

import terrane.core.TerraneException;
import terrane.core.access.AuditEvent;
import terrane.core.time.Clock;

import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Writes down what clients of this frontend have changed, and which logins failed: one line of
/// JSON each in the log, and the last ones in `information_schema.events`.
public final class AuditLog {
    /// Has a name of its own, so that operators can send it elsewhere.
    private static final System.Logger LOG = System.getLogger("terrane.audit");

    /// At most a few megabytes.
    private static final int EVENTS_MAX = 10_000;

    private static final int ACTION_CHARS_MAX = 500;

    private final Clock clock;
    private final Deque<AuditEvent> events = new ArrayDeque<>(); // guarded by itself

    public AuditLog(Clock clock) {
        this.clock = clock;
    }

    /// @param action without secrets
    /// @param failure empty if it was done
    public void add(
            Optional<String> user,
            String client,
            String action,
            Optional<TerraneException> failure) {
        var event =
                new AuditEvent(
                        clock.now(),
                        user,
                        client,
                        action.substring(0, Math.min(action.length(), ACTION_CHARS_MAX)),
                        failure.map(e -> e.code().text()).orElse(AuditEvent.DONE));
        LOG.log(Level.INFO, event::json);
        synchronized (events) {
            if (events.size() == EVENTS_MAX) {
                events.removeFirst();
            }
            events.addLast(event);
        }
    }

    /// Runs a task, and writes down what became of it.
    ///
    /// @param action empty if the task changes nothing that is audited
    public void run(Optional<String> action, Session.Client client, ClientTask task)
            throws InterruptedException {
        try {
            task.run();
        } catch (TerraneException e) {
            action.ifPresent(
                    text -> add(client.login().name(), client.connection(), text, Optional.of(e)));
            throw e;
        }
        action.ifPresent(
                text -> add(client.login().name(), client.connection(), text, Optional.empty()));
    }

    /// The last events, the oldest first.
    public List<AuditEvent> events() {
        synchronized (events) {
            return List.copyOf(events);
        }
    }
}
