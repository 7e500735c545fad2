package terrane.frontend.protocol.postgres;

/// An error that only this protocol knows, such as a name of a prepared statement that does not
/// exist.
final class PostgresException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String state;
    private final String reason;

    /// @param state PostgreSQL's code
    PostgresException(String state, String reason) {
        super(reason);
        this.state = state;
        this.reason = reason;
    }

    PostgresError error() {
        return new PostgresError(state, reason, 0);
    }
}
