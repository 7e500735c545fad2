package terrane.query.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TableId;
import terrane.core.table.Table;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.query.value.SqlValue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

class TextRowsTest {
    private static final String COPY = "COPY t (ts, a, b) FROM STDIN ";
    private static final String LOAD = "LOAD DATA LOCAL INFILE 'f' INTO TABLE t ";

    private static ClientTransfer.Load parse(String sql) {
        var cursor = new Cursor(sql, "public");
        return sql.startsWith("LOAD")
                ? LoadDataParser.parse(cursor).load()
                : (ClientTransfer.Load) ClientCopyParser.parse(cursor);
    }

    private static List<List<SqlValue>> values(String sql, String type, byte[] data)
            throws IOException {
        var create =
                "CREATE TABLE t (ts TIMESTAMP TIME INDEX, a STRING PRIMARY KEY, b " + type + ")";
        var made = (Statement.CreateTable) StatementParser.parse(create).getFirst();
        var table = new Table(new TableId(1), made.name(), made.schema(), made.partitions());
        // One byte at a time, so that every mark is also cut by the end of a message.
        var in =
                new ByteArrayInputStream(data) {
                    @Override
                    public synchronized int read(byte[] bytes, int from, int length) {
                        return super.read(bytes, from, Math.min(1, length));
                    }
                };
        var rows = TextRows.open(parse(sql), table, in);
        var all = new ArrayList<List<SqlValue>>();
        for (var row = rows.next(); row.isPresent(); row = rows.next()) {
            var values = row.get().values();
            var names = rows.columns().stream().map(column -> column.name()).toList();
            all.add(
                    List.of(
                            values.get(names.indexOf("a")),
                            names.contains("b")
                                    ? values.get(names.indexOf("b"))
                                    : new SqlValue.Default()));
        }
        return all;
    }

    private static String read(String sql, String type, byte[] data) throws IOException {
        return values(sql, type, data).stream()
                .map(row -> row.getFirst().text() + " " + row.getLast().text())
                .collect(Collectors.joining(", "));
    }

    private static String read(String sql, String data) throws IOException {
        return read(sql, "STRING", data.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void textFormatHasPostgresEscapes() throws IOException {
        assertThat(read(COPY, "1\t\\N\t\\\\N\n2\t\t\\x41\\101\\303\\253\\\t\\q\n\\.\n"))
                .isEqualTo("NULL '\\N', '' 'AAë\tq'");
        assertThat(read(COPY + "WITH DELIMITER AS E'\\x01' NULL AS ''", "1\001\001x"))
                .isEqualTo("NULL 'x'");
    }

    @Test
    void csvTellsNullFromTextByItsQuotes() throws IOException {
        assertThat(read(COPY + "CSV", "1,,\"\"\n2, a ,\"x\"\"\r\ny\"\n"))
                .isEqualTo("NULL '', ' a ' 'x\"\r\ny'");
        assertThat(read(COPY + "CSV", "1, \"a,b\" c,\"d\"e\n")).isEqualTo("' a,b c' 'de'");
        assertThat(read(COPY + "(FORMAT csv, FORCE_NOT_NULL (a), FORCE_NULL (b))", "1,,\"\""))
                .isEqualTo("'' NULL");
        assertThat(read(COPY + "(FORMAT 'csv', QUOTE '''', ESCAPE '\\')", "1,'a\\'b','\\\\'"))
                .isEqualTo("'a''b' '\\'");
    }

    @Test
    void savedFilesGiveTheSameRowsAsCleanOnes() throws IOException {
        for (var end : List.of("\n", "\r\n", "\r")) {
            var data = "\uFEFFB, TS ,a\nx,1,h\n\n,,\ny,2,i\n\n".replace("\n", end);
            for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
                for (var sql :
                        List.of(
                                "COPY t FROM STDIN CSV HEADER",
                                LOAD + "FIELDS TERMINATED BY ',' IGNORE 1 LINES")) {
                    assertThat(read(sql, "STRING", data.getBytes(charset)))
                            .isEqualTo("'h' 'x', 'i' 'y'");
                }
            }
        }
    }

    @Test
    void blanksAreValuesUnlessTheHeaderHasThemToo() throws IOException {
        var sql = "COPY t FROM STDIN CSV HEADER";
        assertThat(read(sql, "ts, a, b\n1, x, \" y\"")).isEqualTo("'x' ' y'");
        assertThat(read(sql, "ts,a,b\n1, x,y")).isEqualTo("' x' 'y'");
    }

    @Test
    void mySqlHasItsOwnQuotesAndTerminators() throws IOException {
        assertThat(read(LOAD, "1\t\\N\tNULL\n2\ta\\\nb\rc\t\\0\\Z\n"))
                .isEqualTo("NULL 'NULL', 'a\nb\rc' '\0\032'");
        assertThat(
                        read(
                                LOAD
                                        + "FIELDS TERMINATED BY '||' ENCLOSED BY '\"' LINES"
                                        + " STARTING BY '>' TERMINATED BY '$$' (ts, @skipped, a,"
                                        + " b)",
                                "no row$$x>1||?||NULL||\"NULL\"$$>2||?||\"a\"b\"\"||\"||c\"d$$"))
                .isEqualTo("NULL 'NULL', 'a\"b\"||' 'c\"d'");
    }

    @Test
    void bytesHaveTheFormsOfEachDatabaseAndEmptyValuesAreNull() throws IOException {
        var latin = StandardCharsets.ISO_8859_1;
        assertThat(read(COPY + "CSV", "BINARY", "1,a,\\x00ff\n2,b,a\\\\\\377".getBytes(latin)))
                .isEqualTo("'a' X'00ff', 'b' X'615cff'");
        assertThat(read(LOAD + "CHARACTER SET latin1", "BINARY", "1\të\t\\0ÿ".getBytes(latin)))
                .isEqualTo("'ë' X'00ff'");
        assertThat(read(COPY + "CSV", "BOOLEAN", "1,a,t\n2,b, No\n3,c,\"\"".getBytes(latin)))
                .isEqualTo("'a' 't', 'b' 'No', 'c' NULL");
    }

    @Test
    void faultsNameTheirLineAndWhatHelps() {
        assertRefused(COPY + "CSV", "1,\"a\nb\",c\n2,a\n", "line 3: it has 2 fields");
        assertRefused(COPY + "CSV", "1,a,b\n2,a,\"b\n3,a,b\n", "line 2: the quote that begins");
        assertRefused(COPY, "1,a,b\n", "write (FORMAT csv, DELIMITER ',')");
        assertRefused(LOAD, "ts\ta\tb\n", "skip it with IGNORE 1 LINES");
        assertRefused("COPY t FROM STDIN CSV HEADER", "ts,a,\n1,a,\n2,a,b\n", "line 3: field 3");
        assertRefused(COPY, "1\ta\t\\377\n", "line 1, column 'b'");
        assertRefused(COPY, "\\.\n1\ta\tb\n", "rows follow the end mark");
        assertRefused(COPY + "(HEADER match)", "ts\tb\ta\n", "does not name the columns");
        assertRefused("COPY t FROM STDIN CSV HEADER", "ts,b,host\n", "name the column of each");
        assertRefused(COPY + "(QUOTE '\"')", "", "QUOTE needs FORMAT csv");
        assertRefused(COPY + "(DELIMITER '\\t')", "", "write E'\\t' for a tab");
        assertRefused(COPY + "WHERE a = 'x'", "", "COPY has no WHERE");
        assertRefused(LOAD + "(ts, @a) SET a = @a", "", "LOAD DATA has no SET");
        assertRefused("LOAD DATA INFILE 'f' INTO TABLE t", "", "write LOAD DATA LOCAL");
    }

    private static void assertRefused(String sql, String data, String message) {
        assertThatThrownBy(() -> read(sql, data)).hasMessageContaining(message);
    }

    @Test
    void everyWrittenTextIsReadBack() throws IOException {
        var random = new Random(1);
        var parts = "\\ N . \" ' , ; \t \n \r \0 \uFEFF 😀 x 1 NULL \\N \\.".split(" ", -1);
        for (var options :
                List.of(
                        "",
                        "(DELIMITER ';', NULL 'NULL')",
                        "(FORMAT csv)",
                        "(FORMAT csv, QUOTE '''', ESCAPE '\\', NULL '\\N')")) {
            var sql = "COPY t (a, b, ts) FROM STDIN " + options;
            var writer = new ClientRecordWriter(parse(sql).layout());
            var data = new ByteArrayOutputStream();
            var expected = new ArrayList<List<SqlValue>>();
            for (int row = 0; row < 500; row++) {
                var text =
                        random.ints(random.nextInt(4), 0, parts.length)
                                .mapToObj(i -> parts[i])
                                .collect(Collectors.joining("", row == 0 ? "\uFEFF" : "", ""));
                writer.add(text, false);
                writer.addNull();
                writer.add("1", false);
                data.write(writer.take().array());
                expected.add(List.of(new SqlValue.Text(text), new SqlValue.Null()));
            }
            assertThat(values(sql, "STRING", data.toByteArray())).isEqualTo(expected);
        }
    }
}
