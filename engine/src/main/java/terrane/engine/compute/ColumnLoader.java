package terrane.engine.compute;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.page.PlainTexts;
import terrane.engine.page.TextMemo;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SourcePages;
import terrane.engine.text.TextFilter;
import terrane.engine.text.TextFunction;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.ToLongFunction;

/// Puts the values of a field or of the time index into a vector, once for each block.
final class ColumnLoader implements CompiledExpr.Step {
    private final int place;
    private final boolean isUnsigned;
    private final boolean isText;
    private final TextMemo ofText;
    private final TextFunction inPlace;
    private final RowVector vector;
    private long serial = -1;

    /// @param place of the column in the [SeriesRequest]
    /// @param ofText what stands for a text
    ColumnLoader(Column column, int place, ToLongFunction<byte[]> ofText) {
        this.place = place;
        this.isUnsigned = column.type() == ColumnType.UINT64;
        this.isText = column.type().physical() == ColumnType.Physical.BYTES;
        this.ofText = new TextMemo(ofText);
        this.inPlace = TextFunction.of(ofText);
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
        var filter =
                SourcePages.ruleOut(
                        block.run(), place, inPlace, block.from(), block.from() + count);
        if (filter != null) {
            return zeros(filter, block.run().firstRow() + block.from(), count);
        }
        var texts = isText ? SourcePages.texts(block.run(), place) : null;
        if (texts != null) {
            int first = block.run().firstRow() + block.from();
            var plain = texts.inPlace(first, first + count);
            return plain == null
                    ? copy(texts.read(first, first + count), 0, block)
                    : compute(plain, first, block);
        }
        if (isText || !(block.run() instanceof PageRun run)) {
            return copy(block.run().values(place), block.from(), block);
        }
        if (place == SeriesRequest.TIME) {
            var stretches = block.stretches();
            return stretches == null
                    ? vector.of(run.times(), run.firstRow(), count)
                    : vector.of(run.times(), stretches);
        }
        var page = run.page(place);
        return page == null ? vector.nulls(count) : vector.of(page, run.firstRow(), count);
    }

    private RowVector zeros(TextFilter filter, int firstRow, int count) {
        var zeros = vector.constant(count, 0);
        if (filter.hasNulls()) {
            long[] valid = zeros.ownValidity();
            for (int i = 0; i < count; i++) {
                valid[i] = filter.isNull(firstRow + i) ? 0 : 1;
            }
        }
        return zeros;
    }

    private RowVector compute(PlainTexts texts, int firstRow, RowBlock block) {
        int count = block.count();
        long[] passed = block.passed();
        long[] into = vector.begin(count).longs();
        if (passed == null) {
            Arrays.fill(into, 0, count, 1);
        } else {
            System.arraycopy(passed, 0, into, 0, count);
        }
        if (texts.hasNulls()) {
            long[] valid = vector.ownValidity();
            for (int i = 0; i < count; i++) {
                valid[i] = texts.start(firstRow + i) < 0 ? 0 : 1;
                into[i] &= valid[i];
            }
        }
        inPlace.applyAll(texts, firstRow, into, count);
        return vector.measure();
    }

    private RowVector copy(ColumnValues values, int from, RowBlock block) {
        int count = block.count();
        var into = vector.begin(count);
        switch (values) {
            case ColumnValues.Longs longs ->
                    System.arraycopy(longs.values(), from, into.longs(), 0, count);
            case ColumnValues.Doubles doubles ->
                    System.arraycopy(doubles.values(), from, into.doubles(), 0, count);
            case ColumnValues.Bytes texts -> convert(texts, from, block);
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

    private void convert(ColumnValues.Bytes texts, int from, RowBlock block) {
        int count = block.count();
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
        long[] passed = block.passed();
        for (int i = 0; i < count; i++) {
            boolean isWanted =
                    (passed == null || passed[i] == 1) && !(hasNulls && texts.isNull(from + i));
            into[i] = isWanted ? ofText.of(texts, from + i) : 0;
        }
    }
}
