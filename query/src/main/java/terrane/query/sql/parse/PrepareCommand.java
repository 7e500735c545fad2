package terrane.query.sql.parse;

import org.jspecify.annotations.NullMarked;

import terrane.query.value.SqlValue;

import java.util.List;
import java.util.Optional;

/// A statement about the prepared statements of a session. Names are in lower case, unless they had
/// quotes.
@NullMarked
public sealed interface PrepareCommand {
    /// PostgreSQL's `PREPARE name (types) AS statement`, which refuses a name that is in use.
    ///
    /// @param types of the first parameters, as SQL
    /// @param schema of tables without a schema in their name
    record PrepareAs(String name, List<String> types, String sql, String schema)
            implements PrepareCommand {}

    /// MySQL's `PREPARE name FROM text`, which replaces a statement of that name.
    record PrepareFrom(String name, Argument text, String schema) implements PrepareCommand {}

    record Execute(String name, List<Argument> arguments) implements PrepareCommand {}

    /// @param name empty for all
    record Deallocate(Optional<String> name) implements PrepareCommand {}

    /// MySQL's `SET @a = 1, @b = 2`, by which its clients pass values to EXECUTE.
    record Assign(List<Assignment> assignments) implements PrepareCommand {}

    record Assignment(String variable, Argument value) {}

    /// A value as the client has written it.
    sealed interface Argument {
        record Constant(SqlValue value) implements Argument {}

        record Variable(String name) implements Argument {}

        /// @param sql an expression whose brackets match
        record Computed(String sql) implements Argument {}
    }
}
