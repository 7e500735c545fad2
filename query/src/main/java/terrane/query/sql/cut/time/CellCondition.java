package terrane.query.sql.cut.time;

import terrane.core.scan.TimeRange;
import terrane.query.plan.CellSearch;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.TimeBounds;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Makes the query of a [CellSearch] from some conditions: whether they may hold at any time of a
/// cell, as far as its first and its last time tell. Each method returns an empty condition where
/// they always may.
public final class CellCondition {
    private static final String LESS = "COMPARE_LESSTHAN";
    private static final String AT_MOST = "COMPARE_LESSTHANOREQUALTO";
    private static final String GREATER = "COMPARE_GREATERTHAN";
    private static final String AT_LEAST = "COMPARE_GREATERTHANOREQUALTO";
    private static final String EQUAL = "COMPARE_EQUAL";

    private static final Map<String, String> NEGATED =
            Map.of(
                    LESS,
                    AT_LEAST,
                    AT_MOST,
                    GREATER,
                    GREATER,
                    AT_MOST,
                    AT_LEAST,
                    LESS,
                    "COMPARE_NOTEQUAL",
                    EQUAL);

    private static final Map<String, String> FLIPPED =
            Map.of(
                    LESS, GREATER, AT_MOST, AT_LEAST, GREATER, LESS, AT_LEAST, AT_MOST, EQUAL,
                    EQUAL);

    /// Each has its subject up to four times in the query.
    private static final int COMPARISONS_MAX = 32;

    /// A day with the margins that [TimeBounds] has for a zone.
    private static final long SHORT_SECONDS = Duration.ofDays(3).toSeconds();

    private final CutScope scope;
    private final TimeBounds bounds;
    private final Function<Expr, SqlType> types;
    private final MonotoneTime monotone;
    private long slackSeconds;
    private int comparisonCount;

    /// Whether a comparison is not periodic. Those alone hold in each year or day.
    private boolean hasTrend;

    /// @param query lacks its FROM clause, which has the cells
    public record Found(QueryNode query, Meaning.Cells meaning) {}

    /// @param isNews whether it may exclude times that [TimeBounds] and the scan's filters do not
    private record Test(Expr condition, boolean isNews) {}

    public CellCondition(
            FlatRelation relation,
            CutScope scope,
            TimeBounds bounds,
            Function<Expr, SqlType> types) {
        this.scope = scope;
        this.bounds = bounds;
        this.types = types;
        this.monotone = new MonotoneTime(relation, scope, types);
    }

    /// @param conditions resolved; each row must meet all
    /// @param known the times that the plan has found
    /// @return empty if a search would spare too little
    public Optional<Found> find(List<Expr> conditions, TimeRange known) {
        if (isShort(known)) {
            return Optional.empty();
        }
        return all(conditions.stream().map(each -> test(each, false, false)))
                .filter(test -> test.isNews() && hasTrend && comparisonCount <= COMPARISONS_MAX)
                .map(test -> {
                    // A time of no row may overflow.
                    var guarded = scope.binder().parse("coalesce(TRY(NULL), true)");
                    guarded.operands().getFirst().operands().getFirst().become(test.condition());
                    var cell = Expr.column(List.of(CellSearch.CELL));
                    var query = QueryNode.select(List.of(cell), RelationNode.none());
                    Trees.addCondition(query, guarded);
                    return new Found(query, new Meaning.Cells(slackSeconds, scope.now()));
                });
    }

    /// Few rows lie in the future.
    private boolean isShort(TimeRange times) {
        double perSecond = bounds.timeIndex().type().unitsPerSecond();
        double last = Math.min(times.to() / perSecond, (double) scope.now().getEpochSecond());
        return times.from() > Long.MIN_VALUE && last - times.from() / perSecond < SHORT_SECONDS;
    }

    /// @param isChoice whether other times may meet another alternative
    private Optional<Test> test(Expr condition, boolean isNegated, boolean isChoice) {
        String form = condition.node().path("type").asString("");
        var operands = condition.operands();
        return switch (form) {
            case "OPERATOR_NOT" -> test(operands.getFirst(), !isNegated, isChoice);
            case "CONJUNCTION_AND", "CONJUNCTION_OR" ->
                    form.endsWith("AND") != isNegated
                            ? all(operands.stream().map(each -> test(each, isNegated, isChoice)))
                            : any(operands.stream().map(each -> test(each, isNegated, true)));
            default ->
                    comparisons(condition, form, isNegated)
                            .map(test ->
                                    new Test(
                                            test.condition(),
                                            test.isNews()
                                                    && (isChoice
                                                            || !isBounded(condition, isNegated))));
        };
    }

    /// Whether the plan has each bound that a comparison gives.
    private boolean isBounded(Expr condition, boolean isNegated) {
        var times = bounds.of(isNegated ? SqlNodes.not(condition.node()) : condition.node());
        String form = condition.node().path("type").asString("");
        if (form.equals("COMPARE_IN") && condition.operands().size() > 2) {
            return false;
        }
        boolean isInequality = FLIPPED.containsKey(form) && !form.equals(EQUAL);
        return isInequality
                ? !times.equals(TimeRange.ALL)
                : (times.from() > Long.MIN_VALUE && times.to() < Long.MAX_VALUE);
    }

    private Optional<Test> comparisons(Expr condition, String form, boolean isNegated) {
        if (condition.is(Kind.COMPARISON)) {
            var left = field(condition, "left");
            var right = field(condition, "right");
            return Optional.ofNullable(isNegated ? NEGATED.get(form) : form)
                    .filter(FLIPPED::containsKey)
                    .flatMap(operator ->
                            monotone.isConstant(left)
                                    ? compared(right, FLIPPED.getOrDefault(operator, ""), left)
                                    : compared(left, operator, right));
        }
        if (form.equals("COMPARE_BETWEEN")) {
            // Not strictly, because the third operand may give a bare text a finer type.
            var input = field(condition, "input");
            var lower = compared(input, isNegated ? AT_MOST : AT_LEAST, field(condition, "lower"));
            var upper = compared(input, isNegated ? AT_LEAST : AT_MOST, field(condition, "upper"));
            return isNegated ? any(Stream.of(lower, upper)) : all(Stream.of(lower, upper));
        }
        var operands = condition.operands();
        if (isNegated || operands.size() > COMPARISONS_MAX) {
            return Optional.empty();
        }
        if (form.equals("COMPARE_IN")) {
            return any(
                    operands.stream()
                            .skip(1)
                            .map(each -> compared(operands.getFirst(), EQUAL, each)));
        }
        return condition.function().equals("~~") ? like(condition) : Optional.empty();
    }

    private static Expr field(Expr condition, String name) {
        return Expr.of(condition.node().path(name));
    }

    /// The text begins as the pattern does.
    private Optional<Test> like(Expr call) {
        return call.argument(1)
                .text()
                .map(pattern -> pattern.replaceFirst("(?s)[^-/:. T0-9].*", ""))
                .filter(prefix -> !prefix.isEmpty())
                .flatMap(prefix ->
                        compared(
                                Expr.call(
                                        "left", call.argument(0), Expr.ofInteger(prefix.length())),
                                EQUAL,
                                Expr.ofText(prefix)));
    }

    private Optional<Test> compared(Expr subject, String operator, Expr constant) {
        var found =
                monotone.isConstant(constant)
                        ? monotone.of(subject)
                        : Optional.<MonotoneTime.Form>empty();
        // A text that is taken for a number has another order.
        if (found.isEmpty()
                || (types.apply(subject).equals(SqlType.TEXT)
                        && !types.apply(constant).equals(SqlType.TEXT))) {
            return Optional.empty();
        }
        comparisonCount++;
        hasTrend |= found.get().guards().stream().allMatch(each -> each.function().equals("sign"));
        slackSeconds = Math.max(slackSeconds, found.get().slackSeconds());
        var alternatives = new ArrayList<Expr>();
        for (var guard : found.get().guards()) {
            alternatives.add(
                    comparison(
                            at(CellSearch.FIRST, guard),
                            "COMPARE_NOTEQUAL",
                            at(CellSearch.LAST, guard)));
        }
        alternatives.add(
                operator.equals(EQUAL)
                        ? and(
                                List.of(
                                        atAnEnd(subject, AT_MOST, constant),
                                        atAnEnd(subject, AT_LEAST, constant)))
                        : atAnEnd(subject, operator, constant));
        return Optional.of(new Test(or(alternatives), !subject.is(Kind.COLUMN_REF)));
    }

    private static Expr atAnEnd(Expr subject, String operator, Expr constant) {
        return or(
                Stream.of(CellSearch.FIRST, CellSearch.LAST)
                        .map(end -> comparison(at(end, subject), operator, Trees.copy(constant)))
                        .toList());
    }

    private static Expr at(String end, Expr value) {
        return Trees.replaceNames(value, _ -> Optional.of(Expr.column(List.of(end)))).orElseThrow();
    }

    private static Expr comparison(Expr left, String operator, Expr right) {
        return Expr.of(SqlNodes.isLess(left.node(), right.node()).put("type", operator));
    }

    private static Optional<Test> all(Stream<Optional<Test>> tests) {
        return joined(tests.flatMap(Optional::stream).toList(), CellCondition::and);
    }

    private static Optional<Test> any(Stream<Optional<Test>> tests) {
        var each = tests.toList();
        return joined(each.stream().flatMap(Optional::stream).toList(), CellCondition::or)
                .filter(_ -> each.stream().allMatch(Optional::isPresent));
    }

    private static Optional<Test> joined(List<Test> tests, Function<List<Expr>, Expr> join) {
        return tests.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Test(
                                join.apply(tests.stream().map(Test::condition).toList()),
                                tests.stream().anyMatch(Test::isNews)));
    }

    private static Expr and(List<Expr> conditions) {
        return Expr.of(SqlNodes.and(conditions.stream().map(Expr::node).toList()));
    }

    private static Expr or(List<Expr> conditions) {
        return Expr.of(SqlNodes.or(conditions.stream().map(Expr::node).toList()));
    }
}
