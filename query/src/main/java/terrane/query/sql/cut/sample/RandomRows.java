package terrane.query.sql.cut.sample;

import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Gives a SELECT that wants random rows of one table the condition `random() < p`, which a scan
/// tests before it reads their columns.
///
/// | it has | it gets |
/// | --- | --- |
/// | `SAMPLE 5%` | the condition in its place |
/// | `SAMPLE 100` | a subquery with `ORDER BY random() LIMIT 100` in its place |
/// | `ORDER BY random() LIMIT 100` | a condition that leaves some more rows, by their count |
public final class RandomRows {
    /// Twice as many must fit into a piece.
    private static final long ROWS_MAX = 500_000;

    /// With twice the wanted rows and so many more expected, the chance of too few is below 1e-28.
    private static final int SPARE_ROWS = 64;

    private final QueryNode select;
    private final Map<String, TableScan> scans;
    private final CutScope scope;

    public RandomRows(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        this.select = select;
        this.scans = scans;
        this.scope = scope;
    }

    /// The `p` of `random() < p`.
    public static Optional<Expr> probability(Expr condition) {
        var operands = condition.operands();
        boolean isLess =
                condition.isForm("COMPARE_LESSTHAN")
                        || condition.isForm("COMPARE_LESSTHANOREQUALTO");
        boolean isGreater =
                condition.isForm("COMPARE_GREATERTHAN")
                        || condition.isForm("COMPARE_GREATERTHANOREQUALTO");
        var ordered = isGreater ? operands.reversed() : operands;
        return (isLess || isGreater) && isRandom(ordered.getFirst())
                ? Optional.of(ordered.getLast())
                : Optional.empty();
    }

    /// Whether the scans may draw for a SELECT. One that uses a column of a query around it may
    /// need other rows for each of its values.
    public static boolean mayDraw(QueryNode select, CutScope scope) {
        return scope.ability().has(ScanAbility.TEXTS) && scope.typeAlone(select).isPresent();
    }

    private static boolean isRandom(Expr value) {
        return value.is(Expr.Kind.FUNCTION)
                && value.function().equals("random")
                && value.arguments().isEmpty();
    }

    public void rewrite() {
        var from = select.from();
        if (isDrawn(select.node().path("sample")) && isTable(from) && mayDraw(select, scope)) {
            from.node().set("sample", select.node().remove("sample"));
        }
        for (var leaf :
                from.withParts().filter(each -> isDrawn(each.node().path("sample"))).toList()) {
            var bare = RelationNode.of(leaf.node().deepCopy());
            var sample = bare.node().remove("sample");
            if (isTable(bare) && mayDraw(select, scope)) {
                leaf.node().remove("sample");
                replaceSample(leaf, sample, bare);
            }
        }
        Trees.rowLimit(select)
                .filter(rows -> rows <= ROWS_MAX && isShuffled())
                .ifPresent(this::narrow);
    }

    /// A seed promises the same rows each time, and a reservoir of a percentage their exact number.
    private static boolean isDrawn(JsonNode sample) {
        return sample.isObject()
                && sample.path("seed").asLong(0) < 0
                && isPercentage(sample) != sample.path("method").asString("").equals("Reservoir");
    }

    private static boolean isPercentage(JsonNode sample) {
        return sample.path("is_percentage").asBoolean(false);
    }

    private boolean isTable(RelationNode relation) {
        return FlatRelation.of(relation, scans, scope.binder()).isPresent();
    }

    /// @param bare a copy of the leaf
    private void replaceSample(RelationNode leaf, JsonNode sample, RelationNode bare) {
        var size = sample.path("sample_size").path("value");
        var rows = QueryNode.allOf(bare);
        if (!isPercentage(sample)) {
            SqlNodes.takeAtRandom(rows.node(), size.asLong(0));
            leaf.become(rows);
            return;
        }
        var condition = chance(Expr.ofText(Double.toString(size.asDouble(0) / 100)).cast("DOUBLE"));
        if (leaf.isAt(select.from()) && !select.node().has("sample")) {
            Trees.addCondition(select, condition); // so that the scan may group the rows too
        } else {
            Trees.addCondition(rows, condition);
            leaf.become(rows);
        }
    }

    /// Whether it only puts rows of a table into a random order.
    private boolean isShuffled() {
        return Trees.modifier(select, "ORDER_MODIFIER")
                        .map(order -> order.path("orders").path(0).path("expression"))
                        .filter(key -> isRandom(Expr.of(key)))
                        .isPresent()
                && !select.hasGroups()
                && isTable(candidates())
                && mayDraw(select, scope);
    }

    private RelationNode candidates() {
        var rows = select.copy();
        rows.node().remove("modifiers");
        rows.node().putObject("cte_map");
        return RelationNode.subquery(rows, "__candidates");
    }

    private void narrow(long rows) {
        var share =
                scope.binder()
                        .parse(
                                "%d::DOUBLE / greatest(count(*), 1)"
                                        .formatted(2 * rows + SPARE_ROWS));
        var subquery = Trees.copy(scope.binder().parse("(SELECT 0)"));
        subquery.subquery().become(QueryNode.select(List.of(Trees.copy(share)), candidates()));
        Trees.addCondition(select, chance(subquery));
    }

    private Expr chance(Expr probability) {
        var condition = Trees.copy(scope.binder().parse("random() < 0"));
        condition.operands().getLast().become(probability);
        return condition;
    }
}
