package terrane.frontend.session;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.Access;
import terrane.core.access.AccessScope;
import terrane.core.access.Login;
import terrane.core.access.Privilege;
import terrane.core.table.TableName;
import terrane.core.time.Durations;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.parse.Statement.SetVariable;
import terrane.query.value.SqlValue;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// What holds for the statements of one client: who it is, and what it has set. A protocol with
/// connections has one for each of them; over HTTP there is one for each request. For one thread.
public final class Session {
    /// Longer than any query runs; a time limit of zero means this.
    private static final Duration UNLIMITED = Duration.ofDays(365);

    private static final String PREFERENCE_HEADER = "x-greptime-read-preference";
    private static final String STALENESS_HEADER = "x-greptime-max-staleness";

    private final Client client;
    private String schema;
    private ZoneId timeZone = ZoneOffset.UTC;
    private Duration timeout;
    private Optional<Boolean> directScan = Optional.empty();
    private boolean hasDatanodeQuery = true;
    private ReadPreference readPreference = ReadPreference.LEADER;
    private final SessionVariables variables = new SessionVariables();
    private final PreparedStatements prepared = new PreparedStatements();

    /// A client and what it may do.
    ///
    /// @param connection protocol and address, for example `http[127.0.0.1:51312]`
    /// @param access as it holds at the moment of a call, which may end the rights of a session
    /// @param hasLeft whether it is known to have closed its connection; for any thread
    public record Client(
            Login login, String connection, Supplier<Access> access, BooleanSupplier hasLeft) {
        public Client(Login login, String connection, Supplier<Access> access) {
            this(login, connection, access, () -> false);
        }

        /// A task of the frontend that runs without a client.
        ///
        /// @param owner whose privileges it has; empty for all privileges
        public static Client ofTask(String name, Optional<String> owner, Supplier<Access> access) {
            return new Client(
                    new Login(owner, true), name, owner.isPresent() ? access : () -> Access.OPEN);
        }

        /// The user whose privileges the client has.
        public Optional<String> user() {
            return login.user();
        }

        public boolean allows(Privilege privilege, AccessScope scope) {
            return access.get().allows(user(), privilege, scope);
        }

        /// @throws TerraneException.Rejected if the client may not do this
        public void check(Privilege privilege, AccessScope scope) {
            access.get().check(user(), privilege, scope);
        }
    }

    /// @param schema of tables without a schema in their name
    /// @param timeout of a query, until its client has its last row; zero for no limit
    public Session(Client client, String schema, Duration timeout) {
        this.client = client;
        this.schema = schema;
        this.timeout = limit(timeout);
    }

    private static Duration limit(Duration timeout) {
        return timeout.isZero() || timeout.compareTo(UNLIMITED) > 0 ? UNLIMITED : timeout;
    }

    public Client client() {
        return client;
    }

    public String schema() {
        return schema;
    }

    /// The zone of times without an offset in statements.
    public ZoneId timeZone() {
        return timeZone;
    }

    public Duration timeout() {
        return timeout;
    }

    /// Whether datanodes may answer queries without DuckDB; empty if the frontend's setting holds.
    public Optional<Boolean> directScan() {
        return directScan;
    }

    /// Whether DuckDB may run queries on datanodes.
    public boolean hasDatanodeQuery() {
        return hasDatanodeQuery;
    }

    public ReadPreference readPreference() {
        return readPreference;
    }

    public void setReadPreference(ReadPreference preference) {
        readPreference = preference;
        variables.set(SessionVariables.READ_PREFERENCE, Optional.of(preference.mode().label()));
        variables.set(
                SessionVariables.MAX_STALENESS,
                Optional.of(Long.toString(preference.maxStaleness().toMillis())));
    }

    /// Takes the read preference from the headers of a request.
    public void readPreferenceFrom(Function<String, Optional<String>> headers) {
        headers.apply(PREFERENCE_HEADER)
                .map(text -> readPreference.withMode(PREFERENCE_HEADER, text))
                .ifPresent(this::setReadPreference);
        headers.apply(STALENESS_HEADER)
                .map(text -> parseTimeout(STALENESS_HEADER, text))
                .map(staleness -> readPreference.withMaxStaleness(STALENESS_HEADER, staleness))
                .ifPresent(this::setReadPreference);
    }

    /// What queries and SHOW read of this session.
    public SessionVariables variables() {
        boolean canWrite = client.allows(Privilege.WRITE, new AccessScope.Everything());
        variables.set(SessionVariables.CAN_WRITE, Optional.of(Boolean.toString(canWrite)));
        variables.set(SessionVariables.USER, Optional.of(client.user().orElse(TableName.CATALOG)));
        return variables;
    }

    public PreparedStatements prepared() {
        return prepared;
    }

    public void setConnectionId(int id) {
        variables.set(SessionVariables.CONNECTION_ID, Optional.of(Integer.toString(id)));
    }

    public void use(String newSchema) {
        schema = newSchema;
    }

    /// @param name for example `+08:00`, `Europe/Paris` or `UTC`
    /// @throws TerraneException.Rejected if there is no such zone
    public void setTimeZone(String name) {
        try {
            var zone =
                    name.equalsIgnoreCase("SYSTEM")
                            ? ZoneOffset.UTC
                            : ZoneId.of(name.replaceFirst("^([+-])([0-9]:)", "$10$2"));
            timeZone = zone.normalized();
            variables.set(
                    "time_zone", Optional.of(zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId()));
            variables.set("TimeZone", Optional.of(name));
        } catch (DateTimeException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "unknown time zone %s; write one such as +08:00, Europe/Paris or UTC"
                            .formatted(TerraneException.quoted(name)),
                    e);
        }
    }

    /// Carries out a `SET`. The names are those of MySQL and PostgreSQL, as in GreptimeDB.
    public void set(SetVariable statement) {
        switch (statement.name()) {
            case "time_zone", "timezone" -> {
                if (statement.value() instanceof SqlValue.Text(String zone)) {
                    setTimeZone(zone);
                } else if (statement.value() instanceof SqlValue.Default) {
                    setTimeZone("UTC");
                } else {
                    throw wrongValue(statement, "'+08:00'");
                }
            }
            case "search_path" -> {
                if (statement.value() instanceof SqlValue.Text(String name)) {
                    use(name);
                }
            }
            case "query_timeout" -> timeout = limit(duration(statement));
            case "max_execution_time", "statement_timeout" -> {
                timeout = limit(duration(statement));
                keep(statement);
            }
            case "direct_scan" -> directScan = Optional.of(bool(statement));
            case "datanode_query" -> hasDatanodeQuery = bool(statement);
            case SessionVariables.READ_PREFERENCE -> {
                var text =
                        switch (statement.value()) {
                            case SqlValue.Default _ -> ReadPreference.Mode.LEADER.label();
                            case SqlValue.Text(String name) -> name;
                            case SqlValue other -> other.text();
                        };
                setReadPreference(readPreference.withMode(statement.name(), text));
            }
            case SessionVariables.MAX_STALENESS -> {
                var staleness =
                        statement.value() instanceof SqlValue.Default
                                ? Duration.ZERO
                                : duration(statement);
                setReadPreference(readPreference.withMaxStaleness(statement.name(), staleness));
            }
            default -> keep(statement);
        }
    }

    /// Keeps a variable, so that the client can read it.
    private void keep(SetVariable statement) {
        if (!SessionVariables.isKnown(statement.name())) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "there is no setting %s; there are: time_zone, query_timeout,"
                            + " max_execution_time, statement_timeout, direct_scan,"
                            + " datanode_query, read_preference, max_staleness",
                    TerraneException.quoted(statement.name()));
        }
        variables.set(
                statement.name(),
                switch (statement.value()) {
                    case SqlValue.Default _, SqlValue.Null _ -> Optional.empty();
                    case SqlValue.Text(String text) -> Optional.of(text);
                    case SqlValue.Bool(boolean isOn) -> Optional.of(isOn ? "1" : "0");
                    case SqlValue.Whole _, SqlValue.Real _, SqlValue.Bytes _, SqlValue.Now _ ->
                            Optional.of(statement.value().text());
                });
    }

    private static boolean bool(SetVariable statement) {
        if (!(statement.value() instanceof SqlValue.Bool(boolean isOn))) {
            throw wrongValue(statement, "FALSE");
        }
        return isOn;
    }

    /// A number is in milliseconds.
    private static Duration duration(SetVariable statement) {
        return switch (statement.value()) {
            case SqlValue.Whole(var millis) when millis.signum() >= 0 && millis.bitLength() < 63 ->
                    Duration.ofMillis(millis.longValueExact());
            case SqlValue.Text(String text) -> parseTimeout(statement.name(), text);
            case SqlValue.Whole _,
                    SqlValue.Real _,
                    SqlValue.Bool _,
                    SqlValue.Bytes _,
                    SqlValue.Null _,
                    SqlValue.Default _,
                    SqlValue.Now _ ->
                    throw wrongValue(statement, "5000, or '5s'");
        };
    }

    /// @param text as [Durations#parse], or zero with any unit for no limit
    public static Duration parseTimeout(String parameter, String text) {
        return text.matches("0+ ?[a-zA-Z]*") ? Duration.ZERO : Durations.parse(parameter, text);
    }

    private static TerraneException wrongValue(SetVariable statement, String example) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s cannot be %s; write for example SET %s = %s",
                statement.name(),
                statement.value().text(),
                statement.name().toLowerCase(Locale.ROOT),
                example);
    }
}
