package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// What a client sends after the start. The names are PostgreSQL's.
sealed interface ClientMessage {
    /// One or more statements, each of which gets its result as text.
    record Query(String sql) implements ClientMessage {}

    /// Prepares a statement.
    ///
    /// @param types object ids of the parameters' types; 0 if the client does not know, and missing
    ///   ones count as 0
    record Parse(String name, String sql, List<Integer> types) implements ClientMessage {}

    /// Gives a prepared statement its values.
    ///
    /// @param areBinary for each value; one for all, or none if all are text
    /// @param resultsAreBinary the same for the columns of the result
    record Bind(
            String portal,
            String statement,
            List<Boolean> areBinary,
            List<byte @Nullable []> values,
            List<Boolean> resultsAreBinary)
            implements ClientMessage {}

    record Describe(boolean isPortal, String name) implements ClientMessage {}

    /// @param rowsMax 0 for all rows
    record Execute(String portal, int rowsMax) implements ClientMessage {}

    record Close(boolean isPortal, String name) implements ClientMessage {}

    record Flush() implements ClientMessage {}

    record Sync() implements ClientMessage {}

    record Terminate() implements ClientMessage {}

    /// A part of a login.
    record Password(byte[] body) implements ClientMessage {}

    /// Data of a COPY, which may still come after its statement was refused.
    record Copy() implements ClientMessage {}

    /// @throws terrane.core.TerraneException.Rejected if the message is malformed
    static ClientMessage decode(int type, byte[] body) {
        var in = new MessageReader(body);
        return switch (type) {
            case 'Q' -> new Query(in.statement());
            case 'P' -> new Parse(in.text(), in.statement(), types(in));
            case 'B' -> bind(in);
            case 'D' -> new Describe(isPortal(in), in.text());
            case 'E' -> new Execute(in.text(), Math.max(0, in.int32()));
            case 'C' -> new Close(isPortal(in), in.text());
            case 'H' -> new Flush();
            case 'S' -> new Sync();
            case 'X' -> new Terminate();
            case 'p' -> new Password(in.rest());
            case 'd', 'c', 'f' -> new Copy();
            default -> throw MessageReader.malformed("there is no type " + type);
        };
    }

    private static boolean isPortal(MessageReader in) {
        return switch (in.int8()) {
            case 'P' -> true;
            case 'S' -> false;
            default -> throw MessageReader.malformed("neither a portal nor a statement");
        };
    }

    private static List<Integer> types(MessageReader in) {
        int count = in.count(Integer.BYTES);
        var types = new ArrayList<Integer>(count);
        for (int i = 0; i < count; i++) {
            types.add(in.int32());
        }
        return types;
    }

    private static List<Boolean> formats(MessageReader in) {
        int count = in.count(Short.BYTES);
        var formats = new ArrayList<Boolean>(count);
        for (int i = 0; i < count; i++) {
            formats.add(in.int16() != 0);
        }
        return formats;
    }

    private static Bind bind(MessageReader in) {
        var portal = in.text();
        var statement = in.text();
        var areBinary = formats(in);
        int count = in.count(Integer.BYTES);
        var values = new ArrayList<byte @Nullable []>(count);
        for (int i = 0; i < count; i++) {
            int length = in.int32();
            values.add(length == -1 ? null : in.raw(length));
        }
        if (areBinary.size() > 1 && areBinary.size() != count) {
            throw MessageReader.malformed("not as many formats as values");
        }
        return new Bind(portal, statement, areBinary, values, formats(in));
    }

    /// Whether the value or column with this index is binary.
    static boolean isBinary(List<Boolean> formats, int index) {
        return switch (formats.size()) {
            case 0 -> false;
            case 1 -> formats.getFirst();
            default -> index < formats.size() && formats.get(index);
        };
    }
}
