package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.core.Invariant;

import java.io.IOException;

/// Collects the values of one column and writes them as pages. The cases are [IntegerEncoder],
/// [FloatingEncoder] and [TextEncoder].
abstract class ColumnEncoder {
    final FileColumn column;
    final PageOutput output;
    final PageValidity validity = new PageValidity();
    final PageBuffer body = new PageBuffer();

    ColumnChunk chunk = new ColumnChunk();
    ValueBounds bounds;

    private final PageLayout layout;
    private final ColumnChunk[] chunks;
    private int row;
    private int page;
    private int group;

    /// @param chunks where to put what was written, one for each row group
    ColumnEncoder(FileColumn column, PageOutput output, PageLayout layout, ColumnChunk[] chunks) {
        this.column = column;
        this.output = output;
        this.layout = layout;
        this.chunks = chunks;
        this.bounds = new ValueBounds(column);
    }

    /// How many rows the page still lacks.
    int missingRows() {
        Invariant.check(page < layout.pageCount(), "too many rows column=%s", column.name());
        return layout.pageEnd(page) - row;
    }

    /// The rows of one page at most.
    void add(long[] values, long @Nullable [] present, int from, int count) {
        throw wrongType();
    }

    void add(double[] values, long @Nullable [] present, int from, int count) {
        throw wrongType();
    }

    void add(byte[][] values, int[] codes, long @Nullable [] present, int from, int count) {
        throw wrongType();
    }

    private IllegalArgumentException wrongType() {
        return new IllegalArgumentException(
                "values of another type than the column's column=%s type=%s"
                        .formatted(column.name(), column.type()));
    }

    /// Counts rows that were added, and writes the page if it is full.
    void advance(int rows) throws IOException {
        row += rows;
        if (row < layout.pageEnd(page)) {
            return;
        }
        Invariant.check(
                column.nullable() || validity.nullCount() == 0,
                "null in a column without nulls column=%s",
                column.name());
        chunk.nullCount += validity.nullCount();
        int start = layout.groupStart(group);
        endPage((page == 0 ? 0 : layout.pageEnd(page - 1)) - start);
        validity.clear();
        page++;
        if (row == layout.groupEnd(group)) {
            endGroup();
            bounds.describe(chunk);
            chunks[group++] = chunk;
            chunk = new ColumnChunk();
            bounds = new ValueBounds(column);
        }
    }

    /// Whether a row group has just been written.
    boolean isBetweenGroups() {
        return group > 0 && row == layout.groupEnd(group - 1);
    }

    void end() {
        Invariant.check(
                row == layout.rowCount(),
                "column with %d of %d rows column=%s",
                row,
                layout.rowCount(),
                column.name());
    }

    /// @param firstRow of the page in its row group
    abstract void endPage(int firstRow) throws IOException;

    /// Called after the last page of the row group.
    abstract void endGroup() throws IOException;

    /// Begins the page in `body` with which rows have a value.
    void beginBody() {
        body.clear();
        if (column.nullable()) {
            validity.encode(0, validity.rowCount(), body);
        }
    }
}
