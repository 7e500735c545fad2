package terrane.query.promql;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The labels of a series, sorted by name. A label with an empty value is the same as none.
/// Immutable.
public final class Labels implements Comparable<Labels> {
    public static final String NAME = "__name__";
    public static final Labels EMPTY = new Labels(new String[0]);

    private static final int ALL_OWN = -1;
    private static final int TEXT_BYTES = 48;

    /// Of the objects that make up a series with these labels, and of its entry in a map.
    private static final int SERIES_BYTES = 160;

    /// A name, its value, the next name, and so on.
    private final String[] pairs;

    /// 0 until it is known. Each step of a query asks for it, and the texts lie all over the heap.
    private int sizeBytes;

    /// At most what those texts take that a [Reader] has not shared; [#ALL_OWN] without a reader.
    private final int ownBytes;

    private Labels(String[] pairs) {
        this(pairs, ALL_OWN);
    }

    private Labels(String[] pairs, int ownBytes) {
        this.pairs = pairs;
        this.ownBytes = ownBytes;
    }

    public static Labels of(Map<String, String> labels) {
        var pairs = new ArrayList<String>();
        new TreeMap<>(labels)
                .forEach((name, value) -> {
                    if (!value.isEmpty()) {
                        pairs.add(name);
                        pairs.add(value);
                    }
                });
        return new Labels(pairs.toArray(String[]::new));
    }

    public int size() {
        return pairs.length / 2;
    }

    public String name(int index) {
        return pairs[2 * index];
    }

    public String value(int index) {
        return pairs[2 * index + 1];
    }

    /// Empty if there is no such label.
    public String value(String name) {
        for (int i = 0; i < pairs.length; i += 2) {
            if (pairs[i].equals(name)) {
                return pairs[i + 1];
            }
        }
        return "";
    }

    public Map<String, String> toMap() {
        var map = new LinkedHashMap<String, String>();
        for (int i = 0; i < size(); i++) {
            map.put(name(i), value(i));
        }
        return map;
    }

    /// Adds, changes or removes a label.
    public Labels with(String name, String value) {
        return with(
                name,
                value,
                ownBytes == ALL_OWN ? ALL_OWN : ownBytes + TEXT_BYTES + value.length());
    }

    private Labels with(String name, String value, int bytes) {
        int at = 0;
        while (at < pairs.length && pairs[at].compareTo(name) < 0) {
            at += 2;
        }
        int rest = at < pairs.length && pairs[at].equals(name) ? at + 2 : at;
        int added = value.isEmpty() ? 0 : 2;
        var changed = Arrays.copyOf(pairs, at + added + pairs.length - rest);
        System.arraycopy(pairs, rest, changed, at + added, pairs.length - rest);
        if (added > 0) {
            changed[at] = name;
            changed[at + 1] = value;
        }
        return new Labels(changed, bytes);
    }

    public Labels with(Map<String, String> more) {
        var all = toMap();
        all.putAll(more);
        return of(all);
    }

    /// Keeps the labels whose names meet a condition.
    public Labels filter(Predicate<String> isKept) {
        var kept = new String[pairs.length];
        int count = 0;
        for (int i = 0; i < pairs.length; i += 2) {
            if (isKept.test(pairs[i])) {
                kept[count++] = pairs[i];
                kept[count++] = pairs[i + 1];
            }
        }
        return count == pairs.length ? this : new Labels(Arrays.copyOf(kept, count), ownBytes);
    }

    /// @param share gives the one copy of a text, and answers for its memory
    Labels shared(UnaryOperator<String> share) {
        var texts = new String[pairs.length];
        Arrays.setAll(texts, i -> share.apply(pairs[i]));
        return new Labels(texts, 0);
    }

    /// Without the labels that describe the metric, which no longer hold for what is computed from
    /// it.
    public Labels withoutName() {
        return filter(name -> !describesMetric(name));
    }

    /// Whether [#withoutName] removes anything.
    boolean hasName() {
        for (int i = 0; i < pairs.length; i += 2) {
            if (describesMetric(pairs[i])) {
                return true;
            }
        }
        return false;
    }

    static boolean describesMetric(String name) {
        return name.equals(NAME) || name.equals("__type__") || name.equals("__unit__");
    }

    /// The form in which physical tables store labels. Equal labels have equal texts.
    public String toJson() {
        var json = new StringBuilder(128).append('{');
        for (int i = 0; i < pairs.length; i++) {
            quote(json.append(i == 0 ? "" : i % 2 == 1 ? ":" : ","), pairs[i]);
        }
        return json.append('}').toString();
    }

    private static void quote(StringBuilder json, String text) {
        json.append('"');
        int copied = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                json.append(text, copied, i).append("\\u").append(HexFormat.of().toHexDigits(c));
                copied = i + 1;
            }
        }
        json.append(text.substring(copied)).append('"');
    }

    /// @param json of [#toJson], in whose texts there is no quote
    public static Labels ofJson(String json) {
        var pairs = new ArrayList<String>();
        for (int from = 2; from < json.length(); ) {
            int to = json.indexOf('"', from);
            pairs.add(unescape(json.substring(from, to)));
            from = to + 3;
        }
        return new Labels(pairs.toArray(String[]::new));
    }

    /// Reads the labels of many series as [#ofJson] does, and makes no text again that the series
    /// before had. For one thread.
    public static final class Reader {
        private final UnaryOperator<String> share;

        /// The texts of the last series, as JSON has them and as they are.
        private String[] written = new String[16];

        private String[] texts = new String[16];

        /// @param share gives the one copy of a text, and answers for its memory
        public Reader(UnaryOperator<String> share) {
            this.share = share;
        }

        /// @param metric the name to add; empty for none
        public Labels read(String json, String metric) {
            int count = 0;
            for (int from = 2; from < json.length(); count++) {
                int to = json.indexOf('"', from);
                if (count == texts.length) {
                    written = Arrays.copyOf(written, 2 * count);
                    texts = Arrays.copyOf(texts, 2 * count);
                }
                var last = written[count];
                if (last == null || last.length() != to - from || !json.startsWith(last, from)) {
                    written[count] = json.substring(from, to);
                    texts[count] = share.apply(unescape(written[count]));
                }
                from = to + 3;
            }
            var labels = new Labels(Arrays.copyOf(texts, count), 0);
            return metric.isEmpty() ? labels : labels.with(NAME, metric, 0);
        }
    }

    /// One value of [#ofJson]; empty if there is no such label.
    static String valueInJson(String json, String name) {
        if (json.indexOf('\\') >= 0) {
            return ofJson(json).value(name);
        }
        for (int from = 2; from < json.length(); ) {
            int value = json.indexOf('"', from) + 3;
            int end = json.indexOf('"', value);
            if (value - 3 - from == name.length() && json.startsWith(name, from)) {
                return json.substring(value, end);
            }
            from = end + 3;
        }
        return "";
    }

    private static String unescape(String text) {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        var plain = new StringBuilder();
        for (int i = 0; i < text.length(); i += text.charAt(i) == '\\' ? 6 : 1) {
            plain.append(
                    text.charAt(i) == '\\'
                            ? (char) HexFormat.fromHexDigits(text, i + 2, i + 6)
                            : text.charAt(i));
        }
        return plain.toString();
    }

    /// About what they take in memory.
    public long sizeBytes() {
        if (ownBytes != ALL_OWN) {
            return SERIES_BYTES + 4L * pairs.length + ownBytes;
        }
        int bytes = sizeBytes;
        if (bytes == 0) {
            bytes = 32 + textBytes();
            sizeBytes = bytes;
        }
        return bytes;
    }

    /// What their texts take if nothing shares them.
    int textBytes() {
        int bytes = 0;
        for (var text : pairs) {
            bytes += TEXT_BYTES + text.length();
        }
        return bytes;
    }

    @Override
    public int compareTo(Labels other) {
        return Arrays.compare(pairs, other.pairs);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Labels that && Arrays.equals(pairs, that.pairs);
    }

    /// The same in every process. With the usual factor 31, numbered hosts and pods would collide.
    @Override
    public int hashCode() {
        long hash = 0;
        for (var text : pairs) {
            hash = (hash + text.hashCode()) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 29;
        }
        return (int) (hash >>> 32);
    }

    @Override
    public String toString() {
        return IntStream.range(0, size())
                .mapToObj(i -> name(i) + "=\"" + value(i) + '"')
                .collect(Collectors.joining(", ", "{", "}"));
    }
}
