package terrane.query.execute.given;

import terrane.core.TerraneException;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.plan.PieceRefusal;

import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/// Puts the [Meaning.Classes] of one piece in the places of their tags.
final class ClassKeys {
    /// With fewer values in each class, the lookup costs more than the groups that it spares.
    private static final double VALUES_MIN = 1.5;

    private record Found(Meaning.Classes meaning, RowExpr lookup) {}

    private final List<Found> found = new ArrayList<>();

    /// The keys that stay, because some of their classes are not known.
    private final Set<RowExpr> kept = new HashSet<>();

    /// @return whether the classes are used
    boolean read(ResultSet rows, Meaning.Classes meaning, List<RowExpr> earlier)
            throws SQLException {
        try {
            var numbers = new HashMap<Long, String>();
            var lookup =
                    LookupValues.read(
                            rows,
                            new Meaning.Lookup(meaning.keys(), OptionalInt.of(0)),
                            earlier,
                            name -> number(name, numbers));
            if (lookup.values().size() >= VALUES_MIN * numbers.size()) {
                return found.add(new Found(meaning, lookup));
            }
        } catch (TerraneException.Rejected e) {
            if (PieceRefusal.of(e) != PieceRefusal.UNFIT_LOOKUP) {
                throw e;
            }
        }
        leaveOut(meaning);
        return false;
    }

    /// Mostly the same in each round of percentiles, whose windows are by the keys of groups.
    private static long number(String name, Map<Long, String> names) {
        long number = RowExpr.Lookup.number(name.getBytes(StandardCharsets.UTF_8));
        while (!names.computeIfAbsent(number, _ -> name).equals(name)) {
            number++;
        }
        return number;
    }

    void leaveOut(Meaning.Classes meaning) {
        kept.addAll(meaning.tags());
    }

    PieceRequest apply(PieceRequest request) {
        if (found.isEmpty() || !(request.shape() instanceof Shape.Grouped shape)) {
            return request;
        }
        var keys = new LinkedHashSet<>(shape.keys());
        var filters = new ArrayList<>(request.filters());
        for (var each : found) {
            var spared = each.meaning().tags().stream().filter(tag -> !kept.contains(tag)).toList();
            if (spared.isEmpty()) {
                continue;
            }
            spared.forEach(keys::remove);
            keys.add(each.lookup());
            if (each.meaning().isListed()) {
                filters.add(Operation.NOT.of(Operation.IS_NULL.of(each.lookup())));
            }
        }
        return request.withFilters(filters)
                .withShape(new Shape.Grouped(List.copyOf(keys), shape.spans(), shape.partials()));
    }
}
