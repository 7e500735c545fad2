package terrane.engine.aggregate;

import terrane.core.table.ColumnType;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.ScanCache;

import java.util.Arrays;

/// The first and the last time that a source has of each series. It tells whether sources that
/// share times also share rows. Clients mostly send the rows of a series in order, so each source
/// goes on where the one before ended, series by series, and nothing need be merged.
///
/// Series are matched by a hash. Two series with one hash could only be taken for one whose rows
/// overlap, which costs a merge that is not needed.
final class SeriesSpans implements ScanCache.Entry {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private static final int FIRST = 1;
    private static final int LAST = 2;
    private static final int WIDTH = 3;

    /// Each hash with its two times; 0 at a free place. At most two thirds full.
    private final long[] table;

    /// Has no spans until they are added.
    SeriesSpans(int seriesCount) {
        this.table = new long[Math.multiplyExact(WIDTH, seriesCount + seriesCount / 2 + 1)];
    }

    /// Only before others see this object, and once for each series at most.
    void add(long hash, long from, long to) {
        int place = place(hash);
        boolean isNew = table[place] == 0;
        table[place] = hash;
        table[place + FIRST] = isNew ? from : Math.min(table[place + FIRST], from);
        table[place + LAST] = isNew ? to : Math.max(table[place + LAST], to);
    }

    private int place(long hash) {
        int place = WIDTH * (int) (((hash >>> 32) * (table.length / WIDTH)) >>> 32);
        while (table[place] != 0 && table[place] != hash) {
            place = place + WIDTH == table.length ? 0 : place + WIDTH;
        }
        return place;
    }

    /// Whether no row of a series can be of one of these times.
    boolean isOutside(long hash, long from, long to) {
        int place = place(hash);
        return table[place] == 0 || to < table[place + FIRST] || from > table[place + LAST];
    }

    /// Whether the sources share no row.
    boolean isSeparateFrom(SeriesSpans other) {
        for (int place = 0; place < table.length; place += WIDTH) {
            if (table[place] != 0
                    && !other.isOutside(table[place], table[place + FIRST], table[place + LAST])) {
                return false;
            }
        }
        return true;
    }

    /// A hash of the strings among the tags, which files and memtables hold alike. Null adds
    /// nothing, so that a tag column that came later does not change it.
    static long hash(SeriesTable.View series, int number) {
        long hash = 1;
        for (var tag : series.tags()) {
            int code = tag.codes()[number];
            if (code > 0 && tag.type().equals(ColumnType.STRING)) {
                hash += hash(tag, code);
            }
        }
        return hash == 0 ? 1 : hash;
    }

    /// The same for all series. Looks at each distinct value once.
    static long[] hashes(SeriesTable.View series) {
        long[] hashes = new long[series.count()];
        Arrays.fill(hashes, 1);
        for (var tag : series.tags()) {
            if (tag.type().equals(ColumnType.STRING)) {
                long[] ofCode = new long[tag.valueCount() + 1];
                Arrays.setAll(ofCode, code -> code == 0 ? 0 : hash(tag, code));
                Arrays.setAll(hashes, number -> hashes[number] + ofCode[tag.codes()[number]]);
            }
        }
        Arrays.setAll(hashes, number -> hashes[number] == 0 ? 1 : hashes[number]);
        return hashes;
    }

    private static long hash(SeriesTable.TagView tag, int code) {
        long value = Arrays.hashCode(tag.value(code - 1));
        long own = (value * 31 + tag.columnId()) * MULTIPLIER;
        return (own ^ (own >>> 32)) * MULTIPLIER;
    }

    @Override
    public long sizeBytes() {
        return 8L * table.length;
    }
}
