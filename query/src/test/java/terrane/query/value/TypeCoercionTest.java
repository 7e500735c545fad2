package terrane.query.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException.Rejected;
import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.query.sql.parse.CreateTablePrinter;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;

class TypeCoercionTest {
    private static final Instant NOW = Instant.parse("2026-11-22T16:40:00.123456789Z");

    private static Statement.CreateTable create(String sql) {
        return (Statement.CreateTable) StatementParser.parse(sql).getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "Int8,-128,127", "Int16,-32768,32767", "Int32,-2147483648,2147483647",
        "Int64,-9223372036854775808,9223372036854775807", "UInt8,0,255", "UInt16,0,65535",
        "UInt32,0,4294967295", "UInt64,0,18446744073709551615"
    })
    void integersOutsideTheirRangeAreRejected(String label, BigInteger min, BigInteger max) {
        var type = ColumnType.ofLabel(label).orElseThrow();
        assertThat(TypeCoercion.toColumn(new SqlValue.Whole(min), type, NOW))
                .isEqualTo(new TypedValue.Whole(min.longValue()));
        assertThat(TypeCoercion.toColumn(new SqlValue.Whole(max), type, NOW))
                .isEqualTo(new TypedValue.Whole(max.longValue()));
        for (var beyond :
                new BigInteger[] {min.subtract(BigInteger.ONE), max.add(BigInteger.ONE)}) {
            assertThatThrownBy(() -> TypeCoercion.toColumn(new SqlValue.Whole(beyond), type, NOW))
                    .isInstanceOf(Rejected.class)
                    .hasMessageContaining("it must be from " + min + " to " + max);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "TimestampSecond,2026-11-22,1795305600",
        "TimestampMillisecond,2026-11-22 16:40:00.1239,1795365600123",
        "TimestampMillisecond,2026-11-22T16:40Z,1795365600000",
        "TimestampMicrosecond,2026-11-22T16:40:00.123456+02:00,1795358400123456",
        "TimestampNanosecond,1969-12-31 23:59:59.999999999,-1",
        "TimestampMillisecond,1969-12-31 23:59:59.9999,-1",
        "Date,1970-01-02,1"
    })
    void timesAreReadFromIsoText(String label, String text, long value) {
        var type = ColumnType.ofLabel(label).orElseThrow();
        assertThat(TypeCoercion.toColumn(new SqlValue.Text(text), type, NOW))
                .isEqualTo(new TypedValue.Whole(value));
    }

    @ParameterizedTest
    @CsvSource({"Float64,NaN,NaN", "Float32,-inf,-Infinity", "Float64,Infinity,Infinity"})
    void specialNumbersAreReadFromText(String label, String text, double value) {
        var type = ColumnType.ofLabel(label).orElseThrow();
        assertThat(TypeCoercion.toColumn(new SqlValue.Text(text), type, NOW))
                .isEqualTo(new TypedValue.Real(value));
    }

    @ParameterizedTest
    @CsvSource({
        "TimestampMillisecond,2026-13-01",
        "TimestampMillisecond,yesterday",
        "TimestampNanosecond,9999-01-01",
        "Date,2026-02-30",
        "Int64,5",
        "Float64,5",
        "Boolean,true"
    })
    void textThatIsNoTimeIsRejected(String label, String text) {
        var type = ColumnType.ofLabel(label).orElseThrow();
        assertThatThrownBy(() -> TypeCoercion.toColumn(new SqlValue.Text(text), type, NOW))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.TYPE_MISMATCH))
                .hasMessageStartingWith("'" + text + "' is not a " + type.label());
    }

    @ParameterizedTest
    @CsvSource({
        "'Decimal(5, 2)',12.345,1235",
        "'Decimal(5, 2)',-999.99,-99999",
        "'Decimal(5, 2)',1e-400000,0",
        "'Decimal(18, 0)',999999999999999999,999999999999999999",
        "'Decimal(5, 5)',.5,50000"
    })
    void decimalsAreRoundedToTheirScale(String label, String text, long unscaled) {
        var type = ColumnType.ofLabel(label).orElseThrow();
        assertThat(TypeCoercion.toColumn(new SqlValue.Text(text), type, NOW))
                .isEqualTo(new TypedValue.Whole(unscaled));
    }

    @ParameterizedTest
    @ValueSource(strings = {"999.995", "1000", "1e99999999", "x", "", "1e999999999999"})
    void numberThatADecimalCannotHoldIsRejected(String text) {
        assertThatThrownBy(() ->
                        TypeCoercion.toColumn(
                                new SqlValue.Text(text), ColumnType.decimal(5, 2), NOW))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("is not a Decimal(5, 2)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "99999999999999999999999999999999999999",
                "-1",
                "0",
                "-12345678901234567890"
            })
    void longDecimalIsSixteenBytes(String text) {
        var value = TypeCoercion.toColumn(new SqlValue.Text(text), ColumnType.decimal(38, 0), NOW);
        assertThat(((TypedValue.Bytes) value).value()).hasSize(16);
        assertThat(new BigInteger(((TypedValue.Bytes) value).value())).hasToString(text);
    }

    @Test
    void computedValuesAreCastWithoutLoss() {
        var number = new SqlValue.Whole(BigInteger.valueOf(7));
        var real = new SqlValue.Real("7.9");
        assertThat(TypeCoercion.cast(real, ColumnType.INT32)).isSameAs(real);
        assertThat(TypeCoercion.cast(new SqlValue.Real("7.0"), ColumnType.INT32)).isEqualTo(number);
        assertThat(TypeCoercion.cast(number, ColumnType.BOOLEAN)).isSameAs(number);
        assertThat(TypeCoercion.cast(new SqlValue.Text(" 7 "), ColumnType.INT8)).isEqualTo(number);
        assertThat(TypeCoercion.cast(new SqlValue.Text("7.9"), ColumnType.FLOAT64)).isEqualTo(real);
        assertThat(TypeCoercion.cast(new SqlValue.Whole(BigInteger.ONE), ColumnType.BOOLEAN))
                .isEqualTo(new SqlValue.Bool(true));
        assertThat(TypeCoercion.cast(number, ColumnType.STRING)).isEqualTo(new SqlValue.Text("7"));
        var huge = new SqlValue.Real(1, "1e99999999");
        assertThat(TypeCoercion.cast(huge, ColumnType.INT64)).isSameAs(huge);
    }

    @Test
    void infinityMustBeComputed() {
        var infinity = new SqlValue.Real(Double.POSITIVE_INFINITY, "Infinity");
        assertThat(TypeCoercion.toColumn(infinity, ColumnType.FLOAT32, Instant.EPOCH))
                .isEqualTo(new TypedValue.Real(Double.POSITIVE_INFINITY));
    }

    @Test
    void jsonIsStoredWithoutBlanks() {
        var value =
                TypeCoercion.toColumn(
                        new SqlValue.Text("{ \"a\" : [1, 2.50] }"), ColumnType.JSON, NOW);
        assertThat(((TypedValue.Bytes) value).value()).asString().isEqualTo("{\"a\":[1,2.50]}");
        assertThatThrownBy(
                        () -> TypeCoercion.toColumn(new SqlValue.Text("{a"), ColumnType.JSON, NOW))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining("it is not valid JSON");
    }

    @Test
    void nowIsInTheColumnsUnit() {
        assertThat(TypeCoercion.toColumn(new SqlValue.Now(), ColumnType.TIMESTAMP_SECOND, NOW))
                .isEqualTo(new TypedValue.Whole(NOW.getEpochSecond()));
        assertThat(TypeCoercion.toColumn(new SqlValue.Now(), ColumnType.TIMESTAMP_MILLISECOND, NOW))
                .isEqualTo(new TypedValue.Whole(NOW.toEpochMilli()));
    }

    @Test
    void insertIsConvertedToColumns() {
        var table = create("create table t (ts timestamp time index, s string primary key, v int)");
        var insert =
                (Statement.Insert)
                        StatementParser.parse(
                                        "insert into t (s, ts) values ('a',1),(null,2),('a',3)")
                                .getFirst();

        var batch = InsertRows.bind(insert, table.schema(), NOW.atZone(ZoneOffset.UTC)).getFirst();

        assertThat(batch.rowCount()).isEqualTo(3);
        assertThat(batch.columns()).hasSize(2);
        var s = (ColumnValues.Bytes) batch.column(2).orElseThrow();
        assertThat(s.dictionary()).hasDimensions(1, 1);
        assertThat(s.dictionary()[0]).isEqualTo("a".getBytes(StandardCharsets.UTF_8));
        assertThat(s.isNull(1)).isTrue();
        assertThat(((ColumnValues.Longs) batch.column(1).orElseThrow()).values())
                .containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
                    (s) values ('a')|column 'ts' is NOT NULL; name it and give it
                    (ts, x) values (1, 2)|has no column 'x'; it has: ts, s, v
                    (ts, ts) values (1, 2)|column 'ts' is named twice
                    values (1, 2)|a row has 2 values, but the table has 3 columns
                    values (1, 'a', 1), (2, 'b', 'x')|row 2, column 'v': 'x' is not a Int32
                    values (null, 'a', 1)|row 1, column 'ts': the column is NOT NULL
                    """)
    void errorOfAnInsertNamesRowAndColumn(String tail, String message) {
        var table = create("create table t (ts timestamp time index, s string primary key, v int)");
        var insert = (Statement.Insert) StatementParser.parse("insert into t " + tail).getFirst();

        assertThatThrownBy(
                        () -> InsertRows.bind(insert, table.schema(), NOW.atZone(ZoneOffset.UTC)))
                .isInstanceOf(Rejected.class)
                .hasMessageContaining(message);
    }

    @Test
    void columnWithoutAValueHasItsDefault() {
        var schema =
                create(
                                "create table t (ts timestamp default now() time index, s string"
                                        + " not null default 'x', i int default 7, n int)")
                        .schema();
        var insert = "insert into table t (i, n) values (1, 1), (default, default)";
        var batch =
                InsertRows.bind(
                                (Statement.Insert) StatementParser.parse(insert).getFirst(),
                                schema,
                                NOW.atZone(ZoneOffset.UTC))
                        .getFirst();

        var times = (ColumnValues.Longs) batch.column(1).orElseThrow();
        assertThat(times.values()).containsOnly(NOW.toEpochMilli());
        var texts = (ColumnValues.Bytes) batch.column(2).orElseThrow();
        assertThat(texts.dictionary()[texts.codes()[1]]).asString().isEqualTo("x");
        var given = (ColumnValues.Longs) batch.column(3).orElseThrow();
        assertThat(given.values()).containsExactly(1, 7);
        assertThat(batch.column(4).orElseThrow().isNull(1)).isTrue();
    }

    @Test
    void tableIsPrintedAsGreptimeDbPrintsIt() {
        var made =
                create(
                        "create table t (host string primary key, ts timestamp default now() time"
                                + " index, v double default 1.5 comment 'c', m timestamp default"
                                + " '2024-01-30') with ('compaction.type' = 'twcs', ttl = '1d')");
        var table =
                new Table(
                        new TableId(1024),
                        made.name(),
                        made.schema(),
                        made.partitions(),
                        made.options());

        assertThat(CreateTablePrinter.print(table))
                .isEqualTo(
                        """
                        CREATE TABLE IF NOT EXISTS "t" (
                          "host" STRING NULL,
                          "ts" TIMESTAMP(3) NOT NULL DEFAULT current_timestamp(),
                          "v" DOUBLE NULL DEFAULT 1.5 COMMENT 'c',
                          "m" TIMESTAMP(3) NULL DEFAULT '2024-01-30 00:00:00+0000',
                          TIME INDEX ("ts"),
                          PRIMARY KEY ("host")
                        )

                        ENGINE=mito
                        WITH(
                          'compaction.type' = 'twcs',
                          ttl = '1d'
                        )\
                        """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(ts timestamp(9) time index, \"S\" string not null, \"primary\" int, b bool,"
                        + " d date, primary key (\"S\", b, d)) partition on columns (\"S\", b, d)"
                        + " (\"S\" < 'it''s' or (b = true or d < '2026-01-01'),"
                        + " \"S\" = '' and (b = false and d > '2026-01-01'))",
                "(ts timestamp(0) time index, u uint64, f float)"
                        + " with (ttl = '1 day', merge_mode = 'last_non_null')",
                "(ts timestamp(6) default now() time index, i int not null default -5 comment"
                        + " 'it''s', s string default 'a''b' fulltext index with (analyzer ="
                        + " 'Chinese') inverted index, b binary default X'00ff', d decimal(30, 2)"
                        + " default 1.005, e decimal(5, 1) default -2, t timestamp default"
                        + " '2026-11-22 16:40:00.5+02:00', z date default '2026-11-22', f float"
                        + " default 0.1, o boolean default true, j json default '{}',)"
                        + " with ('compaction.type' = 'twcs', comment = 'x')"
            })
    void printedTableIsParsedAsTheSameTable(String definition) {
        var made = create("create table t " + definition);
        var table =
                new Table(
                        new TableId(1024),
                        made.name(),
                        made.schema(),
                        made.partitions(),
                        made.options());

        var again = create(CreateTablePrinter.print(table));

        assertThat(again.schema()).isEqualTo(made.schema());
        assertThat(again.partitions()).isEqualTo(made.partitions());
        assertThat(again.options()).isEqualTo(made.options());
    }
}
