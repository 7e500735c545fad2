package terrane.query.plan;

/// Ends the attempt to run a query in a faster way than over all of its rows in one DuckDB.
public final class OtherQueryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reason;

    /// @param reason what the query does that makes it impossible
    public OtherQueryException(String reason) {
        super(reason, null, false, false); // no stack trace, because it is an ordinary outcome
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }

    public static void unless(boolean isKnown, String reason) {
        if (!isKnown) {
            throw new OtherQueryException(reason);
        }
    }
}
