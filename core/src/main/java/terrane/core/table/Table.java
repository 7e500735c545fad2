package terrane.core.table;

import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionRule;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;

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

    /// The table's regions in the order of its rule.
    public List<RegionId> regions() {
        return partitions.numbers().stream().map(id::region).toList();
    }

    /// The region at a place of the rule.
    public RegionId regionAt(int place) {
        return id.region(partitions.numbers().get(place));
    }

    /// Empty if the table does not have the region now.
    public Optional<PartitionExpr> share(RegionId region) {
        var place = partitions.place(region.number());
        return place.isPresent()
                ? Optional.of(partitions.share(place.getAsInt()))
                : Optional.empty();
    }

    /// Whether all rows with the same values of some columns lie in one region.
    public boolean keepsTogether(Predicate<Column> isAmongThem) {
        if (partitions.regionCount() == 1) {
            return true;
        }
        if (partitions.isByBatch()) {
            return false;
        }
        if (partitions.hash().isEmpty()) {
            return partitions.columns().stream()
                    .allMatch(name -> schema.column(name).filter(isAmongThem).isPresent());
        }
        // A double has two zeros, which are one value and two series.
        var lead = schema.column(partitions.hash().get().leadId());
        boolean cutsBetweenValues =
                partitions.regions().stream()
                        .allMatch(share ->
                                share instanceof PartitionExpr.HashRange range
                                        && (int) range.first() == 0);
        Predicate<Column> decides =
                isAmongThem.and(tag -> tag.type().physical() != ColumnType.Physical.DOUBLE);
        return !isLogical()
                && (schema.tags().stream().allMatch(decides)
                        || (cutsBetweenValues && lead.filter(decides).isPresent()));
    }
}
