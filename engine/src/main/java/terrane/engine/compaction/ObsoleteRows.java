package terrane.engine.compaction;

import terrane.core.TableId;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.core.table.DroppedMetric;
import terrane.core.table.Retention;
import terrane.core.table.TableSchema;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.tags.FileSeries;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The rows of a region that compactions remove at one moment: those that have expired, and those
/// of dropped logical tables.
///
/// Such a row stays while an older file may have another version of it. That version would come
/// back: with a longer `ttl`, or in the physical table.
public final class ObsoleteRows {
    /// Less is not worth a rewrite, because the whole file expires soon.
    private static final Duration EXPIRED_TIME_MIN = Duration.ofDays(1);

    private final ColumnType timeType;
    private final long oldestTime;

    /// By data id, the time before which the rows are obsolete.
    private final Map<String, Long> endTimes = new HashMap<>();

    /// No obsolete row has this time or a later one.
    private final long endTime;

    public ObsoleteRows(TableId table, TableSchema schema, Instant now) {
        this.timeType = schema.timeIndex().type();
        this.oldestTime = Retention.of(schema, now).oldestTime();
        DroppedMetric.of(table, schema)
                .forEach((dataId, each) -> endTimes.put(dataId, each.endTime(timeType)));
        this.endTime = endTimes.values().stream().reduce(oldestTime, Math::max);
    }

    public boolean mayBeIn(DataFile file) {
        return file.minTime() < endTime;
    }

    /// Chooses files of whose time at least half has expired. So a row is rewritten about once for
    /// this.
    ///
    /// @param files all files of the region
    public List<DataFile> pickExpired(Collection<DataFile> files) {
        double least = (double) EXPIRED_TIME_MIN.toSeconds() * timeType.unitsPerSecond();
        return batch(
                expired(files)
                        .filter(file ->
                                file.maxTime() >= oldestTime
                                        && (double) oldestTime - file.minTime()
                                                >= Math.max(
                                                        least,
                                                        (double) file.maxTime() - oldestTime)));
    }

    /// As [#pickExpired], however few rows of a file have expired.
    public List<DataFile> pickAnyExpired(Collection<DataFile> files) {
        return batch(expired(files));
    }

    /// Chooses the oldest files that may have rows of dropped tables. Call it when none has expired
    /// rows; then their sieve need not regard older files.
    ///
    /// @param files all files of the region below some offset
    /// @param sifted the names of those that have no rows of dropped tables
    public List<DataFile> pickUnsifted(Collection<DataFile> files, Set<String> sifted) {
        return batch(
                files.stream()
                        .filter(file -> mayBeIn(file) && !sifted.contains(file.name()))
                        .sorted(Comparator.comparing(DataFile::lastOffset)));
    }

    private static List<DataFile> batch(Stream<DataFile> files) {
        return MergeBatch.apart(files.map(List::of)).stream().map(List::getFirst).toList();
    }

    /// The files with expired rows of which no older file can have versions.
    private Stream<DataFile> expired(Collection<DataFile> files) {
        var all = files.stream().filter(file -> file.minTime() < oldestTime).toList();
        return all.stream()
                .filter(file ->
                        all.stream()
                                .noneMatch(old ->
                                        old.lastOffset().isBelow(file.lastOffset())
                                                && old.times().overlaps(file.times())));
    }

    /// @param older the times of the older files that may have obsolete rows
    public Sieve sieve(List<TimeRange> older) {
        return new Sieve(TimeRange.union(older), endTimes);
    }

    /// For a file that was chosen for its expired rows. It keeps those of dropped tables.
    public Sieve sieveOfExpired() {
        return new Sieve(List.of(), Map.of());
    }

    /// Leaves the obsolete rows out.
    public final class Sieve implements RowSieve {
        private final List<TimeRange> older;
        private final Map<String, Long> ends;

        private Sieve(List<TimeRange> older, Map<String, Long> ends) {
            this.ends = ends;
            this.older = older;
        }

        /// For a row of no dropped table.
        public boolean keeps(long time) {
            return keeps(time, oldestTime);
        }

        private boolean keeps(long time, long end) {
            if (time >= end) {
                return true;
            }
            for (var times : older) {
                if (times.contains(time)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public BitSet choose(ParquetReader file, FileSeries series, TableSchema schema)
                throws IOException {
            var kept = new BitSet();
            for (int number = 0; number < series.count(); number++) {
                long end =
                        ends.isEmpty()
                                ? oldestTime
                                : Math.max(
                                        oldestTime,
                                        ends.getOrDefault(series.text(0, number), oldestTime));
                int row = series.rows().firstRow(number);
                // The rows of a series are in order of time.
                for (; end > Long.MIN_VALUE && row < series.rows().endRow(number); row++) {
                    var page = file.page(schema.timeIndex().id(), row);
                    long time = page.longs()[row - page.firstRow()];
                    if (time >= end) {
                        break;
                    }
                    kept.set(row, keeps(time, end));
                }
                kept.set(row, series.rows().endRow(number));
            }
            return kept;
        }
    }
}
