package terrane.query.sql.cut.lookup;

import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.TimeNumbers;
import terrane.query.sql.narrow.ShiftedTime;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A comparison of a table's time with times of a joined relation, as `ts BETWEEN since AND until`.
/// These divide the rows of each key into periods, within which it has one result for each partner.
///
/// @param values of the partner
/// @param types of these
public record JoinPeriods(LookupPartner partner, List<Expr> values, List<SqlType> types) {

    /// @return empty unless a resolved expression is such a comparison, and no equality
    public static Optional<JoinPeriods> of(Expr resolved, FlatRelation table, JoinLookups lookups) {
        var time = table.scan().table().schema().timeIndex();
        var operands = resolved.operands();
        var values =
                operands.stream()
                        .filter(each -> !table.stored(each).equals(Optional.of(time)))
                        .toList();
        if (values.size() != operands.size() - 1
                || Comparison.within(resolved).stream().allMatch(Comparison::isEquality)) {
            return Optional.empty();
        }
        var place = lookups.placeOf(values);
        if (place.isEmpty()) {
            return Optional.empty();
        }
        var types = new ArrayList<SqlType>();
        for (var value : values) {
            // A row of nulls from an outer join must have no time that the relation lacks.
            lookups.type(place.get(), value)
                    .filter(type -> TimeNumbers.isExact(time, type))
                    .filter(_ ->
                            lookups.isKept(place.get()) || ShiftedTime.of(value.node()).isPresent())
                    .ifPresent(types::add);
        }
        return Optional.of(place.get())
                .filter(_ -> types.size() == values.size())
                .flatMap(lookups::withAnyRows)
                .map(partner -> new JoinPeriods(partner, values, types));
    }
}
