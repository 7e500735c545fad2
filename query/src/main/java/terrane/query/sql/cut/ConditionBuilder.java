package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.RowExpr.TextRelation;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.math.NumberLists;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.text.TextAlternatives;
import terrane.query.sql.cut.text.TextChoice;
import terrane.query.sql.cut.text.TextOperand;
import terrane.query.sql.cut.text.TextParts;
import terrane.query.sql.cut.text.TextSearch;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The part of a [RowExprBuilder] for comparisons, tests of texts, and logic.
final class ConditionBuilder {
    private static final Set<String> LIST_SEARCHES =
            Set.of("contains", "list_contains", "list_has", "array_contains", "array_has");

    private final RowExprBuilder values;
    private final FlatRelation relation;
    private final ScanConstants constants;
    private final CutScope scope;

    ConditionBuilder(
            RowExprBuilder values, FlatRelation relation, ScanConstants constants, CutScope scope) {
        this.scope = scope;
        this.values = values;
        this.relation = relation;
        this.constants = constants;
    }

    static boolean isCondition(Expr expression) {
        return expression.isComparison()
                || expression.is(Kind.CONJUNCTION)
                || Stream.of("OPERATOR_NOT", "OPERATOR_IS_NULL", "OPERATOR_IS_NOT_NULL")
                        .anyMatch(expression::isForm)
                || (expression.is(Kind.FUNCTION) && TextSearch.isFunction(expression.function()))
                || searchesTextList(expression);
    }

    /// Whether it is `list_contains(['a', 'b'], x)`.
    private static boolean searchesTextList(Expr call) {
        return call.is(Kind.FUNCTION)
                && LIST_SEARCHES.contains(call.function())
                && call.arguments().size() == 2
                && call.argument(0).function().equals("list_value")
                && call.argument(0).arguments().stream().allMatch(each -> each.text().isPresent());
    }

    RowExpr build(Expr condition) {
        if (searchesTextList(condition)) {
            var text =
                    text(condition.argument(1))
                            .filter(_ -> values.sqlType(condition.argument(1)).equals(SqlType.TEXT))
                            .orElseThrow(() ->
                                    new OtherQueryException(
                                            "the scan looks only a column of texts up in a list"));
            return test(text, TextRelation.EQUAL, condition.argument(0).arguments());
        }
        if (condition.is(Kind.FUNCTION)) {
            return test(condition);
        }
        var operands = condition.operands();
        var first = operands.getFirst();
        String form = condition.node().path("type").asString("");
        return switch (form) {
            case "CONJUNCTION_AND" -> join(Operation.AND, operands.stream().map(this::truth));
            case "CONJUNCTION_OR" ->
                    join(
                            Operation.OR,
                            TextAlternatives.merged(operands.stream().map(this::truth).toList()));
            case "OPERATOR_NOT" -> Operation.NOT.of(truth(first));
            case "OPERATOR_IS_NULL" -> isNull(first);
            case "OPERATOR_IS_NOT_NULL" -> Operation.NOT.of(isNull(first));
            case "COMPARE_IN" -> in(first, operands.subList(1, operands.size()));
            case "COMPARE_NOT_IN" ->
                    Operation.NOT.of(in(first, operands.subList(1, operands.size())));
            case "COMPARE_BETWEEN" -> between(condition);
            default -> comparison(form, condition);
        };
    }

    private RowExpr comparison(String form, Expr condition) {
        unless(condition.is(Kind.COMPARISON), "the scan does not compute " + form);
        var left = Expr.of(condition.node().path("left"));
        var right = Expr.of(condition.node().path("right"));
        var both = List.of(left, right);
        return switch (form) {
            case "COMPARE_EQUAL" -> equal(left, right);
            case "COMPARE_NOTEQUAL" -> Operation.NOT.of(equal(left, right));
            case "COMPARE_LESSTHAN" -> less(left, right, both);
            case "COMPARE_GREATERTHAN" -> less(right, left, both);
            case "COMPARE_LESSTHANOREQUALTO" -> Operation.NOT.of(less(right, left, both));
            case "COMPARE_GREATERTHANOREQUALTO" -> Operation.NOT.of(less(left, right, both));
            case "COMPARE_NOT_DISTINCT_FROM" -> isSame(left, right);
            case "COMPARE_DISTINCT_FROM" -> Operation.NOT.of(isSame(left, right));
            default -> throw new OtherQueryException("the scan does not compute " + form);
        };
    }

    private RowExpr truth(Expr condition) {
        return values.build(condition, ScanType.BOOLEAN);
    }

    private static RowExpr join(Operation operation, Stream<RowExpr> conditions) {
        return conditions.reduce((a, b) -> RowExprBuilder.small(operation.of(a, b))).orElseThrow();
    }

    /// The field of texts that an operand is, if the scan may measure it. DuckDB measures a tag
    /// once for each value.
    Optional<Column> textField(Expr operand) {
        return relation.stored(operand)
                .filter(column -> canLower(column) && column.semantic() == Column.Semantic.FIELD);
    }

    private boolean canLower(Column column) {
        return scope.ability().has(ScanAbility.TEXTS)
                && column.type() == ColumnType.STRING
                && !Windows.isFunction(column.id());
    }

    /// A column or a label in lower case.
    private Optional<TextOperand> inLowerCase(Expr operand) {
        return storedText(operand)
                .filter(_ ->
                        scope.ability().has(ScanAbility.TEXTS)
                                && relation.stored(operand.withoutCastToText()).stream()
                                        .allMatch(this::canLower))
                .map(text -> (to, others) -> testLowered(text, to, others));
    }

    private Optional<TextOperand> lowered(Expr operand) {
        boolean isLower =
                operand.is(Kind.FUNCTION)
                        && operand.function().matches("lower|lcase")
                        && operand.arguments().size() == 1;
        return isLower ? inLowerCase(operand.argument(0)) : Optional.empty();
    }

    private static RowExpr testLowered(
            TextOperand text, TextRelation relationTo, List<String> others) {
        boolean isEqual = relationTo == TextRelation.EQUAL;
        unless(
                (isEqual || relationTo == TextRelation.LIKE)
                        && others.size() <= TextOperand.PATTERNS_MAX
                        && others.stream().allMatch(TextSearch::isAscii),
                "the scan matches a text in lower case only with patterns in ASCII");
        var patterns = isEqual ? others.stream().map(TextSearch::escape).toList() : others;
        return text.test(TextRelation.LOWER_LIKE, patterns);
    }

    private Optional<TextOperand> text(Expr operand) {
        return lowered(operand)
                .or(() -> storedText(operand))
                .or(() -> name(operand))
                .or(() -> choice(operand))
                .or(() -> TextOperand.ofCall(operand, this::text));
    }

    private Optional<TextOperand> choice(Expr operand) {
        return values.choice(operand)
                .map(choice ->
                        (to, others) -> {
                            unless(to == TextRelation.EQUAL, "the scan only compares such texts");
                            return RowExprBuilder.small(
                                    choice.number(text -> others.contains(text) ? 1 : 0));
                        });
    }

    private Optional<TextOperand> name(Expr operand) {
        return values.name(operand)
                .map(name ->
                        (to, others) -> {
                            unless(to == TextRelation.EQUAL, "the scan only compares such names");
                            return name.isOneOf(others);
                        });
    }

    private Optional<TextOperand> storedText(Expr operand) {
        var bare = operand.withoutCastToText();
        if (!bare.isAt(operand)) {
            return storedText(bare)
                    .filter(_ -> !bare.is(Kind.CAST) && values.sqlType(bare).equals(SqlType.TEXT));
        }
        var label = LabelReads.label(operand, relation, scope);
        return label.isPresent()
                ? Optional.of((to, others) -> new RowExpr.LabelTest(label.get(), to, others))
                : relation.stored(operand)
                        .filter(column -> column.type().isText())
                        .map(column ->
                                (to, others) -> new RowExpr.TextTest(column.id(), to, others));
    }

    RowExpr isNull(Expr operand) {
        if (operand.isNull() || operand.text().isPresent()) {
            return new RowExpr.WholeValue(operand.isNull() ? 1 : 0);
        }
        return Operation.IS_NULL.of(
                text(operand)
                        .map(text -> text.test(TextRelation.EQUAL, List.of()))
                        .orElseGet(() ->
                                isInterval(operand)
                                        ? values.times().duration(operand)
                                        : values.build(operand)));
    }

    private RowExpr isSame(Expr left, Expr right) {
        var areNull = Operation.AND.of(isNull(left), isNull(right));
        return Operation.IF.of(equal(left, right), new RowExpr.WholeValue(1), areNull);
    }

    /// The literal in `x = coalesce('a', x)`, by which programs make a parameter optional.
    private static Optional<Expr> given(Expr value, Expr other) {
        return Optional.of(other)
                .filter(each -> each.isForm("OPERATOR_COALESCE"))
                .map(Expr::operands)
                .filter(choices -> choices.size() == 2 && choices.getLast().equals(value))
                .map(List::getFirst)
                .filter(first ->
                        first.withoutCastToText().text().isPresent() || first.digits().isPresent());
    }

    RowExpr equal(Expr left, Expr right) {
        var given = given(left, right);
        if (given.isPresent()) {
            return in(left, List.of(given.get()));
        }
        // Only regions that compute windows can compare two columns of texts.
        var texts =
                Stream.of(left, right)
                        .flatMap(each -> relation.stored(each).stream())
                        .filter(column -> column.type() == ColumnType.STRING)
                        .map(Column::id)
                        .toList();
        if (texts.size() == 2 && texts.stream().anyMatch(Windows::isFunction)) {
            return Operation.EQUAL.of(
                    new RowExpr.Stored(texts.getFirst()), new RowExpr.Stored(texts.getLast()));
        }
        var choices = Stream.of(left, right).flatMap(each -> values.choice(each).stream()).toList();
        if (choices.size() == 2) {
            var all = TextChoice.texts(choices.getFirst(), choices.getLast());
            return Operation.EQUAL.of(
                    choices.getFirst().number(all::indexOf),
                    choices.getLast().number(all::indexOf));
        }
        if (isInterval(left)) {
            return Operation.EQUAL.of(
                    values.times().duration(left), values.times().duration(right));
        }
        return text(right).isPresent() ? in(right, List.of(left)) : in(left, List.of(right));
    }

    private RowExpr in(Expr value, List<Expr> choices) {
        var column = text(value);
        if (column.isPresent()) {
            return test(column.get(), TextRelation.EQUAL, choices);
        }
        if (choices.size() > NumberLists.TRIED_MAX) {
            return relation.stored(value)
                    .filter(_ -> scope.ability().has(ScanAbility.TEXTS))
                    .flatMap(field -> NumberLists.in(field, choices))
                    .orElseThrow(() -> new OtherQueryException("IN has too many numbers"));
        }
        var type = common(Stream.concat(Stream.of(value), choices.stream()).toList());
        var own = values.build(value, type);
        return join(
                Operation.OR,
                choices.stream().map(each -> Operation.EQUAL.of(own, values.build(each, type))));
    }

    private RowExpr between(Expr condition) {
        var value = Expr.of(condition.node().path("input"));
        var lower = Expr.of(condition.node().path("lower"));
        var upper = Expr.of(condition.node().path("upper"));
        var all = List.of(value, lower, upper);
        return Operation.AND.of(
                Operation.NOT.of(less(value, lower, all)),
                Operation.NOT.of(less(upper, value, all)));
    }

    /// @param all operands that DuckDB casts to one type
    private RowExpr less(Expr left, Expr right, List<Expr> all) {
        if (text(left).isPresent()) {
            return test(text(left).orElseThrow(), TextRelation.LESS, List.of(right));
        }
        if (text(right).isPresent()) {
            return test(text(right).orElseThrow(), TextRelation.GREATER, List.of(left));
        }
        if (isInterval(left)) {
            return Operation.LESS.of(values.times().duration(left), values.times().duration(right));
        }
        var type = common(all);
        return Operation.LESS.of(values.build(left, type), values.build(right, type));
    }

    /// Asks DuckDB for no type of a literal.
    private boolean isInterval(Expr operand) {
        return !operand.is(Kind.CONSTANT) && values.times().isInterval(operand);
    }

    /// A literal that is a DATE beside one.
    private static boolean isBareDay(Expr operand) {
        return operand.text().filter(text -> text.matches("\\d{4}-\\d\\d-\\d\\d")).isPresent();
    }

    /// A literal that is a TIME beside one.
    private static boolean isBareClock(Expr operand) {
        return operand.text().filter(text -> text.matches("\\d\\d?:\\d\\d(:[\\d.]+)?")).isPresent();
    }

    private ScanType common(List<Expr> operands) {
        var types =
                operands.stream()
                        .filter(each -> !each.isNull() && !isBareDay(each) && !isBareClock(each))
                        .map(each ->
                                each.digits().isPresent() ? ScanType.BIGINT : values.type(each))
                        .toList();
        unless(!types.isEmpty(), "nulls are compared");
        var families = types.stream().map(ScanType::family).distinct().toList();
        unless(
                (operands.stream().noneMatch(ConditionBuilder::isBareDay)
                                || families.equals(List.of(ScanType.Family.DATE)))
                        && (operands.stream().noneMatch(ConditionBuilder::isBareClock)
                                || families.equals(List.of(ScanType.Family.TIME_OF_DAY))),
                "a text is compared with something else");
        return types.stream().reduce(types.getFirst(), ScanType::comparedWith);
    }

    private RowExpr test(TextOperand text, TextRelation relationTo, List<Expr> others) {
        return text.test(relationTo, others.stream().map(this::constantText).toList());
    }

    private String constantText(Expr operand) {
        unless(
                operand.text().isPresent()
                        || (!operand.has(Kind.COLLATE)
                                && values.sqlType(operand).equals(SqlType.TEXT)),
                "a text is compared with something else");
        return constants.text(operand);
    }

    private RowExpr test(Expr call) {
        String function = call.function();
        var search = search(call);
        if (function.equals("matches_term")) {
            return test(
                    text(call.argument(0)).orElseThrow(),
                    TextRelation.HAS_TERM,
                    List.of(call.argument(1)));
        }
        unless(search.isExact(), "the scan does not compute " + function);
        var test = test(call.argument(0), search);
        return TextSearch.isNegation(function) ? Operation.NOT.of(test) : test;
    }

    private RowExpr test(Expr operand, TextSearch search) {
        if (!search.lowers()) {
            var text = text(operand).orElseThrow();
            return search.wholeTexts()
                    .map(all -> text.test(TextRelation.EQUAL, all))
                    .orElseGet(() -> text.test(TextRelation.LIKE, search.patterns()));
        }
        return withoutCase(operand).orElseThrow().test(TextRelation.LIKE, search.patterns());
    }

    private Optional<TextOperand> withoutCase(Expr operand) {
        return lowered(operand).or(() -> inLowerCase(operand));
    }

    private TextSearch search(Expr call) {
        var arguments = call.arguments();
        String function = call.function();
        unless(
                arguments.size() > 1 && text(arguments.getFirst()).isPresent(),
                "the scan computes %s only of a column".formatted(function));
        boolean takesAll = withoutCase(arguments.getFirst()).isPresent();
        return TextSearch.of(function, arguments.stream().skip(1).map(this::constantText).toList())
                .filter(found -> takesAll || !(found.lowers() || function.startsWith("regexp_")))
                .orElseThrow(
                        () -> new OtherQueryException("the scan does not compute " + function));
    }

    /// A test of texts that all rows pass in which a search, or one of several, finds something.
    RowExpr implied(Expr condition) {
        if (condition.isForm("CONJUNCTION_OR")) {
            return join(Operation.OR, condition.operands().stream().map(this::implied));
        }
        unless(!relation.hasForeignName(condition), "it reads another relation");
        if (condition.isForm("COMPARE_IN")
                || (condition.is(Kind.COMPARISON) && condition.isForm("COMPARE_EQUAL"))) {
            return impliedByPart(condition);
        }
        unless(
                condition.is(Kind.FUNCTION)
                        && TextSearch.isFunction(condition.function())
                        && !TextSearch.isNegation(condition.function())
                        && !condition.hasNamedArgument(),
                "it is no search");
        var search = search(condition);
        unless(search.isSelective(), "most texts would pass");
        return test(condition.argument(0), search);
    }

    /// For a part of a field, such as a value in its JSON, that equals one of some literals.
    private RowExpr impliedByPart(Expr comparison) {
        var written = comparison.operands();
        var operands =
                written.size() == 2 && written.getFirst().text().isPresent()
                        ? written.reversed()
                        : written;
        var part = operands.getFirst();
        var literals = operands.stream().skip(1).flatMap(each -> each.text().stream()).toList();
        unless(
                part.is(Kind.FUNCTION)
                        && TextParts.isFunction(part.function())
                        && part.arguments().size() > 1
                        && !part.hasNamedArgument()
                        && part.arguments().stream()
                                .skip(1)
                                .allMatch(each -> each.is(Kind.CONSTANT))
                        && literals.size() == operands.size() - 1,
                "no part of a text is compared with literals");
        var field =
                relation.stored(part.argument(0))
                        .filter(column ->
                                column.semantic() == Column.Semantic.FIELD
                                        && column.type().isText());
        var patterns = TextParts.patterns(part.function(), literals);
        unless(
                field.isPresent()
                        && patterns.isPresent()
                        && values.sqlType(part).equals(SqlType.TEXT),
                "any text could pass");
        return new RowExpr.TextTest(
                field.orElseThrow().id(), TextRelation.LIKE, patterns.orElseThrow());
    }
}
