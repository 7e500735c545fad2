package terrane.frontend;

import terrane.core.Randomness;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.frontend.job.LeaseScheduler;
import terrane.frontend.job.MetricsRecorder;
import terrane.frontend.job.rules.AlertmanagerClient;
import terrane.frontend.job.rules.RuleJobs;
import terrane.frontend.job.rules.RuleStore;
import terrane.frontend.pipeline.PipelineStore;
import terrane.frontend.protocol.elasticsearch.ElasticsearchApi;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.importing.ImportApi;
import terrane.frontend.protocol.importing.UploadApi;
import terrane.frontend.protocol.influxql.InfluxQueryApi;
import terrane.frontend.protocol.jaeger.JaegerApi;
import terrane.frontend.protocol.logs.PipelineApi;
import terrane.frontend.protocol.loki.LokiApi;
import terrane.frontend.protocol.otlp.OtlpNames;
import terrane.frontend.protocol.otlp.OtlpWriter;
import terrane.frontend.protocol.prometheus.PrometheusApi;
import terrane.frontend.protocol.prometheus.QuerySyntaxApi;
import terrane.frontend.protocol.prometheus.RemoteStorageApi;
import terrane.frontend.protocol.prometheus.RulesApi;
import terrane.frontend.protocol.prometheus.TsdbAdminApi;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.AuditLog;
import terrane.frontend.statement.StatementExecutor;
import terrane.frontend.statement.series.SeriesDeleter;
import terrane.frontend.write.WriteService;
import terrane.frontend.write.log.LogWriter;
import terrane.wire.tls.NodeTls;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Creates and connects what a frontend needs for metrics, logs, traces and rules.
final class MonitoringServices {
    private final StatementExecutor sql;
    private final StatementExecutor.Catalog catalog;
    private final QueryService queries;
    private final WriteService writes;
    private final LogWriter logs;
    private final PipelineStore pipelines;
    private final RuleStore rules;
    private final AuditLog audit;
    private final Clock clock;

    MonitoringServices(FrontendServer.Services services, Clock clock) {
        this.sql = services.sql();
        this.catalog = services.catalog();
        this.queries = services.queries();
        this.writes = services.writes();
        this.logs = new LogWriter(writes, clock);
        this.pipelines = new PipelineStore(catalog.cache(), catalog.ddl(), clock);
        this.rules = new RuleStore(catalog.cache(), catalog.ddl(), queries, logs);
        this.audit = services.audit();
        this.clock = clock;
    }

    OtlpWriter otlp() {
        return new OtlpWriter(writes, logs, pipelines, new OtlpNames());
    }

    /// @param uploads a folder for temporary files
    List<ApiEndpoint> endpoints(Path uploads) {
        return Stream.of(
                        new PrometheusApi(queries, catalog.cache(), FrontendServer.VERSION)
                                .endpoints(),
                        QuerySyntaxApi.endpoints(),
                        new TsdbAdminApi(new SeriesDeleter(catalog, queries, writes), audit)
                                .endpoints(),
                        new RemoteStorageApi(queries, writes).endpoints(),
                        new InfluxQueryApi(queries, writes, catalog.cache()).endpoints(),
                        new RulesApi(sql, rules).endpoints(),
                        new ImportApi(writes).endpoints(),
                        new UploadApi(writes, uploads, clock).endpoints(),
                        otlp().endpoints(),
                        new JaegerApi(queries, catalog.cache()).endpoints(),
                        new PipelineApi(sql, pipelines, logs).endpoints(),
                        new LokiApi(pipelines, logs).endpoints(),
                        new ElasticsearchApi(pipelines, logs).endpoints())
                .flatMap(List::stream)
                .toList();
    }

    /// @return threads that run until they are interrupted
    List<Thread> start(FrontendConfig config, Randomness randomness) {
        var alertmanagers = new AlertmanagerClient(config.monitoring().alertmanagers());
        var groups =
                new RuleJobs(
                        catalog.cache(),
                        catalog.ddl(),
                        queries,
                        rules,
                        writes,
                        alertmanagers,
                        clock,
                        randomness.nextUuid());
        var scheduler = new LeaseScheduler(groups, clock);
        var threads = new ArrayList<>(List.of(Threads.virtual("rule-scheduler", scheduler::run)));
        var recorder =
                new MetricsRecorder(
                        catalog.cache(),
                        catalog.ddl(),
                        catalog.metasrv(),
                        writes,
                        config.tls().map(NodeTls::client),
                        clock);
        config.monitoring()
                .metricsInterval()
                .ifPresent(interval ->
                        threads.add(
                                Threads.virtual("metrics-recorder", () -> recorder.run(interval))));
        return threads;
    }
}
