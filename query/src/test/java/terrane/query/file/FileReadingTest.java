package terrane.query.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.time.SystemClock;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

class FileReadingTest {
    private static final String CLEAN =
            """
            ts,host_name,v,n,note
            2026-03-04 10:00:00,a,1.5,3,Zoë
            2026-03-04 10:00:01,b,,-4,x y
            """;
    private static final List<String> ROWS =
            List.of("2026-03-04T10:00:00Z|a|1.5|3|Zoë", "2026-03-04T10:00:01Z|b|∅|-4|x y");

    @TempDir Path folder;
    private FileOpener opener;
    private String columns =
            "ts TIMESTAMP(3) TIME INDEX, host_name STRING PRIMARY KEY, v DOUBLE, n BIGINT, note"
                    + " STRING";
    private List<String> notices = List.of();

    @BeforeEach
    void open() {
        opener =
                new FileOpener(folder.resolve("scratch"), Duration.ofMinutes(5), new SystemClock());
    }

    @AfterEach
    void close() {
        opener.close();
    }

    private void write(String name, byte[] content) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.write(folder.resolve(name), content);
    }

    private List<String> csv(String content, String options) throws Exception {
        return file("f.csv", content.getBytes(UTF_8), options);
    }

    private List<String> json(String content, String options) throws Exception {
        return file("f.json", content.getBytes(UTF_8), options);
    }

    private List<String> file(String name, byte[] content, String options) throws Exception {
        write(name, content);
        return copy("COPY t FROM '%s' %s".formatted(name, options));
    }

    private List<String> parquet(String query, String options) throws Exception {
        try (var duck = DriverManager.getConnection("jdbc:duckdb:");
                var statement = duck.createStatement()) {
            var path = Quoting.text(folder.resolve("f [1].parquet").toString());
            statement.execute("COPY (%s) TO %s (FORMAT parquet)".formatted(query, path));
        }
        return copy("COPY t FROM 'f [1].parquet' " + options);
    }

    private List<String> copy(String sql) throws InterruptedException {
        var create = StatementParser.parse("CREATE TABLE t (%s)".formatted(columns)).getFirst();
        var schema = ((Statement.CreateTable) create).schema();
        var copy = (Statement.CopyFrom) StatementParser.parse(sql).getFirst();
        var names = schema.columns().stream().map(Column::name).toList();
        var rows = new ArrayList<String>();
        try (var reader =
                opener.open(
                        UserFile.of(copy.path(), folder.resolve(copy.path())),
                        copy.options(),
                        names)) {
            var target =
                    new BatchReader.Target(
                            schema, copy.columns(), HiveFolders.values(copy.path()), copy.limit());
            var batches = new BatchReader(reader, target, Instant.EPOCH);
            for (var batch = batches.next(); batch.isPresent(); batch = batches.next()) {
                for (int row = 0; row < batch.get().rowCount(); row++) {
                    rows.add(row(batch.get(), schema.columns(), row));
                }
            }
            notices = batches.notices();
        }
        return rows;
    }

    private static String row(RowBatch batch, List<Column> columns, int row) {
        return columns.stream()
                .map(column ->
                        batch.column(column.id())
                                .filter(values -> !values.isNull(row))
                                .map(values -> cell(values, row))
                                .orElse("∅"))
                .collect(Collectors.joining("|"));
    }

    private static String cell(ColumnValues values, int row) {
        return switch (values) {
            case ColumnValues.Longs longs when longs.type().isTimestamp() ->
                    longs.type().instant(longs.values()[row]).toString();
            case ColumnValues.Longs longs -> Long.toString(longs.values()[row]);
            case ColumnValues.Doubles doubles -> Double.toString(doubles.values()[row]);
            case ColumnValues.Bytes(_, _, _, byte[][] entries, int[] codes) ->
                    new String(entries[codes[row]], UTF_8);
        };
    }

    private interface Reading {
        List<String> read() throws Exception;
    }

    private void assertRefused(Reading reading, String... parts) {
        assertThatThrownBy(reading::read)
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContainingAll(parts)
                .hasMessageNotContaining(folder.toString());
    }

    @Test
    void binaryJsonOfGreptimeDbBecomesText() throws Exception {
        columns = "ts TIMESTAMP TIME INDEX, j JSON";
        var query = "SELECT 0 AS ts, unhex(j) AS j FROM (VALUES ('%s')) v(j)";
        var object = "40000002" + "10000001" + "10000002" + "50000026" + "40000000" + "61" + "c3ab";
        var array = "80000005" + "20000002" + "20000002" + "20000009" + "20000001" + "00000000";
        var numbers = "40ff" + "50ff" + "603ff8000000000000" + "00";
        assertThat(parquet(query.formatted(object + array + numbers), ""))
                .containsExactly("1970-01-01T00:00:00Z|{\"a\":[-1,255,1.5,0,null],\"ë\":true}");
        assertThat(parquet(query.formatted("200000001000000178"), ""))
                .containsExactly("1970-01-01T00:00:00Z|\"x\"");
        assertRefused(() -> parquet(query.formatted(object + array), ""), "row 1", "binary form");
    }

    /// Arrow's library for C++ has written the file.
    @Test
    void orcKeepsItsValues() throws Exception {
        columns =
                "ts TIMESTAMP(9) TIME INDEX, \"at\" TIMESTAMP(6), host STRING, n BIGINT, f DOUBLE,"
                        + " ok BOOLEAN, day STRING, price STRING, raw BINARY, doc STRING";
        byte[] orc = Files.readAllBytes(Path.of("src/test/resources/files/types.orc"));
        assertThat(file("f: [1]", orc, ""))
                .containsExactly(
                        "2026-03-04T10:00:00.123456789Z|2026-03-04T10:00:00Z|Zoë|"
                                + "-9223372036854775808|0.10000000149011612|1|"
                                + "1500-01-01|1.50|ab|"
                                + "{\"l\":[1,null],\"m\":{\"k\":0.5}}",
                        "1969-12-31T23:59:58.500Z|∅||∅|∅|0|∅|100.00|∅|∅",
                        "1970-01-01T00:00:00Z|1900-01-01T00:00:00Z|∅|7|NaN|∅|1970-01-02|∅||"
                                + "{\"l\":[],\"m\":null}");
        assertRefused(() -> file("f.orc", Arrays.copyOf(orc, orc.length - 9), ""), "cut off");
        assertRefused(() -> file("f.orc", new byte[0], ""), "cut off");
        columns = "ts TIMESTAMP TIME INDEX, orc STRING";
        assertThat(file("f", "ORC\tts\na\t0\n".getBytes(UTF_8), ""))
                .containsExactly("1970-01-01T00:00:00Z|a");
    }

    @Test
    void csvAsPeopleSaveItGivesTheSameRows() throws Exception {
        for (var text :
                List.of(
                        CLEAN,
                        "\uFEFF" + CLEAN,
                        CLEAN.strip(),
                        CLEAN.replace("\n", "\r\n"),
                        CLEAN.replace("\n", "\r"),
                        CLEAN.replace(",", ";"),
                        CLEAN.replace(",", "\t"),
                        CLEAN.replace(",", "|"),
                        CLEAN.replace(",", ", "),
                        CLEAN.replace(",", ", ").replaceFirst(".*", "ts,host_name,v,n,note"),
                        CLEAN.replace("\n", " \n"),
                        CLEAN.replace("\n", ",\n"),
                        CLEAN.replace("\n", "\n\n,,,,\n  \n"),
                        CLEAN.replace("ts,host_name", "TS ,Host Name"),
                        CLEAN.replace(",3,", ",3.0,"),
                        CLEAN.replaceAll("(?m)(^|,)([^,\n]*)", "$1\"$2\""),
                        "sep=;\n" + CLEAN.replace(",", ";"))) {
            assertThat(csv(text, "")).as(text).isEqualTo(ROWS);
            assertThat(notices).as(text).isEmpty();
        }
        assertThat(csv("\"Report, 5\" disks\nnote,none\n\n" + CLEAN, "")).isEqualTo(ROWS);
        assertThat(notices).containsExactly("'f.csv': skipped 2 lines above the header");
    }

    @Test
    void packingAndEncodingAreFoundByTheirBytes() throws Exception {
        var packed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(packed)) {
            out.write(CLEAN.getBytes(UTF_8));
        }
        assertThat(file("f.txt", packed.toByteArray(), "")).isEqualTo(ROWS);
        assertThat(file("f.csv.zst", Zstd.compress(CLEAN.getBytes(UTF_8)), "")).isEqualTo(ROWS);
        assertThat(file("f.csv.gz", CLEAN.getBytes(UTF_8), "(compression_type gzip)"))
                .isEqualTo(ROWS);
        assertThat(file("f.csv", ("\uFEFF" + CLEAN).getBytes(UTF_16LE), "")).isEqualTo(ROWS);
        assertThat(file("f.csv", CLEAN.getBytes(ISO_8859_1), "(ENCODING 'latin1')"))
                .isEqualTo(ROWS);
        assertRefused(
                () -> file("f.csv", CLEAN.getBytes(ISO_8859_1), ""),
                "'f.csv', line 2",
                "ENCODING = ");
        assertRefused(
                () -> file("f.csv.gz", Arrays.copyOf(packed.toByteArray(), 60), ""), "cut off");
        assertRefused(
                () -> file("f.xlsx", "PK\3\4....".getBytes(UTF_8), ""), "save the sheet as CSV");
    }

    @Test
    void onlyDoubleQuotesQuote() throws Exception {
        columns = "ts TIMESTAMP(0) TIME INDEX, note STRING";
        var text =
                "ts,note\n"
                        + "0,plain\n".repeat(40_000)
                        + "0,'tis\n0,#5\" disk'\n0,\"a,\"\"b\"\"\r\nc\"\n0,\"\"\n0,\n0, x \n";
        assertThat(csv(text, "").stream().skip(40_000).map(row -> row.substring(21)))
                .containsExactly("'tis", "#5\" disk'", "a,\"b\"\r\nc", "", "∅", " x ");
        assertRefused(() -> csv("ts,note\n0,\"a\n0,b\n", ""), "line 2", "not closed");
        var escaped = "ts,note\n0,\"a\\\"b\"\n";
        assertRefused(() -> csv(escaped, ""), "line 2", "ESCAPE = '\\'");
        assertThat(csv(escaped, "(ESCAPE '\\')")).containsExactly("1970-01-01T00:00:00Z|a\"b");
    }

    @Test
    void whatWouldLoseSomethingIsRefusedWithItsPlace() {
        var head = "ts,host_name,note,n\n1,a,\"two\nlines\",1\n";
        assertRefused(() -> csv(head + "2,a,x,1.7", ""), "'f.csv', line 4, column 'n'", "fraction");
        assertRefused(() -> csv(head + "2,a", ""), "line 4", "2 of 4 fields");
        assertRefused(() -> csv(head + "2,a,x,1,y", ""), "line 4", "5 fields instead of 4");
        assertRefused(() -> csv(head + ",a,x,1", ""), "line 4, column 'ts'", "no time");
        assertRefused(() -> csv(head + "2,a,x,NULL", ""), "NULL = 'NULL'");
        assertRefused(
                () -> csv(head + "2,a,x,\"1,234\"", ""),
                "DECIMAL_SEPARATOR",
                "THOUSANDS_SEPARATOR");
        assertRefused(() -> csv(head + "03/04/2026,a,x,1", ""), "TIMESTAMP_FORMAT");
        assertRefused(() -> csv(head + "2026-02-30 00:00:00,a,x,1", ""), "column 'ts'");
        assertRefused(
                () -> csv("ts,hostname2,v\n1,a,1", ""),
                "'host_name'",
                "'hostname2'",
                "ALLOW_MISSING_KEYS");
        assertRefused(() -> csv("host_name,v\na,1", ""), "'ts'", "time index");
        assertRefused(() -> csv("ts,host_name,v,V\n1,a,1,2", ""), "columns 3 and 4");
        assertRefused(() -> csv("1,a,1,1,x", ""), "HEADER = 'false'");
        assertRefused(() -> csv(CLEAN, "(colour = 'red')"), "no option COLOUR", "DELIMITER");
        assertRefused(() -> json("{}", "(DELIMITER ';')"), "does not apply");
    }

    @Test
    void columnsAreSkippedWithANoticeOrRenamedByAList() throws Exception {
        var row = "1970-01-01T00:00:00.001Z|a|2.0|∅|∅";
        assertThat(csv(",ts,host_name,v,extra\n0,1,a,2,x", "")).containsExactly(row);
        assertThat(notices).singleElement().asString().contains("'extra'", "column 1");
        assertRefused(() -> copy("COPY t FROM 'f.csv' (strict_headers)"), "'extra'", "'note'");
        write("f.csv", "ts,machine,value\n1,a,2".getBytes(UTF_8));
        assertThat(copy("COPY t (ts, host_name, v) FROM 'f.csv'")).containsExactly(row);
        assertRefused(() -> copy("COPY t (host_name, ts, v) FROM 'f.csv'"), "A list of columns");
        assertThat(copy("COPY t FROM 'f.csv' (allow_missing_keys)")).hasSize(1);
        assertThat(csv("1;a;2;;", "WITH (headers = 'false')")).containsExactly(row);
        assertThat(file("host_name=a%2Fb/f.csv", "ts,v\n1,2".getBytes(UTF_8), ""))
                .containsExactly(row.replace("|a|", "|a/b|"));
        assertThat(csv("", "")).isEmpty();
        assertThat(json("", "")).isEmpty();
    }

    @Test
    void optionsNameTheFormsOfNumbersAndTimes() throws Exception {
        columns = "ts TIMESTAMP(3) TIME INDEX, v DOUBLE";
        var german =
                "(DECIMAL_SEPARATOR ',', THOUSANDS_SEPARATOR '.', NULL 'NA', TIMESTAMP_FORMAT"
                        + " '%d.%m.%Y %H:%M', TIME_ZONE 'Europe/Berlin')";
        assertThat(csv("ts;v\n04.03.2026 10:00;1.234,5\n4.7.2026 10:00;NA", german))
                .containsExactly("2026-03-04T09:00:00Z|1234.5", "2026-07-04T08:00:00Z|∅");
        assertRefused(() -> csv("ts;v\n04.03.2026 10:00;1.5", german), "has a point");
        assertRefused(() -> csv("ts;v\n31.02.2026 10:00;1", german), "does not fit");
        assertRefused(() -> csv("ts;v\n25.10.2026 02:30;1", german), "happens twice");
        var time = "2026-03-04T12:00:00Z|∅";
        assertThat(csv("ts\n1772625600\n1772625600.0", "(TIME_UNIT 's')"))
                .containsExactly(time, time);
        assertThat(csv("ts\n46085.5", "(TIME_UNIT 'excel')")).containsExactly(time);
        assertThat(csv("ts\n2026030412", "(TIMESTAMP_FORMAT '%Y%m%d%H')")).containsExactly(time);
        assertThat(csv("ts\n2026-03-04T17:30:00+05:30\n2026-03-04 07:00:00-0500", ""))
                .containsExactly(time, time);
        assertThat(csv("ts\n1772625600", "")).containsExactly("1970-01-21T12:23:45.600Z|∅");
        assertThat(notices).singleElement().asString().contains("line 2", "1970", "TIME_UNIT");
    }

    @Test
    void optionsLeaveRowsOut() throws Exception {
        assertThat(csv(CLEAN + "x,c,1,1,\n1,c\n", "(skip_bad_records = true)")).isEqualTo(ROWS);
        assertThat(notices).singleElement().asString().contains("2 bad rows", "line 4", "line 5");
        assertThat(csv(CLEAN, "LIMIT 1")).containsExactly(ROWS.get(0));
        assertThat(csv(CLEAN, "(START_TIME '2026-03-04 10:00:01')")).containsExactly(ROWS.get(1));
        assertThat(csv(CLEAN, "(END_TIME '2026-03-04 10:00:01')")).containsExactly(ROWS.get(0));
        var lines =
                "{\"ts\":1,\"host_name\":\"a\"}\n{\"ts\":2,\"ho\n{\"ts\":3,\"host_name\":\"a\"}";
        assertRefused(() -> json(lines, ""), "'f.json', line 2", "no JSON");
        assertThat(json(lines, "(ON_ERROR ignore)")).hasSize(2);
        assertThat(notices).singleElement().asString().contains("1 bad row", "line 2");
    }

    @Test
    void jsonMayBeLinesOrAnArray() throws Exception {
        var first =
                "{\"TS\":\"2026-03-04T10:00:00Z\",\"host_name\":\"a\","
                        + "\"n\":3.0,\"note\":\"Zo\\u00eb\",\"v\":1.5}";
        var second = "{\"TS\":1772618401000,\n\"host_name\":\"b\",\"n\":\"-4\",\"note\":\"x y\"}";
        assertThat(file("f.ndjson", (first + "\r\n\r\n" + second).getBytes(UTF_8), ""))
                .isEqualTo(ROWS);
        assertThat(file("f", ("\uFEFF[" + first + "," + second + "]").getBytes(UTF_8), ""))
                .isEqualTo(ROWS);
        assertThat(json("{\"ts\":0,\"host_name\":7,\"v\":NaN,\"note\":{\"a\": [1.10, null]}}", ""))
                .containsExactly("1970-01-01T00:00:00Z|7|NaN|∅|{\"a\":[1.10,null]}");
        assertRefused(
                () -> json(first + "\n" + first.replace("3.0", "3.5"), ""), "line 2, column 'n'");
        assertRefused(() -> json(first.replace("}", ",\"v\":2}"), ""), "column 'v'", "twice");
        assertRefused(() -> json(first.replace("00eb", "d800"), ""), "column 'note'", "Unicode");
        assertRefused(() -> json("[" + first + ",", ""), "no JSON");
    }

    @Test
    void textFormatsOfDatabasesHaveEscapes() throws Exception {
        columns = "ts TIMESTAMP(0) TIME INDEX, ok BOOLEAN, note STRING";
        var time = "1970-01-01T00:00:00Z|";
        assertThat(csv("0\tt\ta\\tb\\101\\\\N\n0\t\\N\t\n\\.\n", "(FORMAT text)"))
                .containsExactly(time + "1|a\tbA\\N", time + "∅|");
        assertThat(
                        csv(
                                "0,0,\"a\\\",b\"\n0,NULL,c\\,d\n",
                                "(FORMAT mysql, DELIMITER ',', QUOTE '\"')"))
                .containsExactly(time + "0|a\",b", time + "∅|c,d");
        assertRefused(() -> csv("0\t7\tx", "(FORMAT text)"), "column 'ok'");
    }

    @Test
    void parquetKeepsTheSameRules() throws Exception {
        var query =
                "SELECT TIMESTAMP '2026-03-04 10:00:00' AS TS, 'a' AS host_name, 1.5 AS v,"
                        + " %s::DOUBLE AS n, 'Zoë' AS note, [1] AS more FROM range(%d)";
        assertThat(parquet(query.formatted("3", 20_000), ""))
                .hasSize(20_000)
                .containsOnly(ROWS.get(0));
        assertThat(notices).singleElement().asString().contains("'more'");
        byte[] whole = Files.readAllBytes(folder.resolve("f [1].parquet"));
        assertThat(file("other/f.jsonl", whole, "LIMIT 1")).containsExactly(ROWS.get(0));
        assertRefused(
                () -> file("f.parquet", Arrays.copyOf(whole, 100), ""), "'f.parquet'", "damaged");
        assertRefused(() -> file("f.parquet", CLEAN.getBytes(UTF_8), ""), "not Parquet");
        assertRefused(() -> parquet(query.formatted("1.7", 1), ""), "row 1, column 'n'");
        assertThat(parquet("SELECT 1772618400 AS ts, 'a' AS host_name", "(TIME_UNIT 's')"))
                .containsExactly("2026-03-04T10:00:00Z|a|∅|∅|∅");
    }

    @Test
    void nanosecondsAreKept() throws Exception {
        columns = "ts TIMESTAMP(9) TIME INDEX";
        var earliest = "1677-09-21T00:12:43.145224193Z";
        assertThat(csv("ts\n" + earliest, "")).containsExactly(earliest);
        assertThat(parquet("SELECT TIMESTAMP_NS '2026-03-04 10:00:00.123456789' AS ts", ""))
                .containsExactly("2026-03-04T10:00:00.123456789Z");
        assertThat(notices).isEmpty();
        // Sets isAdjustedToUTC in the footer, as pandas does for times with a zone.
        var local = Files.readString(folder.resolve("f [1].parquet"), ISO_8859_1);
        var zoned = local.replace("\214\022\034<", "\214\021\034<");
        assertThat(zoned).isNotEqualTo(local);
        assertThat(file("f.parquet", zoned.getBytes(ISO_8859_1), ""))
                .containsExactly("2026-03-04T10:00:00.123456789Z");
    }

    @Test
    void fastNumbersEqualThoseOfTheJdk() {
        var random = new SplittableRandom(1);
        for (int i = 0; i < 50_000; i++) {
            var digits = Long.toString(random.nextLong() >> random.nextInt(64));
            byte[] whole = digits.getBytes(UTF_8);
            assertThat(NumberText.whole(whole, 0, whole.length)).isEqualTo(Long.parseLong(digits));
            var text =
                    new StringBuilder(digits)
                            .insert(random.nextInt(digits.length()) + 1, '.')
                            .toString();
            assertThat(NumberText.real(text.getBytes(UTF_8), 0, text.length(), '.'))
                    .isEqualTo(Double.parseDouble(text));
        }
        assertThat(NumberText.whole("9999999999999999999".getBytes(UTF_8), 0, 19))
                .isEqualTo(NumberText.NO_WHOLE);
    }
}
