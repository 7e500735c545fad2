package terrane.frontend.job.rules;

import terrane.core.TerraneException;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Sends alerts to every Alertmanager. They keep a person from being told twice. Thread-safe.
public final class AlertmanagerClient implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AlertmanagerClient.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// An alert ends by itself when so many messages about it are missing.
    private static final int MISSED_MAX = 4;

    /// An Alertmanager takes so many well within the timeout.
    private static final int BATCH_ALERTS_MAX = 256;

    /// With these, an Alertmanager or a proxy objects to what a batch has. Others may pass.
    private static final Set<Integer> REFUSALS = Set.of(400, 413, 422);

    private enum Outcome {
        TAKEN,
        REFUSED,
        FAILED
    }

    private final List<URI> urls;
    private final Optional<HttpClient> client;

    /// @param roots such as `http://alertmanager:9093`
    public AlertmanagerClient(List<URI> roots) {
        urls =
                roots.stream()
                        .map(root ->
                                URI.create(root.toString().replaceFirst("/*$", "/api/v2/alerts")))
                        .toList();
        client =
                roots.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                HttpClient.newBuilder()
                                        .version(HttpClient.Version.HTTP_1_1)
                                        .connectTimeout(TIMEOUT)
                                        .build());
    }

    /// @return the alerts that one of them has taken; all if there is none
    List<Alert> send(List<Alert> alerts, long now, long intervalMillis)
            throws InterruptedException {
        if (client.isEmpty()) {
            return alerts;
        }
        var taken = new ArrayList<Alert>();
        var warned = new HashSet<URI>();
        long validUntil = now + MISSED_MAX * Math.max(intervalMillis, Alert.RESEND_MILLIS);
        // One that fails gets no more now, so it costs one timeout.
        var taking = new ArrayList<>(urls);
        for (int from = 0; from < alerts.size() && !taking.isEmpty(); from += BATCH_ALERTS_MAX) {
            var batch = alerts.subList(from, Math.min(alerts.size(), from + BATCH_ALERTS_MAX));
            byte[] body =
                    JsonMapper.shared()
                            .writeValueAsBytes(
                                    batch.stream().map(each -> message(each, validUntil)).toList());
            boolean isTaken = false;
            for (var url : List.copyOf(taking)) {
                var outcome = post(client.get(), url, body, warned);
                isTaken |= outcome == Outcome.TAKEN;
                if (outcome == Outcome.FAILED) {
                    taking.remove(url);
                }
            }
            taken.addAll(isTaken ? batch : List.of());
        }
        return taken;
    }

    private static Map<String, Object> message(Alert alert, long validUntil) {
        return Map.of(
                "labels", alert.labels(),
                "annotations", alert.annotations(),
                "startsAt",
                        Instant.ofEpochMilli(
                                        alert.isActive()
                                                ? alert.changedMillis()
                                                : alert.activeMillis())
                                .toString(),
                "endsAt",
                        Instant.ofEpochMilli(alert.isActive() ? validUntil : alert.changedMillis())
                                .toString());
    }

    /// @param warned the log has a line about these already
    private static Outcome post(HttpClient client, URI url, byte[] body, Set<URI> warned)
            throws InterruptedException {
        var request =
                HttpRequest.newBuilder(url)
                        .timeout(TIMEOUT)
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofByteArray(body));
        var outcome = Outcome.FAILED;
        String cause;
        try {
            var reply =
                    client.send(
                            request.build(),
                            BodyHandlers.limiting(BodyHandlers.ofString(), 1 << 20));
            if (reply.statusCode() / 100 == 2) {
                return Outcome.TAKEN;
            }
            outcome = REFUSALS.contains(reply.statusCode()) ? Outcome.REFUSED : outcome;
            cause = reply.statusCode() + " " + TerraneException.quoted(reply.body());
        } catch (IOException e) {
            cause = e.toString();
        }
        if (warned.add(url) || outcome == Outcome.FAILED) {
            LOG.log(
                    Level.WARNING,
                    "an Alertmanager has not taken alerts; they are sent again: url={0} cause={1}",
                    url,
                    cause);
        }
        return outcome;
    }

    @Override
    public void close() {
        client.ifPresent(HttpClient::shutdownNow);
    }
}
