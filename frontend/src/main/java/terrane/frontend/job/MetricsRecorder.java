package terrane.frontend.job;

import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.session.Session;
import terrane.frontend.write.MetricSamples;
import terrane.frontend.write.WriteService;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.parse.PromParser;
import terrane.wire.message.FrontendRequest.ListNodes;
import terrane.wire.message.NodeReport;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

import javax.net.ssl.SSLContext;

/// Reads `/metrics` of all nodes as Prometheus would, and stores the samples in the cluster. Their
/// times are multiples of the interval, so several frontends that do this write the same rows.
public final class MetricsRecorder {
    private static final System.Logger LOG = System.getLogger(MetricsRecorder.class.getName());

    private static final String DATABASE = "terrane_metrics";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// A node with 10,000 regions has 700 KB.
    private static final long REPLY_BYTES_MAX = 8 << 20;

    private static final int NODES_AT_ONCE_MAX = 8;

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final MetasrvClient metasrv;
    private final WriteService writes;
    private final Optional<SSLContext> tls;
    private final Clock clock;
    private final Semaphore permits = new Semaphore(NODES_AT_ONCE_MAX);

    /// @param tls with which frontends and metasrvs speak HTTPS
    public MetricsRecorder(
            CatalogCache cache,
            DdlClient ddl,
            MetasrvClient metasrv,
            WriteService writes,
            Optional<SSLContext> tls,
            Clock clock) {
        this.cache = cache;
        this.ddl = ddl;
        this.metasrv = metasrv;
        this.writes = writes;
        this.tls = tls;
        this.clock = clock;
    }

    /// Runs until this thread is interrupted.
    public void run(Duration interval) {
        var builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(TIMEOUT);
        tls.ifPresent(builder::sslContext);
        var client = builder.build();
        try {
            while (true) {
                long now = clock.now().toEpochMilli();
                long next = (now / interval.toMillis() + 1) * interval.toMillis();
                clock.sleep(Duration.ofMillis(next - now));
                recordAll(client, next);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            client.shutdownNow();
        }
    }

    private void recordAll(HttpClient client, long millis) throws InterruptedException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            if (cache.object(ObjectKey.database(DATABASE)).isEmpty()) {
                var options = new TreeMap<>(Map.of(TableSchema.TTL, "7days"));
                var database = new CatalogObject.Database(DATABASE, options);
                ddl.replace(CatalogObject.Replacement.create(database));
            }
            var tasks = new ArrayList<Callable<Long>>();
            for (var node : metasrv.call(new ListNodes(), TIMEOUT).nodes()) {
                tasks.add(() -> record(client, node, millis));
            }
            threads.invokeAll(tasks).stream()
                    .filter(task -> task.state() == Future.State.FAILED)
                    .findFirst()
                    .ifPresent(task -> report(task.exceptionNow()));
        } catch (TerraneException e) {
            report(e);
        }
    }

    private static void report(Throwable cause) {
        LOG.log(Level.WARNING, "the cluster's own metrics were not stored: cause={0}", cause);
    }

    private long record(HttpClient client, NodeReport node, long millis)
            throws InterruptedException {
        permits.acquire();
        try {
            var role = node.kind().toLowerCase(Locale.ROOT);
            var target = Map.of("job", "terrane", "role", role, "instance", node.http().toString());
            var text = node.alive() ? read(client, node) : Optional.<String>empty();
            var samples = new MetricSamples();
            (text.orElse("") + "\nup " + (text.isPresent() ? 1 : 0))
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(line -> add(line, target, millis, samples));
            var self = Session.Client.ofTask(DATABASE, Optional.empty(), cache::access);
            return writes.write(
                    samples, new Session(self, DATABASE, TIMEOUT), MetricTables.DEFAULT_NAME);
        } finally {
            permits.release();
        }
    }

    private Optional<String> read(HttpClient client, NodeReport node) throws InterruptedException {
        var scheme = tls.isPresent() && node.node().isEmpty() ? "https://" : "http://";
        var request = HttpRequest.newBuilder(URI.create(scheme + node.http() + "/metrics"));
        try {
            var reply =
                    client.send(
                            request.timeout(TIMEOUT).build(),
                            BodyHandlers.limiting(BodyHandlers.ofString(), REPLY_BYTES_MAX));
            return Optional.of(reply.body()).filter(_ -> reply.statusCode() == 200);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "a node does not report its metrics: " + node.http(), e);
            return Optional.empty();
        }
    }

    /// @param line such as `a_total{region_id="7"} 12.0`; a label may have a blank, a value not
    private static void add(
            String line, Map<String, String> target, long millis, MetricSamples samples) {
        int blank = line.lastIndexOf(' ');
        var labels = new HashMap<>(target);
        for (LabelMatcher label : PromParser.selector(line.substring(0, blank))) {
            labels.put(label.name(), label.value());
        }
        samples.series(Labels.of(labels));
        samples.add(millis, Double.parseDouble(line.substring(blank).replace("Inf", "Infinity")));
    }
}
