package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.Dictionary;
import terrane.core.scan.SeriesChoice;
import terrane.core.tags.TextRanges;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/// Finds the values of the tag `__labels` in one source that meet conditions on labels. It reads
/// the shortest postings first. When few series are left, it leaves the other conditions to a test
/// of their texts.
final class LabelSearch {
    /// To read and test the text of a series takes as long as to read so many postings.
    private static final int TEXT_COST = 64;

    /// And to test the value of a label as long as so many.
    private static final int KEY_COST = 16;

    private final Terms terms;
    private final int textCount;
    private final List<KeyCondition> deferred = new ArrayList<>();
    private final LabelText text = new LabelText();

    /// The codes of the texts that are left; null for all.
    private @Nullable BitSet codes;

    /// Of a listing: the texts or tables that a series has been found for.
    private final BitSet seen = new BitSet();

    /// Of a listing of one label's values, in place of [#seen].
    private final @Nullable MissingValues missing;

    private final boolean isDistinct;
    private final boolean listsMetrics;

    /// How many more series are wanted at most.
    private int room;

    /// @param cost without the postings of values that must be tested, which may be few or all
    private record Step(KeyCondition condition, long cost) {
        long worstCost(int textCount) {
            return cost + (condition.isListed() ? 0 : textCount);
        }
    }

    /// @param terms the keys of labels, whose postings are the codes of the texts that have them
    /// @param seriesCount how many series the conditions on tags leave at most
    LabelSearch(Terms terms, int textCount, SeriesFilter filter, int seriesCount) {
        this.terms = terms;
        this.textCount = textCount;
        this.isDistinct = filter.distinct().isPresent();
        this.room = filter.limit();
        this.listsMetrics = filter.distinct().filter(SeriesChoice.METRIC::equals).isPresent();
        var steps = new ArrayList<Step>();
        filter.labels().forEach(condition -> steps.add(new Step(condition, cost(condition))));
        steps.sort(
                Comparator.<Step, Boolean>comparing(step -> step.condition().isNegated())
                        .thenComparingLong(step -> step.worstCost(textCount)));
        long left = seriesCount;
        for (var step : steps) {
            // A series that stands for others must meet all conditions.
            long budget = isDistinct || room < seriesCount ? Long.MAX_VALUE : TEXT_COST * left;
            var met = left == 0 || step.cost() > budget ? null : find(step.condition(), budget);
            if (met == null) {
                deferred.add(step.condition());
            } else {
                codes = met;
                left = Math.min(left, met.cardinality());
            }
        }
        this.missing =
                filter.distinct()
                        .filter(label -> !listsMetrics && !label.equals(SeriesChoice.ALL_NAMES))
                        .map(label -> new MissingValues(terms, label, textCount, codes))
                        .orElse(null);
    }

    private long cost(KeyCondition condition) {
        if (!condition.isListed()) {
            return KEY_COST * condition.cost(terms);
        }
        long[] count = {0};
        condition.visit(terms, term -> count[0] += term.count());
        return count[0];
    }

    /// Those of the [#codes] that meet a further condition.
    ///
    /// @return null if it has more postings than the budget
    private @Nullable BitSet find(KeyCondition condition, long budget) {
        var named = new BitSet();
        long[] postings = {0};
        condition.visit(
                terms,
                term -> {
                    postings[0] += term.count();
                    if (postings[0] <= budget) {
                        term.addTo(named);
                    }
                });
        if (postings[0] > budget) {
            return null;
        }
        if (condition.isNegated()) {
            named.flip(0, textCount);
        }
        if (codes != null) {
            named.and(codes);
        }
        return named;
    }

    /// The codes of the texts that may meet the conditions; null for all.
    @Nullable BitSet codes() {
        return codes;
    }

    /// Whether a series may be needed, as far as its labels say.
    ///
    /// @param table the code of its tag `__table`
    /// @param code that of its tag `__labels`
    boolean admits(int table, int code) {
        if (missing != null) {
            return missing.hasValueOf(code);
        }
        return (codes == null || codes.get(code))
                && !(isDistinct && seen.get(listsMetrics ? table : code));
    }

    /// Notes a series that [#admits] has let in, and that meets the conditions on tags.
    void take(int table, int code) {
        room--;
        if (missing != null) {
            missing.removeValueOf(code);
        } else if (isDistinct) {
            seen.set(listsMetrics ? table : code);
        }
    }

    /// Whether no more series are needed.
    boolean isComplete() {
        return room <= 0 || (missing != null && missing.isEmpty());
    }

    /// Whether one series of each text is enough, so that [#admits] does not ask for the table.
    boolean needsOneOfEachText() {
        return isDistinct && !listsMetrics;
    }

    /// Whether [#passes] must be asked for the series that [#admits] has let in.
    boolean needsTexts() {
        return !deferred.isEmpty();
    }

    boolean passes(byte[] json) {
        for (var condition : deferred) {
            if (!condition.holdsFor(text.find(json, condition.name()))) {
                return false;
            }
        }
        return true;
    }

    /// Of the texts that [#take] has got, enough to show the names of all their labels.
    ///
    /// @return null if all are needed
    @Nullable BitSet examples() {
        // To look for them takes about a posting for each text of the source.
        if (!needsOneOfEachText() || (long) TEXT_COST * seen.cardinality() <= textCount) {
            return null;
        }
        var examples = new BitSet();
        examples.set(seen.nextSetBit(0)); // a series without labels has the name of its metric
        var names = new Dictionary();
        terms.scan(
                TextRanges.ALL,
                term -> {
                    byte[] key = term.key();
                    byte[] name = Arrays.copyOf(key, LabelText.prefixLength(key));
                    if (names.find(name) < 0 && addExample(term, examples)) {
                        names.code(name, 0, name.length);
                    }
                });
        return examples;
    }

    private boolean addExample(Terms.Term term, BitSet examples) {
        int code = term.anyIn(seen);
        if (code >= 0) {
            examples.set(code);
        }
        return code >= 0;
    }
}
