package terrane.frontend.protocol.otlp;

import io.opentelemetry.proto.common.v1.KeyValue;

import org.jspecify.annotations.Nullable;

import terrane.frontend.write.MetricSamples;
import terrane.query.promql.Labels;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Makes the labels of one request's series from attributes. Each name and value is written as JSON
/// once, and a series copies these pieces.
final class OtlpLabels {
    /// A series with more leaves it to [MetricSamples] to check its limits.
    private static final int TEXT_BYTES_MAX = 16 << 10;

    private static final int KNOWN_MAX = 8_192;
    private static final Comparator<Label> BY_NAME = Comparator.comparing(Label::name);

    private final OtlpNames names;
    private final MetricSamples samples;
    private final Map<Pair, Label> known = new HashMap<>();
    private final byte[] json = new byte[TEXT_BYTES_MAX];

    // Of the last series.
    private MetricSamples.@Nullable Shape shape;
    private int shapeNumber;

    private record Pair(String name, String value) {}

    /// @param json what [Labels#toJson] writes for this label alone
    record Label(String name, String value, byte[] json) {}

    OtlpLabels(OtlpNames names, MetricSamples samples) {
        this.names = names;
        this.samples = samples;
    }

    /// The values of keys that give the same label are joined by semicolons.
    Map<String, String> convert(Map<String, Object> attributes, String prefix) {
        var labels = new HashMap<String, String>();
        new TreeMap<>(attributes)
                .forEach((key, value) ->
                        labels.merge(
                                names.label(prefix + key),
                                OtlpAttributes.text(value),
                                (a, b) -> a + ";" + b));
        return labels;
    }

    Label[] sorted(Map<String, String> labels) {
        return labels.entrySet().stream()
                .map(each -> label(each.getKey(), each.getValue()))
                .sorted(BY_NAME)
                .toArray(Label[]::new);
    }

    /// As [#convert], sorted by name.
    Label[] sorted(List<KeyValue> attributes) {
        var labels = new Label[attributes.size()];
        int count = 0;
        for (var attribute : attributes) {
            var value = OtlpAttributes.value(attribute.getValue()).orElse(null);
            if (value != null) {
                labels[count++] =
                        label(names.label(attribute.getKey()), OtlpAttributes.text(value));
            }
        }
        Arrays.sort(labels, 0, count, BY_NAME);
        for (int i = 1; i < count; i++) {
            if (labels[i].name.equals(labels[i - 1].name)) {
                return sorted(convert(OtlpAttributes.of(attributes), ""));
            }
        }
        return count == labels.length ? labels : Arrays.copyOf(labels, count);
    }

    Label label(String name, String value) {
        if (known.size() == KNOWN_MAX) {
            known.clear();
        }
        return known.computeIfAbsent(
                new Pair(name, value),
                pair ->
                        new Label(
                                pair.name,
                                pair.value,
                                Labels.EMPTY
                                        .with(pair.name, pair.value)
                                        .toJson()
                                        .getBytes(StandardCharsets.UTF_8)));
    }

    /// Merges sorted labels, and leaves out empty ones and `__name__`.
    ///
    /// @param inner replace those of the same names
    static Label[] merge(Label[] outer, Label... inner) {
        var all = new Label[outer.length + inner.length];
        int count = 0;
        for (int out = 0, in = 0; out < outer.length || in < inner.length; ) {
            int order =
                    in == inner.length
                            ? -1
                            : out == outer.length ? 1 : outer[out].name.compareTo(inner[in].name);
            var next = order < 0 ? outer[out] : inner[in++];
            out += order <= 0 ? 1 : 0;
            if (!next.value.isEmpty() && !next.name.equals(Labels.NAME)) {
                all[count++] = next;
            }
        }
        return count == all.length ? all : Arrays.copyOf(all, count);
    }

    /// @param labels of [#merge]
    void beginSeries(String metric, Label[] labels) {
        int size = writeJson(labels);
        if (size < 0) {
            var all = Arrays.stream(labels).collect(Collectors.toMap(Label::name, Label::value));
            samples.series(Labels.of(all).with(Labels.NAME, metric));
            return;
        }
        if (!hasLastShape(metric, labels)) {
            var own = new String[labels.length];
            Arrays.setAll(own, i -> labels[i].name);
            shape = new MetricSamples.Shape(metric, List.of(own));
            shapeNumber = samples.number(names.shape(shape));
        }
        samples.series(shapeNumber, samples.number(json, size));
    }

    /// @return its length; -1 if it is too long
    private int writeJson(Label[] labels) {
        json[0] = '{';
        int size = 1;
        for (var label : labels) {
            int length = label.json.length - 1;
            if (length > json.length - size) {
                return -1;
            }
            System.arraycopy(label.json, 1, json, size, length);
            size += length;
            json[size - 1] = ',';
        }
        size = Math.max(2, size);
        json[size - 1] = '}';
        return size;
    }

    private boolean hasLastShape(String metric, Label[] labels) {
        var last = shape;
        if (last == null
                || last.labels().size() != labels.length
                || !last.metric().equals(metric)) {
            return false;
        }
        for (int i = 0; i < labels.length; i++) {
            if (!last.labels().get(i).equals(labels[i].name)) {
                return false;
            }
        }
        return true;
    }
}
