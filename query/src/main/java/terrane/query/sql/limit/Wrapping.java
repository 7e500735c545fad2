package terrane.query.sql.limit;

import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;

/// A SELECT, and those around it that only choose its columns and first rows. Tools for charts wrap
/// the statements of their users so.
///
/// @param wrappers the outermost first
record Wrapping(QueryNode inner, List<QueryNode> wrappers) {
    static Wrapping of(QueryNode statement) {
        var wrappers = new ArrayList<QueryNode>();
        var select = statement;
        while (isWrapper(select)) {
            wrappers.add(select);
            select = select.from().query();
        }
        return new Wrapping(select, wrappers);
    }

    /// Whether it takes each row of one subquery.
    static boolean readsAllRows(QueryNode select) {
        return select.kind() == QueryNode.Kind.SELECT_NODE
                && select.from().kind() == RelationNode.Kind.SUBQUERY
                && select.commonTables().isEmpty()
                && select.conditions().isEmpty()
                && !select.hasGroups()
                && !select.node().has("sample")
                && !select.from().node().has("sample");
    }

    private static boolean isWrapper(QueryNode select) {
        return readsAllRows(select)
                && !select.isOrdered()
                && select.modifiers().size() == (Trees.rowLimit(select).isPresent() ? 1 : 0)
                && !TimeLimit.hasExtreme(select);
    }

    /// Whether the wrappers make one row of each row, and the same in each interval.
    boolean keepsRows(FunctionKinds functions) {
        return wrappers.stream().allMatch(select -> keepsRows(select, functions));
    }

    static boolean keepsRows(QueryNode select, FunctionKinds functions) {
        return select.items().stream()
                .allMatch(item -> item.isPlainStar() || Trees.isStable(item, functions));
    }

    /// How many rows the wrappers let pass.
    long limit() {
        return wrappers.stream()
                .flatMap(select -> Trees.rowLimit(select).stream())
                .reduce(Long.MAX_VALUE, Math::min);
    }
}
