package terrane.frontend.job.rules;

import static terrane.frontend.job.rules.AlertTemplate.invalid;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The functions of an [AlertTemplate], as Go and Prometheus have them. A value is a text, a
/// double, a boolean, a list or a map; a sample is a map with `Labels` and `Value`.
record TemplateFunctions(InstantQuery queries) {
    /// Evaluates PromQL at the time of the rule.
    interface InstantQuery {
        Map<Labels, Double> run(String promql) throws InterruptedException;
    }

    private static final List<String> NAMES =
            List.of(
                    ("and eq first ge gt humanize humanize1024 humanizeDuration humanizePercentage"
                         + " humanizeTimestamp index label le len lt match ne not or print printf"
                         + " query reReplaceAll sortByLabel stripDomain stripPort title toLower"
                         + " toUpper value")
                            .split(" "));

    private static final Pattern VERB =
            Pattern.compile("%([-+0 ]?[0-9]{0,2})(?:\\.([0-9]{1,2}))?([a-z%])");
    private static final int DIGITS = 4;

    static boolean exists(String name) {
        return NAMES.contains(name);
    }

    static TerraneException.Rejected unknown(String name) {
        return invalid(
                "there is no function %s; there are: %s",
                TerraneException.quoted(name), String.join(", ", NAMES));
    }

    private static int argumentsOf(String name) {
        return switch (name) {
            case "reReplaceAll" -> 3;
            case "eq", "ne", "lt", "le", "gt", "ge", "index", "label", "match", "sortByLabel" -> 2;
            default -> 1;
        };
    }

    Object call(String name, List<Object> arguments) throws InterruptedException {
        int needed = argumentsOf(name);
        if (arguments.size() < needed) {
            throw invalid("%s needs %d arguments", name, needed);
        }
        var first = arguments.getFirst();
        var last = arguments.getLast();
        var rest = arguments.subList(1, arguments.size());
        return switch (name) {
            case "and" -> arguments.stream().filter(each -> !isTrue(each)).findFirst().orElse(last);
            case "or" ->
                    arguments.stream().filter(TemplateFunctions::isTrue).findFirst().orElse(last);
            case "not" -> !isTrue(first);
            case "eq" -> rest.contains(first);
            case "ne" -> !first.equals(last);
            case "lt" -> number(first) < number(last);
            case "le" -> number(first) <= number(last);
            case "gt" -> number(first) > number(last);
            case "ge" -> number(first) >= number(last);
            case "len" ->
                    (double) (first instanceof String text ? text.length() : entries(first).size());
            case "index" -> field(first, text(last));
            case "print" ->
                    arguments.stream().map(TemplateFunctions::text).collect(Collectors.joining());
            case "printf" -> printf(text(first), rest);
            case "query" -> samples(text(first));
            case "first" ->
                    entries(first).stream()
                            .findFirst()
                            .orElseThrow(() -> invalid("first needs a sample, but there is none"))
                            .getValue();
            case "value" -> field(first, "Value");
            case "label" -> label(last, first);
            case "sortByLabel" ->
                    entries(last).stream()
                            .map(Map.Entry::getValue)
                            .sorted(Comparator.comparing(each -> label(each, first)))
                            .toList();
            case "match" -> LabelMatcher.regex(text(first)).matcher(text(last)).find();
            case "reReplaceAll" -> replace(text(first), text(arguments.get(1)), text(last));
            default ->
                    name.startsWith("humanize")
                            ? humanize(name, number(first))
                            : change(name, text(first));
        };
    }

    private List<Object> samples(String promql) throws InterruptedException {
        return queries.run(promql).entrySet().stream()
                .<Object>map(sample ->
                        Map.of("Labels", sample.getKey().toMap(), "Value", sample.getValue()))
                .toList();
    }

    private static String label(Object sample, Object name) {
        return text(field(field(sample, "Labels"), text(name)));
    }

    private static String replace(String pattern, String replacement, String text) {
        if ((long) text.length() * replacement.length() > 64L * AlertTemplate.CHARS_MAX) {
            throw invalid("the texts of reReplaceAll are too long");
        }
        try {
            return LabelMatcher.regex(pattern)
                    .matcher(text)
                    .replaceAll(replacement.replaceAll("\\$\\{([0-9]+)}", "\\$$1"));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "reReplaceAll names a group that its pattern lacks",
                    e);
        }
    }

    private static String change(String name, String text) {
        return switch (name) {
            case "toUpper" -> text.toUpperCase(Locale.ROOT);
            case "toLower" -> text.toLowerCase(Locale.ROOT);
            case "title" ->
                    Pattern.compile("\\b\\p{L}")
                            .matcher(text)
                            .replaceAll(letter -> letter.group().toUpperCase(Locale.ROOT));
            case "stripPort" -> text.replaceFirst("^(?:\\[(.*)]|([^:]*)):[0-9]+$", "$1$2");
            default -> text.matches("[0-9.:]*") ? text : text.replaceFirst("\\.[^:]*", "");
        };
    }

    /// Empty text if there is no such field.
    static Object field(Object owner, String name) {
        if (owner instanceof Map<?, ?> map) {
            Object value = map.get(name);
            return value == null ? "" : value;
        }
        return entries(owner).stream()
                .filter(entry -> text(entry.getKey()).equals(name))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }

    static List<Map.Entry<Object, Object>> entries(Object value) {
        var entries = new ArrayList<Map.Entry<Object, Object>>();
        switch (value) {
            case Map<?, ?> map ->
                    new TreeMap<Object, Object>(map)
                            .forEach((key, each) -> entries.add(Map.entry(key, each)));
            case List<?> list ->
                    list.forEach(each -> entries.add(Map.entry((double) entries.size(), each)));
            default ->
                    throw invalid(
                            "%s is no list and has no fields",
                            TerraneException.quoted(text(value)));
        }
        return entries;
    }

    static boolean isTrue(Object value) {
        return switch (value) {
            case Boolean bool -> bool;
            case Double number -> number != 0;
            case String text -> !text.isEmpty();
            default -> !entries(value).isEmpty();
        };
    }

    static String text(Object value) {
        return switch (value) {
            case Double number -> shortest(number);
            case Map<?, ?> _ ->
                    entries(value).stream()
                            .map(each -> each.getKey() + ":" + text(each.getValue()))
                            .collect(Collectors.joining(" ", "map[", "]"));
            default -> value.toString();
        };
    }

    private static double number(Object value) {
        return value instanceof Double number
                ? number
                : PromValues.number(text(value))
                        .orElseThrow(() ->
                                invalid("%s is no number", TerraneException.quoted(text(value))));
    }

    /// Go's `%v`.
    private static String shortest(double value) {
        return Double.isFinite(value)
                ? general(BigDecimal.valueOf(value), 21)
                : PromValues.format(value);
    }

    /// Go's `%.4g`, for four digits.
    private static String rounded(double value, int digits) {
        return Double.isFinite(value)
                ? general(
                        new BigDecimal(value, new MathContext(digits, RoundingMode.HALF_EVEN)),
                        digits)
                : PromValues.format(value);
    }

    private static String general(BigDecimal given, int exponentFrom) {
        var value = given.stripTrailingZeros();
        int exponent = value.precision() - value.scale() - 1;
        return exponent >= -4 && exponent < exponentFrom
                ? value.toPlainString()
                : String.format(
                        Locale.ROOT,
                        "%se%+03d",
                        value.movePointLeft(exponent).toPlainString(),
                        exponent);
    }

    private static String printf(String format, List<Object> arguments) {
        var rest = arguments.iterator();
        var text =
                VERB.matcher(format)
                        .replaceAll(verb ->
                                Matcher.quoteReplacement(
                                        verb.group(3).equals("%")
                                                ? "%"
                                                : rest.hasNext()
                                                        ? format(verb, rest.next())
                                                        : "%!(MISSING)"));
        if (text.length() > AlertTemplate.CHARS_MAX) {
            throw invalid("printf writes too much");
        }
        return text;
    }

    private static String format(MatchResult verb, Object value) {
        int digits = verb.group(2) == null ? -1 : Integer.parseInt(verb.group(2));
        var text =
                switch (verb.group(3)) {
                    case "f", "e" ->
                            Double.isFinite(number(value))
                                    ? String.format(
                                            Locale.ROOT,
                                            "%." + (digits < 0 ? 6 : digits) + verb.group(3),
                                            new BigDecimal(number(value)))
                                    : text(value);
                    case "g" ->
                            digits < 1 ? shortest(number(value)) : rounded(number(value), digits);
                    case "q" -> '"' + text(value) + '"';
                    default -> text(value);
                };
        var flags = verb.group(1);
        text = flags.startsWith("+") && !text.startsWith("-") ? "+" + text : text;
        int width = Integer.parseInt("0" + flags.replaceAll("\\D", ""));
        var padding =
                (flags.startsWith("0") ? "0" : " ").repeat(Math.max(0, width - text.length()));
        return flags.startsWith("-") ? text + padding : padding + text;
    }

    private static String humanize(String name, double value) {
        if (!Double.isFinite(value)) {
            return shortest(value);
        }
        return switch (name) {
            case "humanize1024" -> scaled(value, 1_024, " ki Mi Gi Ti Pi Ei Zi Yi");
            case "humanizePercentage" -> rounded(100 * value, DIGITS) + "%";
            case "humanizeDuration" ->
                    Math.abs(value) < 1 ? withPrefix(value) + "s" : duration(value);
            case "humanizeTimestamp" ->
                    Instant.ofEpochMilli((long) (1_000 * value))
                            .toString()
                            .replace('T', ' ')
                            .replace("Z", " +0000 UTC");
            default -> withPrefix(value);
        };
    }

    private static String withPrefix(double value) {
        return Math.abs(value) >= 1 || value == 0
                ? scaled(value, 1_000, " k M G T P E Z Y")
                : scaled(value, 0.001, " m u n p f a z y");
    }

    private static String scaled(double given, double step, String prefixes) {
        var names = prefixes.split(" ", -1);
        double value = given;
        int index = 0;
        for (;
                index < names.length - 1
                        && (step > 1 ? Math.abs(value) >= step : Math.abs(value) < 1);
                index++) {
            value /= step;
        }
        return rounded(value, DIGITS) + names[index];
    }

    private static String duration(double seconds) {
        var whole = Duration.ofSeconds((long) Math.abs(seconds));
        if (whole.toMinutes() == 0) {
            return rounded(seconds, DIGITS) + "s";
        }
        return (seconds < 0 ? "-" : "")
                + (whole.toDays() > 0 ? whole.toDays() + "d " : "")
                + (whole.toHours() > 0 ? whole.toHoursPart() + "h " : "")
                + whole.toMinutesPart()
                + "m "
                + whole.toSecondsPart()
                + "s";
    }
}
