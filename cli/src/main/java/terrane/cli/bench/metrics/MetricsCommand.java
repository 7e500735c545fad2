package terrane.cli.bench.metrics;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import terrane.cli.bench.BenchClusterOptions;
import terrane.cli.client.MetricsClient;
import terrane.cli.client.PrometheusClient;
import terrane.cli.client.SqlClient;
import terrane.cli.process.ExitCode;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.core.time.Durations;
import terrane.core.time.SystemClock;

import java.net.URI;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.Callable;

/// `terrane bench metrics`.
@Command(
        name = "metrics",
        mixinStandardHelpOptions = true,
        description = {
            "Writes the samples of a fleet of machines by Prometheus' remote write, as fast as the"
                + " server takes them. Then asks the PromQL of one host's dashboard, and queries"
                + " about all hosts. In Terrane it drops and uses the database bench_metrics.",
            "%nThe exit code is 1 if a write or a query failed, or samples are missing."
        },
        footer = {"", ExitCode.HELP})
public final class MetricsCommand implements Callable<Integer> {
    private static final String DATABASE = "bench_metrics";

    /// After so many samples of each series, the log no longer pays for their beginning.
    private static final int FIRST_SCRAPES = 20;

    /// Some servers do not show their latest samples.
    private static final Duration END_DELAY = Duration.ofMinutes(2);

    @Spec private @Nullable CommandSpec spec;

    @Mixin(name = "cluster")
    private BenchClusterOptions options = new BenchClusterOptions();

    @Option(
            names = "--write-url",
            paramLabel = "URL",
            description = "measure any server instead: where it takes remote write")
    private @Nullable URI writeUrl;

    @Option(
            names = "--query-url",
            paramLabel = "URL",
            description = "with --write-url: its HTTP API, up to /api/v1")
    private @Nullable URI queryUrl;

    @Option(
            names = "--series",
            paramLabel = "N",
            defaultValue = "100000",
            description =
                    "how many are active at a time, rounded up to whole hosts of 500; default"
                            + " ${DEFAULT-VALUE}")
    private int series;

    @Option(
            names = "--samples",
            paramLabel = "N",
            defaultValue = "240",
            description = "how often the hosts are scraped, 15 s apart; default ${DEFAULT-VALUE}")
    private int samples;

    @Option(
            names = "--churn",
            paramLabel = "PERCENT",
            defaultValue = "0",
            description =
                    "how many of the hosts are replaced every ten samples; default"
                            + " ${DEFAULT-VALUE}")
    private int churn;

    @Option(
            names = "--request-samples",
            paramLabel = "N",
            defaultValue = "2000",
            description = "samples in each request; default ${DEFAULT-VALUE}")
    private int requestSamples;

    @Option(
            names = "--connections",
            paramLabel = "N",
            defaultValue = "2",
            description = "how many requests are written at a time; default ${DEFAULT-VALUE}")
    private int connections;

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            defaultValue = "15s",
            description = "between the last sample and the first query; default ${DEFAULT-VALUE}")
    private String pause = "";

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "how often all queries are asked; default ${DEFAULT-VALUE}")
    private int rounds;

    @Option(
            names = "--range",
            paramLabel = "TIME",
            defaultValue = "1h",
            description =
                    "how much time the queries show, in up to 240 steps; default ${DEFAULT-VALUE}")
    private String range = "";

    @Option(
            names = "--long-windows",
            description = "also ask queries whose windows are as long as that range")
    private boolean longWindows;

    @Option(
            names = "--under-load",
            description = "at the end, ask the dashboard again while further samples are written")
    private boolean underLoad;

    @Option(
            names = "--histograms",
            description =
                    "each host has 24 native histograms and one gauge instead, and the queries ask"
                            + " for quantiles, counts and means; try it with --series 2000")
    private boolean histograms;

    @Option(
            names = "--pods",
            description =
                    "each host has the classic histograms of five pods instead; each series has"
                            + " labels of its own, of about 350 bytes")
    private boolean pods;

    @Option(names = "--json", description = "print one JSON object, for scripts")
    private boolean json;

    private final Clock clock = new SystemClock();

    @Override
    public Integer call() throws InterruptedException {
        check("--series", 1, series, 1_000_000_000);
        check("--samples", 2, samples, 1_000_000);
        check("--churn", 0, churn, 100);
        check("--request-samples", 1, requestSamples, 100_000);
        check("--connections", 1, connections, 256);
        check("--rounds", 1, rounds, 1_000);
        if (histograms && pods) {
            throw invalid("give either --histograms or --pods");
        }
        if (longWindows && (histograms || pods)) {
            throw invalid(
                    "--long-windows needs the usual series; leave out --histograms and --pods");
        }
        if (range().compareTo(Duration.ofMinutes(1)) < 0) {
            throw invalid("--range must be at least 1m, not " + range);
        }
        var _ = Durations.parse("--pause", pause);
        var report = writeUrl == null && queryUrl == null ? ofCluster() : ofUrls();
        System.out.println(json ? report.json() : report.text());
        return report.isClean() ? ExitCode.OK : ExitCode.FAILED;
    }

    private Duration range() {
        return Durations.parse("--range", range);
    }

    private static void check(String option, int least, int value, int most) {
        if (value < least || value > most) {
            throw invalid("%s must be from %d to %d, not %d".formatted(option, least, most, value));
        }
    }

    private static TerraneException invalid(String text) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "%s", text);
    }

    private MetricsReport ofUrls() throws InterruptedException {
        if (writeUrl == null || queryUrl == null || !isHttp(writeUrl) || !isHttp(queryUrl)) {
            throw invalid("give both --write-url and --query-url, each as http://HOST:PORT/PATH");
        }
        var command = Objects.requireNonNull(spec);
        for (var option : Objects.requireNonNull(command.mixins().get("cluster")).options()) {
            if (command.commandLine().getParseResult().hasMatchedOption(option.longestName())) {
                throw invalid("%s has no meaning with --write-url".formatted(option.longestName()));
            }
        }
        return ofServer(new PrometheusClient(writeUrl, queryUrl));
    }

    private static boolean isHttp(URI url) {
        return url.getHost() != null && String.valueOf(url.getScheme()).matches("https?");
    }

    private MetricsReport ofServer(PrometheusClient client) throws InterruptedException {
        try (client) {
            var fleet = fleet();
            var bench = new MetricsBench(fleet, client, clock, System.err::println);
            var load = bench.write(0, samples, senders());
            clock.sleep(Durations.parse("--pause", pause));
            return ask(bench, fleet, load).with(askUnderLoad(bench), null);
        }
    }

    private MetricsReport ofCluster() throws InterruptedException {
        try (var cluster = options.open();
                var sql = new SqlClient(cluster.frontend())) {
            sql.run(
                    "DROP DATABASE IF EXISTS %1$s; CREATE DATABASE %1$s".formatted(DATABASE),
                    TableName.SCHEMA);
            if (!cluster.isStarted()) {
                return ofServer(client(cluster.frontend(), DATABASE));
            }
            try (var client = client(cluster.frontend(), DATABASE);
                    var datanodes = MetricsClient.ofDatanodes(sql)) {
                return withCosts(client, sql, datanodes);
            }
        }
    }

    static PrometheusClient client(Address frontend, String database) {
        var url = "http://%s/v1/prometheus/%s?db=%s";
        return new PrometheusClient(
                URI.create(url.formatted(frontend, "write", database)),
                URI.create(url.formatted(frontend, "api/v1", database)));
    }

    private MetricsReport withCosts(PrometheusClient client, SqlClient sql, MetricsClient datanodes)
            throws InterruptedException {
        var fleet = fleet();
        var bench = new MetricsBench(fleet, client, clock, System.err::println);
        double fileBytes = ClusterMeter.fileBytes(datanodes);
        var cpuBefore = ClusterMeter.cpuTime();
        int first = samples > FIRST_SCRAPES ? FIRST_SCRAPES : 0;
        var load = first == 0 ? Duration.ZERO : bench.write(0, first, senders());
        double logBytes = ClusterMeter.logBytes(datanodes);
        load = load.plus(bench.write(first, samples, senders()));
        clock.sleep(Durations.parse("--pause", pause));
        var cpu = ClusterMeter.cpuTime().minus(cpuBefore).minus(bench.writerCpuTime());
        var report = ask(bench, fleet, load);
        long residentBytes = ClusterMeter.residentBytes();
        ClusterMeter.settle(sql, DATABASE);
        var costs =
                new MetricsReport.Costs(
                        cpu.toNanos() / 1e3 / report.samples(),
                        residentBytes,
                        (ClusterMeter.logBytes(datanodes) - logBytes)
                                / (fleet.activeSeries() * (samples - first)),
                        (ClusterMeter.fileBytes(datanodes) - fileBytes) / report.samples());
        return report.with(askUnderLoad(bench), costs);
    }

    private MetricsReport.@Nullable UnderLoad askUnderLoad(MetricsBench bench)
            throws InterruptedException {
        return underLoad
                ? bench.askUnderLoad(resource("dashboard.promql"), rounds, range(), senders())
                : null;
    }

    private String resource(String name) {
        return (histograms ? "histogram-" : pods ? "pod-" : "") + name;
    }

    private Fleet fleet() {
        var ofHost = HostSeries.read(resource("series.txt"));
        var end = clock.now().minus(END_DELAY).truncatedTo(ChronoUnit.MINUTES);
        return new Fleet(ofHost, Math.ceilDiv(series, ofHost.size()), samples, churn, end);
    }

    private MetricsBench.Senders senders() {
        return new MetricsBench.Senders(connections, requestSamples);
    }

    private MetricsReport ask(MetricsBench bench, Fleet fleet, Duration load) {
        var dashboard = bench.ask(resource("dashboard.promql"), rounds, range());
        var whole = bench.ask(resource("fleet.promql"), rounds, range());
        var windows = longWindows ? bench.ask("windows.promql", rounds, range()) : null;
        long count = fleet.activeSeries() * samples;
        double seconds = load.toNanos() / 1e9;
        return new MetricsReport(
                fleet.activeSeries(),
                fleet.allSeries(),
                count,
                seconds,
                count / seconds,
                bench.repeatedRequests(),
                bench.missingSamples(),
                dashboard,
                whole,
                windows,
                null,
                null);
    }
}
