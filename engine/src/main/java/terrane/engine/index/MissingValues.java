package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.tags.TextRanges;

import java.util.BitSet;

/// The values of one label in a source for which a listing has not found a series yet.
final class MissingValues {
    /// By the code of a text: 0 if it lacks the label or is not wanted, or else its value's number.
    private final int[] valueOfText;

    private final BitSet missing = new BitSet();
    private int valueCount;

    /// @param wanted the codes of the texts that count; null for all
    MissingValues(Terms terms, String label, int textCount, @Nullable BitSet wanted) {
        this.valueOfText = new int[textCount];
        if (wanted == null || !wanted.isEmpty()) {
            terms.scan(
                    TextRanges.beginningWith(LabelText.prefix(label)),
                    term -> add(term.postings(), wanted));
        }
    }

    private void add(int[] texts, @Nullable BitSet wanted) {
        valueCount++;
        boolean isWanted = false;
        for (int text : texts) {
            if (wanted == null || wanted.get(text)) {
                valueOfText[text] = valueCount;
                isWanted = true;
            }
        }
        missing.set(valueCount, isWanted);
    }

    boolean isEmpty() {
        return missing.isEmpty();
    }

    boolean hasValueOf(int text) {
        return missing.get(valueOfText[text]);
    }

    void removeValueOf(int text) {
        missing.clear(valueOfText[text]);
    }
}
