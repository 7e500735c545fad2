package terrane.frontend.pipeline;

import terrane.frontend.write.log.LogValues;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Splits a line at the texts between the keys of a pattern such as `%{ip} [%{time}] %{rest}`.
final class DissectPattern {
    private static final Pattern KEY =
            Pattern.compile("%\\{([+?]?)([^}/]*?)(?:/([0-9]{1,4}))?(->)?}");

    /// @param name empty if the value is skipped
    /// @param order among the values that are appended to one name
    /// @param isPadded whether the delimiter may be repeated
    /// @param delimiter the text behind the key; empty at the end of the pattern
    private record Key(
            String name, boolean isAppended, int order, boolean isPadded, String delimiter) {}

    private final String prefix;
    private final List<Key> keys = new ArrayList<>();

    /// The places of the keys, in the order in which their values are stored.
    private final int[] order;

    /// @throws TerraneException.Rejected if the pattern is wrong
    DissectPattern(String pattern) {
        var found = KEY.matcher(pattern).results().toList();
        if (found.isEmpty()) {
            throw LogValues.invalid("a pattern of dissect needs a key such as %%{name}");
        }
        prefix = pattern.substring(0, found.getFirst().start());
        for (int i = 0; i < found.size(); i++) {
            var key = found.get(i);
            boolean isLast = i == found.size() - 1;
            var delimiter =
                    pattern.substring(
                            key.end(), isLast ? pattern.length() : found.get(i + 1).start());
            if (delimiter.isEmpty() && !isLast) {
                throw LogValues.invalid(
                        "a pattern of dissect needs some text behind %s", key.group());
            }
            keys.add(
                    new Key(
                            key.group(1).equals("?") ? "" : key.group(2),
                            key.group(1).equals("+"),
                            key.group(3) == null ? 0 : Integer.parseInt(key.group(3)),
                            key.group(4) != null,
                            delimiter));
        }
        order =
                IntStream.range(0, keys.size())
                        .boxed()
                        .filter(i -> !keys.get(i).name().isEmpty())
                        .sorted(Comparator.comparingInt(i -> keys.get(i).order()))
                        .mapToInt(i -> i)
                        .toArray();
    }

    /// @param separator between values that are appended to each other
    /// @return empty if the line has another form
    Optional<Map<String, String>> split(String line, String separator) {
        if (!line.startsWith(prefix)) {
            return Optional.empty();
        }
        var values = new String[keys.size()];
        int at = prefix.length();
        for (int i = 0; i < values.length; i++) {
            var delimiter = keys.get(i).delimiter();
            int end = delimiter.isEmpty() ? line.length() : line.indexOf(delimiter, at);
            if (end < 0) {
                return Optional.empty();
            }
            values[i] = line.substring(at, end);
            at = end + delimiter.length();
            while (keys.get(i).isPadded()
                    && !delimiter.isEmpty()
                    && line.startsWith(delimiter, at)) {
                at += delimiter.length();
            }
        }
        var fields = new LinkedHashMap<String, String>();
        for (int i : order) {
            boolean isAppended = keys.get(i).isAppended();
            fields.merge(
                    keys.get(i).name(), values[i], (a, b) -> isAppended ? a + separator + b : b);
        }
        return Optional.of(fields);
    }
}
