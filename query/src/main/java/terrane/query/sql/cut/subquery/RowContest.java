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
/// @param entry conditions of the SELECT, which the rivals must meet too
record RowContest(
        FlatRelation own,
        FlatRelation rivals,
        List<Expr> keys,
        Expr value,
        boolean isWonByGreatest,
        List<Expr> entry) {
    /// For each strict inequality, whether its left operand is the greater one.
    private static final Map<String, Boolean> INEQUALITIES =
            Map.of("COMPARE_GREATERTHAN", true, "COMPARE_LESSTHAN", false);

    /// @param select reads the first mention
    /// @param conditions of the pairs; a name there is of the rivals if they have it
    /// @return empty unless they have this form, and both mentions have the same rows
    static Optional<RowContest> of(
            QueryNode select,
            FlatRelation own,
            FlatRelation rivals,
            List<Expr> conditions,
            FunctionKinds functions) {
        var keys = new ArrayList<Expr>();
        var values = new ArrayList<Expr>();
        boolean isWonByGreatest = false;
        var ofRivals = new ArrayList<>(resolved(rivals));
        for (var condition : conditions) {
            var alone = within(rivals, condition);
            var side = ownSide(condition, own, rivals);
            var isLeftGreater = INEQUALITIES.get(condition.node().path("type").asString(""));
            if (!Trees.isStable(condition, functions) || condition.has(Expr.Kind.LAMBDA)) {
                return Optional.empty();
            } else if (alone.isPresent()) {
                alone.filter(each -> !Trees.isTrue(each)).ifPresent(ofRivals::add);
            } else if (side.isPresent() && condition.isForm("COMPARE_EQUAL")) {
                keys.add(Trees.copy(side.get()));
            } else if (side.isPresent() && isLeftGreater != null) {
                values.add(Trees.copy(side.get()));
                isWonByGreatest = isLeftGreater != side.get().isAt(condition.operands().getFirst());
            } else {
                return Optional.empty();
            }
        }
        var entry = entry(select, own, ofRivals);
        return values.size() == 1 && own.isClosed() && rivals.isClosed() && entry.isPresent()
                ? Optional.of(
                        new RowContest(
                                own, rivals, keys, values.getFirst(), isWonByGreatest, entry.get()))
                : Optional.empty();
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

    /// The keys and the value, unless they are the time.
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

    /// The keys and the value.
    Stream<Expr> compared() {
        return Stream.concat(keys.stream(), Stream.of(value));
    }

    private static boolean isTime(FlatRelation relation, Expr written) {
        return relation.storedAt(written)
                .equals(Optional.of(relation.scan().table().schema().timeIndex()));
    }
}
