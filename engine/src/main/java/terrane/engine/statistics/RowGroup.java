package terrane.engine.statistics;

import org.jspecify.annotations.Nullable;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.parquet.ParquetFooter;

import java.util.Optional;

/// One row group of a data file.
public final class RowGroup {
    private final ParquetFooter footer;
    private final int number;
    private final int firstRow;
    private final int endRow;

    private RowGroup(ParquetFooter footer, int number) {
        this.footer = footer;
        this.number = number;
        this.firstRow = footer.groupStart(number);
        this.endRow = footer.groupEnd(number);
    }

    /// The one that has a row.
    ///
    /// @param last of the same file; it is returned if it is the one
    public static RowGroup of(ParquetFooter footer, int row, @Nullable RowGroup last) {
        return last != null && row >= last.firstRow && row < last.endRow
                ? last
                : new RowGroup(footer, footer.groupOf(row));
    }

    public int endRow() {
        return endRow;
    }

    /// Of texts it says only whether there are any, and nulls.
    public ValueRange range(Column column) {
        int index = footer.index(column.id());
        if (column.semantic() == Column.Semantic.TAG
                || (index < 0
                        ? column.initialValue().isPresent()
                        : !footer.column(index).type().equals(column.type()))) {
            return ValueRange.ANY;
        }
        var statistics = index < 0 ? null : footer.statistics(index, number);
        if (statistics == null || statistics.nullCount() == endRow - firstRow) {
            return ValueRange.NULL;
        }
        boolean hasNulls = statistics.nullCount() > 0;
        byte[] least = statistics.least();
        byte[] most = statistics.most();
        // Unsigned integers of 64 bits are not in the order of their bits.
        if (least == null
                || most == null
                || column.type() == ColumnType.UINT64
                || column.type().physical() == ColumnType.Physical.BYTES) {
            return new ValueRange(Long.MIN_VALUE, Long.MAX_VALUE, hasNulls, false);
        }
        var stored = footer.column(index);
        return column.type().physical() == ColumnType.Physical.DOUBLE
                ? ValueRange.ofDoubles(
                        Double.longBitsToDouble(stored.number(least)),
                        Double.longBitsToDouble(stored.number(most)),
                        hasNulls)
                : new ValueRange(stored.number(least), stored.number(most), hasNulls, false);
    }

    /// @return empty if the file does not know them, or has only nulls
    public Optional<TextBounds> texts(Column column) {
        int index = footer.index(column.id());
        if (index < 0 || !footer.column(index).type().equals(column.type())) {
            return Optional.empty();
        }
        var statistics = footer.statistics(index, number);
        byte[] least = statistics.least();
        byte[] most = statistics.most();
        return least == null || most == null
                ? Optional.empty()
                : Optional.of(new TextBounds(least, most, statistics.nullCount() > 0));
    }

    /// Whether a field of texts may have this one.
    public boolean mayHave(Column column, byte[] text) {
        return column.semantic() != Column.Semantic.FIELD
                || texts(column).map(bounds -> bounds.mayHave(text)).orElse(true);
    }
}
