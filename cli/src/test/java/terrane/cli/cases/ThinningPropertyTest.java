package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.xerial.snappy.Snappy;

import terrane.core.bytes.ByteWriter;
import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.SampleSink;
import terrane.frontend.protocol.prometheus.RemoteWrite;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Queries over thinned samples agree with those over all samples. The random series begin, end,
/// pause and are reset at any time, and cross a midnight. The native histograms of `sizes` count
/// what `faults` does, a quarter of it in their lower bucket.
@ExtendWith(CaseCluster.Shared.class)
class ThinningPropertyTest {
    private static final long HOUR = 3_600_000;
    private static final long BEGIN = 21 * HOUR;
    private static final long END = 27 * HOUR;
    private static final long SCRAPE = 30_000;
    private static final int SERIES = 8;

    /// Of a counter from one scrape to the next.
    private static final int RISE_MAX = 100;

    private static final String TABLE = "greptime_physical_table";

    private static final List<String> OF_HISTOGRAMS =
            List.of(
                    "METRIC offset RANGE",
                    "rate(METRIC[RANGE])",
                    "sum(increase(METRIC[RANGE]))",
                    "irate(METRIC[RANGE])",
                    "delta(METRIC[RANGE])",
                    "increase(METRIC[RANGE] anchored)",
                    "first_over_time(METRIC[RANGE])",
                    "avg_over_time(METRIC[RANGE])");

    private final Dice dice = new Dice();

    @Test
    void thinnedSeriesGiveTheSameAnswers(CaseCluster cluster)
            throws IOException, InterruptedException {
        for (int round = 0; round < Dice.rounds(1); round++) {
            try (var whole = cluster.open("whole_property");
                    var thinned = cluster.open("thinned_property")) {
                load(List.of(whole, thinned));
                for (var interval : List.of("10m", "1h")) {
                    thin(thinned, interval + " after 1d");
                    for (var metric : List.of("hits_total", "faults", "level")) {
                        assertThat(count(thinned, metric)).isLessThan(count(whole, metric) / 3);
                    }
                    compare(whole, thinned, interval);
                    compareHistograms(whole, thinned, interval);
                }
            }
        }
    }

    private static void thin(CaseSession session, String option)
            throws IOException, InterruptedException {
        session.execute("ALTER TABLE %s SET downsample = '%s'".formatted(TABLE, option));
        session.execute("ADMIN compact_table('%s')".formatted(TABLE));
    }

    /// Histograms stay as they are until the option names them. Then they are thinned as floats.
    private void compareHistograms(CaseSession whole, CaseSession thinned, String interval)
            throws IOException, InterruptedException {
        var step = (61 + dice.below(200)) + "s";
        if (interval.equals("10m")) {
            assertThat(count(thinned, "sizes")).isEqualTo(count(whole, "sizes"));
            assertSame(whole, thinned, "histogram_count(rate(sizes[7m]))", step, 0);
        }
        thin(thinned, interval + " after 1d, with histograms");
        assertThat(count(thinned, "sizes")).isEqualTo(count(thinned, "faults"));
        for (var range : List.of("2m", "17m", "3h")) {
            for (var query : OF_HISTOGRAMS) {
                var sizes = query.replace("RANGE", range).replace("METRIC", "sizes");
                var faults = query.replace("RANGE", range).replace("METRIC", "faults");
                var expected = query(thinned, "(%s) * 1".formatted(faults), step);
                var counted = "histogram_count(%s)".formatted(sizes);
                assertClose(query(thinned, counted, step), expected, counted, 1e-6);
                var lower = "4 * histogram_fraction(0, 1, %s) * %s > 0".formatted(sizes, counted);
                expected.values().removeIf(value -> value <= 0);
                if (!query.contains("delta")) {
                    assertClose(query(thinned, lower, step), expected, lower, 1e-6);
                }
            }
            for (var function : List.of("resets", "changes", "count_over_time")) {
                var sizes = "%s(sizes[%s])".formatted(function, range);
                var expected = query(thinned, sizes.replace("sizes", "faults"), step);
                assertClose(query(thinned, sizes, step), expected, sizes, 0);
            }
        }
    }

    private void compare(CaseSession whole, CaseSession thinned, String interval)
            throws IOException, InterruptedException {
        // Windows of whole intervals have the same first and last samples, resets and extremes.
        for (var range : List.of(interval, "3h")) {
            for (var function : List.of("min", "max", "first", "last")) {
                var query = "%s_over_time(level[%s])".formatted(function, range);
                assertSame(whole, thinned, query, interval, 0);
            }
            for (var counter : List.of("hits_total", "faults")) {
                assertSame(whole, thinned, "resets(%s[%s])".formatted(counter, range), interval, 0);
                // They differ only in how far they extend a series that begins, ends or pauses.
                var increase = "increase(%s[%s])".formatted(counter, range);
                assertSame(whole, thinned, increase, interval, 3 * RISE_MAX);
                var steady = "rate(%s{id=~\"[01]\"}[%s])".formatted(counter, range);
                assertSame(whole, thinned, steady, interval, 1e-9);
            }
        }
        // At any time a series exists if it did before, and a short window has a plausible rate.
        var step = (61 + dice.below(200)) + "s";
        assertSame(whole, thinned, "level * 0", step, 0);
        assertSame(whole, thinned, "present_over_time(faults[1m])", step, 0);
        assertSame(whole, thinned, "rate(hits_total{id=\"0\"}[2m])", step, 1e-9);
        var rates = query(thinned, "rate(faults[2m])", step);
        assertThat(rates.keySet()).containsAll(query(whole, "rate(faults[2m])", step).keySet());
        assertThat(rates.values()).allMatch(rate -> rate >= 0 && rate <= 1e3 * RISE_MAX / SCRAPE);
    }

    private void assertSame(
            CaseSession whole, CaseSession thinned, String query, String step, double tolerance)
            throws IOException, InterruptedException {
        assertClose(query(thinned, query, step), query(whole, query, step), query, tolerance);
    }

    private void assertClose(
            Map<String, Double> actual,
            Map<String, Double> expected,
            String query,
            double tolerance) {
        assertThat(expected).isNotEmpty();
        assertThat(actual.keySet()).as("%s with %s", query, dice).isEqualTo(expected.keySet());
        expected.forEach((point, value) ->
                assertThat(actual.get(point))
                        .as("%s at %s with %s", query, point, dice)
                        .isCloseTo(value, within(tolerance)));
    }

    /// The values by series and time.
    private static Map<String, Double> query(CaseSession session, String query, String step)
            throws IOException, InterruptedException {
        var form =
                "query=%s&start=%d&end=%d&step=%s"
                        .formatted(CaseSession.encode(query), BEGIN / 1_000, END / 1_000, step);
        var reply =
                session.post(
                        "/v1/prometheus/api/v1/query_range",
                        "application/x-www-form-urlencoded",
                        form.getBytes(StandardCharsets.UTF_8));
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        var values = new TreeMap<String, Double>();
        for (var series : CaseSession.JSON.readTree(reply.body()).get("data").get("result")) {
            for (var point : series.get("values")) {
                values.put(
                        series.get("metric") + "@" + point.get(0),
                        Double.parseDouble(point.get(1).asString()));
            }
        }
        return values;
    }

    private static long count(CaseSession session, String metric)
            throws IOException, InterruptedException {
        var row = session.run("SELECT count(*) FROM " + metric).rows().getFirst();
        return Long.parseLong(row.replaceAll("\\D", ""));
    }

    /// Sends the samples in three flushes that overlap in time.
    private void load(List<CaseSession> sessions) throws IOException, InterruptedException {
        var requests = List.of(new ByteWriter(), new ByteWriter(), new ByteWriter());
        for (var metric : List.of("hits_total", "faults", "level")) {
            for (int id = 0; id < SERIES; id++) {
                var labels = Labels.of(Map.of(Labels.NAME, metric, "id", Integer.toString(id)));
                var parts = new ArrayList<NavigableMap<Long, Double>>();
                requests.forEach(_ -> parts.add(new TreeMap<>()));
                samples(id, metric.equals("level"))
                        .forEach((time, value) -> dice.pick(parts).put(time, value));
                for (int i = 0; i < parts.size(); i++) {
                    var part = parts.get(i);
                    var series =
                            new RawSeries(
                                    labels,
                                    part.keySet().stream().mapToLong(time -> time).toArray(),
                                    part.values().stream().mapToDouble(value -> value).toArray());
                    add(series, requests.get(i));
                }
            }
        }
        for (var session : sessions) {
            for (var request : requests) {
                byte[] body = Snappy.compress(request.toBytes());
                var reply = session.post("/v1/prometheus/write", "application/x-protobuf", body);
                assertThat(reply.statusCode()).as(reply.body()).isLessThan(300);
                session.execute("ADMIN flush_table('%s')".formatted(TABLE));
            }
        }
    }

    private static void add(RawSeries series, ByteWriter request) {
        request.u8(1 << 3 | 2).bytes(RemoteWrite.encode(series));
        if (series.labels().value(Labels.NAME).equals("faults")) {
            request.u8(1 << 3 | 2).bytes(RemoteWrite.encode(sizes(series)));
        }
    }

    private static RawSeries sizes(RawSeries faults) {
        double[] absent = new double[faults.times().length];
        Arrays.fill(absent, SampleSink.ABSENT);
        var sizes =
                new RawSeries(faults.labels().with(Labels.NAME, "sizes"), faults.times(), absent);
        for (int i = 0; i < absent.length; i++) {
            double count = faults.values()[i];
            if (!SampleSink.isAbsent(count)) {
                var buckets = HistogramBuckets.of(0, count / 4, count * 3 / 4);
                var histogram =
                        NativeHistogram.exponential(
                                0, 0, 0, count, count, buckets, HistogramBuckets.NONE);
                sizes.histograms().set(i, histogram);
            }
        }
        return sizes;
    }

    /// Series 0 rises evenly, and series 1 is there all the time.
    private NavigableMap<Long, Double> samples(int id, boolean isGauge) {
        var samples = new TreeMap<Long, Double>();
        boolean isSteady = id < 2;
        long begin = isSteady ? BEGIN - 4 * HOUR : BEGIN + dice.below(2 * (int) HOUR);
        long end = isSteady ? END + HOUR : END - dice.below(2 * (int) HOUR);
        double value = dice.below(100_000);
        for (long time = begin + dice.below((int) SCRAPE); time < end; time += SCRAPE) {
            if (!isSteady && dice.below(200) == 0) {
                samples.put(time, SampleSink.ABSENT);
                time += SCRAPE * dice.below(80);
                continue;
            }
            value = id > 0 && dice.below(100) == 0 ? 0 : value;
            value += id == 0 ? 7 : dice.below(RISE_MAX);
            samples.put(time, isGauge ? 500.0 + dice.below(400) : value);
        }
        return samples;
    }
}
