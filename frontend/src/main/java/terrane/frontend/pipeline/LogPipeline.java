package terrane.frontend.pipeline;

import static terrane.frontend.write.log.LogValues.invalid;

import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.frontend.catalog.YamlValue;
import terrane.frontend.pipeline.Processors.FieldName;
import terrane.frontend.pipeline.Processors.Processor;
import terrane.frontend.pipeline.Processors.Time;
import terrane.frontend.write.log.LogRow;
import terrane.frontend.write.log.LogValues;
import terrane.query.value.SqlValue;
import terrane.query.value.TimeFormat;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Makes a row of a log, by a file in the form of GreptimeDB's pipelines: processors change the
/// fields, the dispatcher may pass the log on, and transforms give columns their types. Immutable.
public final class LogPipeline {
    /// Stores the fields as they are.
    public static final String IDENTITY = "greptime_identity";

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)}");

    /// Deeper maps are stored as JSON text.
    private static final int LEVELS_MAX = 10;

    /// Also ends cycles of dispatchers.
    private static final int DISPATCHES_MAX = 8;

    /// @param fallback is stored if the value does not fit the column; empty to refuse the log
    /// @param missing is stored if the log lacks the field
    private record Transform(
            String field, Column column, Optional<Object> fallback, Object missing) {}

    private record Route(String field, String value, String suffix, String pipeline) {}

    private final List<Processor> processors;
    private final List<Route> routes;
    private final List<Transform> transforms;
    private final String tableSuffix;

    /// Whether fields without a transform are stored too.
    private final boolean keepsOthers;

    private LogPipeline(
            List<Processor> processors,
            List<Route> routes,
            List<Transform> transforms,
            String tableSuffix,
            boolean keepsOthers) {
        this.processors = processors;
        this.routes = routes;
        this.transforms = transforms;
        this.tableSuffix = tableSuffix;
        this.keepsOthers = keepsOthers;
    }

    /// @param timeIndex `ts;epoch;ms` or `ts;datestr;%F %T`; empty for the time of arrival
    public static LogPipeline identity(Optional<String> timeIndex) {
        return new LogPipeline(
                timeIndex.map(LogPipeline::timeProcessor).stream().toList(),
                List.of(),
                List.of(),
                "",
                true);
    }

    private static Processor timeProcessor(String setting) {
        var parts = setting.split(";", 3);
        if (parts.length < 3 || !parts[1].matches("epoch|datestr")) {
            throw invalid("custom_time_index is FIELD;epoch;UNIT or FIELD;datestr;FORMAT");
        }
        boolean isEpoch = parts[1].equals("epoch");
        var type = LogValues.timeType(isEpoch ? parts[2] : "ns");
        var formats = isEpoch ? List.<TimeFormat>of() : List.of(new TimeFormat(parts[2]));
        return log -> {
            var value = log.get(parts[0]);
            if (value == null) {
                throw invalid("the field '%s' with the time is missing", parts[0]);
            }
            log.put(
                    parts[0],
                    isEpoch
                            ? new Time(LogValues.epoch(value, type), type)
                            : Processors.date(LogValues.text(value), formats, ZoneOffset.UTC));
            return true;
        };
    }

    /// @throws TerraneException.Rejected with the line of the mistake
    public static LogPipeline parse(String yaml) {
        var file =
                YamlValue.parse(yaml)
                        .withOnly(
                                "version description processors dispatcher transform transforms"
                                        + " table_suffix");
        var transforms = new ArrayList<Transform>();
        for (var item : file.list("transform", "transforms")) {
            item.withOnly("field fields type index tag on_failure default");
            FieldName.of(item).forEach(field -> transforms.add(transform(item, field)));
        }
        var names = transforms.stream().map(each -> each.column().name().toLowerCase(Locale.ROOT));
        if (names.distinct().count() < transforms.size()) {
            throw file.invalid("two transforms write the same column");
        }
        if (transforms.stream().filter(each -> isTime(each.column())).count() > 1) {
            throw file.invalid("only one field can have index: timestamp");
        }
        boolean isSecond =
                file.find("version")
                        .filter(number -> number.oneOf("1", "2").equals("2"))
                        .isPresent();
        return new LogPipeline(
                file.list("processors").stream().map(Processors::parse).toList(),
                file.find("dispatcher").map(LogPipeline::routes).orElse(List.of()),
                transforms,
                file.text("table_suffix", ""),
                isSecond || transforms.isEmpty());
    }

    private static boolean isTime(Column column) {
        return column.semantic() == Column.Semantic.TIMESTAMP;
    }

    private static List<Route> routes(YamlValue dispatcher) {
        var field = dispatcher.withOnly("field rules").get("field").text();
        return dispatcher.list("rules").stream()
                .map(rule -> rule.withOnly("value table_suffix pipeline"))
                .map(rule ->
                        new Route(
                                field,
                                rule.get("value").text(),
                                rule.get("table_suffix").text(),
                                rule.text("pipeline", IDENTITY)))
                .toList();
    }

    private static Transform transform(YamlValue item, FieldName field) {
        var type = item.get("type").as(LogPipeline::type);
        var index =
                item.find("index")
                        .map(given -> given.isMap() ? given.get("type") : given)
                        .map(name ->
                                name.oneOf(
                                        "timestamp",
                                        "time",
                                        "tag",
                                        "fulltext",
                                        "skipping",
                                        "inverted"))
                        .orElse("");
        boolean isTime = index.startsWith("time");
        if ((isTime && !type.isTimestamp())
                || (index.equals("fulltext") && !type.equals(ColumnType.STRING))) {
            throw item.invalid("a column of type %s cannot have index: %s", type.label(), index);
        }
        var semantic =
                index.equals("tag") || item.flag("tag", false)
                        ? Column.Semantic.TAG
                        : Column.Semantic.FIELD;
        var plain =
                isTime
                        ? LogRow.time(field.to(), type)
                        : new Column(1, field.to(), type, semantic, true);
        var column =
                index.matches("fulltext|skipping|inverted")
                        ? LogRow.indexed(plain, index.toUpperCase(Locale.ROOT))
                        : plain;
        var given = item.find("default").map(value -> value.as(text -> checked(text, column)));
        Object zero =
                type.equals(ColumnType.STRING)
                        ? ""
                        : type.equals(ColumnType.JSON) ? LogValues.NULL : 0L;
        var fallback =
                item.find("on_failure")
                        .map(name ->
                                name.oneOf("ignore", "default").equals("ignore")
                                        ? LogValues.NULL
                                        : given.orElse(zero));
        return new Transform(
                field.from(),
                column,
                fallback.or(() -> given),
                given.or(() -> fallback).orElse(LogValues.NULL));
    }

    private static ColumnType type(String text) {
        var parts = text.toLowerCase(Locale.ROOT).split(" *, *", 2);
        if (parts[0].matches("time|timestamp|epoch")) {
            return LogValues.timeType(parts.length == 2 ? parts[1] : "ns");
        }
        return Stream.concat(ColumnType.plain().stream(), Stream.of(ColumnType.JSON))
                .filter(type ->
                        type.label().equalsIgnoreCase(text.equals("bool") ? "boolean" : text))
                .findFirst()
                .orElseThrow(() ->
                        invalid(
                                "unknown type %s; there are: string, boolean, int8 to int64, uint8"
                                    + " to uint64, float32, float64, json, time, and epoch with a"
                                    + " unit",
                                TerraneException.quoted(text)));
    }

    private static Object checked(Object value, Column column) {
        var _ = LogValues.convert(value, column);
        return value;
    }

    /// What the logs of one request have in common.
    ///
    /// @param now the time of a log that has none
    /// @param pipelines finds those that a dispatcher names
    public record Run(LogPipeline first, Instant now, Function<String, LogPipeline> pipelines) {
        /// @param log the processors change it
        /// @return empty if a filter leaves the log out
        /// @throws TerraneException.Rejected if the log does not fit the pipeline
        public Optional<LogRow> apply(Map<String, Object> log, String table) {
            log.values().removeIf(Objects::isNull);
            var pipeline = first;
            var name = new StringBuilder(table);
            for (int i = 0; i <= DISPATCHES_MAX; i++) {
                if (!pipeline.process(log)) {
                    return Optional.empty();
                }
                var route = pipeline.route(log);
                if (route.isEmpty()) {
                    return Optional.of(pipeline.row(log, name + pipeline.suffix(log), now));
                }
                name.append('_').append(route.get().suffix());
                pipeline = pipelines.apply(route.get().pipeline());
            }
            throw invalid("dispatchers pass a log on too often: max=%d", DISPATCHES_MAX);
        }
    }

    private boolean process(Map<String, Object> log) {
        for (var processor : processors) {
            if (!processor.apply(log)) {
                return false;
            }
            log.values().removeIf(SqlValue.Null.class::isInstance);
        }
        return true;
    }

    private Optional<Route> route(Map<String, Object> log) {
        return routes.stream()
                .filter(route -> route.value().equals(String.valueOf(log.get(route.field()))))
                .findFirst();
    }

    /// Empty if the log lacks a field of the suffix.
    private String suffix(Map<String, Object> log) {
        if (tableSuffix.isEmpty()
                || !VARIABLE.matcher(tableSuffix)
                        .results()
                        .allMatch(name -> log.containsKey(name.group(1)))) {
            return "";
        }
        return VARIABLE.matcher(tableSuffix)
                .replaceAll(
                        name -> Matcher.quoteReplacement(String.valueOf(log.get(name.group(1)))));
    }

    private LogRow row(Map<String, Object> log, String table, Instant now) {
        var row = new LogRow(table);
        boolean hasTime = false;
        for (var transform : transforms) {
            row.add(
                    transform.column(),
                    value(transform, log.getOrDefault(transform.field(), transform.missing())));
            hasTime |= isTime(transform.column());
        }
        transforms.forEach(
                each -> log.keySet().removeAll(List.of(each.field(), each.column().name())));
        for (var field : keepsOthers ? log.entrySet() : Map.<String, Object>of().entrySet()) {
            if (field.getValue() instanceof Time(var instant, var type)) {
                row.add(
                        hasTime
                                ? LogRow.field(field.getKey(), type)
                                : LogRow.time(field.getKey(), type),
                        instant);
                hasTime = true;
            } else {
                flatten(field.getKey(), field.getValue(), 1, row);
            }
        }
        return hasTime
                ? row
                : row.add(LogRow.time(LogRow.TIME, ColumnType.TIMESTAMP_NANOSECOND), now);
    }

    private static Object value(Transform transform, Object given) {
        var value = given instanceof Time time ? time.instant() : given;
        try {
            boolean fits =
                    value instanceof String && transform.column().type().equals(ColumnType.STRING);
            return fits ? value : checked(value, transform.column());
        } catch (TerraneException.Rejected e) {
            return transform
                    .fallback()
                    .orElseThrow(() -> invalid("field '%s': %s", transform.field(), e.text()));
        }
    }

    private static void flatten(String name, Object value, int level, LogRow row) {
        if (value instanceof Map<?, ?> map && level < LEVELS_MAX) {
            map.forEach((key, inner) -> {
                if (inner != null) {
                    flatten(name + "." + key, inner, level + 1, row);
                }
            });
        } else {
            row.add(
                    name,
                    value instanceof Map || value instanceof List ? LogValues.text(value) : value);
        }
    }
}
