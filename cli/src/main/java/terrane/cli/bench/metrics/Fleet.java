package terrane.cli.bench.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The hosts that report, and when they do.
///
/// @param series of each host
/// @param hosts that report at a time; each has a place, numbered from 0
/// @param scrapes of each place
/// @param churnPercent of the places get another host every [#CHURN_SCRAPES] scrapes
/// @param end behind the last sample
record Fleet(List<HostSeries> series, int hosts, int scrapes, int churnPercent, Instant end) {
    static final Duration INTERVAL = Duration.ofSeconds(15);
    static final int CHURN_SCRAPES = 10;

    /// The number of the host at a place. The places get new hosts in turn.
    long host(int place, int scrape) {
        long replaced = replaced(scrape);
        return place + hosts * (replaced / hosts + (place < replaced % hosts ? 1 : 0));
    }

    private long replaced(int scrape) {
        return (long) (scrape / CHURN_SCRAPES) * hosts * churnPercent / 100;
    }

    static String instance(long host) {
        return "node-" + host + ".example.net:9100";
    }

    /// Prometheus spreads its scrapes over the interval.
    long millis(int place, int scrape) {
        long interval = INTERVAL.toMillis();
        return end.toEpochMilli() - (scrapes - scrape) * interval + place * interval / hosts;
    }

    /// The same hosts, once so many scrapes of each are written.
    Fleet after(int written) {
        return new Fleet(
                series,
                hosts,
                written,
                churnPercent,
                end.plus(INTERVAL.multipliedBy(written - scrapes)));
    }

    Duration length() {
        return INTERVAL.multipliedBy(scrapes);
    }

    /// At one time.
    long activeSeries() {
        return (long) hosts * series.size();
    }

    /// With those that have ended.
    long allSeries() {
        return (hosts + replaced(scrapes - 1)) * series.size();
    }
}
