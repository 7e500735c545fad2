package terrane.query.result;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The complete result of a SELECT.
///
/// A cell is null, a [Boolean], [Long], [java.math.BigInteger] (for a number that does not fit into
/// a long, such as a large unsigned id), [Double] or [String]. NaN and infinity become null,
/// because JSON cannot represent them. Timestamps are integers in the unit that their type names,
/// as GreptimeDB's clients expect.
///
/// @param rows each as long as `columns`
public record QueryResult(List<ResultColumn> columns, List<List<@Nullable Object>> rows) {
    /// The estimated size of its JSON. 64 MiB is enough for a million rows of eight numbers. A
    /// frontend of 1 GiB has room for several such results at once.
    public static final long BYTES_MAX = 64L << 20;

    /// @param type as GreptimeDB labels it, for example `Float64` or `TimestampMillisecond`
    public record ResultColumn(String name, String type) {}

    /// Rows of columns that are all strings.
    public static QueryResult ofStrings(List<String> columns, List<List<@Nullable Object>> rows) {
        return new QueryResult(
                columns.stream().map(name -> new ResultColumn(name, "String")).toList(), rows);
    }
}
