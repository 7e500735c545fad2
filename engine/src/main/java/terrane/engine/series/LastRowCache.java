package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.partition.PartitionExpr;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.engine.memtable.BatchColumns;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.page.ScanCache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Remembers what [LastRows] has found in a region. The same query comes again and again, and
/// meanwhile only the newest memtable has got more records: this looks at these alone.
public final class LastRowCache {
    /// With more new rows it takes as long to find the last ones again.
    private static final int NEW_ROWS_MAX = 1 << 17;

    private final SeriesRequest request;
    private final List<Column> columns;
    private final TimeRange times;
    private final List<MemtableSnapshot> memtables;
    private final ScanCache cache;
    private final ScanCache.Key key;

    /// Data files by their names, and memtables by their identities.
    private record Sources(List<String> files, List<Object> memtables) {}

    private record Query(
            int schemaVersion,
            List<Integer> groupTagIds,
            List<Integer> columnIds,
            List<PartitionExpr> shares) {}

    /// @param request without other conditions than shares
    /// @param columns of the result
    /// @param times without an end
    /// @param dataFiles the names of all files of the region
    /// @param memtables all of the region, the older first. Only the last one gets more records
    public LastRowCache(
            SeriesRequest request,
            List<Integer> groupTagIds,
            List<Column> columns,
            TimeRange times,
            List<String> dataFiles,
            List<MemtableSnapshot> memtables,
            ScanCache cache) {
        this.request = request;
        this.columns = columns;
        this.times = times;
        this.memtables = memtables;
        this.cache = cache;
        var identities = memtables.stream().map(MemtableSnapshot::identity).toList();
        var columnIds = columns.stream().map(Column::id).toList();
        this.key =
                new ScanCache.Key(
                        new Sources(dataFiles, identities),
                        new Query(
                                request.schema().version(),
                                groupTagIds,
                                columnIds,
                                request.shares()),
                        0);
    }

    /// One row for each group, in the order of the result.
    ///
    /// @param from no older rows were looked at
    /// @param timeOfRow may be longer than there are rows
    /// @param rowOfSeries for each series of the newest memtable the row with its tags, or -1
    /// @param recordCount how many records of the newest memtable were looked at
    private record Table(
            int rowCount,
            long from,
            List<ColumnValues> values,
            long[] timeOfRow,
            int[] rowOfSeries,
            int recordCount)
            implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            long bytes = 8L * rowCount * (values.size() + 1) + 4L * rowOfSeries.length + 1_000;
            for (var column : values) {
                if (column instanceof Bytes texts) {
                    int count = Math.min(rowCount, texts.dictionary().length);
                    for (int code = 0; code < count; code++) {
                        bytes += 24 + texts.dictionary()[code].length;
                    }
                }
            }
            return bytes;
        }

        boolean isAsOf(long time) {
            for (int row = 0; row < rowCount; row++) {
                if (timeOfRow[row] < time) {
                    return false; // the row has expired
                }
            }
            return from <= time;
        }
    }

    /// Rows, column by column.
    public record Rows(int count, List<ColumnValues> columns) {}

    /// The last rows, if most are known.
    public Optional<Rows> find() {
        if (!(cache.find(key) instanceof Table table) || !table.isAsOf(times.from())) {
            return Optional.empty();
        }
        var current = update(table);
        current.filter(known -> known.recordCount != table.recordCount)
                .ifPresent(known -> cache.put(key, known));
        return current.map(known -> new Rows(known.rowCount, known.values));
    }

    /// Remembers what a query has found.
    ///
    /// @param timeOfRow and perhaps more
    /// @param rowOfSeries for each series of the newest memtable the row of its group, or -1
    void put(int rowCount, List<ColumnValues> values, long[] timeOfRow, int[] rowOfSeries) {
        int[] same = rowOfSeries.clone();
        if (!memtables.isEmpty()) {
            var series = memtables.getLast().series();
            for (int i = 0; i < columns.size(); i++) {
                if (columns.get(i).semantic() == Semantic.TAG) {
                    keepSame(same, series, columns.get(i), values.get(i));
                }
            }
        }
        int records = memtables.isEmpty() ? 0 : memtables.getLast().batchCount();
        cache.put(key, new Table(rowCount, times.from(), values, timeOfRow, same, records));
    }

    /// Leaves only the series that have the same value of a tag as the row of their group.
    private static void keepSame(
            int[] rowOfSeries, SeriesTable.View series, Column column, ColumnValues values) {
        var tag = series.tag(column.id());
        var distinct = tag.map(TagValues::distinct);
        for (int number = 0; number < rowOfSeries.length; number++) {
            int row = rowOfSeries[number];
            if (row < 0) {
                continue;
            }
            int code = tag.isEmpty() ? 0 : tag.get().codes()[number];
            boolean isSame =
                    (code == 0 || values.isNull(row))
                            ? (code == 0 && values.isNull(row))
                            : isSame(distinct.orElseThrow(), code - 1, values, row);
            rowOfSeries[number] = isSame ? row : -1;
        }
    }

    private static boolean isSame(ColumnValues one, int i, ColumnValues other, int j) {
        return switch (one) {
            case Longs longs -> longs.values()[i] == ((Longs) other).values()[j];
            case Doubles doubles ->
                    Double.compare(doubles.values()[i], ((Doubles) other).values()[j]) == 0;
            case Bytes texts -> Arrays.equals(text(texts, i), text((Bytes) other, j));
        };
    }

    private static byte[] text(Bytes texts, int row) {
        return texts.dictionary()[texts.codes()[row]];
    }

    /// Replaces the rows of series that have a later one now.
    ///
    /// @return empty if that is not enough to know the last rows
    private Optional<Table> update(Table table) {
        int count = memtables.isEmpty() ? 0 : memtables.getLast().batchCount();
        if (count == table.recordCount) {
            return Optional.of(table);
        }
        if (count < table.recordCount) {
            return Optional.empty(); // another query was faster with a later view of the region
        }
        var added = memtables.getLast().part(table.recordCount, count);
        if (added.hasDeletes() || added.rowCount() > NEW_ROWS_MAX) {
            return Optional.empty();
        }
        return new LaterRows(table, added).table(count);
    }

    /// The rows of new records that take the place of others.
    private final class LaterRows {
        private final Table table;
        private final List<BatchColumns> records;
        private final long[] timeOfRow;

        /// For each row the record with a later one, or -1, and its place there.
        private final int[] recordOfRow;

        private final int[] placeOfRow;

        /// For each record the places that are needed, ascending.
        private final int[][] places;

        /// Whether each new row is of a known series and no other row has its time.
        private boolean isComplete = true;

        LaterRows(Table table, MemtableSnapshot added) {
            this.table = table;
            this.records = added.batches(TimeRange.ALL, _ -> true).toList();
            this.timeOfRow = table.timeOfRow.clone();
            this.recordOfRow = new int[table.rowCount];
            this.placeOfRow = new int[table.rowCount];
            this.places = new int[records.size()][];
            Arrays.fill(recordOfRow, -1);
            for (int record = 0; record < records.size() && isComplete; record++) {
                find(record);
            }
            sortPlaces();
        }

        private void sortPlaces() {
            int[] counts = new int[places.length];
            for (int record : recordOfRow) {
                if (record >= 0) {
                    counts[record]++;
                }
            }
            Arrays.setAll(places, record -> new int[counts[record]]);
            for (int row = 0; row < recordOfRow.length; row++) {
                int record = recordOfRow[row];
                if (record >= 0) {
                    places[record][--counts[record]] = placeOfRow[row];
                }
            }
            for (int[] ofRecord : places) {
                Arrays.sort(ofRecord);
            }
        }

        private void find(int record) {
            int[] series = records.get(record).series();
            long[] times = records.get(record).times();
            for (int place = 0; place < series.length; place++) {
                int number = series[place];
                int row = number < table.rowOfSeries.length ? table.rowOfSeries[number] : -1;
                if (row < 0 || times[place] == timeOfRow[row]) {
                    isComplete = false;
                    return;
                }
                if (times[place] > timeOfRow[row]) {
                    timeOfRow[row] = times[place];
                    recordOfRow[row] = record;
                    placeOfRow[row] = place;
                }
            }
        }

        Optional<Table> table(int recordCount) {
            if (!isComplete) {
                return Optional.empty();
            }
            var values = new ArrayList<ColumnValues>();
            for (int i = 0; i < columns.size(); i++) {
                var column = columns.get(i);
                values.add(
                        column.semantic() == Semantic.TAG
                                ? table.values.get(i)
                                : merged(column, table.values.get(i)));
            }
            return Optional.of(
                    new Table(
                            table.rowCount,
                            table.from,
                            values,
                            timeOfRow,
                            table.rowOfSeries,
                            recordCount));
        }

        private ColumnValues merged(Column column, ColumnValues before) {
            if (column.equals(request.schema().timeIndex())) {
                return new Longs(column.id(), column.type(), Optional.empty(), timeOfRow);
            }
            var later = new @Nullable ColumnValues[places.length];
            for (int record = 0; record < places.length; record++) {
                if (places[record].length > 0) {
                    later[record] =
                            records.get(record)
                                    .column(StoredColumn.of(column), places[record])
                                    .orElse(null);
                }
            }
            var merged = new ValueCollector(column);
            for (int row = 0; row < table.rowCount; row++) {
                int record = recordOfRow[row];
                if (record < 0) {
                    merged.add(before, row);
                } else if (later[record] == null) {
                    merged.addNulls(1);
                } else {
                    int place = Arrays.binarySearch(places[record], placeOfRow[row]);
                    merged.add(Objects.requireNonNull(later[record]), place);
                }
            }
            return merged.values();
        }
    }
}
