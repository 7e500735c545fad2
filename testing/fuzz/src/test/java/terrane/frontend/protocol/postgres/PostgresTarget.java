package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.query.sql.parse.StatementText;

/// Reads a message of a PostgreSQL client: its type, then its body. The values of parameters must
/// become constants, whatever type the client names, and never a part of the statement.
public final class PostgresTarget {
    private static final int[] TYPES = {
        0, 16, 17, 20, 21, 23, 25, 26, 700, 701, 1043, 1082, 1083, 1114, 1184, 1700, 2950
    };

    private PostgresTarget() {}

    public static void read(byte[] input) {
        if (input.length == 0) {
            return;
        }
        byte[] body = new byte[input.length - 1];
        System.arraycopy(input, 1, body, 0, body.length);
        if (ClientMessage.decode(input[0], body) instanceof ClientMessage.Bind bind) {
            for (int i = 0; i < Math.min(4, bind.values().size()); i++) {
                for (int type : TYPES) {
                    value(type, ClientMessage.isBinary(bind.areBinary(), i), bind.values().get(i));
                }
            }
        }
    }

    private static void value(int type, boolean isBinary, byte @Nullable [] value) {
        String constant;
        try {
            constant = ParameterText.of(type, isBinary, value);
        } catch (TerraneException.Rejected refused) {
            return; // another type may fit
        }
        var statements = StatementText.split("SELECT " + constant + " AS z");
        var words = statements.getFirst().words();
        boolean isOne = statements.size() == 1 && words.getLast().equals("z") && words.size() <= 9;
        if (!isOne) {
            throw new AssertionError("more than a constant: " + constant);
        }
    }
}
