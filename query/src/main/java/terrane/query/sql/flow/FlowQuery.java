package terrane.query.sql.flow;

import terrane.core.table.Column;
import terrane.core.table.Table;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What the query of a flow returns, and how a part of it can be computed. Positions of columns
/// count from 0.
///
/// @param columns as a new sink should have them: those that tell rows apart are tags, and one may
///   be a time index
/// @param isKey says whether no two rows can agree in the columns at some positions
/// @param windows by position; none if only the whole query can be computed
/// @param clocked the positions of the columns that depend on the clock
/// @param definitions a text that changes when the same rows of the sources give another result
public record FlowQuery(
        List<Column> columns,
        List<Table> sources,
        Predicate<List<Integer>> isKey,
        Map<Integer, FlowWindow> windows,
        Set<Integer> clocked,
        Set<Trait> traits,
        String definitions) {
    public enum Trait {
        /// The clock decides which rows the query returns.
        SLIDING,
        /// It has TQL.
        TQL,
        /// It aggregates rows.
        GROUPED,
        /// Its columns follow those of a table.
        STAR
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /// The same query, which also reads these tables.
    public FlowQuery reading(List<Table> more) {
        var all = Stream.concat(sources.stream(), more.stream()).distinct().toList();
        return new FlowQuery(columns, all, isKey, windows, clocked, traits, definitions);
    }
}
