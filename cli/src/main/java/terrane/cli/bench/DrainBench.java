package terrane.cli.bench;

import terrane.cli.bench.BenchClusterOptions.BenchCluster;
import terrane.cli.bench.WriteWindows.Span;
import terrane.cli.client.AdminClient;
import terrane.cli.client.SqlClient;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Drains a datanode while clients write to all its regions, and lets the regions return.
final class DrainBench {
    private static final String TABLE = "bench_drain";
    private static final int WRITERS = 4;

    /// The hosts of one region, and the rows of one request.
    private static final int ROWS = 100;

    /// From here on the names of all hosts have the same length, so they sort as their numbers do.
    private static final int FIRST_HOST = 1_000_000;

    /// The time before each drain, with which it is compared.
    private static final Duration QUIET = Duration.ofSeconds(4);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(5);

    private final BenchCluster cluster;
    private final AdminClient admin;
    private final SqlClient sql;
    private final Clock clock;

    /// @param regions of each datanode
    /// @param percent of the rows that clients could write
    record Load(int regions, int percent, int drains, Duration warmUp) {}

    /// @param ingestPercent rows in a second during the drain, compared with before
    /// @param atMove for each move the longer of two writes: the last one that the source
    ///   acknowledged, and the first one that the target did
    /// @param longest the longest write to each region during the drain
    /// @param longestBefore the same before the drain
    record Drain(
            double seconds,
            double ingestPercent,
            LatencySummary atMove,
            LatencySummary longest,
            LatencySummary longestBefore) {}

    record Report(int regions, List<Drain> drains, BenchWriters.RowCount rows) {
        boolean isClean() {
            return rows.failedRequests() == 0 && rows.lost() == 0 && rows.doubled() == 0;
        }

        String text() {
            var text = new StringBuilder();
            for (var drain : drains) {
                text.append(
                        String.format(
                                Locale.ROOT,
                                "%d regions in %.1f s, ingest %.0f %%; write at a move: p50 %.0f"
                                    + " ms, p99 %.0f ms; longest write to a region: p50 %.0f ms,"
                                    + " p99 %.0f ms; before the drain: %.0f ms, %.0f ms%n",
                                regions,
                                drain.seconds(),
                                drain.ingestPercent(),
                                drain.atMove().p50(),
                                drain.atMove().p99(),
                                drain.longest().p50(),
                                drain.longest().p99(),
                                drain.longestBefore().p50(),
                                drain.longestBefore().p99()));
            }
            return text
                    + "rows acknowledged %d, lost %d, doubled %d; requests failed %d %s"
                            .formatted(
                                    rows.acknowledged(),
                                    rows.lost(),
                                    rows.doubled(),
                                    rows.failedRequests(),
                                    rows.firstError());
        }
    }

    DrainBench(BenchCluster cluster, AdminClient admin, SqlClient sql) {
        this.cluster = cluster;
        this.admin = admin;
        this.sql = sql;
        this.clock = cluster.clock();
    }

    Report run(Load load) throws InterruptedException {
        var datanodes = RegionMover.datanodes(sql);
        var peer = datanodes.first().toString();
        sql.run("DROP TABLE IF EXISTS " + TABLE + " NOW", "public");
        sql.run(
                MigrationBench.createTable(TABLE, partitions(load.regions() * datanodes.size())),
                "public");
        var hosts = hostsByWriter(peer);
        try (var writers = new BenchWriters(cluster.frontend(), hosts, clock)) {
            writers.start();
            clock.sleep(load.warmUp().dividedBy(2));
            double most = writers.measure(load.warmUp().dividedBy(2), clock);
            if (load.percent() < 100) {
                writers.limit(most * load.percent() / 100, ROWS);
            }
            var spans = new ArrayList<Span>();
            for (int i = 0; i < load.drains(); i++) {
                clock.sleep(QUIET);
                spans.add(drainAndReturn(peer));
            }
            writers.stop();
            var drains =
                    spans.stream().map(span -> summary(span, writers.timelines(), hosts)).toList();
            return new Report(
                    hosts.stream().mapToInt(List::size).sum(), drains, writers.count(sql, TABLE));
        }
    }

    private static String partitions(int regions) {
        var first = IntStream.range(1, regions).mapToObj(i -> "host_" + (FIRST_HOST + i * ROWS));
        return TsbsCpuData.partitions(first.toList());
    }

    /// Divides the hosts of the datanode's regions among the writers.
    private List<List<TsbsCpuData>> hostsByWriter(String peer) throws InterruptedException {
        var query =
                "SELECT region_id FROM information_schema.region_peers WHERE is_leader = 'Yes'"
                        + " AND table_name = '%s' AND peer_id = %s".formatted(TABLE, peer);
        var hosts =
                sql.query(query).rows().stream()
                        .map(row -> RegionId.parse("region_id", row.getFirst().asString()).number())
                        .map(number -> new TsbsCpuData(TABLE, FIRST_HOST + number * ROWS, ROWS, 0))
                        .toList();
        if (hosts.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "datanode %s has got no region; raise --regions",
                    peer);
        }
        return hosts.stream()
                .gather(Gatherers.windowFixed(Math.ceilDiv(hosts.size(), WRITERS)))
                .toList();
    }

    /// @return when the datanode was being drained
    private Span drainAndReturn(String peer) throws InterruptedException {
        long began = clock.nanos();
        long ended;
        admin.drain(peer, "bench", "terrane bench drain");
        try {
            awaitState(peer, List.of("DRAINED"));
            ended = clock.nanos();
        } finally {
            admin.undrain(peer);
        }
        awaitState(peer, List.of());
        return new Span(began, ended);
    }

    private void awaitState(String peer, List<String> wanted) throws InterruptedException {
        long deadline = clock.nanosAfter(DRAIN_TIMEOUT);
        while (!admin.drains().stream()
                .filter(drain -> drain.path("peer_id").asString().equals(peer))
                .map(drain -> drain.path("state").asString())
                .toList()
                .equals(wanted)) {
            if (clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.TIMED_OUT,
                        "the regions of datanode %s do not move; see 'terrane procedure list'",
                        peer);
            }
            clock.sleep(CHECK_INTERVAL);
        }
    }

    private static Drain summary(
            Span drain, List<AckTimeline> writers, List<List<TsbsCpuData>> hosts) {
        var before = new Span(drain.beganNanos() - QUIET.toNanos(), drain.beganNanos());
        return new Drain(
                (drain.endedNanos() - drain.beganNanos()) / 1e9,
                100 * rate(drain, writers) / rate(before, writers),
                atMove(drain, writers, hosts),
                longest(drain, writers, hosts),
                longest(before, writers, hosts));
    }

    private static double rate(Span span, List<AckTimeline> writers) {
        return writers.stream()
                        .mapToDouble(each ->
                                each.firstAfter(span.endedNanos())
                                        - each.firstAfter(span.beganNanos()))
                        .sum()
                / (span.endedNanos() - span.beganNanos());
    }

    /// A writer writes to its regions in turn. The first write after a move may follow the drain.
    private static LatencySummary atMove(
            Span span, List<AckTimeline> writers, List<List<TsbsCpuData>> hosts) {
        var all = new ArrayList<Long>();
        for (int number = 0; number < writers.size(); number++) {
            var writer = writers.get(number);
            int regions = hosts.get(number).size();
            int end = Math.min(writer.size(), writer.firstAfter(span.endedNanos()) + regions);
            for (int i = Math.max(regions, writer.firstAfter(span.beganNanos())); i < end; i++) {
                if (writer.epoch(i) != writer.epoch(i - regions)) {
                    all.add(Math.max(writer.latencyNanos(i), writer.latencyNanos(i - regions)));
                }
            }
        }
        return LatencySummary.of(all);
    }

    /// The request that is on its way at the end counts too.
    private static LatencySummary longest(
            Span span, List<AckTimeline> writers, List<List<TsbsCpuData>> hosts) {
        var all = new ArrayList<Long>();
        for (int number = 0; number < writers.size(); number++) {
            var writer = writers.get(number);
            long[] byRegion = new long[hosts.get(number).size()];
            int end = Math.min(writer.size(), writer.firstAfter(span.endedNanos()) + 1);
            for (int i = writer.firstAfter(span.beganNanos()); i < end; i++) {
                int region = i % byRegion.length;
                byRegion[region] = Math.max(byRegion[region], writer.latencyNanos(i));
            }
            Arrays.stream(byRegion).forEach(all::add);
        }
        return LatencySummary.of(all);
    }
}
