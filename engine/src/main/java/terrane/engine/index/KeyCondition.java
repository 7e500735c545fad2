package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.SeriesChoice;
import terrane.core.tags.TextRanges;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// A condition on one tag or label: it has one of some keys or, if negated, none of them. The key
/// of a tag is its value; see [LabelText] for that of a label.
final class KeyCondition {
    /// What stands before the value in each key.
    private final byte[] name;

    /// Sorted; null if each key in the `ranges` must be tested.
    private final byte @Nullable [][] keys;

    private final TextRanges ranges;
    private final Predicate<String> test;
    private final boolean isNegated;

    private KeyCondition(
            byte[] name,
            byte @Nullable [][] keys,
            TextRanges ranges,
            Predicate<String> test,
            boolean isNegated) {
        this.name = name;
        this.keys = keys;
        this.ranges = ranges;
        this.test = test;
        this.isNegated = isNegated;
    }

    static KeyCondition ofTag(Collection<byte[]> values) {
        return new KeyCondition(new byte[0], sorted(values), TextRanges.NONE, _ -> false, false);
    }

    static KeyCondition ofTag(SeriesChoice.Condition condition) {
        return of(new byte[0], condition);
    }

    static KeyCondition ofLabel(SeriesChoice.Condition condition) {
        return of(LabelText.prefix(condition.label()), condition);
    }

    private static KeyCondition of(byte[] name, SeriesChoice.Condition condition) {
        return switch (condition.values()) {
            case SeriesChoice.Listed(var texts) ->
                    new KeyCondition(
                            name,
                            keys(name, texts),
                            TextRanges.NONE,
                            _ -> false,
                            condition.isNegated());
            case SeriesChoice.Tested(var ranges, var test) ->
                    new KeyCondition(name, null, ranges.behind(name), test, condition.isNegated());
        };
    }

    private static byte[][] keys(byte[] name, List<String> texts) {
        return sorted(texts.stream().map(text -> key(name, text)).toList());
    }

    private static byte[] key(byte[] name, String text) {
        byte[] value = text.getBytes(StandardCharsets.UTF_8);
        byte[] key = Arrays.copyOf(name, name.length + value.length);
        System.arraycopy(value, 0, key, name.length, value.length);
        return key;
    }

    private static byte[][] sorted(Collection<byte[]> keys) {
        var distinct = new TreeSet<byte[]>(Arrays::compareUnsigned);
        distinct.addAll(keys);
        return distinct.toArray(byte[][]::new);
    }

    byte[] name() {
        return name;
    }

    boolean isNegated() {
        return isNegated;
    }

    /// Whether its keys are known, so that no others need a look.
    boolean isListed() {
        return keys != null;
    }

    /// Whether it holds only for keys in its ranges.
    boolean needsRanges() {
        return keys == null && !isNegated;
    }

    /// About how many keys [#visit] looks at.
    long cost(Terms terms) {
        return keys != null ? keys.length : terms.scanCost(ranges);
    }

    /// Visits the keys that the condition names, also if it is negated.
    void visit(Terms terms, Consumer<Terms.Term> visitor) {
        if (keys != null) {
            terms.find(keys, visitor);
            return;
        }
        terms.scan(
                ranges,
                term -> {
                    if (passes(term.key())) {
                        visitor.accept(term);
                    }
                });
    }

    private boolean passes(byte[] key) {
        int length = key.length - name.length;
        return test.test(new String(key, name.length, length, StandardCharsets.UTF_8));
    }

    /// @param key null if a series has no such tag or label
    boolean holdsFor(byte @Nullable [] key) {
        if (key == null) {
            return isNegated;
        }
        boolean isNamed =
                keys != null
                        ? Arrays.binarySearch(keys, key, Arrays::compareUnsigned) >= 0
                        : ranges.contains(key) && passes(key);
        return isNamed != isNegated;
    }
}
