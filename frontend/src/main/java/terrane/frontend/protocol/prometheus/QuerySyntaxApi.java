package terrane.frontend.protocol.prometheus;

import org.jspecify.annotations.NullMarked;

import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.query.promql.parse.PromFormatter;
import terrane.query.promql.parse.SyntaxDescription;

import java.util.List;
import java.util.function.Function;

/// The routes of Prometheus' API that read a query without evaluating it.
@NullMarked
public final class QuerySyntaxApi {
    private QuerySyntaxApi() {}

    public static List<ApiEndpoint> endpoints() {
        return List.of(
                endpoint("/format_query", PromFormatter::format),
                endpoint("/parse_query", SyntaxDescription::of));
    }

    private static ApiEndpoint endpoint(String path, Function<String, Object> answer) {
        return PrometheusApi.endpoint(
                path, call -> PrometheusApi.success(call, answer.apply(call.required("query"))));
    }
}
