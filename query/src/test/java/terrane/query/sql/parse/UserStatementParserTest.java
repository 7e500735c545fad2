package terrane.query.sql.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.Secret;
import terrane.core.access.AccessScope;
import terrane.core.access.Grant;
import terrane.core.access.Privilege;
import terrane.core.access.UserChange;
import terrane.core.table.TableName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

class UserStatementParserTest {
    private static final AccessScope EVERYTHING = new AccessScope.Everything();
    private static final AccessScope CPU = new AccessScope.OneTable(TableName.of("cpu"));

    private static Statement parse(String sql) {
        return StatementParser.parse(sql).getFirst();
    }

    private static Statement changes(UserChange... changes) {
        return new Statement.ChangeUsers(List.of(changes));
    }

    @Test
    void usersAreCreatedAsInPostgreSqlAndMySql() {
        var ann = new Statement.CreateUser("ann", false, Optional.of(new Secret("it's")));
        assertThat(parse("CREATE USER ann PASSWORD 'it''s'")).isEqualTo(ann);
        assertThat(parse("create user ann with password 'it''s';")).isEqualTo(ann);
        assertThat(parse("CREATE USER ann IDENTIFIED BY 'it''s'")).isEqualTo(ann);
        assertThat(parse("CREATE USER IF NOT EXISTS ann PASSWORD 'it''s'"))
                .isEqualTo(new Statement.CreateUser("ann", true, ann.password()));
        assertThat(parse("CREATE ROLE \"The readers\""))
                .isEqualTo(new Statement.CreateUser("The readers", false, Optional.empty()));
        assertThat(parse("ALTER USER ann PASSWORD 'x'"))
                .isEqualTo(new Statement.SetPassword("ann", new Secret("x")));
        assertThat(parse("DROP ROLE IF EXISTS readers"))
                .isEqualTo(changes(new UserChange.Drop("readers", true)));
    }

    @Test
    void privilegesAreForTablesDatabasesOrEverything() {
        assertThat(parse("GRANT READ, write ON TABLE cpu TO ann, bob"))
                .isEqualTo(
                        changes(
                                new UserChange.AddGrants("ann", readWrite()),
                                new UserChange.AddGrants("bob", readWrite())));
        assertThat(parse("REVOKE READ, WRITE ON cpu FROM ann"))
                .isEqualTo(changes(new UserChange.RemoveGrants("ann", readWrite())));
        assertThat(parse("GRANT READ ON DATABASE public TO ann"))
                .isEqualTo(
                        changes(
                                new UserChange.AddGrants(
                                        "ann",
                                        List.of(
                                                new Grant(
                                                        Privilege.READ,
                                                        new AccessScope.OneDatabase("public"))))));
        for (var scope : List.of("*", "*.*")) {
            var all = (Statement.ChangeUsers) parse("GRANT ALL PRIVILEGES ON " + scope + " TO ann");
            assertThat(((UserChange.AddGrants) all.changes().getFirst()).grants())
                    .contains(new Grant(Privilege.ADMIN, EVERYTHING))
                    .hasSize(Privilege.values().length);
        }
        var all = (Statement.ChangeUsers) parse("GRANT ALL ON cpu TO ann");
        assertThat(((UserChange.AddGrants) all.changes().getFirst()).grants())
                .extracting(Grant::privilege)
                .doesNotContain(Privilege.ADMIN);
    }

    private static List<Grant> readWrite() {
        return List.of(new Grant(Privilege.READ, CPU), new Grant(Privilege.WRITE, CPU));
    }

    @Test
    void rolesAndTokensBelongToUsers() {
        assertThat(parse("GRANT readers TO ann"))
                .isEqualTo(changes(new UserChange.AddRole("ann", "readers")));
        assertThat(parse("REVOKE readers FROM ann"))
                .isEqualTo(changes(new UserChange.RemoveRole("ann", "readers")));
        assertThat(parse("CREATE TOKEN grafana FOR ann TTL '90d'"))
                .isEqualTo(
                        new Statement.CreateToken(
                                "grafana", "ann", Optional.of(Duration.ofDays(90))));
        assertThat(parse("CREATE TOKEN grafana FOR ann"))
                .isEqualTo(new Statement.CreateToken("grafana", "ann", Optional.empty()));
        assertThat(parse("DROP TOKEN grafana FOR ann"))
                .isEqualTo(changes(new UserChange.RemoveToken("ann", "grafana")));
        assertThat(parse("SHOW USERS")).isEqualTo(new Statement.ShowUsers());
        assertThat(parse("SHOW TOKENS")).isEqualTo(new Statement.ShowTokens());
        assertThat(parse("SHOW GRANTS FOR ann"))
                .isEqualTo(new Statement.ShowGrants(Optional.of("ann")));
    }

    @Test
    void errorsNeverQuoteAPassword() {
        for (var sql :
                List.of(
                        "CREATE USER ann PASSWORD hunter2",
                        "CREATE USER ann PASSWORD \"hunter2\"",
                        "CREATE USER ann PASSWORD 'x' 'hunter2'",
                        "CREATE USER ann PASSWORD 'it's hunter2'",
                        "CREATE USER ann PASSWORD 'hunter2",
                        "ALTER USER ann PASSWORD 'x' hunter2",
                        "ALTER USER ann SET PASSWORD 'hunter2'",
                        "CREATE USER ann IDENTIFIED BY hunter2")) {
            assertThatThrownBy(() -> parse(sql))
                    .as(sql)
                    .hasMessageStartingWith("line 1, column")
                    .satisfies(e -> assertThat(e.getMessage()).doesNotContain("hunter2"));
        }
        assertThat(parse("CREATE USER ann PASSWORD 'hunter2'").toString())
                .doesNotContain("hunter2");
    }

    @Test
    void errorsSayWhatThereIs() {
        assertThatThrownBy(() -> parse("GRANT SELECT ON cpu TO ann"))
                .hasMessageContaining("READ, WRITE, DEFINE, OPERATE, ADMIN");
        assertThatThrownBy(() -> parse("CREATE USER \"a:b\" PASSWORD 'x'"))
                .hasMessageContaining("no colon");
        assertThatThrownBy(() -> parse("ALTER USER ann")).hasMessageContaining("PASSWORD '…'");
    }
}
