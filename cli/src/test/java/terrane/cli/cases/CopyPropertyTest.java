package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.core.Quoting;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Writes random tables with hostile text through every format of COPY TO, and reads them back.
@ExtendWith(CaseCluster.Shared.class)
class CopyPropertyTest {
    private static final List<String> PIECES =
            List.of(
                    "\"", "\"\"", "'", ",", ";", "|", "\t", "\n", "\r", "\r\n", " ", "\\", "\\N",
                    "\\.", "NULL", "null", "nan", "\uFEFF", "\u00A0", "\u2028", "\0", "\032", "#",
                    "=1+1", "-", "@", "sep=;", "007", "1,5", "true", "{", "[1]", "ë", "😀", "a");

    private static final List<String> NAMES =
            List.of(
                    "plain",
                    "Upper",
                    "a b",
                    " padded ",
                    "a,b",
                    "a;b",
                    "say \"hi\"",
                    "it's",
                    "=sum",
                    "#n",
                    "a\tb",
                    "two\nlines",
                    "größe",
                    "a.b",
                    "1",
                    "NULL");

    /// The end of a file's name, and options.
    private static final List<String> FORMS =
            List.of(
                    "parquet",
                    "parquet COMPRESSION_TYPE = 'gzip'",
                    "parquet.gz",
                    "csv FORCE_QUOTE *, NULL = '0'",
                    "csv",
                    "csv.gz",
                    "csv.zst",
                    "tsv",
                    "tsv.zst",
                    "csv.bz2",
                    "json.xz",
                    "json",
                    "jsonl.gz",
                    "ndjson.zst",
                    "dat FORMAT = 'csv', COMPRESSION_TYPE = 'zstd', HEADER = false",
                    "csv DELIMITER = ';', DECIMAL_SEPARATOR = ',', NULL = 'NULL', TIME_UNIT = 's'",
                    "csv DECIMAL_SEPARATOR = ',', NULL = 'nan', ENCODING = 'utf-16'",
                    "csv DELIMITER = '||', QUOTE = '''', ESCAPE = '\\', NULL = '\\N'",
                    "csv SPREADSHEET = true, TIME_ZONE = 'Europe/Berlin'",
                    "tsv HEADER = false, ENCODING = 'gb18030', BINARY_FORMAT = 'hex'",
                    "csv TIMESTAMP_FORMAT = '%d.%m.%Y %H:%M:%S%.f', DATE_FORMAT = '%b %d, %Y'",
                    "json TIME_UNIT = 'us', BINARY_FORMAT = 'hex', ENCODING = 'utf-16le'",
                    "json TIMESTAMP_FORMAT = '%+', TIME_ZONE = 'Asia/Kathmandu'");

    private final Dice dice = new Dice();
    private final List<String> failures = new ArrayList<>();

    private record RandomColumn(String type, Supplier<String> value) {}

    private String text() {
        return IntStream.range(0, dice.below(4))
                .mapToObj(_ -> dice.pick(PIECES))
                .collect(Collectors.joining());
    }

    private String textConstant() {
        return "(" + Quoting.text(text()).replace("\0", "' || chr(0) || '") + ")";
    }

    private String bytes() {
        byte[] bytes = new byte[dice.below(4)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] =
                    (byte)
                            (dice.below(2) == 0
                                    ? dice.below(256)
                                    : " \\x\"=,".charAt(dice.below(6)));
        }
        return "X'" + HexFormat.of().formatHex(bytes) + "'";
    }

    private String document() {
        var string = CaseSession.JSON.writeValueAsString(text());
        return Quoting.text(
                dice.pick(string, "{\"a\":[" + string + ",null]}", "-1.50", "null", "[]", "true"));
    }

    /// Within the range of nanoseconds, and also in the hour that Berlin's clocks repeat.
    private String time() {
        return "'%s:%02d.%09dZ'"
                .formatted(
                        dice.pick(
                                "1969-12-31T23:59",
                                "2026-10-25T00:30",
                                "2026-10-25T01:30",
                                "2100-01-01T00:00",
                                "1902-02-03T04:05"),
                        dice.below(60),
                        dice.below(2) * dice.below(1_000_000_000));
    }

    private RandomColumn oneOf(String type, String values) {
        return new RandomColumn(type, () -> dice.pick(values.split(" ")));
    }

    private List<RandomColumn> everyType() {
        return List.of(
                new RandomColumn("STRING", this::textConstant),
                new RandomColumn("STRING", this::textConstant),
                new RandomColumn("BINARY", this::bytes),
                new RandomColumn("JSON", this::document),
                new RandomColumn("TIMESTAMP(0)", this::time),
                new RandomColumn("TIMESTAMP(3)", this::time),
                new RandomColumn("TIMESTAMP(6)", this::time),
                new RandomColumn("TIMESTAMP(9)", this::time),
                oneOf("DATE", "'0001-01-01' '1969-12-31' '2026-03-04' '9999-12-31'"),
                oneOf("BOOLEAN", "true false"),
                oneOf("INT8", "-128 0 127"),
                oneOf("INT16", "-32768 32767"),
                oneOf("INT32", "-2147483648 1000"),
                oneOf("INT64", "-9223372036854775808 9223372036854775807 9007199254740993"),
                oneOf("UINT8", "0 255"),
                oneOf("UINT16", "0 65535"),
                oneOf("UINT32", "0 4294967295"),
                oneOf("UINT64", "0 18446744073709551615"),
                oneOf("FLOAT", "'NaN' 'inf' 0.1 -3.4028235e38 1.4e-45 16777216"),
                oneOf(
                        "DOUBLE",
                        "'NaN' 'inf' '-inf' -0.0 1.234 1e-4 4.9e-324 1.7976931348623157e308"),
                oneOf("DOUBLE", "0.30000000000000004 12345678.9 1e15 1e16 1000 -1e-7"),
                oneOf("DECIMAL(5, 3)", "1.234 -0.001 10"),
                oneOf("DECIMAL(38, 10)", "-9999999999999999999999999999.9999999999 0"),
                oneOf("VECTOR(2)", "'[1,2.5]' '[-0.1,1e10]'"));
    }

    /// Creates `src` with rows, and `dst` without.
    private void create(CaseSession session, List<RandomColumn> fields, int rowCount)
            throws IOException, InterruptedException {
        var columns = new ArrayList<>(fields);
        var time = new RandomColumn("TIMESTAMP(9) TIME INDEX", this::time);
        columns.add(dice.below(columns.size() + 1), time);
        var definitions = new ArrayList<String>();
        var names = new ArrayList<>(NAMES);
        for (var column : columns) {
            var name =
                    names.isEmpty()
                            ? "c" + definitions.size()
                            : names.remove(dice.below(names.size()));
            boolean isKey =
                    column.type().equals("STRING")
                            && definitions.stream().noneMatch(each -> each.endsWith("KEY"));
            definitions.add(
                    Quoting.name(name) + " " + column.type() + (isKey ? " PRIMARY KEY" : ""));
        }
        session.execute(
                "DROP TABLE IF EXISTS src, dst; CREATE TABLE src (%s); CREATE TABLE dst LIKE src"
                        .formatted(String.join(", ", definitions)));
        var rows = new ArrayList<String>();
        for (int row = 0; row < rowCount; row++) {
            rows.add(
                    columns.stream()
                            .map(each ->
                                    each.equals(time) || dice.below(6) > 0
                                            ? each.value().get()
                                            : "NULL")
                            .collect(Collectors.joining(", ", "(", ")")));
        }
        if (rowCount > 0) {
            session.execute("INSERT INTO src VALUES " + String.join(", ", rows));
        }
    }

    /// As text, because JSON has no NaN. The brackets tell NULL from the text `NULL`.
    private static List<String> rows(CaseSession session, String table)
            throws IOException, InterruptedException {
        var answer =
                session.run(
                        "SELECT '<' || COLUMNS(*)::VARCHAR || '>' FROM " + table + " ORDER BY ALL");
        assertThat(answer.error()).isEmpty();
        return answer.rows();
    }

    private void copy(CaseSession session, List<String> forms)
            throws IOException, InterruptedException {
        var expected = rows(session, "src");
        for (var form : forms) {
            var parts = form.split(" ", 2);
            var file =
                    "'property.%s'%s"
                            .formatted(
                                    parts[0], parts.length > 1 ? " WITH (" + parts[1] + ")" : "");
            var answer = session.run("COPY src TO %s; COPY dst FROM %s".formatted(file, file));
            var found = rows(session, "dst");
            if (answer.error().isPresent() || !found.equals(expected)) {
                failures.add(
                        "%s: %s\nmissing %s\nunexpected %s"
                                .formatted(
                                        file,
                                        answer.error().orElse("other rows"),
                                        expected.stream()
                                                .filter(row -> !found.contains(row))
                                                .findFirst(),
                                        found.stream()
                                                .filter(row -> !expected.contains(row))
                                                .findFirst()));
            }
            if (!found.isEmpty()) {
                session.execute("TRUNCATE dst");
            }
        }
    }

    @Test
    void whatCopyWritesItReadsBackEqual(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("copy_property")) {
            session.execute("SET time_zone = '%s'".formatted(dice.pick(Dice.ZONES)));
            for (int round = 0; round < Dice.rounds(1); round++) {
                create(session, everyType(), 60);
                copy(session, FORMS);
                create(session, everyType().subList(0, 2), 200);
                copy(session, FORMS.stream().filter(form -> form.matches("[ct]sv( .*)?")).toList());
            }
            var some = List.of("parquet", "csv", "jsonl", "tsv.gz HEADER = false");
            create(session, List.of(), 3);
            copy(session, some);
            create(session, everyType(), 0);
            copy(session, some);
        }
        assertThat(failures).as("%s", dice).isEmpty();
    }
}
