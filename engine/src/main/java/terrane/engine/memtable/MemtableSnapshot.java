package terrane.engine.memtable;

import org.jspecify.annotations.Nullable;

import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// The rows of a memtable at one moment. Immutable, for many threads.
public final class MemtableSnapshot {
    private final TableSchema schema;
    private final List<Memtable.Batch> batches;
    private final SeriesTable.View series;
    private final RecordDirectory.View directory;
    private final long rowCount;
    private final TimeRange times;
    private final boolean ascends;
    private final boolean hasDeletes;
    private final long[] firstTimes;
    private final Object identity;
    private final Footprint footprint;

    /// Sorted when a query first needs it.
    private volatile Memtable.Batch @Nullable [] bySampleTime;

    /// @param firstTimes of each series, if `ascends`
    MemtableSnapshot(
            TableSchema schema,
            List<Memtable.Batch> batches,
            SeriesTable.View series,
            RecordDirectory.View directory,
            boolean ascends,
            long[] firstTimes,
            Object identity,
            Footprint footprint) {
        this.schema = schema;
        this.batches = batches;
        this.series = series;
        this.directory = directory;
        this.rowCount = directory.rowCount();
        this.ascends = ascends;
        this.firstTimes = firstTimes;
        this.identity = identity;
        this.footprint = footprint;
        this.times = directory.times();
        this.hasDeletes = directory.hasDeletes();
    }

    /// The memtable's schema when the snapshot was taken.
    public TableSchema schema() {
        return schema;
    }

    public long rowCount() {
        return rowCount;
    }

    /// Whether no two rows have the same tags and time. It may say no although there are none. A
    /// delete counts as a second row: readers of unique rows take each as it is.
    public boolean isUnique() {
        return ascends && !hasDeletes;
    }

    /// Whether each row counts as it is: they are unique, or the table keeps them all.
    public boolean needsNoMerge() {
        return !hasDeletes && (ascends || schema.mergeMode() == MergeMode.APPEND);
    }

    /// Whether some rows delete what has their tags and time.
    public boolean hasDeletes() {
        return hasDeletes;
    }

    /// Their numbers.
    public BitSet seriesWithDeletes() {
        var numbers = new BitSet();
        batches.stream()
                .filter(Memtable.Batch::isDelete)
                .forEach(batch -> batch.series().addTo(numbers));
        return numbers;
    }

    /// From the smallest to the largest time; an empty range if there are no rows.
    public TimeRange times() {
        return times;
    }

    /// Empty if there are no rows.
    public Optional<WalOffset> firstOffset() {
        return batches.isEmpty() ? Optional.empty() : Optional.of(batches.getFirst().offset());
    }

    /// Empty if there are no rows.
    public Optional<WalOffset> lastOffset() {
        return batches.isEmpty() ? Optional.empty() : Optional.of(batches.getLast().offset());
    }

    /// Another snapshot with the same identity begins with the same records and series.
    public Object identity() {
        return identity;
    }

    /// Of the whole memtable, also if this is a part of it.
    public Footprint footprint() {
        return footprint;
    }

    /// No row of a series is before this time. Only if [#isUnique].
    public long firstTime(int number) {
        return number < firstTimes.length ? firstTimes[number] : Long.MAX_VALUE;
    }

    /// The times of the rows from an offset on: the first and the last in each hour. So one late
    /// row does not make the whole time since then count as changed.
    public Collection<TimeRange> timesSince(WalOffset since) {
        long hour = 3_600 * schema.timeIndex().type().unitsPerSecond();
        var byHour = new TreeMap<Long, TimeRange>();
        for (var batch : batches) {
            if (batch.offset().isBelow(since) || batch.rowCount() == 0) {
                continue;
            }
            long[] written = {batch.times().from(), batch.times().to()};
            if (Math.floorDiv(written[0], hour) != Math.floorDiv(written[1], hour)) {
                written = new long[batch.rowCount()];
                batch.packed().readTimes(written, 0);
            }
            for (long time : written) {
                byHour.merge(
                        Math.floorDiv(time, hour),
                        new TimeRange(time, time),
                        (known, _) ->
                                new TimeRange(
                                        Math.min(known.from(), time), Math.max(known.to(), time)));
            }
        }
        return byHour.values();
    }

    public BatchColumns columnsAt(int place) {
        return columns(batches.get(place));
    }

    public int batchCount() {
        return batches.size();
    }

    /// The bytes of a record that has many texts; 0 for another one.
    public int bytesIfManyTexts(int place) {
        var batch = batches.get(place);
        return batch.hasManyTexts() ? batch.bytes().length : 0;
    }

    /// Only some records, by their places.
    public MemtableSnapshot part(int from, int to) {
        var some = batches.subList(from, to);

        return new MemtableSnapshot(
                schema,
                some,
                series,
                directory.part(from, to),
                ascends,
                firstTimes,
                identity,
                footprint);
    }

    /// Only the records below an offset.
    public MemtableSnapshot below(WalOffset end) {
        int count = batches.size();
        while (count > 0 && !batches.get(count - 1).offset().isBelow(end)) {
            count--;
        }
        return count == batches.size() ? this : part(0, count);
    }

    List<Memtable.Batch> batches() {
        return batches;
    }

    BatchColumns columns(Memtable.Batch batch) {
        return new BatchColumns(batch, batch.packed(), series);
    }

    /// How many rows each series has in the last records.
    public long[] countRowsOfSeries(int recordsMax) {
        long[] rows = new long[series.count()];
        for (var batch :
                batches.subList(Math.max(0, batches.size() - recordsMax), batches.size())) {
            for (int number : columns(batch).series()) {
                rows[number]++;
            }
        }
        return rows;
    }

    /// All series of the rows, by their numbers. It may have others too: those of records that were
    /// dropped, or that lie outside of this part. See [#withoutRows].
    public SeriesTable.View series() {
        return series;
    }

    /// Those of some series that none of the records has.
    public BitSet withoutRows(BitSet numbers) {
        var missing = (BitSet) numbers.clone();
        var found = new BitSet();
        int place = 0;
        // Most series are in the first records, and the directory skips those without the others.
        for (int records = 16; place >= 0 && !missing.isEmpty(); records *= 2) {
            var wanted = SeriesSet.of(missing);
            place = directory.next(place, wanted);
            for (int i = 0; i < records && place >= 0; i++) {
                batches.get(place).series().addTo(found);
                place = directory.next(place + 1, wanted);
            }
            missing.andNot(found);
        }
        return missing;
    }

    /// Times at which the rows can be divided into parts of about so many, ascending. Each record
    /// counts at the time of one of its rows, because they may lie anywhere in its range.
    public List<Long> cuts(TimeRange wanted, int rows) {
        var cuts = new ArrayList<Long>();
        if (rowCount <= rows) {
            return cuts;
        }
        long count = 0;
        for (var batch : bySampleTime()) {
            long from = batch.sampleTime();
            if (!wanted.contains(from)) {
                continue;
            }
            if (count >= rows && from > wanted.from()) {
                cuts.add(from);
                count = 0;
            }
            count += batch.rowCount();
        }
        return cuts;
    }

    private Memtable.Batch[] bySampleTime() {
        var sorted = bySampleTime;
        if (sorted == null) {
            sorted = batches.toArray(Memtable.Batch[]::new);
            Arrays.sort(sorted, Comparator.comparingLong(Memtable.Batch::sampleTime));
            bySampleTime = sorted;
        }
        return sorted;
    }

    /// Whether the records with some of these series are known to have at most so many rows.
    public boolean hasFewRows(SeriesSet wanted, long rowsMax) {
        long rows = 0;
        for (int at = directory.next(0, wanted);
                at >= 0 && rows <= rowsMax;
                at = directory.next(at + 1, wanted)) {
            rows += directory.part(at, at + 1).rowCount();
        }
        return rows <= rowsMax;
    }

    /// The rows of each record that has some of these series, and may have some of these times.
    public List<BatchColumns> batches(TimeRange times, SeriesSet wanted) {
        var found = new ArrayList<BatchColumns>();
        for (int at = directory.next(0, wanted); at >= 0; at = directory.next(at + 1, wanted)) {
            var batch = batches.get(at);
            if (batch.times().overlaps(times) && batch.series().hasAny(wanted)) {
                found.add(new BatchColumns(batch, batch.packed(), series));
            }
        }
        return found;
    }

    /// The rows of each record that may have some of these times and series.
    ///
    /// @param isWanted for each series
    public Stream<BatchColumns> batches(TimeRange wanted, IntPredicate isWanted) {
        return batches.stream()
                .filter(batch -> batch.times().overlaps(wanted))
                .filter(batch -> Arrays.stream(batch.series().toArray()).anyMatch(isWanted))
                .map(batch -> new BatchColumns(batch, batch.packed(), series));
    }
}
