package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.sql.parse.StatementText;

import java.util.Optional;

/// A statement about a named cursor.
@NullMarked
sealed interface CursorCommand {
    /// The count of `ALL`.
    long ALL = Long.MAX_VALUE;

    /// @param isHeld whether it outlives its transaction
    record Declare(String name, boolean isBinary, boolean isHeld, String query)
            implements CursorCommand {}

    /// @param isMove whether the rows are only counted
    /// @param count of rows, or the number of the one row; negative for backwards
    record Fetch(String name, boolean isMove, Direction direction, long count)
            implements CursorCommand {}

    /// @param name empty for all
    record Close(Optional<String> name) implements CursorCommand {}

    enum Direction {
        /// The next so many rows.
        FORWARD,
        /// One row, counted from the beginning.
        ABSOLUTE,
        /// One row, counted from the current one.
        RELATIVE
    }

    static boolean isOne(StatementText text) {
        return switch (text.word(0)) {
            case "DECLARE", "FETCH", "MOVE", "CLOSE" -> true;
            default -> false;
        };
    }

    /// @param sql of which [#isOne] holds
    /// @throws terrane.core.TerraneException.Rejected if it is wrong
    static CursorCommand parse(String sql) {
        var in = new Cursor(sql, "");
        String verb = in.advance().upper();
        if (verb.equals("DECLARE")) {
            return declare(in);
        }
        CursorCommand command =
                verb.equals("CLOSE")
                        ? new Close(in.accept("ALL") ? Optional.empty() : Optional.of(name(in)))
                        : fetch(in, verb.equals("MOVE"));
        if (in.token().kind() != Kind.END) {
            throw in.expected("the end of the statement");
        }
        return command;
    }

    private static String name(Cursor in) {
        return in.name("the name of a cursor");
    }

    private static Declare declare(Cursor in) {
        String name = name(in);
        boolean isBinary = false;
        while (!in.accept("CURSOR")) {
            if (in.at("SCROLL")) {
                throw in.unsupported(in.token(), "cursors only go forward; leave SCROLL out");
            }
            if (in.accept("BINARY")) {
                isBinary = true;
            } else if (!in.accept("NO", "SCROLL")
                    && !in.accept("INSENSITIVE")
                    && !in.accept("ASENSITIVE")) {
                throw in.expected("CURSOR");
            }
        }
        boolean isHeld = !in.accept("WITHOUT", "HOLD") && in.accept("WITH", "HOLD");
        in.expect("FOR");
        boolean isQuery =
                switch (in.token().upper()) {
                    case "SELECT", "WITH", "VALUES", "FROM", "TQL", "(" -> true;
                    case "SHOW", "DESC", "DESCRIBE", "EXPLAIN" -> true;
                    default -> false;
                };
        if (!isQuery) {
            throw in.expected("a query");
        }
        return new Declare(name, isBinary, isHeld, in.sql().substring(in.token().begin()));
    }

    private static Fetch fetch(Cursor in, boolean isMove) {
        var direction = Direction.FORWARD;
        long count = 1;
        boolean isName = in.following().kind() == Kind.END || in.token().kind() == Kind.QUOTED;
        String word = isName ? "" : in.token().upper();
        switch (word) {
            case "NEXT", "PRIOR", "FIRST", "LAST" -> {
                in.advance();
                direction = word.equals("FIRST") ? Direction.ABSOLUTE : Direction.FORWARD;
                count = word.equals("PRIOR") || word.equals("LAST") ? -1 : 1;
            }
            case "ABSOLUTE", "RELATIVE" -> {
                direction = Direction.valueOf(in.advance().upper());
                count = count(in);
            }
            case "BACKWARD" -> {
                in.advance();
                count = -count(in);
            }
            case "" -> {}
            default -> {
                in.accept("FORWARD");
                count = count(in);
            }
        }
        if (!in.accept("FROM")) {
            in.accept("IN");
        }
        return new Fetch(name(in), isMove, direction, count);
    }

    /// 1 if none is written.
    private static long count(Cursor in) {
        if (in.accept("ALL")) {
            return ALL;
        }
        boolean isNegative = !in.acceptSymbol("+") && in.acceptSymbol("-");
        if (!isNegative && in.token().kind() != Kind.NUMBER) {
            return 1;
        }
        if (!in.token().text().matches("[0-9]{1,18}")) {
            throw in.expected("a number of rows");
        }
        long count = Long.parseLong(in.advance().text());
        return isNegative ? -count : count;
    }
}
