package terrane.core.table;

import terrane.core.Randomness;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.PartitionRule;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Defines how many logical tables share one physical table (decision 0046). That has four columns,
/// whatever their labels are, and a fifth from its first native histogram on (decision 0071).
public final class MetricTables {
    /// The option of a physical table.
    public static final String PHYSICAL = "physical_metric_table";

    /// The option of a logical table, with the name of its physical one.
    public static final String LOGICAL = "on_physical_table";

    /// The tag that says to which logical table a row belongs.
    public static final String DATA_ID = "__table";

    /// The tag with the labels of a series, as a JSON object with sorted names.
    public static final String LABELS = "__labels";

    /// The physical table of metrics whose sender names no other.
    public static final String DEFAULT_NAME = "greptime_physical_table";

    /// The field with native histograms. Among the labels of a logical table, this name says that
    /// the table has some.
    public static final String HISTOGRAM = "greptime_histogram";

    /// The metric whose labels say what the others are.
    public static final String METADATA = "__metadata";

    public static final int TIME_COLUMN = 1;
    public static final int VALUE_COLUMN = 2;
    public static final int DATA_ID_COLUMN = 3;
    public static final int LABELS_COLUMN = 4;
    public static final int HISTOGRAM_COLUMN = 5;

    /// A row has a value or a histogram; a stale marker has neither.
    public static final Column HISTOGRAM_FIELD =
            new Column(HISTOGRAM_COLUMN, HISTOGRAM, ColumnType.BINARY, Column.Semantic.FIELD, true);

    /// Keeps a small metric in one region, and lets a large one spread by its labels.
    public static final PartitionHash HASH = new PartitionHash(DATA_ID_COLUMN, true);

    private MetricTables() {}

    public static TableSchema physicalSchema(Column time, Column value, MergeMode mode) {
        return new TableSchema(
                1,
                List.of(
                        numbered(TIME_COLUMN, time),
                        numbered(VALUE_COLUMN, value),
                        tag(DATA_ID_COLUMN, DATA_ID),
                        tag(LABELS_COLUMN, LABELS)),
                mode);
    }

    /// Whether it is a physical or logical table with the [#HISTOGRAM_FIELD].
    public static boolean hasHistograms(Table table) {
        return (table.isPhysical() || table.isLogical())
                && table.schema().column(HISTOGRAM_COLUMN).isPresent();
    }

    private static Column numbered(int id, Column column) {
        return new Column(
                id,
                column.name(),
                column.type(),
                column.semantic(),
                id == VALUE_COLUMN,
                column.defaultValue(),
                Optional.empty(),
                column.attributes());
    }

    private static Column tag(int id, String name) {
        return new Column(id, name, ColumnType.STRING, Column.Semantic.TAG, true);
    }

    /// Spreads the logical tables evenly. Each lies in one region.
    public static PartitionRule partitions(int regionCount) {
        if (regionCount == 1) {
            return PartitionRule.SINGLE;
        }
        var regions = new ArrayList<PartitionExpr>();
        for (int i = 0; i < regionCount; i++) {
            var from = border(PartitionExpr.Operator.GT_EQ, i, regionCount);
            var before = border(PartitionExpr.Operator.LT, i + 1, regionCount);
            regions.add(
                    i == 0
                            ? before
                            : i == regionCount - 1 ? from : new PartitionExpr.And(from, before));
        }
        return new PartitionRule(List.of(DATA_ID), regions);
    }

    /// The same shares as ranges of [#HASH]; empty if the rule is none of [#partitions].
    public static Optional<PartitionRule> hashed(PartitionRule rule) {
        int count = rule.regionCount();
        if (!rule.regions().equals(partitions(count).regions())) {
            return Optional.empty();
        }
        var ranges = new ArrayList<PartitionExpr>();
        for (long place = 0; place < count; place++) {
            long next = (((place + 1) << 16) / count) << 48;
            ranges.add(new PartitionExpr.HashRange(HASH, ((place << 16) / count) << 48, next - 1));
        }
        return Optional.of(new PartitionRule(List.of(), ranges, rule.version(), rule.numbers()));
    }

    private static PartitionExpr border(PartitionExpr.Operator operator, long region, int count) {
        return new PartitionExpr.Comparison(
                DATA_ID, operator, new Literal.Text("%04x".formatted((region << 16) / count)));
    }

    /// Draws an id such as `3fa9c2d1:up`. The name in it tells a reader of the files, or of a
    /// restored physical table, which metric a row belongs to.
    public static String newDataId(String name, Randomness randomness) {
        return HexFormat.of().toHexDigits((int) randomness.nextLong()) + ":" + name;
    }

    /// A logical table as SQL sees it. Its columns are sorted by name, as in GreptimeDB.
    ///
    /// @param labels one with the name of the time or of a field is no tag
    public static Table logical(TableName name, List<String> labels, Table.Storage storage) {
        var physical = storage.physical();
        var schema = physical.schema();
        var columns = new TreeMap<String, Column>();
        for (var column : List.of(schema.timeIndex(), schema.fields().getFirst())) {
            columns.put(column.name(), column);
        }
        if (hasHistograms(physical) && labels.contains(HISTOGRAM)) {
            columns.put(HISTOGRAM, HISTOGRAM_FIELD);
        }
        labels.forEach(
                label -> columns.putIfAbsent(label, tag(LABELS_COLUMN + columns.size(), label)));
        var options = new TreeMap<>(schema.options());
        options.keySet().retainAll(Set.of(TableSchema.TTL, TableSchema.DATABASE_TTL));
        options.put(LOGICAL, physical.name().table());
        return new Table(
                physical.id(),
                name,
                new TableSchema(schema.version(), List.copyOf(columns.values()), schema.mergeMode())
                        .withOptions(options),
                physical.partitions(),
                Optional.of(storage));
    }
}
