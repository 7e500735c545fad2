package terrane.cli.cases;

import org.xerial.snappy.Snappy;

import terrane.core.bytes.ByteWriter;
import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.SampleSink;
import terrane.core.time.Durations;
import terrane.frontend.protocol.prometheus.RemoteWrite;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Carries out LOAD and PROMQL through the API of Prometheus.
final class PromCommands {
    private static final Pattern LOAD =
            Pattern.compile("(?s)LOAD(?: FROM (\\S+))? EVERY (\\S+)(.*)");
    private static final Pattern INSTANT = Pattern.compile("(?s)PROMQL AT (\\S+)\\s(.*)");
    private static final Pattern RANGE =
            Pattern.compile("(?s)PROMQL FROM (\\S+) TO (\\S+) STEP (\\S+)\\s(.*)");
    private static final Pattern SERIES = Pattern.compile("([\\w:]+)(?:\\{(.*)})?\\s+(.*)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");
    private static final Pattern WORD = Pattern.compile("(?:\\{\\{.*?}}|\\S)+");
    private static final Pattern PROGRESSION = Pattern.compile("(-?[\\d.]+)([-+][\\d.]+)?x(\\d+)");

    private final CaseSession session;

    PromCommands(CaseSession session) {
        this.session = session;
    }

    Answer load(String command) throws IOException, InterruptedException {
        var load = match(LOAD, command);
        long from = load.group(1) == null ? 0 : millis(load.group(1));
        var request = new ByteWriter();
        for (var line : load.group(3).strip().lines().toList()) {
            var series = series(match(SERIES, line.strip()), from, millis(load.group(2)));
            request.u8(1 << 3 | 2).bytes(RemoteWrite.encode(series));
        }
        var response =
                session.post(
                        "/v1/prometheus/write",
                        "application/x-protobuf",
                        Snappy.compress(request.toBytes()));
        return response.statusCode() < 300 ? Answer.DONE : Answer.ofError(response.body());
    }

    private static RawSeries series(Matcher line, long fromMillis, long stepMillis) {
        var labels = new TreeMap<>(Map.of(Labels.NAME, line.group(1)));
        if (line.group(2) != null) {
            LABEL.matcher(line.group(2))
                    .results()
                    .forEach(label -> labels.put(label.group(1), label.group(2)));
        }
        var samples = new TreeMap<Long, Double>();
        var histograms = new TreeMap<Integer, NativeHistogram>();
        long time = fromMillis;
        for (var word : WORD.matcher(line.group(3)).results().map(MatchResult::group).toList()) {
            if (word.equals("_")) {
                time += stepMillis;
                continue;
            }
            if (word.startsWith("{{")) {
                for (var histogram : CaseHistograms.read(word).toList()) {
                    histograms.put(samples.size(), histogram);
                    samples.put(time, SampleSink.ABSENT);
                    time += stepMillis;
                }
                continue;
            }
            for (double value : values(word)) {
                samples.put(time, value);
                time += stepMillis;
            }
        }
        var series =
                new RawSeries(
                        Labels.of(labels),
                        samples.keySet().stream().mapToLong(Long::longValue).toArray(),
                        samples.values().stream().mapToDouble(Double::doubleValue).toArray());
        histograms.forEach(series.histograms()::set);
        return series;
    }

    private static double[] values(String word) {
        var progression = PROGRESSION.matcher(word);
        if (!progression.matches()) {
            return new double[] {
                word.equals("stale")
                        ? SampleSink.ABSENT
                        : Double.parseDouble(word.replace("Inf", "Infinity"))
            };
        }
        double step = progression.group(2) == null ? 0 : Double.parseDouble(progression.group(2));
        var values = new double[Integer.parseInt(progression.group(3)) + 1];
        for (int i = 0; i < values.length; i++) {
            values[i] = Double.parseDouble(progression.group(1)) + i * step;
        }
        return values;
    }

    Answer query(String command) throws IOException, InterruptedException {
        var instant = INSTANT.matcher(command);
        if (instant.matches()) {
            long time = millis(instant.group(1));
            return ask("query?time=" + Instant.ofEpochMilli(time), instant.group(2), List.of());
        }
        var range = match(RANGE, command);
        long from = millis(range.group(1));
        long to = millis(range.group(2));
        var steps = new ArrayList<Long>();
        for (long time = from; time <= to; time += millis(range.group(3))) {
            steps.add(time);
        }
        var path =
                "query_range?start=%s&end=%s&step=%s"
                        .formatted(
                                Instant.ofEpochMilli(from),
                                Instant.ofEpochMilli(to),
                                range.group(3));
        return ask(path, range.group(4), steps);
    }

    /// @param steps the times of a range query; empty for an instant query
    private Answer ask(String path, String promql, List<Long> steps)
            throws IOException, InterruptedException {
        var response =
                session.post(
                        "/v1/prometheus/api/v1/" + path,
                        "application/x-www-form-urlencoded",
                        ("query=" + CaseSession.encode(promql)).getBytes(StandardCharsets.UTF_8));
        var reply = CaseSession.JSON.readTree(response.body());
        if (reply.has("error")) {
            return Answer.ofError(reply.get("error").asString());
        }
        var result = reply.get("data").get("result");
        if (!result.isEmpty() && !result.get(0).isObject()) {
            return Answer.ofRows(List.of(Answer.row(List.of(result.get(1).asString()))));
        }
        var annotations =
                Stream.of("warnings", "infos")
                        .flatMap(kind -> reply.path(kind).valueStream())
                        .map(JsonNode::asString)
                        .filter(text -> text.startsWith("PromQL"))
                        .map(text -> Answer.row(List.of(text)));
        return Answer.ofRows(
                Stream.concat(result.valueStream().map(series -> row(series, steps)), annotations)
                        .toList());
    }

    private static String row(JsonNode series, List<Long> steps) {
        var samples = new TreeMap<Long, String>();
        for (var kind : List.of("value", "histogram")) {
            for (var sample :
                    series.has(kind) ? List.of(series.get(kind)) : series.path(kind + "s")) {
                var value = sample.get(1);
                samples.put(
                        Math.round(sample.get(0).asDouble() * 1_000),
                        value.isObject() ? CaseHistograms.show(value) : value.asString());
            }
        }
        var cells = new ArrayList<>(Collections.nCopies(steps.size(), "_"));
        if (steps.isEmpty()) {
            cells.addAll(samples.values());
        } else {
            samples.forEach((time, cell) -> cells.set(steps.indexOf(time), cell));
        }
        var labels = new TreeMap<String, String>();
        series.get("metric").forEachEntry((name, value) -> labels.put(name, value.asString()));
        cells.addFirst(selector(labels));
        return Answer.row(cells);
    }

    static String selector(Map<String, String> labels) {
        return new TreeMap<>(labels)
                .entrySet().stream()
                        .filter(label -> !label.getKey().equals(Labels.NAME))
                        .map(label -> "%s=\"%s\"".formatted(label.getKey(), label.getValue()))
                        .collect(
                                Collectors.joining(
                                        ", ", labels.getOrDefault(Labels.NAME, "") + "{", "}"));
    }

    /// @param time since 1970, such as `90s`, or an instant such as `2025-01-01T00:00:00Z`
    static long millis(String time) {
        if (time.matches("0[a-z]*")) {
            return 0;
        }
        return time.contains("T")
                ? Instant.parse(time).toEpochMilli()
                : Durations.parse("time", time).toMillis();
    }

    static Matcher match(Pattern pattern, String text) {
        var matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("expected %s: found=%s".formatted(pattern, text));
        }
        return matcher;
    }
}
