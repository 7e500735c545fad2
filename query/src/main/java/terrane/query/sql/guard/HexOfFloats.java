package terrane.query.sql.guard;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;

/// For a float, DuckDB's `hex` and `bin` show the bytes of its own form of large integers. So they
/// get the nearest BIGINT, as in MySQL.
public final class HexOfFloats {
    private HexOfFloats() {}

    public static Optional<Expr> apply(Expr call, Site site) {
        var value = call.argument(0);
        return site.binds(value) && site.type(value).isFractional()
                ? Optional.of(call.withArguments(List.of(Expr.call("round", value).cast("BIGINT"))))
                : Optional.empty();
    }
}
