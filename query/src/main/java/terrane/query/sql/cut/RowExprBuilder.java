package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.ColumnType;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.lookup.JoinLookups;
import terrane.query.sql.cut.lookup.JoinPeriods;
import terrane.query.sql.cut.lookup.LookupPartner;
import terrane.query.sql.cut.math.MathCalls;
import terrane.query.sql.cut.math.Rounding;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.text.TextChoice;
import terrane.query.sql.cut.time.CalendarCalls;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Turns resolved expressions into [RowExpr]s with the same values. It knows a closed list of
/// operators, and takes each type from DuckDB's binder.
final class RowExprBuilder {
    /// `coalesce` and its kin repeat their operands, and each part needs a vector in each thread.
    private static final int PARTS_MAX = 400;

    private final FlatRelation relation;
    private final CutScope scope;
    private final Optional<JoinLookups> lookups;
    private final ScanConstants constants;
    private final ConditionBuilder conditions;
    private final TimeExprBuilder times;
    private final IdentityHashMap<JsonNode, SqlType> types = new IdentityHashMap<>();
    private boolean computesTimes = true;

    RowExprBuilder(FlatRelation relation, CutScope scope) {
        this(relation, scope, Optional.empty());
    }

    RowExprBuilder(FlatRelation relation, CutScope scope, Optional<JoinLookups> lookups) {
        this.lookups = lookups;
        this.relation = relation;
        this.scope = scope;
        this.constants = new ScanConstants(scope);
        this.times = new TimeExprBuilder(this, relation, constants, scope);
        this.conditions = new ConditionBuilder(this, relation, constants, scope);
    }

    /// Refuses days, buckets, other parts of a time, and its shifts. Groups and partitions have
    /// spans of time for them, and an order by them has intervals; both read less.
    <T> T withoutTimes(Supplier<T> build) {
        boolean before = computesTimes;
        computesTimes = false;
        try {
            return build.get();
        } finally {
            computesTimes = before;
        }
    }

    /// The name of a day or month, if the scan can tell it.
    Optional<CalendarCalls.Name> name(Expr operand) {
        return computesTimes && operand.is(Kind.FUNCTION) && !constants.isConstant(operand)
                ? times.name(operand)
                : Optional.empty();
    }

    TimeExprBuilder times() {
        return times;
    }

    List<ScanConstants.Late> lateConstants() {
        return constants.late();
    }

    /// The condition that a column or label has one of the values of a query.
    RowExpr among(QueryNode query, Meaning meaning) {
        return constants.given(new ScanConstants.Late(query, meaning));
    }

    /// @param refused gets the reason if the scan cannot compute it
    <T> Optional<T> attempt(Supplier<T> build, Consumer<String> refused) {
        int known = constants.late().size();
        try {
            return Optional.of(build.get());
        } catch (OtherQueryException e) {
            constants.late().subList(known, constants.late().size()).clear();
            refused.accept(e.reason());
            return Optional.empty();
        }
    }

    /// For a condition that the scan does not compute: one that leaves fewer rows to test.
    Optional<RowExpr> implied(Expr condition) {
        return attempt(() -> conditions.implied(condition), _ -> {});
    }

    /// The type that DuckDB gives to a resolved expression.
    SqlType sqlType(Expr expression) {
        var stored = relation.stored(expression);
        if (stored.isPresent()) {
            return SqlType.of(stored.get().type());
        }
        var found = lookedUp(expression);
        if (found.isPresent()) {
            return found.get().type();
        }
        var ofPartner = lookups.flatMap(all -> all.typeOfName(expression));
        if (ofPartner.isPresent()) {
            return ofPartner.get();
        }
        var known = types.get(expression.node());
        if (known == null) {
            known = expression.is(Kind.SUBQUERY) ? subqueryType(expression) : ask(expression);
            types.put(expression.node(), known);
        }
        return known;
    }

    private SqlType subqueryType(Expr subquery) {
        var type = scope.typeAlone(subquery.subquery());
        unless(type.isPresent(), "a subquery uses a column of the query around it");
        return subquery.isScalarSubquery() ? type.orElseThrow() : SqlType.BOOLEAN;
    }

    /// Columns stand in for all operands but literals, so that the binder has seen most questions.
    private SqlType ask(Expr expression) {
        var operands = new ArrayList<SqlType>();
        var shape =
                expression.shape(operand -> {
                    if ((operand.is(Kind.CONSTANT) && !expression.is(Kind.CAST))
                            || isFraction(operand, expression)) {
                        return Trees.copy(operand);
                    }
                    operands.add(operand.is(Kind.CONSTANT) ? SqlType.TEXT : sqlType(operand));
                    return Expr.column(List.of("a" + (operands.size() - 1)));
                });
        return scope.binder().type(shape, operands);
    }

    /// DuckDB takes no column for it.
    private static boolean isFraction(Expr operand, Expr call) {
        return call.function().contains("quantile")
                && !operand.has(Kind.COLUMN_REF)
                && !operand.has(Kind.SUBQUERY);
    }

    ScanType type(Expr expression) {
        return ScanType.of(sqlType(expression));
    }

    /// In its own type.
    RowExpr build(Expr expression) {
        return build(expression, type(expression));
    }

    /// A number that is equal, less and null where the expression is.
    RowExpr comparable(Expr expression) {
        if (times.isDifference(expression)) {
            return times.duration(expression);
        }
        return choice(expression)
                .map(each -> small(each.rank()))
                .orElseGet(() -> build(expression));
    }

    Optional<TextChoice> choice(Expr expression) {
        return TextChoice.of(expression, condition -> build(condition, ScanType.BOOLEAN))
                .filter(_ -> sqlType(expression).equals(SqlType.TEXT));
    }

    /// After a cast.
    RowExpr build(Expr expression, ScanType type) {
        unless(
                lookups.map(all -> all.hasAllNames(expression))
                        .orElseGet(() -> !relation.hasForeignName(expression)),
                "an expression uses a column of another relation");
        if (constants.isConstant(expression)) {
            return constants.value(expression, type);
        }
        unless(!expression.hasNamedArgument(), "an argument has a name");
        if (ConditionBuilder.isCondition(expression)) {
            return small(ScanType.BOOLEAN.convert(conditions.build(expression), type));
        }
        var own = type(expression);
        return small(own.convert(compute(expression, own), type));
    }

    static RowExpr small(RowExpr expression) {
        unless(expression.parts().count() <= PARTS_MAX, "an expression is too large");
        return expression;
    }

    private RowExpr compute(Expr expression, ScanType type) {
        var stored = relation.stored(expression);
        if (stored.isPresent()) {
            unless(!stored.get().type().isWideDecimal(), "a decimal has too many digits");
            var value = new RowExpr.Stored(stored.get().id());
            return type.family() == ScanType.Family.BOOLEAN
                    ? Operation.LESS.of(new RowExpr.WholeValue(0), value)
                    : value;
        }
        var found = lookedUp(expression);
        if (found.isPresent()) {
            return lookUp(found.get().partner(), found.get().name(), type);
        }
        var ofTime = computesTimes ? times.build(expression, type) : Optional.<RowExpr>empty();
        if (ofTime.isPresent()) {
            return ofTime.get();
        }
        if (expression.is(Kind.CAST) && !expression.isTryCast()) {
            return build(expression.child(), type);
        }
        if (expression.is(Kind.CASE)) {
            var result = build(Expr.of(expression.node().path("else_expr")), type);
            for (var check :
                    expression.node().path("case_checks").valueStream().toList().reversed()) {
                var condition = build(Expr.of(check.path("when_expr")), ScanType.BOOLEAN);
                result =
                        small(
                                Operation.IF.of(
                                        condition,
                                        build(Expr.of(check.path("then_expr")), type),
                                        result));
            }
            return result;
        }
        if (expression.isForm("OPERATOR_COALESCE") || expression.function().equals("nvl")) {
            return fold(
                    expression.operands(),
                    type,
                    (a, b) -> Operation.IF.of(Operation.IS_NULL.of(a), b, a));
        }
        unless(
                expression.is(Kind.FUNCTION),
                "the scan does not compute " + expression.node().path("type").asString(""));
        return call(expression, type);
    }

    private Optional<JoinLookups.Found> lookedUp(Expr part) {
        return lookups.flatMap(all -> all.find(part));
    }

    /// Of a row's partner. That lookup is refused if there are two.
    RowExpr rowNumber(LookupPartner partner) {
        return lookUp(partner, scope.binder().parse("row_number() OVER ()"), ScanType.BIGINT);
    }

    /// For a resolved comparison of the time with a joined relation: a key of groups within which
    /// it has one result for each partner.
    Optional<RowExpr> period(Expr comparison) {
        return lookups.flatMap(all -> JoinPeriods.of(comparison, relation, all))
                .map(found -> {
                    var keys =
                            found.partner().keys().stream()
                                    .flatMap(
                                            key -> attempt(() -> lookupKey(key), _ -> {}).stream());
                    return constants.period(found, keys.toList());
                });
    }

    private RowExpr lookUp(LookupPartner partner, Expr value, ScanType type) {
        return constants.lookup(
                partner, partner.keys().stream().map(this::lookupKey).toList(), value, type);
    }

    /// See [ScanConstants#classes].
    void classes(
            List<LookupPartner.Key> keys,
            Function<List<Expr>, QueryNode> rows,
            Expr value,
            List<RowExpr> tags,
            boolean isListed) {
        constants.classes(keys.stream().map(this::lookupKey).toList(), rows, value, tags, isListed);
    }

    ScanConstants.Key lookupKey(LookupPartner.Key key) {
        var own = key.own();
        if (key.type().equals(SqlType.TEXT)) {
            var text =
                    relation.stored(own)
                            .filter(column -> column.type() == ColumnType.STRING)
                            .<RowExpr>map(column -> new RowExpr.Stored(column.id()))
                            .or(() -> LabelReads.label(own, relation, scope));
            unless(text.isPresent(), "a join is by a computed text");
            return new ScanConstants.Key(text.orElseThrow(), key.other(), Optional.empty());
        }
        boolean isBucket = JoinLookups.isBucket(own);
        var type = type(isBucket ? own.argument(1) : own).comparedWith(ScanType.of(key.type()));
        unless(!type.isReal(), "a join is by a fraction");
        var value = isBucket ? times.bucket(own, type) : build(own, type);
        return new ScanConstants.Key(value, key.other(), Optional.of(type));
    }

    private RowExpr fold(List<Expr> operands, ScanType type, BinaryOperator<RowExpr> join) {
        return operands.stream()
                .map(each -> build(each, type))
                .reduce((a, b) -> small(join.apply(a, b)))
                .orElseThrow();
    }

    private RowExpr call(Expr call, ScanType type) {
        var arguments = call.arguments();
        return switch (call.function()
                + ":"
                + (call.function().matches("least|greatest") ? "" : arguments.size())) {
            case "least:" ->
                    fold(arguments, type, (a, b) -> extreme(Operation.LESS.of(a, b), a, b));
            case "greatest:" ->
                    fold(arguments, type, (a, b) -> extreme(Operation.LESS.of(b, a), a, b));
            case "isnan:1", "isinf:1", "isfinite:1", "sign:1" -> classified(call);
            case "length:1", "len:1", "char_length:1", "character_length:1" -> {
                var field = conditions.textField(arguments.getFirst());
                unless(field.isPresent(), "the scan does not compute " + call.function());
                yield new RowExpr.TextLength(field.orElseThrow().id());
            }
            case "if:3" ->
                    Operation.IF.of(
                            build(arguments.get(0), ScanType.BOOLEAN),
                            build(arguments.get(1), type),
                            build(arguments.get(2), type));
            case "nullif:2" ->
                    Operation.IF.of(
                            conditions.equal(arguments.getFirst(), arguments.getLast()),
                            new RowExpr.NullValue(type.isReal()),
                            build(arguments.getFirst(), type));
            case "pow:2", "power:2", "^:2", "**:2" -> {
                if (!arguments.getLast().digits().equals(Optional.of("2"))) {
                    yield mathCall(call, type).orElseGet(() -> arithmetic(call, type));
                }
                var base = build(arguments.getFirst(), ScanType.DOUBLE);
                yield Operation.MULTIPLY.of(base, base);
            }
            case "round:1", "round:2", "floor:1", "ceil:1", "ceiling:1", "trunc:1" ->
                    rounded(call, type);
            default ->
                    times.call(call)
                            .or(() -> mathCall(call, type))
                            .orElseGet(() -> arithmetic(call, type));
        };
    }

    private Optional<RowExpr> mathCall(Expr call, ScanType type) {
        return type.family() == ScanType.Family.DOUBLE && scope.ability().has(ScanAbility.TEXTS)
                ? MathCalls.of(call, argument -> build(argument, type))
                : Optional.empty();
    }

    /// NaN is greater than infinity, and its sign is 0.
    private RowExpr classified(Expr call) {
        unless(type(call.argument(0)).isNumber(), call.function() + " is not of a number");
        var value = build(call.argument(0), ScanType.DOUBLE);
        var infinity = new RowExpr.RealValue(Double.POSITIVE_INFINITY);
        var zero = new RowExpr.RealValue(0);
        var isNan = Operation.LESS.of(infinity, value);
        return switch (call.function()) {
            case "isnan" -> isNan;
            case "isinf" -> Operation.EQUAL.of(Operation.ABS.of(value), infinity);
            case "isfinite" -> Operation.LESS.of(Operation.ABS.of(value), infinity);
            default ->
                    Operation.IF.of(
                            Operation.LESS.of(value, zero),
                            new RowExpr.WholeValue(-1),
                            Operation.AND.of(
                                    Operation.LESS.of(zero, value), Operation.NOT.of(isNan)));
        };
    }

    private RowExpr rounded(Expr call, ScanType type) {
        var digits =
                call.arguments().size() == 1
                        ? Optional.of(0)
                        : call.argument(1)
                                .digits()
                                .filter(text -> text.matches("\\d\\d?"))
                                .map(Integer::parseInt)
                                .filter(count -> count <= Rounding.DIGITS_MAX);
        var own = type(call.argument(0));
        boolean isExact =
                type.family() == ScanType.Family.EXACT && own.family() == ScanType.Family.EXACT;
        unless(
                digits.isPresent() && (isExact || type.family() == ScanType.Family.DOUBLE),
                "the scan does not compute %s as %s".formatted(call.function(), type.sql().name()));
        if (!isExact) {
            var real = build(call.argument(0), type);
            return switch (call.function()) {
                case "floor" -> Operation.FLOOR.of(real);
                case "ceil", "ceiling" -> Operation.CEIL.of(real);
                case "trunc" -> Rounding.truncate(real);
                default ->
                        digits.orElseThrow() == 0
                                ? Operation.ROUND.of(real)
                                : Rounding.toDigits(real, digits.orElseThrow());
            };
        }
        var whole = build(call.argument(0));
        if (own.scale() <= type.scale()) {
            return own.convert(whole, type);
        }
        long divisor = ScanType.power(own.scale() - type.scale());
        return type.narrowed(
                switch (call.function()) {
                    case "floor" -> Rounding.floor(whole, divisor);
                    case "ceil", "ceiling" -> Rounding.ceil(whole, divisor);
                    case "trunc" -> Rounding.truncate(whole, divisor);
                    default -> Rounding.nearest(whole, divisor);
                });
    }

    /// Both ignore a null.
    private static RowExpr extreme(RowExpr isFirstBetter, RowExpr first, RowExpr second) {
        return Operation.IF.of(
                Operation.OR.of(Operation.IS_NULL.of(second), isFirstBetter), first, second);
    }

    private RowExpr arithmetic(Expr call, ScanType type) {
        var arguments = call.arguments();
        boolean isDouble = type.family() == ScanType.Family.DOUBLE;
        boolean isInteger = type.sql().isInteger();
        var operation =
                switch (call.function() + ":" + arguments.size()) {
                    case "+:2" -> Operation.ADD;
                    case "-:2" -> Operation.SUBTRACT;
                    case "*:2", "-:1" -> Operation.MULTIPLY;
                    case "/:2" -> isDouble ? Operation.DIVIDE : null;
                    case "//:2" -> isInteger ? Operation.DIVIDE : null;
                    case "%:2", "mod:2" -> isDouble || isInteger ? Operation.REMAINDER : null;
                    case "abs:1" -> Operation.ABS;
                    case "sqrt:1" -> isDouble ? Operation.SQRT : null;
                    default -> null;
                };
        if (operation == null || !(isDouble || type.family() == ScanType.Family.EXACT)) {
            throw new OtherQueryException(
                    "the scan does not compute %s as %s"
                            .formatted(call.function(), type.sql().name()));
        }
        if (operation == Operation.MULTIPLY) {
            return type.narrowed(product(arguments, type));
        }
        return type.narrowed(
                operation.of(
                        arguments.stream().map(each -> build(each, type)).toArray(RowExpr[]::new)));
    }

    /// @param factors one, for its negation
    private RowExpr product(List<Expr> factors, ScanType type) {
        if (factors.size() == 1) {
            unless(type.range().lowest() < 0, "an unsigned integer is negated");
            var minus = type.isReal() ? new RowExpr.RealValue(-1) : new RowExpr.WholeValue(-1);
            return Operation.MULTIPLY.of(build(factors.getFirst(), type), minus);
        }
        var left = type.sql().isDecimal() ? type(factors.getFirst()) : type;
        var right = type.sql().isDecimal() ? type(factors.getLast()) : type;
        unless(left.scale() + right.scale() == type.scale(), "a product is rounded");
        return Operation.MULTIPLY.of(
                build(factors.getFirst(), left), build(factors.getLast(), right));
    }
}
