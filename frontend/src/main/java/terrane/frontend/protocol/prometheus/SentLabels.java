package terrane.frontend.protocol.prometheus;

import org.jspecify.annotations.Nullable;

import terrane.core.bytes.Utf8;
import terrane.core.rows.Dictionary;
import terrane.frontend.write.CachedShape;
import terrane.frontend.write.MetricSamples;
import terrane.query.promql.Labels;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/// The labels of one series, as places in the body of its request. Turns them into a shape and the
/// text that is stored. It checks and sorts the names only when the [ShapeCache] lacks the shape.
final class SentLabels {
    private static final byte[] NAME = Labels.NAME.getBytes(StandardCharsets.UTF_8);

    /// Series above these two are rare. Those below them keep all limits of [MetricSamples] on the
    /// length of labels, even if each byte needs an escape.
    private static final int COUNT_MAX = 256;

    private static final int TEXT_BYTES_MAX = 16 << 10;

    /// In the JSON, of a byte that needs an escape; also what quotes and marks add to a label.
    private static final int ESCAPE_BYTES = 6;

    private final byte[] body;
    private final ShapeCache shapes;

    /// Four for each label: where its name begins and ends, and where its value does.
    private final int[] bounds = new int[4 * COUNT_MAX];

    private int count;
    private int textBytes;

    /// For each label the length of its name, whether it has a value, and the name; behind
    /// `__name__` the metric in the same way.
    private byte[] key = new byte[256];

    private int keySize;

    /// Where the metric ends in the key, if it is the first label; otherwise 0.
    private int metricEnd;

    private byte[] json = new byte[1_024];

    SentLabels(byte[] body, ShapeCache shapes) {
        this.body = body;
        this.shapes = shapes;
    }

    void clear() {
        count = 0;
        textBytes = 0;
        keySize = 0;
        metricEnd = 0;
    }

    boolean beginsWithMetric() {
        return metricEnd > 0;
    }

    /// Gives equal numbers to series that have the same names behind their metric, with values for
    /// the same ones. Only if [#beginsWithMetric].
    int numberNames(Dictionary numbers) {
        return numbers.code(key, metricEnd, keySize - metricEnd);
    }

    /// @return false if the labels are too many or too long
    boolean add(int nameFrom, int nameTo, int valueFrom, int valueTo) {
        textBytes += nameTo - nameFrom + valueTo - valueFrom;
        if (count == COUNT_MAX || textBytes > TEXT_BYTES_MAX) {
            return false;
        }
        int place = 4 * count++;
        bounds[place] = nameFrom;
        bounds[place + 1] = nameTo;
        bounds[place + 2] = valueFrom;
        bounds[place + 3] = valueTo;
        addToKey(nameFrom, nameTo, valueTo > valueFrom);
        if (nameTo - nameFrom == NAME.length
                && Arrays.equals(body, nameFrom, nameTo, NAME, 0, NAME.length)) {
            addToKey(valueFrom, valueTo, true);
            metricEnd = count == 1 ? keySize : 0;
        }
        return true;
    }

    private void addToKey(int from, int to, boolean hasValue) {
        int length = to - from;
        if (key.length - keySize < length + 2) {
            key = Arrays.copyOf(key, 2 * (keySize + length + 2));
        }
        key[keySize] = (byte) length;
        key[keySize + 1] = (byte) ((length >> 8) | (hasValue ? 0x80 : 0));
        System.arraycopy(body, from, key, keySize + 2, length);
        keySize += length + 2;
    }

    /// Begins the series that has these labels.
    ///
    /// @param knownText the number of their text in `samples`, or [MetricSamples#NEW_TEXT]
    /// @return false if it did not, because a text is not UTF-8, a name is there twice or needs an
    ///   escape, or the metric is missing
    boolean beginSeries(MetricSamples samples, int knownText) {
        var entry = shapes.find(key, keySize);
        if (entry == null) {
            entry = newEntry();
            if (entry == null) {
                return false;
            }
            shapes.put(entry);
        }
        int size = knownText == MetricSamples.NEW_TEXT ? writeJson(entry.order()) : 0;
        if (size < 0) {
            return false;
        }
        int text = knownText == MetricSamples.NEW_TEXT ? samples.number(json, size) : knownText;
        samples.series(samples.number(entry.shape()), text);
        return true;
    }

    private ShapeCache.@Nullable Entry newEntry() {
        var places = new TreeMap<String, Integer>();
        for (int i = 0; i < count; i++) {
            var name = text(4 * i);
            if (name == null
                    || name.chars().anyMatch(SentLabels::needsEscape)
                    || places.put(name, i) != null) {
                return null;
            }
        }
        places.values().removeIf(i -> bounds[4 * i + 2] == bounds[4 * i + 3]);
        Integer ofMetric = places.remove(Labels.NAME);
        var metric = ofMetric == null ? null : text(4 * ofMetric + 2);
        return metric == null
                ? null
                : new ShapeCache.Entry(
                        Arrays.copyOf(key, keySize),
                        new CachedShape(
                                new MetricSamples.Shape(metric, List.copyOf(places.keySet()))),
                        places.values().stream().mapToInt(Integer::intValue).toArray());
    }

    /// Null if it is not UTF-8.
    private @Nullable String text(int place) {
        int from = bounds[place];
        int length = bounds[place + 1] - from;
        return Utf8.wellFormed(body, from, length)
                ? new String(body, from, length, StandardCharsets.UTF_8)
                : null;
    }

    /// Writes what [Labels#toJson] would.
    ///
    /// @return its length; -1 if a value is not UTF-8
    private int writeJson(int[] order) {
        int sizeMax = ESCAPE_BYTES * (textBytes + count);
        if (json.length < sizeMax) {
            json = new byte[2 * sizeMax];
        }
        byte[] out = json;
        out[0] = '{';
        int size = 1;
        for (int label : order) {
            int nameFrom = bounds[4 * label];
            int nameLength = bounds[4 * label + 1] - nameFrom;
            out[size++] = '"';
            System.arraycopy(body, nameFrom, out, size, nameLength);
            size += nameLength;
            out[size++] = '"';
            out[size++] = ':';
            out[size++] = '"';
            size = writeValue(bounds[4 * label + 2], bounds[4 * label + 3], size);
            if (size < 0) {
                return -1;
            }
            out[size++] = '"';
            out[size++] = ',';
        }
        size = Math.max(2, size);
        out[size - 1] = '}';
        return size;
    }

    /// @return the place behind it; -1 if it is not UTF-8
    private int writeValue(int from, int to, int place) {
        byte[] out = json;
        int size = place;
        int signs = 0;
        for (int i = from; i < to; i++) {
            byte next = body[i];
            signs |= next;
            if (needsEscape(next & 0xFF)) {
                size = writeEscape(next, size);
            } else {
                out[size++] = next;
            }
        }
        return signs >= 0 || Utf8.wellFormed(body, from, to - from) ? size : -1;
    }

    private int writeEscape(byte ascii, int place) {
        json[place] = '\\';
        json[place + 1] = 'u';
        json[place + 2] = '0';
        json[place + 3] = '0';
        json[place + 4] = (byte) Character.forDigit(ascii >> 4, 16);
        json[place + 5] = (byte) Character.forDigit(ascii & 15, 16);
        return place + ESCAPE_BYTES;
    }

    private static boolean needsEscape(int character) {
        return character < ' ' || character == '"' || character == '\\';
    }
}
