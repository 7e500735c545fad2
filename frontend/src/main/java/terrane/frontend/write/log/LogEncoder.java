package terrane.frontend.write.log;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.RegionBatch;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.frontend.write.Inserter;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.log.LogBatch.Converted;
import terrane.query.sql.parse.ColumnDefaults;
import terrane.query.value.InsertRows;
import terrane.query.value.TypedValue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;

/// Splits the rows of one table by region and encodes them, and knows the rows of each batch.
///
/// A batch ends where its rows alone say, counted from its first. So a sender that repeats only the
/// rows of the batches that failed gets the same batches again, and their keys.
final class LogEncoder {
    /// Each row of a batch takes memory for every column, also for those that only other rows have.
    private static final long CELLS_MAX = 1 << 20;

    /// The rows that are located at a time; each takes memory for every tag.
    private static final int LOCATED_ROWS_MAX = 1_024;

    record Encoded(RegionBatch batch, List<LogRow> rows) {}

    private final Table table;
    private final Inserter inserter;
    private final Instant now;
    private final boolean isUncut;

    /// The table's, in the order of [LogBatch#columns].
    private final List<Column> columns = new ArrayList<>();

    /// @param wanted from [LogBatch#columns]
    /// @param now for the defaults of columns
    /// @param isUncut see [Inserter#staysUncut]
    LogEncoder(Table table, List<Column> wanted, Inserter inserter, Instant now, boolean isUncut) {
        this.isUncut = isUncut;
        this.table = table;
        this.inserter = inserter;
        this.now = now;
        var byName = new HashMap<String, Column>();
        table.schema().columns().forEach(column -> byName.put(column.name(), column));
        for (var column : wanted) {
            var found = byName.get(column.name());
            if (found == null || !found.type().equals(column.type())) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY,
                        "column '%s' has just been changed; send the request again",
                        column.name());
            }
            columns.add(found);
        }
    }

    /// @return the rows of each region, in their order
    Collection<List<Converted>> byRegion(List<Converted> rows) {
        if (isUncut || (!table.isLogical() && table.partitions().regionCount() == 1)) {
            return rows.isEmpty() ? List.of() : List.of(rows);
        }
        var keys = new BitSet();
        for (int place = 0; place < columns.size(); place++) {
            var column = columns.get(place);
            keys.set(
                    place,
                    column.semantic() != Column.Semantic.FIELD
                            || table.partitions().columns().contains(column.name()));
        }
        var regions = new TreeMap<Integer, List<Converted>>();
        for (int from = 0; from < rows.size(); from += LOCATED_ROWS_MAX) {
            var some = rows.subList(from, Math.min(rows.size(), from + LOCATED_ROWS_MAX));
            int[] numbers = inserter.locate(table, bind(some, keys));
            for (int i = 0; i < numbers.length; i++) {
                regions.computeIfAbsent(numbers[i], _ -> new ArrayList<>()).add(some.get(i));
            }
        }
        return regions.values();
    }

    /// Encodes as many of the first rows as belong together, and at least one.
    ///
    /// @param rows of one region
    List<Encoded> encodeFirst(List<Converted> rows) {
        var places = new BitSet();
        long bytes = 0;
        int count = 0;
        for (var row : rows) {
            bytes += row.sizeBytes();
            if (count > 0
                    && (bytes > RegionBatch.BYTES_MAX
                            || count == RowBatch.ROWS_MAX
                            || (long) count * places.cardinality() > CELLS_MAX)) {
                break;
            }
            row.places().forEach(places::set);
            count++;
        }
        var bound = new TableRows(table, List.of(bind(rows.subList(0, count), places)));
        var encoded = new ArrayList<Encoded>();
        int from = 0;
        for (var batch : inserter.split(bound, isUncut).getFirst()) {
            var its = rows.subList(from, from + batch.rowCount());
            // Each batch has a key of its own, which must not depend on the batches before it.
            encoded.add(
                    new Encoded(batch.numbered(0), its.stream().map(Converted::given).toList()));
            from += batch.rowCount();
        }
        return encoded;
    }

    /// A row has the default of each column for which it has no value.
    private RowBatch bind(List<Converted> rows, BitSet places) {
        var cells = new TypedValue[columns.size()][];
        places.stream().forEach(place -> cells[place] = new TypedValue[rows.size()]);
        for (int number = 0; number < rows.size(); number++) {
            var row = rows.get(number);
            for (int i = 0; i < row.places().size(); i++) {
                var values = cells[row.places().get(i)];
                if (values != null) {
                    values[number] = row.values().get(i);
                }
            }
        }
        int[] bound = places.stream().toArray();
        return InsertRows.batches(
                        table.schema(),
                        places.stream().mapToObj(columns::get).toList(),
                        rows.size(),
                        now,
                        (index, from, to) -> {
                            var column = columns.get(bound[index]);
                            var values = cells[bound[index]];
                            var absent = ColumnDefaults.value(column, now);
                            return InsertRows.column(
                                    column,
                                    row -> values[row] == null ? absent : values[row],
                                    from,
                                    to);
                        })
                .getFirst();
    }
}
