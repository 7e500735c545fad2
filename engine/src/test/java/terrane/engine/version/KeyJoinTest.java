package terrane.engine.version;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.Memtable;
import terrane.engine.merge.RowRanges;
import terrane.engine.page.ScanCache;
import terrane.engine.series.MemtableRows;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

class KeyJoinTest {
    private static final ColumnType MILLIS = ColumnType.TIMESTAMP_MILLISECOND;
    private static final int TAG = 1;
    private static final int TIME = 2;
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(TAG, "id", ColumnType.INT64, Column.Semantic.TAG, true),
                            new Column(TIME, "ts", MILLIS, Column.Semantic.TIMESTAMP, false)),
                    MergeMode.LAST_ROW);

    private final ScanCache cache = new ScanCache(1 << 20);

    /// A number stands for the tag times ten plus the time.
    private VersionSource source(long[] keys) {
        var tags =
                new ColumnValues.Longs(
                        TAG,
                        ColumnType.INT64,
                        Optional.empty(),
                        Arrays.stream(keys).map(key -> key / 10).toArray());
        var times =
                new ColumnValues.Longs(
                        TIME,
                        MILLIS,
                        Optional.empty(),
                        Arrays.stream(keys).map(key -> key % 10).toArray());
        var memtable = new Memtable(SCHEMA);
        var batch = new RowBatch(1, keys.length, List.of(tags, times));
        memtable.append(new WalOffset(1), PackedBatch.read(RowBatchCodec.encode(batch, SCHEMA)));
        return VersionSource.flat(
                MemtableRows.parts(memtable.snapshot(), TimeRange.ALL).getFirst(), SCHEMA, cache);
    }

    private static Set<Long> keys(VersionSource source, RowRanges ranges) throws IOException {
        var keys = new HashSet<Long>();
        try (var rows = source.rows().get()) {
            for (int row = 0; row < rows.endRow(0); row++) {
                if (ranges.skip(row) > row) {
                    keys.add(10 * rows.values(TAG, row).bits(row) + rows.times(row).time(row));
                }
            }
        }
        return keys;
    }

    @Test
    void findsTheCommonKeysInPortionsOfAnySize() throws IOException {
        for (int seed = 0; seed < 30; seed++) {
            var random = new SplittableRandom(seed);
            long[] first = random.longs(1L << random.nextInt(14), 0, 20_000).toArray();
            long[] second = random.longs(1L << random.nextInt(9, 14), 0, 20_000).toArray();
            var older = source(first);
            var newer = source(second);
            var common = new HashSet<>(Arrays.stream(first).boxed().toList());
            common.retainAll(Set.copyOf(Arrays.stream(second).boxed().toList()));
            var join =
                    new KeyJoin(
                            older,
                            newer,
                            1L << random.nextInt(10, 20),
                            (source, times) ->
                                    new KeyCursor(SCHEMA, source, times, cache, () -> false));

            try (var states = newer.rows().get()) {
                var shared = join.find(states);

                assertThat(keys(older, shared.older())).as("seed %d", seed).isEqualTo(common);
                assertThat(keys(newer, shared.newer())).as("seed %d", seed).isEqualTo(common);
            }
        }
    }

    @Test
    void allRowsOfOneHashAreCandidates() {
        var found = new BitSet();
        var table = new RowsByHash(new long[] {7, 8, 7}, new int[] {3, 4, 5});

        assertThat(table.find(9, found)).isFalse();
        assertThat(table.find(7, found)).isTrue();
        assertThat(found.stream()).containsExactly(3, 5);
    }
}
