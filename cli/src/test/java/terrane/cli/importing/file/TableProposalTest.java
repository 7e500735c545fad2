package terrane.cli.importing.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;
import picocli.CommandLine.Mixin;

import terrane.cli.importing.run.InputFile;
import terrane.core.table.TableSchema;
import terrane.query.propose.ColumnProfile;
import terrane.query.propose.FileProfile;
import terrane.query.propose.TableProposal;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class TableProposalTest {
    @TempDir private Path folder = Path.of("");

    private static final class Flags {
        @Mixin final TableFlags table = new TableFlags();
        @Mixin final FileFlags files = new FileFlags();
    }

    /// Also checks that the table takes every row of the file.
    private String propose(String name, String text, String... words) throws Exception {
        var flags = CommandLine.populateCommand(new Flags(), words);
        var options = flags.files.options();
        var path = Files.writeString(folder.resolve(name), text);
        var files = FileListing.of(InputFile.of(path), options, flags.table.columns()).files();
        var sql =
                TableProposal.of("t", FileProfile.of(files, _ -> {}), flags.table.wishes(), options)
                        .sql();
        TableSchema schema =
                ((Statement.CreateTable) StatementParser.parse(sql).getFirst()).schema();
        flags.table.wishes().checkExisting("t", schema);
        try (var batches = files.getFirst().open(schema, Instant.EPOCH)) {
            assertThat(batches.next()).isPresent();
        }
        return sql.replace("\"", "").replaceAll("\\s+", " ");
    }

    private static String withValues(String values) {
        return "ts;v\n2025-01-01 00:00:00;" + values.replace("~", "\n2025-01-01 00:00:00;") + "\n";
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1~-2~~0 | BIGINT
                    1~2.5~1e3~NaN | DOUBLE
                    0.5~0.30000000000000004 | DOUBLE
                    1~007 | STRING
                    +4930123456 | STRING
                    12e4567 | STRING
                    10.0.0.1~192.168.100.200 | STRING
                    1~18446744073709551615 | BIGINT UNSIGNED
                    -1~18446744073709551615 | DECIMAL(38, 0)
                    0.5~9007199254740993 | DECIMAL(38, 1)
                    1.00000000000000000001 | DECIMAL(38, 20)
                    123456789012345678901234567890123456789 | STRING
                    true~FALSE | BOOLEAN
                    true~1 | STRING
                    2025-01-31 | DATE
                    2025-01-31~2025-01-31T10:00:00+02:00 | TIMESTAMP(3)
                    2025-01-31 10:00:00.123000~2025-01-31 10:00:00.123400 | TIMESTAMP(6)
                    2025-01-31T10:00:00.123456789Z | TIMESTAMP(9)
                    03/04/2025 | STRING
                    a~N/A | STRING
                    """)
    void columnGetsATypeThatKeepsEveryValue(String values, String type) throws Exception {
        assertThat(propose("t.csv", withValues(values))).contains(", v " + type + ",");
        // Behind the sample, cells are looked at in a faster way.
        var late = (values.split("~", -1)[0] + "~").repeat(ColumnProfile.SAMPLE_ROWS) + values;
        assertThat(propose("t.csv", withValues(late))).contains(", v " + type + ",");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    ts;v~2025-01-01;1~2025-01-02;1,5 | 3, column v: '1,5' | --decimal-separator ,
                    ts;v~2025-01-01;1,234.5 | --thousands-separator | --thousands-separator ,
                    ts,v~2025-01-01,1~2025-01-02,N/A | --null 'N/A' | --null N/A
                    ts,v~2025-01-01,1~2025-01-02,N/A | --type 'v=STRING' | --type v=STRING
                    ts,v~1700000000,1 | in s it is 2023-11-14T22:13:20Z | --time-unit s
                    time,day~1700000000.5,2025-01-01 | --time-unit | --time-unit s
                    Date,v~03/04/2025,1 | '03/04/2025' is no time | --timestamp-format %d/%m/%Y
                    a,b~2025-01-01 00:00,2025-01-01 00:01 | with --time: [a, b] | --time b
                    ts,v~2025-01-01,1~,2 | empty in 1 of 2 rows | --skip-bad-records
                    2025-01-01 00:00,1 | no header | --header false --columns ts,v
                    ts,V,v~2025-01-01,1,2 | both named v | --columns ts,a,b
                    """)
    void whatIsAmbiguousIsAskedForAndItsFlagHelps(String lines, String question, String flags)
            throws Exception {
        var text = lines.replace('~', '\n');
        assertThatThrownBy(() -> propose("t.csv", text)).hasMessageContaining(question);
        assertThat(propose("t.csv", text, flags.split(" ", -1))).contains("TIME INDEX");
    }

    @Test
    void lastRowCountsAndOnlyRepeatingTextsAreTags() throws Exception {
        var rows =
                IntStream.range(0, 30_000)
                        .mapToObj(i -> "2025-01-01 00:00:00,h" + i % 7 + ",r" + i + "," + i + "\n")
                        .collect(Collectors.joining("", "Time,Host Name,Request,n\n", ""));

        assertThat(propose("t.csv", rows + "2025-01-01 00:00:00,h,r,0.5"))
                .isEqualTo(
                        "CREATE TABLE IF NOT EXISTS t ( time TIMESTAMP(3), host_name STRING,"
                                + " request STRING, n DOUBLE, TIME INDEX (time), PRIMARY KEY"
                                + " (host_name) ) WITH (append_mode = 'true')");
        assertThat(propose("t.csv", rows, "--tags", "Request, n", "--keep-last"))
                .endsWith("PRIMARY KEY (request, n) )");
    }

    @Test
    void stringsOfJsonStayText() throws Exception {
        var objects =
                """
                {"ts": "2025-01-01T00:00:00Z", "id": "123456", "n": 1, "more": {"a": [1]}}
                {"ts": "2025-01-01T00:00:01Z", "n": 1.5, "up": true, "word": "n/a"}
                """;

        assertThat(propose("t.jsonl", objects))
                .contains(
                        "ts TIMESTAMP(3), id STRING, n DOUBLE, more JSON, up BOOLEAN, word STRING");
    }
}
