package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.query.plan.CutSelect;
import terrane.query.plan.CutSelect.ConstantQuery;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.join.JoinFilter;
import terrane.query.sql.cut.relation.BranchRanks;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.PieceLabels;
import terrane.query.sql.cut.relation.RemainingNames;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects what is cut off a statement, and makes its plan when the tree changes no more.
final class CutParts {
    /// Each needs a relation in DuckDB and a scan in each region.
    static final int PIECES_MAX = 32;

    /// See [#sortAll].
    private static final int TOP_COLUMNS_MAX = 64;

    private final List<Found> found = new ArrayList<>();
    private final List<JoinFilter> filters = new ArrayList<>();
    private final RemainingNames remaining = new RemainingNames();
    private final PieceLabels labels = new PieceLabels();

    /// @param constants are cut
    /// @param visible for these
    private record Found(
            String relation, Cut cut, List<ScanConstants.Late> constants, CommonTables visible) {}

    /// Puts a piece in the place of its table.
    ///
    /// @param constants those of the cut, after their own cuts
    void add(Cut cut, List<ScanConstants.Late> constants, CommonTables visible) {
        unless(found.size() < PIECES_MAX, "it mentions more than %d tables".formatted(PIECES_MAX));
        cut.changes().forEach(Runnable::run);
        filters.replaceAll(each -> each.mention().isAt(cut.mention()) ? each.afterCut() : each);
        String relation = "__piece_" + found.size();
        cut.mention().readTemporary(relation);
        found.add(new Found(relation, cut, constants, visible));
    }

    /// Whether a piece looks values up in a relation.
    boolean looksUp(RelationNode relation) {
        return found.stream()
                .flatMap(each -> each.constants().stream())
                .anyMatch(late -> late.isLookup() && late.query().from().isAt(relation));
    }

    /// Whether a join narrows a table in a relation.
    boolean narrows(RelationNode relation) {
        return RelationNode.tablesWithin(relation.node()).stream()
                .anyMatch(table -> filters.stream().anyMatch(each -> each.mention().isAt(table)));
    }

    void addFilters(List<JoinFilter> more) {
        filters.addAll(more);
    }

    /// They are no longer in the tree, but may read its common table expressions.
    Stream<JsonNode> constantQueries() {
        return found.stream()
                .flatMap(each -> each.constants().stream())
                .map(each -> each.query().node());
    }

    /// Call it before [#assemble], if the cluster has [terrane.core.FormatLevel#LABEL_COLUMNS].
    void sendLabels(QueryNode root) {
        var physical =
                found.stream()
                        .map(Found::cut)
                        .filter(cut -> cut.scan().table().isPhysical())
                        .toList();
        if (!physical.isEmpty()) {
            var names = new RemainingNames();
            names.add(root.node());
            constantQueries().forEach(names::add);
            physical.forEach(cut -> labels.allow(cut.mention(), cut.request(), names));
        }
    }

    /// @param root is changed
    /// @throws terrane.query.plan.OtherQueryException if no piece would be smaller than its table
    CutSelect assemble(QueryNode root, Binder binder, Function<QueryNode, String> print) {
        var functions = binder.functions();
        unless(!found.isEmpty(), "it reads no table");
        var shared = new SharedResults();
        for (var each : found) {
            for (var late : each.constants()) {
                if (!late.readsPartner()) {
                    shared.shareReadBy(late.query().node(), each.visible());
                } else if (!FlatRelation.isRepeatable(late.query().from(), functions)) {
                    shared.share(late.query().from(), each.visible());
                }
            }
        }
        filters.stream()
                .filter(each -> !FlatRelation.isRepeatable(each.partner(), functions))
                .forEach(each -> shared.share(each.partner(), each.visible()));
        Function<QueryNode, CutSelect.Query> printer = query -> printed(query, print);
        boolean isSelective =
                !filters.isEmpty()
                        || found.stream().anyMatch(each -> each.cut().request().isSelective());
        // A try would fetch the other tables whole.
        var guess =
                isSelective || found.size() == 1
                        ? guess(root, binder, printer, isSelective)
                        : Optional.<CutSelect.Guess>empty();
        unless(isSelective || guess.isPresent(), found.getFirst().cut().reason());
        var results = shared.all(printer);
        var pieces = found.stream().map(each -> piece(each, printer)).toList();
        if (found.size() == 1 && hasWideFirstRows(found.getFirst().cut())) {
            sortAll(root, binder);
        }
        boolean leavesWindows =
                QueryNode.within(root.node()).stream()
                        .flatMap(query -> Trees.results(query).stream())
                        .anyMatch(result -> result.has(Expr.Kind.WINDOW));
        String rest = printer.apply(root).sql();
        return new CutSelect(
                rest,
                pieces.stream()
                        .map(remaining::narrow)
                        .map(piece -> labels.addTo(piece, remaining))
                        .toList(),
                results,
                guess,
                leavesWindows);
    }

    private static boolean hasWideFirstRows(Cut cut) {
        return cut.request().shape() instanceof PieceRequest.Shape.Top
                && cut.request().rows().columnIds().size() > TOP_COLUMNS_MAX;
    }

    /// DuckDB's operator for first rows takes up to 400 KB for each column, however few the rows
    /// are, and its sort does not. It sorts if the limit is a subquery.
    private static void sortAll(QueryNode select, Binder binder) {
        if (select.kind() != QueryNode.Kind.SELECT_NODE) {
            return;
        }
        if (select.from().kind() == RelationNode.Kind.SUBQUERY) {
            sortAll(select.from().query(), binder);
        }
        if (select.isOrdered()
                && Trees.modifier(select, "DISTINCT_MODIFIER").isEmpty()
                && Trees.rowLimit(select).isPresent()) {
            var limit =
                    Expr.of(Trees.modifier(select, "LIMIT_MODIFIER").orElseThrow().path("limit"));
            var subquery = binder.parse("(SELECT 0)");
            subquery.subquery().replaceItems(List.of(Trees.copy(limit)));
            limit.become(subquery);
        }
    }

    /// That for the largest table of the outermost SELECT.
    private Optional<CutSelect.Guess> guess(
            QueryNode root,
            Binder binder,
            Function<QueryNode, CutSelect.Query> printer,
            boolean hasSecondTry) {
        var largest =
                found.stream()
                        .filter(each ->
                                each.cut()
                                        .guess()
                                        .filter(guess -> isOutermost(guess.select(), root))
                                        .isPresent())
                        .max(
                                Comparator.comparingInt(each ->
                                        each.cut().scan().table().schema().columns().size()));
        return largest.flatMap(piece -> {
            var guess = piece.cut().guess().orElseThrow();
            return guess.check(piece.cut().mention(), binder)
                    .map(check ->
                            new CutSelect.Guess(
                                    piece.relation(),
                                    guess.shape(),
                                    printer.apply(check).sql(),
                                    hasSecondTry));
        });
    }

    /// Also if those around it read nothing else, so that it cannot use their columns.
    private static boolean isOutermost(QueryNode select, QueryNode root) {
        return select.isAt(root)
                || (root.kind() == QueryNode.Kind.SELECT_NODE
                        && root.from().kind() == RelationNode.Kind.SUBQUERY
                        && isOutermost(select, root.from().query()));
    }

    private CutSelect.Query printed(QueryNode written, Function<QueryNode, String> print) {
        var query = labels.rewrite(written);
        remaining.add(query.node());
        var needs =
                RelationNode.tablesWithin(query.node()).stream()
                        .map(RelationNode::path)
                        .filter(path -> path.size() == 3)
                        .map(List::getLast)
                        .collect(Collectors.toUnmodifiableSet());
        String sql = print.apply(query);
        unless(!BranchRanks.isLeftIn(sql), BranchRanks.UNCOUNTED);
        return new CutSelect.Query(sql, needs);
    }

    private CutSelect.Piece piece(Found piece, Function<QueryNode, CutSelect.Query> printer) {
        var cut = piece.cut();
        var givens = new ArrayList<ConstantQuery>();
        for (var late : piece.constants()) {
            var query = printer.apply(piece.visible().aroundCut(late.query()));
            givens.add(new ConstantQuery(query, late.meaning(), true));
        }
        var conditions = new ArrayList<>(cut.request().filters());
        for (var filter : filters) {
            if (filter.mention().isAt(cut.mention())) {
                conditions.add(new RowExpr.Given(givens.size()));
                var query = printer.apply(filter.visible().aroundCut(filter.query()));
                givens.add(new ConstantQuery(query, filter.meaning(), filter.isOfSmaller()));
            }
        }
        return new CutSelect.Piece(
                piece.relation(),
                cut.scan().table(),
                cut.scan().spec().columnIds(),
                cut.request().withFilters(conditions),
                cut.partTypes(),
                givens,
                cut.reason());
    }
}
