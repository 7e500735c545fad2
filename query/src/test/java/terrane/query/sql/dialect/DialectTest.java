package terrane.query.sql.dialect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;

class DialectTest {
    private static Statement parse(String sql, Dialect dialect) {
        return StatementParser.parse(sql, "public", ZoneOffset.UTC, dialect).getLast();
    }

    @Test
    void namesThatKeepTheirCaseMeanWhatTheyMeanInQuotes() {
        for (var sql :
                List.of(
                        "INSERT INTO <Db>.<Cpu> (<Host>, <Ts>) VALUES ('a', 1)",
                        "CREATE TABLE <Cpu> (<Host> STRING, <Ts> TIMESTAMP, TIME INDEX (<Ts>),"
                            + " PRIMARY KEY (<Host>)) PARTITION ON COLUMNS (<Host>) (<Host> < 'm',"
                            + " <Host> >= 'm')",
                        "ALTER TABLE <Cpu> ADD COLUMN <Load> DOUBLE AFTER <Host>, DROP COLUMN"
                                + " <Idle>",
                        "ALTER TABLE <Cpu> RENAME COLUMN <Host> TO <Node>",
                        "ALTER TABLE <Cpu> RENAME TO <Gpu>",
                        "COMMENT ON COLUMN <Cpu>.<Host> IS 'x'",
                        "DROP TABLE <Cpu>",
                        "TRUNCATE <Cpu>",
                        "DESCRIBE <Cpu>",
                        "SHOW CREATE TABLE <Cpu>",
                        "SHOW TABLES FROM <Db>",
                        "GRANT READ ON TABLE <Cpu> TO Alice",
                        "USE <Db>")) {
            var bare = sql.replaceAll("<(\\w+)>", "$1");
            var quoted = parse(sql.replaceAll("<(\\w+)>", "\"$1\""), Dialect.DEFAULT);

            assertThat(parse(bare, Dialect.FORMAT_1)).as(bare).isEqualTo(quoted);
            assertThat(parse(bare, Dialect.DEFAULT)).as(bare).isNotEqualTo(quoted);
        }
    }

    @Test
    void queryKeepsTheCaseOfItsTables() {
        assertThat(parse("SELECT * FROM Cpu", Dialect.FORMAT_1))
                .isEqualTo(new Statement.Select("SELECT * FROM Cpu", "public"));
        assertThat(parse("SELECT * FROM Cpu", Dialect.DEFAULT))
                .isEqualTo(new Statement.Select("SELECT * FROM cpu", "public"));
    }

    @Test
    void optionsOfTheDatabasePublicChooseTheDialect() {
        var alter =
                (Statement.AlterDatabase)
                        parse(
                                "ALTER DATABASE public SET 'sql.integer_division' = 'FALSE'",
                                Dialect.DEFAULT);

        assertThat(Dialect.of(alter.set())).isEqualTo(new Dialect(false, false));
        assertThat(Dialect.of(Map.of())).isEqualTo(Dialect.DEFAULT);
        assertThat(Dialect.of(Dialect.FORMAT_1.options())).isEqualTo(Dialect.FORMAT_1);
    }

    @Test
    void optionsThatWouldHaveNoEffectAreRefused() {
        for (var sql :
                List.of(
                        "ALTER DATABASE other SET 'sql.keep_case' = 'true'",
                        "ALTER DATABASE public UNSET 'sql.keep_case'; ALTER TABLE t SET"
                                + " 'sql.keep_case' = 'true'")) {
            assertThatThrownBy(() -> parse(sql, Dialect.DEFAULT))
                    .hasMessageContaining("ALTER DATABASE public SET");
        }
        assertThatThrownBy(() ->
                        parse("ALTER DATABASE public SET 'sql.keep_case' = 'yes'", Dialect.DEFAULT))
                .hasMessageContaining("'true' or 'false'");
    }
}
