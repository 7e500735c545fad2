package terrane.query.sql.cut.relation;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.table.MetricTables;
import terrane.query.plan.CutSelect;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Has the pieces of logical tables send the labels that a statement reads as columns. DuckDB would
/// get the JSON of all labels in each row, and take it apart once for each label.
public final class PieceLabels {
    /// By the relations of the pieces that may send labels.
    private final Map<String, List<String>> labels = new HashMap<>();

    /// A call that takes a label from the JSON of a piece.
    ///
    /// @param sent the labels of that piece so far
    private record Read(Expr call, String label, List<String> sent) {
        void replace() {
            if (!sent.contains(label)) {
                sent.add(label);
            }
            var name = new ArrayList<>(call.argument(0).path());
            name.set(name.size() - 1, CutSelect.labelName(sent.indexOf(label)));
            call.become(Expr.column(name));
        }
    }

    /// Lets a piece send labels, unless that would show in a star.
    ///
    /// @param names those of the statement after the cut
    public void allow(RelationNode mention, PieceRequest request, RemainingNames names) {
        if (request.rows().columnIds().contains(MetricTables.LABELS_COLUMN)
                && !names.readsAllOf(mention)) {
            labels.put(mention.path().getLast(), new ArrayList<>());
        }
    }

    /// @return a query that reads columns in the places of labels; the given one stays as it is
    public QueryNode rewrite(QueryNode query) {
        if (labels.isEmpty()) {
            return query;
        }
        var copy = query.copy();
        QueryNode.within(copy.node()).stream()
                .filter(select -> select.kind() == QueryNode.Kind.SELECT_NODE)
                .forEach(this::rewriteSelect);
        return copy;
    }

    /// Changes all uses of the JSON or none, because one may be a key of groups for another. An
    /// item without an alias would get another heading.
    private void rewriteSelect(QueryNode select) {
        var reads =
                expressions(select)
                        .flatMap(Trees::parts)
                        .flatMap(part -> read(part, select.from()).stream())
                        .toList();
        if (reads.size() == expressions(select).mapToLong(PieceLabels::uses).sum()
                && select.items().stream()
                        .allMatch(item -> item.alias().isPresent() || uses(item) == 0)) {
            reads.forEach(Read::replace);
        }
    }

    /// How often an expression names the JSON, also in its subqueries.
    private static long uses(Expr expression) {
        return expression.node().findValues("column_names").stream()
                .filter(path ->
                        path.path(path.size() - 1)
                                .asString("")
                                .equalsIgnoreCase(MetricTables.LABELS))
                .count();
    }

    private static Stream<Expr> expressions(QueryNode select) {
        var joins = select.from().withParts().filter(each -> each.kind() == RelationNode.Kind.JOIN);
        return Stream.of(
                        Trees.results(select).stream(),
                        select.conditions().stream(),
                        select.groups().stream(),
                        joins.flatMap(join -> join.conditions().stream()))
                .flatMap(each -> each);
    }

    private Optional<Read> read(Expr part, RelationNode from) {
        return LabelReads.key(part)
                .filter(_ -> Trees.isName(part.argument(0)))
                .flatMap(label ->
                        owner(part.argument(0).path(), from)
                                .map(table -> labels.get(table.path().getLast()))
                                .map(sent -> new Read(part, label, sent)));
    }

    /// The table in FROM whose JSON of labels a name means.
    private static Optional<RelationNode> owner(List<String> name, RelationNode from) {
        if (!name.getLast().equals(MetricTables.LABELS) || name.size() > 2) {
            return Optional.empty();
        }
        return (name.size() == 1 ? Stream.of(from) : from.withParts())
                .filter(each -> each.kind() == RelationNode.Kind.BASE_TABLE)
                .filter(each -> each.path().size() == 3)
                .filter(each -> name.size() == 1 || each.name().equalsIgnoreCase(name.getFirst()))
                .findFirst();
    }

    /// Call it once all queries are rewritten.
    ///
    /// @param names those of these queries
    public CutSelect.Piece addTo(CutSelect.Piece piece, RemainingNames names) {
        var sent = labels.getOrDefault(piece.relation(), List.of());
        if (sent.isEmpty()) {
            return piece;
        }
        var rows = piece.request().rows();
        var ids =
                rows.columnIds().stream()
                        .filter(id ->
                                id != MetricTables.LABELS_COLUMN || names.has(MetricTables.LABELS))
                        .toList();
        var others = new ScanRequest(ids, rows.times(), rows.predicates(), rows.limit());
        return piece.with(piece.request().withRows(others).withLabels(sent), piece.givens());
    }
}
