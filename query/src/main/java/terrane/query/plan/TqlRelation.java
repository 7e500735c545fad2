package terrane.query.plan;

import org.jspecify.annotations.NullMarked;

import terrane.core.table.Column;
import terrane.query.sql.parse.TqlQuery;

import java.util.List;

/// The result of a `TQL EVAL`, as a SELECT reads it. It has one row for each series and step.
///
/// @param columns the time as the time index, the labels as tags, and the value as a field
@NullMarked
public record TqlRelation(TqlQuery query, List<Column> columns) {
    public TqlRelation {
        columns = List.copyOf(columns);
    }
}
