package terrane.engine.compaction;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.memory.LargeArrays;
import terrane.core.rows.TagBytes;
import terrane.core.tags.ValueList;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.parquet.SeriesIndex;
import terrane.engine.tags.FileSeries;

import java.util.Arrays;
import java.util.List;

/// Goes through the series of several files in the order of their tags. The values of each tag are
/// ranked once; then a series is one or two numbers, which compare as the series do.
final class MergedSeries {
    private final List<SeriesIndex> files;

    /// By tag: the distinct values of all files, sorted.
    private final List<ValueList> values;

    /// By tag: which word of a key has the rank of the value, and where.
    private final int[] words;

    private final int[] shifts;
    private final int[] widths;
    private int wordCount = 1;

    /// By file: the words of its series, one series behind the other.
    private final long[][] keys;

    private final int[] next;

    /// Which files have the series that [#advance] found: the first [#sharing].
    private final int[] sharers;

    private int sharing;

    /// The words of the series that get rows, one series behind the other.
    private long[] chosen = new long[64];

    private int chosenCount;

    /// @param files at least one, from [MergeTags#merge]
    /// @param names of the files, for messages
    MergedSeries(List<FileSeries> files, List<String> names) {
        var tags = files.getFirst().tags();
        this.files = files.stream().map(FileSeries::rows).toList();
        this.values = tags.stream().map(SeriesTable.TagView::values).toList();
        this.words = new int[tags.size()];
        this.shifts = new int[tags.size()];
        this.widths = new int[tags.size()];
        this.next = new int[files.size()];
        this.sharers = new int[files.size()];
        int free = Long.SIZE;
        for (int tag = 0; tag < tags.size(); tag++) {
            widths[tag] = Integer.SIZE - Integer.numberOfLeadingZeros(values.get(tag).count());
            if (widths[tag] > free) {
                wordCount++;
                free = Long.SIZE;
            }
            free -= widths[tag];
            words[tag] = wordCount - 1;
            shifts[tag] = free;
        }
        this.keys = new long[files.size()][];
        for (int file = 0; file < keys.length; file++) {
            keys[file] = keys(files.get(file));
            checkSorted(file, names.get(file));
        }
    }

    private long[] keys(FileSeries file) {
        long[] keys = new long[file.count() * wordCount];
        for (int tag = 0; tag < words.length; tag++) {
            int[] codes = file.tags().get(tag).codes();
            for (int series = 0; series < codes.length; series++) {
                long rank = codes[series];
                // A shift by 64 would be one by 0; then there is no value, and the rank is 0.
                keys[series * wordCount + words[tag]] |= rank << shifts[tag];
            }
        }
        return keys;
    }

    private void checkSorted(int file, String name) {
        for (int series = 1; series < files.get(file).seriesCount(); series++) {
            if (compare(file, series - 1, file, series) >= 0) {
                throw TerraneException.corrupt(
                        ErrorCode.CORRUPT_FILE,
                        "data file is not sorted by its tags: file=%s series=%d",
                        name,
                        series);
            }
        }
    }

    private int compare(int a, int seriesOfA, int b, int seriesOfB) {
        for (int word = 0; word < wordCount; word++) {
            int order =
                    Long.compareUnsigned(
                            keys[a][seriesOfA * wordCount + word],
                            keys[b][seriesOfB * wordCount + word]);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    /// Moves to the next series.
    ///
    /// @return false at the end
    boolean advance() {
        for (int i = 0; i < sharing; i++) {
            next[sharers[i]]++;
        }
        sharing = 0;
        for (int file = 0; file < next.length; file++) {
            if (next[file] < files.get(file).seriesCount()) {
                int order =
                        sharing == 0 ? -1 : compare(file, next[file], sharers[0], next[sharers[0]]);
                sharing = order < 0 ? 0 : sharing;
                if (order <= 0) {
                    sharers[sharing++] = file;
                }
            }
        }
        return sharing > 0;
    }

    /// How many files have this series.
    int sharing() {
        return sharing;
    }

    /// A file that has this series; the older files come first.
    int sharer(int index) {
        return sharers[index];
    }

    int firstRow(int file) {
        return files.get(file).firstRow(next[file]);
    }

    int endRow(int file) {
        return files.get(file).endRow(next[file]);
    }

    /// The result has rows of this series.
    void choose() {
        if ((chosenCount + 1) * wordCount > chosen.length) {
            chosen = Arrays.copyOf(chosen, LargeArrays.doubled(chosen.length));
        }
        int from = next[sharers[0]] * wordCount;
        System.arraycopy(keys[sharers[0]], from, chosen, chosenCount * wordCount, wordCount);
        chosenCount++;
    }

    int chosenCount() {
        return chosenCount;
    }

    /// The distinct values of a tag, sorted, as [TagBytes].
    ValueList values(int tag) {
        return values.get(tag);
    }

    /// For each chosen series the index of its value of a tag, or -1 for null.
    int[] codes(int tag) {
        int[] codes = new int[chosenCount];
        long mask = widths[tag] == 0 ? 0 : -1L >>> -widths[tag];
        for (int series = 0; series < chosenCount; series++) {
            codes[series] =
                    (int) ((chosen[series * wordCount + words[tag]] >>> shifts[tag]) & mask) - 1;
        }
        return codes;
    }
}
