package terrane.frontend.protocol.otlp;

import terrane.core.HeapLimit;
import terrane.frontend.write.CachedShape;
import terrane.frontend.write.MetricSamples;
import terrane.query.promql.Labels;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/// Gives OpenTelemetry's metrics and attributes the names that Prometheus gives them, and remembers
/// these from request to request. Thread-safe.
public final class OtlpNames {
    private static final Map<String, String> UNITS =
            words(
                    "d days h hours min minutes s seconds ms milliseconds us microseconds ns"
                        + " nanoseconds By bytes KiBy kibibytes MiBy mebibytes GiBy gibibytes TiBy"
                        + " tibibytes KBy kilobytes MBy megabytes GBy gigabytes TBy terabytes m"
                        + " meters V volts A amperes J joules W watts g grams Cel celsius Hz hertz"
                        + " % percent");

    private static final Map<String, String> PER_UNITS =
            words("s second m minute min minute h hour d day w week mo month y year");

    private static final Pattern NOT_IN_NAMES = Pattern.compile("[^a-zA-Z0-9:]+");
    private static final Pattern NOT_IN_LABELS = Pattern.compile("[^a-zA-Z0-9_]");
    private static final Pattern ANNOTATION = Pattern.compile("\\{[^{}]*}");

    /// About 20,000 metrics with their shapes. Beyond that it begins anew.
    private static final long SIZE_BYTES_MAX = HeapLimit.of(32L << 20, 64);

    private static final int ENTRY_BYTES = 400;

    private final Map<Sent, Described> metrics = new ConcurrentHashMap<>();
    private final Map<String, String> labels = new ConcurrentHashMap<>();
    private final Map<MetricSamples.Shape, CachedShape> shapes = new ConcurrentHashMap<>();
    private final AtomicLong sizeBytes = new AtomicLong();

    private record Sent(String name, String unit, String description, String type) {}

    /// @param metadata see [MetricSamples#description]
    record Described(String name, Labels metadata) {}

    /// @param type as for [#metricName]
    Described metric(String name, String unit, String description, String type) {
        var sent = new Sent(name, unit, description, type);
        var known = metrics.get(sent);
        if (known == null) {
            var own = metricName(name, unit, type);
            known =
                    new Described(
                            own,
                            MetricSamples.description(
                                    own, type, description, UNITS.getOrDefault(unit, "")));
            metrics.put(sent, known);
            count(2L * (name.length() + unit.length() + description.length()));
        }
        return known;
    }

    String label(String key) {
        var known = labels.get(key);
        if (known == null) {
            known = labelName(key);
            labels.put(key, known);
            count(2L * key.length());
        }
        return known;
    }

    CachedShape shape(MetricSamples.Shape shape) {
        var known = shapes.get(shape);
        if (known == null) {
            known = new CachedShape(shape);
            shapes.put(shape, known);
            count(
                    shape.metric().length()
                            + shape.labels().stream().mapToLong(name -> 8L + name.length()).sum());
        }
        return known;
    }

    private void count(long textBytes) {
        if (sizeBytes.addAndGet(ENTRY_BYTES + textBytes) > SIZE_BYTES_MAX) {
            sizeBytes.set(0);
            metrics.clear();
            labels.clear();
            shapes.clear();
        }
    }

    private static Map<String, String> words(String pairs) {
        var words = pairs.split(" ", -1);
        var map = new HashMap<String, String>();
        for (int i = 0; i < words.length; i += 2) {
            map.put(words[i], words[i + 1]);
        }
        return map;
    }

    private static String labelName(String key) {
        var name = NOT_IN_LABELS.matcher(key).replaceAll("_");
        return !name.isEmpty() && Character.isDigit(name.charAt(0)) ? "key_" + name : name;
    }

    /// @param type `counter`, `gauge`, `histogram` or `summary`
    static String metricName(String name, String unit, String type) {
        var words = new ArrayList<>(List.of(NOT_IN_NAMES.split(name, -1)));
        words.removeIf(word -> word.isEmpty() || (word.equals("total") && type.equals("counter")));
        var parts = ANNOTATION.matcher(unit).replaceAll("").strip().split("/", 2);
        var main = parts[0].equals("1") ? "" : unitWord(UNITS, parts[0]);
        var per = parts.length == 2 ? unitWord(PER_UNITS, parts[1]) : "";
        if (!main.isEmpty() && !words.contains(main)) {
            words.add(main);
        }
        if (!per.isEmpty() && !words.contains(per)) {
            words.add("per_" + per);
        }
        if (type.equals("counter")) {
            words.add("total");
        } else if (type.equals("gauge") && unit.equals("1")) {
            words.remove("ratio");
            words.add("ratio");
        }
        var joined = String.join("_", words);
        return !joined.isEmpty() && Character.isDigit(joined.charAt(0)) ? "_" + joined : joined;
    }

    private static String unitWord(Map<String, String> known, String unit) {
        return known.getOrDefault(
                unit.strip(),
                String.join(
                        "_", NOT_IN_NAMES.matcher(unit).replaceAll(" ").strip().split(" ", -1)));
    }
}
