package terrane.core.table;

import terrane.core.TableId;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Says that a logical table was dropped, so that compactions may remove its rows (decision 0077).
/// From format level 6 on, each is an option of the physical table that no statement shows or sets.
///
/// @param physical the option counts only for this table: a clone or a restored table keeps all
///   rows
/// @param millis when it was dropped
public record DroppedMetric(String dataId, TableId physical, long millis) {
    private static final String PREFIX = "dropped_metric.";

    /// Of all such options of a table, which each manifest version repeats: some 800 metrics.
    private static final int CHARS_MAX = 48 << 10;

    /// The clock of a sender may be ahead.
    private static final Duration AHEAD_MAX = Duration.ofMinutes(1);

    public static boolean isOption(String name) {
        return name.startsWith(PREFIX);
    }

    /// By their data ids.
    public static Map<String, DroppedMetric> of(TableId table, TableSchema schema) {
        var dropped = new TreeMap<String, DroppedMetric>();
        all(schema)
                .filter(each -> each.physical.equals(table))
                .forEach(each -> dropped.put(each.dataId, each));
        return dropped;
    }

    private static Stream<DroppedMetric> all(TableSchema schema) {
        return schema.options().entrySet().stream()
                .filter(option -> isOption(option.getKey()))
                .map(option -> {
                    var parts = option.getValue().split("@", -1);
                    return new DroppedMetric(
                            option.getKey().substring(PREFIX.length()),
                            new TableId(Integer.parseInt(parts[0])),
                            Long.parseLong(parts[1]));
                });
    }

    private String option() {
        return PREFIX + dataId;
    }

    private String value() {
        return physical.value() + "@" + millis;
    }

    /// Adds this to the options of its physical table, and removes the oldest for which there is no
    /// room.
    public List<TableAlteration> addTo(TableSchema schema) {
        var changes = new ArrayList<TableAlteration>();
        changes.add(new TableAlteration.SetOption(option(), Optional.of(value())));
        int chars = 0;
        for (var each :
                all(schema)
                        .sorted(Comparator.comparingLong(DroppedMetric::millis).reversed())
                        .toList()) {
            chars += each.option().length() + each.value().length();
            if (chars > CHARS_MAX && !each.dataId.equals(dataId)) {
                changes.add(new TableAlteration.SetOption(each.option(), Optional.empty()));
            }
        }
        return changes;
    }

    /// Rows from this time on stay. A catalog that was recovered from an older copy may have the
    /// logical table again, and its senders go on writing.
    ///
    /// @param type of the time index
    public long endTime(ColumnType type) {
        return Math.ceilDiv(millis + AHEAD_MAX.toMillis(), 1_000) * type.unitsPerSecond();
    }
}
