package terrane.frontend.protocol.influxql;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the statements of InfluxQL that Terrane has. Names keep their case, also without quotes.
final class InfluxQlParser {
    /// A statement.
    sealed interface Command {
        /// @param ttl as Terrane writes durations; empty for ever
        record CreateDatabase(String name, Optional<String> ttl) implements Command {}

        record ShowDatabases() implements Command {}
    }

    private static final Pattern SPACE = Pattern.compile("(?s)(?:\\s|--[^\\n]*+|/\\*.*?\\*/)*+");
    private static final Pattern WORD = Pattern.compile("\\w++");
    private static final Pattern QUOTED =
            Pattern.compile("\"((?:[^\"\\\\\\n]|\\\\[\"'\\\\n])*+)\"");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");
    private static final Pattern SEMICOLON = Pattern.compile(";");
    private static final Pattern DURATION = Pattern.compile("(?:[0-9]++(?:ms|[smhdw]))++");

    private final String text;
    private int at;

    private InfluxQlParser(String text) {
        this.text = text;
    }

    /// @throws TerraneException.Rejected if one statement is malformed or of another kind
    static List<Command> parse(String text) {
        var parser = new InfluxQlParser(text);
        var commands = new ArrayList<Command>();
        while (!parser.isAtEnd()) {
            if (parser.take(SEMICOLON).isEmpty()) {
                commands.add(parser.command());
                if (!parser.isAtEnd() && parser.take(SEMICOLON).isEmpty()) {
                    throw parser.expected("; or the end (a name with - or . needs double quotes)");
                }
            }
        }
        return commands;
    }

    private Command command() {
        if (keywords("SHOW", "DATABASES")) {
            return new Command.ShowDatabases();
        }
        if (!keywords("CREATE", "DATABASE")) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "of InfluxQL, Terrane has only CREATE DATABASE and SHOW DATABASES; send SQL to"
                            + " /v1/sql, or use the ports for PostgreSQL and MySQL");
        }
        var _ = keywords("IF", "NOT", "EXISTS"); // of clients from before InfluxDB 1.0
        var name = name();
        return new Command.CreateDatabase(name, keywords("WITH") ? policy() : Optional.empty());
    }

    /// Of a retention policy only the duration says what becomes of rows.
    private Optional<String> policy() {
        var ttl = keywords("DURATION") ? duration() : Optional.<String>empty();
        if (keywords("REPLICATION")) {
            var _ = take(WORD).orElseThrow(() -> expected("a number"));
        }
        if (keywords("SHARD", "DURATION")) {
            var _ = duration();
        }
        if (keywords("NAME")) {
            var _ = name();
        }
        return ttl;
    }

    private Optional<String> duration() {
        if (keywords("INF")) {
            return Optional.empty();
        }
        var duration = take(DURATION).orElseThrow(() -> expected("a duration such as 30d, or INF"));
        return Optional.of(duration.group()).filter(given -> !given.matches("0+[a-z]+"));
    }

    private String name() {
        var quoted = take(QUOTED);
        if (quoted.isEmpty()) {
            return take(WORD).orElseThrow(() -> expected("a name")).group();
        }
        return ESCAPE.matcher(quoted.get().group(1))
                .replaceAll(escape ->
                        escape.group(1).equals("n")
                                ? "\n"
                                : Matcher.quoteReplacement(escape.group(1)));
    }

    /// Takes all of the words or none.
    private boolean keywords(String... words) {
        int start = at;
        for (var word : words) {
            if (take(WORD)
                    .filter(is -> is.group().toUpperCase(Locale.ROOT).equals(word))
                    .isEmpty()) {
                at = start;
                return false;
            }
        }
        return true;
    }

    private boolean isAtEnd() {
        var space = SPACE.matcher(text).region(at, text.length());
        at = space.lookingAt() ? space.end() : at;
        return at == text.length();
    }

    private Optional<Matcher> take(Pattern pattern) {
        var matcher = pattern.matcher(text);
        if (isAtEnd() || !matcher.region(at, text.length()).lookingAt()) {
            return Optional.empty();
        }
        at = matcher.end();
        return Optional.of(matcher);
    }

    private TerraneException expected(String what) {
        return TerraneException.rejected(
                ErrorCode.INVALID_SQL,
                "error parsing query: found %s, expected %s",
                isAtEnd() ? "the end" : TerraneException.quoted(text.substring(at)),
                what);
    }
}
