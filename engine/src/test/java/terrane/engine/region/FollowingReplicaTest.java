package terrane.engine.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.wal.IdempotencyWindow;
import terrane.core.wal.WalRecord;
import terrane.engine.manifest.Lineage;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;

/// A follower adopts the manifest versions of its leader. After that it has the same rows and the
/// same checksum as a replica that was opened with that version.
class FollowingReplicaTest {
    private static final RegionId REGION = new RegionId(4398046511104L);
    private static final Epoch EPOCH = new Epoch(1);
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    1,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false)),
                    MergeMode.APPEND);

    private static Manifest first() {
        return new Manifest(
                new ClusterId(new UUID(1, 2)),
                REGION,
                1,
                new Manifest.Writer(EPOCH, new Incarnation(1, 1), 1),
                new WalPartition("t", 0),
                "topic",
                SCHEMA,
                WalOffset.ZERO,
                EPOCH,
                List.of(),
                new IdempotencyWindow.Image(WalOffset.ZERO, List.of()),
                List.of(),
                List.of());
    }

    /// The manifest that the leader would create after its flush.
    private static Manifest flushed(RegionData leader, RegionData.Flushing flushing) {
        var now = leader.manifest();
        var files = new ArrayList<>(leader.files());
        var snapshot = flushing.memtable().snapshot();
        if (snapshot.rowCount() > 0) {
            files.add(
                    new Manifest.DataFile(
                            RegionPaths.newFile(EPOCH, now.version()),
                            1,
                            snapshot.rowCount(),
                            0,
                            0,
                            snapshot.firstOffset().orElseThrow(),
                            snapshot.lastOffset().orElseThrow(),
                            1,
                            false));
        }
        return now.withContent(
                        flushing.schema(),
                        flushing.upTo(),
                        flushing.fenceEpoch(),
                        files,
                        flushing.keys())
                .next(new Manifest.Writer(EPOCH, new Incarnation(1, 1), now.version() + 1));
    }

    private static WalRecord.Rows rows(long number, int count) {
        long[] times = new long[count];
        java.util.Arrays.fill(times, number);
        var ts =
                new ColumnValues.Longs(
                        1, ColumnType.TIMESTAMP_MILLISECOND, Optional.empty(), times);
        return new WalRecord.Rows(
                new WalRecord.Header(REGION, EPOCH, number),
                1,
                Optional.empty(),
                RowBatchCodec.encode(new RowBatch(1, count, List.of(ts)), SCHEMA));
    }

    private static WalRecord.Rows truncate(long number) {
        return new WalRecord.Rows(
                new WalRecord.Header(REGION, EPOCH, number),
                1,
                Optional.empty(),
                RowBatchCodec.encodeTruncate(SCHEMA));
    }

    private static List<Long> offsets(RegionData replica) {
        return offsets(replica.view());
    }

    private static List<Long> offsets(RegionData.View view) {
        return view.memtables().stream()
                .flatMap(memtable -> memtable.batches(TimeRange.ALL, _ -> true))
                .flatMap(record ->
                        Collections.nCopies(record.times().length, record.offset().value())
                                .stream())
                .toList();
    }

    /// A leader writes and flushes. A follower with a changing lag learns of some of the versions.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void followerEqualsAReplicaOpenedAtTheSameVersion(long seed) throws Exception {
        var random = new Random(seed);
        var log = new ArrayList<WalRecord.Rows>();
        try (var leader = new RegionData(first());
                var follower = new RegionData(first())) {
            for (int step = 0; step < 300; step++) {
                long number = log.size() + 1L;
                var record =
                        random.nextInt(25) == 0
                                ? truncate(number)
                                : rows(number, random.nextInt(300));
                leader.apply(new WalOffset(log.size()), record, Optional.empty());
                log.add(record);
                if (random.nextInt(20) == 0) {
                    leader.beginFlush()
                            .ifPresent(flushing -> leader.endFlush(flushed(leader, flushing)));
                }
                read(follower, log, random.nextInt(3));
                if (random.nextInt(10) == 0) {
                    boolean behind = follower.applied().isBelow(leader.manifest().flushed());
                    assertThat(follower.catchUpWith(leader.manifest())).isEqualTo(!behind);
                }
            }
            read(follower, log, log.size());
            assertThat(follower.catchUpWith(leader.manifest())).isTrue();
            assertSame(follower, log);
            assertThat(follower.unflushed()).isEqualTo(leader.unflushed());
            assertThat(follower.files()).isEqualTo(leader.files());
        }
    }

    private static void read(RegionData follower, List<WalRecord.Rows> log, int atMost) {
        for (int i = 0; i < atMost && follower.applied().value() < log.size(); i++) {
            int next = (int) follower.applied().value();
            follower.apply(new WalOffset(next), log.get(next), Optional.empty());
        }
    }

    private void assertSame(RegionData follower, List<WalRecord.Rows> log) throws IOException {
        try (var fresh = new RegionData(follower.manifest())) {
            read(fresh, log, log.size());
            assertThat(offsets(follower)).isEqualTo(offsets(fresh));
            assertThat(follower.unflushed()).isEqualTo(fresh.unflushed());
            assertThat(follower.rowCount()).isEqualTo(fresh.rowCount());
            assertThat(follower.files()).isEqualTo(fresh.files());
            assertThat(follower.manifestDigest()).isEqualTo(fresh.manifestDigest());
        }
    }

    /// Whatever is flushed or restarted around it.
    @Test
    void truncateRemovesRowsInFilesAndInMemory() throws Exception {
        try (var leader = new RegionData(first())) {
            leader.apply(new WalOffset(0), rows(1, 2), Optional.empty());
            leader.endFlush(flushed(leader, leader.beginFlush().orElseThrow()));
            leader.apply(new WalOffset(1), rows(2, 3), Optional.empty());
            var flushing = leader.beginFlush().orElseThrow();
            leader.apply(new WalOffset(2), rows(3, 4), Optional.empty());
            assertThat(leader.rowCount()).isEqualTo(9);

            leader.apply(new WalOffset(3), truncate(4), Optional.empty());
            leader.apply(new WalOffset(4), rows(5, 1), Optional.empty());
            assertThat(leader.rowCount()).isEqualTo(1);
            assertThat(offsets(leader)).containsExactly(4L);
            leader.endFlush(flushed(leader, flushing));
            assertThat(leader.files()).isEmpty();
            assertThat(leader.rowCount()).isEqualTo(1);

            leader.endFlush(flushed(leader, leader.beginFlush().orElseThrow()));
            assertThat(leader.manifest().files()).hasSize(1);
            try (var restarted = new RegionData(leader.manifest())) {
                assertThat(restarted.rowCount()).isEqualTo(1);
            }
        }
    }

    @Test
    void followerBehindTheVersionIsUnchanged() throws Exception {
        try (var leader = new RegionData(first());
                var follower = new RegionData(first())) {
            for (int i = 0; i < 3; i++) {
                leader.apply(new WalOffset(i), rows(i + 1L, 2), Optional.empty());
            }
            follower.apply(new WalOffset(0), rows(1, 2), Optional.empty());
            var next = flushed(leader, leader.beginFlush().orElseThrow());
            assertThat(follower.catchUpWith(next)).isFalse();
            assertThat(follower.manifest().version()).isEqualTo(1);
            assertThat(offsets(follower)).containsExactly(0L, 0L);
        }
    }

    @Test
    void leaderAdoptsNoVersion() throws Exception {
        try (var leader = new RegionData(first())) {
            leader.apply(new WalOffset(0), rows(1, 2), Optional.empty());
            leader.lead();
            var next = flushed(leader, leader.beginFlush().orElseThrow());
            assertThat(leader.catchUpWith(next)).isFalse();
        }
    }

    private static void apply(long offset, WalRecord record, RegionData... replicas) {
        for (var replica : replicas) {
            replica.apply(new WalOffset(offset), record, Optional.empty());
        }
    }

    @Test
    void exactViewLeavesOutWhatTheLeaderHadNotApplied() {
        try (var leader = new RegionData(first());
                var follower = new RegionData(first())) {
            var empty = leader.position();
            apply(0, rows(5, 1), leader, follower);
            apply(1, rows(6, 1), follower);
            apply(2, rows(2, 1), follower); // a late row, which begins another part

            assertThat(offsets(follower.viewAt(empty, true))).isEmpty();
            assertThat(offsets(follower.viewAt(leader.position(), true))).containsExactly(0L);
            assertThat(offsets(follower.viewAt(leader.position(), false)))
                    .containsExactly(0L, 1L, 2L);
        }
    }

    @Test
    void followerShowsNoPositionBeyondItsLogOrItsManifest() {
        try (var leader = new RegionData(first());
                var follower = new RegionData(first())) {
            apply(0, rows(1, 1), leader);
            assertThatThrownBy(() -> follower.viewAt(leader.position(), false))
                    .hasMessageContaining("lags");

            apply(0, rows(1, 1), follower);
            leader.endFlush(flushed(leader, leader.beginFlush().orElseThrow()));
            assertThatThrownBy(() -> follower.viewAt(leader.position(), false))
                    .hasMessageContaining("lags");

            assertThat(follower.catchUpWith(leader.manifest())).isTrue();
            assertThat(follower.viewAt(leader.position(), true).files()).isEqualTo(leader.files());
        }
    }

    @Test
    void laterTruncateOrSchemaForbidsAnExactViewUntilTheLeaderHasFlushedIt() {
        var altered =
                new WalRecord.Schema(
                        new WalRecord.Header(REGION, EPOCH, 2),
                        new TableSchema(2, SCHEMA.columns(), MergeMode.APPEND));
        for (var later : List.of(truncate(2), altered)) {
            try (var leader = new RegionData(first());
                    var follower = new RegionData(first())) {
                apply(0, rows(1, 1), leader, follower);
                var position = leader.position();
                apply(1, later, leader, follower);

                assertThatThrownBy(() -> follower.viewAt(position, true))
                        .hasMessageContaining("later TRUNCATE or ALTER");
                assertThat(offsets(follower.viewAt(position, false))).isEqualTo(offsets(leader));

                leader.endFlush(flushed(leader, leader.beginFlush().orElseThrow()));
                assertThat(follower.catchUpWith(leader.manifest())).isTrue();
                assertThat(follower.viewAt(position, true).files()).isEqualTo(leader.files());
            }
        }
    }

    @Test
    void followerOfAnEndedRegionShowsNothing() {
        try (var follower = new RegionData(first().with(Lineage.NONE.with(Lineage.Ending.ENDED)))) {
            assertThatThrownBy(() -> follower.viewAt(follower.position(), false))
                    .hasMessageContaining("splits or merges");
        }
    }
}
