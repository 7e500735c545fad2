package terrane.engine.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.wal.IdempotencyWindow;
import terrane.core.wal.WalRecord;
import terrane.engine.manifest.Manifest;
import terrane.engine.memtable.BatchColumns;
import terrane.engine.memtable.StoredColumn;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/// Replicas resolve the series numbers of a physical table's log.
class NumberedReplayTest {
    private static final RegionId REGION = new RegionId(4398046511104L);
    private static final Epoch EPOCH = new Epoch(1);

    private static final Column TIME =
            new Column(1, "ts", ColumnType.TIMESTAMP_MILLISECOND, Column.Semantic.TIMESTAMP, false);
    private static final Column VALUE =
            new Column(2, "v", ColumnType.FLOAT64, Column.Semantic.FIELD, true);
    private static final TableSchema SCHEMA =
            MetricTables.physicalSchema(TIME, VALUE, MergeMode.LAST_ROW)
                    .withOptions(new TreeMap<>(Map.of(MetricTables.PHYSICAL, "")));

    private final RegionData leader = new RegionData(first());
    private final List<WalRecord.Rows> log = new ArrayList<>();
    private long dictionary = 1;
    private int nextNumber;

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

    /// One sample of each of these series, whose time is the record's offset.
    private PackedBatch scrape(int... series) {
        var builder = new RowBatchBuilder(1);
        for (int each : series) {
            builder.addRow();
            builder.column(TIME.id(), TIME.type()).put((long) log.size());
            builder.column(VALUE.id(), VALUE.type()).put(each == 3 ? Math.PI : each);
            builder.column(MetricTables.DATA_ID_COLUMN, ColumnType.STRING).put("m" + each % 3);
            builder.column(MetricTables.LABELS_COLUMN, ColumnType.STRING)
                    .put("{\"i\":\"" + each / 3 + "\"}");
        }
        return PackedBatch.read(RowBatchCodec.encode(builder.build(), SCHEMA));
    }

    /// Appends and applies a record, as the leader does.
    private NumberedBatch write(int... series) {
        var batch = scrape(series);
        var numbered =
                NumberedBatch.of(
                        batch,
                        dictionary,
                        nextNumber,
                        leader.findNumbers(EPOCH, dictionary, batch));
        nextNumber += numbered.definedCount();
        append(numbered.encode());
        return numbered;
    }

    private void append(byte[] batch) {
        var record =
                new WalRecord.Rows(
                        new WalRecord.Header(REGION, EPOCH, log.size() + 2L),
                        1,
                        Optional.empty(),
                        batch);
        leader.apply(new WalOffset(log.size()), record, Optional.empty());
        log.add(record);
    }

    private void flush() {
        dictionary++;
        nextNumber = 0;
        leader.beginFlush()
                .ifPresent(rows ->
                        leader.endFlush(
                                leader.manifest()
                                        .withContent(
                                                SCHEMA, rows.upTo(), EPOCH, List.of(), rows.keys())
                                        .next(leader.manifest().writer())));
    }

    private void replay(RegionData replica) {
        for (int at = (int) replica.applied().value(); at < log.size(); at++) {
            if (!replica.manifest().skipped().contains(new WalOffset(at))) {
                replica.apply(new WalOffset(at), log.get(at), Optional.empty());
            }
        }
    }

    /// Each sample as `series@time`, the series by its tags. Checks that the value is that of the
    /// series.
    private static List<String> samples(RegionData replica) {
        var samples = new ArrayList<String>();
        for (var record :
                replica.view().memtables().stream()
                        .flatMap(rows -> rows.batches(TimeRange.ALL, _ -> true))
                        .toList()) {
            var values = (ColumnValues.Doubles) record.column(StoredColumn.of(VALUE)).orElseThrow();
            for (int row = 0; row < record.rowCount(); row++) {
                int series =
                        digits(record, MetricTables.DATA_ID_COLUMN, row)
                                + 3 * digits(record, MetricTables.LABELS_COLUMN, row);
                assertThat(values.values()[row]).isEqualTo(series == 3 ? Math.PI : series);
                samples.add(series + "@" + record.times()[row]);
            }
        }
        return samples;
    }

    private static int digits(BatchColumns record, int tag, int row) {
        var texts =
                (ColumnValues.Bytes)
                        record.column(StoredColumn.of(SCHEMA.column(tag).orElseThrow()))
                                .orElseThrow();
        return Integer.parseInt(
                new String(texts.dictionary()[texts.codes()[row]], StandardCharsets.UTF_8)
                        .replaceAll("[^0-9]", ""));
    }

    @Test
    void seriesIsDefinedOnceBetweenTwoFlushes() {
        assertThat(write(0, 1, 2).definedCount()).isEqualTo(3);
        assertThat(write(2, 3, 0).definedCount()).isOne();
        append(scrape(4).bytes());
        assertThat(write(4, 3).definedCount()).as("a record with tags defines nothing").isOne();
        assertThat(samples(leader))
                .containsExactly("0@0", "1@0", "2@0", "2@1", "3@1", "0@1", "4@2", "4@3", "3@3");
        flush();
        assertThat(write(0, 1).definedCount()).isEqualTo(2);
    }

    @Test
    void followerAndNewReplicaEqualTheLeaderWhileSeriesComeAndGo() {
        var random = new Random(1);
        var follower = new RegionData(first());
        for (int step = 0; step < 400; step++) {
            int from = step / 4 + random.nextInt(5);
            write(IntStream.range(from, from + 1 + random.nextInt(12)).toArray());
            if (random.nextInt(40) == 0) {
                flush();
            }
            if (random.nextInt(5) == 0) {
                replay(follower);
                assertThat(follower.catchUpWith(leader.manifest())).isTrue();
                var opened = new RegionData(leader.manifest());
                replay(opened);
                assertThat(samples(follower)).isEqualTo(samples(leader)).isEqualTo(samples(opened));
                assertThat(follower.unflushed()).isEqualTo(leader.unflushed());
            }
        }
        assertThat(follower.view().memtables().getFirst().series().count())
                .as("ended series are forgotten")
                .isLessThan(80);
    }

    @Test
    void numberWithoutADefinitionStopsTheReplica() {
        write(0, 1);
        write(1);
        assertThatThrownBy(() ->
                        new RegionData(first())
                                .apply(new WalOffset(1), log.get(1), Optional.empty()))
                .isInstanceOf(TerraneException.Corrupt.class)
                .hasMessageContaining("no earlier record defines");
        assertThatThrownBy(() -> leader.apply(new WalOffset(2), log.getFirst(), Optional.empty()))
                .isInstanceOf(TerraneException.Corrupt.class)
                .hasMessageContaining("again");
    }

    @Test
    void skippedRecordLosesOnlyTheSeriesThatItDefined() {
        write(0);
        write(0, 1, 3);
        write(3, 0, 2);
        write(1);
        write(2);
        dictionary++;
        nextNumber = 0;
        write(1);
        var replica = new RegionData(first().withSkipped(new WalOffset(1)));
        replay(replica);
        assertThat(samples(replica)).containsExactly("0@0", "0@2", "2@2", "2@4", "1@5");
        assertThat(replica.droppedRows()).isEqualTo(2);
    }

    @Test
    void samplesOfKnownSeriesTakeAFewBytesWithOrWithoutNumbers() {
        int[] series = IntStream.range(0, 2_000).toArray();
        write(series);
        long before = leader.memoryBytes();
        assertThat(leader.metricSeriesBytes()).isBetween(before * 9 / 10, before - 1);
        write(series);
        assertThat(leader.flushWeightBytes()).isLessThan(leader.memoryBytes() / 2);
        append(scrape(series).bytes());
        assertThat(leader.memoryBytes() - before).isLessThan(2 * 4L * series.length);
    }

    @Test
    void manySeriesMakeNoFlushDueBeforeEachHasSeveralSamples() {
        int[] series = IntStream.range(0, 2_000).toArray();
        IntStream.range(0, 7).forEach(_ -> write(series));
        long withSeven = leader.flushWeightBytes();
        assertThat(withSeven).isLessThan(leader.memoryBytes() / 12);
        write(series);
        assertThat(leader.flushWeightBytes()).isGreaterThan(2 * withSeven);
    }

    @Test
    void recordsWithTagsCountTowardsAFlushAsTheyAreInTheLog() {
        for (int i = 0; i < 10; i++) {
            append(scrape(IntStream.range(0, 2_000).toArray()).bytes());
        }
        assertThat(leader.flushWeightBytes())
                .isGreaterThan(log.stream().mapToLong(record -> record.batch().length).sum());
    }
}
