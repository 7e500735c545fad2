package terrane.engine.compaction;

import terrane.core.table.TableSchema;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.RangeReader;
import terrane.engine.tags.FileSeries;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;

/// Leaves out the rows that a newer file deletes. Unlike a merge, it holds the series of only two
/// files, and makes no list of them all.
///
/// @param newer has the column `__state`
public record DeleteSieve(Path newer) implements RowSieve {
    @Override
    public BitSet choose(ParquetReader file, FileSeries series, TableSchema schema)
            throws IOException {
        var kept = new BitSet();
        kept.set(0, file.footer().rowCount());
        try (var source = RangeReader.open(newer);
                var deletes = new ParquetReader(source, ParquetFooter.read(source))) {
            var others = FileSeries.load(source, deletes.footer(), schema);
            int timeId = schema.timeIndex().id();
            int own = 0;
            int other = 0;
            while (own < series.count() && other < others.count()) {
                int order = compare(series, own, others, other);
                if (order == 0) {
                    clear(
                            new Rows(file, series, own),
                            new Rows(deletes, others, other),
                            timeId,
                            kept);
                }
                own += order <= 0 ? 1 : 0;
                other += order >= 0 ? 1 : 0;
            }
        }
        return kept;
    }

    /// Those of one series in a file.
    private record Rows(ParquetReader file, int from, int to) {
        Rows(ParquetReader file, FileSeries series, int number) {
            this(file, series.rows().firstRow(number), series.rows().endRow(number));
        }

        long value(int fieldId, int row) throws IOException {
            var page = file.page(fieldId, row);
            return page.longs()[row - page.firstRow()];
        }
    }

    private static void clear(Rows older, Rows deletes, int timeId, BitSet kept)
            throws IOException {
        int row = older.from();
        for (int other = deletes.from(); other < deletes.to(); other++) {
            if (deletes.value(FileColumn.STATE.fieldId(), other) != FileColumn.ORDINARY) {
                long time = deletes.value(timeId, other);
                for (; row < older.to() && older.value(timeId, row) <= time; row++) {
                    kept.set(row, older.value(timeId, row) < time);
                }
            }
        }
    }

    /// In the order of files, where null comes first.
    private static int compare(FileSeries one, int series, FileSeries other, int ofOther) {
        int order = 0;
        for (int tag = 0; order == 0 && tag < one.tags().size(); tag++) {
            order = Arrays.compareUnsigned(one.value(tag, series), other.value(tag, ofOther));
        }
        return order;
    }
}
