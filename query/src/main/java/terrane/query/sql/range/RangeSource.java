package terrane.query.sql.range;

import org.jspecify.annotations.NullMarked;

import terrane.core.table.ColumnType;
import terrane.core.table.Table;

import java.util.List;

/// What a SELECT with RANGE must know of the rows that it reads. Each column is named as the SELECT
/// sees it, perhaps behind the name of its relation.
///
/// @param timeColumn holds the time index
/// @param tags tell the series apart, unless ALIGN has a BY
@NullMarked
public record RangeSource(List<String> timeColumn, ColumnType timeType, List<List<String>> tags) {
    /// For a SELECT that reads the table itself.
    public static RangeSource of(Table table) {
        var time = table.schema().timeIndex();
        var tags = table.schema().tags().stream().map(tag -> List.of(tag.name())).toList();
        return new RangeSource(List.of(time.name()), time.type(), tags);
    }
}
