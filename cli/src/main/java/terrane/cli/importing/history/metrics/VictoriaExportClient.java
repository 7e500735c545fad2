package terrane.cli.importing.history.metrics;

import terrane.cli.importing.history.SourceServer;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Reads VictoriaMetrics' export: lines of `{"metric":{…},"values":[…],"timestamps":[…]}`.
record VictoriaExportClient(SourceServer server) implements SampleReader {
    /// Keeps a line below 500 KiB. Longer series come in several lines.
    private static final int LINE_SAMPLES_MAX = 10_000;

    private static final String VALUES = ",\"values\":[";
    private static final String TIMES = "],\"timestamps\":[";
    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", "application/x-www-form-urlencoded", "Accept-Encoding", "gzip");

    @Override
    public void read(List<LabelMatcher> matchers, TimeRange millis, Receiver receiver)
            throws IOException, InterruptedException {
        var form =
                "match%5B%5D="
                        + URLEncoder.encode(selector(matchers), StandardCharsets.UTF_8)
                        + "&max_rows_per_line="
                        + LINE_SAMPLES_MAX
                        + "&"
                        + MetricLookup.covering(millis);
        byte[] body = form.getBytes(StandardCharsets.UTF_8);
        try (var reply = server.send("/api/v1/export", HEADERS, body)) {
            var in =
                    new BufferedReader(new InputStreamReader(reply.body(), StandardCharsets.UTF_8));
            for (var line = in.readLine(); line != null; line = in.readLine()) {
                readLine(line, receiver);
            }
        }
    }

    static String selector(List<LabelMatcher> matchers) {
        return matchers.stream()
                .map(matcher ->
                        matcher.name().replaceAll("[\\p{Punct} &&[^_:.]]", "\\\\$0")
                                + (matcher.isNegated() ? "!" : "=")
                                + (matcher.isRegex() ? "~" : matcher.isNegated() ? "=" : "")
                                + JsonMapper.shared().writeValueAsString(matcher.value()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    /// Only the labels are read as JSON: older versions write `NaN` and `+Inf` without quotes.
    static void readLine(String line, Receiver receiver) throws IOException, InterruptedException {
        int valuesAt = line.lastIndexOf(VALUES);
        int timesAt = line.lastIndexOf(TIMES);
        if (valuesAt < 0 || timesAt < valuesAt || !line.endsWith("]}")) {
            throw damaged(line);
        }
        var values = items(line.substring(valuesAt + VALUES.length(), timesAt));
        var times = items(line.substring(timesAt + TIMES.length(), line.length() - 2));
        if (values.length != times.length) {
            throw damaged(line);
        }
        try {
            var labels = new HashMap<String, String>();
            JsonMapper.shared()
                    .readTree(line.substring(0, valuesAt) + "}")
                    .path("metric")
                    .forEachEntry((name, value) -> labels.put(name, value.asString()));
            receiver.series(Labels.of(labels));
            for (int i = 0; i < times.length; i++) {
                receiver.sample(Long.parseLong(times[i]), value(values[i]));
            }
        } catch (JacksonException | NumberFormatException e) {
            throw damaged(line);
        }
    }

    private static String[] items(String list) {
        return list.isEmpty() ? new String[0] : list.split(",", -1);
    }

    /// The only NaN that VictoriaMetrics stores is the stale marker.
    private static double value(String text) {
        return switch (text) {
            case "null", "NaN", "\"NaN\"" -> SampleSink.ABSENT;
            case "+Inf", "Inf", "\"Infinity\"" -> Double.POSITIVE_INFINITY;
            case "-Inf", "\"-Infinity\"" -> Double.NEGATIVE_INFINITY;
            default -> Double.parseDouble(text);
        };
    }

    private static IOException damaged(String line) {
        return new IOException(
                "a line of its export is damaged or cut short: "
                        + line.substring(Math.max(0, line.length() - 300)));
    }
}
