package terrane.query.promql.parse;

import terrane.core.TerraneException;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.PromExpr.Cardinality;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.PromValues;
import terrane.query.promql.parse.PromSyntax.Aggregate;
import terrane.query.promql.parse.PromSyntax.Bracketed;
import terrane.query.promql.parse.PromSyntax.Invocation;
import terrane.query.promql.parse.PromSyntax.Modifiers;
import terrane.query.promql.parse.PromSyntax.Numeral;
import terrane.query.promql.parse.PromSyntax.Operation;
import terrane.query.promql.parse.PromSyntax.Quoted;
import terrane.query.promql.parse.PromSyntax.Resampled;
import terrane.query.promql.parse.PromSyntax.Selector;
import terrane.query.promql.parse.PromSyntax.Signed;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Formats a query as Prometheus does: a part that is too long for a line is split into its
/// operands. Comments are lost.
public final class PromFormatter {
    /// Without the indentation.
    private static final int LINE_BYTES_MAX = 100;

    private static final Pattern PLAIN_LABEL = Pattern.compile("[a-zA-Z_]\\w*");
    private static final Pattern PRINTABLE = Pattern.compile("[ \\p{L}\\p{M}\\p{N}\\p{P}\\p{S}]");

    /// @param isWhole whether a duration has this unit only if it needs no other
    private record Unit(String name, long millis, boolean isWhole) {}

    private static final List<Unit> UNITS =
            List.of(
                    new Unit("y", 31_536_000_000L, true),
                    new Unit("w", 604_800_000, true),
                    new Unit("d", 86_400_000, false),
                    new Unit("h", 3_600_000, false),
                    new Unit("m", 60_000, false),
                    new Unit("s", 1_000, false),
                    new Unit("ms", 1, false));

    private PromFormatter() {}

    /// @throws TerraneException.Rejected with the position of the mistake
    public static String format(String query) {
        return lines(SyntaxParser.parse(query), "");
    }

    private static String lines(PromSyntax syntax, String indent) {
        var line = line(syntax);
        if (line.getBytes(StandardCharsets.UTF_8).length <= LINE_BYTES_MAX) {
            return indent + line;
        }
        var deeper = indent + "  ";
        return switch (syntax) {
            case Numeral _, Quoted _, Selector _ -> indent + line;
            case Bracketed _, Invocation _, Aggregate _ ->
                    syntax.children().stream()
                            .map(child -> lines(child, deeper))
                            .collect(
                                    Collectors.joining(
                                            ",\n",
                                            indent + head(syntax) + "(\n",
                                            "\n" + indent + ")"));
            case Signed(var sign, var operand) ->
                    indent + sign + lines(operand, indent).stripLeading();
            case Operation operation ->
                    String.join(
                            "\n",
                            lines(operation.left(), deeper),
                            indent + operator(operation),
                            lines(operation.right(), deeper));
            case Resampled subquery -> lines(subquery.inner(), indent) + tail(subquery);
        };
    }

    static String line(PromSyntax syntax) {
        return switch (syntax) {
            case Numeral numeral -> number(numeral);
            case Quoted(var value) -> quote(value);
            case Selector selector -> selector(selector);
            case Bracketed _, Invocation _, Aggregate _ ->
                    syntax.children().stream()
                            .map(PromFormatter::line)
                            .collect(Collectors.joining(", ", head(syntax) + "(", ")"));
            case Signed(var sign, var operand) -> sign + line(operand);
            case Operation operation ->
                    String.join(
                            " ",
                            line(operation.left()),
                            operator(operation),
                            line(operation.right()));
            case Resampled subquery -> line(subquery.inner()) + tail(subquery);
        };
    }

    /// What stands before the opening parenthesis.
    private static String head(PromSyntax syntax) {
        if (!(syntax instanceof Aggregate(var operator, var grouping, _))) {
            return syntax instanceof Invocation(var function, _) ? function : "";
        }
        if (!grouping.isWithout() && grouping.labels().isEmpty()) {
            return operator;
        }
        return operator
                + (grouping.isWithout() ? " without " : " by ")
                + labels(grouping.labels())
                + " ";
    }

    private static String operator(Operation operation) {
        var matching = operation.matching();
        var grouping = matching.grouping();
        boolean isGrouped = matching.cardinality() != Cardinality.ONE_TO_ONE;
        var text = new StringBuilder(operation.operator().symbol);
        text.append(operation.isBool() ? " bool" : "");
        if (isGrouped || !grouping.isWithout() || !grouping.labels().isEmpty()) {
            text.append(grouping.isWithout() ? " ignoring " : " on ");
            text.append(labels(grouping.labels()));
        }
        if (isGrouped) {
            boolean isLeft = matching.cardinality() == Cardinality.MANY_TO_ONE;
            text.append(isLeft ? " group_left " : " group_right ");
            text.append(labels(matching.included()));
        }
        if (matching.fillLeft().equals(matching.fillRight())) {
            matching.fillLeft().ifPresent(value -> text.append(fill("fill", value)));
        } else {
            matching.fillLeft().ifPresent(value -> text.append(fill("fill_left", value)));
            matching.fillRight().ifPresent(value -> text.append(fill("fill_right", value)));
        }
        return text.toString();
    }

    private static String fill(String word, double value) {
        return " " + word + " (" + PromValues.plain(value) + ")";
    }

    private static String labels(List<String> names) {
        return names.stream().map(PromFormatter::label).collect(Collectors.joining(", ", "(", ")"));
    }

    private static String label(String name) {
        return PLAIN_LABEL.matcher(name).matches() ? name : quote(name);
    }

    static String operator(LabelMatcher matcher) {
        return matcher.isRegex()
                ? (matcher.isNegated() ? "!~" : "=~")
                : (matcher.isNegated() ? "!=" : "=");
    }

    private static String selector(Selector selector) {
        var matchers =
                selector.matchers().stream()
                        .map(each -> label(each.name()) + operator(each) + quote(each.value()))
                        .sorted()
                        .collect(Collectors.joining(",", "{", "}"));
        return selector.name()
                + (selector.matchers().isEmpty() && !selector.name().isEmpty() ? "" : matchers)
                + selector.range().map(range -> "[" + duration(range) + "]").orElse("")
                + modifiers(selector.modifiers());
    }

    private static String tail(Resampled subquery) {
        var step = subquery.step().map(PromFormatter::duration).orElse("");
        return "["
                + duration(subquery.range())
                + ":"
                + step
                + "]"
                + modifiers(subquery.modifiers());
    }

    private static String modifiers(Modifiers modifiers) {
        var edges = modifiers.edges();
        return (edges == Edges.PLAIN ? "" : " " + edges.name().toLowerCase(Locale.ROOT))
                + modifiers.at().map(at -> " @ " + time(at)).orElse("")
                + modifiers
                        .offset()
                        .map(PromFormatter::duration)
                        .filter(text -> !text.equals("0s"))
                        .map(text -> " offset " + text)
                        .orElse("");
    }

    private static String time(PromSyntax time) {
        return time instanceof Numeral(double seconds, _)
                ? BigDecimal.valueOf(PromValues.millis(seconds), 3).toPlainString()
                : line(time);
    }

    private static String number(Numeral numeral) {
        long millis = PromValues.millis(numeral.value());
        return numeral.isDuration() && Double.compare(millis / 1e3, numeral.value()) == 0
                ? duration(millis)
                : PromValues.plain(numeral.value());
    }

    private static String duration(PromSyntax duration) {
        return duration instanceof Numeral(double seconds, _)
                ? duration(PromValues.millis(seconds))
                : line(duration);
    }

    private static String duration(long millis) {
        var text = new StringBuilder(millis < 0 ? "-" : "");
        long rest = Math.abs(millis);
        for (var unit : UNITS) {
            if (rest >= unit.millis() && (!unit.isWhole() || rest % unit.millis() == 0)) {
                text.append(rest / unit.millis()).append(unit.name());
                rest %= unit.millis();
            }
        }
        return millis == 0 ? "0s" : text.toString();
    }

    private static String quote(String value) {
        return value.codePoints()
                .mapToObj(PromFormatter::escape)
                .collect(Collectors.joining("", "\"", "\""));
    }

    private static String escape(int character) {
        int known = "\7\b\f\n\r\t\13\\\"".indexOf(character);
        if (known >= 0) {
            return "\\" + "abfnrtv\\\"".charAt(known);
        }
        var text = Character.toString(character);
        if ((character >= ' ' && character <= '~') || PRINTABLE.matcher(text).matches()) {
            return text;
        }
        return (character < 0x80 ? "\\x%02x" : character <= 0xFFFF ? "\\u%04x" : "\\U%08x")
                .formatted(character);
    }
}
