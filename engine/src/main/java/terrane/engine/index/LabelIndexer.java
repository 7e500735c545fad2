package terrane.engine.index;

import terrane.core.rows.Dictionary;

import java.util.Arrays;

/// Adds texts of labels to the postings of their keys. It reads only those labels that the text
/// before did not have at the same place.
final class LabelIndexer {
    private final Dictionary keys;
    private final PostingLists postings;
    private final LabelText reader = new LabelText();

    private byte[] last = new byte[0];
    private int lastCount;

    // For each label of that text: where the reader began and ended, and the code of its key.
    private int[] starts = new int[0];
    private int[] ends = new int[0];
    private int[] codes = new int[0];

    LabelIndexer(Dictionary keys, PostingLists postings) {
        this.keys = keys;
        this.postings = postings;
    }

    /// @param number greater than that of any text before
    void add(byte[] text, int number) {
        reader.begin(text);
        int label = 0;
        for (; skipSame(text, label) || read(label); label++) {
            postings.add(codes[label], number);
        }
        last = text;
        lastCount = label;
    }

    /// The reader ends behind a text, so the last label is the same only if both end there.
    private boolean skipSame(byte[] text, int label) {
        int from = reader.position();
        if (label >= lastCount || from >= text.length) {
            return false;
        }
        int to = from + ends[label] - starts[label];
        if (!Arrays.equals(
                last,
                starts[label],
                Math.min(ends[label], last.length),
                text,
                from,
                Math.min(to, text.length))) {
            return false;
        }
        starts[label] = from;
        ends[label] = to;
        reader.moveTo(to);
        return true;
    }

    /// @return false at the end
    private boolean read(int label) {
        int from = reader.position();
        if (!reader.advance()) {
            return false;
        }
        if (label == codes.length) {
            codes = Arrays.copyOf(codes, 2 * label + 16);
            starts = Arrays.copyOf(starts, codes.length);
            ends = Arrays.copyOf(ends, codes.length);
        }
        starts[label] = from;
        ends[label] = reader.position();
        codes[label] = reader.code(keys);
        return true;
    }
}
