package terrane.metasrv.live;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/// The metrics of the last hour, one value of each every ten seconds.
final class MetricHistory {
    static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final int POINTS_MAX = 360;

    /// With 1.4 KB for each, 28 MB. Further ones are left out until others have been gone for an
    /// hour.
    private static final int SERIES_MAX = 20_000;

    private final long[] times = new long[POINTS_MAX];

    /// By name; the values are in the order of `times`, and NaN where there was none.
    private final TreeMap<String, float[]> series = new TreeMap<>();

    /// How many points were ever added. The next one replaces the oldest.
    private long pointCount;

    synchronized void add(Instant at, Map<String, Double> values) {
        int slot = (int) (pointCount++ % POINTS_MAX);
        times[slot] = at.toEpochMilli();
        series.values().forEach(points -> points[slot] = Float.NaN);
        values.forEach((name, value) -> {
            if (series.containsKey(name) || series.size() < SERIES_MAX) {
                series.computeIfAbsent(name, _ -> empty())[slot] = value.floatValue();
            }
        });
        if (slot == 0) {
            series.values().removeIf(MetricHistory::isEmpty);
        }
    }

    private static float[] empty() {
        var points = new float[POINTS_MAX];
        Arrays.fill(points, Float.NaN);
        return points;
    }

    private static boolean isEmpty(float[] points) {
        for (float point : points) {
            if (!Float.isNaN(point)) {
                return false;
            }
        }
        return true;
    }

    /// Returns `times`, and `series` by name with a value or null for each of the times.
    ///
    /// @param since leaves out the points up to this time
    synchronized ObjectNode document(Instant since) {
        long first = Math.max(0, pointCount - POINTS_MAX);
        while (first < pointCount && times[(int) (first % POINTS_MAX)] <= since.toEpochMilli()) {
            first++;
        }
        var document = JsonNodeFactory.instance.objectNode();
        document.put("interval_ms", INTERVAL.toMillis());
        var shownTimes = document.putArray("times");
        for (long point = first; point < pointCount; point++) {
            shownTimes.add(times[(int) (point % POINTS_MAX)]);
        }
        var all = document.putObject("series");
        for (var one : series.entrySet()) {
            add(one.getValue(), first, all.putArray(one.getKey()));
        }
        return document;
    }

    private void add(float[] points, long first, ArrayNode shown) {
        for (long point = first; point < pointCount; point++) {
            float value = points[(int) (point % POINTS_MAX)];
            if (Float.isNaN(value)) {
                shown.addNull();
            } else {
                shown.add(value);
            }
        }
    }
}
