package terrane.engine.last;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.engine.manifest.Manifest;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.series.SeriesSlice;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.stream.IntStream;

/// Knows where the last row of each partition lies, among all files that it has ever read and the
/// memtables of the last query. That is right for a query if it has read all the query's sources,
/// and no last row of the query's times lies in another. Not thread-safe.
final class LastRowTable implements LastPlaces.Ages {
    private static final int FILE_BYTES = 400;

    /// With so many more files than a query has, it begins anew.
    private static final int OTHER_FILES_MAX = 1 << 14;

    private final PartitionNumbers partitions;
    private final long bytesMax;

    /// The sources from 1 on. The memtables follow them.
    private final List<KnownFile> files = new ArrayList<>();

    private final Map<String, KnownFile> filesByName = new HashMap<>();

    /// By their identities, the older first.
    private SequencedMap<Object, MemtableProgress> memtables = new LinkedHashMap<>();

    private final LastPlaces ofFiles = new LastPlaces();

    /// The same with the memtables; null if these must be read again.
    private @Nullable LastPlaces ofAll;

    /// Of the rows that were offered of files.
    private volatile long latest = Long.MIN_VALUE;

    /// Of the query at hand.
    private TimeRange times = TimeRange.ALL;

    private static final class KnownFile {
        final Manifest.DataFile file;
        final int source;

        /// It has been read for bounds up to this one.
        OptionalLong readUntil = OptionalLong.empty();

        /// Null if the query at hand does not have it.
        SeriesSlice.@Nullable LocalFile local;

        KnownFile(Manifest.DataFile file, int source) {
            this.file = file;
            this.source = source;
        }
    }

    /// The partitions take too much memory.
    static final class FullException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /// Last rows of one kind in one source, in any order.
    ///
    /// @param kind see [LastPlaces#KINDS]
    record Rows(RowSource source, int kind, int[] rows) {}

    LastRowTable(List<Column> tags, long bytesMax) {
        this.partitions = new PartitionNumbers(tags);
        this.bytesMax = bytesMax;
    }

    long sizeBytes() {
        return partitions.sizeBytes()
                + ofFiles.sizeBytes()
                + (ofAll == null ? 0 : ofAll.sizeBytes())
                + (long) FILE_BYTES * files.size()
                + memtables.values().stream().mapToLong(MemtableProgress::sizeBytes).sum()
                + memtables.values().stream()
                        .map(MemtableProgress::partitions)
                        .distinct()
                        .mapToLong(SeriesPartitions::sizeBytes)
                        .sum();
    }

    /// Whether it has no row of a file that is later than a time. Any thread may ask.
    boolean endsBy(long time) {
        return latest <= time;
    }

    boolean knowsFiles(SeriesSlice slice) {
        return slice.files().stream().allMatch(each -> filesByName.containsKey(each.file().name()));
    }

    /// Reads what is new of a query's sources. After an interrupt, the next call goes on.
    ///
    /// @return false if a new table must take its place
    /// @throws FullException if that would be too large too
    boolean update(LastRowQuery query) throws IOException {
        var slice = query.slice();
        times = slice.times();
        if (!endsBy(times.to()) || files.size() > slice.files().size() + OTHER_FILES_MAX) {
            return false;
        }
        files.forEach(known -> known.local = null);
        slice.files().forEach(each -> known(each.file()).local = each);
        boolean hasOthers = files.size() > slice.files().size();
        try {
            readFiles(query);
            readMemtables(query);
            return true;
        } catch (FullException e) {
            if (hasOthers) {
                return false; // their partitions may have ended
            }
            throw e;
        }
    }

    private void readFiles(LastRowQuery query) throws IOException {
        // Of older files, it then reads only the tags.
        for (var each : query.slice().filesByAge().reversed()) {
            var known = known(each.file());
            if (known.readUntil.stream().noneMatch(bound -> bound >= times.to())) {
                ofAll = null;
                read(each, known, query);
            }
        }
    }

    private KnownFile known(Manifest.DataFile file) {
        return filesByName.computeIfAbsent(
                file.name(),
                _ -> {
                    files.add(new KnownFile(file, files.size() + 1));
                    return files.getLast();
                });
    }

    private void read(SeriesSlice.LocalFile file, KnownFile known, LastRowQuery query)
            throws IOException {
        var offers = new Offers(ofFiles, known.source, known.file.maxTime());
        try {
            known.readUntil = OptionalLong.of(FileEnds.read(file, times.to(), query, offers));
        } finally {
            latest = Math.max(latest, offers.offeredTime);
        }
    }

    private void readMemtables(LastRowQuery query) throws IOException {
        var snapshots = query.slice().memtables();
        var before = List.copyOf(memtables.keySet());
        var now = new LinkedHashMap<Object, MemtableProgress>();
        var ofSeries = new HashMap<SeriesTable.View, SeriesPartitions>();
        boolean isAhead = false;
        for (var each : snapshots) {
            var shared = ofSeries.getOrDefault(each.series(), new SeriesPartitions());
            var progress = memtables.getOrDefault(each.identity(), new MemtableProgress(shared));
            ofSeries.put(each.series(), progress.partitions());
            now.put(each.identity(), progress);
            isAhead |= progress.isAhead(each, times.to());
        }
        memtables = now;
        if (ofAll == null || isAhead || !before.equals(List.copyOf(now.keySet()))) {
            ofAll = null; // there may be no room for both
            now.values().forEach(MemtableProgress::rewind);
            ofAll = ofFiles.copy();
            ofAll.reserve(partitions.count());
        }
        int source = files.size();
        for (var each : snapshots) {
            progress(each).read(each, query, new Offers(ofAll, ++source, Long.MAX_VALUE));
        }
    }

    private MemtableProgress progress(MemtableSnapshot memtable) {
        return Objects.requireNonNull(memtables.get(memtable.identity()));
    }

    private final class Offers implements RowOffers {
        private final LastPlaces places;
        private final int source;
        private final long maxTime;
        private long offeredTime = Long.MIN_VALUE;

        Offers(LastPlaces places, int source, long maxTime) {
            this.places = places;
            this.source = source;
            this.maxTime = maxTime;
        }

        @Override
        public int[] partitions(SeriesTable.View series, int[] numbers) {
            int[] found = partitions.of(series, numbers);
            places.reserve(partitions.count());
            if (sizeBytes() + (ofAll == null ? places.sizeBytes() : 0) > bytesMax) {
                throw new FullException();
            }
            return found;
        }

        @Override
        public boolean wants(int partition) {
            return !places.hasRowAfter(partition, maxTime);
        }

        @Override
        public void offer(int partition, long time, int row, boolean isDelete) {
            offeredTime = Math.max(offeredTime, time);
            places.offer(partition, time, source, row, isDelete, LastRowTable.this);
        }
    }

    @Override
    public boolean isOlder(int source, int other) {
        return (hasVersions(source) || hasVersions(other))
                ? source < other
                : file(source).lastOffset().isBelow(file(other).lastOffset());
    }

    @Override
    public boolean covers(int source, int other) {
        return !hasVersions(source)
                && !isOlder(source, other)
                && !file(other).firstOffset().isBelow(file(source).firstOffset());
    }

    private Manifest.DataFile file(int source) {
        return files.get(source - 1).file;
    }

    private boolean isMissing(int source) {
        return source <= files.size() && files.get(source - 1).local == null;
    }

    @Override
    public boolean hasVersions(int source) {
        return source > files.size();
    }

    /// After [#update]: the partitions with a row of the query's times.
    private IntStream present() {
        var places = Objects.requireNonNull(ofAll);
        return IntStream.range(0, partitions.count())
                .filter(partition -> places.hasRowSince(partition, times.from()));
    }

    /// Those of files that the query lacks do not count: they may have expired, or been deleted.
    boolean hasMoreThan(long count) {
        var places = Objects.requireNonNull(ofAll);
        return partitions.count() > count
                && present()
                                .filter(partition -> !isMissing(places.source(partition)))
                                .limit(count + 1)
                                .count()
                        > count;
    }

    /// See [PartitionNumbers#hash].
    long[] hashes() {
        return present().mapToLong(partitions::hash).toArray();
    }

    /// After [#update].
    ///
    /// @return empty if a last row lies in a file that the query does not have
    Optional<List<Rows>> rows(LastRowQuery query) {
        int[][] lists =
                Objects.requireNonNull(ofAll).list(times.from(), files.size() + memtables.size());
        var found = new ArrayList<Rows>();
        for (int list = 0; list < lists.length; list++) {
            int source = list / LastPlaces.KINDS;
            if (lists[list].length == 0) {
                continue;
            }
            if (isMissing(source)) {
                return Optional.empty();
            }
            found.add(new Rows(source(source, query), list % LastPlaces.KINDS, lists[list]));
        }
        return Optional.of(found);
    }

    private RowSource source(int source, LastRowQuery query) {
        if (source <= files.size()) {
            return new FileRowSource(Objects.requireNonNull(files.get(source - 1).local), query);
        }
        var memtable = query.slice().memtables().get(source - files.size() - 1);
        return new MemtableRowSource(memtable, progress(memtable).starts());
    }
}
