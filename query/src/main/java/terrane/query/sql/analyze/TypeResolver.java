package terrane.query.sql.analyze;

import terrane.query.sql.analyze.Binder.Described;
import terrane.query.sql.analyze.Typed.Role;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.TreeNotes;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Finds the types of expressions to which the rules were applied. A name has the type of its
/// column. For every other expression DuckDB's binder is asked, with a column of the right type in
/// the place of each operand.
final class TypeResolver {
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\d([ T][\\d:.Z+-]+)?");
    private static final int SMALL_INTEGER_MAX = 38;

    private final Binder binder;
    private final TreeNotes<Typed> types = new TreeNotes<>(TreeNotes.TYPE);
    private final TreeNotes<NameScope> lambdaScopes = new TreeNotes<>(TreeNotes.SCOPE);
    private final TreeNotes<Supplier<List<Field>>> columns = new TreeNotes<>(TreeNotes.COLUMNS);

    TypeResolver(Binder binder) {
        this.binder = binder;
    }

    void noteColumns(QueryNode query, Supplier<List<Field>> fields) {
        columns.put(query.node(), fields);
    }

    void noteColumns(RelationNode table, Supplier<List<Field>> fields) {
        columns.put(table.node(), fields);
    }

    void noteScope(Expr lambda, NameScope scope) {
        lambdaScopes.put(lambda.node(), scope);
    }

    /// Of a query that was analyzed.
    List<Field> fields(QueryNode query) {
        return columns.get(query.node()).map(Supplier::get).orElse(List.of());
    }

    Typed typed(Expr expression, NameScope scope) {
        var known = types.get(expression.node());
        if (known.isPresent()) {
            return known.get();
        }
        var typed = find(expression, scope);
        types.put(expression.node(), typed);
        return typed;
    }

    private Typed find(Expr expression, NameScope scope) {
        return switch (expression.kind()) {
            case BETWEEN, COMPARISON, CONJUNCTION -> Typed.plain(SqlType.BOOLEAN);
            case COLUMN_REF -> column(expression, scope);
            case POSITIONAL_REFERENCE -> nth(scope.sources().all().get(), expression.position());
            case SUBQUERY ->
                    expression.isScalarSubquery()
                            ? Typed.plain(nth(fields(expression.subquery()), 1).type())
                            : Typed.plain(SqlType.BOOLEAN);
            case PARAMETER -> Typed.plain(SqlType.PARAMETER);
            case DEFAULT -> Typed.plain(SqlType.UNKNOWN);
            case STAR -> Typed.plain(star(expression, scope));
            case CAST -> cast(expression, scope);
            case CONSTANT ->
                    Typed.plain(
                            expression.text().isPresent()
                                    ? SqlType.TEXT
                                    : binder.type(constant(expression), List.of()));
            case OPERATOR -> operator(expression, scope);
            case CASE, COLLATE, FUNCTION, LAMBDA, WINDOW -> computed(expression, scope);
        };
    }

    private Typed operator(Expr expression, NameScope scope) {
        if (expression.isForm("OPERATOR_UNPACK")) {
            return typed(expression.operands().getFirst(), scope);
        }
        return expression.isForm("GROUPING_FUNCTION")
                ? Typed.plain(SqlType.BIGINT)
                : computed(expression, scope);
    }

    private static Typed nth(List<Field> fields, int position) {
        return position >= 1 && position <= fields.size()
                ? fields.get(position - 1).typed()
                : Typed.plain(SqlType.UNKNOWN);
    }

    private Typed column(Expr reference, NameScope scope) {
        var resolved = scope.resolve(reference.path());
        if (resolved.isEmpty()) {
            return Typed.plain(rowOrKeyword(reference, scope));
        }
        var typed = resolved.get().field().typed();
        for (String member : resolved.get().members()) {
            var access = Expr.column(List.of("a0", member));
            typed = Typed.plain(typeOver(access, List.of(typed.type())));
        }
        return typed;
    }

    /// The name of a relation stands for its row; `current_date` is parsed as a column too.
    private SqlType rowOrKeyword(Expr reference, NameScope scope) {
        String name = reference.path().getLast();
        return scope.visibleRelations()
                .filter(relation -> relation.name().equalsIgnoreCase(name))
                .findFirst()
                .map(relation -> {
                    var row = Expr.column(List.of(name));
                    return described(
                            QueryNode.select(List.of(row), standIn(relation)), NameScope.EMPTY);
                })
                .map(fields -> nth(fields, 1).type())
                .orElseGet(() -> binder.type(Expr.column(reference.path()), List.of()));
    }

    /// `COLUMNS(…)` has a type if all of its columns have the same, or are numbers.
    private SqlType star(Expr star, NameScope scope) {
        var from = product(scope.sources().relations());
        var query = QueryNode.select(List.of(Expr.of(star.unnamed())), from);
        var found = described(query, NameScope.EMPTY).stream().map(Field::type).distinct().toList();
        if (found.size() < 2) {
            return found.isEmpty() ? SqlType.UNKNOWN : found.getFirst();
        }
        if (found.stream().allMatch(SqlType::isInteger)) {
            return SqlType.BIGINT;
        }
        boolean areNumbers =
                found.stream().allMatch(type -> type.isInteger() || type.isFractional());
        return areNumbers ? SqlType.MIXED_NUMBERS : SqlType.UNKNOWN;
    }

    private Typed cast(Expr cast, NameScope scope) {
        var child = typed(cast.child(), scope);
        if (cast.typeName().startsWith(QuerySyntax.RANGE)) {
            return Typed.plain(child.type());
        }
        var type = target(cast);
        boolean isTime = type.isTimestamp() && child.isTime();
        return new Typed(type, isTime ? Role.DERIVED_TIME : Role.OTHER, false, false);
    }

    /// The type that a cast names.
    SqlType target(Expr cast) {
        return binder.type(cast.shape(_ -> binder.parse("NULL").shape(same -> same)), List.of());
    }

    private Typed computed(Expr expression, NameScope scope) {
        var operands = new ArrayList<Typed>();
        var type = bound(expression, scope, TypeResolver::constant, operands);
        if (type.equals(SqlType.UNKNOWN)) {
            // A function may check the value of a constant, as a quantile does with `95 / 100.0`.
            operands.clear();
            type = bound(expression, scope, TypeResolver::exact, operands);
        }
        if (!type.isTimestamp()) {
            return Typed.plain(type);
        }
        boolean isWidened =
                type.unitsPerSecond() == SqlType.MICROS.unitsPerSecond()
                        && operands.stream().anyMatch(TypeResolver::isOfOtherUnit);
        boolean isTime = operands.stream().anyMatch(Typed::isTime);
        return new Typed(type, isTime ? Role.DERIVED_TIME : Role.OTHER, isWidened, false);
    }

    /// @param constants gives what stands for a constant operand
    /// @param operands gets the types of the others
    private SqlType bound(
            Expr expression, NameScope scope, UnaryOperator<Expr> constants, List<Typed> operands) {
        var shape =
                expression.shape(operand ->
                        binder.isConstant(operand)
                                ? constants.apply(operand)
                                : standIn(operand, scope, operands));
        // DISTINCT changes no type, but takes only an ORDER BY of the arguments themselves.
        return typeOver(shape.withoutDistinct(), operands.stream().map(Typed::type).toList());
    }

    private static boolean isOfOtherUnit(Typed time) {
        return time.isWidened()
                || (time.type().isTimestamp()
                        && time.type().unitsPerSecond() != SqlType.MICROS.unitsPerSecond());
    }

    private SqlType typeOver(Expr shape, List<SqlType> operands) {
        if (operands.contains(SqlType.PARAMETER)) {
            return SqlType.PARAMETER;
        }
        return operands.contains(SqlType.UNKNOWN) ? SqlType.UNKNOWN : binder.type(shape, operands);
    }

    private Expr standIn(Expr operand, NameScope scope, List<Typed> operands) {
        if (operand.isLambda()) {
            var inner = lambdaScopes.get(operand.node()).orElse(scope);
            return operand.withLambdaBody(column(typed(operand.lambdaBody(), inner), operands));
        }
        return column(typed(operand, scope), operands);
    }

    private static Expr column(Typed operand, List<Typed> operands) {
        operands.add(operand);
        return Expr.column(List.of("a" + (operands.size() - 1)));
    }

    private static Expr exact(Expr constant) {
        return constant.shape(TypeResolver::exact);
    }

    /// A constant stays, because a type may depend on its value. But dashboards send other numbers
    /// and times with each query, so those of one type are asked once.
    private static Expr constant(Expr constant) {
        if (constant.text().filter(text -> TIME.matcher(text).matches()).isPresent()) {
            return Expr.ofText("2000-01-01");
        }
        return constant.digits()
                .filter(digits -> digits.length() < 19)
                .map(digits -> Expr.ofInteger(sameWidth(Long.parseLong(digits))))
                .or(() ->
                        constant.decimal()
                                .map(each ->
                                        Expr.ofNumber(
                                                each.replaceAll(
                                                        "\\d(?=\\d*\\.)|(?<=\\.\\d{0,40})\\d",
                                                        "0"))))
                .orElseGet(() -> constant.shape(TypeResolver::constant));
    }

    /// An integer that the same types can hold. Small ones stay, as they may be a scale or an
    /// index.
    private static long sameWidth(long value) {
        if (Math.abs(value) <= SMALL_INTEGER_MAX) {
            return value;
        }
        long ones = -1L >>> Long.numberOfLeadingZeros(value < 0 ? ~value : value);
        return value < 0 ? ~ones : ones;
    }

    /// The type of a column of a set operation.
    Typed common(List<Typed> branches) {
        var first = branches.getFirst();
        var distinct = branches.stream().map(Typed::type).distinct().toList();
        boolean isSameRole = branches.stream().allMatch(each -> each.role() == first.role());
        return new Typed(
                distinct.size() == 1 ? first.type() : union(distinct),
                isSameRole ? first.role() : Role.OTHER,
                branches.stream().anyMatch(Typed::isWidened),
                false);
    }

    private SqlType union(List<SqlType> branches) {
        if (!branches.stream().allMatch(SqlType::isKnown)) {
            return branches.contains(SqlType.PARAMETER) ? SqlType.PARAMETER : SqlType.UNKNOWN;
        }
        String sql =
                branches.stream()
                        .map(type -> "SELECT CAST(NULL AS " + type.name() + ")")
                        .collect(Collectors.joining(" UNION ALL ", "(", ")"));
        return nth(described(binder.parse(sql).subquery(), NameScope.EMPTY), 1).type();
    }

    /// Asks DuckDB for the columns of a whole query, with stand-ins for its tables.
    ///
    /// @param scope around the query, whose columns it may use
    /// @return none if DuckDB refuses it
    List<Field> described(QueryNode query, NameScope scope) {
        var copy = query.copy();
        for (var table : RelationNode.tablesWithin(copy.node())) {
            columns.get(table.node()).ifPresent(fields -> table.become(standIn(fields.get())));
        }
        var found = binder.columns(copy);
        if (found.isEmpty() && scope.visibleRelations().findAny().isPresent()) {
            var around = product(scope.visibleRelations().toList());
            var from = RelationNode.product(around, RelationNode.subquery(copy, "__inner"));
            found = binder.columns(QueryNode.select(List.of(binder.parse("__inner.*")), from));
        }
        return found.stream()
                .map(column -> Field.named(column.name(), () -> Typed.plain(column.type())))
                .toList();
    }

    /// The columns that an item of a SELECT list has over a relation.
    List<Field> described(Expr item, NameScope.Relation relation) {
        return described(QueryNode.select(List.of(item), standIn(relation)), NameScope.EMPTY);
    }

    private RelationNode product(List<NameScope.Relation> relations) {
        var names = new HashSet<String>();
        return relations.stream()
                .filter(each ->
                        each.name().isEmpty() || names.add(TableReference.lower(each.name())))
                .map(this::standIn)
                .reduce(RelationNode::product)
                .orElseGet(RelationNode::none);
    }

    private RelationNode standIn(NameScope.Relation relation) {
        return RelationNode.subquery(standIn(relation.fields().get()), relation.name());
    }

    private QueryNode standIn(List<Field> fields) {
        return binder.standIn(
                fields.stream().map(field -> new Described(field.name(), field.type())).toList());
    }
}
