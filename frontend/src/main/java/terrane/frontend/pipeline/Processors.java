package terrane.frontend.pipeline;

import static terrane.frontend.write.log.LogValues.invalid;
import static terrane.frontend.write.log.LogValues.text;

import com.google.re2j.Pattern;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.core.time.IsoTimeParser;
import terrane.frontend.catalog.YamlValue;
import terrane.frontend.write.log.LogValues;
import terrane.query.promql.LabelMatcher;
import terrane.query.value.TimeFormat;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Makes the processors of a [LogPipeline] from their settings.
public final class Processors {
    private static final String KNOWN =
            "csv, date, decolorize, digest, dissect, epoch, filter, gsub, join, json_parse,"
                    + " json_path, letter, regex, select, simple_extract, urlencoding";

    private static final Map<String, String> DIGEST_PRESETS =
            Map.of(
                    "numbers", "\\b[0-9]+\\b",
                    "uuid", "\\b[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}\\b",
                    "ip",
                            "\\b[0-9]{1,3}(\\.[0-9]{1,3}){3}(:[0-9]{1,5})?\\b"
                                    + "|\\[?\\b[[:xdigit:]]{1,4}(:[[:xdigit:]]{0,4}){3,7}\\]?"
                                    + "(:[0-9]{1,5})?",
                    "quoted", "[\"'“”‘’][^\"'“”‘’]*[\"'“”‘’]",
                    "bracketed", "[(\\[{<（【「][^(\\[{<（【「)\\]}>）】」]*[)\\]}>）】」]");

    /// So that a pipeline cannot fill the memory by doubling a text again and again.
    private static final int CHARS_MAX = 4 << 20;

    /// Changes the fields of one log. It is shared by threads.
    interface Processor {
        /// @return false if the log is to be left out
        /// @throws TerraneException.Rejected if a field is missing, or has another form
        boolean apply(Map<String, Object> log);
    }

    /// A field that is read, and the one that gets the result: `message` or `message, level`.
    record FieldName(String from, String to) {
        static List<FieldName> of(YamlValue settings) {
            var fields = settings.list("field", "fields").stream().map(FieldName::parse).toList();
            if (fields.isEmpty()) {
                throw settings.invalid("the key 'fields' is missing");
            }
            return fields;
        }

        private static FieldName parse(YamlValue field) {
            if (field.isMap()) {
                var key = field.withOnly("key rename_to").get("key").text();
                return new FieldName(key, field.text("rename_to", key));
            }
            var names = field.text().split(",", 2);
            return new FieldName(names[0].strip(), names[names.length - 1].strip());
        }
    }

    /// A time with the type that its column gets if no transform names one.
    public record Time(Instant instant, ColumnType type) {
        @Override
        public String toString() {
            return instant.toString();
        }
    }

    private interface FieldAction {
        void apply(Object value, String target, Map<String, Object> log);
    }

    private Processors() {}

    /// @param item a map with the name of a processor as its only key
    static Processor parse(YamlValue item) {
        if (item.entries().size() != 1) {
            throw item.invalid(
                    "expected one processor with its settings below it; there are: %s", KNOWN);
        }
        var name = item.entries().keySet().iterator().next();
        var settings = item.get(name);
        return switch (name) {
            case "csv" -> csv(settings);
            case "date" -> date(settings);
            case "decolorize" -> replace(settings, "", regex("\\x1b\\[[0-9;]*m"), "");
            case "digest" -> digest(settings);
            case "dissect" -> dissect(settings);
            case "epoch" -> epoch(settings);
            case "filter" -> filter(settings);
            case "gsub" ->
                    replace(
                            settings,
                            "pattern replacement",
                            settings.get("pattern").as(Processors::regex),
                            settings.text("replacement", ""));
            case "join" -> join(settings);
            case "json_parse" -> map(settings, "", Processors::parseJson);
            case "json_path" -> jsonPath(settings);
            case "letter" -> letter(settings);
            case "regex" -> captures(settings);
            case "select" -> select(settings);
            case "simple_extract" -> extract(settings);
            case "urlencoding" -> urlEncoding(settings);
            case "vrl" ->
                    throw item.invalid(
                            "Terrane cannot run VRL; do this step in Vector, or use: %s", KNOWN);
            default ->
                    throw item.invalid(
                            "unknown processor %s; there are: %s",
                            TerraneException.quoted(name), KNOWN);
        };
    }

    /// @param keys the settings that the processor has besides the usual ones
    private static Processor each(YamlValue settings, String keys, FieldAction action) {
        settings.withOnly("field fields ignore_missing " + keys);
        var fields = FieldName.of(settings);
        boolean mayBeMissing = settings.flag("ignore_missing", false);
        return log -> {
            for (var field : fields) {
                var value = log.get(field.from());
                if (value != null) {
                    action.apply(value, field.to(), log);
                } else if (!mayBeMissing) {
                    throw invalid(
                            "the field '%s' is missing; set ignore_missing if it may be",
                            field.from());
                }
            }
            return true;
        };
    }

    private static Processor map(YamlValue settings, String keys, UnaryOperator<Object> function) {
        return each(settings, keys, (value, target, log) -> log.put(target, function.apply(value)));
    }

    private static Pattern regex(String text) {
        return LabelMatcher.regex(text.replaceAll("\\(\\?<(?=\\w)", "(?P<"));
    }

    private static Processor date(YamlValue settings) {
        var formats =
                settings.list("formats").stream().map(each -> each.as(TimeFormat::new)).toList();
        var zone =
                settings.find("timezone")
                        .map(name -> name.as(Processors::zone))
                        .orElse(ZoneOffset.UTC);
        return map(settings, "formats timezone locale", value -> date(text(value), formats, zone));
    }

    /// @param formats none for ISO 8601
    static Time date(String text, List<TimeFormat> formats, ZoneId zone) {
        var found =
                formats.isEmpty()
                        ? IsoTimeParser.parseInstant(text, zone)
                        : formats.stream()
                                .flatMap(each -> each.parse(text, zone).stream())
                                .findFirst();
        return new Time(
                found.orElseThrow(() ->
                        invalid(
                                "%s has none of the formats of times",
                                TerraneException.quoted(text))),
                ColumnType.TIMESTAMP_NANOSECOND);
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "unknown time zone " + TerraneException.quoted(name),
                    e);
        }
    }

    private static Processor epoch(YamlValue settings) {
        var type =
                settings.find("resolution")
                        .map(unit -> unit.as(LogValues::timeType))
                        .orElse(ColumnType.TIMESTAMP_MILLISECOND);
        return map(settings, "resolution", value -> new Time(LogValues.epoch(value, type), type));
    }

    private static Processor dissect(YamlValue settings) {
        var patterns =
                settings.list("pattern", "patterns").stream()
                        .map(each -> each.as(DissectPattern::new))
                        .toList();
        var separator = settings.text("append_separator", " ");
        return each(
                settings,
                "pattern patterns append_separator",
                (value, _, log) -> {
                    for (var pattern : patterns) {
                        var fields = pattern.split(text(value), separator);
                        if (fields.isPresent()) {
                            log.putAll(fields.get());
                            return;
                        }
                    }
                    throw invalid(
                            "%s has none of the patterns of dissect",
                            TerraneException.quoted(text(value)));
                });
    }

    private static Processor captures(YamlValue settings) {
        var patterns =
                settings.list("pattern", "patterns").stream()
                        .map(each -> each.as(Processors::regex))
                        .toList();
        if (patterns.isEmpty()
                || patterns.stream().anyMatch(each -> each.namedGroups().isEmpty())) {
            throw settings.invalid("regex needs patterns, each with a group such as (?<name>.*)");
        }
        return each(
                settings,
                "pattern patterns",
                (value, target, log) ->
                        patterns.forEach(pattern -> capture(pattern, text(value), target, log)));
    }

    private static void capture(
            Pattern pattern, String text, String prefix, Map<String, Object> log) {
        var match = pattern.matcher(text);
        if (match.find()) {
            for (var name : new TreeSet<>(pattern.namedGroups().keySet())) {
                Optional.ofNullable(match.group(name))
                        .ifPresent(part -> log.put(prefix + "_" + name, part));
            }
        }
    }

    /// @param replacement in which `$1` and `${name}` stand for groups
    private static Processor replace(
            YamlValue settings, String keys, Pattern pattern, String replacement) {
        var escaped = replacement.replace("\\", "\\\\").replaceAll("\\$\\{([0-9]+)}", "\\$$1");
        return map(
                settings,
                keys,
                value -> {
                    var match = pattern.matcher(text(value));
                    var out = new StringBuilder();
                    try {
                        while (out.length() <= CHARS_MAX && match.find()) {
                            match.appendReplacement(out, escaped);
                        }
                    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                        throw new TerraneException.Rejected(
                                ErrorCode.INVALID_ARGUMENT,
                                "the replacement of gsub names a group that its pattern lacks",
                                e);
                    }
                    return limited(match.appendTail(out).toString());
                });
    }

    private static String limited(String text) {
        if (text.length() > CHARS_MAX) {
            throw invalid("a processor makes a text too long: chars_max=%d", CHARS_MAX);
        }
        return text;
    }

    private static Processor digest(YamlValue settings) {
        var patterns = new ArrayList<Pattern>();
        var presets =
                settings.list("presets").stream()
                        .map(each -> each.oneOf("numbers", "uuid", "ip", "quoted", "bracketed"))
                        .toList();
        var own = settings.list("regex");
        // Numbers are last, because they are parts of the others.
        for (var name : List.of("quoted", "bracketed", "uuid", "ip", "numbers")) {
            if (presets.contains(name) || (presets.isEmpty() && own.isEmpty())) {
                patterns.add(regex(DIGEST_PRESETS.getOrDefault(name, "")));
            }
        }
        own.forEach(each -> patterns.add(each.as(Processors::regex)));
        return each(
                settings,
                "presets regex",
                (value, target, log) -> {
                    var text = text(value);
                    for (var pattern : patterns) {
                        text = pattern.matcher(text).replaceAll("");
                    }
                    log.put(target + "_digest", text);
                });
    }

    private static Processor join(YamlValue settings) {
        var separator = settings.get("separator").text();
        return map(
                settings,
                "separator",
                value -> {
                    if (!(value instanceof List<?> list)) {
                        throw invalid(
                                "join needs a list, found %s",
                                TerraneException.quoted(text(value)));
                    }
                    return limited(
                            list.stream()
                                    .filter(Objects::nonNull)
                                    .map(LogValues::text)
                                    .collect(Collectors.joining(separator)));
                });
    }

    private static Processor letter(YamlValue settings) {
        var method =
                settings.find("method")
                        .map(name -> name.oneOf("lower", "upper", "capital"))
                        .orElse("lower");
        return map(
                settings,
                "method",
                value -> {
                    var text = text(value);
                    int end =
                            method.equals("capital") && !text.isEmpty()
                                    ? text.offsetByCodePoints(0, 1)
                                    : text.length();
                    return method.equals("lower")
                            ? text.toLowerCase(Locale.ROOT)
                            : text.substring(0, end).toUpperCase(Locale.ROOT) + text.substring(end);
                });
    }

    private static Processor urlEncoding(YamlValue settings) {
        boolean isDecoding =
                settings.find("method")
                        .filter(name -> name.oneOf("encode", "decode").equals("decode"))
                        .isPresent();
        return map(
                settings,
                "method",
                value -> {
                    try {
                        return isDecoding
                                ? URLDecoder.decode(
                                        text(value).replace("+", "%2B"), StandardCharsets.UTF_8)
                                : limited(
                                        URLEncoder.encode(text(value), StandardCharsets.UTF_8)
                                                .replace("+", "%20"));
                    } catch (IllegalArgumentException e) {
                        throw new TerraneException.Rejected(
                                ErrorCode.INVALID_ARGUMENT,
                                TerraneException.quoted(text(value)) + " is not url-encoded",
                                e);
                    }
                });
    }

    private static Processor csv(YamlValue settings) {
        var names =
                settings.get("target_fields").items().stream()
                        .flatMap(each -> Stream.of(each.text().split(",", -1)))
                        .map(String::strip)
                        .toList();
        var separator = settings.text("separator", ",");
        var quote = settings.text("quote", "\"");
        if (separator.length() != 1 || quote.length() != 1) {
            throw settings.invalid("the separator and the quote of csv are one character each");
        }
        boolean isTrimmed = settings.flag("trim", false);
        var empty = settings.find("empty_value").map(YamlValue::text);
        return each(
                settings,
                "target_fields separator quote trim empty_value",
                (value, _, log) -> {
                    var cells = cells(text(value), separator.charAt(0), quote.charAt(0));
                    for (int i = 0; i < names.size(); i++) {
                        var name = names.get(i);
                        (i < cells.size()
                                        ? Optional.of(
                                                isTrimmed ? cells.get(i).strip() : cells.get(i))
                                        : empty)
                                .filter(_ -> !name.isEmpty())
                                .ifPresent(cell -> log.put(name, cell));
                    }
                });
    }

    private static List<String> cells(String line, char separator, char quote) {
        var cells = new ArrayList<String>();
        var cell = new StringBuilder();
        boolean isQuoted = false;
        for (int i = 0; i < line.length(); i++) {
            char next = line.charAt(i);
            if (next == quote) {
                isQuoted = !isQuoted;
                if (isQuoted && i > 0 && line.charAt(i - 1) == quote) {
                    cell.append(quote); // two quotes stand for one
                }
            } else if (next == separator && !isQuoted) {
                cells.add(cell.toString());
                cell.setLength(0);
            } else {
                cell.append(next);
            }
        }
        cells.add(cell.toString());
        return cells;
    }

    public static Object parseJson(Object value) {
        try {
            var parsed = JsonMapper.shared().readValue(text(value), Object.class);
            return parsed == null ? LogValues.NULL : parsed;
        } catch (JacksonException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    TerraneException.quoted(text(value)) + " is not JSON",
                    e);
        }
    }

    private static Processor jsonPath(YamlValue settings) {
        var path = settings.get("json_path").as(JsonPath::new);
        var index = settings.find("result_index").map(YamlValue::count);
        return map(
                settings,
                "json_path result_index",
                value -> {
                    var found = path.find(value);
                    return index.isEmpty()
                            ? found
                            : index.get() < found.size() ? found.get(index.get()) : LogValues.NULL;
                });
    }

    private static Processor extract(YamlValue settings) {
        var names = List.of(settings.get("key").text().split("\\.", -1));
        return map(
                settings,
                "key",
                value -> {
                    var found = value;
                    for (var name : names) {
                        found =
                                JsonPath.field(found, name)
                                        .<Object>map(each -> each)
                                        .findFirst()
                                        .orElse(LogValues.NULL);
                    }
                    return found;
                });
    }

    private static Processor select(YamlValue settings) {
        var fields = FieldName.of(settings.withOnly("field fields type"));
        boolean isExcluding =
                settings.find("type")
                        .filter(type -> type.oneOf("include", "exclude").equals("exclude"))
                        .isPresent();
        return log -> {
            var chosen = new LinkedHashMap<String, Object>();
            for (var field : fields) {
                Optional.ofNullable(log.remove(field.from()))
                        .ifPresent(value -> chosen.put(field.to(), value));
            }
            if (!isExcluding) {
                log.clear();
                log.putAll(chosen);
            }
            return true;
        };
    }

    private static Processor filter(YamlValue settings) {
        var fields =
                FieldName.of(
                        settings.withOnly("field fields mode match_op case_insensitive targets"));
        settings.find("mode").ifPresent(mode -> mode.oneOf("simple"));
        boolean isNegated =
                settings.find("match_op")
                        .filter(name -> name.oneOf("in", "not_in").equals("not_in"))
                        .isPresent();
        var targets =
                settings.flag("case_insensitive", true)
                        ? new TreeSet<>(String.CASE_INSENSITIVE_ORDER)
                        : new TreeSet<String>();
        settings.get("targets").items().forEach(target -> targets.add(target.text()));
        return log ->
                fields.stream()
                        .flatMap(field -> Stream.ofNullable(log.get(field.from())))
                        .noneMatch(value -> targets.contains(text(value)) != isNegated);
    }
}
