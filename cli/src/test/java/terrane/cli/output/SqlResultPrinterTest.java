package terrane.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.cli.client.SqlResult;
import terrane.cli.client.SqlResult.Column;
import terrane.cli.shell.BackslashCommands;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.List;

class SqlResultPrinterTest {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private static String cell(String type, JsonNode value) {
        var rows = new SqlResult.Rows(List.of(new Column("c", type)), List.of(List.of(value)));
        return SqlResultPrinter.text(rows).lines().skip(2).findFirst().orElseThrow().strip();
    }

    @Test
    void timesAreShownInTheirOwnUnit() {
        assertThat(cell("TimestampSecond", JSON.numberNode(0L))).isEqualTo("1970-01-01 00:00:00");
        assertThat(cell("TimestampMillisecond", JSON.numberNode(-1L)))
                .isEqualTo("1969-12-31 23:59:59.999");
        assertThat(cell("TimestampMicrosecond", JSON.numberNode(1_000_001L)))
                .isEqualTo("1970-01-01 00:00:01.000001");
        assertThat(cell("TimestampNanosecond", JSON.numberNode(Long.MAX_VALUE)))
                .isEqualTo("2262-04-11 23:47:16.854775807");
        assertThat(cell("TimestampSecond", JSON.numberNode(Long.MIN_VALUE)))
                .isEqualTo("-9223372036854775808");
    }

    @Test
    void nullIsBlankAndBooleansAreLetters() {
        assertThat(cell("String", JSON.nullNode())).isEmpty();
        assertThat(cell("Boolean", JSON.booleanNode(true))).isEqualTo("t");
    }

    @Test
    void changesShowTheNumberOfRows() {
        assertThat(SqlResultPrinter.text(new SqlResult.Affected(1))).isEqualTo("1 row affected\n");
        assertThat(SqlResultPrinter.text(new SqlResult.Affected(3))).isEqualTo("3 rows affected\n");
    }

    @Test
    void jsonHasAnObjectForEachRow() {
        var columns = List.of(new Column("a", "Int64"), new Column("b", "String"));
        var row = List.<JsonNode>of(JSON.numberNode(1L), JSON.nullNode());

        assertThat(SqlResultPrinter.json(new SqlResult.Rows(columns, List.of(row))))
                .isEqualTo("[{\"a\":1,\"b\":null}]\n");
    }

    @Test
    void backslashCommandsBecomeStatements() {
        assertThat(BackslashCommands.statement("\\dt")).contains("SHOW TABLES");
        assertThat(BackslashCommands.statement("\\d cpu;")).contains("DESCRIBE TABLE cpu");
        assertThat(BackslashCommands.statement("\\x")).isEmpty();
    }
}
