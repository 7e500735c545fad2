package terrane.frontend.pipeline;

import terrane.core.TerraneException;
import terrane.frontend.write.log.LogValues;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds values by a path such as `$.orders[?(@.state == 'open')].id`. It knows names, indexes,
/// `*`, and filters by one field.
final class JsonPath {
    private static final Pattern STEP =
            Pattern.compile(
                    "\\.?\\[(?:(?<index>-?[0-9]{1,9})|['\"](?<quoted>[^'\"]*)['\"]|\\*"
                            + "|\\?\\(?@\\.(?<field>\\w+)"
                            + "(?: *== *['\"]?(?<value>[^'\")\\]]*)['\"]?)?\\)?)]"
                            + "|\\.(?:\\*|(?<name>[^.\\[]+))");

    private final List<Function<Object, Stream<?>>> steps = new ArrayList<>();

    /// @throws TerraneException.Rejected if the path has another form
    JsonPath(String path) {
        var match = STEP.matcher(path);
        for (int at = 1; at < path.length() || !path.startsWith("$"); at = match.end()) {
            if (!path.startsWith("$") || !match.region(at, path.length()).lookingAt()) {
                throw LogValues.invalid(
                        "%s is no path that Terrane knows; it has $, .name, [0], [*] and [?(@.name"
                                + " == 'text')]",
                        TerraneException.quoted(path));
            }
            steps.add(step(match));
        }
    }

    private static Function<Object, Stream<?>> step(Matcher match) {
        var name = match.group("name") != null ? match.group("name") : match.group("quoted");
        if (name != null) {
            return value -> field(value, name);
        }
        if (match.group("index") != null) {
            int index = Integer.parseInt(match.group("index"));
            return value ->
                    value instanceof List<?> list && index < list.size() && index >= -list.size()
                            ? Stream.ofNullable(list.get(Math.floorMod(index, list.size())))
                            : Stream.empty();
        }
        var field = match.group("field");
        var wanted = match.group("value");
        return value ->
                children(value)
                        .filter(child ->
                                field == null
                                        || field(child, field)
                                                .anyMatch(found ->
                                                        wanted == null
                                                                || wanted.equals(
                                                                        LogValues.text(found))));
    }

    static Stream<?> field(Object value, String name) {
        return value instanceof Map<?, ?> map ? Stream.ofNullable(map.get(name)) : Stream.empty();
    }

    private static Stream<?> children(Object value) {
        Collection<?> all =
                value instanceof Map<?, ?> map
                        ? map.values()
                        : value instanceof List<?> list ? list : List.of();
        return all.stream().filter(Objects::nonNull);
    }

    List<?> find(Object root) {
        List<?> found = List.of(root);
        for (var step : steps) {
            found = found.stream().flatMap(step).toList();
        }
        return found;
    }
}
