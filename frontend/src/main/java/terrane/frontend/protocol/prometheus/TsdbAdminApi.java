package terrane.frontend.protocol.prometheus;

import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.scan.TimeRange;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.session.AuditLog;
import terrane.frontend.session.Session;
import terrane.frontend.statement.series.SeriesDeleter;
import terrane.query.promql.PromValues;
import terrane.query.promql.thinning.PlainSelector;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The part of Prometheus' admin API that deletes series.
public record TsdbAdminApi(SeriesDeleter deleter, AuditLog audit) {
    private static final String PREFIX = PrometheusApi.PREFIX + "/admin/tsdb";
    private static final int NO_CONTENT = 204;

    /// A delete takes time for each sample, and may need much longer than a query is allowed to.
    private static final Duration DELETE_TIMEOUT = Duration.ofHours(1);

    public List<ApiEndpoint> endpoints() {
        return List.of(
                new ApiEndpoint(
                        "POST PUT", PREFIX + "/delete_series", this::delete, PrometheusApi::fail),
                new ApiEndpoint(
                        "POST PUT",
                        PREFIX + "/clean_tombstones",
                        this::clean,
                        PrometheusApi::fail));
    }

    private void delete(ApiCall call) throws InterruptedException {
        readParameters(call);
        var _ = call.required("match[]");
        var texts = call.parameters("match[]");
        var selectors = texts.stream().map(PlainSelector::parse).toList();
        var start = call.parameter("start").map(PromValues::time);
        var end = call.parameter("end").map(PromValues::time);
        var times =
                new TimeRange(
                        start.orElse(-PromValues.MILLIS_MAX), end.orElse(PromValues.MILLIS_MAX));
        if (times.isEmpty()) {
            throw PromValues.invalid("end must not be before start");
        }
        var session = session(call);
        // The selectors come last, because a long entry is cut off.
        var action =
                "DELETE SERIES IN %s%s%s: %s"
                        .formatted(
                                session.schema(),
                                start.map(time -> " FROM " + Instant.ofEpochMilli(time)).orElse(""),
                                end.map(time -> " TO " + Instant.ofEpochMilli(time)).orElse(""),
                                String.join(", ", texts));
        audit.run(
                Optional.of(action),
                session.client(),
                () -> deleter.delete(selectors, times, action, session));
        call.send(NO_CONTENT);
    }

    /// A bound or a database that is overlooked would delete other samples than the client means.
    private static void readParameters(ApiCall call) throws InterruptedException {
        if (call.contentType().startsWith("application/x-www-form-urlencoded")) {
            call.readForm();
        } else if (call.body(false).length > 0) {
            throw PromValues.invalid(
                    "send the parameters in the URL, or as application/x-www-form-urlencoded");
        }
        var names = call.parameterNames();
        for (var name : names) {
            boolean isRepeated =
                    Collections.frequency(names, name) > 1
                            || (!name.equals("match[]") && call.parameters(name).size() > 1);
            if (isRepeated && !name.isEmpty()) {
                throw PromValues.invalid(
                        "give the parameter %s in one place, and only match[] several times"
                                .formatted(TerraneException.quoted(name)));
            }
            if (!Set.of("match[]", "start", "end", "db", "").contains(name)) {
                throw PromValues.invalid(
                        "unknown parameter %s; there are: match[], start, end, db"
                                .formatted(TerraneException.quoted(name)));
            }
        }
    }

    private static Session session(ApiCall call) {
        var session = call.session();
        return call.header("x-greptime-timeout").isPresent()
                ? session
                : new Session(session.client(), session.schema(), DELETE_TIMEOUT);
    }

    private void clean(ApiCall call) throws InterruptedException {
        call.readForm();
        var session = call.session();
        var database = new AccessScope.OneDatabase(session.schema());
        audit.run(
                Optional.of("CLEAN TOMBSTONES IN " + session.schema()),
                session.client(),
                () -> {
                    session.client().check(Privilege.OPERATE, database);
                    deleter.clean(session.schema());
                });
        call.send(NO_CONTENT);
    }
}
