package terrane.frontend.statement;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.core.access.Access;
import terrane.core.access.AccessScope;
import terrane.core.access.AccessToken;
import terrane.core.access.Authenticator;
import terrane.core.access.PasswordVerifier;
import terrane.core.access.Privilege;
import terrane.core.access.User;
import terrane.core.access.UserChange;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.session.Session;
import terrane.query.sql.parse.Statement;
import terrane.wire.message.FrontendRequest.AlterUsers;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Executes the statements about users, tokens and privileges. Passwords and tokens do not leave
/// this frontend: the metasrv gets only what is needed to check them.
final class UserExecutor {
    private static final Duration AT_MOST = Duration.ofSeconds(30);

    private final MetasrvClient metasrv;
    private final CatalogCache cache;
    private final Randomness randomness;
    private final Clock clock;

    UserExecutor(MetasrvClient metasrv, CatalogCache cache, Randomness randomness, Clock clock) {
        this.metasrv = metasrv;
        this.cache = cache;
        this.randomness = randomness;
        this.clock = clock;
    }

    StatementResult create(Statement.CreateUser statement) throws InterruptedException {
        return change(
                List.of(
                        new UserChange.Create(
                                statement.name(),
                                statement.password().map(this::verifier),
                                statement.ifNotExists())));
    }

    StatementResult change(Statement.SetPassword statement) throws InterruptedException {
        return change(
                List.of(
                        new UserChange.SetPassword(
                                statement.user(), verifier(statement.password()))));
    }

    /// As in PostgreSQL, the password may also be given as its verifier.
    private PasswordVerifier verifier(Secret password) {
        return PasswordVerifier.parse(password.value())
                .orElseGet(() ->
                        PasswordVerifier.of(
                                password,
                                Authenticator.random(randomness, PasswordVerifier.SALT_BYTES)));
    }

    /// The only time that the token is shown.
    StatementResult create(Statement.CreateToken statement) throws InterruptedException {
        var secret = AccessToken.create(randomness);
        var now = Instant.ofEpochMilli(clock.now().toEpochMilli()); // as it is stored
        var token =
                new AccessToken(
                        statement.name(),
                        AccessToken.hash(secret),
                        now,
                        statement.timeToLive().map(now::plus));
        if (token.isSession()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "names like '%s' belong to logins in the console; choose another one",
                    token.name());
        }
        change(List.of(new UserChange.AddToken(statement.user(), token)));
        return StatementResult.strings(
                List.of("Token", "Expires"), List.of(row(secret.value(), expiry(token))));
    }

    private static List<@Nullable Object> row(String... cells) {
        return List.of((Object[]) cells);
    }

    private static String expiry(AccessToken token) {
        return token.expires().map(Instant::toString).orElse("never");
    }

    /// Returns when this frontend knows the changes. Others learn of them within milliseconds.
    StatementResult change(List<UserChange> changes) throws InterruptedException {
        for (var change : changes) {
            // An earlier attempt may have dropped the user.
            var again =
                    change instanceof UserChange.Drop(var user, _)
                            ? new UserChange.Drop(user, true)
                            : change;
            metasrv.call(new AlterUsers(change), new AlterUsers(again), AT_MOST);
        }
        cache.refresh(AT_MOST);
        return new StatementResult.AffectedRows(0);
    }

    private static List<User> visible(Session.Client client) {
        var access = client.access().get();
        boolean isAdministrator = client.allows(Privilege.ADMIN, new AccessScope.Everything());
        return access.users().stream()
                .filter(user -> isAdministrator || client.user().equals(Optional.of(user.name())))
                .toList();
    }

    StatementResult users(Session.Client client) {
        var rows = new ArrayList<List<@Nullable Object>>();
        for (var user : visible(client)) {
            rows.add(
                    row(
                            user.name(),
                            user.password().isPresent() ? "YES" : "NO",
                            Integer.toString(user.tokens().size()),
                            String.join(", ", user.roles())));
        }
        return StatementResult.strings(List.of("User", "Password", "Tokens", "Roles"), rows);
    }

    StatementResult tokens(Session.Client client) {
        var rows = new ArrayList<List<@Nullable Object>>();
        for (var user : visible(client)) {
            for (var token : user.tokens()) {
                rows.add(row(user.name(), token.name(), token.created().toString(), expiry(token)));
            }
        }
        return StatementResult.strings(List.of("User", "Token", "Created", "Expires"), rows);
    }

    StatementResult grants(Statement.ShowGrants statement, Session.Client client) {
        var rows = new ArrayList<List<@Nullable Object>>();
        for (var user : visible(client)) {
            if (statement.user().map(user.name()::equals).orElse(true)) {
                addGrants(client.access().get(), user.name(), user, new HashSet<>(), rows);
            }
        }
        return StatementResult.strings(List.of("User", "Privilege", "On", "Role"), rows);
    }

    /// @param holder the user, or a role through which the user has privileges
    private static void addGrants(
            Access access,
            String user,
            User holder,
            Set<String> seen,
            List<List<@Nullable Object>> rows) {
        if (!seen.add(holder.name())) {
            return;
        }
        for (var grant : holder.grants()) {
            rows.add(
                    row(
                            user,
                            grant.privilege().name(),
                            grant.scope().sql(),
                            holder.name().equals(user) ? "" : holder.name()));
        }
        for (var role : holder.roles()) {
            access.user(role).ifPresent(next -> addGrants(access, user, next, seen, rows));
        }
    }
}
