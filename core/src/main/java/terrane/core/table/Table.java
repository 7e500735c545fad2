package terrane.core.table;

import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.partition.PartitionRule;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.IntStream;

/// A table: its current columns and options, and its partition rule.
///
/// @param storage present for a logical table, which only frontends see as a table. Its id and
///   partition rule are those of its physical table
public record Table(
        TableId id,
        TableName name,
        TableSchema schema,
        PartitionRule partitions,
        Optional<Storage> storage) {
    /// Where the rows of a logical table are.
    ///
    /// @param dataId their value of [MetricTables#DATA_ID]
    public record Storage(Table physical, String dataId) {}

    public Table(TableId id, TableName name, TableSchema schema, PartitionRule partitions) {
        this(id, name, schema, partitions, Optional.empty());
    }

    public boolean isLogical() {
        return storage.isPresent();
    }

    /// Whether it holds the rows of logical tables.
    public boolean isPhysical() {
        return options().containsKey(MetricTables.PHYSICAL);
    }

    /// A new table, whose schema has no options yet.
    public Table(
            TableId id,
            TableName name,
            TableSchema schema,
            PartitionRule partitions,
            SortedMap<String, String> options) {
        this(id, name, schema.withOptions(options), partitions);
    }

    /// As [TableSchema#options].
    public SortedMap<String, String> options() {
        return schema.options();
    }

    /// The columns behind `PARTITION ON COLUMNS`, also of a table with one region.
    public List<String> partitionColumns() {
        if (!partitions.columns().isEmpty()) {
            return partitions.columns();
        }
        return schema.columns().stream()
                .filter(column -> column.attributes().containsKey(Column.PARTITION))
                .map(Column::name)
                .toList();
    }

    /// The table's regions in order of their numbers.
    public List<RegionId> regions() {
        return IntStream.range(0, partitions.regionCount()).mapToObj(id::region).toList();
    }
}
