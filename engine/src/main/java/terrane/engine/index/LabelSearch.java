package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.Dictionary;
import terrane.core.scan.SeriesChoice;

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

    private final boolean isListing;
    private final boolean listsMetrics;

    private record Step(KeyCondition condition, long cost) {}

    /// @param terms the keys of labels, whose postings are the codes of the texts that have them
    /// @param seriesCount how many series the conditions on tags leave at most
    LabelSearch(Terms terms, int textCount, SeriesFilter filter, int seriesCount) {
        this.terms = terms;
        this.textCount = textCount;
        this.isListing = filter.distinct().isPresent();
        this.listsMetrics = filter.distinct().filter(SeriesChoice.METRIC::equals).isPresent();
        var steps = new ArrayList<Step>();
        filter.labels().forEach(condition -> steps.add(new Step(condition, cost(condition))));
        steps.sort(
                Comparator.<Step, Boolean>comparing(step -> step.condition().isNegated())
                        .thenComparingLong(Step::cost));
        long left = seriesCount;
        for (var step : steps) {
            // A series that stands for others must meet all conditions.
            if (left == 0 || (!isListing && step.cost() > TEXT_COST * left)) {
                deferred.add(step.condition());
            } else {
                left = Math.min(left, apply(step.condition()).cardinality());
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
            return KEY_COST * condition.cost(terms) + textCount;
        }
        long[] count = {0};
        condition.visit(terms, term -> count[0] += term.count());
        return count[0];
    }

    private BitSet apply(KeyCondition condition) {
        var named = new BitSet(textCount);
        condition.visit(terms, term -> term.addTo(named));
        if (condition.isNegated()) {
            named.flip(0, textCount);
        }
        if (codes != null) {
            named.and(codes);
        }
        codes = named;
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
                && !(isListing && seen.get(listsMetrics ? table : code));
    }

    /// Notes a series that [#admits] has let in, and that meets the conditions on tags.
    void take(int table, int code) {
        if (missing != null) {
            missing.removeValueOf(code);
        } else if (isListing) {
            seen.set(listsMetrics ? table : code);
        }
    }

    /// Whether [#admits] will let no more series in.
    boolean isComplete() {
        return missing != null && missing.isEmpty();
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
        if (!isListing || listsMetrics || seen.isEmpty()) {
            return null;
        }
        var examples = new BitSet();
        examples.set(seen.nextSetBit(0)); // a series without labels has the name of its metric
        var names = new Dictionary();
        terms.scan(
                new byte[0],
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
