package terrane.query.sql.cut.relation;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What is known at one SELECT of a statement that is being cut.
///
/// @param subqueries says what DuckDB makes of a query that stands alone
/// @param now not later than the statement will run
/// @param windowedScans by their relations; all scopes of a statement share them
public record CutScope(
        Binder binder,
        CommonTables commonTables,
        Subqueries subqueries,
        Instant now,
        ScanAbility ability,
        Map<String, WindowedScan> windowedScans) {
    public interface Subqueries {
        /// @return none if it needs a query around it
        List<ResultColumn> columns(QueryNode query);
    }

    /// See [ScanAbility#WINDOWS].
    public boolean mayHaveWindows() {
        return ability != ScanAbility.BASIC;
    }

    public FunctionKinds functions() {
        return binder.functions();
    }

    public Optional<WindowedScan> windowed(TableScan scan) {
        return Optional.ofNullable(windowedScans.get(scan.relation()));
    }

    public CutScope with(JsonNode commonTable) {
        return new CutScope(
                binder, commonTables.with(commonTable), subqueries, now, ability, windowedScans);
    }

    /// The type of a subquery's first column, if it uses no column of a query around it.
    public Optional<SqlType> typeAlone(QueryNode subquery) {
        return columnsAlone(subquery).stream().findFirst().map(first -> new SqlType(first.type()));
    }

    /// Of the columns of a relation, if it uses none of another.
    public Optional<List<String>> namesAlone(RelationNode relation) {
        var columns = columnsAlone(QueryNode.allOf(relation));
        return Optional.of(columns.stream().map(ResultColumn::name).toList())
                .filter(names -> !names.isEmpty());
    }

    /// @return none if it uses a column of a query around it
    public List<ResultColumn> columnsAlone(QueryNode subquery) {
        return subqueries.columns(commonTables.around(subquery.copy()));
    }

    /// Whether a query stands alone, and its values mean the same in a table of their own. There a
    /// null would get a type, and a text might lose its collation.
    public boolean canShare(QueryNode query) {
        var whole = commonTables.around(query).node();
        return QueryNode.within(whole).stream()
                        .flatMap(each -> each.items().stream())
                        .noneMatch(Expr::isNull)
                && !hasCollation(query)
                && typeAlone(query).isPresent();
    }

    /// Whether a type, as DuckDB calls it, has neither parts nor a list of values.
    public static boolean isPlain(String type) {
        return type.matches("[A-Z_ ]+(\\([0-9, ]+\\))?");
    }

    /// @param type as DuckDB calls it
    public Expr cast(Expr value, String type) {
        return Trees.copy(binder.parse("CAST(x AS %s)".formatted(type))).withChild(value);
    }

    /// @param branches are copied
    public QueryNode unionOfAll(List<QueryNode> branches) {
        String shape = String.join(" UNION ALL ", Collections.nCopies(branches.size(), "SELECT 0"));
        var union = binder.parse("(%s)".formatted(shape)).subquery().copy();
        var places = Projection.branches(union);
        for (int i = 0; i < branches.size(); i++) {
            places.get(i).become(branches.get(i));
        }
        return union;
    }

    public boolean hasCollation(QueryNode query) {
        return commonTables.around(query).node().findValue("collation") != null;
    }

    /// Whether a part, but for its operands, has one value that depends on nothing but the names in
    /// these.
    public boolean isPure(Expr part) {
        return part.is(Kind.SUBQUERY)
                ? typeAlone(part.subquery()).isPresent()
                : Trees.isPure(part, functions());
    }

    /// Ends the cut unless all parts of an expression are pure.
    public void checkPure(Expr expression) {
        Trees.parts(expression).forEach(this::checkPart);
    }

    public void checkPart(Expr part) {
        if (!isPure(part)) {
            throw new OtherQueryException(
                    part.is(Kind.SUBQUERY)
                            ? "a subquery uses a column of the query around it"
                            : "%s needs all rows"
                                    .formatted(
                                            part.function().isEmpty()
                                                    ? "a star or parameter"
                                                    : part.function()));
        }
    }
}
