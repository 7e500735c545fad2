package terrane.query.plan;

import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token.Kind;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// The value of `now()` in all parts of a statement. These run one after the other, and on several
/// machines, so DuckDB's own clock would give each another one.
public record StatementTime(Instant now) {
    /// The rules write each way to read the clock so.
    private static final String CALL = "now()";

    /// @param sql as DuckDB has printed it after the rules
    /// @return the same with a constant for each call
    public String fill(String sql) {
        if (!sql.contains(CALL)) {
            return sql;
        }
        String constant = "CAST('%s' AS TIMESTAMPTZ)".formatted(now.truncatedTo(ChronoUnit.MICROS));
        var filled = new StringBuilder();
        int copied = 0;
        var lexer = new Lexer(sql);
        for (var token = lexer.next(); token.kind() != Kind.END; token = lexer.next()) {
            if (token.kind() == Kind.WORD && sql.startsWith(CALL, token.begin())) {
                filled.append(sql, copied, token.begin()).append(constant);
                copied = token.begin() + CALL.length();
            }
        }
        return filled.append(sql, copied, sql.length()).toString();
    }
}
