package terrane.query.sql.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException.Rejected;
import terrane.core.partition.PartitionExpr.And;
import terrane.core.partition.PartitionExpr.Comparison;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.sql.dialect.Dialect;
import terrane.query.value.SqlValue;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

class StatementParserTest {
    private static final String CPU =
            """
            CREATE TABLE cpu (
              host STRING, dc STRING, ts TIMESTAMP(3) TIME INDEX,
              usage_user DOUBLE, usage_system DOUBLE,
              PRIMARY KEY (host, dc)
            ) PARTITION ON COLUMNS (host) (host < 'h', host >= 'h' AND host < 'q', host >= 'q')
            WITH (ttl = '30d', append_mode = 'false');
            """;

    private static Statement one(String sql) {
        var statements = StatementParser.parse(sql);
        assertThat(statements).hasSize(1);
        return statements.getFirst();
    }

    private static Statement.CreateTable create(String sql) {
        return (Statement.CreateTable) one(sql);
    }

    private static Rejected parseError(String sql) {
        return catchThrowableOfType(Rejected.class, () -> StatementParser.parse(sql));
    }

    @Test
    void deleteTakesAnyCondition() {
        assertThat(one("DELETE FROM x.t WHERE `a b` IN (SELECT ';' FROM u) AND (b > 1) ; "))
                .isEqualTo(
                        new Statement.Delete(
                                new TableName(TableName.CATALOG, "x", "t"),
                                "\"a b\" IN (SELECT ';' FROM u) AND (b > 1)",
                                TableName.SCHEMA));
        assertThat(one("delete from t"))
                .isEqualTo(new Statement.Delete(TableName.of("t"), "", TableName.SCHEMA));
        assertThat(one("TRUNCATE t")).isEqualTo(new Statement.Truncate(TableName.of("t")));
        assertThat(one("truncate table t")).isEqualTo(one("TRUNCATE t"));
    }

    @Test
    void documentedTableIsParsed() {
        var table = create(CPU);

        assertThat(table.name()).isEqualTo(TableName.of("cpu"));
        assertThat(table.ifNotExists()).isFalse();
        assertThat(table.options()).isEqualTo(Map.of("ttl", "30d", "append_mode", "false"));
        assertThat(table.schema().mergeMode()).isEqualTo(MergeMode.LAST_ROW);
        assertThat(table.schema().columns())
                .containsExactly(
                        new Column(1, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                        new Column(2, "dc", ColumnType.STRING, Column.Semantic.TAG, true),
                        new Column(
                                3,
                                "ts",
                                ColumnType.TIMESTAMP_MILLISECOND,
                                Column.Semantic.TIMESTAMP,
                                false),
                        new Column(
                                4, "usage_user", ColumnType.FLOAT64, Column.Semantic.FIELD, true),
                        new Column(
                                5,
                                "usage_system",
                                ColumnType.FLOAT64,
                                Column.Semantic.FIELD,
                                true));
        var h = new Literal.Text("h");
        var q = new Literal.Text("q");
        assertThat(table.partitions())
                .isEqualTo(
                        new PartitionRule(
                                List.of("host"),
                                List.of(
                                        new Comparison("host", Operator.LT, h),
                                        new And(
                                                new Comparison("host", Operator.GT_EQ, h),
                                                new Comparison("host", Operator.LT, q)),
                                        new Comparison("host", Operator.GT_EQ, q))));
    }

    @Test
    void clausesHaveTheSamePlacesAsInGreptimeDb() {
        var table =
                create(
                        "create table if not exists db.`my table` (\"Ts\" timestamp_ns not null,"
                                + " v bigint unsigned null, k int32 primary key,"
                                + " time index (\"Ts\")) engine=mito with('append_mode'='true')");

        assertThat(table.name()).isEqualTo(new TableName("greptime", "db", "my table"));
        assertThat(table.ifNotExists()).isTrue();
        assertThat(table.schema().mergeMode()).isEqualTo(MergeMode.APPEND);
        assertThat(table.schema().timeIndex().type()).isEqualTo(ColumnType.TIMESTAMP_NANOSECOND);
        assertThat(table.schema().column("v").orElseThrow().type()).isEqualTo(ColumnType.UINT64);
        assertThat(table.schema().tags()).extracting(Column::name).containsExactly("k");
        assertThat(table.partitions()).isEqualTo(PartitionRule.SINGLE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    STRING|STRING
                    varchar(255)|STRING
                    Text|STRING
                    varbinary|BINARY
                    BLOB|BINARY
                    BOOL|BOOLEAN
                    tinyint|INT8
                    INT8|INT64
                    int2|INT16
                    int4|INT32
                    float8|FLOAT64
                    datetime|TIMESTAMP_MICROSECOND
                    LongText|STRING
                    json|JSON
                    DECIMAL|DECIMAL(38, 10)
                    decimal(18)|DECIMAL(18, 0)
                    NUMERIC(5,2)|DECIMAL(5, 2)
                    smallint unsigned|UINT16
                    int|INT32
                    INT UNSIGNED|UINT32
                    uint64|UINT64
                    FLOAT|FLOAT32
                    float32|FLOAT32
                    double precision|FLOAT64
                    Float64|FLOAT64
                    date|DATE
                    timestamp|TIMESTAMP_MILLISECOND
                    TIMESTAMP(0)|TIMESTAMP_SECOND
                    TIMESTAMP(6)|TIMESTAMP_MICROSECOND
                    timestamp_s|TIMESTAMP_SECOND
                    TimestampMillisecond|TIMESTAMP_MILLISECOND
                    TimestampNanosecond|TIMESTAMP_NANOSECOND
                    """)
    void everyNameOfATypeIsParsed(String text, String type) {
        var table = create("create table t (ts timestamp time index, c " + text + ")");

        assertThat(table.schema().column("c").orElseThrow().type()).hasToString(type);
    }

    @Test
    void partitionConstantsHaveTheTypeOfTheirColumn() {
        var table =
                create(
                        "create table t (ts timestamp time index, a int, b double, primary key(a,"
                                + " b)) partition on columns (a, b) (a < -5 or (5 <= a and b <>"
                                + " 1.5), 7 = b)");

        assertThat(table.partitions().regions())
                .extracting(expr -> CreateTablePrinter.print(expr, table.schema()))
                .containsExactly("a < -5 OR a >= 5 AND b <> 1.5", "b = 7.0");
    }

    @Test
    void rowsOfAnInsertAreParsed() {
        var insert =
                (Statement.Insert)
                        one(
                                "INSERT INTO cpu (host, ts, v) VALUES ('it''s', 1, -1.5), (NULL,"
                                        + " now(), 2e3), ('', '2026-01-01', TRUE);");

        assertThat(insert.columns()).containsExactly("host", "ts", "v");
        assertThat(insert.rows())
                .containsExactly(
                        List.of(
                                new SqlValue.Text("it's"),
                                new SqlValue.Whole(BigInteger.ONE),
                                new SqlValue.Real("-1.5")),
                        List.of(new SqlValue.Null(), new SqlValue.Now(), new SqlValue.Real("2e3")),
                        List.of(
                                new SqlValue.Text(""),
                                new SqlValue.Text("2026-01-01"),
                                new SqlValue.Bool(true)));
    }

    @Test
    void commaMayFollowTheLastItem() {
        assertThat(one("INSERT INTO t (a, b,) VALUES (1, 2,), (3, 4),"))
                .isEqualTo(one("INSERT INTO t (a, b) VALUES (1, 2), (3, 4)"));
        assertThat(one("CREATE TABLE t (a TIMESTAMP, TIME INDEX (a,),) WITH (ttl = '1d',)"))
                .isEqualTo(one("CREATE TABLE t (a TIMESTAMP TIME INDEX) WITH (ttl = '1d')"));
    }

    @Test
    void doubleQuotesInValuesAreText() {
        assertThat(one("INSERT INTO TABLE t VALUES (\"it's\", DEFAULT)"))
                .isEqualTo(one("REPLACE INTO t VALUES ('it''s', DEFAULT)"));
    }

    @Test
    void expressionsInValuesAreLeftToAQuery() {
        var insert =
                (Statement.InsertComputed)
                        one(
                                "INSERT INTO t VALUES (1, now() - INTERVAL '1h'), (f(\"a\", (2)) --"
                                        + " )\n, -(3)), (4, 5)");

        assertThat(insert.constants().rows().getLast())
                .containsExactly(
                        new SqlValue.Whole(BigInteger.valueOf(4)),
                        new SqlValue.Whole(BigInteger.valueOf(5)));
        assertThat(insert.computed())
                .containsExactly(
                        new Statement.ComputedValue(0, 1, "now() - INTERVAL '1h'"),
                        new Statement.ComputedValue(1, 0, "f('a', (2)) -- )"),
                        new Statement.ComputedValue(1, 1, "-(3)"));
        assertThat(insert.queries(Dialect.DEFAULT))
                .extracting(Statement.Select::sql)
                .containsExactly(
                        "SELECT (now() - INTERVAL '1h'\n), (f('a', (2)) -- )\n), (-(3)\n)");
        var values = List.<SqlValue>of(new SqlValue.Now(), new SqlValue.Null(), new SqlValue.Now());
        assertThat(insert.insert(values).rows())
                .startsWith(
                        List.of(new SqlValue.Whole(BigInteger.ONE), new SqlValue.Now()),
                        List.of(new SqlValue.Null(), new SqlValue.Now()));
    }

    @Test
    void queryOfAnInsertIsReturnedAsText() {
        var t = TableName.of("t");
        var query = new Statement.Select("select 1", "public");
        assertThat(StatementParser.parse("insert into t select 1; insert into t (a) select 1"))
                .containsExactly(
                        new Statement.InsertQuery(t, List.of(), query),
                        new Statement.InsertQuery(t, List.of("a"), query));
        assertThat(one("insert into t (select 1)"))
                .isEqualTo(
                        new Statement.InsertQuery(
                                t, List.of(), new Statement.Select("(select 1)", "public")));
    }

    @Test
    void namesWithoutQuotesBecomeLowerCase() {
        assertThat(one("DROP TABLE IF EXISTS Cpu, Db.\"Mem\", If"))
                .isEqualTo(
                        new Statement.DropTable(
                                List.of(
                                        TableName.of("cpu"),
                                        new TableName(TableName.CATALOG, "db", "Mem"),
                                        TableName.of("if")),
                                true,
                                false));
        assertThat(create("CREATE TABLE if (Ts TIMESTAMP TIME INDEX, `B` INT)").schema().columns())
                .extracting(Column::name)
                .containsExactly("ts", "B");
    }

    @Test
    void tablesOfAQueryWithoutQuotesBecomeLowerCase() {
        var select =
                (Statement.Select)
                        one("SELECT Host AS \"H\" FROM Cpu JOIN \"Mem\" ON TRUE WHERE Host = 'A'");
        assertThat(select.sql())
                .isEqualTo("SELECT Host AS \"H\" FROM cpu JOIN \"Mem\" ON true WHERE Host = 'A'");
    }

    @Test
    void commentsAreChangesOfATable() {
        var comment = Optional.of("percent");
        var cpu = new TableName(TableName.CATALOG, "db", "cpu");
        assertThat(
                        StatementParser.parse(
                                "COMMENT ON TABLE db.cpu IS 'percent'; COMMENT ON COLUMN db.cpu.v"
                                        + " IS 'percent'; COMMENT ON COLUMN db.cpu.v IS NULL"))
                .containsExactly(
                        new Statement.AlterTable(
                                cpu,
                                List.of(new TableAlteration.SetOption("comment", comment)),
                                new TreeMap<>()),
                        new Statement.AlterTable(
                                cpu,
                                List.of(new TableAlteration.SetAttribute("v", "comment", comment)),
                                new TreeMap<>()),
                        new Statement.AlterTable(
                                cpu,
                                List.of(
                                        new TableAlteration.SetAttribute(
                                                "v", "comment", Optional.empty())),
                                new TreeMap<>()));
    }

    @Test
    void tableLikeAnotherHasItsColumnsWithoutTheirHistory() {
        var columns = create("CREATE TABLE a (t TIMESTAMP TIME INDEX, v INT DEFAULT 5)").schema();
        var older = columns.columns().getLast();
        var later =
                new Column(
                        7,
                        older.name(),
                        older.type(),
                        older.semantic(),
                        true,
                        older.defaultValue(),
                        Optional.of(new Column.InitialValue(3, new Literal.Whole(5))),
                        older.attributes());
        var schema =
                new TableSchema(3, List.of(columns.timeIndex(), later), MergeMode.LAST_ROW)
                        .withOptions(new TreeMap<>(Map.of("ttl", "1d")));
        var source = new Table(new TableId(1), TableName.of("a"), schema, PartitionRule.SINGLE);

        var like = (Statement.CreateTableLike) one("CREATE TABLE b LIKE a");
        assertThat(like.source()).isEqualTo(source.name());
        assertThat(like.create(source))
                .isEqualTo(
                        create(
                                "CREATE TABLE b (t TIMESTAMP TIME INDEX, v INT DEFAULT 5) WITH (ttl"
                                        + " = '1d')"));
    }

    @Test
    void smallStatementsAreParsed() {
        var all =
                StatementParser.parse(
                        """
                        -- what operators type
                        ADMIN migrate_region(4398046511104, 1, 2, 60); ADMIN flush_table('cpu');;
                        show tables like 'c%'; show databases; desc table cpu; describe db.cpu;
                        show create table cpu; drop table if exists a.b.c; use metrics;
                        alter table cpu add column x double, add column y string primary key
                        /* the end */
                        """);

        assertThat(all)
                .containsExactly(
                        new Statement.Admin(
                                "migrate_region",
                                List.of(
                                        new SqlValue.Whole(BigInteger.valueOf(4398046511104L)),
                                        new SqlValue.Whole(BigInteger.ONE),
                                        new SqlValue.Whole(BigInteger.TWO),
                                        new SqlValue.Whole(BigInteger.valueOf(60)))),
                        new Statement.Admin("flush_table", List.of(new SqlValue.Text("cpu"))),
                        new Statement.ShowTables("public", Optional.of("c%")),
                        new Statement.ShowDatabases(Optional.empty()),
                        new Statement.Describe(TableName.of("cpu")),
                        new Statement.Describe(new TableName("greptime", "db", "cpu")),
                        new Statement.ShowCreateTable(TableName.of("cpu")),
                        new Statement.DropTable(List.of(new TableName("a", "b", "c")), true, false),
                        new Statement.Use("metrics"),
                        new Statement.AlterTable(
                                new TableName("greptime", "metrics", "cpu"),
                                List.of(
                                        added("x", ColumnType.FLOAT64, Column.Semantic.FIELD),
                                        added("y", ColumnType.STRING, Column.Semantic.TAG)),
                                new TreeMap<>()));
    }

    @Test
    void snapshotsClonesAndDroppedTablesAreParsed() {
        var cpu = TableName.of("cpu");
        var old = TableName.of("cpu_old");
        assertThat(
                        StatementParser.parse(
                                "create snapshot monday on cpu; create temporary snapshot x on cpu;"
                                        + " drop snapshot if exists monday;"
                                        + " show snapshots like 'm%'; create table if not exists"
                                        + " cpu_old clone cpu at snapshot monday; create table"
                                        + " cpu_old clone cpu; drop table cpu now; undrop table"
                                        + " cpu; undrop table cpu as cpu_old"))
                .containsExactly(
                        new Statement.CreateSnapshot("monday", cpu, false),
                        new Statement.CreateSnapshot("x", cpu, true),
                        new Statement.DropSnapshot("monday", true),
                        new Statement.ShowSnapshots(Optional.of("m%")),
                        new Statement.CloneTable(old, true, cpu, Optional.of("monday")),
                        new Statement.CloneTable(old, false, cpu, Optional.empty()),
                        new Statement.DropTable(List.of(cpu), false, true),
                        new Statement.UndropTable(cpu, cpu),
                        new Statement.UndropTable(cpu, old));
    }

    private static TableAlteration added(String name, ColumnType type, Column.Semantic semantic) {
        var column = new Column(0, name, type, semantic, true);
        return new TableAlteration.AddColumn(column, Optional.empty(), false);
    }

    @Test
    void everyChangeOfATableIsParsed() {
        var alter =
                (Statement.AlterTable)
                        one(
                                "alter table t add column if not exists a int first, add b int"
                                    + " after \"A\", drop column c, modify column d bigint, modify"
                                    + " d set default 5, modify column e drop default, modify"
                                    + " column f set inverted index, modify f unset inverted index,"
                                    + " set ttl = '1d', 'compaction.type' = 'twcs'");
        var a = new Column(0, "a", ColumnType.INT32, Column.Semantic.FIELD, true);
        var b = new Column(0, "b", ColumnType.INT32, Column.Semantic.FIELD, true);

        assertThat(alter.alterations())
                .containsExactly(
                        new TableAlteration.AddColumn(a, Optional.of(TableAlteration.FIRST), true),
                        new TableAlteration.AddColumn(b, Optional.of("A"), false),
                        new TableAlteration.DropColumn("c", false),
                        new TableAlteration.ModifyType("d", ColumnType.INT64),
                        new TableAlteration.SetAttribute("f", "inverted_index", Optional.of("")),
                        new TableAlteration.SetAttribute("f", "inverted_index", Optional.empty()),
                        new TableAlteration.SetOption("compaction.type", Optional.of("twcs")),
                        new TableAlteration.SetOption("ttl", Optional.of("1d")));
        assertThat(alter.defaults())
                .isEqualTo(
                        Map.of(
                                "d",
                                new SqlValue.Whole(BigInteger.valueOf(5)),
                                "e",
                                new SqlValue.Null()));
        assertThat(one("alter table a.t rename u"))
                .isEqualTo(
                        new Statement.RenameTable(
                                new TableName("greptime", "a", "t"),
                                new TableName("greptime", "a", "u")));
    }

    @Test
    void selectIsReturnedAsTextUpToItsSemicolon() {
        var all =
                StatementParser.parse(
                        "select ';', $$;$$, e'\\';' /* ; */ from `a\"b` -- ;\n ; with x as (select"
                                + " 1) from x",
                        "db");

        assertThat(all)
                .containsExactly(
                        new Statement.Select(
                                "select ';', $$;$$, e'\\';' /* ; */ from \"a\"\"b\" -- ;", "db"),
                        new Statement.Select("with x as (select 1) from x", "db"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
                    SELEC 1|TRN-002|line 1, column 1: found 'SELEC', expected a statement: SELECT
                    CREATE TABLE t (a BLURB)|TRN-002|column 19: found 'BLURB', expected a type
                    CREATE TABLE t (a INT)|TRN-002|a table needs a TIME INDEX
                    CREATE TABLE t (a INT TIME INDEX)|TRN-002|expected a TIMESTAMP
                    %s, A INT)|TRN-013|'a' is defined already
                    %s, PRIMARY KEY (b))|TRN-012|'b', which is not a column
                    %s, PRIMARY KEY (a))|TRN-002|leave it out of the PRIMARY KEY
                    %s, b INT DEFAULT 'x')|TRN-004|this default fits no value: 'x' is not
                    %s) WITH (x = 1)|TRN-001|option 'x' is not supported
                    %s) WITH ('compaction.twcs.trigger_file_num' = '8d')|TRN-001|expected an integer
                    %s, b STRING FULLTEXT INDEX WITH (backend = 'x'))|TRN-001|write bloom or
                    %s) WITH (ttl = 'soon')|TRN-002|'soon', a number in the digits 0 to 9 is
                    %s) ENGINE=file|TRN-006|the engines are mito and metric
                    %s, b INT PRIMARY KEY) PARTITION ON COLUMNS (b) (b < 'x')|TRN-004|column 90: p
                    %s, b INT) PARTITION ON COLUMNS (b) (b < 1)|TRN-002|'b' is not part of
                    CREATE SEQUENCE x|TRN-006|CREATE SEQUENCE is not supported
                    UPDATE t SET a = 1|TRN-006|UPDATE is not supported; there are: SELECT
                    DELETE FROM t WHERE|TRN-002|a condition is missing behind WHERE
                    DELETE FROM t WHERE a) OR (b|TRN-002|column 22: this bracket closes none
                    DELETE t|TRN-002|found 't', expected FROM
                    INSERT INTO t DELETE|TRN-002|found 'DELETE', expected VALUES or SELECT
                    INSERT INTO t VALUES (1, 2), (3)|TRN-002|column 30: row 2 has 1 values,
                    INSERT INTO t VALUES (, 1)|TRN-002|column 23: found ',', expected a value
                    INSERT INTO t VALUES (1 + (2)|TRN-002|end of the statement, expected ',' or
                    INSERT INTO t VALUES (1 + 2])|TRN-002|column 28: this bracket closes none
                    INSERT INTO t VALUES (1|TRN-002|the end of the statement, expected ',' or
                    DROP TABLE|TRN-002|found the end of the statement, expected a table name
                    DROP TABLE 'x'|TRN-001|names have double quotes or none
                    SHOW TABLES x|TRN-002|found 'x', expected ';' or the end
                    ALTER TABLE t SHRINK|TRN-002|expected ADD, DROP, MODIFY
                    DROP TABLE "x|TRN-002|column 12: a name begins here and does not end
                    """)
    void errorsNameThePosition(String sql, String code, String message) {
        var error = parseError(sql.replace("%s", "CREATE TABLE t (a TIMESTAMP TIME INDEX"));

        assertThat(error.code().text()).isEqualTo(code);
        assertThat(error).hasMessageContaining(message);
    }

    @Test
    void linesAndColumnsStartAtOne() {
        assertThat(parseError("-- one\n\n  drop table ;"))
                .hasMessageStartingWith("line 3, column 14: found ';'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(",
                "select (",
                "create table t (a timestamp time index, b int primary"
                        + " key) partition on columns (b) (("
            })
    void deepNestingIsRejected(String prefix) {
        assertThat(parseError(prefix + "(".repeat(200_000)).code())
                .isEqualTo(ErrorCode.INVALID_SQL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " join t on true",
                " , t",
                " natural join (select 1 from t, t)",
                " union select 1"
            })
    void selectWithTooManyJoinsIsRejected(String more) {
        assertThat(parseError("select 1 from t" + more.repeat(300)))
                .hasMessageContaining("joins or unites too many");
        assertThat(StatementParser.parse("select 1 from t" + more.repeat(20))).hasSize(1);
        assertThat(StatementParser.parse("select a from t where a in (1" + ",1".repeat(5000) + ")"))
                .hasSize(1);
    }

    @Test
    void textBeyondTheLimitIsRejected() {
        assertThat(parseError(" ".repeat(StatementParser.TEXT_CHARS_MAX + 1)).code())
                .isEqualTo(ErrorCode.TOO_LARGE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select 1 @ garbage",
                "select 'a@b'",
                "select 1 as \"a@b\"",
                "insert into t values ('a@b')",
                "create table \"a@b\" (ts timestamp time index)",
                "show tables -- @"
            })
    void nullCharacterIsRejectedWithItsPosition(String sql) {
        assertThat(parseError(sql.replace('@', '\0')))
                .hasMessageStartingWith("line 1, column " + (sql.indexOf('@') + 1))
                .hasMessageContaining("null character (0x00)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u0661", "1\u0661", "1_0", "0x5", "5L"})
    void numbersAreAsciiDigits(String number) {
        assertThat(parseError("admin f(" + number + ")").code()).isEqualTo(ErrorCode.INVALID_SQL);
        assertThat(parseError("insert into t values (-" + number + ")").code())
                .isEqualTo(ErrorCode.INVALID_SQL);
    }

    @Test
    void textOfCommentsHasNoStatement() {
        assertThat(StatementParser.parse(" ; -- x\n /* y */ ;")).isEmpty();
    }
}
