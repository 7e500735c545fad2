package terrane.engine.compute;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.page.TextMemo;
import terrane.engine.series.SeriesRequest;

import java.io.IOException;
import java.util.function.ToLongFunction;

/// Puts the values of a field or of the time index into a vector, once for each block.
final class ColumnLoader implements CompiledExpr.Step {
    private final int place;
    private final boolean isUnsigned;
    private final boolean isText;
    private final TextMemo ofText;
    private final RowVector vector;
    private long serial = -1;

    /// @param place of the column in the [SeriesRequest]
    /// @param ofText what stands for a text
    ColumnLoader(Column column, int place, ToLongFunction<byte[]> ofText) {
        this.place = place;
        this.isUnsigned = column.type() == ColumnType.UINT64;
        this.isText = column.type().physical() == ColumnType.Physical.BYTES;
        this.ofText = new TextMemo(ofText);
        this.vector = new RowVector(column.type().physical() == ColumnType.Physical.DOUBLE);
    }

    @Override
    public RowVector apply(RowBlock block) throws IOException {
        if (serial != block.serial()) {
            serial = block.serial();
            if (load(block).least() < 0 && isUnsigned) {
                throw new ArithmeticException("an unsigned integer has 64 bits");
            }
        }
        return vector;
    }

    private RowVector load(RowBlock block) throws IOException {
        int count = block.count();
        if (isText || !(block.run() instanceof PageRun run)) {
            return copy(block.run().values(place), block.from(), count);
        }
        if (place == SeriesRequest.TIME) {
            return vector.of(run.times(), run.firstRow(), count);
        }
        var page = run.page(place);
        return page == null ? vector.nulls(count) : vector.of(page, run.firstRow(), count);
    }

    private RowVector copy(ColumnValues values, int from, int count) {
        var into = vector.begin(count);
        switch (values) {
            case ColumnValues.Longs longs ->
                    System.arraycopy(longs.values(), from, into.longs(), 0, count);
            case ColumnValues.Doubles doubles ->
                    System.arraycopy(doubles.values(), from, into.doubles(), 0, count);
            case ColumnValues.Bytes texts -> convert(texts, from, count);
        }
        if (values.validity().isPresent()) {
            long[] bits = values.validity().get();
            long[] valid = into.ownValidity();
            for (int i = 0; i < count; i++) {
                valid[i] = bits[(from + i) >> 6] >>> (from + i) & 1;
            }
        }
        return into.isReal() ? into : into.measure();
    }

    private void convert(ColumnValues.Bytes texts, int from, int count) {
        long[] into = vector.longs();
        boolean hasNulls = texts.validity().isPresent();
        long[] byCode = hasNulls ? null : ofText.byCode(texts.dictionary(), count);
        if (byCode != null) {
            int[] codes = texts.codes();
            for (int i = 0; i < count; i++) {
                into[i] = byCode[codes[from + i]];
            }
            return;
        }
        for (int i = 0; i < count; i++) {
            into[i] = hasNulls && texts.isNull(from + i) ? 0 : ofText.of(texts, from + i);
        }
    }
}
