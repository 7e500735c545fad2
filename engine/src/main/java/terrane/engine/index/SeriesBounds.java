package terrane.engine.index;

import terrane.core.scan.Predicate;
import terrane.core.scan.SeriesChoice;
import terrane.core.table.Literal;
import terrane.core.table.MetricTables;
import terrane.core.tags.TagSieve;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Conditions that some series of a physical table all meet: their metrics, and their values of the
/// labels that all of them have. An index finds the series within the bounds, and those outside.
/// Not thread-safe while series are added.
public final class SeriesBounds {
    /// A label with more values bounds nothing. Each one is a search in each index.
    private static final int VALUES_MAX = 2_000;

    /// By label, with the data ids under [SeriesChoice#METRIC].
    private final SortedMap<String, Set<String>> values = new TreeMap<>();

    private boolean isEmpty = true;

    /// What an index is asked for.
    public record Search(List<Predicate> onTags, SeriesChoice choice, Optional<TagSieve> sieve) {
        public Search(List<Predicate> onTags, SeriesChoice choice) {
            this(onTags, choice, Optional.empty());
        }
    }

    /// @param json the tag `__labels`
    public void add(byte[] dataId, byte[] json) {
        var own = new HashMap<String, Set<String>>();
        var text = new LabelText();
        text.begin(json);
        while (text.advance()) {
            byte[] key = text.key();
            int prefix = LabelText.prefixLength(key);
            own.put(
                    new String(key, 0, prefix - 1, StandardCharsets.UTF_8),
                    Set.of(new String(key, prefix, key.length - prefix, StandardCharsets.UTF_8)));
        }
        own.put(SeriesChoice.METRIC, Set.of(new String(dataId, StandardCharsets.UTF_8)));
        widen(own);
    }

    public void add(SeriesBounds other) {
        if (!other.isEmpty) {
            widen(other.values);
        }
    }

    private void widen(Map<String, Set<String>> more) {
        if (isEmpty) {
            more.keySet().forEach(label -> values.put(label, new TreeSet<>()));
            isEmpty = false;
        }
        values.keySet().retainAll(more.keySet());
        values.forEach((label, known) -> known.addAll(more.getOrDefault(label, Set.of())));
        values.values().removeIf(known -> known.size() > VALUES_MAX);
    }

    public long sizeBytes() {
        return values.values().stream()
                .flatMap(Set::stream)
                .mapToLong(text -> 80L + text.length())
                .sum();
    }

    /// The part of a search within the bounds; empty if there is none.
    public Optional<Search> inside(Search all) {
        var search = Optional.of(all).filter(_ -> !isEmpty);
        for (var label : values.keySet()) {
            search = search.flatMap(wider -> narrow(wider, label, false));
        }
        return search;
    }

    /// The other series of the search, each in one part.
    public List<Search> outside(Search all) {
        if (isEmpty) {
            return List.of(all);
        }
        var parts = new ArrayList<Search>();
        var rest = Optional.of(all);
        for (var label : values.keySet()) {
            rest.flatMap(wider -> narrow(wider, label, true)).ifPresent(parts::add);
            rest = rest.flatMap(wider -> narrow(wider, label, false));
        }
        return Collections.unmodifiableList(parts);
    }

    private Optional<Search> narrow(Search search, String label, boolean isNegated) {
        var listed = values.getOrDefault(label, Set.of());
        if (label.equals(SeriesChoice.METRIC)) {
            return narrowMetrics(search, listed, isNegated);
        }
        var conditions = new ArrayList<>(search.choice().conditions());
        conditions.add(
                new SeriesChoice.Condition(
                        label, new SeriesChoice.Listed(List.copyOf(listed)), isNegated));
        var choice =
                new SeriesChoice(conditions, search.choice().distinct(), search.choice().limit());
        return Optional.of(new Search(search.onTags(), choice));
    }

    /// If the search lists no metrics, all count as within the bounds.
    private static Optional<Search> narrowMetrics(
            Search search, Set<String> dataIds, boolean isNegated) {
        var onTags = new ArrayList<>(search.onTags());
        for (int i = 0; i < onTags.size(); i++) {
            if (onTags.get(i) instanceof Predicate.In(int column, var wanted)
                    && column == MetricTables.DATA_ID_COLUMN) {
                var kept =
                        wanted.stream()
                                .filter(id ->
                                        isNegated
                                                != (id instanceof Literal.Text(var text)
                                                        && dataIds.contains(text)))
                                .toList();
                onTags.set(i, new Predicate.In(column, kept));
                return kept.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new Search(onTags, search.choice()));
            }
        }
        return isNegated ? Optional.empty() : Optional.of(search);
    }
}
