package terrane.duckdb.function;

/// Refuses the arguments of a function. The driver makes DuckDB's error of the printed stack trace,
/// so this prints as its message alone.
final class BadArgumentException extends RuntimeException {
    BadArgumentException(String message) {
        super(message, null, false, false);
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // the user needs no name of a class
    public String toString() {
        return String.valueOf(getMessage());
    }
}
