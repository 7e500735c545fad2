package terrane.query.sql.rewrite;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.analyze.JoinKey;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.List;

/// Keeps `USING` and `NATURAL` from matching values that `=` tells apart. They have no expression
/// that [MixedOperands] could convert.
final class JoinKeys {
    private JoinKeys() {}

    static void convert(JoinKey key, JoinKey other, Site site) {
        var type = site.type(key.field());
        var otherType = site.type(other.field());
        boolean isText = type.equals(SqlType.TEXT);
        if ((isText || type.equals(SqlType.DATE))
                && otherType.isTimestamp()
                && !new Times(site).isUtc()) {
            throw needsOn(key, type, otherType);
        }
        if (isText && otherType.isInteger()) {
            // A null matches nothing, but must not stand for the text in the result.
            String whole = key.isShownUnmatched() ? "__whole" : "__whole_or_null";
            String name = key.field().name();
            key.relation()
                    .orElseThrow(() -> needsOn(key, type, otherType))
                    .replaceColumn(name, Expr.call(whole, Expr.column(List.of(name))));
            site.noteChange();
        }
    }

    private static TerraneException needsOn(JoinKey key, SqlType type, SqlType other) {
        return TerraneException.rejected(
                ErrorCode.INVALID_QUERY,
                "USING and NATURAL cannot compare %s with %s here; join with ON: column=%s",
                type.name(),
                other.name(),
                TerraneException.quoted(key.field().name()));
    }
}
