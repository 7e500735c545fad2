package terrane.cli.output;

import terrane.cli.client.SqlResult;
import terrane.cli.output.TextTable.Align;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.JsonNodeFactory;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Formats results of SQL statements for people, or as JSON for scripts.
public final class SqlResultPrinter {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    private SqlResultPrinter() {}

    public static String text(SqlResult result) {
        return switch (result) {
            case SqlResult.Affected affected ->
                    (affected.rows() == 1
                                    ? "1 row affected\n"
                                    : affected.rows() + " rows affected\n")
                            + affected.notices().stream()
                                    .map(notice -> "NOTICE: " + notice + "\n")
                                    .collect(Collectors.joining());
            case SqlResult.Rows rows -> table(rows).draw();
        };
    }

    /// Returns a JSON array with an object for each row.
    public static String json(SqlResult.Rows rows) {
        var array = JsonNodeFactory.instance.arrayNode();
        for (var row : rows.rows()) {
            var object = array.addObject();
            for (int i = 0; i < rows.columns().size(); i++) {
                object.set(rows.columns().get(i).name(), row.get(i));
            }
        }
        return new ObjectMapper().writeValueAsString(array) + "\n";
    }

    private static TextTable table(SqlResult.Rows rows) {
        var table = new TextTable();
        for (var column : rows.columns()) {
            table.column(column.name(), column.isNumeric() ? Align.RIGHT : Align.LEFT);
        }
        for (var row : rows.rows()) {
            var cells = new ArrayList<String>();
            for (int i = 0; i < rows.columns().size(); i++) {
                cells.add(cell(rows.columns().get(i).type(), row.get(i)));
            }
            table.row(List.copyOf(cells));
        }
        return table;
    }

    private static String cell(String type, JsonNode value) {
        if (value.isNull()) {
            return "";
        }
        if (type.startsWith("Timestamp") && value.isIntegralNumber()) {
            return time(type, value.asLong());
        }
        if (value.isBoolean()) {
            return value.asBoolean() ? "t" : "f";
        }
        return value.isContainer() ? value.toString() : value.asString();
    }

    /// Formats a time in UTC, with as many decimal places as its unit has.
    public static String time(String type, long units) {
        int places = places(type);
        long perSecond = 1;
        for (int i = 0; i < places; i++) {
            perSecond *= 10;
        }
        long seconds = Math.floorDiv(units, perSecond);
        if (seconds < Instant.MIN.getEpochSecond() || seconds > Instant.MAX.getEpochSecond()) {
            return Long.toString(units);
        }
        var text = TIME.format(LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC));
        long fraction = Math.floorMod(units, perSecond);
        return places == 0 ? text : text + "." + ("%0" + places + "d").formatted(fraction);
    }

    private static int places(String type) {
        return switch (type) {
            case "TimestampSecond" -> 0;
            case "TimestampMicrosecond" -> 6;
            case "TimestampNanosecond" -> 9;
            default -> 3;
        };
    }
}
