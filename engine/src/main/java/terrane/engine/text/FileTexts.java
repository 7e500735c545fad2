package terrane.engine.text;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.engine.mask.Masks;
import terrane.engine.page.PlainTexts;
import terrane.engine.page.ScanCache;
import terrane.engine.page.SparseTexts;
import terrane.engine.page.TextPage;
import terrane.engine.parquet.ColumnPage;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;

import java.io.IOException;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;

/// One field of texts in a data file, for one thread. When it leaves a page that it has unpacked,
/// the cache gets what the same query would need again:
///
/// - the texts, if the page is small and mostly null;
/// - else the codes, if the page has a small dictionary;
/// - else the *stretches* of rows that were read, if these are few;
/// - else the whole page, if the cache [admits][ScanCache#admits] it.
public final class FileTexts implements AutoCloseable {
    private static final int STRETCH_ROWS = 16;

    /// More neighbouring rows are not looked for in stretches.
    public static final int FEW_ROWS = 4 * STRETCH_ROWS;

    /// If more than this part of a page was read, its stretches stay out of the cache.
    private static final int STRETCHES_PART = 4;

    private static final byte[] NOTHING = new byte[0];

    private final String name;
    private final ParquetFooter footer;
    private final Column column;
    private final ScanCache cache;
    private final Opener opener;
    private final StretchesOf stretchKind;
    private final TextFilters filters;

    /// The rows of the page at hand.
    private int firstRow;

    private int endRow;

    // At most one of these four has that page.
    private @Nullable SparseTexts sparse;
    private @Nullable TextPage coded;
    private @Nullable PlainTexts plain;
    private @Nullable ColumnPage decoded;

    /// Whether that page was unpacked here, and is not in the cache.
    private boolean isOwn;

    /// Its stretches that were read.
    private final BitSet used = new BitSet();

    private @Nullable Stretch stretch;

    /// Opens the file when a page is first needed. Nobody else reads this column with the reader.
    public interface Opener {
        ParquetReader reader() throws IOException;
    }

    private record StretchesOf(int columnId) {}

    private record Stretch(int firstRow, byte[] @Nullable [] texts, long sizeBytes)
            implements ScanCache.Entry {}

    private record PlainPage(PlainTexts texts, long sizeBytes) implements ScanCache.Entry {}

    /// A page of a row group whose dictionary is large.
    private record CodedPage(TextPage codes, long sizeBytes) implements ScanCache.Entry {}

    private record DictionaryOf(int columnId) {}

    private record LargeDictionary(byte[][] texts, long sizeBytes) implements ScanCache.Entry {}

    /// @param name of the data file, which has the column
    public FileTexts(
            String name, ParquetFooter footer, Column column, ScanCache cache, Opener opener) {
        this.name = name;
        this.footer = footer;
        this.column = column;
        this.cache = cache;
        this.opener = opener;
        this.stretchKind = new StretchesOf(column.id());
        this.filters = new TextFilters(name, column.id(), cache);
    }

    /// Shares the page's arrays.
    public static ColumnValues.Bytes values(Column column, ColumnPage page) {
        return new ColumnValues.Bytes(
                column.id(),
                column.type(),
                Optional.ofNullable(page.validity()),
                page.dictionary(),
                page.codes());
    }

    /// Not to be changed.
    public byte @Nullable [] text(int row) throws IOException {
        moveTo(row);
        if (!hasPage()) {
            var known = findStretch(row);
            if (known != null) {
                return known.texts()[row - known.firstRow()];
            }
            unpack();
        }
        if (isOwn) {
            used.set((row - firstRow) / STRETCH_ROWS);
        }
        return textInPage(row);
    }

    /// Whether no text in the page of some rows can pass a probe.
    ///
    /// @return the filter that shows it; null if the texts must be tested
    public @Nullable TextFilter ruleOut(TextFilter.Probe probe, int from, int to) {
        moveTo(from);
        return to <= endRow ? filters.ruleOut(probe, firstRow) : null;
    }

    /// For a test of some rows of one page.
    ///
    /// @return null if they are better [#read]
    public @Nullable PlainTexts inPlace(int from, int to) throws IOException {
        use(from, to);
        return plain;
    }

    /// Copies some rows of one page.
    public ColumnValues.Bytes read(int from, int to) throws IOException {
        use(from, to);
        if (sparse != null) {
            return sparse.read(from, to);
        }
        if (coded != null) {
            return coded.read(from, to);
        }
        if (decoded != null) {
            return TextPage.part(values(column, decoded), from - firstRow, to - firstRow);
        }
        byte[][] texts = new byte[to - from][];
        int[] codes = new int[texts.length];
        long[] validity = new long[Masks.words(texts.length)];
        boolean hasNulls = false;
        for (int i = 0; i < texts.length; i++) {
            byte[] text = plain == null ? text(from + i) : plain.text(from + i);
            texts[i] = text == null ? NOTHING : text;
            codes[i] = i;
            validity[i >> 6] |= text == null ? 0 : 1L << i;
            hasNulls |= text == null;
        }
        return new ColumnValues.Bytes(
                column.id(),
                column.type(),
                hasNulls ? Optional.of(validity) : Optional.empty(),
                texts,
                codes);
    }

    /// Gets the page of some rows, unless they are few.
    private void use(int from, int to) throws IOException {
        moveTo(from);
        boolean areFew = to - from <= FEW_ROWS;
        if (!areFew && !hasPage()) {
            unpack();
        }
        if (isOwn) {
            used.set(
                    areFew ? (from - firstRow) / STRETCH_ROWS : 0,
                    Math.ceilDiv((areFew ? to : endRow) - firstRow, STRETCH_ROWS));
        }
    }

    private boolean hasPage() {
        return sparse != null || coded != null || plain != null || decoded != null;
    }

    private void moveTo(int row) {
        if (row >= firstRow && row < endRow) {
            return;
        }
        leavePage();
        firstRow = footer.pageStart(column.id(), row);
        endRow = footer.pageEnd(column.id(), row);
        var known = cache.find(pageKey());
        sparse = known instanceof SparseTexts page ? page : null;
        coded = known instanceof TextPage page ? page : null;
        if (known instanceof CodedPage page
                && cache.find(dictionaryKey()) instanceof LargeDictionary all) {
            coded = page.codes().with(all.texts());
        }
        plain = known instanceof PlainPage page ? page.texts() : null;
        decoded = null;
    }

    private @Nullable Stretch findStretch(int row) {
        int first = row - (row - firstRow) % STRETCH_ROWS;
        if (stretch == null || stretch.firstRow() != first) {
            stretch = cache.find(stretchKey(first)) instanceof Stretch known ? known : null;
        }
        return stretch;
    }

    private void unpack() throws IOException {
        if (footer.isSmallAndSparse(column.id(), firstRow)) {
            sparse = new SparseTexts(firstRow, opener.reader().withoutNulls(column.id(), firstRow));
            cache.put(pageKey(), sparse);
            return;
        }
        if (footer.hasDictionary(column.id(), firstRow)) {
            var page = opener.reader().page(column.id(), firstRow);
            coded = TextPage.of(firstRow, endRow, values(column, page)).orElse(null);
            if (coded != null) {
                cache.put(pageKey(), coded);
                opener.reader().release(column.id());
                return;
            }
            decoded = page;
        } else {
            plain = opener.reader().plainTexts(column.id(), firstRow);
        }
        isOwn = true;
    }

    private byte @Nullable [] textInPage(int row) {
        if (sparse != null) {
            return sparse.text(row);
        }
        if (coded != null) {
            return coded.text(row);
        }
        if (plain != null) {
            return plain.text(row);
        }
        var page = Objects.requireNonNull(decoded);
        return page.isNull(row) ? null : page.dictionary()[page.codes()[row - firstRow]];
    }

    private void leavePage() {
        var page = plain;
        filters.leave(page == null ? null : () -> page, firstRow, endRow);
        if (!isOwn) {
            return;
        }
        if (used.cardinality() <= Math.ceilDiv(endRow - firstRow, STRETCH_ROWS * STRETCHES_PART)) {
            used.stream().forEach(number -> keepStretch(firstRow + number * STRETCH_ROWS));
        } else if (plain != null && cache.admits(pageKey(), plain.sizeBytes())) {
            cache.putPassing(pageKey(), new PlainPage(plain.copy(), plain.sizeBytes()));
        } else if (decoded != null) {
            keepCodes(decoded);
        }
        isOwn = false;
        used.clear();
    }

    private void keepCodes(ColumnPage page) {
        if (cache.find(dictionaryKey()) == null) {
            long bytes = TextPage.sizeBytes(page.dictionary());
            // The page asks, because the next one would count as a repetition for the dictionary.
            if (!cache.admits(pageKey(), bytes)) {
                return;
            }
            cache.putPassing(dictionaryKey(), new LargeDictionary(page.dictionary(), bytes));
        }
        TextPage.ofCodes(firstRow, endRow, values(column, page))
                .filter(codes -> cache.admits(pageKey(), codes.sizeBytes()))
                .ifPresent(codes ->
                        cache.putPassing(pageKey(), new CodedPage(codes, codes.sizeBytes())));
    }

    private void keepStretch(int first) {
        byte[] @Nullable [] texts = new byte[Math.min(STRETCH_ROWS, endRow - first)][];
        long bytes = 0;
        for (int i = 0; i < texts.length; i++) {
            byte[] text = textInPage(first + i);
            texts[i] = text;
            bytes += TextPage.OVERHEAD_BYTES + (text == null ? 0 : text.length);
        }
        cache.putPassing(stretchKey(first), new Stretch(first, texts, bytes));
    }

    private ScanCache.Key pageKey() {
        return new ScanCache.Key(name, column.id(), firstRow);
    }

    private ScanCache.Key dictionaryKey() {
        return new ScanCache.Key(name, new DictionaryOf(column.id()), footer.groupOf(firstRow));
    }

    private ScanCache.Key stretchKey(int first) {
        return new ScanCache.Key(name, stretchKind, first);
    }

    @Override
    public void close() {
        leavePage();
    }
}
