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
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Sends alerts to every Alertmanager. They keep a person from being told twice. Thread-safe.
public final class AlertmanagerClient implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AlertmanagerClient.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// An alert ends by itself when so many messages about it are missing.
    private static final int MISSED_MAX = 4;

    /// An Alertmanager takes so many well within the timeout.
    private static final int BATCH_ALERTS_MAX = 256;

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

    /// @return whether one of them has taken all alerts, or there is none
    boolean send(List<Alert> alerts, long now, long intervalMillis) throws InterruptedException {
        if (client.isEmpty() || alerts.isEmpty()) {
            return true;
        }
        long validUntil = now + MISSED_MAX * Math.max(intervalMillis, Alert.RESEND_MILLIS);
        // One that fails gets no more now, so it costs one timeout.
        var taking = new ArrayList<>(urls);
        for (int from = 0; from < alerts.size() && !taking.isEmpty(); from += BATCH_ALERTS_MAX) {
            var batch = alerts.subList(from, Math.min(alerts.size(), from + BATCH_ALERTS_MAX));
            byte[] body =
                    JsonMapper.shared()
                            .writeValueAsBytes(
                                    batch.stream().map(each -> message(each, validUntil)).toList());
            for (var url : List.copyOf(taking)) {
                if (!post(client.get(), url, body)) {
                    taking.remove(url);
                }
            }
        }
        return !taking.isEmpty();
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

    private static boolean post(HttpClient client, URI url, byte[] body)
            throws InterruptedException {
        var request =
                HttpRequest.newBuilder(url)
                        .timeout(TIMEOUT)
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofByteArray(body));
        String cause;
        try {
            var reply =
                    client.send(
                            request.build(),
                            BodyHandlers.limiting(BodyHandlers.ofString(), 1 << 20));
            if (reply.statusCode() / 100 == 2) {
                return true;
            }
            cause = reply.statusCode() + " " + TerraneException.quoted(reply.body());
        } catch (IOException e) {
            cause = e.toString();
        }
        LOG.log(
                Level.WARNING,
                "an Alertmanager has not taken alerts; they are sent again: url={0} cause={1}",
                url,
                cause);
        return false;
    }

    @Override
    public void close() {
        client.ifPresent(HttpClient::shutdownNow);
    }
}
