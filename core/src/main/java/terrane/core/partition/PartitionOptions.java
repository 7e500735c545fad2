package terrane.core.partition;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.time.Durations;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/// The options that say how many regions a table has. A table's own replace those of its database.
///
/// @param regionsMax the balancer splits no table that has so many regions
/// @param splitLoad the part of a datanode's processors from which a region is worth a split
/// @param mergeAfter how long regions must be quiet before the balancer merges them
public record PartitionOptions(int regionsMax, double splitLoad, Duration mergeAfter) {
    public static final String MAX_REGIONS = "max_regions";
    public static final String SPLIT_LOAD = "split_load";
    public static final String MERGE_AFTER = "merge_after";

    /// Of a database: how many regions a new table gets that has no rule.
    public static final String PARTITIONS = "partitions";

    /// Of a database: the tag that leads the hash of such a table.
    public static final String PARTITION_BY = "partition_by";

    /// CREATE TABLE returns only when every region is open, so their number is limited.
    public static final int REGIONS_MAX = 1024;

    public static final PartitionOptions DEFAULT =
            new PartitionOptions(16, 0.1, Duration.ofHours(24));

    private static final Pattern PERCENT =
            Pattern.compile("(100|[1-9][0-9]?|[0-9]{1,2}\\.[0-9]*[1-9]) ?%");

    public static boolean isOne(String name) {
        return isOfDatabase(name)
                || name.equals(MAX_REGIONS)
                || name.equals(SPLIT_LOAD)
                || name.equals(MERGE_AFTER);
    }

    public static boolean isOfDatabase(String name) {
        return name.equals(PARTITIONS) || name.equals(PARTITION_BY);
    }

    /// @throws TerraneException.Rejected if the option cannot have this value
    public static void check(String name, String value) {
        switch (name) {
            case MAX_REGIONS, PARTITIONS -> count(name, value);
            case SPLIT_LOAD -> part(value);
            case MERGE_AFTER -> Durations.parse(name, value);
            default -> {}
        }
    }

    /// These options, but for those that the map sets.
    public PartitionOptions with(Map<String, String> options) {
        var max = options.get(MAX_REGIONS);
        var load = options.get(SPLIT_LOAD);
        var after = options.get(MERGE_AFTER);
        return new PartitionOptions(
                max == null ? regionsMax : count(MAX_REGIONS, max),
                load == null ? splitLoad : part(load),
                after == null ? mergeAfter : Durations.parse(MERGE_AFTER, after));
    }

    /// The rule of a new table for which nobody has given one.
    ///
    /// @param database its options
    /// @param hasBatches whether the cluster can have partitions by batch
    public static PartitionRule defaultRule(
            Map<String, String> database,
            TableSchema schema,
            boolean isPhysical,
            boolean hasBatches) {
        var given = database.get(PARTITIONS);
        int count = given == null ? 1 : count(PARTITIONS, given);
        boolean isByBatch = hasBatches && !isPhysical && schema.mergeMode() == MergeMode.APPEND;
        if (count == 1 || (schema.tags().isEmpty() && !isByBatch)) {
            return PartitionRule.SINGLE;
        }
        var hash =
                schema.tags().stream()
                        .filter(tag -> tag.name().equals(database.get(PARTITION_BY)))
                        .filter(tag -> tag.type().physical() != ColumnType.Physical.DOUBLE)
                        .findFirst()
                        .map(tag -> new PartitionHash(tag.id(), false))
                        .orElse(isByBatch ? PartitionHash.OF_BATCHES : PartitionHash.OF_ALL_TAGS);
        return PartitionRule.hashed(isPhysical ? MetricTables.HASH : hash, count);
    }

    private static int count(String name, String value) {
        if (!value.matches("[1-9][0-9]{0,3}") || Integer.parseInt(value) > REGIONS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s must be a number from 1 to %d, not %s",
                    name,
                    REGIONS_MAX,
                    TerraneException.quoted(value));
        }
        return Integer.parseInt(value);
    }

    private static double part(String value) {
        var matcher = PERCENT.matcher(value);
        if (!matcher.matches()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s must be a part of a datanode's processors, such as '25%%', not %s",
                    SPLIT_LOAD,
                    TerraneException.quoted(value));
        }
        return Double.parseDouble(matcher.group(1)) / 100;
    }
}
