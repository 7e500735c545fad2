package terrane.engine.region;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.time.Duration;

/// Converts errors of DuckDB to Terrane's exceptions. DuckDB has no error codes, so this looks at
/// the beginning of the message, which names the kind of error.
public final class DuckFailure {
    private static final Duration RETRY_AFTER = Duration.ofMillis(200);

    /// DuckDB's driver says only this if a query whose result is streamed fails before its first
    /// rows.
    private static final String NO_REASON = "Invalid result set";

    private DuckFailure() {}

    static RuntimeException of(@Nullable Throwable cause, boolean cancelled) {
        if (cause instanceof TerraneException known) {
            return known;
        }
        if (cause instanceof Error error) {
            throw error;
        }
        if (cancelled) {
            return unavailable(ErrorCode.TIMED_OUT, "query was cancelled", cause);
        }
        var message = cause == null ? "" : String.valueOf(cause.getMessage());
        if (message.contains("Out of Memory Error") || isArrowMemory(cause)) {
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

    private static boolean isArrowMemory(@Nullable Throwable cause) {
        return cause instanceof org.apache.arrow.memory.OutOfMemoryException;
    }

    private static String firstLine(String message) {
        return message.lines().findFirst().orElse("");
    }

    private static RuntimeException unavailable(
            ErrorCode code, String message, @Nullable Throwable cause) {
        return new TerraneException.Unavailable(code, message, RETRY_AFTER, cause);
    }
}
