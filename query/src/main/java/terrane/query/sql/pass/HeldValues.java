package terrane.query.sql.pass;

import terrane.query.sql.tree.Expr;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// About what the states of some aggregates take that DuckDB cannot move to the disk, because they
/// keep their values.
///
/// @param rowBytes without texts
public record HeldValues(long rowBytes, long groupBytes) {
    public static final HeldValues NONE = new HeldValues(0, 0);

    static final String LISTS = "list|array_agg|string_agg|group_concat|listagg";

    private static final String PERCENTILES = "median|mad|quantile|quantile_cont|quantile_disc";
    private static final String NAMES = PERCENTILES + "|" + LISTS;

    /// Their states have a fixed size, but a large one.
    private static final String LARGE = "approx_quantile|reservoir_quantile|approx_top_k";

    private static final Pattern CALL =
            Pattern.compile("(?i)\\b(?:(%s)|%s)\"?\\((DISTINCT )?".formatted(LARGE, NAMES));

    private static final Pattern PERCENTILE =
            Pattern.compile("(?i)\\b(?:%s)\"?\\(".formatted(PERCENTILES));

    /// These make several rows of each one that they read.
    private static final Pattern MULTIPLYING = Pattern.compile("(?i)\\b(unnest\\(|UNPIVOT )");

    private static final int MULTIPLIED_ROWS = 4;

    private static final HeldValues OF_LARGE = new HeldValues(0, 20_000);

    /// Before they are counted, groups with large states are taken to have so many rows.
    private static final int LARGE_GROUP_ROWS = 16;

    /// The same for lists. Among many groups, DuckDB begins a state for nearly each row that does
    /// not follow one of its group.
    private static final int LIST_ROWS = 2;

    private static final int VALUE_BYTES = 24;

    /// Of a value that is a short list, as for a percentile with weights.
    private static final int PAIR_BYTES = 240;

    private static final int LIST_BYTES = 512;

    static HeldValues of(Expr call) {
        if (call.function().matches(LARGE)) {
            return OF_LARGE;
        }
        long lists =
                call.function().matches(NAMES)
                        ? 1 + call.node().path("order_bys").path("orders").size()
                        : 0;
        boolean isOfPairs =
                call.arguments().stream()
                        .limit(1)
                        .anyMatch(value -> value.function().equals("list_value"));
        return new HeldValues(lists * (isOfPairs ? PAIR_BYTES : VALUE_BYTES), lists * LIST_BYTES);
    }

    /// A guess from the text of a statement, which spares most statements their parsing.
    ///
    /// @param sql as DuckDB has printed it
    /// @return 0 if it surely has no such groups
    public static long guessRowBytes(String sql) {
        long bytes =
                sql.contains("GROUP BY")
                        ? CALL.matcher(sql).results().mapToLong(HeldValues::guessRowBytes).sum()
                        : VALUE_BYTES * PERCENTILE.matcher(sql).results().count();
        bytes += sql.contains(PercentileCall.WEIGHTED) ? PAIR_BYTES : 0;
        return bytes > 0 && MULTIPLYING.matcher(sql).find() ? MULTIPLIED_ROWS * bytes : bytes;
    }

    private static long guessRowBytes(MatchResult call) {
        if (call.group(2) != null) {
            return 1; // distinct values are mostly few
        }
        return call.group(1) == null
                ? VALUE_BYTES + LIST_BYTES / LIST_ROWS
                : OF_LARGE.groupBytes / LARGE_GROUP_ROWS;
    }

    HeldValues plus(HeldValues other) {
        return new HeldValues(rowBytes + other.rowBytes, groupBytes + other.groupBytes);
    }

    /// A text is held in a buffer that doubles, and once more in the result.
    public long bytes(long rowCount, long groupCount, long textBytes) {
        return rowCount * rowBytes + groupCount * groupBytes + 3 * textBytes;
    }
}
