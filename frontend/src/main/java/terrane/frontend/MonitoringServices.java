package terrane.frontend;

import terrane.core.Randomness;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.frontend.job.rules.AlertmanagerClient;
import terrane.frontend.job.rules.RuleScheduler;
import terrane.frontend.job.rules.RuleStore;
import terrane.frontend.job.rules.RulesApi;
import terrane.frontend.pipeline.LogWriter;
import terrane.frontend.pipeline.PipelineStore;
import terrane.frontend.protocol.elasticsearch.ElasticsearchApi;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.jaeger.JaegerApi;
import terrane.frontend.protocol.logs.PipelineApi;
import terrane.frontend.protocol.loki.LokiApi;
import terrane.frontend.protocol.otlp.OtlpWriter;
import terrane.frontend.protocol.prometheus.MetricWriter;
import terrane.frontend.protocol.prometheus.MetricsRecorder;
import terrane.frontend.protocol.prometheus.PrometheusApi;
import terrane.frontend.protocol.prometheus.RemoteStorageApi;
import terrane.frontend.statement.StatementExecutor;
import terrane.frontend.write.AutoSchema;
import terrane.wire.tls.NodeTls;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Creates and connects what a frontend needs for metrics, logs, traces and rules.
final class MonitoringServices {
    private final StatementExecutor sql;
    private final MetricWriter metrics;
    private final LogWriter logs;
    private final PipelineStore pipelines;
    private final RuleStore rules;
    private final Clock clock;

    MonitoringServices(StatementExecutor sql, AutoSchema tables, Clock clock) {
        this.sql = sql;
        this.metrics = new MetricWriter(sql, clock);
        this.logs = new LogWriter(sql, tables, clock);
        this.pipelines = new PipelineStore(sql.catalog(), clock);
        this.rules = new RuleStore(logs);
        this.clock = clock;
    }

    OtlpWriter otlp() {
        return new OtlpWriter(metrics, logs, pipelines);
    }

    List<ApiEndpoint> endpoints() {
        return Stream.of(
                        new PrometheusApi(sql, FrontendServer.VERSION).endpoints(),
                        new RemoteStorageApi(sql, metrics).endpoints(),
                        new RulesApi(sql, rules).endpoints(),
                        otlp().endpoints(),
                        new JaegerApi(sql).endpoints(),
                        new PipelineApi(sql, pipelines, logs).endpoints(),
                        new LokiApi(pipelines, logs).endpoints(),
                        new ElasticsearchApi(pipelines, logs).endpoints())
                .flatMap(List::stream)
                .toList();
    }

    /// @return threads that run until they are interrupted
    List<Thread> start(FrontendConfig config, Randomness randomness) {
        var alertmanagers = new AlertmanagerClient(config.monitoring().alertmanagers());
        var scheduler =
                new RuleScheduler(sql, rules, metrics, alertmanagers, clock, randomness.nextUuid());
        var threads = new ArrayList<>(List.of(Threads.virtual("rule-scheduler", scheduler::run)));
        var recorder =
                new MetricsRecorder(
                        sql.catalog(), metrics, config.tls().map(NodeTls::client), clock);
        config.monitoring()
                .metricsInterval()
                .ifPresent(interval ->
                        threads.add(
                                Threads.virtual("metrics-recorder", () -> recorder.run(interval))));
        return threads;
    }
}
