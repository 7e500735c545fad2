package terrane.engine.memtable;

import terrane.core.scan.TimeRange;

import java.util.Arrays;

/// The times, rows and series of a memtable's records in flat arrays. A query looks at every
/// record, and among thousands it would spend most of its time on loading their objects.
///
/// Called under the memtable's lock, except for [View].
final class RecordDirectory {
    // The fields of an entry. The last three count all records before it.
    private static final int FIRST_TIME = 0;
    private static final int LAST_TIME = 1;
    private static final int ROWS = 2;
    private static final int DELETES = 3;
    private static final int BOUNDS = 4;
    private static final int FIELDS = 5;

    /// A record with shorter runs of series gets one range around all of them.
    private static final int ROWS_OF_RANGE_MIN = 16;

    /// One for each record, and one for the end.
    private long[] entries = new long[2 * FIELDS];

    /// Of the ranges of series: the first number, and the one behind the last.
    private int[] bounds = new int[2];

    private int count;

    void add(Memtable.Batch batch) {
        int[] own = batch.series().ranges(batch.rowCount() / ROWS_OF_RANGE_MIN);
        int at = FIELDS * count++;
        int used = (int) entries[at + BOUNDS];
        if (entries.length < at + 2 * FIELDS) {
            entries = Arrays.copyOf(entries, 2 * entries.length);
        }
        if (bounds.length < used + own.length) {
            bounds = Arrays.copyOf(bounds, 2 * used + own.length);
        }
        System.arraycopy(own, 0, bounds, used, own.length);
        entries[at + FIRST_TIME] = batch.times().from();
        entries[at + LAST_TIME] = batch.times().to();
        entries[at + FIELDS + ROWS] = entries[at + ROWS] + batch.rowCount();
        entries[at + FIELDS + DELETES] = entries[at + DELETES] + (batch.isDelete() ? 1 : 0);
        entries[at + FIELDS + BOUNDS] = (long) used + own.length;
    }

    View view(int from, int to) {
        return new View(entries, bounds, from, to);
    }

    /// Some neighbouring records. What it reads of the arrays never changes.
    record View(long[] entries, int[] bounds, int from, int to) {
        /// @param first and `end` are places within this view
        View part(int first, int end) {
            return new View(entries, bounds, from + first, from + end);
        }

        long rowCount() {
            return entries[FIELDS * to + ROWS] - entries[FIELDS * from + ROWS];
        }

        boolean hasDeletes() {
            return entries[FIELDS * to + DELETES] > entries[FIELDS * from + DELETES];
        }

        TimeRange times() {
            long least = Long.MAX_VALUE;
            long most = Long.MIN_VALUE;
            for (int at = FIELDS * from; at < FIELDS * to; at += FIELDS) {
                least = Math.min(least, entries[at + FIRST_TIME]);
                most = Math.max(most, entries[at + LAST_TIME]);
            }
            return new TimeRange(least, most);
        }

        /// The first place from `place` on whose record may have some of these series; -1 if there
        /// is none.
        int next(int place, SeriesSet wanted) {
            int record = from + place;
            int end = (int) entries[FIELDS * to + BOUNDS];
            for (int at = (int) entries[FIELDS * record + BOUNDS]; at < end; at += 2) {
                if (wanted.overlaps(bounds[at], bounds[at + 1] - 1)
                        && wanted.next(bounds[at], bounds[at + 1]) < bounds[at + 1]) {
                    while (entries[FIELDS * (record + 1) + BOUNDS] <= at) {
                        record++;
                    }
                    return record - from;
                }
            }
            return -1;
        }
    }
}
