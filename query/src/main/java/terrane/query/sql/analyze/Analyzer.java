package terrane.query.sql.analyze;

import terrane.core.table.Column;
import terrane.core.table.TableName;
import terrane.query.plan.TableLookup;
import terrane.query.plan.TqlRelation;
import terrane.query.sql.analyze.NameScope.Relation;
import terrane.query.sql.analyze.NameScope.Sources;
import terrane.query.sql.analyze.Typed.Role;
import terrane.query.sql.narrow.OuterJoins;
import terrane.query.sql.range.RangeRewriter;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.TreeNotes;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Resolves the names of a query, and has a [Rewriter] turn each part into DuckDB's SQL, from the
/// inside out. So the operands of an expression always have the types with which they will run.
public final class Analyzer {
    private static final Set<String> REDUCTIONS = Set.of("list_reduce", "array_reduce", "reduce");

    private final Analysis analysis;
    private final TypeResolver types;
    private final SelectItems items;
    private final TableLookup tables;
    private final String schema;
    private final Rewriter rewriter;
    private final UsingJoins usingJoins;
    private boolean hasEnum;
    private boolean mayHaveLongIntervals;

    /// @param schema of tables without one in their name
    public Analyzer(Binder binder, TableLookup tables, String schema, Rewriter rewriter) {
        this.analysis = new Analysis(binder);
        this.types = analysis.types();
        this.items = new SelectItems(analysis);
        this.usingJoins = new UsingJoins(analysis, this::expression);
        this.tables = tables;
        this.schema = schema;
        this.rewriter = rewriter;
    }

    /// @param query has no views any more; it is changed
    /// @throws Binder.Interrupted if this thread is interrupted
    public Analysis analyze(QueryNode query, ZoneId zone) {
        var fields = query(query, NameScope.EMPTY, zone);
        if (hasEnum) {
            fields.get().stream()
                    .filter(field -> field.type().name().startsWith("ENUM"))
                    .forEach(field -> returnAsText(query, field, zone));
        }
        if (mayHaveLongIntervals) {
            returnWithDays(query, fields.get(), zone);
        }
        if (analysis.isChanged()) {
            query.become(query); // rules may have put one node in several places
        }
        TreeNotes.removeAll(query.node());
        return analysis;
    }

    /// A result would have the numbers of an ENUM's values, without their texts.
    private void returnAsText(QueryNode query, Field field, ZoneId zone) {
        var text = Expr.column(List.of(field.name())).cast("VARCHAR");
        var rows = RelationNode.subquery(query.copy(), "__rows");
        site(NameScope.EMPTY, zone).replace(query, QueryNode.replacing(field.name(), text, rows));
    }

    /// A query around it would rename the second of two columns with one name.
    private void returnWithDays(QueryNode query, List<Field> fields, ZoneId zone) {
        var names =
                fields.stream()
                        .filter(field -> field.type().equals(SqlType.INTERVAL))
                        .filter(Field::keepsName)
                        .map(Field::name)
                        .toList();
        if (names.isEmpty()
                || fields.stream()
                                .map(field -> TableReference.lower(field.name()))
                                .distinct()
                                .count()
                        < fields.size()) {
            return;
        }
        var outer = QueryNode.allOf(RelationNode.subquery(query.copy(), "__rows"));
        var replacements = outer.items().getFirst().node().putArray("replace_list");
        names.forEach(name ->
                replacements
                        .addObject()
                        .put("key", name)
                        .set("value", LongIntervals.withDays(name, analysis.binder()).unnamed()));
        site(NameScope.EMPTY, zone).replace(query, outer);
    }

    private Supplier<List<Field>> query(QueryNode query, NameScope outer, ZoneId outerZone) {
        var zone = query.zone().orElse(outerZone);
        var scope = outer;
        for (var table : query.commonTables()) {
            scope = scope.with(commonTable(table, scope, zone));
        }
        var fields =
                new Lazy<>(
                        switch (query.kind()) {
                            case SELECT_NODE -> select(query, scope, zone);
                            case SET_OPERATION_NODE -> setOperation(query, scope, zone);
                            case RECURSIVE_CTE_NODE -> recursion(query, scope, zone);
                        });
        types.noteColumns(query, fields);
        return fields;
    }

    private NameScope.CommonTable commonTable(
            QueryNode.CommonTable table, NameScope scope, ZoneId zone) {
        var fields = query(table.query(), scope, zone);
        return new NameScope.CommonTable(table, renamed(fields, table.columnNames()));
    }

    private static Supplier<List<Field>> renamed(Supplier<List<Field>> fields, List<String> names) {
        return new Lazy<>(() -> Field.renamed(fields.get(), names));
    }

    private Site site(NameScope scope, ZoneId zone) {
        return new Site(analysis, scope, zone, Optional.empty());
    }

    private Supplier<List<Field>> recursion(QueryNode query, NameScope scope, ZoneId zone) {
        var first = commonTable(query.recursion(), scope, zone);
        query(query.branches().getLast(), scope.with(first), zone);
        rewriter.setOperation(query, site(scope, zone));
        return first.fields();
    }

    private Supplier<List<Field>> setOperation(QueryNode query, NameScope scope, ZoneId zone) {
        query.branches().forEach(branch -> query(branch, scope, zone));
        var site = site(scope, zone);
        rewriter.setOperation(query, site);
        var fields = new Lazy<>(() -> items.ofSetOperation(query));
        var result = site.in(scope.inner(Sources.of(new Relation("", fields))));
        query.modifiers().forEach(modifier -> expression(modifier, result));
        return fields;
    }

    private Supplier<List<Field>> select(QueryNode select, NameScope outer, ZoneId zone) {
        UsingJoins.nameSubqueries(select.from());
        var scope = outer.inner(from(select.from(), outer, zone));
        var site = new Site(analysis, scope, zone, Optional.of(select));
        boolean hasSplitKeys = usingJoins.hasSplitKeys(scope.sources());
        var expansion = new ColumnsExpansion(analysis, scope.sources(), hasSplitKeys);
        expansion.expand(select);
        if (hasSplitKeys) {
            usingJoins.expandStars(select, scope.sources());
        }
        boolean hadAlteredStar = expansion.expandAlteredStars(select);
        if (OuterJoins.simplify(select, scope.sources().columnTests())) {
            analysis.noteChange();
        }
        HavingKeys.uncover(select, site);
        var fields = new ArrayList<Field>();
        var aliases = new ArrayList<Field>();
        for (var item : select.items()) { // an item sees the aliases before it
            var own = scope.withAliases(List.copyOf(aliases.reversed()));
            boolean isKey = item.alias().isEmpty() && usingJoins.replacement(item, own).isPresent();
            if (isKey) {
                item.nameAs(item.path().getFirst());
            }
            item(item, site.in(own), select.isRange());
            fields.add(items.field(item, own));
            mayHaveLongIntervals |= LongIntervals.mayBeIn(item);
            item.alias().filter(_ -> !isKey).ifPresent(_ -> aliases.add(fields.getLast()));
        }
        var named = site.in(scope.withAliases(aliases.reversed()));
        var modifiers =
                select.modifiers().stream().filter(each -> !isAlias(each, aliases)).toList();
        Stream.of(select.conditions(), select.groups(), modifiers)
                .flatMap(List::stream)
                .forEach(expression -> expression(expression, named));
        var having = named.in(named.scope().withHiding(ungrouped(select, aliases)));
        select.having().forEach(condition -> expression(condition, having));
        if (!select.isRange()) {
            HavingKeys.aggregate(select, site);
            analysis.noteSelect(select, named);
            return hadAlteredStar
                    ? () -> items.ofAlteredStar(select, scope)
                    : () -> items.ofSelect(select, fields, scope);
        }
        var before = fields.stream().map(Field::typed).toList();
        rewriter.range(select, named);
        return () -> items.ofRange(select, before, scope);
    }

    /// In ORDER BY an alias that stands alone hides a column.
    private static boolean isAlias(Expr modifier, List<Field> aliases) {
        var path = modifier.path();
        return path.size() == 1 && NameScope.find(aliases, path.getFirst()).isPresent();
    }

    /// In HAVING an alias hides a column, unless the SELECT groups by that column.
    private static List<Field> ungrouped(QueryNode select, List<Field> aliases) {
        var grouped =
                select.groups().stream()
                        .filter(group -> group.is(Kind.COLUMN_REF))
                        .map(group -> group.path().getLast())
                        .toList();
        return aliases.stream().filter(each -> grouped.stream().noneMatch(each::isCalled)).toList();
    }

    /// A column keeps the name that its expression had before the rules.
    private void item(Expr item, Site site, boolean isRange) {
        if (item.alias().isEmpty()
                && !isRange
                && !item.has(Kind.STAR)
                && analysis.binder().needsHeading(item)) {
            item.nameAs(analysis.binder().heading(item));
            analysis.noteChange();
        }
        boolean isNamed =
                item.alias().isPresent()
                        || item.is(Kind.CONSTANT)
                        || item.has(Kind.STAR)
                        || (item.is(Kind.COLUMN_REF) && site.isColumn(item));
        if (isNamed) {
            expression(item, site);
            return;
        }
        var original = Expr.of(item.node().deepCopy());
        int changeCount = analysis.changeCount();
        expression(item, site);
        if (isRange || analysis.changeCount() > changeCount) {
            RangeRewriter.makeReadable(original.node());
            item.nameAs(analysis.binder().heading(original));
        }
    }

    private void expression(Expr expression, Site site) {
        usingJoins
                .replacement(expression, site.scope())
                .ifPresent(key -> site.replace(expression, key));
        if (expression.is(Kind.STAR)) {
            usingJoins.checkStar(expression, site.scope().sources());
            expression.starReplacements().forEach(each -> expression(each, site));
            return;
        }
        if (expression.is(Kind.FUNCTION) && !expression.receiver().isEmpty()) {
            chainedCall(expression, site);
        }
        if (expression.hasNamedArgument()) {
            NamedArguments.inOrder(expression, analysis.binder().functions())
                    .ifPresent(call -> site.replace(expression, call));
        }
        hasEnum |= expression.is(Kind.CAST) && expression.typeName().equalsIgnoreCase("ENUM");
        if (expression.is(Kind.SUBQUERY)) {
            query(expression.subquery(), site.scope(), site.zone());
        }
        boolean isAggregate =
                analysis.binder().functions().aggregates().contains(expression.function());
        var inner = isAggregate ? site.in(site.scope().withHiding(List.of())) : site;
        var operands = expression.operands();
        operands.stream().filter(each -> !each.isLambda()).forEach(each -> expression(each, inner));
        operands.stream().filter(Expr::isLambda).forEach(each -> lambda(each, expression, site));
        rewriter.expression(expression, inner);
        if (isAggregate && !site.scope().hiding().isEmpty()) {
            var _ = types.typed(expression, inner.scope()); // later its operands would be hidden
        }
    }

    /// Writes `x.abs()` as `abs(x)`.
    private static void chainedCall(Expr call, Site site) {
        var receiver = Expr.column(call.receiver());
        if (site.isColumn(receiver)) {
            var whole = call.withCall(call.function(), List.of(receiver));
            call.node().path("arguments").forEach(whole.node().withArray("arguments")::add);
            site.replace(call, whole);
        }
    }

    /// Its parameters are an element of the call's list and its position; in a reduction, the value
    /// so far comes first.
    private void lambda(Expr lambda, Expr call, Site site) {
        var arguments = call.arguments();
        var values = new ArrayList<Expr>();
        if (call.function().equals("invoke")) {
            values.addAll(arguments.subList(1, arguments.size()));
        } else if (!arguments.isEmpty()) {
            values.add(Expr.call("list_extract", arguments.getFirst(), Expr.ofInteger(1)));
            if (REDUCTIONS.contains(call.function())) {
                values.addFirst(arguments.size() > 2 ? arguments.get(2) : values.getFirst());
            }
            values.add(Expr.ofInteger(1).cast("BIGINT"));
        }
        var names = lambda.lambdaParameters();
        var parameters = new ArrayList<Field>();
        for (var value : values.subList(0, Math.min(values.size(), names.size()))) {
            String name = names.get(parameters.size());
            parameters.add(Field.named(name, () -> types.typed(value, site.scope())));
        }
        var scope = site.scope().inner(Sources.NONE).withHiding(parameters);
        types.noteScope(lambda, scope);
        expression(lambda.lambdaBody(), site.in(scope));
    }

    /// @param outer what the relation itself may use: outer queries, and relations to its left
    private Sources from(RelationNode from, NameScope outer, ZoneId zone) {
        var site = site(outer, zone);
        Supplier<List<Field>> described = () -> types.described(QueryNode.allOf(from), outer);
        switch (from.kind()) {
            case EMPTY -> {
                return Sources.NONE;
            }
            case JOIN -> {
                return join(from, outer, zone);
            }
            case BASE_TABLE -> {
                var common = outer.commonTable(from.path()).map(NameScope.CommonTable::fields);
                var fields = common.orElseGet(() -> new Lazy<>(() -> table(from.path())));
                types.noteColumns(from, fields);
                return named(from, fields);
            }
            case SUBQUERY -> {
                return named(from, query(from.query(), outer, zone));
            }
            case EXPRESSION_LIST -> values(from.rows(), site);
            case TABLE_FUNCTION -> {
                from.function().arguments().forEach(argument -> expression(argument, site));
                rewriter.tableFunction(from, site);
            }
            case PIVOT -> {
                var source = site.in(outer.inner(from(from.pivotSource(), outer, zone)));
                from.pivotAggregates()
                        .forEach(aggregate -> expression(aggregate, source.inPivot()));
                from.pivotKeys().forEach(key -> pivotKey(key, source));
                unpivot(from.unpivoted(), source);
                rewriter.pivot(from, source);
            }
        }
        return named(from, described);
    }

    /// Its values go into one column, unless they are rows.
    private void unpivot(List<Expr> values, Site site) {
        values.forEach(value -> expression(value, site));
        if (values.stream()
                .noneMatch(each -> each.has(Kind.STAR) || each.function().equals("row"))) {
            rewriter.column(values, site);
        }
    }

    /// DuckDB compares the text of a key with the listed values, which are in the session's zone.
    private void pivotKey(Expr key, Site site) {
        expression(key, site);
        if (site.type(key).isTimestamp()) {
            site.replace(key, key.cast("VARCHAR"));
            rewriter.expression(key, site);
        }
    }

    private Sources named(RelationNode node, Supplier<List<Field>> fields) {
        return Sources.of(new Relation(node.name(), renamed(fields, node.columnNames())));
    }

    private void values(List<List<Expr>> rows, Site site) {
        rows.forEach(row -> row.forEach(value -> expression(value, site)));
        int width = rows.stream().mapToInt(List::size).min().orElse(0);
        for (int i = 0; i < width; i++) {
            int column = i;
            rewriter.column(rows.stream().map(row -> row.get(column)).toList(), site);
        }
    }

    private Sources join(RelationNode join, NameScope outer, ZoneId zone) {
        var left = from(join.left(), outer, zone);
        var right = from(join.right(), outer.inner(left), zone);
        var relations = Stream.concat(left.relations().stream(), right.relations().stream());
        var both = new Sources(relations.toList(), new Lazy<>(() -> both(left, right)));
        var site = site(outer.inner(both), zone);
        join.conditions().forEach(each -> expression(each, site));
        if (join.hasKeys()) {
            var fields = usingJoins.join(join, left, right, site);
            both = new Sources(both.relations(), () -> fields);
        }
        return join.isFilteringJoin() ? left : both;
    }

    private static List<Field> both(Sources left, Sources right) {
        return Stream.concat(left.all().get().stream(), right.all().get().stream()).toList();
    }

    private List<Field> table(List<String> path) {
        TableName name = TableReference.tableName(path, schema);
        if (InformationSchemaTable.isVirtual(name.schema())) {
            return InformationSchemaTable.of(name).stream()
                    .flatMap(table -> table.columns().stream())
                    .map(each ->
                            Field.named(each.name(), () -> Typed.plain(SqlType.of(each.type()))))
                    .toList();
        }
        return tables
                .tql(name)
                .map(TqlRelation::columns)
                .or(() -> tables.table(name).map(table -> table.schema().columns()))
                .orElse(List.of())
                .stream()
                .map(column -> Field.named(column.name(), () -> typed(column)))
                .toList();
    }

    private static Typed typed(Column column) {
        var role =
                switch (column.semantic()) {
                    case TIMESTAMP -> Role.TIME_INDEX;
                    case TAG -> Role.TAG;
                    case FIELD -> Role.OTHER;
                };
        boolean hasWordIndex = column.attributes().containsKey(Column.FULLTEXT);
        return new Typed(SqlType.of(column.type()), role, false, hasWordIndex);
    }
}
