package terrane.frontend.session;

import org.jspecify.annotations.NullMarked;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.parse.StatementText;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/// What PREPARE and `SET @name` have stored in a session. For one thread.
@NullMarked
public final class PreparedStatements {
    /// Of statements and variables together. A program prepares dozens; these limits keep a
    /// connection that never deallocates at a few megabytes.
    static final int COUNT_MAX = 1_000;

    static final int CHARS_MAX = 1 << 20;

    /// @param types of the first parameters, as SQL
    /// @param schema of tables without a schema in their name
    public record Prepared(StatementText text, List<String> types, String schema) {
        public int parameterCount() {
            return Math.max(types.size(), text.parameterCount());
        }

        private long chars() {
            return text.sql().length() + types.stream().mapToLong(String::length).sum();
        }
    }

    private final Map<String, Prepared> statements = new HashMap<>();

    /// Their values as SQL.
    private final Map<String, String> variables = new HashMap<>();

    private UnaryOperator<String> dialect = UnaryOperator.identity();

    /// @param translation rewrites a statement as the client's protocol does with those that come
    ///   directly
    public void setDialect(UnaryOperator<String> translation) {
        dialect = translation;
    }

    /// Rewrites a statement that the client has sent within a string.
    public String translate(String sql) {
        return dialect.apply(sql);
    }

    public Optional<Prepared> find(String name) {
        return Optional.ofNullable(statements.get(name));
    }

    /// @throws TerraneException.Rejected if the session has no room for it
    public void put(String name, Prepared statement) {
        put(statements, name, statement, Prepared::chars);
    }

    public Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name));
    }

    /// @throws TerraneException.Rejected if the session has no room for it
    public void setVariable(String name, String value) {
        put(variables, name, value, String::length);
    }

    private <T> void put(Map<String, T> map, String name, T value, ToLongFunction<T> size) {
        var before = map.get(name);
        int count = statements.size() + variables.size() + (before == null ? 1 : 0);
        long chars =
                statements.values().stream().mapToLong(Prepared::chars).sum()
                        + variables.values().stream().mapToLong(String::length).sum()
                        + size.applyAsLong(value)
                        - (before == null ? 0 : size.applyAsLong(before));
        if (count > COUNT_MAX || chars > CHARS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the session has too many prepared statements and variables; DEALLOCATE some:"
                            + " count=%d count_max=%d chars=%d chars_max=%d",
                    count,
                    COUNT_MAX,
                    chars,
                    CHARS_MAX);
        }
        map.put(name, value);
    }

    /// @return whether there was such a statement
    public boolean remove(String name) {
        return statements.remove(name) != null;
    }

    /// Removes all statements. The variables stay.
    public void clear() {
        statements.clear();
    }
}
