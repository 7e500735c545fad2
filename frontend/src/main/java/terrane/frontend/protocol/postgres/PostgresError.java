package terrane.frontend.protocol.postgres;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.nio.charset.CharacterCodingException;
import java.util.regex.Pattern;

/// An error as clients get it.
///
/// @param state PostgreSQL's code, on which drivers branch
/// @param position of the mistake in the client's text, in characters from 1; 0 if it is not known
record PostgresError(String state, String message, int position) {
    private static final Pattern PLACE =
            Pattern.compile("line (\\d{1,9}), column (\\d{1,9}): (.*)", Pattern.DOTALL);

    static PostgresError of(TerraneException e) {
        return new PostgresError(state(e), "%s (%s)".formatted(e.text(), e.code().text()), 0);
    }

    /// @param sql the whole text that the client sent
    /// @param begin index in it where the statement begins that failed
    static PostgresError of(TerraneException e, String sql, int begin) {
        var found = PLACE.matcher(e.text());
        if (!found.matches()) {
            return of(e);
        }
        int at = begin;
        for (int line = Integer.parseInt(found.group(1)); line > 1 && at >= 0; line--) {
            at = sql.indexOf('\n', at) + 1;
        }
        var state = e.code() == ErrorCode.INVALID_SQL ? "42601" : state(e);
        var message = "%s (%s)".formatted(found.group(3), e.code().text());
        int position =
                sql.codePointCount(0, Math.clamp(at, 0, sql.length()))
                        + Integer.parseInt(found.group(2));
        return new PostgresError(state, message, position);
    }

    private static String state(TerraneException e) {
        return switch (e) {
            case TerraneException.Rejected _ ->
                    e.getCause() instanceof CharacterCodingException ? "22021" : state(e.code());
            // Both say: nothing was changed, send it again.
            case TerraneException.NotLeader _, TerraneException.Unavailable _ ->
                    switch (e.code()) {
                        case LOGIN_FAILED -> "28000";
                        case SHUTTING_DOWN -> "57P01";
                        default -> "40001";
                    };
            case TerraneException.Uncertain _ -> "40003";
            case TerraneException.Corrupt _ -> "XX001";
        };
    }

    private static String state(ErrorCode code) {
        return switch (code) {
            case INVALID_SQL, INVALID_QUERY -> "42000";
            case QUERY_FAILED -> "22000";
            case INVALID_ARGUMENT -> "22023";
            case TYPE_MISMATCH -> "22P02";
            case TOO_LARGE -> "54000";
            case UNSUPPORTED -> "0A000";
            case DATABASE_NOT_FOUND -> "3D000";
            case TABLE_NOT_FOUND -> "42P01";
            case TABLE_EXISTS -> "42P07";
            case COLUMN_NOT_FOUND -> "42703";
            case COLUMN_EXISTS -> "42701";
            case USER_NOT_FOUND, SNAPSHOT_NOT_FOUND -> "42704";
            case USER_EXISTS, SNAPSHOT_EXISTS -> "42710";
            case CANCELLED, TIMED_OUT -> "57014";
            case OUT_OF_MEMORY -> "53200";
            case LOGIN_FAILED -> "28P01";
            case NO_USERS -> "28000";
            case NOT_PERMITTED -> "42501";
            case INTERNAL -> "XX000";
            default -> "55000";
        };
    }

    /// @param isFatal whether the connection ends
    void write(MessageBuffer out, boolean isFatal) {
        var severity = isFatal ? "FATAL" : "ERROR";
        out.begin('E').int8('S').text(severity).int8('V').text(severity);
        out.int8('C').text(state).int8('M').text(message);
        if (position > 0) {
            out.int8('P').text(Integer.toString(position));
        }
        out.int8(0).end();
    }
}
