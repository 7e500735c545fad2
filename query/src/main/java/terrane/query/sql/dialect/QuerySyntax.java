package terrane.query.sql.dialect;

import terrane.core.TerraneException;

import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;

/// Writes what GreptimeDB adds to the syntax of SELECT so that DuckDB's parser accepts it. What it
/// means is decided later, in the tree.
public final class QuerySyntax {
    /// Begins the name of a type that stands for RANGE; the value of FILL and the duration follow.
    public static final String RANGE = "__range|";

    /// The function that stands for ALIGN.
    public static final String ALIGN = "__align";

    /// @param hint finds every text that the pass may change, so that others are not even split
    /// @param rule is called for each token
    private record Pass(Pattern hint, ObjIntConsumer<TokenText> rule) {
        String apply(String sql) {
            if (!hint.matcher(sql).find()) {
                return sql;
            }
            var text = new TokenText(sql);
            for (int i = 0; i < text.size(); i++) {
                rule.accept(text, i);
            }
            return text.edited();
        }
    }

    private static final Pass LISTS =
            new Pass(Pattern.compile("(?i)=\\s*+any\\s*+\\("), PostgresConstants::rewriteList);

    /// In their order. [RangeSyntax] is the last, because it hides text from the others.
    private static final List<Pass> PASSES =
            List.of(
                    new Pass(TypeLookup.HINT, TypeLookup::rewrite),
                    new Pass(NamedWindows.HINT, NamedWindows::rewrite),
                    new Pass(NullTreatment.HINT, NullTreatment::rewrite),
                    new Pass(PostgresConstants.HINT, PostgresConstants::rewrite),
                    new Pass(CallSyntax.HINT, CallSyntax::rewrite),
                    new Pass(ClauseSyntax.HINT, ClauseSyntax::rewrite),
                    new Pass(RangeSyntax.HINT, RangeSyntax::rewrite));

    private QuerySyntax() {}

    /// @param sql one SELECT
    /// @return the same text if it has no such syntax
    public static String toDuck(String sql) {
        String current = sql;
        for (var pass : PASSES) {
            current = pass.apply(current);
        }
        return current;
    }

    /// Only that part of [#toDuck] which writes `IN (…)` for the arrays that drivers send.
    public static String withLists(String sql) {
        try {
            return LISTS.apply(sql);
        } catch (TerraneException.Rejected e) {
            return sql; // planning says what is wrong
        }
    }
}
