package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.datanode.maintenance.FlushFixture.EPOCH;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.datanode.region.TwoNodes;
import terrane.engine.manifest.Manifest;
import terrane.wire.message.RegionRequest;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/// Thins a region in the background. Times are minutes since 1970, and values equal them.
class RegionThinningTest {
    private static final long MINUTE = 60_000;
    private static final long DAY = 1_440;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final TableSchema PHYSICAL =
            MetricTables.physicalSchema(
                    TwoNodes.SCHEMA.timeIndex(),
                    new Column(2, "v", ColumnType.FLOAT64, Column.Semantic.FIELD, true),
                    MergeMode.LAST_ROW);

    @TempDir private Path folder;
    private FlushFixture node;

    @BeforeEach
    void open() throws Exception {
        node = new FlushFixture(folder, 16 << 20);
        setOptions(Map.of());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static TableSchema schema(int version, Map<String, String> options) {
        var all = new TreeMap<>(options);
        all.put(MetricTables.PHYSICAL, "");
        return new TableSchema(version, PHYSICAL.columns(), MergeMode.LAST_ROW).withOptions(all);
    }

    private void setOptions(Map<String, String> options) throws InterruptedException {
        int version = node.leader.replica.data().schema().version() + 1;
        node.leader.replica.alter(EPOCH, schema(version, options), TIMEOUT);
    }

    private void write(String metric, long first, long last) throws InterruptedException {
        send(metric, LongStream.rangeClosed(first, last), false);
    }

    private void send(String metric, LongStream minutes, boolean isDelete)
            throws InterruptedException {
        var schema = node.leader.replica.data().schema();
        var rows = new RowBatchBuilder(schema.version());
        minutes.forEach(minute -> {
            rows.addRow();
            rows.column(1, ColumnType.TIMESTAMP_MILLISECOND).put(minute * MINUTE);
            if (!isDelete) {
                rows.column(2, ColumnType.FLOAT64).put((double) minute);
            }
            rows.column(3, ColumnType.STRING).put("00000000:" + metric);
            rows.column(4, ColumnType.STRING).put("{}");
        });
        var request =
                new RegionRequest.Write(
                        TwoNodes.REGION,
                        EPOCH,
                        node.leader.node.incarnation(),
                        Optional.empty(),
                        Optional.empty(),
                        schema.version(),
                        isDelete
                                ? RowBatchCodec.encodeDelete(rows.build(), schema)
                                : RowBatchCodec.encode(rows.build(), schema));
        var _ = node.leader.replica.writer().write(request, TIMEOUT);
    }

    private long count(long first, long last) throws InterruptedException {
        var times = new TimeRange(first * MINUTE, last * MINUTE);
        var rows = new ScanRequest(List.of(1), times, List.of(), ScanRequest.NO_LIMIT);
        var count = new AtomicLong();
        node.requests.read(
                new RegionRequest.SelectRows(
                        TwoNodes.REGION,
                        EPOCH,
                        node.leader.node.incarnation(),
                        new RowRequest(rows, new RowRequest.Selection.All())),
                reply -> count.addAndGet(((RegionRequest.ScanChunk) reply).rowCount()));
        return count.get();
    }

    private Manifest manifest() {
        return node.leader.replica.data().manifest();
    }

    @Test
    void idleRegionIsThinnedOnceIntoDays() throws Exception {
        write("up", 1, 3 * DAY - 1);
        node.flush();
        node.compactor.compactDue();
        setOptions(Map.of("downsample", "1h after 1d"));
        node.compactor.compactDue();
        assertThat(manifest().files())
                .hasSize(3)
                .allMatch(file -> file.thinning().intervalSeconds() == 3_600);
        assertThat(count(61, 600)).isEqualTo(2 * 9);
        assertThat(node.spill).isEmptyDirectory();

        long version = manifest().version();
        setOptions(Map.of("downsample", "60m after 2d"));
        node.compactor.compactDue();
        assertThat(manifest().version()).isEqualTo(version);
    }

    @Test
    void filesWithTooManySeriesAreThinnedInShorterTimes() throws Exception {
        for (var metric : List.of("a", "b")) {
            write(metric, 1, 100);
            node.flush();
        }
        var refuses = new AtomicBoolean(true);
        node.duringMerge =
                () -> {
                    if (refuses.getAndSet(false)) {
                        throw TerraneException.rejected(ErrorCode.TOO_LARGE, "too many series");
                    }
                };
        setOptions(Map.of("retention", "a for 1d"));

        node.compactor.compactDue();

        assertThat(refuses).isFalse();
        assertThat(count(1, 100)).isEqualTo(100);
        assertThat(manifest().files()).allMatch(file -> file.thinning().rules() != 0);
    }

    /// Of the metrics `m0` to `m19`, each third is left deleted. No merge takes the files.
    private void writeOneSecond() throws InterruptedException {
        for (int[] round : new int[][] {{1, 0}, {2, 1}, {1, 0}, {3, 1}}) {
            for (int metric = 0; metric < 20; metric += round[0]) {
                send("m" + metric, LongStream.of(1), round[1] == 1);
            }
            send("own" + manifest().files().size(), LongStream.of(1), false);
            node.flush();
        }
        node.mergedFilesMax = 1;
    }

    @Test
    void filesOfOneSecondThatNoMergeTakesLoseExpiredAndDeletedRows() throws Exception {
        writeOneSecond();
        setOptions(Map.of("retention", "m1 for 1d"));

        node.compactor.compactDue();

        assertThat(count(1, 1)).isEqualTo(20 - 7 - 1 + 4);
        assertThat(manifest().files())
                .hasSize(4)
                .noneMatch(Manifest.DataFile::hasState)
                .allMatch(file -> file.thinning().rules() != 0);
        assertThat(manifest().files().stream().mapToLong(Manifest.DataFile::rowCount).sum())
                .as("with the older versions of m5, m7, m11, m13, m17 and m19")
                .isEqualTo(16 + 6);
    }

    @Test
    void fileThatLosesNothingStaysAsItIs() throws Exception {
        write("up", 1, 100);
        node.flush();
        var names = node.named();
        setOptions(Map.of("retention", "other for 1d"));
        node.compactor.compactDue();
        assertThat(node.files()).isEqualTo(names);
        assertThat(manifest().files().getFirst().thinning().rules()).isNotZero();

        setOptions(Map.of("retention", "up for 1d"));
        node.compactor.compactDue();
        assertThat(node.named()).isEmpty();
    }

    @Test
    void noOlderVersionAndNoDeletedRowComesBack() throws Exception {
        for (int version = 0; version < 70; version++) {
            write("up", 1, 60);
            node.flush();
        }
        // One wide file deletes a row of each window.
        send("up", LongStream.range(0, 40).map(window -> 120 * window + 60), true);
        write("other", 1, 1);
        setOptions(Map.of("downsample", "1h after 1d"));
        node.compactor.compactDue();
        assertThat(manifest().files()).as("while a delete is in memory").hasSize(70);
        node.flush();
        node.compactor.compactDue();
        assertThat(manifest().files()).hasSize(1).noneMatch(Manifest.DataFile::hasState);
        assertThat(count(3, 58)).isZero();
        assertThat(count(59, 59)).as("the last that is not deleted").isEqualTo(1);
        assertThat(count(60, 60)).isZero();
    }

    @Test
    void optionThatIsTakenBackInTimeRemovesNothing() throws Exception {
        write("up", 1, 100);
        node.flush();
        setOptions(Map.of("retention", "up for 1d"));
        node.duringMerge = () -> setOptions(Map.of());
        node.compactor.compactDue();
        assertThat(count(1, 100)).isEqualTo(100);
    }

    @Test
    void ruleAppliesOnlyWhenTheWholeWindowIsOldEnough() {
        var schema = schema(1, Map.of("downsample", "5m after 1h", "retention", "up for 3h"));
        long fourHours = Duration.ofHours(4).toMillis();
        var early = new RegionThinning(schema, Instant.parse("1970-01-01T04:59:59Z"), 1_000);
        var late = new RegionThinning(schema, Instant.parse("1970-01-01T05:00:00Z"), 1_000);
        assertThat(early.rulesAt(fourHours - 1)).isZero();
        assertThat(late.rulesAt(fourHours - 1)).isNotZero().isEqualTo(early.rulesAt(0));
        assertThat(late.rulesAt(fourHours)).isZero();
        assertThat(late.rulesAt(0)).isNotEqualTo(early.rulesAt(0));
    }
}
