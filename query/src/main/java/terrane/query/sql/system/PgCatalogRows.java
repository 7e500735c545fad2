package terrane.query.sql.system;

import static terrane.query.sql.system.InformationSchemaRows.defaultOf;
import static terrane.query.sql.system.InformationSchemaRows.row;

import terrane.core.table.Column;
import terrane.core.table.MergeMode;

import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// Creates the rows below the views of `pg_catalog`, which would otherwise group all columns.
final class PgCatalogRows {
    private PgCatalogRows() {}

    static VirtualRow relation(DescribedTable table) {
        var positions = new StringJoiner(",");
        keyPlaces(table).forEach(place -> positions.add(Integer.toString(place + 1)));
        return row(
                table.name().schema(),
                table.name().table(),
                table.oid(),
                table.table().isEmpty(),
                (long) table.columns().size(),
                positions.length() == 0 ? null : positions.toString());
    }

    static Stream<VirtualRow> keyColumns(DescribedTable table) {
        var names =
                keyPlaces(table).stream().map(place -> table.columns().get(place).name()).toList();
        return names.isEmpty()
                ? Stream.empty()
                : Stream.of(
                        row(
                                table.name().schema(),
                                table.name().table(),
                                table.oid(),
                                JsonMapper.shared().writeValueAsString(names)));
    }

    /// A table's rows are unique by tags and time, unless it is in append mode.
    private static List<Integer> keyPlaces(DescribedTable table) {
        if (table.table().filter(each -> each.schema().mergeMode() != MergeMode.APPEND).isEmpty()) {
            return List.of();
        }
        var places = new ArrayList<Integer>();
        int time = 0;
        for (int i = 0; i < table.columns().size(); i++) {
            switch (table.columns().get(i).semantic()) {
                case TAG -> places.add(i);
                case TIMESTAMP -> time = i;
                case FIELD -> {}
            }
        }
        places.add(time);
        return Collections.unmodifiableList(places);
    }

    static Stream<VirtualRow> remarks(DescribedTable table) {
        var rows = new ArrayList<VirtualRow>();
        table.table()
                .map(each -> each.options().get(Column.COMMENT))
                .ifPresent(comment -> rows.add(row(table.oid(), 0L, comment, null)));
        for (int i = 0; i < table.columns().size(); i++) {
            var column = table.columns().get(i);
            var comment = column.attributes().get(Column.COMMENT);
            if (comment != null || column.defaultValue().isPresent()) {
                rows.add(row(table.oid(), i + 1L, comment, defaultOf(column)));
            }
        }
        return rows.stream();
    }
}
