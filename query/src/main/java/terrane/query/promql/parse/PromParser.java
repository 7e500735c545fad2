package terrane.query.promql.parse;

import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromExpr;
import terrane.query.promql.PromExpr.Aggregation;
import terrane.query.promql.PromExpr.Binary;
import terrane.query.promql.PromExpr.Call;
import terrane.query.promql.PromExpr.Cardinality;
import terrane.query.promql.PromExpr.Constant;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.PromExpr.Grouping;
import terrane.query.promql.PromExpr.Matching;
import terrane.query.promql.PromExpr.Negation;
import terrane.query.promql.PromExpr.Selection;
import terrane.query.promql.PromExpr.Shift;
import terrane.query.promql.PromExpr.Subquery;
import terrane.query.promql.PromExpr.Text;
import terrane.query.promql.PromExpr.ValueType;
import terrane.query.promql.PromOperator;
import terrane.query.promql.PromValues;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Parses PromQL by precedence climbing, and checks its types.
public final class PromParser {
    private static final int CHARS_MAX = 256 << 10;

    /// The parser and the evaluator recurse once for each level.
    private static final int DEPTH_MAX = 256;

    private static final long SUBQUERY_STEP_MILLIS = 60_000;

    /// Go's durations end there.
    private static final double DURATION_SECONDS_MAX = Long.MAX_VALUE / 1e9;

    private static final Pattern NOT_DECIMAL =
            Pattern.compile("0[xX]\\p{XDigit}{1,15}|0[0-7]{1,20}");

    private final PromLexer lexer;
    private final TimeRange times;
    private final long step;
    private int depth;
    private boolean isDuration;

    PromParser(String query, TimeRange times, long step) {
        if (query.length() > CHARS_MAX) {
            throw PromValues.invalid("the query is too long: chars_max=" + CHARS_MAX);
        }
        this.lexer = new PromLexer(query);
        this.times = times;
        this.step = step;
    }

    /// @param times and `step` are what `start()`, `end()` and `step()` stand for
    /// @throws TerraneException.Rejected with the position of the mistake
    public static PromExpr parse(String query, TimeRange times, long step) {
        var parser = new PromParser(query, times, step);
        var expression = parser.expression(0);
        if (parser.lexer.kind() != PromLexer.Kind.END) {
            throw parser.lexer.unexpected("an operator or the end");
        }
        parser.check(expression, 0);
        return expression;
    }

    /// Parses an instant query.
    public static PromExpr parse(String query, long time) {
        return parse(query, new TimeRange(time, time), 0);
    }

    /// Parses `metric{label="value"}`.
    public static List<LabelMatcher> selector(String text) {
        if (parse(text, 0) instanceof Selection selection && selection.range() == 0) {
            return selection.matchers();
        }
        throw PromValues.invalid(
                "%s is no selector, such as up{job=\"node\"}"
                        .formatted(TerraneException.quoted(text)));
    }

    PromLexer lexer() {
        return lexer;
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw lexer.error(message);
        }
    }

    private void check(PromExpr expression, int level) {
        require(
                level < DEPTH_MAX,
                "the query has too many operators in a row; group them with parentheses");
        if (expression instanceof Selection selection) {
            long narrowing =
                    selection.matchers().stream()
                            .filter(matcher -> !matcher.compile().test(""))
                            .count();
            require(narrowing > 0, "vector selector must contain at least one non-empty matcher");
        }
        var children = expression.children();
        if (expression instanceof Call call
                && call.function().equals("info")
                && children.size() == 2) {
            require(
                    children.getLast() instanceof Selection,
                    "expected label selectors as the second argument of info");
            children = children.subList(0, 1);
        }
        children.forEach(child -> check(child, level + 1));
    }

    private PromExpr expression(int precedence) {
        require(++depth < DEPTH_MAX, "the query is nested too deeply");
        var left = unary();
        for (var next = operator(precedence); next.isPresent(); next = operator(precedence)) {
            lexer.advance();
            left = binary(left, next.get());
        }
        depth--;
        return left;
    }

    Optional<PromOperator> operator(int precedence) {
        for (var each : PromOperator.values()) {
            if (each.precedence >= precedence && lexer.isAt(each.symbol)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    private PromExpr unary() {
        if (!lexer.isAt("-") && !lexer.isAt("+")) {
            boolean isBracketed = lexer.isAt("(");
            return modified(primary(), isBracketed);
        }
        boolean isNegative = lexer.advance().equals("-");
        var operand = expression(PromOperator.POWER.precedence);
        require(
                isNumeric(operand),
                "unary expression only allowed on expressions of type scalar or instant vector");
        if (!isNegative) {
            return operand;
        }
        return operand instanceof Constant(double value)
                ? new Constant(-value)
                : new Negation(operand);
    }

    private static boolean isNumeric(PromExpr expression) {
        return expression.type() == ValueType.SCALAR
                || expression.type() == ValueType.INSTANT_VECTOR;
    }

    private PromExpr binary(PromExpr left, PromOperator operator) {
        boolean isBool = lexer.accept("bool");
        var matching = matching();
        var right = expression(operator.precedence + (operator == PromOperator.POWER ? 0 : 1));
        long scalars =
                Stream.of(left, right).filter(side -> side.type() == ValueType.SCALAR).count();
        boolean hasFill = matching.fillLeft().isPresent() || matching.fillRight().isPresent();
        require(
                isNumeric(left) && isNumeric(right),
                "binary expression must contain only scalar and instant vector types");
        require(
                !isBool || (operator.isComparison() && !operator.isTrim()),
                "bool modifier can only be used on comparison operators");
        require(scalars < 2 || !operator.isTrim(), "only native histograms can be trimmed");
        require(
                scalars < 2 || isBool || !operator.isComparison(),
                "comparisons between scalars must use BOOL modifier");
        require(
                scalars == 0 || (matching.grouping().labels().isEmpty() && !hasFill),
                "vector matching only allowed between instant vectors");
        if (operator.isSet()) {
            require(
                    scalars == 0,
                    "set operator \""
                            + operator.symbol
                            + "\" not allowed in binary scalar expression");
            require(
                    matching.cardinality() == Cardinality.ONE_TO_ONE && !hasFill,
                    "no grouping or filling allowed for \"" + operator.symbol + "\" operation");
        }
        if (left instanceof Constant(double one) && right instanceof Constant(double other)) {
            return new Constant(operator.apply(one, other));
        }
        return new Binary(
                operator,
                left,
                right,
                isBool,
                matching,
                scalars == 2 ? ValueType.SCALAR : ValueType.INSTANT_VECTOR);
    }

    Matching matching() {
        var grouping = grouping("on", "ignoring");
        var cardinality = Cardinality.ONE_TO_ONE;
        var included = List.<String>of();
        if (grouping.isPresent() && (lexer.isAt("group_left") || lexer.isAt("group_right"))) {
            cardinality =
                    lexer.advance().equalsIgnoreCase("group_left")
                            ? Cardinality.MANY_TO_ONE
                            : Cardinality.ONE_TO_MANY;
            included = lexer.isAt("(") ? list("(", ")", this::label) : included;
            require(
                    grouping.get().isWithout()
                            || Collections.disjoint(included, grouping.get().labels()),
                    "a label must not occur in ON and GROUP clause at once");
        }
        var left = OptionalDouble.empty();
        var right = OptionalDouble.empty();
        while (lexer.isAtAny("fill", "fill_left", "fill_right") && lexer.isBefore('(')) {
            var side = lexer.advance();
            var value = OptionalDouble.of(constant(primary()));
            left = side.equalsIgnoreCase("fill_right") ? left : value;
            right = side.equalsIgnoreCase("fill_left") ? right : value;
        }
        return new Matching(
                grouping.orElse(new Grouping(true, List.of())), cardinality, included, left, right);
    }

    Optional<Grouping> grouping(String by, String without) {
        if (!lexer.isAt(by) && !lexer.isAt(without)) {
            return Optional.empty();
        }
        return Optional.of(
                new Grouping(
                        lexer.advance().equalsIgnoreCase(without), list("(", ")", this::label)));
    }

    <T> List<T> list(String open, String close, Supplier<T> item) {
        var items = new ArrayList<T>();
        lexer.expect(open);
        while (!lexer.accept(close)) {
            items.add(item.get());
            if (!lexer.accept(",") && !lexer.isAt(close)) {
                throw lexer.unexpected("\",\" or \"" + close + '"');
            }
        }
        return items;
    }

    private String label() {
        if (lexer.kind() != PromLexer.Kind.WORD && lexer.kind() != PromLexer.Kind.STRING) {
            throw lexer.unexpected("a label");
        }
        return lexer.advance();
    }

    private PromExpr primary() {
        if (lexer.accept("(")) {
            var inner = expression(0);
            lexer.expect(")");
            return inner;
        }
        if (lexer.isAt("{")) {
            return selection("");
        }
        return switch (lexer.kind()) {
            case NUMBER -> new Constant(number(lexer.advance()));
            case STRING -> new Text(lexer.advance());
            case WORD ->
                    lexer.isAt("inf") || lexer.isAt("nan")
                            ? new Constant(number(lexer.advance()))
                            : named(lexer.advance());
            case SYMBOL, END -> throw lexer.unexpected("an expression");
        };
    }

    double number(String written) {
        var text = written.replace("_", "");
        if (text.startsWith("0") && NOT_DECIMAL.matcher(text).matches()) {
            return Long.decode(text).doubleValue();
        }
        return PromValues.seconds(text)
                .orElseThrow(() ->
                        lexer.error(
                                "bad number or duration syntax: "
                                        + TerraneException.quoted(written)));
    }

    private PromExpr named(String name) {
        var lower = name.toLowerCase(Locale.ROOT);
        if (isDuration) {
            return call(lower.equals("min") || lower.equals("max") ? lower + "_of" : lower);
        }
        var aggregation = Signatures.aggregation(lower);
        if (aggregation.isPresent() && lexer.isAtAny("(", "by", "without")) {
            var before = grouping("by", "without");
            var arguments = arguments(lower, aggregation.get());
            return new Aggregation(
                    lower,
                    before.or(() -> grouping("by", "without"))
                            .orElse(new Grouping(false, List.of())),
                    arguments);
        }
        // Dashboards made for Prometheus 2 have the former name.
        return lexer.isAt("(")
                ? call(name.replace("holt_winters", "double_exponential_smoothing"))
                : selection(name);
    }

    private PromExpr call(String name) {
        var signature =
                Signatures.function(name)
                        .orElseThrow(() ->
                                lexer.error(
                                        "unknown function with name "
                                                + TerraneException.quoted(name)));
        var arguments = arguments(name, signature);
        if (arguments.size() == 2
                && arguments.getFirst() instanceof Constant(double one)
                && arguments.getLast() instanceof Constant(double other)) {
            return new Constant(
                    name.equals("min_of") ? Math.min(one, other) : Math.max(one, other));
        }
        return switch (name) {
            case "pi" -> new Constant(Math.PI);
            case "start" -> new Constant(times.from() / 1e3);
            case "end" -> new Constant(times.to() / 1e3);
            case "range" -> new Constant((times.to() - times.from()) / 1e3);
            case "step" -> new Constant(step / 1e3);
            default -> new Call(name, arguments, signature.result());
        };
    }

    private List<PromExpr> arguments(String name, Signatures.Signature signature) {
        var arguments = list("(", ")", () -> expression(0));
        if (!signature.accepts(arguments)) {
            throw lexer.error(
                    "expected (%s) in call to \"%s\", got (%s)"
                            .formatted(
                                    signature.describe(),
                                    name,
                                    arguments.stream()
                                            .map(each -> each.type().label())
                                            .collect(Collectors.joining(", "))));
        }
        return arguments;
    }

    private PromExpr selection(String name) {
        var matchers = new ArrayList<>(lexer.isAt("{") ? list("{", "}", this::matcher) : List.of());
        if (!name.isEmpty()) {
            require(
                    matchers.stream().noneMatch(each -> each.name().equals(Labels.NAME)),
                    "metric name must not be set twice");
            matchers.addFirst(LabelMatcher.equal(Labels.NAME, name));
        }
        return new Selection(matchers, 0, Shift.NONE, Edges.PLAIN);
    }

    LabelMatcher matcher() {
        boolean isQuoted = lexer.kind() == PromLexer.Kind.STRING;
        var name = label();
        if (isQuoted && (lexer.isAt(",") || lexer.isAt("}"))) {
            return LabelMatcher.equal(Labels.NAME, name);
        }
        if (!lexer.isAtAny("=", "!=", "=~", "!~")) {
            throw lexer.unexpected("one of =, !=, =~, !~");
        }
        var operator = lexer.advance();
        if (lexer.kind() != PromLexer.Kind.STRING) {
            throw lexer.unexpected("a string in quotes");
        }
        return new LabelMatcher(
                name, operator.endsWith("~"), operator.startsWith("!"), lexer.advance());
    }

    /// Parses what may follow an operand: a range, `offset`, `@`, `anchored`, `smoothed`.
    private PromExpr modified(PromExpr operand, boolean isBracketed) {
        var result = operand;
        boolean isBare = !isBracketed;
        while (lexer.isAtAny("[", "offset", "@", "anchored", "smoothed")) {
            if (lexer.accept("[")) {
                result = ranged(result, isBare);
                isBare = true;
            } else if (isBare
                    && result
                            instanceof Selection(var matchers, long range, var shift, var edges)) {
                result =
                        lexer.isAt("offset") || lexer.isAt("@")
                                ? new Selection(matchers, range, shift(shift), edges)
                                : new Selection(matchers, range, shift, edges(edges));
            } else if (isBare
                    && result
                            instanceof Subquery(var inner, long range, long interval, var shift)) {
                result = new Subquery(inner, range, interval, shift(shift));
            } else {
                throw lexer.error(
                        "a modifier must be preceded by an instant vector selector or range vector"
                                + " selector or a subquery");
            }
        }
        return result;
    }

    private Edges edges(Edges before) {
        require(before == Edges.PLAIN, "anchored and smoothed modifiers cannot be used together");
        return Edges.valueOf(lexer.advance().toUpperCase(Locale.ROOT));
    }

    private PromExpr ranged(PromExpr operand, boolean isBare) {
        long range = positiveDuration();
        if (lexer.accept(":")) {
            long interval = lexer.isAt("]") ? SUBQUERY_STEP_MILLIS : positiveDuration();
            require(
                    operand.type() == ValueType.INSTANT_VECTOR,
                    "subquery is only allowed on instant vector, got " + operand.type().label());
            lexer.expect("]");
            return new Subquery(operand, range, interval, Shift.NONE);
        }
        if (!isBare || !(operand instanceof Selection selection) || selection.range() > 0) {
            throw lexer.error(
                    "ranges only allowed for vector selectors; a subquery is written [5m:]");
        }
        require(
                selection.shift().equals(Shift.NONE),
                "no offset or @ modifiers allowed before range");
        lexer.expect("]");
        return new Selection(selection.matchers(), range, Shift.NONE, selection.edges());
    }

    private Shift shift(Shift before) {
        if (lexer.accept("offset")) {
            require(before.offset() == 0, "offset may not be set multiple times");
            return new Shift(duration(this::signed), before.at());
        }
        require(
                lexer.accept("@"),
                "anchored and smoothed modifiers are not supported for subqueries");
        require(before.at().isEmpty(), "@ <timestamp> may not be set multiple times");
        double seconds = constant(signed());
        require(Math.abs(seconds) < 0x1p63, "timestamp out of bounds for @ modifier");
        return new Shift(before.offset(), OptionalLong.of(PromValues.millis(seconds)));
    }

    private PromExpr signed() {
        int sign = 1;
        while (lexer.isAt("-") || lexer.isAt("+")) {
            sign *= lexer.advance().equals("-") ? -1 : 1;
        }
        return new Constant(sign * constant(primary()));
    }

    private long positiveDuration() {
        long millis = duration(() -> expression(0));
        require(millis > 0, "duration must be greater than 0");
        return millis;
    }

    private long duration(Supplier<PromExpr> parser) {
        isDuration = true;
        double seconds = constant(parser.get());
        isDuration = false;
        require(
                Math.abs(seconds) <= DURATION_SECONDS_MAX,
                "duration is out of range, or divided by zero");
        return PromValues.millis(seconds);
    }

    private double constant(PromExpr expression) {
        if (expression instanceof Constant(double value)) {
            return value;
        }
        throw lexer.error("expected a number or a duration");
    }
}
