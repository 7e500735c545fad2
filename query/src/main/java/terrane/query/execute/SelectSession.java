package terrane.query.execute;

import org.apache.arrow.memory.BufferAllocator;
import org.duckdb.DuckDBConnection;

import terrane.duckdb.DuckSession;

import java.sql.SQLException;
import java.sql.Statement;

/// A [DuckSession] of a frontend.
public final class SelectSession implements AutoCloseable {
    private final DuckSession session;

    SelectSession(DuckSession session) {
        this.session = session;
    }

    public DuckDBConnection connection() throws SQLException {
        return session.connection();
    }

    public <T extends AutoCloseable> T keep(T resource) {
        return session.keep(resource);
    }

    public Statement statement() throws SQLException {
        return session.statement();
    }

    public void execute(String sql) throws SQLException {
        session.execute(sql);
    }

    public <T> T run(DuckSession.Step<T> step) throws InterruptedException {
        return session.run(step);
    }

    BufferAllocator allocator() {
        return session.allocator();
    }

    void checkTime() {
        session.checkTime();
    }

    @Override
    public void close() {
        session.close();
    }
}
