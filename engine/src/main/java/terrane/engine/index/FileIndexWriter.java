package terrane.engine.index;

import terrane.core.bytes.ByteWriter;
import terrane.core.rows.Dictionary;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.tags.ValueList;
import terrane.core.tags.ValueOrder;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Writes the index of a data file, which [FileIndex] reads.
public final class FileIndexWriter {
    /// With fewer series a reader loads them all in a millisecond or two. Files of an ordinary
    /// table mostly have the same series, which it then keeps once, so there the index pays later.
    private static final int METRIC_SERIES_MIN = 1 << 12;

    private static final int SERIES_MIN = 1 << 15;

    private final boolean hasLabels;
    private final int tagCount;
    private final List<Tag> tags = new ArrayList<>();
    private final int[] ends;
    private final int seriesCount;

    /// @param values sorted, and each has a series
    /// @param codes for each series 0 for null, otherwise 1 more than the place of its value
    private record Tag(int columnId, ValueList values, int[] codes) {}

    /// @param ends the row behind each series
    public FileIndexWriter(TableSchema schema, int[] ends, int seriesCount) {
        this.hasLabels = SeriesFilter.hasLabels(schema);
        this.tagCount = schema.tags().size();
        this.ends = ends;
        this.seriesCount = seriesCount;
    }

    /// Whether a source with so many series is searched by an index.
    public static boolean isWorthwhile(TableSchema schema, long seriesCount) {
        return seriesCount >= (SeriesFilter.hasLabels(schema) ? METRIC_SERIES_MIN : SERIES_MIN);
    }

    /// @param values distinct, as [terrane.core.rows.TagBytes]; some may have no series
    /// @param codes for each series the place of its value, -1 for null
    public void addTag(int columnId, ValueList values, int[] codes) {
        int[] own = new int[seriesCount];
        Arrays.setAll(own, series -> codes[series] + 1);
        int[] used = UsedCodes.renumber(own);
        int[] order = ValueOrder.of(values.pick(used));
        int[] ranks = ValueOrder.ranks(order);
        Arrays.setAll(own, series -> ranks[own[series]]);
        Arrays.setAll(order, rank -> used[order[rank]]);
        tags.add(new Tag(columnId, values.pick(order), own));
    }

    public boolean hasAllTags() {
        return tags.size() == tagCount;
    }

    private boolean isLabels(Tag tag) {
        return hasLabels && tag.columnId() == MetricTables.LABELS_COLUMN;
    }

    /// @return the blocks; a reader begins with the last
    public List<byte[]> finish() {
        try (var blocks = new IndexBlocks()) {
            var root = new ByteWriter().u8(FileIndex.FORM).varint(seriesCount).varint(tags.size());
            for (var tag : tags) {
                root.varint(tag.columnId());
                writeValues(tag, blocks, root);
            }
            root.bool(hasLabels);
            tags.stream().filter(this::isLabels).forEach(tag -> writeLabels(tag, blocks, root));
            for (int from = 0; from < seriesCount; from += FileIndex.PAGE_SERIES) {
                writeSeries(
                        from, Math.min(seriesCount, from + FileIndex.PAGE_SERIES), blocks, root);
            }
            var _ = blocks.add(root);
            return blocks.written();
        }
    }

    /// The postings of a value are the pages of series that have it.
    private void writeValues(Tag tag, IndexBlocks blocks, ByteWriter root) {
        var writer = new TermPages.Writer(blocks, !isLabels(tag));
        if (isLabels(tag)) {
            for (int code = 0; code < tag.values().count(); code++) {
                writer.add(tag.values().get(code));
            }
        } else {
            var pages = new PostingLists();
            for (int series = 0; series < seriesCount; series++) {
                int code = tag.codes()[series] - 1;
                int page = series / FileIndex.PAGE_SERIES;
                if (code >= 0 && pages.last(code) != page) {
                    pages.add(code, page);
                }
            }
            for (int code = 0; code < tag.values().count(); code++) {
                writer.add(tag.values().get(code), pages.toArray(code));
            }
        }
        writer.finish(root);
    }

    /// The postings of a label are the values of `__labels` that have it.
    private static void writeLabels(Tag tag, IndexBlocks blocks, ByteWriter root) {
        var keys = new Dictionary();
        var texts = new PostingLists();
        var labels = new LabelIndexer(keys, texts);
        for (int code = 0; code < tag.values().count(); code++) {
            labels.add(tag.values().get(code), code);
        }
        var writer = new TermPages.Writer(blocks, true);
        for (int key : ValueOrder.of(new ValueList.Plain(keys.shared(), keys.size()))) {
            writer.add(keys.shared()[key], texts.toArray(key));
        }
        writer.finish(root);
    }

    private void writeSeries(int from, int to, IndexBlocks blocks, ByteWriter root) {
        var page = new ByteWriter(4 * FileIndex.PAGE_SERIES);
        for (var tag : tags) {
            var codes = new ByteWriter(2 * FileIndex.PAGE_SERIES);
            DeltaRuns.write(tag.codes(), from, to, codes);
            page.bytes(codes.toBytes());
        }
        page.varint(from == 0 ? 0 : ends[from - 1]);
        DeltaRuns.write(ends, from, to, page);
        root.varint(blocks.add(page));
        for (var tag : tags) {
            if (isLabels(tag)) {
                var bounds = Arrays.stream(tag.codes(), from, to).summaryStatistics();
                root.varint(bounds.getMin()).varint(bounds.getMax());
            }
        }
    }
}
