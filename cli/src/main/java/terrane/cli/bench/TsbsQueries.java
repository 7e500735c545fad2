package terrane.cli.bench;

import terrane.core.Randomness;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The queries of TSBS' cpu-only workload, and `count(*)`. Each call makes a new one, with other
/// hosts and times. Safe for many threads.
public final class TsbsQueries {
    private static final int HOUR_SECONDS = 3_600;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneOffset.UTC);

    private final String table;
    private final int hosts;
    private final long firstSecond;
    private final long endSecond;
    private final Randomness randomness;
    private final Map<String, Supplier<String>> queries = new LinkedHashMap<>();

    /// @param ticks how many rows each host has, from [TsbsCpuStream#FIRST_MILLIS] on
    public TsbsQueries(String table, int hosts, int ticks, Randomness randomness) {
        this.table = table;
        this.hosts = hosts;
        this.firstSecond = TsbsCpuStream.FIRST_MILLIS / 1_000;
        this.endSecond = firstSecond + (long) ticks * TsbsCpuStream.INTERVAL_MILLIS / 1_000;
        this.randomness = randomness;
        for (int fields : new int[] {1, 5}) {
            maxByMinute(fields, 1, 1);
            maxByMinute(fields, 1, 12);
            maxByMinute(fields, 8, 1);
        }
        for (int count : new int[] {1, 8}) {
            add("cpu-max-all-" + count, () -> maxByTime("hour", 10, hosts(count), 8));
        }
        averageByHost("1", 1);
        averageByHost("5", 5);
        averageByHost("all", 10);
        add(
                "high-cpu-1",
                () ->
                        "SELECT * FROM %s WHERE usage_user > 90 AND %s AND %s"
                                .formatted(table, hosts(1), span(12)));
        add(
                "high-cpu-all",
                () -> "SELECT * FROM %s WHERE usage_user > 90 AND %s".formatted(table, span(12)));
        add(
                "lastpoint",
                () ->
                        ("SELECT DISTINCT ON (hostname) * FROM %s"
                                        + " ORDER BY hostname, greptime_timestamp DESC")
                                .formatted(table));
        add("groupby-orderby-limit", this::lastMinutes);
        add("count", () -> "SELECT count(*) FROM " + table);
    }

    private void add(String name, Supplier<String> query) {
        queries.put(name, query);
    }

    private void maxByMinute(int fields, int count, int hours) {
        add(
                "single-groupby-%d-%d-%d".formatted(fields, count, hours),
                () -> maxByTime("minute", fields, hosts(count), hours));
    }

    private void averageByHost(String name, int fields) {
        add(
                "double-groupby-" + name,
                () ->
                        ("SELECT date_trunc('hour', greptime_timestamp) AS hour, hostname, %s FROM"
                             + " %s WHERE %s GROUP BY hour, hostname ORDER BY hour, hostname")
                                .formatted(aggregates("avg", fields), table, span(12)));
    }

    private String maxByTime(String unit, int fields, String hostCondition, int hours) {
        return ("SELECT date_trunc('%s', greptime_timestamp) AS %s, %s FROM %s WHERE %s AND %s"
                        + " GROUP BY %s ORDER BY %s")
                .formatted(
                        unit,
                        unit,
                        aggregates("max", fields),
                        table,
                        hostCondition,
                        span(hours),
                        unit,
                        unit);
    }

    private String lastMinutes() {
        long end = endSecond - random((endSecond - firstSecond) / 2);
        return ("SELECT date_trunc('minute', greptime_timestamp) AS minute, max(usage_user) AS most"
                        + " FROM %s WHERE greptime_timestamp < %s GROUP BY minute"
                        + " ORDER BY minute DESC LIMIT 5")
                .formatted(table, time(end));
    }

    private static String aggregates(String function, int fields) {
        return List.of(TsbsCpuData.FIELDS).subList(0, fields).stream()
                .map(field -> "%s(%s) AS %s_%s".formatted(function, field, function, field))
                .collect(Collectors.joining(", "));
    }

    private String hosts(int count) {
        var names = new LinkedHashSet<String>();
        while (names.size() < Math.min(count, hosts)) {
            names.add("'host_" + random(hosts) + "'");
        }
        return "hostname IN (" + String.join(", ", names) + ")";
    }

    /// A condition on the time: so many hours, or all if there are fewer.
    private String span(int hours) {
        long length = Math.min((long) hours * HOUR_SECONDS, endSecond - firstSecond);
        long from = firstSecond + random(endSecond - firstSecond - length + 1);
        return "greptime_timestamp >= %s AND greptime_timestamp < %s"
                .formatted(time(from), time(from + length));
    }

    private static String time(long second) {
        return "TIMESTAMP '" + TIME.format(Instant.ofEpochSecond(second)) + "'";
    }

    private long random(long below) {
        return Math.floorMod(randomness.nextLong(), below);
    }

    /// The names, in the order in which they are usually listed.
    List<String> names() {
        return List.copyOf(queries.keySet());
    }

    /// Returns a new query of this name.
    public String sql(String name) {
        return Objects.requireNonNull(queries.get(name)).get();
    }
}
