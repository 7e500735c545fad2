package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.BOOLEAN;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import com.google.re2j.PatternSyntaxException;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.node.JsonNodeFactory;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/// Paths of JSON, groups of regular expressions, and the digests that DuckDB does not have.
final class TextFunctions {
    private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"");
    private static final Pattern SEARCH = Pattern.compile("\\?\\s*\\(|\\*|\\[[^\\]']*(,|last|to)");
    private static final Pattern KEY =
            Pattern.compile("\\[[\"']([^\"']*)[\"']\\]|" + QUOTED + "|:");

    private TextFunctions() {}

    static void register(Connection c) throws SQLException {
        new Signature("__json_is_search", BOOLEAN, VARCHAR)
                .register(c, row -> isSearch(row.text(0)));
        new Signature("__json_path", VARCHAR, VARCHAR).register(c, row -> duckPath(row.text(0)));
        new Signature("__json_search", VARCHAR, VARCHAR, VARCHAR)
                .register(
                        c,
                        row ->
                                JsonSearch.text(JsonSearch.select(row.text(0), row.text(1)))
                                        .orElse(null));
        new Signature("__json_match", BOOLEAN, VARCHAR, VARCHAR).register(c, TextFunctions::match);
        new Signature("__regexp_match", VARCHAR, VARCHAR, VARCHAR)
                .register(c, TextFunctions::groups);
        new Signature("__digest", VARCHAR, VARCHAR, VARCHAR).register(c, TextFunctions::digest);
    }

    /// Whether a path needs [JsonSearch]. DuckDB reads the others much faster.
    private static boolean isSearch(String path) {
        return SEARCH.matcher(QUOTED.matcher(path).replaceAll("")).find();
    }

    /// Writes `a:b`, `a["b"]` and `[0]` as DuckDB does. What a search has found is the root.
    private static String duckPath(String path) {
        if (isSearch(path)) {
            return "$";
        }
        String keys =
                KEY.matcher(path)
                        .replaceAll(key ->
                                key.group(1) != null
                                        ? ".\"$1\""
                                        : key.group().equals(":") ? "." : "$0");
        return (keys.startsWith("$")
                        ? ""
                        : keys.startsWith(".") || keys.startsWith("[") ? "$" : "$.")
                + keys;
    }

    private static @Nullable Boolean match(Arguments row) {
        var found = JsonSearch.select(row.text(0), row.text(1));
        return (found.size() == 1 && found.getFirst().isBoolean())
                ? found.getFirst().booleanValue()
                : null;
    }

    /// The groups of the first match, or the match if there are none, as an array of JSON.
    private static @Nullable Object groups(Arguments row) {
        try {
            var match =
                    row.parsed(1, com.google.re2j.Pattern.class, com.google.re2j.Pattern::compile)
                            .matcher(row.text(0));
            if (!match.find()) {
                return null;
            }
            var groups = JsonNodeFactory.instance.arrayNode();
            for (int i = Math.min(1, match.groupCount()); i <= match.groupCount(); i++) {
                groups.add(match.group(i));
            }
            return groups;
        } catch (PatternSyntaxException e) {
            throw Arguments.refused(
                    "%s is no regular expression: %s",
                    Arguments.quoted(row.text(1)), e.getDescription());
        }
    }

    /// Takes and returns hexadecimal digits.
    private static String digest(Arguments row) {
        var algorithm = row.parsed(1, MessageDigest.class, TextFunctions::algorithm);
        return HexFormat.of().formatHex(algorithm.digest(HexFormat.of().parseHex(row.text(0))));
    }

    private static MessageDigest algorithm(String name) {
        try {
            return MessageDigest.getInstance(
                    name.toUpperCase(Locale.ROOT).replaceFirst("^SHA(?=\\d{3}$)", "SHA-"));
        } catch (NoSuchAlgorithmException _) {
            throw Arguments.refused(
                    "there is no digest %s; use md5, sha224, sha256, sha384 or sha512",
                    Arguments.quoted(name));
        }
    }
}
