package terrane.engine.region;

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

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/// A region reports the times of all deletes since an offset, and few others.
class DeletedTimesTest {
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    1,
                                    "ts",
                                    ColumnType.TIMESTAMP_SECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false)),
                    MergeMode.LAST_ROW);

    private static RowBatch rows(long... times) {
        return new RowBatch(
                1,
                times.length,
                List.of(
                        new ColumnValues.Longs(
                                1, ColumnType.TIMESTAMP_SECOND, Optional.empty(), times)));
    }

    private static PackedBatch deletes(long... times) {
        return PackedBatch.read(RowBatchCodec.encodeDelete(rows(times), SCHEMA));
    }

    /// Of a region whose only row has the time -5 and the offset 1.
    private static List<TimeRange> changed(DeletedTimes deleted, long since) {
        var memtable = new Memtable(SCHEMA);
        memtable.append(new WalOffset(1), PackedBatch.read(RowBatchCodec.encode(rows(-5), SCHEMA)));
        return new RegionData.View(
                        SCHEMA,
                        List.of(),
                        memtable.snapshots(),
                        deleted,
                        new WalOffset(99),
                        Optional.empty(),
                        false)
                .timesSince(new WalOffset(since));
    }

    @Test
    void nextReplicaKnowsTheDeletesOfTheManifest() {
        var stored = DeletedTimes.NONE.with(new WalOffset(9), deletes(3)).summary();
        var deleted = DeletedTimes.of(stored).with(new WalOffset(11), deletes(7));
        assertThat(changed(deleted, 12)).isEmpty();
        assertThat(changed(deleted, 10)).containsExactly(new TimeRange(7, 7));
        assertThat(changed(deleted, 9)).containsExactly(new TimeRange(3, 3), new TimeRange(7, 7));
    }

    @Test
    void deletesInTooManyHoursAreNotForgotten() {
        long[] hours = LongStream.range(0, 5_000).map(hour -> 3_600 * hour).toArray();
        var deleted = DeletedTimes.NONE.with(new WalOffset(11), deletes(hours));
        assertThat(changed(deleted, 12)).isEmpty();
        assertCovers(changed(deleted, 11), hours);
    }

    @Test
    void summariesStaySmallAndCoverEveryLaterDelete() {
        var random = new SplittableRandom(1);
        long[] times = random.longs(300, 0, 1_000_000).toArray();
        var deleted = DeletedTimes.NONE;
        for (int i = 0; i < times.length; i++) {
            deleted = deleted.with(new WalOffset(10 + i), deletes(times[i]));
            deleted = random.nextInt(20) == 0 ? DeletedTimes.of(deleted.summary()) : deleted;
        }
        assertThat(deleted.summary()).hasSize(32);
        var reopened = DeletedTimes.of(deleted.summary());
        for (int i = 0; i < times.length; i++) {
            assertCovers(changed(reopened, 10 + i), Arrays.copyOfRange(times, i, times.length));
        }
        assertThat(changed(reopened, 10 + times.length)).isEmpty();
    }

    private static void assertCovers(List<TimeRange> ranges, long... times) {
        assertThat(LongStream.of(times))
                .allMatch(time ->
                        ranges.stream().anyMatch(each -> each.from() <= time && time <= each.to()));
    }
}
