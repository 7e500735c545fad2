package terrane.cli.importing.history.lines;

import terrane.cli.importing.history.SourceServer;
import terrane.cli.importing.history.lines.PointReader.Origin;
import terrane.cli.importing.run.DistinctHashes;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/// Exports a running InfluxDB by InfluxQL, into one packed file for each measurement and retention
/// policy. Files of an earlier run are kept.
final class InfluxDownload {
    private static final String PATH = "/query";
    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", "application/x-www-form-urlencoded");

    private record Field(String name, String type) {}

    private final SourceServer server;
    private final Path folder;
    private final Consumer<String> notes;

    InfluxDownload(SourceServer server, Path folder, Consumer<String> notes) {
        this.server = server;
        this.folder = folder;
        this.notes = notes;
    }

    List<Path> run(Predicate<Origin> isWanted) throws InterruptedException {
        var files = new ArrayList<Path>();
        for (var database : names("", "SHOW DATABASES")) {
            for (var policy : names(database, "SHOW RETENTION POLICIES")) {
                var origin = new Origin(database, policy);
                if (isWanted.test(origin)) {
                    files.addAll(download(origin));
                }
            }
        }
        return files;
    }

    private List<Path> download(Origin origin) throws InterruptedException {
        var fields = new LinkedHashMap<String, List<Field>>();
        for (var series :
                list(
                        origin.database(),
                        "SHOW FIELD KEYS FROM " + quote(origin.policy()) + "./.*/")) {
            var own =
                    fields.computeIfAbsent(series.path("name").asString(), _ -> new ArrayList<>());
            series.path("values")
                    .forEach(row ->
                            own.add(new Field(row.get(0).asString(), row.get(1).asString())));
        }
        var files = new ArrayList<Path>();
        for (var entry : fields.entrySet()) {
            long hash = DistinctHashes.hash(0, origin.database());
            hash = DistinctHashes.hash(DistinctHashes.hash(hash, origin.policy()), entry.getKey());
            var name = entry.getKey().replaceAll("\\W", "_").replaceFirst("(?<=.{40}).*", "");
            var file = folder.resolve("%s-%016x.lp.gz".formatted(name, hash));
            var selected = withoutIntegersAmongFloats(entry.getKey(), entry.getValue());
            if (!Files.exists(file)) {
                notes.accept(
                        "downloading '%s' of '%s'".formatted(entry.getKey(), origin.database()));
                repeat(() -> save(origin, entry.getKey(), selected, file));
            }
            files.add(file);
        }
        return files;
    }

    /// InfluxQL converts between the two, so asking for both would give every value twice.
    private List<Field> withoutIntegersAmongFloats(String measurement, List<Field> fields) {
        var kept = new ArrayList<Field>();
        for (var field : fields) {
            if (field.type().equals("integer")
                    && fields.contains(new Field(field.name(), "float"))) {
                notes.accept(
                        ("field '%s' of '%s' has integers and floats; InfluxDB sends all as floats,"
                                        + " which rounds integers above 2^53")
                                .formatted(field.name(), measurement));
            } else {
                kept.add(field);
            }
        }
        return kept;
    }

    private Path save(Origin origin, String measurement, List<Field> fields, Path file)
            throws IOException {
        var statement =
                "SELECT %s FROM %s.%s GROUP BY *"
                        .formatted(
                                fields.stream()
                                        .map(field -> quote(field.name()) + "::" + field.type())
                                        .collect(Collectors.joining(",")),
                                quote(origin.policy()),
                                quote(measurement));
        var part = file.resolveSibling(file.getFileName() + ".part");
        try (var out = new GZIPOutputStream(Files.newOutputStream(part), 1 << 16)) {
            write(
                    out,
                    "# INFLUXDB EXPORT\n# CONTEXT-DATABASE:%s\n# CONTEXT-RETENTION-POLICY:%s\n"
                            .formatted(origin.database(), origin.policy()));
            query(origin.database(), statement, series -> write(out, lines(series, fields)));
        }
        return Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private void write(OutputStream out, String text) {
        try {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot write into %s; choose another --download-to".formatted(folder), e);
        }
    }

    private static String lines(JsonNode series, List<Field> fields) {
        var key = new StringBuilder();
        LinePoint.escape(key, series.path("name").asString(), LinePoint.MEASUREMENT_STOPS);
        series.path("tags")
                .forEachEntry((name, value) -> {
                    if (!value.asString().isEmpty()) {
                        LinePoint.escape(key.append(','), name, LinePoint.NAME_STOPS).append('=');
                        LinePoint.escape(key, value.asString(), LinePoint.NAME_STOPS);
                    }
                });
        var out = new StringBuilder();
        for (var row : series.path("values")) {
            out.append(key);
            char separator = ' ';
            for (int i = 0; i < fields.size(); i++) {
                if (!row.path(i + 1).isNull()) {
                    appendField(out.append(separator), fields.get(i), row.path(i + 1));
                    separator = ',';
                }
            }
            out.append(' ').append(row.path(0).asLong()).append('\n');
        }
        return out.toString();
    }

    private static void appendField(StringBuilder out, Field field, JsonNode value) {
        LinePoint.escape(out, field.name(), LinePoint.NAME_STOPS).append('=');
        switch (field.type()) {
            case "string" ->
                    LinePoint.escape(out.append('"'), value.asString(), "\"\\").append('"');
            case "integer" -> out.append(value.asString()).append('i');
            case "unsigned" -> out.append(value.asString()).append('u');
            default -> out.append(value.asString());
        }
    }

    private List<String> names(String database, String statement) throws InterruptedException {
        return list(database, statement).stream()
                .flatMap(series -> series.path("values").valueStream())
                .map(row -> row.path(0).asString())
                .toList();
    }

    private List<JsonNode> list(String database, String statement) throws InterruptedException {
        return repeat(() -> {
            var all = new ArrayList<JsonNode>();
            query(database, statement, all::add);
            return all;
        });
    }

    private <T> T repeat(SourceServer.Request<T> request) throws InterruptedException {
        try {
            return server.repeat(request);
        } catch (SourceServer.TooLarge e) {
            throw refusal(String.valueOf(e.getMessage()));
        }
    }

    /// The reply has a line of JSON for each 10,000 rows.
    private void query(String database, String statement, Consumer<JsonNode> series)
            throws IOException {
        var form =
                "db=%s&q=%s"
                        .formatted(
                                URLEncoder.encode(database, StandardCharsets.UTF_8),
                                URLEncoder.encode(statement, StandardCharsets.UTF_8));
        var target = PATH + "?epoch=ns&chunked=true";
        try (var reply = server.send(target, HEADERS, form.getBytes(StandardCharsets.UTF_8))) {
            if (!reply.contentType().startsWith("application/json")) {
                throw server.foreign(PATH, "its reply has the type " + reply.contentType());
            }
            var in =
                    new BufferedReader(new InputStreamReader(reply.body(), StandardCharsets.UTF_8));
            boolean isPartial = true;
            for (var line = in.readLine(); line != null; line = in.readLine()) {
                var chunk = JsonMapper.shared().readTree(line);
                var result = chunk.path("results").path(0);
                if (chunk.has("error") || result.has("error")) {
                    throw refusal(result.path("error").asString(chunk.path("error").asString("")));
                }
                result.path("series").forEach(series);
                isPartial = result.path("partial").asBoolean(false);
            }
            if (isPartial) {
                throw new IOException("its reply is cut short");
            }
        } catch (JacksonException e) {
            throw new IOException("its reply is damaged or cut short", e);
        }
    }

    private TerraneException refusal(String error) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s refuses a query; lift the limit that it names, or import the file of"
                        + " 'influx_inspect export': %s",
                server.root(),
                error);
    }

    private static String quote(String name) {
        return LinePoint.escape(new StringBuilder("\""), name, "\"\\").append('"').toString();
    }
}
