package terrane.frontend.statement;

import terrane.core.access.AccessScope;
import terrane.core.access.Grant;
import terrane.core.access.Privilege;
import terrane.core.access.UserChange;
import terrane.core.table.TableName;
import terrane.frontend.session.Session;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.query.value.SqlValue;

import java.util.List;

/// Says which privileges a statement needs, for every protocol. Queries need none here, because
/// `ReadableTables` checks each table that they name.
final class StatementPrivileges {
    private static final AccessScope EVERYTHING = new AccessScope.Everything();

    private StatementPrivileges() {}

    /// @throws terrane.core.TerraneException.Rejected if the client may not execute the statement
    static void check(Statement statement, Session session) {
        for (var need : of(statement, session)) {
            session.client().check(need.privilege(), need.scope());
        }
    }

    /// Returns all privileges that the client needs.
    static List<Grant> of(Statement statement, Session session) {
        return switch (statement) {
            case Statement.Select _,
                    Statement.Explain _,
                    Statement.ExplainTql _,
                    Statement.ShowTables _,
                    Statement.ShowDatabases _,
                    Statement.Use _,
                    Statement.SetVariables _,
                    // An EXECUTE has become the prepared statement by now.
                    Statement.OfPrepared _,
                    // ProcessManager knows whose query it is.
                    Statement.Kill _,
                    // These show what the client may see.
                    Statement.ShowUsers _,
                    Statement.ShowTokens _,
                    Statement.ShowGrants _ ->
                    List.of();
            case Statement.Describe s ->
                    InformationSchemaTable.isSystem(s.table().schema())
                            ? List.of()
                            : List.of(on(Privilege.READ, s.table()));
            case Statement.ShowCreateTable s -> List.of(on(Privilege.READ, s.table()));
            case Statement.Insert s -> List.of(on(Privilege.WRITE, s.table()));
            case Statement.InsertComputed s -> List.of(on(Privilege.WRITE, s.constants().table()));
            case Statement.InsertQuery s -> List.of(on(Privilege.WRITE, s.table()));
            // Its reply tells how many rows there are.
            case Statement.Delete s ->
                    List.of(on(Privilege.WRITE, s.table()), on(Privilege.READ, s.table()));
            case Statement.Truncate s -> List.of(on(Privilege.WRITE, s.table()));
            case Statement.CreateTable s -> List.of(on(Privilege.DEFINE, s.name()));
            case Statement.DropTable s ->
                    s.names().stream().map(name -> on(Privilege.DEFINE, name)).toList();
            case Statement.CreateTableAs s ->
                    List.of(on(Privilege.DEFINE, s.name()), on(Privilege.WRITE, s.name()));
            case Statement.CreateTableLike s ->
                    List.of(on(Privilege.READ, s.source()), on(Privilege.DEFINE, s.name()));
            case Statement.AlterTable s -> List.of(on(Privilege.DEFINE, s.table()));
            case Statement.Repartition s -> List.of(on(Privilege.DEFINE, s.table()));
            case Statement.RenameTable s ->
                    List.of(on(Privilege.DEFINE, s.table()), on(Privilege.DEFINE, s.name()));
            case Statement.UndropTable s ->
                    List.of(on(Privilege.DEFINE, s.name()), on(Privilege.DEFINE, s.to()));
            case Statement.CloneTable s ->
                    List.of(on(Privilege.READ, s.source()), on(Privilege.DEFINE, s.name()));
            case Statement.CreateSnapshot s -> List.of(on(Privilege.OPERATE, s.table()));
            // All users have the same files.
            case Statement.CopyFrom s ->
                    List.of(
                            new Grant(Privilege.OPERATE, EVERYTHING),
                            on(Privilege.WRITE, s.table()));
            case Statement.DropSnapshot _,
                    Statement.CopyTo _,
                    Statement.CopyDatabase _,
                    Statement.ShowSnapshots _ ->
                    List.of(new Grant(Privilege.OPERATE, EVERYTHING));
            case Statement.Admin s -> ofFunction(s, session);
            case Statement.ShowCreateObject s ->
                    List.of(new Grant(Privilege.READ, s.key().scope()));
            case Statement.OfObject s -> List.of(new Grant(Privilege.DEFINE, s.key().scope()));
            case Statement.CreateUser _ -> manageUsers();
            case Statement.SetPassword s -> isSelf(s.user(), session) ? List.of() : manageUsers();
            case Statement.CreateToken s -> isSelf(s.user(), session) ? List.of() : manageUsers();
            case Statement.ChangeUsers s -> isOwnTokens(s, session) ? List.of() : manageUsers();
        };
    }

    private static List<Grant> ofFunction(Statement.Admin call, Session session) {
        return BackupFunctions.needs(call)
                .orElse(List.of(new Grant(Privilege.OPERATE, scope(call, session.schema()))));
    }

    private static boolean isOwnTokens(Statement.ChangeUsers statement, Session session) {
        return statement.changes().stream()
                .allMatch(change ->
                        change instanceof UserChange.RemoveToken && isSelf(change.user(), session));
    }

    private static Grant on(Privilege privilege, TableName table) {
        return new Grant(privilege, new AccessScope.OneTable(table));
    }

    private static List<Grant> manageUsers() {
        return List.of(new Grant(Privilege.ADMIN, EVERYTHING));
    }

    /// Users change their own passwords and tokens themselves.
    private static boolean isSelf(String user, Session session) {
        return session.client().user().filter(user::equals).isPresent();
    }

    /// The table of `flush_table('cpu')`. Functions that name a region need the privilege on
    /// everything.
    private static AccessScope scope(Statement.Admin statement, String schema) {
        boolean isTable = statement.function().endsWith("_table");
        return isTable
                        && !statement.arguments().isEmpty()
                        && statement.arguments().getFirst() instanceof SqlValue.Text(var table)
                ? new AccessScope.OneTable(new TableName(TableName.CATALOG, schema, table))
                : EVERYTHING;
    }
}
