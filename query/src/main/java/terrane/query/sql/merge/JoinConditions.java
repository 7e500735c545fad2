package terrane.query.sql.merge;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.MergeJoin;
import terrane.query.plan.MergeJoin.Match;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.band.ExactShift;
import terrane.query.sql.band.TimeBand;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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

    /// Their nanoseconds fit into 64 bits.
    private static final double BAND_SECONDS_MAX = 1e9;

    private final Binder binder;
    private final JoinSide left;
    private final JoinSide right;
    private final List<MergeJoin.Key> keys = new ArrayList<>();
    private final List<Expr> taken = new ArrayList<>();
    private final List<Expr> ofJoin;
    private Optional<MergeJoin.Key> time = Optional.empty();
    private Match match = Match.EQUAL;
    private MergeJoin.Distance distance = MergeJoin.Distance.NONE;

    /// Those that DuckDB compares as times, without rounding.
    private final List<Pair> ofTimes = new ArrayList<>();

    /// `match` holds between the right column, and the left one with so many seconds more.
    private record Bound(Expr left, Expr right, Match match, BigDecimal seconds) {}

    /// @param written empty for a column of USING
    private record Pair(Expr left, Expr right, Match match, Optional<Expr> written) {
        boolean isOf(Expr condition) {
            return written.filter(condition::isAt).isPresent();
        }

        boolean matchesNull() {
            return written.filter(each -> each.isForm("COMPARE_NOT_DISTINCT_FROM")).isPresent();
        }
    }

    /// Adds the keys and the time to both sides.
    ///
    /// @throws terrane.query.plan.OtherQueryException if a merge cannot test what it would have to
    JoinConditions(
            QueryNode select, RelationNode join, JoinSide left, JoinSide right, Binder binder) {
        this.binder = binder;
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
            takeBounds(pairs);
        }
        if (time.isEmpty() && isInner) {
            coverBand(written);
        }
        unless(time.isPresent(), "it compares no times");
        unless(isInner || others().isEmpty(), "a partner must meet a further condition");
    }

    /// Takes the keys, and the time if it is equal or that of ASOF.
    private void takeAll(List<Pair> pairs, boolean isAsOf) {
        if (pairs.isEmpty()) {
            return;
        }
        var leftTypes = left.types(pairs.stream().map(Pair::left).toList());
        var rightTypes = right.types(pairs.stream().map(Pair::right).toList());
        for (int i = 0; i < pairs.size(); i++) {
            var pair = pairs.get(i);
            var type = commonType(leftTypes.get(i), rightTypes.get(i));
            type.filter(each -> each.startsWith("TIMESTAMP")).ifPresent(_ -> ofTimes.add(pair));
            boolean isTaken =
                    (!isAsOf && time.isEmpty() && takeShiftedEquality(pair))
                            || take(pair, leftTypes.get(i), rightTypes.get(i), isAsOf);
            unless(isTaken || pair.written().isPresent(), "a merge cannot compare a key");
            pair.written().filter(_ -> isTaken).ifPresent(taken::add);
        }
    }

    /// The merge adds the interval itself, so that no side passes through DuckDB for it.
    private boolean takeShiftedEquality(Pair pair) {
        return pair.match() == Match.EQUAL
                && !pair.matchesNull()
                && bound(pair)
                        .filter(bound -> bound.seconds().signum() != 0)
                        .filter(bound -> takeDistance(List.of(bound)))
                        .isPresent();
    }

    /// Takes the inequalities of two columns, if they bound their distance on both sides.
    private void takeBounds(List<Pair> pairs) {
        var byColumns = new LinkedHashMap<List<Optional<Expr>>, List<Pair>>();
        for (var pair : pairs) {
            bound(pair)
                    .filter(bound -> bound.match() != Match.EQUAL)
                    .map(bound ->
                            List.of(
                                    left.columns().qualify(bound.left()),
                                    right.columns().qualify(bound.right())))
                    .ifPresent(key ->
                            byColumns.computeIfAbsent(key, _ -> new ArrayList<>()).add(pair));
        }
        for (var some : byColumns.values()) {
            if (takeDistance(some.stream().flatMap(pair -> bound(pair).stream()).toList())) {
                // A BETWEEN stays unless both of its halves are tested.
                some.stream()
                        .flatMap(pair -> pair.written().stream())
                        .filter(condition ->
                                !condition.isForm("COMPARE_BETWEEN")
                                        || some.stream()
                                                        .filter(each -> each.isOf(condition))
                                                        .count()
                                                == 2)
                        .forEach(taken::add);
                return;
            }
        }
    }

    /// Finds at least the partners; the conditions stay, and choose among them.
    private void coverBand(List<Expr> conditions) {
        for (var band : TimeBand.within(conditions, binder)) {
            if (time.isEmpty()
                    && right.computes(band.own())
                    && left.computes(band.other())
                    && Math.max(-band.least(), band.most()) < BAND_SECONDS_MAX) {
                var least = BigDecimal.valueOf(band.least() - TimeBand.MARGIN_SECONDS);
                var most = BigDecimal.valueOf(band.most() + TimeBand.MARGIN_SECONDS);
                var _ =
                        takeDistance(
                                List.of(
                                        new Bound(
                                                band.other(), band.own(), Match.AT_OR_AFTER, least),
                                        new Bound(
                                                band.other(),
                                                band.own(),
                                                Match.AT_OR_BEFORE,
                                                most)));
            }
        }
    }

    /// @return empty unless it compares two columns of times, each perhaps with an interval
    private Optional<Bound> bound(Pair pair) {
        return Optional.of(pair)
                .filter(ofTimes::contains)
                .flatMap(_ -> shift(pair.left(), left))
                .flatMap(own ->
                        shift(pair.right(), right)
                                .map(other ->
                                        new Bound(
                                                own.column(),
                                                other.column(),
                                                pair.match(),
                                                BigDecimal.valueOf(
                                                        own.micros() - other.micros(), 6))));
    }

    private Optional<ExactShift> shift(Expr value, JoinSide side) {
        return ExactShift.of(value, binder)
                .filter(shift ->
                        !shift.roundsNanos()
                                || !new SqlType(side.types(List.of(shift.column())).getFirst())
                                        .hasNanos());
    }

    /// @param bounds of the same columns
    private boolean takeDistance(List<Bound> bounds) {
        var first = bounds.getFirst();
        String leftType = left.types(List.of(first.left())).getFirst();
        String rightType = right.types(List.of(first.right())).getFirst();
        var type = commonType(leftType, rightType).map(SqlType::new).filter(SqlType::isTimestamp);
        if (type.isEmpty()) {
            return false;
        }
        var found = new TimeDistance(type.get().unitsPerSecond());
        bounds.forEach(bound -> found.require(bound.match(), bound.seconds()));
        var bounded = found.bounded();
        bounded.ifPresent(each -> distance = each);
        var columns = new Pair(first.left(), first.right(), Match.EQUAL, Optional.empty());
        return bounded.isPresent() && take(columns, leftType, rightType, false);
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

    private Stream<Pair> pairs(Expr condition) {
        if (condition.isForm("COMPARE_BETWEEN")) {
            return Stream.concat(
                    pair(condition, "input", "lower", Match.AT_OR_BEFORE).stream(),
                    pair(condition, "input", "upper", Match.AT_OR_AFTER).stream());
        }
        return Stream.ofNullable(MATCHES.get(condition.node().path("type").asString("")))
                .flatMap(written -> pair(condition, "left", "right", written).stream());
    }

    private Optional<Pair> pair(
            Expr condition, String firstField, String secondField, Match written) {
        var first = Expr.of(condition.node().path(firstField));
        var second = Expr.of(condition.node().path(secondField));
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
                        && pair.written().filter(each -> each.isForm("COMPARE_BETWEEN")).isEmpty()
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

    MergeJoin.Distance distance() {
        return distance;
    }

    /// Those of ON that the merge does not test.
    List<Expr> others() {
        return ofJoin.stream()
                .filter(each -> !isTrue(each) && taken.stream().noneMatch(each::isAt))
                .toList();
    }

    /// That stands for a condition that a scan has tested.
    private static boolean isTrue(Expr condition) {
        var literal = condition.node().path("literal");
        return literal.path("kind").asString("").equals("BOOLEAN")
                && literal.path("text").asString("").equalsIgnoreCase("true");
    }

    /// Removes those that the merge tests from the statement.
    void remove() {
        taken.forEach(condition -> condition.become(Expr.ofText("t").cast("BOOLEAN")));
    }
}
