package terrane.frontend.protocol.prometheus;

import terrane.core.scan.TimeRange;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.read.QueryService;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromExpr;
import terrane.query.promql.PromValues;
import terrane.query.promql.parse.PromParser;

import tools.jackson.core.JsonGenerator;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Answers `/query_exemplars`: the exemplars of all series that the selectors of a query match.
record ExemplarApi(QueryService queries, CatalogCache cache) {
    void answer(ApiCall call) throws InterruptedException {
        var times =
                new TimeRange(
                        call.parameter("start")
                                .map(PromValues::time)
                                .orElse(-PromValues.MILLIS_MAX),
                        call.parameter("end").map(PromValues::time).orElse(PromValues.MILLIS_MAX));
        if (times.to() < times.from()) {
            throw PromValues.invalid("end timestamp must not be before start timestamp");
        }
        var text = call.parameter("query").orElse("");
        List<List<LabelMatcher>> selectors =
                text.isEmpty()
                        ? List.of()
                        : selectors(PromParser.parse(text, times, 0)).distinct().toList();
        queries.queryMetrics(
                "exemplars of " + text,
                call.session(),
                (store, memory) -> {
                    var search = new ExemplarSearch(queries, cache, call.session(), memory);
                    for (var selector : selectors) {
                        for (var left = store.catalog().portions(selector); left.hasNext(); ) {
                            search.add(left.next(), selector, times);
                        }
                    }
                    PrometheusApi.success(call, List.of(), json -> write(json, search.found()));
                });
    }

    private static Stream<List<LabelMatcher>> selectors(PromExpr expression) {
        return expression instanceof PromExpr.Selection selection
                ? Stream.of(selection.matchers())
                : expression.children().stream().flatMap(ExemplarApi::selectors);
    }

    private static void write(JsonGenerator json, Map<Labels, List<ExemplarSearch.Found>> all) {
        json.writeStartArray();
        all.forEach((series, exemplars) -> {
            json.writeStartObject().writePOJOProperty("seriesLabels", series.toMap());
            json.writeArrayPropertyStart("exemplars");
            for (var exemplar : exemplars) {
                var seconds = BigDecimal.valueOf(exemplar.millis(), 3);
                json.writeStartObject()
                        .writePOJOProperty("labels", exemplar.labels().toMap())
                        .writeStringProperty("value", PromValues.format(exemplar.value()))
                        .writeName("timestamp")
                        .writeNumber(seconds.stripTrailingZeros().toPlainString())
                        .writeEndObject();
            }
            json.writeEndArray().writeEndObject();
        });
        json.writeEndArray();
    }
}
