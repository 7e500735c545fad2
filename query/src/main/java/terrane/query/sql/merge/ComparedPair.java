package terrane.query.sql.merge;

import terrane.query.plan.MergeJoin.Match;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A value of each side of a join, and how the right one must compare with the left one.
///
/// @param written its condition, or the BETWEEN of which it is a half; empty for a column of USING
record ComparedPair(Expr left, Expr right, Match match, Optional<Expr> written) {
    /// Types whose values are equal only if their bytes are.
    private static final Pattern KEY_TYPE =
            Pattern.compile("VARCHAR|BLOB|DATE|U?(?:TINYINT|SMALLINT|INTEGER|BIGINT)|TIMESTAMP.*");

    /// DuckDB compares two types of one list in the later one.
    private static final List<List<String>> WIDENINGS =
            List.of(
                    List.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT"),
                    List.of("TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP", "TIMESTAMP_NS"));

    boolean matchesNull() {
        return written.filter(each -> each.isForm("COMPARE_NOT_DISTINCT_FROM")).isPresent();
    }

    boolean isHalf() {
        return written.filter(each -> each.isForm("COMPARE_BETWEEN")).isPresent();
    }

    /// @return empty unless a merge compares values of both types as DuckDB does
    static Optional<String> commonType(String left, String right) {
        if (left.equals(right)) {
            return Optional.of(left).filter(type -> KEY_TYPE.matcher(type).matches());
        }
        return WIDENINGS.stream()
                .filter(types -> types.contains(left) && types.contains(right))
                .map(types -> types.get(Math.max(types.indexOf(left), types.indexOf(right))))
                .findFirst();
    }
}
