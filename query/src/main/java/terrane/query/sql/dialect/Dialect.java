package terrane.query.sql.dialect;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rules of SQL that a cluster can choose. They are options of the database `public`, so that
/// they hold on every frontend; datanodes get queries to which they were applied.
///
/// @param hasIntegerDivision whether `5/2` is 2, or else 2.5
/// @param keepsCase whether names of tables, columns and databases without quotes stay as they are
///   written, or else become lower case
public record Dialect(boolean hasIntegerDivision, boolean keepsCase) {
    public static final Dialect DEFAULT = new Dialect(true, false);

    /// That of the release with format level 1.
    public static final Dialect FORMAT_1 = new Dialect(false, true);

    public static final String INTEGER_DIVISION = "sql.integer_division";
    public static final String KEEP_CASE = "sql.keep_case";

    /// @param options of the database `public`
    public static Dialect of(Map<String, String> options) {
        return new Dialect(
                !"false".equalsIgnoreCase(options.get(INTEGER_DIVISION)),
                "true".equalsIgnoreCase(options.get(KEEP_CASE)));
    }

    public static boolean isOption(String name) {
        return name.equals(INTEGER_DIVISION) || name.equals(KEEP_CASE);
    }

    /// As [#of] reads them.
    public SortedMap<String, String> options() {
        return new TreeMap<>(
                Map.of(
                        INTEGER_DIVISION,
                        Boolean.toString(hasIntegerDivision),
                        KEEP_CASE,
                        Boolean.toString(keepsCase)));
    }
}
