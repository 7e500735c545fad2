package terrane.query.promql.cardinality;

import org.jspecify.annotations.Nullable;

import terrane.core.cardinality.KeyNumbers;
import terrane.core.cardinality.SeriesHash;
import terrane.core.scan.SampleSink;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.QueryMemory;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Numbers the sets of labels of a region, their names, and their *pairs* of a name and a value.
/// Metrics share the sets, so each is parsed once. Not thread-safe.
final class LabelPairs {
    private static final int[] NO_PAIRS = new int[0];

    private final boolean keepsPairs;
    private final boolean needsLabels;
    private final QueryMemory memory;
    private final KeyNumbers sets = new KeyNumbers();

    /// Null for a set that the selector does not match.
    private final List<int @Nullable []> pairsOfSet = new ArrayList<>();

    private final KeyNumbers pairs = new KeyNumbers();
    private final List<Pair> pairList = new ArrayList<>();
    private final Map<String, Integer> nameNumbers = new HashMap<>();
    private final List<String> names = new ArrayList<>();
    private final java.util.function.Predicate<Labels> isWanted;
    private final Labels.Reader reader = new Labels.Reader(text -> text);
    private int[] lastPairs = new int[0];

    /// @param name the number of the name
    record Pair(int name, String value) {}

    /// @param keepsPairs if not, each set seems to have none
    LabelPairs(List<LabelMatcher> matchers, boolean keepsPairs, QueryMemory memory) {
        this.keepsPairs = keepsPairs;
        this.needsLabels =
                keepsPairs || matchers.stream().anyMatch(each -> !each.name().equals(Labels.NAME));
        this.memory = memory;
        this.isWanted =
                LabelMatcher.compile(
                        matchers.stream()
                                .filter(each -> !each.name().equals(Labels.NAME))
                                .toList());
    }

    /// @return the number of a set, or [SampleSink#UNWANTED]
    int add(byte[] json) {
        int set = sets.number(SeriesHash.of(json));
        if (set == pairsOfSet.size()) {
            var labels = needsLabels ? read(json) : Labels.EMPTY;
            memory.add(keepsPairs ? 56 + 4L * labels.size() : 24);
            pairsOfSet.add(!isWanted.test(labels) ? null : keepsPairs ? number(labels) : NO_PAIRS);
        }
        return pairsOfSet.get(set) == null ? SampleSink.UNWANTED : set;
    }

    Labels read(byte[] json) {
        return reader.read(new String(json, StandardCharsets.UTF_8), "");
    }

    int setCount() {
        return sets.size();
    }

    /// Neighbouring sets have most pairs in common.
    private boolean isAsBefore(int place, String name, String value) {
        var before = place < lastPairs.length ? pairList.get(lastPairs[place]) : null;
        return before != null
                && before.value().equals(value)
                && names.get(before.name()).equals(name);
    }

    private int[] number(Labels labels) {
        int[] numbers = new int[labels.size()];
        for (int i = 0; i < numbers.length; i++) {
            var name = labels.name(i);
            var value = labels.value(i);
            numbers[i] =
                    isAsBefore(i, name, value)
                            ? lastPairs[i]
                            : pairs.number(
                                    SeriesHash.of(SeriesHash.of(name), SeriesHash.of(value)));
            if (numbers[i] == pairList.size()) {
                memory.add(128L + value.length());
                if (nameNumbers.putIfAbsent(name, names.size()) == null) {
                    names.add(name);
                }
                pairList.add(new Pair(Objects.requireNonNull(nameNumbers.get(name)), value));
            }
        }
        lastPairs = numbers;
        return numbers;
    }

    int[] pairsOf(int set) {
        return Objects.requireNonNull(pairsOfSet.get(set));
    }

    int pairCount() {
        return pairList.size();
    }

    Pair pair(int number) {
        return pairList.get(number);
    }

    long hash(int pair) {
        return pairs.key(pair);
    }

    String name(int number) {
        return names.get(number);
    }
}
