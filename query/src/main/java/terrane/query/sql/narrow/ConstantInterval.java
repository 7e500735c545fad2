package terrane.query.sql.narrow;

import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The value of an interval that is written as a whole number of one unit.
record ConstantInterval(long months, long days, long seconds) {
    private static final Pattern TEXT = Pattern.compile("(-?[0-9]{1,9}) ?([a-zA-Z]+)");
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,9}");

    /// @return empty if the expression has another form
    static Optional<ConstantInterval> of(JsonNode node) {
        var function = SelectNames.function(node);
        if (function.startsWith("to_") && node.path("arguments").size() == 1) {
            return number(firstArgument(node)).flatMap(count -> of(count, function.substring(3)));
        }
        return isCast(node, "INTERVAL") ? ofText(node.path("child")) : Optional.empty();
    }

    /// As [#of(JsonNode)], where a bare text is an interval too.
    static Optional<ConstantInterval> ofArgument(JsonNode node) {
        return of(node).or(() -> ofText(node));
    }

    private static Optional<ConstantInterval> ofText(JsonNode node) {
        var text = TEXT.matcher(SqlNodes.text(node).orElse(""));
        return text.matches()
                ? of(Long.parseLong(text.group(1)), text.group(2).toLowerCase(Locale.ROOT))
                : Optional.empty();
    }

    private static Optional<ConstantInterval> of(long count, String unit) {
        return switch (unit) {
            case "s", "sec", "second", "seconds" -> Optional.of(new ConstantInterval(0, 0, count));
            case "m", "min", "minute", "minutes" -> of(60 * count, "s");
            case "h", "hour", "hours" -> of(3_600 * count, "s");
            case "d", "day", "days" -> Optional.of(new ConstantInterval(0, count, 0));
            case "w", "week", "weeks" -> of(7 * count, "d");
            case "month", "months" -> Optional.of(new ConstantInterval(count, 0, 0));
            case "y", "year", "years" -> of(12 * count, "month");
            default -> Optional.empty();
        };
    }

    /// `INTERVAL 1 HOUR` is `to_hours(trunc(1))`, with casts between.
    private static Optional<Long> number(JsonNode node) {
        if (isCast(node, "DOUBLE") || isCast(node, "BIGINT") || isCast(node, "INTEGER")) {
            return number(node.path("child"));
        }
        if (SelectNames.function(node).equals("trunc") && node.path("arguments").size() == 1) {
            return number(firstArgument(node));
        }
        return Optional.of(node.path("literal").path("text").asString(""))
                .filter(text -> NUMBER.matcher(text).matches())
                .map(Long::parseLong);
    }

    private static boolean isCast(JsonNode node, String type) {
        return node.path("type_expr").path("type_name").asString("").equalsIgnoreCase(type);
    }

    private static JsonNode firstArgument(JsonNode call) {
        return call.path("arguments").path(0).path("expression");
    }

    ConstantInterval times(int factor) {
        return new ConstantInterval(factor * months, factor * days, factor * seconds);
    }
}
