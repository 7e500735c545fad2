package terrane.frontend.protocol.influx;

import java.util.Arrays;
import java.util.List;

/// What a line has between its values, for example `i,usage_system=`: the suffix of the type
/// before, and the name of the next field. The next line of a client usually has the same text
/// there.
final class LineLayout {
    /// Each text has at least so many words, if necessary with an empty mask.
    private static final int WORDS_MIN = 2;

    private final Object version;
    final FieldValues[] fields;
    final ValueKind[] kinds;

    /// How long the text before each value is, and at last the text behind the last value.
    final int[] textLengths;

    /// All texts as words with a mask for the last one of each; text `i` begins at `firstWords[i]`.
    private final long[] words;

    private final long[] masks;
    private final int[] firstWords;

    /// @param texts one more than there are fields
    /// @param version stands for the fields of one version of a table
    LineLayout(Object version, FieldValues[] fields, ValueKind[] kinds, List<byte[]> texts) {
        this.version = version;
        this.fields = fields;
        this.kinds = kinds;
        textLengths = new int[texts.size()];
        firstWords = new int[texts.size() + 1];
        for (int i = 0; i < textLengths.length; i++) {
            textLengths[i] = texts.get(i).length;
            firstWords[i + 1] = firstWords[i] + Math.max(WORDS_MIN, (textLengths[i] + 7) / 8);
        }
        words = new long[firstWords[texts.size()]];
        masks = new long[words.length];
        for (int i = 0; i < textLengths.length; i++) {
            byte[] text = Arrays.copyOf(texts.get(i), textLengths[i] + 8);
            for (int word = firstWords[i], at = 0; at < textLengths[i]; word++, at += 8) {
                masks[word] = ByteWords.first(Math.min(8, textLengths[i] - at));
                words[word] = ByteWords.get(text, at) & masks[word];
            }
        }
    }

    /// Whether the text before value `i` stands at `at`. Reads up to 16 bytes more.
    boolean hasText(int i, byte[] in, int at) {
        // Most texts have two words, and to begin a loop takes longer than to compare these.
        int first = firstWords[i];
        long low = (ByteWords.get(in, at) & masks[first]) ^ words[first];
        long high = (ByteWords.get(in, at + 8) & masks[first + 1]) ^ words[first + 1];
        return (low | high) == 0 && (textLengths[i] <= 8 * WORDS_MIN || hasRest(i, in, at));
    }

    private boolean hasRest(int i, byte[] in, int at) {
        int position = at + 8 * WORDS_MIN;
        for (int word = firstWords[i] + WORDS_MIN;
                word < firstWords[i + 1];
                word++, position += 8) {
            if ((ByteWords.get(in, position) & masks[word]) != words[word]) {
                return false;
            }
        }
        return true;
    }

    boolean isOf(Object current) {
        return version.equals(current);
    }
}
