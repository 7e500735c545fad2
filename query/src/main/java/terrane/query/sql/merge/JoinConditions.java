package terrane.query.sql.merge;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.MergeJoin;
import terrane.query.plan.MergeJoin.Match;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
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

    /// Types whose values are equal only if their bytes are.
    private static final Pattern KEY_TYPE =
            Pattern.compile("VARCHAR|BLOB|DATE|U?(?:TINYINT|SMALLINT|INTEGER|BIGINT)|TIMESTAMP.*");

    /// DuckDB compares two types of one list in the later one.
    private static final List<List<String>> WIDENINGS =
            List.of(
                    List.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT"),
                    List.of("TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP", "TIMESTAMP_NS"));

    private final JoinSide left;
    private final JoinSide right;
    private final List<MergeJoin.Key> keys = new ArrayList<>();
    private final List<Expr> taken = new ArrayList<>();
    private final List<Expr> ofJoin;
    private Optional<MergeJoin.Key> time = Optional.empty();
    private Match match = Match.EQUAL;

    /// @param written empty for a column of USING
    private record Pair(Expr left, Expr right, Match match, Optional<Expr> written) {
        boolean matchesNull() {
            return written.filter(each -> each.isForm("COMPARE_NOT_DISTINCT_FROM")).isPresent();
        }
    }

    /// Adds the keys and the time to both sides.
    ///
    /// @throws terrane.query.plan.OtherQueryException if a merge cannot test what it would have to
    JoinConditions(QueryNode select, RelationNode join, JoinSide left, JoinSide right) {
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
        var pairs =
                Stream.concat(
                                ofUsing(join),
                                Stream.concat(
                                                ofJoin.stream(),
                                                takesWhere
                                                        ? Trees.conjuncts(select).stream()
                                                        : Stream.empty())
                                        .flatMap(condition -> pair(condition).stream()))
                        .toList();
        unless(!pairs.isEmpty(), "it compares nothing of both sides");
        var leftTypes = left.types(pairs.stream().map(Pair::left).toList());
        var rightTypes = right.types(pairs.stream().map(Pair::right).toList());
        for (int i = 0; i < pairs.size(); i++) {
            var pair = pairs.get(i);
            boolean isTaken = take(pair, leftTypes.get(i), rightTypes.get(i), join.isAsOf());
            unless(isTaken || pair.written().isPresent(), "a merge cannot compare a key");
            pair.written().filter(_ -> isTaken).ifPresent(taken::add);
        }
        unless(time.isPresent(), "it compares no times");
        unless(isInner || others().isEmpty(), "a partner must meet a further condition");
    }

    private static boolean isInner(RelationNode join) {
        return JoinTree.plainType(join).equals("INNER") && !join.isAsOf();
    }

    private Stream<Pair> ofUsing(RelationNode join) {
        int equalCount = JoinTree.equalColumns(join).size();
        var pairs = new ArrayList<Pair>();
        for (String name : join.usingColumns()) {
            var column = Expr.column(List.of(name));
            unless(left.computes(column) && right.computes(column), "a key is not in both sides");
            var own = pairs.size() < equalCount ? Match.EQUAL : Match.AT_OR_BEFORE;
            pairs.add(new Pair(column, column, own, Optional.empty()));
        }
        return pairs.stream();
    }

    private Optional<Pair> pair(Expr condition) {
        var written = MATCHES.get(condition.node().path("type").asString(""));
        if (written == null) {
            return Optional.empty();
        }
        var first = Expr.of(condition.node().path("left"));
        var second = Expr.of(condition.node().path("right"));
        if (left.computes(first) && right.computes(second)) {
            return Optional.of(new Pair(first, second, written, Optional.of(condition)));
        }
        return Optional.of(new Pair(second, first, written.flipped(), Optional.of(condition)))
                .filter(_ -> left.computes(second) && right.computes(first));
    }

    private boolean take(Pair pair, String leftType, String rightType, boolean isAsOf) {
        String type = commonType(leftType, rightType).orElse(null);
        if (type == null) {
            return false;
        }
        boolean isEqual = pair.match() == Match.EQUAL;
        boolean isTime =
                time.isEmpty()
                        && type.startsWith("TIMESTAMP")
                        && isEqual != isAsOf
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

    private static Optional<String> commonType(String left, String right) {
        if (left.equals(right)) {
            return Optional.of(left).filter(type -> KEY_TYPE.matcher(type).matches());
        }
        return WIDENINGS.stream()
                .filter(types -> types.contains(left) && types.contains(right))
                .map(types -> types.get(Math.max(types.indexOf(left), types.indexOf(right))))
                .findFirst();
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

    /// Those of ON that the merge does not test.
    List<Expr> others() {
        return ofJoin.stream().filter(each -> taken.stream().noneMatch(each::isAt)).toList();
    }

    /// Removes those that the merge tests from the statement.
    void remove() {
        taken.forEach(condition -> condition.become(Expr.ofText("t").cast("BOOLEAN")));
    }
}
