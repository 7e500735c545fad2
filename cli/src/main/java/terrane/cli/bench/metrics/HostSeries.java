package terrane.cli.bench.metrics;

import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.Labels;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// One of the series that every host has.
///
/// @param labels without those of the host
record HostSeries(Labels labels, Course course) {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private static final int BUCKETS = 40;

    /// How the values of a series change.
    enum Course {
        /// A size or a setting.
        FIXED,
        /// A counter of errors.
        ZERO,
        /// A counter of events or bytes.
        COUNT,
        /// A counter of hundredths of seconds.
        SECONDS,
        /// Whole pages of memory, which change at every fourth scrape.
        BYTES,
        /// A gauge with two decimals.
        LEVEL,
        /// A measured time, all of whose digits change.
        DURATION,
        /// A native histogram of durations.
        HISTOGRAM
    }

    /// Reads `series.txt`, which describes its own form.
    static List<HostSeries> all() {
        return read("series.txt");
    }

    /// @param file a resource in the form of `series.txt`
    static List<HostSeries> read(String file) {
        var all = new ArrayList<HostSeries>();
        var prefix = "";
        var dimensions = List.of(Labels.EMPTY);
        for (var line : lines(file)) {
            var words = List.of(line.strip().split(" +", -1));
            var rest = words.subList(1, words.size());
            if (!line.startsWith(" ")) {
                prefix = words.getFirst();
                dimensions = combinations(rest);
                continue;
            }
            var course = Course.valueOf(words.getFirst().toUpperCase(Locale.ROOT));
            for (var suffix : rest) {
                for (var labels : dimensions) {
                    all.add(new HostSeries(labels.with(Labels.NAME, prefix + suffix), course));
                }
            }
        }
        return all;
    }

    /// @param labels each as `name=value,value`
    private static List<Labels> combinations(List<String> labels) {
        var all = List.of(Labels.EMPTY);
        for (var label : labels) {
            var parts = List.of(label.split("[=,]", -1));
            var more = new ArrayList<Labels>();
            for (var others : all) {
                parts.stream()
                        .skip(1)
                        .forEach(value -> more.add(others.with(parts.getFirst(), value)));
            }
            all = more;
        }
        return all;
    }

    /// Of a resource of this package, without comments and empty lines.
    static List<String> lines(String file) {
        try (var in = Objects.requireNonNull(HostSeries.class.getResourceAsStream(file), file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read resource " + file, e);
        }
    }

    /// The same in every run. Counters never fall.
    ///
    /// @param seed differs for each series of each host
    double value(long seed, int scrape) {
        long own = mix(seed);
        long noise = mix(own + scrape);
        long step = 2L << (own % 16);
        long hundredths = 2 + own % 350;
        return switch (course) {
            case FIXED -> (double) (1L << (own % 32));
            case ZERO -> 0;
            case COUNT -> (double) (own % 1_000_000 + step * scrape + noise % step);
            case SECONDS, HISTOGRAM ->
                    (own % 1_000_000 + hundredths * scrape + noise % hundredths) / 100.0;
            case BYTES -> 4_096.0 * (own % 1_000_000 + mix(own + scrape / 4) % 256);
            case LEVEL -> (own % 400 + noise % 50) / 100.0;
            case DURATION -> (10_000 + noise % (100 * step)) / 1e9;
        };
    }

    /// As [#value]. The buckets in the middle grow at each scrape, those at the ends once in many.
    NativeHistogram histogram(long seed, int scrape) {
        double[] counts = new double[BUCKETS];
        for (int i = 0; i < BUCKETS; i++) {
            long depth = 1L + Math.min(i, BUCKETS - 1 - i);
            long hundredths = 1 + depth * depth;
            long own = mix(seed * BUCKETS + i);
            counts[i] =
                    (double)
                            Math.floorDiv(
                                    hundredths * (200 + own % 50 + scrape)
                                            + mix(own + scrape) % hundredths,
                                    100);
        }
        var buckets = HistogramBuckets.of(-50, counts);
        return NativeHistogram.exponential(
                3,
                0x1p-128,
                0,
                buckets.total(),
                value(seed, scrape),
                buckets,
                HistogramBuckets.NONE);
    }

    /// Not negative.
    private static long mix(long number) {
        long mixed = (number + 1) * MULTIPLIER;
        return ((mixed ^ (mixed >>> 31)) * MULTIPLIER) >>> 16;
    }
}
