package terrane.duckdb.function;

import static terrane.duckdb.function.Arguments.quoted;
import static terrane.duckdb.function.Arguments.refused;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.BooleanNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Reads a path with wildcards, ranges and filters, such as `$.items[0 to last]?(@.price <
/// 10).name`, or a condition on such paths. A comparison holds if it does for any of the values.
final class JsonSearch {
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_]+");
    private static final Pattern STRING = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"");
    private static final Pattern INDEX = Pattern.compile("[0-9]{1,9}");
    private static final Pattern OPERATOR = Pattern.compile("==|!=|<>|<=|>=|<|>");
    private static final Pattern CONSTANT =
            Pattern.compile(
                    "-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]{1,3})?|(true|false|null)\\b|" + STRING);

    /// The parser recurses, on a thread of DuckDB.
    private static final int DEPTH_MAX = 32;

    /// Lists of positions can repeat values, and so multiply them in each step.
    private static final int VALUES_MAX = 1_000_000;

    /// Finds values, from the document and from the value that a filter tests.
    interface Selector {
        List<JsonNode> select(JsonNode root, JsonNode current);
    }

    private final String text;
    private int at;
    private int depth;

    private JsonSearch(String text) {
        this.text = text;
    }

    /// A condition selects one value: true or false.
    static List<JsonNode> select(String document, String path) {
        var parser = new JsonSearch(path);
        var selector = parser.alternatives();
        if (!path.substring(parser.at).isBlank()) {
            throw parser.malformed();
        }
        var root = parse(document);
        return root.isNull() ? List.of() : selector.select(root, root);
    }

    /// One value as it is, several as an array.
    static Optional<String> text(List<JsonNode> values) {
        return values.size() < 2
                ? values.stream().findFirst().map(JsonNode::toString)
                : Optional.of(JSON.createArrayNode().addAll(values).toString());
    }

    private static JsonNode parse(String document) {
        try {
            return JSON.readTree(document);
        } catch (JacksonException e) {
            throw refused("%s is not valid JSON: %s", quoted(document), e.getOriginalMessage());
        }
    }

    private BadArgumentException malformed() {
        return refused(
                "the path %s cannot be read at character %d; write one like '$.a[0 to last]?(@.b >"
                        + " 1)'",
                quoted(text), at + 1);
    }

    private Selector alternatives() {
        if (++depth > DEPTH_MAX) {
            throw malformed();
        }
        var choices = new ArrayList<List<Selector>>();
        do {
            var conditions = new ArrayList<Selector>();
            do {
                conditions.add(comparison());
            } while (accept("&&"));
            choices.add(conditions);
        } while (accept("||"));
        depth--;
        if (choices.size() == 1 && choices.getFirst().size() == 1) {
            return choices.getFirst().getFirst();
        }
        return (root, current) ->
                truth(
                        choices.stream()
                                .anyMatch(all ->
                                        all.stream().allMatch(each -> holds(each, root, current))));
    }

    private static List<JsonNode> truth(boolean value) {
        return List.of(BooleanNode.valueOf(value));
    }

    private static boolean holds(Selector condition, JsonNode root, JsonNode current) {
        return condition.select(root, current).contains(BooleanNode.TRUE);
    }

    private Selector comparison() {
        boolean isExistence = accept("exists(");
        if (isExistence || accept("(")) {
            var inner = alternatives();
            expect(")");
            return isExistence
                    ? (root, current) -> truth(!inner.select(root, current).isEmpty())
                    : inner;
        }
        var left = operand();
        var operator = accept(OPERATOR);
        if (operator.isEmpty()) {
            return left;
        }
        var right = operand();
        String signs = operator.get().equals("!=") ? "<>" : operator.get();
        IntPredicate test = order -> signs.indexOf(order < 0 ? '<' : order > 0 ? '>' : '=') >= 0;
        return (root, current) -> {
            var others = right.select(root, current);
            return truth(
                    left.select(root, current).stream()
                            .anyMatch(a -> others.stream().anyMatch(b -> compare(a, b, test))));
        };
    }

    private static boolean compare(JsonNode a, JsonNode b, IntPredicate test) {
        if (a.isNumber() && b.isNumber()) {
            return test.test(a.decimalValue().compareTo(b.decimalValue()));
        }
        return a.getNodeType() == b.getNodeType()
                && a.isValueNode()
                && test.test(a.asString("").compareTo(b.asString("")));
    }

    private Selector operand() {
        var constant = accept(CONSTANT).map(JsonSearch::parse);
        if (constant.isPresent()) {
            return (_, _) -> List.of(constant.get());
        }
        boolean isFromRoot = accept("$");
        var steps = new ArrayList<Selector>();
        if (!isFromRoot && !accept("@")) {
            steps.add(step().orElseGet(this::key));
        }
        for (var step = step(); step.isPresent(); step = step()) {
            steps.add(step.get());
        }
        return (root, current) -> walk(steps, root, isFromRoot ? root : current);
    }

    private static List<JsonNode> walk(List<Selector> steps, JsonNode root, JsonNode start) {
        var values = List.of(start);
        for (var step : steps) {
            values =
                    values.stream()
                            .flatMap(each -> step.select(root, each).stream())
                            .limit(VALUES_MAX + 1)
                            .toList();
            if (values.size() > VALUES_MAX) {
                throw refused("the path selects more than %d values; narrow it", VALUES_MAX);
            }
        }
        return values;
    }

    private Optional<Selector> step() {
        if (accept(".") || accept(":")) {
            return Optional.of(key());
        }
        if (accept("?")) {
            expect("(");
            var condition = alternatives();
            expect(")");
            return Optional.of(
                    (root, value) -> holds(condition, root, value) ? List.of(value) : List.of());
        }
        if (!accept("[")) {
            return Optional.empty();
        }
        var step = text.startsWith("\"", at) ? key() : elements();
        expect("]");
        return Optional.of(step);
    }

    private Selector key() {
        if (accept("*")) {
            return (_, value) -> value.isObject() ? value.valueStream().toList() : List.of();
        }
        String key =
                accept(STRING)
                        .map(name -> parse(name).asString())
                        .or(() -> accept(NAME))
                        .orElseThrow(this::malformed);
        return (_, value) -> Stream.ofNullable(value.get(key)).toList();
    }

    private Selector elements() {
        if (accept("*")) {
            return (_, value) -> value.isArray() ? value.valueStream().toList() : List.of(value);
        }
        record Range(IntUnaryOperator first, IntUnaryOperator last) {
            IntStream positions(int size) {
                return IntStream.rangeClosed(
                        Math.max(0, first.applyAsInt(size)),
                        Math.min(size - 1, last.applyAsInt(size)));
            }
        }
        var ranges = new ArrayList<Range>();
        do {
            var first = position();
            ranges.add(new Range(first, accept("to") ? position() : first));
        } while (accept(","));
        return (_, value) ->
                ranges.stream()
                        .flatMapToInt(range -> range.positions(value.isArray() ? value.size() : 0))
                        .limit(VALUES_MAX + 1)
                        .mapToObj(value::get)
                        .toList();
    }

    /// Gives a position in an array of some size.
    private IntUnaryOperator position() {
        if (accept("last")) {
            int back = accept("-") ? number() : 0;
            return size -> size - 1 - back;
        }
        int position = number();
        return _ -> position;
    }

    private int number() {
        return Integer.parseInt(accept(INDEX).orElseThrow(this::malformed));
    }

    private void expect(String symbol) {
        if (!accept(symbol)) {
            throw malformed();
        }
    }

    private boolean accept(String symbol) {
        skipBlanks();
        boolean isThere = text.startsWith(symbol, at);
        at += isThere ? symbol.length() : 0;
        return isThere;
    }

    private Optional<String> accept(Pattern pattern) {
        skipBlanks();
        var match = pattern.matcher(text).region(at, text.length());
        if (!match.lookingAt()) {
            return Optional.empty();
        }
        at = match.end();
        return Optional.of(match.group());
    }

    private void skipBlanks() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
    }
}
