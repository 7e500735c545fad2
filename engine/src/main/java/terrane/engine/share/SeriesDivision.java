package terrane.engine.share;

import terrane.core.cardinality.KeyNumbers;
import terrane.core.cardinality.SeriesHash;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.WantedSeries;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntToLongFunction;

/// Divides the wanted series of some sources into shares of whole partitions. A partition has the
/// series that agree in some tags. Partitions are numbered as their first series lie in the files,
/// so a share mostly has pages of its own, wherever these tags stand in the key.
///
/// One thread adds the sources and divides them. Then many may ask for shares.
public final class SeriesDivision {
    /// With fewer rows of one share in a row, most of each page belongs to others.
    private static final int NEIGHBOUR_ROWS_MIN = 1 << 11;

    private final List<Integer> tagIds;
    private final SeriesSelector selector;
    private final ReentrantLock lock = new ReentrantLock();

    /// By a hash of their tags. Two with one hash only come into one share.
    private final KeyNumbers partitions = new KeyNumbers();

    private long[] partitionRows = new long[16];
    private final Map<SeriesTable.View, Members> ofSources = new WeakHashMap<>();

    /// For each share, and behind the last, the number of a partition.
    private int[] starts = {0, Integer.MAX_VALUE};

    /// The partitions of the largest file's series, in its order.
    private int[] ofLargest = new int[0];

    private long largestRows;

    /// The wanted series of a source.
    ///
    /// @param sorted a partition in the high half and its series in the low one, ascending
    private record Members(long[] sorted) {
        int firstOf(int partition) {
            int found = Arrays.binarySearch(sorted, (long) partition << Integer.SIZE);
            return found < 0 ? -found - 1 : found;
        }

        int partition(int at) {
            return (int) (sorted[at] >> Integer.SIZE);
        }

        int series(int at) {
            return (int) sorted[at];
        }
    }

    public SeriesDivision(List<Integer> tagIds, SeriesSelector selector) {
        this.tagIds = tagIds;
        this.selector = selector;
    }

    public void add(SeriesSlice.LocalFile file) throws IOException {
        var found = selector.index(file.file().name(), file.path());
        var index = found.index();
        long rows = add(found.series(), series -> index.endRow(series) - index.firstRow(series));
        if (rows > largestRows) {
            largestRows = rows;
            var members = members(found.series());
            int[] all = new int[found.series().count()];
            Arrays.fill(all, -1);
            for (int at = 0; at < members.sorted().length; at++) {
                all[members.series(at)] = members.partition(at);
            }
            ofLargest = Arrays.stream(all).filter(partition -> partition >= 0).toArray();
        }
    }

    /// Takes its series to be equally long.
    public void add(MemtableSnapshot memtable) {
        long rows = Math.ceilDiv(memtable.rowCount(), Math.max(1, memtable.series().count()));
        var _ = add(selector.series(memtable), _ -> rows);
    }

    /// @return the rows of the wanted series
    private long add(SeriesTable.View source, IntToLongFunction rowsOf) {
        var members = members(source);
        if (partitions.size() > partitionRows.length) {
            partitionRows = Arrays.copyOf(partitionRows, 2 * partitions.size());
        }
        long all = 0;
        for (int at = 0; at < members.sorted().length; at++) {
            long rows = rowsOf.applyAsLong(members.series(at));
            partitionRows[members.partition(at)] += rows;
            all += rows;
        }
        return all;
    }

    private Members members(SeriesTable.View source) {
        lock.lock();
        try {
            return ofSources.computeIfAbsent(source, this::findMembers);
        } finally {
            lock.unlock();
        }
    }

    private Members findMembers(SeriesTable.View source) {
        int[] wanted = new WantedSeries(selector).of(source).stream().toArray();
        long[] keys = new long[wanted.length];
        for (int id : tagIds) {
            var tag = source.tag(id).orElse(null);
            long[] ofValues = new long[tag == null ? 1 : tag.valueCount() + 1];
            for (int i = 0; i < wanted.length; i++) {
                int code = tag == null ? 0 : tag.codes()[wanted[i]];
                if (ofValues[code] == 0) {
                    // Null is the same as an empty text, as it is for a label.
                    ofValues[code] =
                            SeriesHash.of(
                                    tag == null || code == 0 ? new byte[0] : tag.value(code - 1));
                }
                keys[i] = SeriesHash.of(keys[i], ofValues[code]);
            }
        }
        for (int i = 0; i < wanted.length; i++) {
            keys[i] = (long) partitions.number(keys[i]) << Integer.SIZE | wanted[i];
        }
        Arrays.sort(keys);
        return new Members(keys);
    }

    public int partitionCount() {
        return partitions.size();
    }

    /// Of the wanted series, at all times of their sources.
    public long rowCount() {
        return Arrays.stream(partitionRows).sum();
    }

    /// A share has at least one partition, and more only within both limits.
    ///
    /// @return how many shares there are, at least one
    public int divide(long rowsMax, long partitionsMax) {
        int[] found = new int[partitions.size() + 2];
        int count = 1;
        long rows = 0;
        for (int partition = 0; partition < partitions.size(); partition++) {
            int others = partition - found[count - 1];
            if (others > 0
                    && (others >= partitionsMax || rows + partitionRows[partition] > rowsMax)) {
                found[count++] = partition;
                rows = 0;
            }
            rows += partitionRows[partition];
        }
        found[count] = Integer.MAX_VALUE;
        starts = Arrays.copyOf(found, count + 1);
        return count;
    }

    /// Whether the shares take turns within the pages of files, so that each reads most of them.
    public boolean isScattered() {
        long turns = 0;
        int last = -1;
        for (int partition : ofLargest) {
            int found = Arrays.binarySearch(starts, partition);
            int share = found < 0 ? -found - 2 : found;
            turns += share == last ? 0 : 1;
            last = share;
        }
        return turns > 2L * starts.length && largestRows / turns < NEIGHBOUR_ROWS_MIN;
    }

    /// The series of some neighbouring shares, for one thread.
    ///
    /// @param to the number behind the last
    public WantedSeries wanted(int from, int to) {
        return WantedSeries.ofShare(
                selector,
                source -> {
                    var members = members(source);
                    var found = new BitSet();
                    int first = members.firstOf(starts[from]);
                    for (int at = members.firstOf(starts[to]) - 1; at >= first; at--) {
                        found.set(members.series(at));
                    }
                    return found;
                });
    }
}
