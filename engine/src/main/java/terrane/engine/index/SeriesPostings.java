package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.table.MetricTables;
import terrane.core.tags.SeriesTag;
import terrane.core.tags.ValueList;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Finds series that are in memory: those of a memtable, or of a file without an index. Each search
/// first adds the series that have come since the last one, and only for the tags that it needs. So
/// writes pay nothing. Safe for many threads.
public final class SeriesPostings {
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Integer, TagPostings> tags = new HashMap<>();
    private final SeriesChains chains = new SeriesChains();
    private @Nullable GrowingLabels labels;

    /// The values of a tag at one moment. A later moment has the same ones, and perhaps more.
    public interface Tag extends SeriesTag {
        ValueList values();

        @Override
        default int valueCount() {
            return values().count();
        }

        @Override
        default byte[] value(int place) {
            return values().get(place);
        }
    }

    /// The postings of a value are the series that have it.
    private static final class TagPostings extends GrowingTerms {
        private int seriesCount;

        void extend(Tag tag, int count) {
            setKeys(tag.values());
            for (int[] codes = tag.codes(); seriesCount < count; seriesCount++) {
                if (codes[seriesCount] > 0) {
                    postings.add(codes[seriesCount] - 1, seriesCount);
                }
            }
        }
    }

    /// @param named the places of the values that a condition names
    /// @param seriesCount how many series have them
    private record Codes(Tag tag, BitSet named, boolean isNegated, long seriesCount) {
        boolean holdsFor(int series) {
            int code = tag.codes()[series];
            return (code > 0 && named.get(code - 1)) != isNegated;
        }
    }

    /// @param all the tags of the first `count` series; one that is missing is null in each
    /// @param ignored series that are not found, and stand for no others
    /// @return the numbers of those that meet the conditions, ascending
    public int[] find(SeriesFilter filter, List<? extends Tag> all, int count, BitSet ignored) {
        lock.lock();
        try {
            var conditions = new ArrayList<Codes>();
            for (var onTag : filter.tags()) {
                var tag = tag(all, onTag.columnId());
                if (tag != null) {
                    conditions.add(codes(tag, count, onTag.condition()));
                } else if (!onTag.condition().isNegated()) {
                    return new int[0];
                }
            }
            var texts = tag(all, MetricTables.LABELS_COLUMN);
            var tables = tag(all, MetricTables.DATA_ID_COLUMN);
            boolean needsLabels =
                    !filter.labels().isEmpty() || filter.isListing() || filter.sieve().isPresent();
            return needsLabels && texts != null && tables != null
                    ? findByLabels(filter, conditions, tables, texts, count, ignored)
                    : examples(without(find(conditions, count), ignored), filter, all);
        } finally {
            lock.unlock();
        }
    }

    private static @Nullable Tag tag(List<? extends Tag> all, int columnId) {
        for (var tag : all) {
            if (tag.columnId() == columnId) {
                return tag;
            }
        }
        return null;
    }

    private TagPostings postings(Tag tag, int count) {
        var postings = tags.computeIfAbsent(tag.columnId(), _ -> new TagPostings());
        postings.extend(tag, count);
        return postings;
    }

    private Codes codes(Tag tag, int count, KeyCondition condition) {
        var named = new BitSet();
        long[] seriesCount = {0};
        condition.visit(
                postings(tag, count),
                term -> {
                    named.set(term.code());
                    seriesCount[0] += term.count();
                });
        return new Codes(tag, named, condition.isNegated(), seriesCount[0]);
    }

    /// The condition that the fewest series meet; null if each one is negated.
    private static @Nullable Codes narrowest(List<Codes> conditions) {
        Codes narrowest = null;
        for (var each : conditions) {
            if (!each.isNegated()
                    && (narrowest == null || each.seriesCount() < narrowest.seriesCount())) {
                narrowest = each;
            }
        }
        return narrowest;
    }

    private int[] find(List<Codes> conditions, int count) {
        int[] numbers = candidates(narrowest(conditions), count);
        int found = 0;
        for (int series : numbers) {
            numbers[found] = series;
            found += series < count && holdFor(conditions, series) ? 1 : 0;
        }
        return Arrays.copyOf(numbers, found);
    }

    private static int[] examples(int[] numbers, SeriesFilter filter, List<? extends Tag> all) {
        return filter.examples()
                .map(each -> Arrays.stream(numbers).filter(each.open(all)).toArray())
                .orElse(numbers);
    }

    private static int[] without(int[] numbers, BitSet ignored) {
        return ignored.isEmpty()
                ? numbers
                : Arrays.stream(numbers).filter(series -> !ignored.get(series)).toArray();
    }

    private static boolean holdFor(List<Codes> conditions, int series) {
        for (int i = 0; i < conditions.size(); i++) {
            if (!conditions.get(i).holdsFor(series)) {
                return false;
            }
        }
        return true;
    }

    /// The series that meet one condition, ascending. Some may be later than the first `count`.
    private int[] candidates(@Nullable Codes condition, int count) {
        if (condition == null || condition.seriesCount() > count / 4) {
            int[] all = new int[count];
            for (int series = 0; series < count; series++) {
                all[series] = series;
            }
            return all;
        }
        var lists = postings(condition.tag(), count).postings;
        int[] numbers = new int[(int) condition.seriesCount()];
        int at = 0;
        var named = condition.named();
        for (int code = named.nextSetBit(0); code >= 0; code = named.nextSetBit(code + 1)) {
            int[] some = lists.toArray(code);
            System.arraycopy(some, 0, numbers, at, some.length);
            at += some.length;
        }
        Arrays.sort(numbers);
        return numbers;
    }

    private int[] findByLabels(
            SeriesFilter filter,
            List<Codes> conditions,
            Tag tables,
            Tag texts,
            int count,
            BitSet ignored) {
        var narrowest = narrowest(conditions);
        int atMost = narrowest == null ? count : (int) narrowest.seriesCount();
        if (atMost == 0) {
            return new int[0];
        }
        var known = labels == null ? new GrowingLabels() : labels;
        labels = known;
        known.extend(texts.values());
        var search = new LabelSearch(known, known.textCount(), filter, atMost);
        var sieve = filter.sieve().map(each -> each.open(List.of(tables, texts))).orElse(null);
        IntPredicate holds =
                series ->
                        !ignored.get(series)
                                && holdFor(conditions, series)
                                && (sieve == null || sieve.test(series));
        int[] numbers =
                search.needsOneOfEachText() && atMost > count / 4
                        ? oneOfEachText(search, holds, texts, count)
                        : admitted(
                                candidates(search.codes(), narrowest, texts, count),
                                search,
                                holds,
                                tables,
                                texts,
                                count);
        var examples = search.examples();
        return examples == null
                ? numbers
                : Arrays.stream(numbers)
                        .filter(series -> examples.get(texts.codes()[series] - 1))
                        .toArray();
    }

    /// The series of some texts of labels or those that meet a condition, whichever are fewer.
    ///
    /// @param named null for all texts
    private int[] candidates(
            @Nullable BitSet named, @Nullable Codes condition, Tag texts, int count) {
        int atMost = condition == null ? count : (int) condition.seriesCount();
        int[] ofTexts = null;
        if (named != null && named.cardinality() < atMost) {
            chains.extend(texts, count);
            ofTexts = chains.find(named, Math.min(atMost, count / 4));
        }
        return ofTexts == null ? candidates(condition, count) : ofTexts;
    }

    /// Goes through the texts of labels, which many metrics share, and not through all series.
    private int[] oneOfEachText(LabelSearch search, IntPredicate holds, Tag texts, int count) {
        chains.extend(texts, count);
        IntPredicate isWanted = series -> series < count && holds.test(series);
        var found = IntStream.builder();
        for (int text = 0; text < texts.valueCount() && !search.isComplete(); text++) {
            int series = search.admits(0, text) ? chains.any(text, isWanted) : -1;
            if (series >= 0) {
                search.take(0, text);
                found.add(series);
            }
        }
        return found.build().sorted().toArray();
    }

    /// The series that are needed.
    ///
    /// @param numbers are overwritten
    private static int[] admitted(
            int[] numbers,
            LabelSearch search,
            IntPredicate holds,
            Tag tables,
            Tag texts,
            int count) {
        int[] tableCodes = tables.codes();
        int[] textCodes = texts.codes();
        int found = 0;
        for (int i = 0; i < numbers.length && numbers[i] < count && !search.isComplete(); i++) {
            int series = numbers[i];
            int code = textCodes[series] - 1;
            if (search.admits(tableCodes[series], code)
                    && holds.test(series)
                    && (!search.needsTexts() || search.passes(texts.value(code)))) {
                search.take(tableCodes[series], code);
                numbers[found++] = series;
            }
        }
        return Arrays.copyOf(numbers, found);
    }
}
