package terrane.query.sql.rewrite;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.duckdb.DuckSession;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.Rewriter;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.guard.EqualIntervals;
import terrane.query.sql.guard.FilteredPivots;
import terrane.query.sql.narrow.RowComparisons;
import terrane.query.sql.range.RangeRewriter;
import terrane.query.sql.range.RangeSource;
import terrane.query.sql.rewrite.literal.QuotedLiterals;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.TreeNotes;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Applies the rules of `docs/reference/semantics.md` to the parts of one query.
public final class Rules implements Rewriter {
    private final DuckSession session;
    private final Dialect dialect;
    private final Instant now;
    private final EqualIntervals intervals = new EqualIntervals(Intervals::of);
    private boolean hasReadClock;

    public Rules(DuckSession session, Dialect dialect, Instant now) {
        this.session = session;
        this.dialect = dialect;
        this.now = now;
    }

    /// Whether the rewritten query would be another one at another time.
    public boolean hasReadClock() {
        return hasReadClock;
    }

    @Override
    public void expression(Expr expression, Site site) {
        MixedOperands.convert(expression, site);
        QuotedLiterals.inArithmetic(expression, site);
        intervals.keepApart(expression, site);
        if (expression.isForm("OPERATOR_TRY")) {
            Casts.failQuietly(expression, site);
        }
        if (expression.is(Expr.Kind.WINDOW)) {
            TimeArithmetic.convertFrame(expression, site);
        }
        var replacement =
                switch (expression.kind()) {
                    case FUNCTION, WINDOW -> call(expression, site);
                    case CAST -> Casts.apply(expression, site);
                    case COLUMN_REF -> keyword(expression, site);
                    case COMPARISON, OPERATOR -> RowComparisons.expanded(expression);
                    case BETWEEN,
                            CASE,
                            COLLATE,
                            CONJUNCTION,
                            CONSTANT,
                            DEFAULT,
                            LAMBDA,
                            PARAMETER,
                            POSITIONAL_REFERENCE,
                            STAR,
                            SUBQUERY ->
                            Optional.<Expr>empty();
                };
        replacement.ifPresent(other -> site.replace(expression, other));
    }

    private Optional<Expr> call(Expr call, Site site) {
        if (call.function().equals("/") && !dialect.hasIntegerDivision()) {
            return Optional.empty();
        }
        return FunctionTable.rule(call).orElse(TimeTextArguments::apply).apply(call, site);
    }

    /// `current_date` is parsed as a column.
    private static Optional<Expr> keyword(Expr name, Site site) {
        return name.path().size() == 1
                ? FunctionTable.keyword(name.path().getFirst())
                        .filter(_ -> !site.isColumn(name))
                        .flatMap(rule -> rule.apply(name, site))
                : Optional.empty();
    }

    @Override
    public void column(List<Expr> values, Site site) {
        MixedOperands.convertAll(values, false, site);
    }

    @Override
    public void pivot(RelationNode relation, Site site) {
        FilteredPivots.apply(relation, site);
    }

    @Override
    public void tableFunction(RelationNode relation, Site site) {
        var call = relation.function();
        if (!Set.of("range", "generate_series").contains(call.function())) {
            return;
        }
        TimeSeries.inZone(call, site)
                .ifPresent(list -> {
                    if (relation.columnNames().isEmpty()) {
                        relation.nameColumns(List.of(call.function()));
                    }
                    relation.callInstead(Expr.call("unnest", list));
                    site.noteChange();
                });
    }

    @Override
    public void setOperation(QueryNode query, Site site) {
        MixedColumns.convertBranches(query, site);
    }

    @Override
    public void range(QueryNode select, Site site) {
        var series = site.series().first().orElseThrow(Rules::noTimeIndex);
        var type = series.timeType().timestamp().orElseThrow(Rules::noTimeIndex);
        var source = new RangeSource(series.time(), type, series.tags());
        select.become(select); // rules may have put one node in several places
        TreeNotes.removeFromExpressions(select.node());
        site.noteChange();
        try {
            var rewriter =
                    new RangeRewriter(
                            select.node(), source, site.binder().functions(), site.zone(), now);
            hasReadClock |= rewriter.isAlignedToNow();
            rewriter.rewrite(session);
        } catch (InterruptedException e) {
            throw new Binder.Interrupted(e);
        }
    }

    private static TerraneException noTimeIndex() {
        return TerraneException.rejected(
                ErrorCode.INVALID_QUERY,
                "RANGE … ALIGN needs a table with a time index in FROM; a view or subquery must"
                        + " select that column");
    }
}
