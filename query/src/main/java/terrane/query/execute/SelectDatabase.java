package terrane.query.execute;

import org.apache.arrow.memory.BufferAllocator;

import terrane.core.time.Clock;
import terrane.duckdb.DuckDatabase;

import java.nio.file.Path;

/// The [DuckDatabase] of a frontend.
public final class SelectDatabase implements AutoCloseable {
    /// See [DuckDatabase.Limits].
    public record Limits(Path folder, long memoryBytes, int threads) {}

    private final DuckDatabase database;

    public SelectDatabase(Limits limits, Clock clock) {
        this(
                DuckDatabase.open(
                        new DuckDatabase.Limits(
                                limits.folder(), limits.memoryBytes(), limits.threads()),
                        clock));
    }

    SelectDatabase(DuckDatabase database) {
        this.database = database;
    }

    public SelectSession session(long deadlineNanos) {
        return new SelectSession(database.session(deadlineNanos));
    }

    public Clock clock() {
        return database.clock();
    }

    public BufferAllocator allocator() {
        return database.allocator();
    }

    @Override
    public void close() {
        database.close();
    }
}
