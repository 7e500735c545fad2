package terrane.frontend.protocol.prometheus;

import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.core.table.MetricTables;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.read.QueryService;
import terrane.frontend.write.WriteService;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.PromValues;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The endpoints of remote write and remote read.
public record RemoteStorageApi(QueryService reads, WriteService writes, ShapeCache shapes) {
    private static final String SAMPLES = "X-Prometheus-Remote-Write-Samples-Written";
    private static final String HISTOGRAMS = "X-Prometheus-Remote-Write-Histograms-Written";
    private static final String EXEMPLARS = "X-Prometheus-Remote-Write-Exemplars-Written";

    public RemoteStorageApi(QueryService reads, WriteService writes) {
        this(reads, writes, new ShapeCache());
    }

    public List<ApiEndpoint> endpoints() {
        return Stream.of("/v1/prometheus", PrometheusApi.PREFIX)
                .flatMap(prefix ->
                        Stream.of(
                                new ApiEndpoint("POST", prefix + "/write", this::write),
                                new ApiEndpoint("POST", prefix + "/read", this::read)))
                .toList();
    }

    private void write(ApiCall call) throws IOException, InterruptedException {
        if (call.parameter("get_vm_proto_version").isPresent()) {
            // VictoriaMetrics' agent then sends zstd.
            call.send(200, "text/plain", new byte[] {'1'});
            return;
        }
        List.of(SAMPLES, HISTOGRAMS, EXEMPLARS).forEach(header -> call.setHeader(header, "0"));
        var type = call.contentType();
        boolean isSecond = type.contains("io.prometheus.write.v2.Request");
        if (type.contains("proto=") && !isSecond && !type.contains("prometheus.WriteRequest")) {
            call.sendJson(
                    415,
                    Map.of(
                            "error",
                            "unknown message; send prometheus.WriteRequest or"
                                    + " io.prometheus.write.v2.Request"));
            return;
        }
        var physical = call.parameter("physical_table").orElse(MetricTables.DEFAULT_NAME);
        var result =
                call.decodeBlock(body ->
                        writes.write(
                                new RemoteWriteRequest(body, isSecond, shapes),
                                call.session(),
                                physical));
        var samples = result.decoded();
        long written = result.count();
        long histograms = samples.writtenHistograms();
        call.setHeader(SAMPLES, Long.toString(written - histograms));
        call.setHeader(HISTOGRAMS, Long.toString(histograms));
        call.setHeader(EXEMPLARS, Long.toString(samples.writtenExemplars()));
        if (samples.refusedCount() > 0) {
            throw TerraneException.rejected(
                    samples.code(),
                    "%d samples were written and %d refused: %s",
                    written,
                    samples.refusedCount(),
                    samples.reason());
        }
        call.send(204);
    }

    /// Answers with plain samples, which every Prometheus accepts.
    private void read(ApiCall call) throws IOException, InterruptedException {
        record Query(List<LabelMatcher> matchers, TimeRange times) {}
        var queries = new ArrayList<Query>();
        for (var query : new ProtoMessage(call.body(true)).all(1)) {
            var matchers = new ArrayList<LabelMatcher>();
            for (var matcher : query.all(3)) {
                long kind = matcher.number(1); // =, !=, =~, !~
                matchers.add(
                        new LabelMatcher(
                                matcher.text(2), kind >= 2, kind % 2 == 1, matcher.text(3)));
            }
            queries.add(new Query(matchers, new TimeRange(time(query, 1), time(query, 2))));
        }
        reads.queryMetrics(
                "remote read " + queries,
                call.session(),
                (store, memory) -> {
                    var response = new RemoteReadResponse(store, memory);
                    for (var query : queries) {
                        response.add(query.matchers(), query.times());
                    }
                    memory.endTurn();
                    call.setHeader("Content-Encoding", "snappy");
                    response.send(call.stream(ApiCall.PROTOBUF));
                });
    }

    private static long time(ProtoMessage query, int field) throws IOException {
        return Math.clamp(query.number(field), -PromValues.MILLIS_MAX, PromValues.MILLIS_MAX);
    }
}
