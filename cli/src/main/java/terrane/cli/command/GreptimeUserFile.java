package terrane.cli.command;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.PasswordVerifier;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;

/// Reads a file with users of GreptimeDB: lines `name=password` or `name:mode=password`. Instead of
/// a password there may be a hash.
final class GreptimeUserFile {
    private GreptimeUserFile() {}

    /// @return statements that create the users, with what they may do there
    /// @throws TerraneException.Rejected if a line cannot be read; the message names the line, and
    ///   shows no password
    static List<String> statements(String file) {
        var users = new LinkedHashMap<String, List<String>>();
        var lines = file.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            int equals = line.indexOf('=');
            int colon = line.substring(0, Math.max(equals, 0)).indexOf(':');
            if (equals < 1 || colon == 0) {
                throw malformed(i, "it is not name=password or name:mode=password");
            }
            var user = AccessScope.quoted(line.substring(0, colon < 0 ? equals : colon));
            var mode = colon < 0 ? "rw" : line.substring(colon + 1, equals);
            users.remove(user); // the last line of a user counts, as in GreptimeDB
            users.put(
                    user,
                    List.of(
                            "CREATE USER %s PASSWORD %s"
                                    .formatted(
                                            user,
                                            Quoting.text(password(i, line.substring(equals + 1)))),
                            "GRANT %s ON * TO %s".formatted(privileges(i, mode), user)));
        }
        var statements = new ArrayList<String>();
        users.values().forEach(statements::addAll);
        return statements;
    }

    private static String privileges(int index, String mode) {
        return switch (mode.toLowerCase(Locale.ROOT)) {
            case "rw", "readwrite", "read_write" -> "READ, WRITE, DEFINE";
            case "ro", "readonly", "read_only" -> "READ";
            case "wo", "writeonly", "write_only" -> "WRITE, DEFINE";
            default -> throw malformed(index, "its mode is not ro, wo or rw");
        };
    }

    /// Returns a password, or a verifier as [PasswordVerifier#scram] describes it.
    private static String password(int index, String text) {
        var parts = text.split(":", -1);
        try {
            return switch (parts[0]) {
                case "plain" -> text.substring("plain:".length());
                case "pbkdf2_sha256" ->
                        checked(
                                index,
                                PasswordVerifier.ofSalted(
                                        HexFormat.of().parseHex(parts[3]),
                                        HexFormat.of().parseHex(parts[2]),
                                        Integer.parseInt(parts[1])));
                case "pg_scram_sha256" ->
                        checked(
                                index,
                                "SCRAM-SHA-256$%s:%s$%s:%s"
                                        .formatted(
                                                parts[1],
                                                base64(parts[2]),
                                                base64(parts[3]),
                                                base64(parts[4])));
                case "mysql_native_password" ->
                        throw malformed(
                                index,
                                "only old clients of MySQL can log in with mysql_native_password;"
                                        + " write the password instead, or pg_scram_sha256");
                default -> text;
            };
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw malformed(index, "its hash is malformed");
        }
    }

    /// Anything that is no verifier would be taken for a password.
    private static String checked(int index, String verifier) {
        if (PasswordVerifier.parse(verifier).isEmpty()) {
            throw malformed(index, "its hash is malformed");
        }
        return verifier;
    }

    private static String base64(String hex) {
        return Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
    }

    private static TerraneException malformed(int index, String reason) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "line %d of the file with users cannot be read: %s; nothing was imported",
                index + 1,
                reason);
    }
}
