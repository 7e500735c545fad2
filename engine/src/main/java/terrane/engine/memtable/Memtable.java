package terrane.engine.memtable;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.engine.index.SeriesFilter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// The rows of one region that are in the log and not yet in files: the batches as they are in the
/// log, about 20 bytes a row, and the region's series. Batches of metrics are kept without their
/// tags, in about 3 bytes a sample.
///
/// One thread appends and alters; any thread takes snapshots and asks for figures meanwhile.
public final class Memtable {
    /// What a batch takes besides its bytes and the numbers of its series.
    private static final int BATCH_BYTES = 150;

    /// Its products with neighbouring offsets lie far apart: 2^64 over the golden ratio.
    private static final long SCATTER = 0x9E37_79B9_7F4A_7C15L;

    /// If rows come in no order, a scan should not have too many sources.
    private static final int PARTS_MAX = 8;

    /// See [#flushWeightBytes]. With the default limit, 4 million samples.
    private static final int SAMPLE_WEIGHT_BYTES = 16;

    /// With so many samples of each series, a flush takes as long for them as for the labels.
    private static final int SAMPLES_OF_SERIES = 32;

    /// See [#flushWeightBytes]. With the default limit, about 16 million series.
    private static final int SERIES_DISCOUNT = 16;

    /// With fewer samples of each series, their labels take most of a flush and of the log.
    private static final int FEW_SAMPLES = 8;

    /// See [#flushWeightBytes]. With the default limit, 256 MiB of such samples.
    private static final int FEW_SAMPLES_DISCOUNT = 4;

    private final ReentrantLock lock = new ReentrantLock();
    private final List<Batch> batches = new ArrayList<>();
    private RecordDirectory directory = new RecordDirectory();
    private SeriesTable series;
    private final SeriesDictionary dictionary = new SeriesDictionary();
    private TableSchema schema;
    private long rowCount;
    private long valueCount;
    private long batchBytes;
    private long strippedBytes;

    /// Neighbouring records whose times ascend in each series. Late rows begin another part, so
    /// that only they are merged with others.
    private final List<Part> parts = new ArrayList<>();

    /// Names the batches by their places and the series by their numbers. Another object as soon as
    /// these change, except that there may be more.
    private Object identity = new Object();

    private Footprint.Lifetime lifetime = new Footprint.Lifetime();

    /// The last one, if nothing has changed since.
    private @Nullable MemtableSnapshot snapshot;

    /// As long as nothing has changed, the snapshots of the parts.
    private List<MemtableSnapshot> snapshots = List.of();

    /// The rows of one record.
    ///
    /// @param bytes of a [PackedBatch], which is parsed again when it is read: that takes a
    ///   microsecond, and as an object a small batch would take several times its bytes
    /// @param marked a large batch, which stays parsed
    /// @param tagsTo where its tags end
    /// @param isDelete whether the rows delete what has their tags and time
    /// @param series the memtable's numbers of the batch's series
    /// @param sampleTime of a row that is as good as random
    /// @param strippedBytes by how much a record with tags is longer than `bytes`
    record Batch(
            WalOffset offset,
            byte[] bytes,
            @Nullable PackedBatch marked,
            int rowCount,
            int tagsTo,
            int[] fieldEnds,
            int valueCount,
            boolean hasManyTexts,
            boolean isDelete,
            BatchSeries series,
            TimeRange times,
            long sampleTime,
            int strippedBytes) {
        static Batch of(
                WalOffset offset,
                PackedBatch rows,
                int[] series,
                TimeRange times,
                long sampleTime,
                int strippedBytes) {
            return new Batch(
                    offset,
                    rows.bytes(),
                    rows.marked().orElse(null),
                    rows.rowCount(),
                    rows.tagsTo(),
                    rows.fieldEnds(),
                    rows.valueCount(),
                    rows.hasManyTexts(),
                    rows.isDelete(),
                    new BatchSeries(series),
                    times,
                    sampleTime,
                    strippedBytes);
        }

        PackedBatch packed() {
            return marked == null ? PackedBatch.readAgain(bytes, tagsTo, fieldEnds) : marked;
        }

        private long sizeBytes() {
            long parsed = 4L * fieldEnds.length + (marked == null ? 0 : marked.parsedBytes());
            return BATCH_BYTES + bytes.length + parsed + series.sizeBytes();
        }
    }

    public Memtable(TableSchema schema) {
        this.series = new SeriesTable(SeriesFilter.hasLabels(schema));
        this.schema = schema;
    }

    /// Checks what a client sent before it goes into the log: what is in the log must fit.
    ///
    /// @throws terrane.core.TerraneException.Rejected naming the column, with code
    ///   COLUMN_NOT_FOUND, TYPE_MISMATCH (also for a null where none may be, and for numbers that
    ///   the type cannot hold) or TOO_LARGE
    /// @throws terrane.core.TerraneException.Corrupt if a column cannot be decoded
    public static void check(PackedBatch batch, TableSchema schema) {
        RowBatchValidator.check(batch, schema);
    }

    /// As [#check(PackedBatch, TableSchema)], for a record of the log.
    public static void check(NumberedBatch batch, TableSchema schema) {
        RowBatchValidator.check(batch, schema);
    }

    /// Adds the rows of one record, which [#check] has let into the log. Their versions are
    /// (offset, 0), (offset, 1), …
    ///
    /// @param offset above that of every earlier append
    /// @throws terrane.core.TerraneException.Corrupt if a tag set cannot be decoded; nothing is
    ///   added
    public void append(WalOffset offset, PackedBatch rows) {
        lock.lock();
        try {
            checkAscends(offset);
            if (rows.rowCount() > 0) {
                int[] numbers = series.numbers(rows);
                var kept = SeriesFilter.hasLabels(schema) ? rows.withoutTags() : rows;
                add(offset, kept, numbers, rows.bytes().length - kept.bytes().length);
            }
        } finally {
            lock.unlock();
        }
    }

    /// As [#append(WalOffset, PackedBatch)], for a record with numbers of series.
    ///
    /// @param epoch of the record
    /// @param mayLack whether replay has skipped an earlier record, so that definitions may be
    ///   missing. The rows of these series are dropped then
    /// @return how many rows were dropped
    /// @throws TerraneException.Corrupt if a number is not defined, or defined again
    public int append(WalOffset offset, Epoch epoch, NumberedBatch record, boolean mayLack) {
        lock.lock();
        try {
            checkAscends(offset);
            dictionary.open(epoch, record.dictionary());
            var batch = mayLack ? record.without(number -> dictionary.series(number) < 0) : record;
            checkDefined(batch);
            batch.definitions()
                    .ifPresent(
                            tags -> dictionary.define(batch.firstNumber(), series.numbers(tags)));
            int[] numbers = dictionary.series(batch.numbers());
            if (batch.rows().rowCount() > 0) {
                add(offset, batch.rows(), numbers, 0);
            }
            return record.rows().rowCount() - batch.rows().rowCount();
        } finally {
            lock.unlock();
        }
    }

    private void checkDefined(NumberedBatch batch) {
        for (int number : batch.numbers()) {
            if (number < batch.firstNumber() && dictionary.series(number) < 0) {
                throw TerraneException.corrupt(
                        ErrorCode.CORRUPT_RECORD,
                        "log record has a series that no earlier record defines: dictionary=%d"
                                + " number=%d",
                        batch.dictionary(),
                        number);
            }
        }
    }

    /// The numbers by which the next record may name the series of a batch: those that records in
    /// this memtable have defined in that dictionary. The others get [NumberedBatch#UNDEFINED].
    public int[] findNumbers(Epoch epoch, long dictionaryId, PackedBatch batch) {
        lock.lock();
        try {
            int[] numbers = new int[batch.seriesCount()];
            Arrays.fill(numbers, NumberedBatch.UNDEFINED);
            if (dictionary.isOf(epoch, dictionaryId)) {
                int[] known = series.find(batch);
                Arrays.setAll(numbers, i -> dictionary.number(known[i]));
            }
            return numbers;
        } finally {
            lock.unlock();
        }
    }

    /// Whether the next record may have these numbers, as [#findNumbers] could have given them.
    public boolean hasNumbers(Epoch epoch, long dictionaryId, int[] numbers) {
        lock.lock();
        try {
            return dictionary.isOf(epoch, dictionaryId) && dictionary.namesDistinctSeries(numbers);
        } finally {
            lock.unlock();
        }
    }

    private void checkAscends(WalOffset offset) {
        Invariant.check(
                batches.isEmpty() || batches.getLast().offset.isBelow(offset),
                "offset=%s last=%s",
                offset,
                batches.isEmpty() ? WalOffset.ZERO : batches.getLast().offset);
    }

    /// @param numbers this memtable's, for each series of the rows
    private void add(WalOffset offset, PackedBatch rows, int[] numbers, int stripped) {
        long[] times = new long[rows.rowCount()];
        rows.readTimes(times, 0);
        snapshot = null;
        long sample = times[(int) (((offset.value() * SCATTER) >>> 32) % times.length)];
        var batch = Batch.of(offset, rows, numbers, range(times), sample, stripped);
        strippedBytes += stripped;
        batches.add(batch);
        directory.add(batch);
        addToPart(batches.size() - 1, rows, times);
        rowCount += batch.rowCount;
        valueCount += batch.valueCount;
        batchBytes += batch.sizeBytes();
    }

    /// Adds a record to the last part, or begins another one: if it has late rows, or if it goes on
    /// where the rows before the late ones ended.
    private void addToPart(int number, PackedBatch rows, long[] times) {
        var batch = batches.get(number);
        if (parts.isEmpty()) {
            parts.add(new Part(number));
        }
        var last = parts.getLast();
        long newest = Long.MIN_VALUE;
        for (var part : parts) {
            newest = Math.max(newest, part.lastTime);
        }
        boolean isBack = last.lastTime < newest && batch.times.from() >= newest;
        boolean isFull = parts.size() == PARTS_MAX;
        if (isFull || last.firstBatch == number) {
            last.add(rows, batch, times, series.count());
        } else if (isBack || !last.addLater(rows, batch, times, series.count())) {
            parts.add(new Part(number));
            parts.getLast().add(rows, batch, times, series.count());
        }
    }

    /// Finds the parts again after records were dropped or series have other numbers.
    private void findParts() {
        parts.clear();
        for (int i = 0; i < batches.size(); i++) {
            var rows = batches.get(i).packed();
            long[] times = new long[rows.rowCount()];
            rows.readTimes(times, 0);
            addToPart(i, rows, times);
        }
    }

    private static TimeRange range(long[] times) {
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (long time : times) {
            least = Math.min(least, time);
            most = Math.max(most, time);
        }
        return new TimeRange(least, most);
    }

    /// Forgets the rows of all records below `offset`: files have them.
    public void dropBelow(WalOffset offset) {
        lock.lock();
        try {
            int below = 0;
            while (below < batches.size() && batches.get(below).offset.isBelow(offset)) {
                rowCount -= batches.get(below).rowCount;
                valueCount -= batches.get(below).valueCount;
                batchBytes -= batches.get(below).sizeBytes();
                strippedBytes -= batches.get(below).strippedBytes;
                below++;
            }
            if (below == 0) {
                return;
            }
            batches.subList(0, below).clear();
            snapshot = null;
            identity = new Object();
            lifetime.end();
            lifetime = new Footprint.Lifetime();
            if (forgetSeries() || parts.size() > 1) {
                findParts();
            }
            directory = new RecordDirectory();
            batches.forEach(directory::add);
        } finally {
            lock.unlock();
        }
    }

    /// The region no longer holds these rows. Snapshots stay valid.
    public void release() {
        lock.lock();
        try {
            lifetime.end();
        } finally {
            lock.unlock();
        }
    }

    /// Makes the series table anew when most of its series have no rows any more. Clients may bring
    /// new series all the time.
    ///
    /// @return whether it did
    private boolean forgetSeries() {
        var used = new BitSet();
        batches.forEach(batch -> batch.series.addTo(used));
        if (series.count() <= 2L * used.cardinality()) {
            return false;
        }
        int[] kept = used.stream().toArray();
        int[] renumbered = new int[series.count()];
        Arrays.fill(renumbered, -1);
        for (int i = 0; i < kept.length; i++) {
            renumbered[kept[i]] = i;
        }
        series = series.select(kept);
        dictionary.renumber(renumbered);
        batchBytes = 0;
        for (int i = 0; i < batches.size(); i++) {
            var batch = batches.get(i);
            int[] numbers =
                    Arrays.stream(batch.series.toArray()).map(old -> renumbered[old]).toArray();
            batches.set(
                    i,
                    Batch.of(
                            batch.offset,
                            batch.packed(),
                            numbers,
                            batch.times,
                            batch.sampleTime,
                            batch.strippedBytes));
            batchBytes += batches.get(i).sizeBytes();
        }
        return true;
    }

    /// From here on the memtable has the columns of `altered`. Rows that came before have nulls in
    /// new columns.
    public void alter(TableSchema altered) {
        lock.lock();
        try {
            schema = altered;
            snapshot = null;
            identity = new Object(); // a column may have another type now
        } finally {
            lock.unlock();
        }
    }

    public long rowCount() {
        lock.lock();
        try {
            return rowCount;
        } finally {
            lock.unlock();
        }
    }

    /// About what the rows take in memory.
    public long sizeBytes() {
        lock.lock();
        try {
            return batches.isEmpty() ? 0 : batchBytes + series.sizeBytes() + dictionary.sizeBytes();
        } finally {
            lock.unlock();
        }
    }

    public int seriesCount() {
        lock.lock();
        try {
            return series.count();
        } finally {
            lock.unlock();
        }
    }

    /// The part of [#sizeBytes] that the series of a physical table take; 0 for other tables.
    public long metricSeriesBytes() {
        lock.lock();
        try {
            return SeriesFilter.hasLabels(schema) ? sizeBytes() - batchBytes : 0;
        } finally {
            lock.unlock();
        }
    }

    /// What counts against the size at which a region is flushed: [#sizeBytes], except for metrics.
    /// Their series count less, because the next memtable will have the same ones. Their samples
    /// count less while each series has few, and more once each has many, because queries read them
    /// faster from a file.
    ///
    /// A record with tags counts as it is in the log: a replay reads it all, and a datanode of an
    /// older release keeps it all.
    ///
    /// Other rows count at least as much as their decoded pages take: a byte for each value, or a
    /// bit for each cell.
    public long flushWeightBytes() {
        lock.lock();
        try {
            if (batches.isEmpty() || !SeriesFilter.hasLabels(schema)) {
                long cells = rowCount * schema.columns().size();
                return Math.max(sizeBytes(), Math.max(valueCount, cells / Byte.SIZE));
            }
            boolean hasMany = rowCount >= (long) SAMPLES_OF_SERIES * series.count();
            boolean hasFew = rowCount < (long) FEW_SAMPLES * series.count();
            long ofRecords =
                    strippedBytes
                            + batchBytes
                                    / (hasFew && batchBytes > strippedBytes
                                            ? FEW_SAMPLES_DISCOUNT
                                            : 1);
            return Math.max(
                    Math.max(ofRecords, series.unpackedBytes() / SERIES_DISCOUNT),
                    hasMany ? SAMPLE_WEIGHT_BYTES * rowCount : 0);
        } finally {
            lock.unlock();
        }
    }

    /// Exactly the records that have been appended so far, whole. Takes some microseconds, copies
    /// no rows, and is unaffected by later appends.
    public MemtableSnapshot snapshot() {
        lock.lock();
        try {
            var taken = snapshot;
            if (taken == null) {
                boolean ascends =
                        parts.isEmpty() || (parts.size() == 1 && parts.getFirst().ascends);
                taken = snapshot(0, batches.size(), ascends, firstTimes(), identity);
                snapshot = taken;
                snapshots = parts.size() > 1 ? snapshotsOfParts() : List.of(taken);
            }
            return taken;
        } finally {
            lock.unlock();
        }
    }

    /// As [#snapshot], divided so that late rows are apart from others. The older first.
    public List<MemtableSnapshot> snapshots() {
        lock.lock();
        try {
            var _ = snapshot();
            return snapshots;
        } finally {
            lock.unlock();
        }
    }

    private long[] firstTimes() {
        return parts.isEmpty() ? new long[0] : parts.getFirst().firstTimes;
    }

    private List<MemtableSnapshot> snapshotsOfParts() {
        var divided = new ArrayList<MemtableSnapshot>();
        for (int i = 0; i < parts.size(); i++) {
            var part = parts.get(i);
            int end = i + 1 < parts.size() ? parts.get(i + 1).firstBatch : batches.size();

            // The identity ends when records are dropped, and with it that of the part.
            var name = List.of(identity, part.firstBatch);
            divided.add(snapshot(part.firstBatch, end, part.ascends, part.firstTimes, name));
        }
        return List.copyOf(divided);
    }

    private MemtableSnapshot snapshot(
            int from, int to, boolean ascends, long[] firstTimes, Object name) {
        var some = List.copyOf(batches.subList(from, to));
        var footprint = new Footprint(lifetime, sizeBytes(), metricSeriesBytes());
        return new MemtableSnapshot(
                schema,
                some,
                series.view(),
                directory.view(from, to),
                ascends,
                firstTimes,
                name,
                footprint);
    }

    /// The offset of the first record with rows; empty if there are no rows.
    public Optional<WalOffset> firstOffset() {
        return snapshot().firstOffset();
    }

    /// Whether the times of neighbouring records ascend in each series. Then no two rows are
    /// versions of one, and a scan need not merge them.
    private static final class Part {
        private final int firstBatch;
        private boolean ascends = true;
        private long lastTime = Long.MIN_VALUE;

        /// The last time of each series.
        private long[] lastTimes = new long[0];

        /// The first time of each series. Snapshots share it: a time never changes once it is
        /// there.
        private long[] firstTimes = new long[0];

        Part(int firstBatch) {
            this.firstBatch = firstBatch;
        }

        void add(PackedBatch rows, Batch batch, long[] times, int seriesCount) {
            ascends = ascends && areLater(rows, batch, times, seriesCount);
            lastTime = Math.max(lastTime, batch.times.to());
        }

        /// Adds a record if each of its rows is later than all earlier ones of its series.
        ///
        /// @return false if it is not; then nothing may be added any more
        boolean addLater(PackedBatch rows, Batch batch, long[] times, int seriesCount) {
            boolean isLater = ascends && areLater(rows, batch, times, seriesCount);
            if (isLater) {
                lastTime = Math.max(lastTime, batch.times.to());
            }
            return isLater;
        }

        private boolean areLater(PackedBatch rows, Batch batch, long[] times, int seriesCount) {
            if (lastTimes.length < seriesCount) {
                int known = lastTimes.length;
                lastTimes = Arrays.copyOf(lastTimes, seriesCount + seriesCount / 4);
                firstTimes = Arrays.copyOf(firstTimes, lastTimes.length);
                Arrays.fill(lastTimes, known, lastTimes.length, Long.MIN_VALUE);
                Arrays.fill(firstTimes, known, firstTimes.length, Long.MAX_VALUE);
            }
            long[] ofRow = new long[times.length];
            rows.readSeries(ofRow, 0);
            int[] numbers = batch.series.toArray();
            for (int row = 0; row < times.length; row++) {
                int number = numbers[(int) ofRow[row]];
                if (times[row] <= lastTimes[number]) {
                    return false;
                }
                if (lastTimes[number] == Long.MIN_VALUE) {
                    firstTimes[number] = times[row];
                }
                lastTimes[number] = times[row];
            }
            return true;
        }
    }
}
