package terrane.cli.local;

import terrane.cli.role.ServerRole;
import terrane.core.time.Threads;

import java.util.function.Consumer;

/// A node in this process. If it can never serve again, it is closed and reported, and the other
/// nodes continue.
final class InProcessNode implements LocalNode {
    private final String name;
    private final ServerRole role;
    private final Consumer<String> events;
    private final Thread watcher;
    private boolean closed; // guarded by this

    private InProcessNode(String name, ServerRole role, Consumer<String> events) {
        this.name = name;
        this.role = role;
        this.events = events;
        this.watcher = Threads.virtual("watch-" + name, this::watch);
    }

    /// @param name for people, for example `datanode 1`
    /// @param events receives a line when the role fails
    static InProcessNode of(String name, ServerRole role, Consumer<String> events) {
        return new InProcessNode(name, role, events);
    }

    ServerRole role() {
        return role;
    }

    private void watch() {
        try {
            var failure = role.awaitFailure();
            if (closeOnce()) {
                events.accept(
                        "%s ended: %s (%s)".formatted(name, failure.text(), failure.code().text()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return false if the role was closed before
    private synchronized boolean closeOnce() {
        if (closed) {
            return false;
        }
        closed = true;
        role.close();
        return true;
    }

    @Override
    public String note() {
        return "";
    }

    @Override
    public void kill() {} // [#close] takes no time before the node serves

    @Override
    public void close() {
        closeOnce();
        watcher.interrupt();
    }
}
