package terrane.query.sql.rewrite.literal;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.tree.Expr;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// PostgreSQL's `make_interval`, which DuckDB lacks.
public final class IntervalOfParts {
    private static final List<String> NAMES =
            List.of("years", "months", "weeks", "days", "hours", "mins", "secs");

    private IntervalOfParts() {}

    /// The sum of one interval for each argument.
    ///
    /// @throws TerraneException.Rejected if an argument is unknown or comes twice
    public static Expr of(Expr call) {
        var parts = new HashMap<String, Expr>();
        for (int i = 0; i < call.arguments().size(); i++) {
            String written = call.argumentNames().get(i).toLowerCase(Locale.ROOT);
            String name = written.isEmpty() && i < NAMES.size() ? NAMES.get(i) : written;
            if (!NAMES.contains(name) || parts.put(name, call.argument(i)) != null) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_QUERY,
                        "make_interval takes each of these at most once: %s",
                        String.join(", ", NAMES));
            }
        }
        return NAMES.stream()
                .filter(parts::containsKey)
                .map(name -> part(name, Objects.requireNonNull(parts.get(name))))
                .reduce((sum, part) -> Expr.operator(sum, "+", part))
                .orElseGet(() -> Expr.call("to_days", Expr.ofInteger(0)));
    }

    /// A fraction of a unit other than seconds stays an error, as in PostgreSQL.
    private static Expr part(String name, Expr count) {
        String function =
                switch (name) {
                    case "mins" -> "to_minutes";
                    case "secs" -> "to_seconds";
                    default -> "to_" + name;
                };
        return Expr.call(function, QuotedLiterals.number(count).orElse(count));
    }
}
