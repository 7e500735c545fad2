package terrane.query.sql.lex;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

/// Converts an index in an SQL text to line and column, for error messages.
public final class SqlPosition {
    private SqlPosition() {}

    /// @param offset in characters from 0
    /// @return an error whose message begins with line and column, both from 1
    public static TerraneException.Rejected rejected(
            String sql, int offset, ErrorCode code, String message) {
        return new TerraneException.Rejected(code, of(sql, offset) + ": " + message, null);
    }

    /// Returns for example `line 3, column 14`; both start at 1.
    public static String of(String sql, int offset) {
        int end = Math.min(offset, sql.length());
        int line = 1;
        int begin = 0;
        for (int at = sql.indexOf('\n'); at >= 0 && at < end; at = sql.indexOf('\n', at + 1)) {
            line++;
            begin = at + 1;
        }
        return "line " + line + ", column " + (sql.codePointCount(begin, end) + 1);
    }
}
