package terrane.query.sql.merge;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.MergeJoin;
import terrane.query.plan.MergeJoin.Match;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Divides the conditions of a join into equal keys, a comparison of times, and the others.
final class JoinConditions {
    /// By the form of `left … right`.
    private static final Map<String, Match> MATCHES =
            Map.of(
                    "COMPARE_EQUAL", Match.EQUAL,
                    "COMPARE_NOT_DISTINCT_FROM", Match.EQUAL,
                    "COMPARE_GREATERTHANOREQUALTO", Match.AT_OR_BEFORE,
                    "COMPARE_GREATERTHAN", Match.BEFORE,
                    "COMPARE_LESSTHANOREQUALTO", Match.AT_OR_AFTER,
                    "COMPARE_LESSTHAN", Match.AFTER);

    private final RangeConditions ranges;
    private final JoinSide left;
    private final JoinSide right;
    private final List<MergeJoin.Key> keys = new ArrayList<>();
    private final List<Expr> taken = new ArrayList<>();
    private final List<Expr> ofJoin;
    private Optional<MergeJoin.Key> time = Optional.empty();
    private Match match = Match.EQUAL;
    private Optional<MergeJoin.Range> range = Optional.empty();

    /// Those that DuckDB compares as times, without rounding.
    private final List<ComparedPair> ofTimes = new ArrayList<>();

    /// Adds the keys and the time to both sides.
    ///
    /// @throws terrane.query.plan.OtherQueryException if a merge cannot test what it would have to
    JoinConditions(
            QueryNode select, RelationNode join, JoinSide left, JoinSide right, Binder binder) {
        this.ranges = new RangeConditions(left, right, binder);
        this.left = left;
        this.right = right;
        this.ofJoin = join.conditions().stream().flatMap(Trees::conjuncts).toList();
        boolean isInner = isInner(join);
        boolean takesWhere =
                !join.hasKeys()
                        && !select.node().has("sample") // which is drawn before WHERE
                        && select.from()
                                .withParts()
                                .filter(part -> part.withParts().anyMatch(join::isAt))
                                .allMatch(JoinConditions::isInner);
        var written =
                Stream.concat(
                                ofJoin.stream(),
                                takesWhere ? Trees.conjuncts(select).stream() : Stream.empty())
                        .toList();
        var pairs = Stream.concat(ofUsing(join), written.stream().flatMap(this::pairs)).toList();
        takeAll(pairs, join.isAsOf());
        if (time.isEmpty() && !join.isAsOf()) {
            unless(pairs.stream().noneMatch(this::isOtherKey), "DuckDB has a further key");
            ranges.ofBounds(ofTimes).ifPresent(this::take);
        }
        if (time.isEmpty() && isInner) {
            ranges.covering(written).ifPresent(this::take);
        }
        unless(time.isPresent(), "it compares no times");
        unless(isInner || others().isEmpty(), "a partner must meet a further condition");
    }

    /// Takes the keys, and the time if it is equal or that of ASOF.
    private void takeAll(List<ComparedPair> pairs, boolean isAsOf) {
        if (pairs.isEmpty()) {
            return;
        }
        var leftTypes = left.types(pairs.stream().map(ComparedPair::left).toList());
        var rightTypes = right.types(pairs.stream().map(ComparedPair::right).toList());
        for (int i = 0; i < pairs.size(); i++) {
            var pair = pairs.get(i);
            if (ComparedPair.commonType(leftTypes.get(i), rightTypes.get(i))
                    .filter(type -> type.startsWith("TIMESTAMP"))
                    .isPresent()) {
                ofTimes.add(pair);
                var shifted =
                        Optional.of(pair)
                                .filter(_ -> !isAsOf && time.isEmpty())
                                .flatMap(ranges::ofEquality);
                if (shifted.isPresent()) {
                    take(shifted.get());
                    continue;
                }
            }
            boolean isTaken = take(pair, leftTypes.get(i), rightTypes.get(i), isAsOf);
            unless(isTaken || pair.written().isPresent(), "a merge cannot compare a key");
            pair.written().filter(_ -> isTaken).ifPresent(taken::add);
        }
    }

    /// Without it, a long range could have far more rows than the result.
    private boolean isOtherKey(ComparedPair pair) {
        return pair.match() == Match.EQUAL
                && pair.written().filter(each -> taken.stream().noneMatch(each::isAt)).isPresent();
    }

    private void take(RangeConditions.Found found) {
        time = Optional.of(found.time());
        range = Optional.of(found.range());
        taken.addAll(found.tested());
    }

    private static boolean isInner(RelationNode join) {
        return JoinTree.plainType(join).equals("INNER") && !join.isAsOf();
    }

    private Stream<ComparedPair> ofUsing(RelationNode join) {
        int equalCount = JoinTree.equalColumns(join).size();
        var pairs = new ArrayList<ComparedPair>();
        for (String name : join.usingColumns()) {
            var column = Expr.column(List.of(name));
            unless(left.computes(column) && right.computes(column), "a key is not in both sides");
            var own = pairs.size() < equalCount ? Match.EQUAL : Match.AT_OR_BEFORE;
            pairs.add(new ComparedPair(column, column, own, Optional.empty()));
        }
        return pairs.stream();
    }

    private Stream<ComparedPair> pairs(Expr condition) {
        if (condition.isForm("COMPARE_BETWEEN")) {
            return Stream.concat(
                    pair(condition, "input", "lower", Match.AT_OR_BEFORE).stream(),
                    pair(condition, "input", "upper", Match.AT_OR_AFTER).stream());
        }
        return Stream.ofNullable(MATCHES.get(condition.node().path("type").asString("")))
                .flatMap(written -> pair(condition, "left", "right", written).stream());
    }

    private Optional<ComparedPair> pair(
            Expr condition, String firstField, String secondField, Match written) {
        var first = Expr.of(condition.node().path(firstField));
        var second = Expr.of(condition.node().path(secondField));
        if (left.computes(first) && right.computes(second)) {
            return Optional.of(new ComparedPair(first, second, written, Optional.of(condition)));
        }
        return Optional.of(
                        new ComparedPair(second, first, written.flipped(), Optional.of(condition)))
                .filter(_ -> left.computes(second) && right.computes(first));
    }

    private boolean take(ComparedPair pair, String leftType, String rightType, boolean isAsOf) {
        String type = ComparedPair.commonType(leftType, rightType).orElse(null);
        if (type == null) {
            return false;
        }
        boolean isEqual = pair.match() == Match.EQUAL;
        boolean isTime =
                time.isEmpty()
                        && type.startsWith("TIMESTAMP")
                        && isEqual != isAsOf
                        && !pair.isHalf()
                        && !pair.matchesNull();
        if (!isTime && !isEqual) {
            return false;
        }
        var key =
                new MergeJoin.Key(
                        left.add(leftType.equals(type) ? pair.left() : pair.left().cast(type)),
                        right.add(rightType.equals(type) ? pair.right() : pair.right().cast(type)),
                        pair.matchesNull());
        if (isTime) {
            time = Optional.of(key);
            match = pair.match();
        } else {
            keys.add(key);
        }
        return true;
    }

    List<MergeJoin.Key> keys() {
        return keys;
    }

    MergeJoin.Key time() {
        return time.orElseThrow();
    }

    Match match() {
        return match;
    }

    MergeJoin.Range range() {
        return range.orElseGet(() -> MergeJoin.Range.at(time().left()));
    }

    /// Those of ON that the merge does not test.
    List<Expr> others() {
        return ofJoin.stream()
                .filter(each -> !Trees.isTrue(each) && taken.stream().noneMatch(each::isAt))
                .toList();
    }

    /// Removes those that the merge tests from the statement.
    void remove() {
        taken.forEach(condition -> condition.become(Expr.ofText("t").cast("BOOLEAN")));
    }
}
