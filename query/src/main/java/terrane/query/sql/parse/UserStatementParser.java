package terrane.query.sql.parse;

import terrane.core.Secret;
import terrane.core.access.AccessScope;
import terrane.core.access.Grant;
import terrane.core.access.Privilege;
import terrane.core.access.UserChange;
import terrane.core.time.Durations;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// Parses the statements about users, roles, privileges and tokens. No message of this class quotes
/// what may be a password.
final class UserStatementParser {
    private final Cursor cursor;

    private UserStatementParser(Cursor cursor) {
        this.cursor = cursor;
    }

    /// Whether what follows `CREATE`, `ALTER` or `DROP` is about users.
    static boolean isAt(Cursor cursor) {
        return cursor.at("USER") || cursor.at("ROLE") || cursor.at("TOKEN");
    }

    /// `CREATE USER ann PASSWORD '…'`, `CREATE ROLE readers`, `CREATE TOKEN grafana FOR ann TTL
    /// '90d'`.
    static Statement create(Cursor cursor) {
        var parser = new UserStatementParser(cursor);
        if (cursor.accept("TOKEN")) {
            String token = cursor.name("the name of a token");
            cursor.expect("FOR");
            return new Statement.CreateToken(token, parser.user(), parser.timeToLive());
        }
        boolean isRole = cursor.accept("ROLE");
        if (!isRole) {
            cursor.expect("USER");
        }
        boolean ifNotExists = cursor.acceptIfNotExists();
        String name = parser.user();
        return new Statement.CreateUser(
                name, ifNotExists, isRole ? Optional.empty() : parser.password());
    }

    private Optional<Duration> timeToLive() {
        if (!cursor.accept("TTL")) {
            return Optional.empty();
        }
        if (cursor.token().kind() != Kind.STRING) {
            throw cursor.expected("how long the token is valid, for example '90d'");
        }
        return Optional.of(Durations.parse("TTL", cursor.advance().text()));
    }

    /// A name without a colon, which ends the name in a login over HTTP.
    private String user() {
        var token = cursor.token();
        String name = cursor.name("the name of a user");
        if (name.indexOf(':') >= 0 || name.chars().anyMatch(Character::isISOControl)) {
            throw cursor.rejected(token, "the name of a user has no colon and no line break");
        }
        return name;
    }

    /// `PASSWORD '…'` as in PostgreSQL, or `IDENTIFIED BY '…'` as in MySQL.
    private Optional<Secret> password() {
        cursor.accept("WITH");
        if (!cursor.accept("PASSWORD") && !cursor.accept("IDENTIFIED", "BY")) {
            return Optional.empty();
        }
        var token = cursor.token();
        if (token.kind() != Kind.STRING) {
            throw cursor.rejected(token, "a password stands in single quotes: PASSWORD '…'");
        }
        var password = new Secret(cursor.advance().text());
        if (cursor.token().kind() != Kind.END && !cursor.token().isSymbol(";")) {
            throw cursor.rejected(
                    cursor.token(),
                    "the statement ends after the password; a quote in a password is written"
                            + " twice: 'it''s'");
        }
        return Optional.of(password);
    }

    /// `ALTER USER ann PASSWORD '…'`.
    static Statement alter(Cursor cursor) {
        cursor.expect("USER");
        var parser = new UserStatementParser(cursor);
        String name = parser.user();
        var where = cursor.token();
        return new Statement.SetPassword(
                name,
                parser.password()
                        .orElseThrow(() ->
                                cursor.rejected(
                                        where,
                                        "ALTER USER changes the password: ALTER USER name PASSWORD"
                                                + " '…'")));
    }

    /// `DROP USER ann`, `DROP ROLE readers`, `DROP TOKEN grafana FOR ann`.
    static Statement drop(Cursor cursor) {
        var parser = new UserStatementParser(cursor);
        if (cursor.accept("TOKEN")) {
            String token = cursor.name("the name of a token");
            cursor.expect("FOR");
            return changes(new UserChange.RemoveToken(parser.user(), token));
        }
        cursor.advance();
        boolean ifExists = cursor.acceptIfExists();
        return changes(new UserChange.Drop(parser.user(), ifExists));
    }

    private static Statement changes(UserChange change) {
        return new Statement.ChangeUsers(List.of(change));
    }

    /// `GRANT READ, WRITE ON TABLE cpu TO ann`, or `GRANT readers TO ann`.
    static Statement grant(Cursor cursor) {
        cursor.advance();
        return new UserStatementParser(cursor)
                .privileges("TO", UserChange.AddGrants::new, UserChange.AddRole::new);
    }

    /// `REVOKE WRITE ON TABLE cpu FROM ann`, or `REVOKE readers FROM ann`.
    static Statement revoke(Cursor cursor) {
        cursor.advance();
        return new UserStatementParser(cursor)
                .privileges("FROM", UserChange.RemoveGrants::new, UserChange.RemoveRole::new);
    }

    private Statement privileges(
            String preposition,
            BiFunction<String, List<Grant>, UserChange> ofGrants,
            BiFunction<String, String, UserChange> ofRole) {
        var first = cursor.token();
        var names = new ArrayList<String>();
        do {
            names.add(cursor.name("a privilege or a role"));
        } while (cursor.acceptSymbol(","));
        boolean isAll = names.size() == 1 && names.getFirst().equalsIgnoreCase("ALL");
        if (isAll) {
            cursor.accept("PRIVILEGES");
        }
        var grants = cursor.accept("ON") ? grants(first, names, isAll) : List.<Grant>of();
        cursor.expect(preposition);
        var changes = new ArrayList<UserChange>();
        do {
            String user = user();
            if (grants.isEmpty()) {
                names.forEach(role -> changes.add(ofRole.apply(user, role)));
            } else {
                changes.add(ofGrants.apply(user, grants));
            }
        } while (cursor.acceptSymbol(","));
        return new Statement.ChangeUsers(changes);
    }

    /// @param isAll whether every privilege is meant that such a thing can have
    private List<Grant> grants(Token first, List<String> names, boolean isAll) {
        var scope = scope();
        if (isAll) {
            return Arrays.stream(Privilege.values())
                    .filter(privilege ->
                            privilege != Privilege.ADMIN || scope instanceof AccessScope.Everything)
                    .map(privilege -> new Grant(privilege, scope))
                    .toList();
        }
        return names.stream().map(name -> new Grant(privilege(first, name), scope)).toList();
    }

    private Privilege privilege(Token first, String name) {
        return Arrays.stream(Privilege.values())
                .filter(privilege -> privilege.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        cursor.rejected(
                                first,
                                "there is no privilege %s; there are: %s, and ALL"
                                        .formatted(
                                                AccessScope.quoted(name),
                                                Arrays.stream(Privilege.values())
                                                        .map(Privilege::name)
                                                        .collect(Collectors.joining(", ")))));
    }

    /// `*`, `*.*`, `DATABASE public`, `TABLE cpu` or `cpu`.
    private AccessScope scope() {
        if (cursor.acceptSymbol("*")) {
            if (cursor.acceptSymbol(".")) {
                cursor.expectSymbol("*");
            }
            return new AccessScope.Everything();
        }
        if (cursor.accept("DATABASE") || cursor.accept("SCHEMA")) {
            return new AccessScope.OneDatabase(cursor.identifier("the name of a database"));
        }
        cursor.accept("TABLE");
        return new AccessScope.OneTable(cursor.tableName());
    }

    /// What follows `SHOW`, if it is about users.
    static Optional<Statement> show(Cursor cursor) {
        if (cursor.accept("USERS")) {
            return Optional.of(new Statement.ShowUsers());
        }
        if (cursor.accept("TOKENS")) {
            return Optional.of(new Statement.ShowTokens());
        }
        if (cursor.accept("GRANTS")) {
            return Optional.of(
                    new Statement.ShowGrants(
                            cursor.accept("FOR")
                                    ? Optional.of(cursor.name("the name of a user"))
                                    : Optional.empty()));
        }
        return Optional.empty();
    }
}
