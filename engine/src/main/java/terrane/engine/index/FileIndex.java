package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.bytes.ByteReader;
import terrane.core.scan.SeriesChoice;
import terrane.core.table.TableSchema;
import terrane.core.tags.ValueList;

import java.util.List;
import java.util.Optional;

/// The root of a data file's index of series, which says where its other blocks are. A million
/// series make a root of about 25 KB. Immutable.
public final class FileIndex {
    static final int FORM = 1;

    /// How many series a page has. It is decoded in about three microseconds.
    static final int PAGE_SERIES = 1 << 10;

    /// See [#hasNarrowRanges]. Each file is searched by itself, so its part must be small.
    private static final int NARROW_SHARE = 128;

    /// The root alone tells what a search costs.
    private static final IndexBlocks.Source UNREAD =
            (_, _) -> {
                throw new IllegalStateException("an estimate reads no block");
            };

    final int seriesCount;

    /// By tag, in the order in which pages of series have them.
    final int[] columnIds;

    final TermPages[] values;

    /// The keys of labels; null unless the table is a physical one.
    final @Nullable TermPages labels;

    /// For each page of series, and for the end.
    final int[] positions;

    /// For each page of series the least and the greatest code of `__labels`.
    final int[] leastLabels;

    final int[] greatestLabels;

    /// Some series of a file, in its order.
    ///
    /// @param ends the row behind each
    public record Found(int[] firstRows, int[] ends, List<Tag> tags) {}

    /// @param values those that the series have
    /// @param codes for each series 0 for null, otherwise 1 more than the place of its value
    public record Tag(int columnId, ValueList values, int[] codes) {}

    private FileIndex(ByteReader root) {
        seriesCount = root.varint32();
        columnIds = new int[root.count(1)];
        values = new TermPages[columnIds.length];
        int position = 0;
        for (int tag = 0; tag < values.length; tag++) {
            columnIds[tag] = root.varint32();
            values[tag] = new TermPages(root, position);
            position = values[tag].end();
        }
        labels = root.bool() ? new TermPages(root, position) : null;
        int pages = Math.ceilDiv(seriesCount, PAGE_SERIES);
        positions = new int[pages + 1];
        positions[0] = labels == null ? position : labels.end();
        leastLabels = new int[labels == null ? 0 : pages];
        greatestLabels = new int[leastLabels.length];
        for (int page = 0; page < pages; page++) {
            positions[page + 1] = positions[page] + root.varint32();
            if (labels != null) {
                leastLabels[page] = root.varint32();
                greatestLabels[page] = root.varint32();
            }
        }
        root.end("index of series");
    }

    /// @param root the content of the last block
    /// @return empty if a later release has written another form: the file's tags tell the same
    public static Optional<FileIndex> read(byte[] root) {
        var in = new ByteReader(root);
        return in.u8() == FORM ? Optional.of(new FileIndex(in)) : Optional.empty();
    }

    public int seriesCount() {
        return seriesCount;
    }

    /// The place of a tag among [#columnIds]; -1 if the file is older than the tag.
    int place(int columnId) {
        for (int tag = 0; tag < columnIds.length; tag++) {
            if (columnIds[tag] == columnId) {
                return tag;
            }
        }
        return -1;
    }

    /// False if the file was written for a physical table and is read for another one, or the
    /// reverse.
    public boolean canFind(SeriesFilter filter) {
        return filter.hasLabels() == (labels != null);
    }

    /// Finds the series that meet the conditions, and reads only the blocks that it needs for that.
    public Found find(SeriesFilter filter, IndexBlocks.Source blocks) {
        return new FileSearch(this, filter, blocks).run();
    }

    /// As [#find], without tags, and so perhaps with some more series. It prefetches all that the
    /// other will read.
    public Found rows(SeriesFilter filter, IndexBlocks.Source blocks) {
        return new FileSearch(this, filter, blocks).rows();
    }

    /// All series. Their values are sorted, and stay in the blocks: one thread may read them, best
    /// in their order.
    public Found all(TableSchema schema, IndexBlocks.Source blocks) {
        return new FileSearch(this, new SeriesFilter(schema, List.of(), SeriesChoice.ALL), blocks)
                .all();
    }

    /// The texts of labels that divide the wanted series of a physical table into ranges of about
    /// so many; none unless they are more than twice as many.
    public List<byte[]> cuts(SeriesFilter filter, int seriesMax, IndexBlocks.Source blocks) {
        return seriesCount <= 2 * seriesMax
                ? List.of()
                : new FileSearch(this, filter, blocks).cuts(seriesMax);
    }

    /// About how many values of tags a search would look at.
    public long searchCost(SeriesFilter filter) {
        return filter.tags().stream().mapToLong(this::searchCost).sum();
    }

    private long searchCost(SeriesFilter.OnTag onTag) {
        int tag = place(onTag.columnId());
        return tag < 0 ? 0 : onTag.condition().cost(values[tag].open(UNREAD));
    }

    /// Whether a condition has ranges that leave very few of its tag's values. Values in memory
    /// have no order, and would all be tested.
    public boolean hasNarrowRanges(SeriesFilter filter) {
        return filter.tags().stream()
                .filter(each -> each.condition().needsRanges() && place(each.columnId()) >= 0)
                .anyMatch(each ->
                        searchCost(each) * NARROW_SHARE
                                < values[place(each.columnId())].keyCount());
    }

    /// How many series meet the conditions on tags at most. Reads no series.
    public int estimate(SeriesFilter filter, IndexBlocks.Source blocks) {
        return new FileSearch(this, filter, blocks).findPages();
    }

    /// How many neighbouring series a scan reads in the time that it takes for those that probably
    /// meet the conditions on tags. Less than the [#estimate] for many rare values.
    public int weigh(SeriesFilter filter, IndexBlocks.Source blocks) {
        return new FileSearch(this, filter, blocks).weigh();
    }

    /// About what this takes in memory.
    public long sizeBytes() {
        long bytes = 12L * positions.length + (labels == null ? 0 : labels.sizeBytes());
        for (var tag : values) {
            bytes += tag.sizeBytes();
        }
        return bytes;
    }
}
