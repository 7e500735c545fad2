package terrane.engine.memtable;

import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.core.tags.ValueList;
import terrane.core.tags.ValueOrder;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The series of a snapshot that have rows, sorted by their tags. A series' *rank* is its place in
/// that order.
///
/// A decoded row takes several times the memory of a packed one. So the series are divided into
/// *slices* of neighbouring ranks, and a flush decodes one [SortedRows] at a time.
public final class SortedSeries {
    /// What [SortedRows] needs for a row that has no other versions, and for one that may have.
    private static final int UNIQUE_ROW_BYTES = 8;

    private static final int MERGED_ROW_BYTES = 16;

    /// Parsed records take at most this part of the memory of a slice, besides it.
    private static final int RECORDS_SHARE = 4;

    /// The same for the order of the rows of other slices, about.
    private static final int KEPT_SHARE = 2;

    private final MemtableSnapshot snapshot;
    private final ParsedRecords records;
    private final TableSchema schema;
    private final List<TimeRange> older;

    /// By column id: the codes of a tag's values, in the order of the values.
    private final Map<Integer, int[]> sortedCodes = new HashMap<>();

    /// By rank, the memtable's number.
    private final int[] numbers;

    /// By the memtable's number.
    private final int[] rowCounts;

    /// The rank behind each slice.
    private final List<Integer> sliceEnds = new ArrayList<>();

    /// The first slices, which stay sorted for the next column, and how much memory is left for
    /// more.
    private final List<SortedRows> kept = new ArrayList<>();

    private long keptBytesLeft;

    /// A tag column.
    ///
    /// @param values sorted; see [terrane.core.rows.TagBytes] for numbers
    /// @param codes by rank the place of the series' value, or -1 for null
    public record SortedTag(ValueList values, int[] codes) {}

    /// @param schema the columns that the file will have
    /// @param older the times of the region's files, all of which are older: a delete need not be
    ///   kept where they have no rows
    /// @param sliceBytesMax for the decoded rows of a slice, unless it has only one series
    public SortedSeries(
            MemtableSnapshot snapshot,
            TableSchema schema,
            List<TimeRange> older,
            long sliceBytesMax) {
        this.snapshot = snapshot;
        this.schema = schema;
        this.older =
                TimeRange.union(
                        older.stream().filter(times -> times.overlaps(snapshot.times())).toList());
        this.rowCounts = new int[snapshot.series().count()];
        this.records = new ParsedRecords(snapshot, sliceBytesMax / RECORDS_SHARE);
        countRows(records, rowCounts);
        this.keptBytesLeft = sliceBytesMax / KEPT_SHARE;
        this.numbers = rank();
        divide(sliceBytesMax / (snapshot.isUnique() ? UNIQUE_ROW_BYTES : MERGED_ROW_BYTES));
    }

    private static void countRows(ParsedRecords records, int[] counts) {
        records.forEach(record -> {
            for (int number : record.series()) {
                counts[number]++;
            }
        });
    }

    /// Sorts the series by their tags, in key order, null first: one counting sort for each tag
    /// column, from the last to the first.
    private int[] rank() {
        int[] sorted =
                IntStream.range(0, rowCounts.length)
                        .filter(number -> rowCounts[number] > 0)
                        .toArray();
        for (var tag : schema.tags().reversed()) {
            var column = snapshot.series().tag(tag.id());
            if (column.isPresent()) {
                sorted = sortBy(column.get(), sorted);
            }
        }
        return sorted;
    }

    private int[] sortBy(SeriesTable.TagView tag, int[] series) {
        int[] ranks = ValueOrder.ranks(sortedCodes(tag));
        int[] codes = tag.codes();
        int[] places = new int[tag.valueCount() + 2];
        for (int number : series) {
            places[ranks[codes[number]] + 1]++;
        }
        for (int i = 1; i < places.length; i++) {
            places[i] += places[i - 1];
        }
        int[] sorted = new int[series.length];
        for (int number : series) {
            sorted[places[ranks[codes[number]]]++] = number;
        }
        return sorted;
    }

    private int[] sortedCodes(SeriesTable.TagView tag) {
        return sortedCodes.computeIfAbsent(tag.columnId(), _ -> ValueOrder.of(tag.values()));
    }

    private void divide(long rowsMax) {
        long rows = 0;
        for (int rank = 0; rank < numbers.length; rank++) {
            if (rows > 0 && rows + rowCounts[numbers[rank]] > rowsMax) {
                sliceEnds.add(rank);
                rows = 0;
            }
            rows += rowCounts[numbers[rank]];
        }
        sliceEnds.add(numbers.length);
    }

    public int sliceCount() {
        return sliceEnds.size();
    }

    /// The rank of the first series of a slice.
    public int firstRank(int slice) {
        return slice == 0 ? 0 : sliceEnds.get(slice - 1);
    }

    /// The rows of a slice. The last column of another one is no longer valid.
    public SortedRows rows(int slice) {
        if (sliceCount() > 1) {
            kept.forEach(SortedRows::dropBuffers);
        }
        if (slice < kept.size()) {
            return kept.get(slice);
        }
        int[] some = Arrays.copyOfRange(numbers, firstRank(slice), sliceEnds.get(slice));
        var rows = new SortedRows(snapshot, records, schema, older, some, rowCounts);
        if (slice == kept.size() && keptBytesLeft >= 0) {
            kept.add(rows);
            keptBytesLeft -= rows.sizeBytes();
        }
        return rows;
    }

    public SortedTag tag(Column column) {
        int[] codes = new int[numbers.length];
        var tag = snapshot.series().tag(column.id());
        if (tag.isEmpty()) {
            Arrays.fill(codes, -1);
            return new SortedTag(ValueList.EMPTY, codes);
        }
        int[] sorted = sortedCodes(tag.get());
        var values = tag.get().values().pick(sorted);
        int[] ranks = ValueOrder.ranks(sorted);
        int[] ofSeries = tag.get().codes();
        Arrays.setAll(codes, rank -> ranks[ofSeries[numbers[rank]]] - 1);
        return new SortedTag(values, codes);
    }
}
