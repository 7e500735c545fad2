package terrane.frontend.protocol.mysql;

import terrane.core.MemoryLimiter;
import terrane.query.sql.dialect.MySqlDialect;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.parse.StatementText;

/// Reads the execution of a prepared statement if the first byte is zero, otherwise the text of a
/// query. The value of a parameter must never become a part of the statement.
public final class MySqlTarget {
    private static final StatementText TEXT = StatementText.split("SELECT $1 AS z").getFirst();

    private MySqlTarget() {}

    public static void read(byte[] input) {
        if (input.length == 0 || input[0] != 0) {
            var _ = StatementText.split(MySqlDialect.translate(input, new SessionVariables(), 1));
            return;
        }
        var sql =
                new MySqlStatement(TEXT, new MemoryLimiter("fuzzing", 1 << 20))
                        .bind(new PacketReader(input));
        var statements = StatementText.split(sql);
        var words = statements.getFirst().words();
        if (statements.size() != 1 || !words.getLast().equals("z") || words.size() > 9) {
            throw new AssertionError("more than a constant: " + sql);
        }
    }
}
