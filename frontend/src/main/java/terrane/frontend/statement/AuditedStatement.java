package terrane.frontend.statement;

import terrane.core.access.AccessScope;
import terrane.core.access.Grant;
import terrane.core.access.UserChange;
import terrane.core.table.TableName;
import terrane.query.sql.parse.Statement;
import terrane.query.value.SqlValue;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Describes statements that change the cluster, for `AuditLog`.
final class AuditedStatement {
    private AuditedStatement() {}

    /// @return the statement in short, without secrets; empty if it reads or writes rows, or
    ///   changes nothing
    static Optional<String> describe(Statement statement) {
        return switch (statement) {
            case Statement.Select _,
                    Statement.Explain _,
                    Statement.ExplainTql _,
                    Statement.Insert _,
                    Statement.InsertComputed _,
                    Statement.InsertQuery _,
                    Statement.Delete _,
                    Statement.ShowTables _,
                    Statement.ShowDatabases _,
                    Statement.Describe _,
                    Statement.ShowCreateTable _,
                    Statement.ShowSnapshots _,
                    Statement.Use _,
                    Statement.SetVariables _,
                    Statement.OfPrepared _,
                    Statement.ShowUsers _,
                    Statement.ShowTokens _,
                    Statement.ShowGrants _ ->
                    Optional.empty();
            case Statement.CreateTable s -> Optional.of("CREATE " + table(s.name()));
            case Statement.CreateTableAs s -> Optional.of("CREATE " + table(s.name()) + " AS");
            case Statement.CreateTableLike s ->
                    Optional.of("CREATE %s LIKE %s".formatted(table(s.name()), table(s.source())));
            case Statement.DropTable s ->
                    Optional.of(
                            s.names().stream()
                                    .map(AuditedStatement::table)
                                    .collect(Collectors.joining(", ", "DROP ", "")));
            case Statement.UndropTable s ->
                    Optional.of("UNDROP %s AS %s".formatted(table(s.name()), s.to().table()));
            case Statement.CloneTable s ->
                    Optional.of("CREATE %s CLONE %s".formatted(table(s.name()), table(s.source())));
            case Statement.CreateSnapshot s ->
                    Optional.of("CREATE SNAPSHOT %s ON %s".formatted(s.name(), table(s.table())));
            case Statement.DropSnapshot s -> Optional.of("DROP SNAPSHOT " + s.name());
            case Statement.AlterTable s -> Optional.of("ALTER " + table(s.table()));
            case Statement.Repartition s ->
                    Optional.of("ALTER %s REPARTITION".formatted(table(s.table())));
            case Statement.RenameTable s ->
                    Optional.of("ALTER %s RENAME %s".formatted(table(s.table()), s.name().table()));
            case Statement.Truncate s -> Optional.of("TRUNCATE " + table(s.table()));
            case Statement.Admin s -> Optional.of(call(s));
            case Statement.OfObject s -> describeObject(s);
            case Statement.CopyTo s -> Optional.of("COPY TO " + s.path());
            case Statement.CopyFrom s ->
                    Optional.of("COPY " + table(s.table()) + " FROM " + s.path());
            case Statement.CopyDatabase s ->
                    Optional.of(
                            "COPY DATABASE "
                                    + s.schema()
                                    + (s.isExport() ? " TO " : " FROM ")
                                    + s.path());
            case Statement.Kill s -> Optional.of("KILL " + s.process());
            case Statement.CreateUser s ->
                    Optional.of("CREATE USER " + AccessScope.quoted(s.name()));
            case Statement.SetPassword s ->
                    Optional.of("ALTER USER %s PASSWORD".formatted(AccessScope.quoted(s.user())));
            case Statement.CreateToken s ->
                    Optional.of("CREATE TOKEN %s FOR %s".formatted(s.name(), s.user()));
            case Statement.ChangeUsers s ->
                    Optional.of(
                            s.changes().stream()
                                    .map(AuditedStatement::describe)
                                    .collect(Collectors.joining("; ")));
        };
    }

    private static String call(Statement.Admin call) {
        if (BackupFunctions.has(call)) {
            return "ADMIN " + call.function();
        }
        return call.arguments().stream()
                .map(SqlValue::text)
                .collect(Collectors.joining(", ", "ADMIN " + call.function() + "(", ")"));
    }

    private static Optional<String> describeObject(Statement.OfObject statement) {
        var key = statement.key();
        var object = key.scope().sql().replaceFirst("^TABLE", key.kind().name());
        return switch (statement) {
            case Statement.CreateDatabase _, Statement.CreateView _, Statement.CreateFlow _ ->
                    Optional.of("CREATE " + object);
            case Statement.CommentOnFlow _ -> Optional.of("COMMENT ON " + object);
            case Statement.AlterDatabase _ -> Optional.of("ALTER " + object);
            case Statement.DropObject _ -> Optional.of("DROP " + object);
            case Statement.FlushFlow _, Statement.ShowCreateObject _ -> Optional.empty();
        };
    }

    private static String table(TableName name) {
        return new AccessScope.OneTable(name).sql();
    }

    private static String describe(UserChange change) {
        var user = AccessScope.quoted(change.user());
        return switch (change) {
            case UserChange.Create _ -> "CREATE USER " + user;
            case UserChange.Drop _ -> "DROP USER " + user;
            case UserChange.SetPassword _ -> "ALTER USER " + user + " PASSWORD";
            case UserChange.AddGrants c -> "GRANT " + describe(c.grants()) + " TO " + user;
            case UserChange.RemoveGrants c -> "REVOKE " + describe(c.grants()) + " FROM " + user;
            case UserChange.AddRole c -> "GRANT " + c.role() + " TO " + user;
            case UserChange.RemoveRole c -> "REVOKE " + c.role() + " FROM " + user;
            case UserChange.AddToken c -> "CREATE TOKEN " + c.token().name() + " FOR " + user;
            case UserChange.RemoveToken c -> "DROP TOKEN " + c.token() + " FOR " + user;
        };
    }

    /// All of them are for the same thing.
    private static String describe(List<Grant> grants) {
        return grants.stream()
                        .map(grant -> grant.privilege().name())
                        .collect(Collectors.joining(", "))
                + " ON "
                + grants.getFirst().scope().sql();
    }
}
