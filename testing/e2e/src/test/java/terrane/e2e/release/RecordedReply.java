package terrane.e2e.release;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Says whether a program that was written against a recorded reply can read another one. Objects
/// may always gain fields.
///
/// @param entry a line of a [Transcript]
record RecordedReply(JsonNode entry) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern CODE = Pattern.compile("TRN-\\d{3}|\"(code|errorType)\":[^,}]+");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(terrane_\\w+)(?:\\{(.*)\\})? ");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE terrane_.*");

    /// @param status of HTTP, or an exit code
    record Actual(int status, String text) {
        JsonNode json() {
            try {
                return JSON.readTree(text);
            } catch (JacksonException e) {
                return MissingNode.getInstance();
            }
        }
    }

    /// Returns what does not fit; empty if all does.
    List<String> differences(Actual actual) {
        int status = entry.path("status").asInt();
        if (actual.status() != status) {
            return List.of("the status was %d: %s".formatted(status, actual));
        }
        var json = entry.path("json");
        var text = entry.has("json") ? json.toString() : entry.path("text").asString("");
        var comparison = entry.path("compare").asString();
        return switch (comparison) {
            case "status" -> List.of();
            case "error" -> missing(matches(CODE, text), matches(CODE, actual.text()));
            case "fields" ->
                    entry.has("json")
                            ? fields("", json, actual.json())
                            : missing(metrics(text), metrics(actual.text()));
            case "values" ->
                    entry.has("json")
                            ? values("", json, actual.json())
                            : differing(
                                    "the text", text.equals(actual.text()), text, actual.text());
            default -> throw new IllegalArgumentException("unknown comparison: " + comparison);
        };
    }

    private static List<String> values(String at, JsonNode was, JsonNode is) {
        var found = new ArrayList<String>();
        if (was.isObject() && is.isObject()) {
            for (var name : was.propertyNames()) {
                found.addAll(
                        name.equals("execution_time_ms")
                                ? fields(at + "/" + name, was.path(name), is.path(name))
                                : values(at + "/" + name, was.path(name), is.path(name)));
            }
        } else if (was.isArray() && is.isArray() && was.size() == is.size()) {
            for (int i = 0; i < was.size(); i++) {
                found.addAll(values(at + "/" + i, was.path(i), is.path(i)));
            }
        } else {
            found.addAll(differing(at, was.equals(is), was, is));
        }
        return found;
    }

    /// Compares names and types. Null fits every type, because measurements may be missing.
    private static List<String> fields(String at, JsonNode was, JsonNode is) {
        if (is.isMissingNode()) {
            return List.of(at + " is missing");
        }
        if (was.isNull() || is.isNull()) {
            return List.of();
        }
        if (was.getNodeType() != is.getNodeType()) {
            return differing(at, false, was, is);
        }
        if (was.has("schema") && was.has("rows")) {
            return missing(columns(was), columns(is));
        }
        if (was.isString() && was.asString().startsWith("{")) { // as in /admin/route
            return fields(
                    at, new Actual(0, was.asString()).json(), new Actual(0, is.asString()).json());
        }
        var found = new ArrayList<String>();
        for (var name : was.propertyNames()) {
            found.addAll(fields(at + "/" + name, was.path(name), is.path(name)));
        }
        if (was.isArray()) {
            was.valueStream().forEach(each -> found.addAll(closest(at + "/*", each, is)));
        }
        return found.stream().distinct().toList();
    }

    /// Lists differ in order and length from run to run, so any element may be the counterpart.
    private static List<String> closest(String at, JsonNode was, JsonNode list) {
        return list.valueStream()
                .map(each -> fields(at, was, each))
                .reduce((a, b) -> a.size() <= b.size() ? a : b)
                .orElse(List.of());
    }

    private static Set<String> columns(JsonNode records) {
        var columns = new TreeSet<String>();
        for (var column : records.path("schema").path("column_schemas")) {
            // The column of a call is named after its arguments, which may be ids.
            var name = column.path("name").asString().replaceAll("\\(.*", "");
            columns.add(name + " " + column.path("data_type").asString());
        }
        return columns;
    }

    /// Returns the names of Terrane's metrics, with their types and the names of their labels.
    private static Set<String> metrics(String text) {
        var names = matches(TYPE, text);
        for (var sample : SAMPLE.matcher(text).results().toList()) {
            names.add(sample.group(1));
            LABEL.matcher(String.valueOf(sample.group(2)))
                    .results()
                    .forEach(label -> names.add(sample.group(1) + "{" + label.group(1) + "}"));
        }
        return names;
    }

    private static Set<String> matches(Pattern pattern, String text) {
        return new TreeSet<>(pattern.matcher(text).results().map(MatchResult::group).toList());
    }

    private static List<String> missing(Set<String> was, Set<String> is) {
        var gone = was.stream().filter(each -> !is.contains(each)).toList();
        return gone.isEmpty() ? List.of() : List.of("%s is missing in %s".formatted(gone, is));
    }

    private static List<String> differing(String at, boolean isSame, Object was, Object is) {
        return isSame ? List.of() : List.of("%s was %s and is %s".formatted(at, was, is));
    }
}
