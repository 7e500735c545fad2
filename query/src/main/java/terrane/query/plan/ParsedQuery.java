package terrane.query.plan;

import terrane.core.TerraneException;

import java.util.Optional;
import java.util.function.Supplier;

/// What a parser of simple queries has found.
///
/// @param query empty if DuckDB must run the statement
/// @param reason what the statement does that only DuckDB can; empty if there is a query
public record ParsedQuery<Q>(Optional<Q> query, String reason) {
    public static <Q> ParsedQuery<Q> of(Supplier<Q> parser) {
        try {
            return new ParsedQuery<>(Optional.of(parser.get()), "");
        } catch (OtherQueryException e) {
            return new ParsedQuery<>(Optional.empty(), e.reason());
        } catch (TerraneException.Rejected e) {
            return new ParsedQuery<>(Optional.empty(), e.text());
        }
    }
}
