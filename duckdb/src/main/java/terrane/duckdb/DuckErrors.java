package terrane.duckdb;

import org.apache.arrow.memory.OutOfMemoryException;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Converts errors of DuckDB to Terrane's exceptions. DuckDB has no error codes, so this looks at
/// the beginning of the message, which names the kind of error.
public enum DuckErrors {
    /// A failure is the statement's, and goes to the client that wrote it.
    FRONTEND,
    /// A failure is one of the node or its files, until [#ofStatement] or [#ofScan] knows better.
    DATANODE;

    private static final Duration RETRY_AFTER = Duration.ofMillis(200);

    /// DuckDB's driver says only this if a query whose result is streamed fails before its first
    /// rows.
    private static final String NO_REASON = "Invalid result set";

    /// How Arrow wraps an error that comes after the first rows.
    private static final Pattern IN_RESULT =
            Pattern.compile("CDataJniException\\{errno=-?\\d+, message=(.*)}", Pattern.DOTALL);

    /// An excerpt of the query, which is not the one that the user wrote.
    private static final Pattern EXCERPT = Pattern.compile("\\n+LINE \\d+:.*", Pattern.DOTALL);

    private static final Pattern KIND =
            Pattern.compile("^(?:[A-Za-z ]+ Error): ", Pattern.CASE_INSENSITIVE);

    private static final Pattern FAILED_AT_RUN_TIME =
            Pattern.compile("^(Conversion|Invalid Input|Out of Range|Mismatch Type) Error");

    /// DuckDB shows the names of our relations, which mean nothing to anybody.
    private static final Pattern RELATION =
            Pattern.compile("\"?temp\"?\\.\"?main\"?\\.|__terrane_\\d+\\.?");

    /// Advice to change a setting of DuckDB, which no client can.
    private static final Pattern SETTING = Pattern.compile("(?:, or |\\nUse )SET \\w+ ?=[^\\n]*");

    TerraneException overloaded(int sessionsMax) {
        return switch (this) {
            case FRONTEND ->
                    TerraneException.unavailable(
                            ErrorCode.OVERLOADED,
                            "too many queries at once; try again in a moment");
            case DATANODE ->
                    TerraneException.unavailable(
                            ErrorCode.OVERLOADED,
                            "too many scans at once on this datanode, try again in a moment:"
                                    + " max=%d",
                            sessionsMax);
        };
    }

    TerraneException timedOut(Duration timeout) {
        return switch (this) {
            case FRONTEND ->
                    TerraneException.rejected(
                            ErrorCode.TIMED_OUT,
                            "the query took too long and was stopped; select a shorter time or"
                                    + " fewer rows");
            case DATANODE ->
                    TerraneException.unavailable(
                            ErrorCode.TIMED_OUT,
                            "the query took too long on a datanode: timeout=%s",
                            timeout);
        };
    }

    TerraneException shuttingDown() {
        return TerraneException.unavailable(
                ErrorCode.SHUTTING_DOWN,
                "the %s is shutting down",
                name().toLowerCase(Locale.ROOT));
    }

    /// @param cause what a step has thrown
    RuntimeException ofStep(@Nullable Throwable cause, boolean isCancelled) {
        return switch (this) {
            case FRONTEND -> onFrontend(cause);
            case DATANODE -> onDatanode(cause, isCancelled);
        };
    }

    private static RuntimeException onFrontend(@Nullable Throwable cause) {
        return switch (cause) {
            case SQLException sql -> translated(String.valueOf(sql.getMessage()), sql);
            case RuntimeException runtime -> runtime;
            case Error error -> throw error;
            case null, default -> new IllegalStateException("a step of a query failed", cause);
        };
    }

    private static TerraneException translated(String message, Exception cause) {
        return new TerraneException.Rejected(code(message), text(message), cause);
    }

    /// Whether the driver has dropped the reason why a streamed query failed.
    public static boolean lacksReason(@Nullable Throwable failure) {
        return failure instanceof SQLException
                && String.valueOf(failure.getMessage()).endsWith(NO_REASON);
    }

    /// The error of DuckDB within a failure to read its result, if there is one.
    static Optional<SQLException> ofResult(IOException failure) {
        var matcher = IN_RESULT.matcher(String.valueOf(failure.getMessage()));
        return matcher.find()
                ? Optional.of(new SQLException(matcher.group(1), failure))
                : Optional.empty();
    }

    /// For the client: what [#ofStatement] has made of a failure after the first rows.
    public static TerraneException ofDatanode(TerraneException.Rejected failure) {
        var matcher = IN_RESULT.matcher(failure.text());
        return matcher.find() ? translated(matcher.group(1), failure) : failure;
    }

    public static boolean isOutOfMemory(@Nullable Throwable failure) {
        return failure instanceof SQLException
                && code(String.valueOf(failure.getMessage())) == ErrorCode.TOO_LARGE;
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
        text = SETTING.matcher(text).replaceAll("");
        return RELATION.matcher(text).replaceAll("").strip().replace("\n", "; ");
    }

    private static RuntimeException onDatanode(@Nullable Throwable cause, boolean isCancelled) {
        if (cause instanceof TerraneException known) {
            return known;
        }
        if (cause instanceof Error error) {
            throw error;
        }
        if (isCancelled) {
            return unavailable(ErrorCode.TIMED_OUT, "query was cancelled", cause);
        }
        var message = cause == null ? "" : String.valueOf(cause.getMessage());
        if (message.contains("Out of Memory Error") || cause instanceof OutOfMemoryException) {
            return outOfMemory(cause);
        }
        if (message.contains("INTERRUPT Error")) {
            return unavailable(ErrorCode.TIMED_OUT, "query was interrupted", cause);
        }
        if (message.contains("IO Error")) {
            return unavailable(
                    ErrorCode.FOLDER_FAILED, "local disk failed: " + firstLine(message), cause);
        }
        return new TerraneException.Corrupt(
                ErrorCode.CORRUPT_FILE,
                "DuckDB cannot read a data file or run the query of a scan",
                cause);
    }

    /// The data files are sound, so an error that is not about one of them is about the statement.
    /// The frontend translates the message.
    public static RuntimeException ofStatement(TerraneException.Corrupt failure) {
        var message = failure.getCause() == null ? "" : failure.getCause().getMessage();
        return message == null || message.isEmpty() || message.contains(".parquet")
                ? failure
                : new TerraneException.Rejected(ErrorCode.INVALID_SQL, message, failure);
    }

    /// The scan of a region computes nothing that can fail on some row. If DuckDB names no file
    /// either, memory ran out.
    public static RuntimeException ofScan(TerraneException.Corrupt failure) {
        var message = failure.getCause() == null ? "" : failure.getCause().getMessage();
        return message != null && message.contains(NO_REASON) ? outOfMemory(failure) : failure;
    }

    private static RuntimeException outOfMemory(@Nullable Throwable cause) {
        return unavailable(
                ErrorCode.OUT_OF_MEMORY,
                "the query needs more memory than the datanode has for it: select a shorter time or"
                        + " fewer columns, or raise datanode.duckdb.memory",
                cause);
    }

    private static String firstLine(String message) {
        return message.lines().findFirst().orElse("");
    }

    private static RuntimeException unavailable(
            ErrorCode code, String message, @Nullable Throwable cause) {
        return new TerraneException.Unavailable(code, message, RETRY_AFTER, cause);
    }
}
