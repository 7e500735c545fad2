package terrane.query.sql.guard;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// In a PIVOT with few values, DuckDB puts its own FILTER in the place of that of an aggregate. So
/// the condition moves into the key, or else into the aggregate's argument.
public final class FilteredPivots {
    private static final String SKIPS_NULLS =
            "count(_star|_?if)?|sum|avg|mean|min|max|product|median|mad|mode|any_value|string_agg"
                    + "|bool_(and|or)|bit_(and|or|xor)|(approx_)?quantile(_cont|_disc)?|variance"
                    + "|(stddev|var)(_pop|_samp)?|approx_count_distinct|arg_?(min|max)"
                    + "|(min|max)_by|corr|covar_(pop|samp)|regr_.*";

    /// Nobody lists it as a value.
    private static final String NO_VALUE = "__filtered_out";

    private FilteredPivots() {}

    /// @throws TerraneException.Rejected if neither is possible
    public static void apply(RelationNode pivot, Site site) {
        var filters =
                pivot.pivotAggregates().stream()
                        .flatMap(item -> calls(item, site))
                        .map(FilteredPivots::filter)
                        .toList();
        if (!pivot.isPivotByFilters() || filters.stream().noneMatch(JsonNode::isObject)) {
            return;
        }
        if (filters.size() == 1) {
            var key = pivot.pivotKeys().getFirst();
            site.replace(
                    key,
                    where(filters.getFirst(), key.cast("VARCHAR"), Expr.ofText(NO_VALUE), site));
            return;
        }
        for (var item : pivot.pivotAggregates()) {
            item.nameAs(item.alias().orElseGet(() -> site.binder().heading(item)));
            for (var call : calls(item, site).filter(each -> filter(each).isObject()).toList()) {
                site.replace(call, withNulls(call, site));
            }
        }
    }

    private static Stream<Expr> calls(Expr part, Site site) {
        return part.is(Expr.Kind.FUNCTION)
                        && site.binder().functions().aggregates().contains(part.function())
                ? Stream.of(part)
                : part.operands().stream().flatMap(operand -> calls(operand, site));
    }

    private static JsonNode filter(Expr call) {
        return call.node().path("filter");
    }

    /// The call without its FILTER, over nulls in the rows that fail that.
    private static Expr withNulls(Expr call, Site site) {
        // The value of `percentile_cont(…) WITHIN GROUP` is no argument.
        if (!call.function().matches(SKIPS_NULLS)
                || (call.isOrdered() && call.function().contains("quantile"))) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "in a PIVOT with several aggregates, %s cannot have a FILTER; give it a PIVOT"
                        + " of its own, or use GROUP BY",
                    call.function());
        }
        boolean countsRows = call.arguments().isEmpty();
        var arguments = new ArrayList<>(countsRows ? List.of(Expr.ofInteger(1)) : call.arguments());
        arguments.set(
                0, where(filter(call), arguments.getFirst(), site.binder().parse("NULL"), site));
        var changed = call.withCall(countsRows ? "count" : call.function(), arguments);
        changed.node().remove("filter");
        return changed;
    }

    private static Expr where(JsonNode condition, Expr value, Expr otherwise, Site site) {
        var choice =
                Expr.of(site.binder().parse("CASE WHEN c THEN v ELSE o END").node().deepCopy());
        var parts = List.of(Expr.of(condition), value, otherwise);
        for (var name : choice.operands()) {
            name.become(parts.get("cvo".indexOf(name.path().getFirst())));
        }
        return choice;
    }
}
