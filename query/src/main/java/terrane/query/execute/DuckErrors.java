package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.sql.SQLException;
import java.util.regex.Pattern;

/// Converts errors of DuckDB to Terrane's errors with a code. Removes the excerpt of the query from
/// the message, because it is not the query that the user wrote.
final class DuckErrors {
    private static final Pattern EXCERPT = Pattern.compile("\\n+LINE \\d+:.*", Pattern.DOTALL);
    private static final Pattern KIND =
            Pattern.compile("^(?:[A-Za-z ]+ Error): ", Pattern.CASE_INSENSITIVE);

    private static final Pattern FAILED_AT_RUN_TIME =
            Pattern.compile("^(Conversion|Invalid Input|Out of Range|Mismatch Type) Error");

    /// DuckDB shows the names of our relations, which mean nothing to anybody.
    private static final Pattern RELATION =
            Pattern.compile("\"?temp\"?\\.\"?main\"?\\.|__terrane_\\d+\\.?");

    private DuckErrors() {}

    static TerraneException translated(SQLException e) {
        return translated(String.valueOf(e.getMessage()), e);
    }

    static TerraneException translated(String whole, Exception e) {
        return new TerraneException.Rejected(code(whole), text(whole), e);
    }

    private static ErrorCode code(String message) {
        if (message.contains("not found in FROM clause")
                || message.contains("does not have a column named")) {
            return ErrorCode.COLUMN_NOT_FOUND;
        }
        if (message.startsWith("Catalog Error: Table with name")) {
            return ErrorCode.TABLE_NOT_FOUND;
        }
        if (message.startsWith("Out of Memory")) {
            return ErrorCode.TOO_LARGE;
        }
        if (message.startsWith("INTERRUPT")) {
            return ErrorCode.TIMED_OUT;
        }
        if (message.startsWith("Permission Error")) {
            return ErrorCode.UNSUPPORTED;
        }
        if (message.startsWith("INTERNAL") || message.startsWith("FATAL")) {
            return ErrorCode.INTERNAL;
        }
        if (message.startsWith("Binder Error") || message.startsWith("Catalog Error")) {
            return ErrorCode.INVALID_QUERY;
        }
        return FAILED_AT_RUN_TIME.matcher(message).find()
                ? ErrorCode.QUERY_FAILED
                : ErrorCode.INVALID_SQL;
    }

    private static String text(String message) {
        if (message.startsWith("Out of Memory")) {
            return "the query needs more memory than there is; select a shorter time or fewer"
                    + " columns";
        }
        String text = EXCERPT.matcher(message).replaceAll("");
        text = KIND.matcher(text).replaceFirst("");
        return RELATION.matcher(text).replaceAll("").strip().replace("\n", "; ");
    }
}
