package terrane.query.sql.cut;

import terrane.query.plan.CutSelect;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Takes the queries out of a cut statement that both it and a piece's constant read. They are
/// computed once, because a second run could give other rows: by ties, chance or the clock.
final class SharedResults {
    private final List<Taken> taken = new ArrayList<>();
    private final Set<JsonNode> places = Collections.newSetFromMap(new IdentityHashMap<>());

    private record Taken(String relation, QueryNode query, CommonTables visible) {}

    /// Shares the common table expressions that a part of a tree reads.
    void shareReadBy(JsonNode part, CommonTables visible) {
        for (var entry : visible.readBy(part)) {
            if (places.add(entry.inTree())) {
                var query = CommonTables.query(entry.inTree());
                var moved = QueryNode.of(query.node().objectNode().setAll(query.node()));
                var table = RelationNode.of(query.node().objectNode().put("type", "BASE_TABLE"));
                table.nameAs("__shared");
                take(moved, entry.outer(), table);
                query.become(QueryNode.allOf(table));
            }
        }
    }

    /// Shares what stands in a FROM clause. It keeps its name.
    void share(RelationNode relation, CommonTables visible) {
        if (relation.kind() == RelationNode.Kind.BASE_TABLE) {
            shareReadBy(relation.node(), visible);
        } else if (places.add(relation.node())) {
            var moved = RelationNode.of(relation.node().objectNode().setAll(relation.node()));
            relation.node().removeAll().put("type", "BASE_TABLE");
            relation.nameAs(moved.name());
            take(QueryNode.allOf(moved), visible, relation);
        }
    }

    /// @param reader becomes a mention of the result
    private void take(QueryNode query, CommonTables visible, RelationNode reader) {
        String relation = "__shared_" + taken.size();
        taken.add(new Taken(relation, query, visible));
        reader.readTemporary(relation);
        shareReadBy(query.node(), visible);
    }

    /// Call this when nothing more is shared.
    List<CutSelect.Shared> all(Function<QueryNode, CutSelect.Query> printer) {
        return taken.stream()
                .map(each ->
                        new CutSelect.Shared(
                                each.relation(),
                                printer.apply(each.visible().aroundCut(each.query()))))
                .toList();
    }
}
