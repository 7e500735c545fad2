package terrane.engine.index;

import terrane.core.rows.Dictionary;
import terrane.core.tags.TextRanges;
import terrane.core.tags.ValueList;

import java.util.Arrays;
import java.util.stream.IntStream;

/// The keys of labels in memory. Their postings are the codes of the values of `__labels`.
final class GrowingLabels extends GrowingTerms {
    private final Dictionary keys = new Dictionary();
    private final Dictionary names = new Dictionary();
    private final PostingLists keysByName = new PostingLists();
    private int textCount;

    /// Reads the texts that are new.
    ///
    /// @param texts begin with those that were passed before
    void extend(ValueList texts) {
        var labels = new LabelIndexer(keys, postings);
        for (; textCount < texts.count(); textCount++) {
            labels.add(texts.get(textCount), textCount);
        }
        for (int code = keyCount(); code < keys.size(); code++) {
            byte[] key = keys.shared()[code];
            keysByName.add(names.code(key, 0, LabelText.prefixLength(key)), code);
        }
        setKeys(new ValueList.Plain(keys.shared(), keys.size()));
    }

    int textCount() {
        return textCount;
    }

    /// @return -1 if no text has the label of the ranges
    private int name(TextRanges ranges) {
        if (ranges.count() == 0) {
            return -1;
        }
        byte[] least = ranges.from(0);
        return names.find(Arrays.copyOf(least, LabelText.prefixLength(least)));
    }

    @Override
    IntStream candidates(TextRanges ranges) {
        if (ranges.isAll()) {
            return super.candidates(ranges);
        }
        int name = name(ranges);
        return name < 0 ? IntStream.empty() : Arrays.stream(keysByName.toArray(name));
    }

    @Override
    public long scanCost(TextRanges ranges) {
        int name = name(ranges);
        return name < 0 ? 0 : keysByName.count(name);
    }
}
