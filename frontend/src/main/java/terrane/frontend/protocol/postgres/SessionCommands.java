package terrane.frontend.protocol.postgres;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.session.ReadPreference;
import terrane.frontend.session.Session;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.parse.Statement.SetVariable;
import terrane.query.sql.parse.StatementText;
import terrane.query.value.SqlValue;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Carries out the statements that concern only a connection: settings, which drivers send without
/// being asked, and transactions. These do not exist here, but clients open them; so the connection
/// only remembers whether it is in one.
final class SessionCommands {
    /// Clients are told when one of these changes.
    private static final Set<String> REPORTED =
            Set.of(
                    "server_version",
                    "server_encoding",
                    "client_encoding",
                    "application_name",
                    "DateStyle",
                    "IntervalStyle",
                    "TimeZone",
                    "integer_datetimes",
                    "standard_conforming_strings",
                    "is_superuser",
                    "session_authorization",
                    "default_transaction_read_only",
                    "in_hot_standby");

    private static final String TIMEOUT = "statement_timeout";

    /// `-c name=value` or `--name=value` in a connection's `options`; a backslash keeps a blank.
    private static final Pattern OPTION =
            Pattern.compile("(?<!\\S)(?:-c\\s*+|--)([^\\s=]++)=((?:\\\\.|\\S)*+)");

    /// Whether the connection is in a transaction, as `ReadyForQuery` says it.
    enum Transaction {
        NONE('I'),
        OPEN('T'),
        /// A statement has failed. PostgreSQL's clients expect that all others fail until the end.
        FAILED('E');

        private final char letter;

        Transaction(char letter) {
            this.letter = letter;
        }

        char letter() {
            return letter;
        }
    }

    /// @param tag by which the client is told what was done
    /// @param shown name and value of a setting for SHOW
    record Result(String tag, Optional<Map.Entry<String, String>> shown) {
        Result(String tag) {
            this(tag, Optional.empty());
        }
    }

    private final Session session;
    private final SessionVariables variables;
    private Map<String, String> defaults;
    private String firstSchema;
    private Duration firstTimeout;
    private ReadPreference firstPreference = ReadPreference.LEADER;
    private Transaction transaction = Transaction.NONE;

    SessionCommands(Session session, String version, String user) {
        this.session = session;
        variables = session.variables();
        variables.set("server_version", Optional.of("16.0 (Terrane " + version + ")"));
        variables.set("session_authorization", Optional.of(user));
        variables.set("search_path", Optional.of(session.schema()));
        defaults = variables.postgreSql();
        firstSchema = session.schema();
        firstTimeout = session.timeout();
    }

    /// Sets what the client has asked for at its start, to which RESET returns.
    ///
    /// @return a warning for each setting in `options` that has no effect
    List<String> start(Map<String, String> parameters) {
        var warnings = new ArrayList<String>();
        var option = OPTION.matcher(parameters.getOrDefault("options", ""));
        while (option.find()) {
            String value = option.group(2).replaceAll("\\\\(.)", "$1");
            setLeniently(option.group(1).replace('-', '_'), value).ifPresent(warnings::add);
        }
        parameters.forEach(this::set);
        Optional.ofNullable(parameters.get(TIMEOUT))
                .flatMap(value -> setLeniently(TIMEOUT, value))
                .ifPresent(warnings::add);
        defaults = variables.postgreSql();
        firstSchema = session.schema();
        firstTimeout = session.timeout();
        firstPreference = session.readPreference();
        return warnings;
    }

    /// Programs connect with settings that are meant for PostgreSQL, so these do not end the login.
    ///
    /// @return why it has no effect
    private Optional<String> setLeniently(String name, String value) {
        try {
            if (name.equalsIgnoreCase(TIMEOUT)) {
                var limit =
                        value.matches("[0-9]{1,18}")
                                ? new SqlValue.Whole(new BigInteger(value))
                                : new SqlValue.Text(value);
                session.set(new SetVariable(TIMEOUT, limit));
            } else if (!set(name, value)) {
                return Optional.of("there is no setting " + TerraneException.quoted(name));
            }
            return Optional.empty();
        } catch (TerraneException.Rejected e) {
            if (SessionVariables.SWITCHES.contains(name.toLowerCase(Locale.ROOT))
                    || isOfReads(name)) {
                throw e;
            }
            return Optional.of(e.text());
        }
    }

    private void resetAll() {
        session.setReadPreference(firstPreference);
        defaults.forEach(this::set);
        session.use(firstSchema);
        resetTimeout();
    }

    private void resetTimeout() {
        var millis = BigInteger.valueOf(firstTimeout.toMillis());
        session.set(new SetVariable(TIMEOUT, new SqlValue.Whole(millis)));
        variables.set(TIMEOUT, Optional.ofNullable(defaults.get(TIMEOUT)));
    }

    Transaction transaction() {
        return transaction;
    }

    /// A statement has failed.
    void fail() {
        if (transaction == Transaction.OPEN) {
            transaction = Transaction.FAILED;
        }
    }

    /// The settings that a client must know.
    Map<String, String> reported() {
        var reported = new LinkedHashMap<String, String>();
        REPORTED.forEach(name -> reported.put(name, variables.postgreSql(name).orElse("")));
        return reported;
    }

    /// Whether a statement ends a transaction, also a failed one.
    static boolean endsTransaction(StatementText statement) {
        return switch (statement.word(0)) {
            case "COMMIT", "END", "ROLLBACK", "ABORT" -> true;
            default -> false;
        };
    }

    /// @return empty if the statement is for the whole cluster
    Optional<Result> run(StatementText statement) {
        return switch (statement.word(0)) {
            case "BEGIN", "START" -> {
                transaction = transaction == Transaction.NONE ? Transaction.OPEN : transaction;
                yield done(statement.word(0).equals("START") ? "START TRANSACTION" : "BEGIN");
            }
            case "COMMIT", "END" -> {
                boolean hasFailed = transaction == Transaction.FAILED;
                transaction = Transaction.NONE;
                yield done(hasFailed ? "ROLLBACK" : "COMMIT");
            }
            case "ROLLBACK", "ABORT" -> {
                boolean isPartial = statement.words().stream().anyMatch("TO"::equalsIgnoreCase);
                boolean isInside = transaction != Transaction.NONE;
                transaction = isPartial && isInside ? Transaction.OPEN : Transaction.NONE;
                yield done("ROLLBACK");
            }
            case "SAVEPOINT", "RELEASE", "UNLISTEN", "DEALLOCATE" -> done(statement.word(0));
            case "DISCARD" -> {
                resetAll();
                yield done("DISCARD " + statement.word(1));
            }
            case "RESET" -> reset(statement.words());
            case "SET" -> set(statement.words());
            case "SHOW" -> setting(statement).map(found -> new Result("SHOW", Optional.of(found)));
            default -> Optional.empty();
        };
    }

    private static Optional<Result> done(String tag) {
        return Optional.of(new Result(tag));
    }

    /// The setting that a SHOW asks for; empty for all other statements.
    Optional<Map.Entry<String, String>> setting(StatementText statement) {
        if (!statement.word(0).equals("SHOW")) {
            return Optional.empty();
        }
        var name =
                switch (statement.word(1)) {
                    case "TIME" -> "TimeZone";
                    case "TRANSACTION" -> "transaction_isolation";
                    default -> statement.words().size() == 2 ? statement.words().get(1) : "";
                };
        return variables.postgreSql(name).map(value -> Map.entry(find(name), value));
    }

    private Optional<Result> reset(List<String> words) {
        var name = words.size() > 1 ? words.get(1) : "";
        if (name.equalsIgnoreCase("ALL")) {
            resetAll();
            return done("RESET");
        }
        if (name.equalsIgnoreCase(TIMEOUT)) {
            resetTimeout();
            return done("RESET");
        }
        return set(name, "DEFAULT") ? done("RESET") : Optional.empty();
    }

    /// `SET [SESSION | LOCAL] name = value` or `TO value`, and the forms for zone and transactions.
    private Optional<Result> set(List<String> words) {
        int at = 1;
        boolean hasScope =
                words.size() > 3
                        && (words.get(1).equalsIgnoreCase("SESSION")
                                || words.get(1).equalsIgnoreCase("LOCAL"));
        at += hasScope ? 1 : 0;
        var name = at < words.size() ? words.get(at).toLowerCase(Locale.ROOT) : "";
        boolean isDone =
                switch (name) {
                    case "transaction", "characteristics" -> true;
                    case "names" -> set("client_encoding", value(words, at + 1));
                    case "time" -> set("TimeZone", value(words, at + 2));
                    case "time_zone" -> set("TimeZone", value(words, at + 2));
                    default -> set(name, value(words, at + 2));
                };
        return isDone ? done("SET") : Optional.empty();
    }

    private static String value(List<String> words, int from) {
        var value = new StringBuilder();
        for (var word : words.subList(Math.min(from, words.size()), words.size())) {
            value.append(word.equals(",") ? ", " : word);
        }
        return value.toString();
    }

    /// Changes a setting.
    ///
    /// @return false if it is none of those that concern only a connection
    /// @throws TerraneException.Rejected if it cannot have this value
    boolean set(String name, String given) {
        if (isOfReads(name)) {
            setReads(name.toLowerCase(Locale.ROOT), given);
            return true;
        }
        if (!SessionVariables.isPostgreSql(name) || name.equalsIgnoreCase("statement_timeout")) {
            return false;
        }
        var value = given.equalsIgnoreCase("DEFAULT") ? defaults.getOrDefault(name, "") : given;
        switch (name.toLowerCase(Locale.ROOT)) {
            case "timezone" -> session.setTimeZone(zone(value));
            case "client_encoding" -> {
                var plain = value.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "");
                check(plain.equals("UTF8") || plain.equals("UNICODE"), name, value, "UTF8");
            }
            case "datestyle" ->
                    check(value.toUpperCase(Locale.ROOT).contains("ISO"), name, value, "ISO");
            case "standard_conforming_strings" ->
                    check(value.matches("(?i)on|true|1|yes"), name, value, "on");
            case "bytea_output" -> check(value.equalsIgnoreCase("hex"), name, value, "hex");
            case "search_path" -> useFirst(value);
            default -> {}
        }
        variables.set(name, Optional.of(value));
        return true;
    }

    private static boolean isOfReads(String name) {
        return name.equalsIgnoreCase(SessionVariables.READ_PREFERENCE)
                || name.equalsIgnoreCase(SessionVariables.MAX_STALENESS);
    }

    private void setReads(String name, String given) {
        var first =
                name.equals(SessionVariables.READ_PREFERENCE)
                        ? firstPreference.mode().label()
                        : Long.toString(firstPreference.maxStaleness().toMillis());
        var value = given.equalsIgnoreCase("DEFAULT") ? first : given;
        session.set(
                new SetVariable(
                        name,
                        value.matches("[0-9]{1,18}")
                                ? new SqlValue.Whole(new BigInteger(value))
                                : new SqlValue.Text(value)));
    }

    /// The name as PostgreSQL writes it.
    private String find(String name) {
        return defaults.keySet().stream().filter(name::equalsIgnoreCase).findFirst().orElse(name);
    }

    private static void check(boolean isPossible, String name, String value, String only) {
        if (!isPossible) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "%s cannot be %s; the only value is %s",
                    name,
                    TerraneException.quoted(value),
                    only);
        }
    }

    private void useFirst(String path) {
        for (var schema : path.split(",", -1)) {
            var name = schema.replace("\"", "").strip();
            if (!name.isEmpty() && !name.equals("$user") && !name.equals("pg_catalog")) {
                session.use(name);
                return;
            }
        }
    }

    /// PostgreSQL counts the hours of `GMT+2` to the west, Java to the east.
    private static String zone(String name) {
        if (name.matches("(GMT|UTC)[+-][0-9:]+")) {
            return name.substring(0, 3) + (name.charAt(3) == '+' ? '-' : '+') + name.substring(4);
        }
        return name.equalsIgnoreCase("LOCAL") ? "UTC" : name;
    }
}
