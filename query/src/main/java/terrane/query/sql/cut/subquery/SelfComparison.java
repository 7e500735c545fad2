package terrane.query.sql.cut.subquery;

import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Conditions that pair each row of a table with its *rivals*: the rows of another mention of that
/// table with equal keys and a greater value, or a less one. The expressions are over the first
/// mention, as they are written.
///
/// @param order the value, and perhaps the time for equal values
/// @param entry conditions of the SELECT, which the rivals must meet too
record SelfComparison(
        FlatRelation own,
        FlatRelation rivals,
        List<Expr> keys,
        List<Order> order,
        List<Expr> entry) {
    record Order(Expr value, boolean isWonByGreatest) {}

    /// For each strict inequality, whether its left operand is the greater one.
    private static final Map<String, Boolean> INEQUALITIES =
            Map.of("COMPARE_GREATERTHAN", true, "COMPARE_LESSTHAN", false);

    /// @param select reads the first mention
    /// @param conditions of the pairs; a name there is of the rivals if they have it
    /// @return empty unless they have this form, and both mentions have the same rows
    static Optional<SelfComparison> of(
            QueryNode select,
            FlatRelation own,
            FlatRelation rivals,
            List<Expr> conditions,
            FunctionKinds functions) {
        var keys = new ArrayList<Expr>();
        var orders = new ArrayList<List<Order>>();
        var ofRivals = new ArrayList<>(resolved(rivals));
        for (var condition : conditions) {
            if (!Trees.isStable(condition, functions) || condition.has(Expr.Kind.LAMBDA)) {
                return Optional.empty();
            }
            var alone = within(rivals, condition);
            var key = key(condition, own, rivals);
            if (alone.isPresent()) {
                alone.filter(each -> !Trees.isTrue(each)).ifPresent(ofRivals::add);
            } else if (key.isPresent()) {
                keys.add(key.get());
            } else {
                orders.add(
                        order(condition, own, rivals)
                                .map(List::of)
                                .orElseGet(() -> withTies(condition, own, rivals)));
            }
        }
        return entry(select, own, ofRivals)
                .filter(_ -> orders.size() == 1 && !orders.getFirst().isEmpty())
                .filter(_ -> own.isClosed() && rivals.isClosed())
                .map(entry -> new SelfComparison(own, rivals, keys, orders.getFirst(), entry));
    }

    private static Optional<Expr> key(Expr condition, FlatRelation own, FlatRelation rivals) {
        return ownSide(condition, own, rivals)
                .filter(_ -> condition.isForm("COMPARE_EQUAL"))
                .map(Trees::copy);
    }

    private static Optional<Order> order(Expr condition, FlatRelation own, FlatRelation rivals) {
        var isLeftGreater = INEQUALITIES.get(condition.node().path("type").asString(""));
        if (isLeftGreater == null) {
            return Optional.empty();
        }
        var left = condition.operands().getFirst();
        return ownSide(condition, own, rivals)
                .map(side -> new Order(Trees.copy(side), isLeftGreater != side.isAt(left)));
    }

    /// Of `b.v > a.v OR (b.v = a.v AND b.ts > a.ts)`. Another value than the time may be null.
    ///
    /// @return none for any other condition
    private static List<Order> withTies(Expr condition, FlatRelation own, FlatRelation rivals) {
        if (!condition.isForm("CONJUNCTION_OR") || condition.operands().size() != 2) {
            return List.of();
        }
        var tie = Trees.conjuncts(condition.operands().getLast()).toList();
        var first =
                order(condition.operands().getFirst(), own, rivals)
                        .filter(each ->
                                key(tie.getFirst(), own, rivals).equals(Optional.of(each.value())));
        var second = order(tie.getLast(), own, rivals).filter(each -> isTime(own, each.value()));
        return tie.size() == 2 && first.isPresent() && second.isPresent()
                ? List.of(first.get(), second.get())
                : List.of();
    }

    /// @param ofRivals resolved
    /// @return empty unless the first mention has just the rows of the rivals with these
    private static Optional<List<Expr>> entry(
            QueryNode select, FlatRelation own, Collection<Expr> ofRivals) {
        var shared =
                Trees.conjuncts(select).stream()
                        .filter(each -> within(own, each).filter(ofRivals::contains).isPresent())
                        .toList();
        var ofOwn =
                Stream.concat(
                                resolved(own).stream(),
                                shared.stream().flatMap(each -> within(own, each).stream()))
                        .toList();
        return Optional.of(shared)
                .filter(_ -> ofOwn.containsAll(ofRivals) && ofRivals.containsAll(ofOwn));
    }

    private static List<Expr> resolved(FlatRelation relation) {
        return relation.conditions().stream().map(FlatRelation.Condition::resolved).toList();
    }

    /// Resolves an expression that has only names of a relation.
    private static Optional<Expr> within(FlatRelation relation, Expr written) {
        return relation.resolveColumns(written).filter(each -> !relation.hasForeignName(each));
    }

    /// The operand over the first mention, if the other one is the same over the rivals.
    private static Optional<Expr> ownSide(Expr condition, FlatRelation own, FlatRelation rivals) {
        if (!condition.is(Expr.Kind.COMPARISON)) {
            return Optional.empty();
        }
        var operands = condition.operands();
        return Stream.of(operands, operands.reversed())
                .filter(sides ->
                        rivals.resolveColumns(sides.getFirst())
                                .equals(Optional.of(Trees.copy(sides.getFirst()))))
                .filter(sides ->
                        within(own, sides.getFirst())
                                .filter(each ->
                                        within(rivals, sides.getLast()).equals(Optional.of(each)))
                                .isPresent())
                .map(List::getFirst)
                .findFirst();
    }

    /// The keys and values, but for the time.
    Stream<Expr> nullable() {
        return compared().filter(each -> !isTime(own, each));
    }

    /// Whether an expression has a value in each rival that a row has.
    boolean isPresentInRivals(Expr written) {
        var resolved =
                within(rivals, written)
                        .filter(_ -> Trees.isName(written) && written.path().size() == 2);
        return resolved.isPresent()
                && (isTime(rivals, written)
                        || compared().anyMatch(each -> within(own, each).equals(resolved)));
    }

    /// The keys, and then the values of the order.
    Stream<Expr> compared() {
        return Stream.concat(keys.stream(), order.stream().map(Order::value));
    }

    private static boolean isTime(FlatRelation relation, Expr written) {
        return relation.storedAt(written)
                .equals(Optional.of(relation.scan().table().schema().timeIndex()));
    }
}
