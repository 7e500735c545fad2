package terrane.query.sql.rest;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.execute.rest.Step;
import terrane.query.execute.rest.Term;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Translates the clauses of one SELECT into steps behind those of its relation.
final class SelectSteps {
    private static final Set<String> MODIFIER_FIELDS = Set.of("type", "orders", "limit", "offset");
    private static final Set<String> MODIFIERS =
            Set.of("DISTINCT_MODIFIER", "ORDER_MODIFIER", "LIMIT_MODIFIER");

    private final QueryNode select;
    private final Relation from;
    private final Binder binder;
    private final TermReader rows;
    private final AggregateTerms aggregates;

    /// For HAVING and ORDER BY, where aliases are known.
    private final TermReader results;

    private final List<Item> items = new ArrayList<>();

    private record Item(String name, boolean isAlias, Term term) {}

    private SelectSteps(QueryNode select, Relation from, Binder binder) {
        this.select = select;
        this.from = from;
        this.binder = binder;
        rows = new TermReader(binder, this::column, _ -> Optional.empty());
        aggregates = new AggregateTerms(rows, from.names().size());
        results = new TermReader(binder, this::columnOrAlias, aggregates::of);
    }

    static Relation of(QueryNode select, Relation from, Binder binder) {
        return new SelectSteps(select, from, binder).translate();
    }

    private Relation translate() {
        for (var modifier : select.node().path("modifiers")) {
            unless(
                    MODIFIERS.contains(modifier.path("type").asString(""))
                            && MODIFIER_FIELDS.containsAll(modifier.propertyNames()),
                    "it has a special DISTINCT, ORDER BY or LIMIT");
        }
        readItems();
        var steps = new ArrayList<>(from.steps());
        select.conditions().forEach(each -> filter(rows.read(each), steps));
        var having = select.having().stream().map(results::read).toList();
        var order = order();
        UnaryOperator<Term> computed = term -> term;
        var keys = select.isGroupedByAll() ? allKeys() : keys();
        if (!keys.isEmpty() || !aggregates.all().isEmpty()) {
            steps.add(new Step.Group(keys, aggregates.all()));
            computed = term -> aggregates.overGroups(term, keys);
            having.stream().map(computed).forEach(each -> filter(each, steps));
        } else {
            unless(having.isEmpty() && !select.isGroupedByAll(), "it has groups without values");
        }
        addResult(computed, order, steps);
        return new Relation(
                steps,
                items.stream().map(Item::name).toList(),
                items.stream().map(item -> item.term().type()).toList());
    }

    private static void filter(Term condition, List<Step> steps) {
        if (!condition.equals(RestTerms.TRUE)) {
            steps.add(new Step.Filter(RestTerms.condition(condition)));
        }
    }

    private void readItems() {
        var reader = new TermReader(binder, this::column, aggregates::of);
        for (var item : select.items()) {
            if (item.is(Expr.Kind.STAR)) {
                readStar(item);
                continue;
            }
            var term = reader.read(item);
            unless(!RestTerms.isNull(term), "a column has no type");
            String name =
                    item.alias()
                            .orElseGet(() ->
                                    item.is(Expr.Kind.COLUMN_REF)
                                            ? from.names().get(column(item).place())
                                            : binder.heading(item));
            items.add(new Item(name, item.alias().isPresent(), term));
        }
    }

    private void readStar(Expr star) {
        unless(
                star.isPlainStar()
                        && !star.isColumnsStar()
                        && star.alias().isEmpty()
                        && star.starExclusions().isEmpty()
                        && (star.starRelation().isEmpty() || isFrom(star.starRelation())),
                "it has a special star");
        for (int place = 0; place < from.names().size(); place++) {
            items.add(new Item(from.names().get(place), false, from.column(place)));
        }
    }

    private boolean isFrom(String name) {
        return Relation.isSameName(select.from().name(), name);
    }

    private Optional<Term.Column> findColumn(Expr name) {
        var path = name.path();
        return path.size() == 1 || (path.size() == 2 && isFrom(path.getFirst()))
                ? from.column(path.getLast())
                : Optional.empty();
    }

    private Term.Column column(Expr name) {
        return findColumn(name).orElseThrow(() -> unknown(name));
    }

    private static OtherQueryException unknown(Expr name) {
        return new OtherQueryException("it has the name " + name.path());
    }

    private Optional<Term> findAlias(Expr name) {
        var path = name.path();
        return items.stream()
                .filter(item -> item.isAlias() && path.size() == 1)
                .filter(item -> Relation.isSameName(item.name(), path.getFirst()))
                .map(Item::term)
                .findFirst();
    }

    /// A name of both is left to DuckDB, whose choice depends on the clause and the groups.
    private Term columnOrAlias(Expr name) {
        var column = findColumn(name);
        var alias = findAlias(name);
        unless(column.isEmpty() || alias.isEmpty() || alias.equals(column), "a name is ambiguous");
        return alias.or(() -> column).orElseThrow(() -> unknown(name));
    }

    /// The item that a constant in GROUP BY or ORDER BY stands for.
    private Term itemAt(Expr position) {
        int number = count(position);
        unless(number >= 1 && number <= items.size(), "a position is out of range");
        return items.get(number - 1).term();
    }

    private static int count(Expr constant) {
        return constant.digits()
                .filter(digits -> digits.matches("\\d{1,9}"))
                .map(Integer::parseInt)
                .orElseThrow(() -> new OtherQueryException("a number is no small constant"));
    }

    private List<Term> keys() {
        var groups = select.groups();
        var sets = select.node().path("group_sets");
        unless(
                groups.isEmpty()
                        ? sets.isEmpty()
                        : sets.size() == 1 && sets.path(0).size() == groups.size(),
                "it has grouping sets");
        var keys = groups.stream().map(this::key).toList();
        unless(keys.stream().noneMatch(aggregates::hasAggregate), "a key has an aggregate");
        return keys;
    }

    private Term key(Expr key) {
        if (key.is(Expr.Kind.CONSTANT)) {
            return itemAt(key);
        }
        return key.is(Expr.Kind.COLUMN_REF) && findColumn(key).isEmpty()
                ? columnOrAlias(key)
                : rows.read(key);
    }

    private List<Term> allKeys() {
        var keys =
                items.stream()
                        .map(Item::term)
                        .filter(term -> !aggregates.hasAggregate(term))
                        .toList();
        unless(
                select.having().isEmpty() && keys.stream().allMatch(Term::readsColumn),
                "GROUP BY ALL has constants or HAVING");
        return keys;
    }

    private List<Step.SortKey> order() {
        return Trees.modifier(select, "ORDER_MODIFIER").stream()
                .flatMap(modifier -> modifier.path("orders").valueStream())
                .map(order ->
                        new Step.SortKey(
                                sortKey(Expr.of(order.path("expression"))),
                                Trees.isDescending(order),
                                Trees.hasNullsFirst(order)))
                .toList();
    }

    private Term sortKey(Expr key) {
        return key.is(Expr.Kind.CONSTANT)
                ? itemAt(key)
                : findAlias(key).orElseGet(() -> results.read(key));
    }

    /// Adds the steps that follow the groups.
    ///
    /// @param computed gives a term over the rows of the last step
    private void addResult(
            UnaryOperator<Term> computed, List<Step.SortKey> order, List<Step> steps) {
        var terms = new ArrayList<>(items.stream().map(Item::term).toList());
        order.stream()
                .map(Step.SortKey::term)
                .filter(term -> !terms.contains(term))
                .forEach(terms::add);
        steps.add(new Step.Project(terms.stream().map(computed).toList()));
        List<Term> columns =
                IntStream.range(0, terms.size())
                        .<Term>mapToObj(place -> new Term.Column(place, terms.get(place).type()))
                        .toList();
        if (Trees.modifier(select, "DISTINCT_MODIFIER").isPresent()) {
            unless(terms.size() == items.size(), "DISTINCT is sorted by other values");
            steps.add(new Step.Group(columns, List.of()));
        }
        var limit = Trees.modifier(select, "LIMIT_MODIFIER");
        if (!order.isEmpty() || limit.isPresent()) {
            var keys =
                    order.stream()
                            .map(key ->
                                    new Step.SortKey(
                                            columns.get(terms.indexOf(key.term())),
                                            key.isDescending(),
                                            key.hasNullsFirst()))
                            .toList();
            steps.add(
                    new Step.Sort(
                            keys,
                            count(limit, "offset", 0),
                            count(limit, "limit", Integer.MAX_VALUE)));
        }
        if (terms.size() > items.size()) {
            steps.add(new Step.Project(columns.subList(0, items.size())));
        }
    }

    private static int count(Optional<JsonNode> limit, String field, int otherwise) {
        return limit.filter(each -> each.has(field))
                .map(each -> count(Expr.of(each.path(field))))
                .orElse(otherwise);
    }
}
