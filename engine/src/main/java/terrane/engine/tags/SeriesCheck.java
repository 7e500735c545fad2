package terrane.engine.tags;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.ColumnRuns;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.SeriesIndex;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Finds the series in the tag columns of a file, and checks that they are sorted. It holds the
/// values of one row group at a time.
public final class SeriesCheck {
    private SeriesCheck() {}

    /// One tag in a row group.
    private static final class Runs {
        private final ColumnRuns runs;
        private final byte[][] values;
        private int run;

        Runs(ParquetReader reader, int fieldId, int group) throws IOException {
            var footer = reader.footer();
            runs = reader.runs(fieldId, group);
            reader.forget(fieldId);
            values =
                    FileSeries.bytes(
                            footer.column(footer.index(fieldId)).type(),
                            runs.texts(),
                            runs.numbers());
        }

        /// @param row not before the last one
        byte @Nullable [] value(int row) {
            while (end() <= row) {
                run++;
            }
            return runs.codes()[run] < 0 ? null : values[runs.codes()[run]];
        }

        /// Of the run with that row.
        int end() {
            return runs.ends()[run];
        }
    }

    /// @param unsorted gives the error for the first row that is out of order
    public static SeriesIndex read(
            ParquetReader reader, TableSchema schema, IntFunction<TerraneException> unsorted)
            throws IOException {
        var footer = reader.footer();
        int[] ids = schema.tags().stream().mapToInt(Column::id).filter(footer::hasColumn).toArray();
        byte[] @Nullable [] last = new byte[ids.length][];
        var ends = IntStream.builder();
        for (int group = 0; group < footer.groupCount(); group++) {
            var tags = new ArrayList<Runs>();
            for (int id : ids) {
                tags.add(new Runs(reader, id, group));
            }
            for (int row = footer.groupStart(group); row < footer.groupEnd(group); ) {
                int order = moveTo(row, tags, last);
                if (order < 0) {
                    throw unsorted.apply(row);
                } else if (order > 0 && row > 0) {
                    ends.add(row);
                }
                row = tags.stream().mapToInt(Runs::end).min().orElse(footer.groupEnd(group));
            }
        }
        return SeriesIndex.of(ends.add(footer.rowCount()).build().toArray());
    }

    /// @param last the tags of the row before; gets those of this one
    /// @return positive if these are greater. Null comes first
    private static int moveTo(int row, List<Runs> tags, byte[] @Nullable [] last) {
        int order = 0;
        for (int tag = 0; tag < last.length; tag++) {
            byte[] value = tags.get(tag).value(row);
            order = order != 0 ? order : Arrays.compareUnsigned(value, last[tag]);
            last[tag] = value;
        }
        return order;
    }
}
