package terrane.frontend.read.plan;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.read.plan.QueryPlan.Method;
import terrane.query.plan.PieceRefusal;

/// Decides what follows a method that has failed.
public final class Fallbacks {
    private Fallbacks() {}

    /// Whether the next method may succeed where one has failed. If not, the query fails or starts
    /// again.
    public static boolean canContinue(Method failed, TerraneException e) {
        return switch (failed) {
            // Pieces ask fewer regions at a time.
            case AGGREGATES, ROWS -> isBeyondScan(e) || e.code() == ErrorCode.OVERLOADED;
            // The next method words a mistake as the statement is written.
            case PUSHDOWN, KEYSET, STAGES ->
                    isBeyondScan(e)
                            || switch (e.code()) {
                                case INVALID_QUERY, INVALID_SQL, COLUMN_NOT_FOUND, QUERY_FAILED ->
                                        true;
                                default -> false;
                            };
            case DATANODE, DISTRIBUTED ->
                    e instanceof TerraneException.Rejected
                            && switch (e.code()) {
                                // The datanode has no room for all files at once, or the statement
                                // failed on some row. DuckDB does not say why a streamed result
                                // fails, but the frontend's run will.
                                case TOO_LARGE, INVALID_SQL -> true;
                                default -> false;
                            };
            case INTERVALS, FRONTEND -> false;
        };
    }

    /// Whether the pieces of a plan that has failed may succeed if they leave its windows and ranks
    /// to DuckDB. Not if they had too many rows already.
    public static boolean needsCutWithoutWindows(QueryPlan failed, TerraneException e) {
        return failed instanceof QueryPlan.Pushdown(var cut, _, _)
                && (cut.hasWindows() || cut.hasRanks())
                && canContinue(Method.PUSHDOWN, e)
                && PieceRefusal.of(e) != PieceRefusal.MANY_ROWS;
    }

    private static boolean isBeyondScan(TerraneException e) {
        return switch (e.code()) {
            case UNSUPPORTED, TOO_LARGE, OUT_OF_MEMORY, INTERNAL -> true;
            default -> false;
        };
    }
}
