package terrane.engine.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.engine.fetch.ColdTable.ALL;
import static terrane.engine.fetch.ColdTable.DEVICE;
import static terrane.engine.fetch.ColdTable.ID;
import static terrane.engine.fetch.ColdTable.LINE;
import static terrane.engine.fetch.ColdTable.MODEL;
import static terrane.engine.fetch.ColdTable.NOISE;
import static terrane.engine.fetch.ColdTable.TIME;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Literal;
import terrane.engine.manifest.Manifest;
import terrane.engine.parquet.RangeReader;
import terrane.engine.region.SourceFile;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What scans of each kind fetch with an empty cache.
class ColdScanTest {
    private static final long CACHE_BYTES = 1 << 30;

    @TempDir static Path folder;

    private static ColdTable devices;
    private static ColdTable logs;

    @BeforeAll
    static void write() throws Exception {
        devices = new ColdTable(folder).write(300_000, 1, 0);
        logs = new ColdTable(folder).write(5, 60_000, 0);
    }

    @AfterAll
    static void close() {
        devices.close();
        logs.close();
    }

    private static ScanRequest rows(List<Integer> columns, Predicate... conditions) {
        return new ScanRequest(columns, TimeRange.ALL, List.of(conditions), ScanRequest.NO_LIMIT);
    }

    private static ScanRequest first(int count) {
        return new ScanRequest(ALL, TimeRange.ALL, List.of(), count);
    }

    private static Predicate in(int column, Stream<String> texts) {
        return new Predicate.In(column, texts.<Literal>map(Literal.Text::new).toList());
    }

    private static Predicate compare(int column, Operator operator, long value) {
        return new Predicate.Compare(column, operator, new Literal.Whole(value));
    }

    private static ColdTable.Cost cost(ColdTable table, ScanRequest rows, Selection selection)
            throws Exception {
        var cost = table.cost(new RowRequest(rows, selection), CACHE_BYTES);
        assertThat(cost.rows()).isPositive();
        assertThat(cost.repeatedRequests()).isZero();
        return cost;
    }

    /// @return the percentage that was fetched, all before the scan began
    private static double planned(ColdTable table, ScanRequest rows) throws Exception {
        var cost = cost(table, rows, new Selection.All());
        assertThat(cost.lateRequests()).isZero();
        return cost.percent();
    }

    @Test
    void flatScanFetchesOnlyTheTagsThatItNames() throws Exception {
        assertThat(planned(devices, rows(List.of(ID), in(MODEL, Stream.of("m7"))))).isLessThan(5);
    }

    @Test
    void firstRowsOfManySeriesNeedOnlyTheFirstPages() throws Exception {
        assertThat(planned(devices, first(10))).isLessThan(10);
    }

    @Test
    void searchOfALargeIndexFetchesTheBlocksOfEachStageTogether() throws Exception {
        var some = IntStream.range(0, 200).mapToObj(i -> ColdTable.device(100 * i));

        var cost = cost(devices, rows(List.of(DEVICE, ID), in(DEVICE, some)), new Selection.All());

        assertThat(cost.requests()).isLessThan(10);
        assertThat(cost.percent()).isLessThan(5);
    }

    @Test
    void prefixOfATagIsLookedUpInTheIndex() throws Exception {
        var like = new RowExpr.TextTest(DEVICE, RowExpr.TextRelation.LIKE, List.of("11234%"));

        var cost =
                devices.cost(
                        new PieceRequest(
                                rows(List.of(DEVICE, ID)),
                                List.of(like),
                                new PieceRequest.Shape.Filtered()),
                        CACHE_BYTES);

        assertThat(cost.rows()).isEqualTo(100);
        assertThat(cost.percent()).isLessThan(3);
    }

    @Test
    void filtersOfWordsSparePages() throws Exception {
        assertThat(planned(logs, rows(ALL, new Predicate.HasTerm(LINE, List.of("w123456")))))
                .isLessThan(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void samplesOfFiltersDoNotFetchTheFile(boolean hasShortSeries) throws Exception {
        var rows = rows(ALL, new Predicate.HasTerm(LINE, List.of("w123456")));
        var piece = new PieceRequest(rows, List.of(), new PieceRequest.Shape.Filtered());

        var cost = (hasShortSeries ? devices : logs).cost(piece, CACHE_BYTES);

        assertThat(cost.percent()).isLessThan(50);
    }

    @Test
    void statisticsSpareRowGroups() throws Exception {
        assertThat(planned(logs, rows(List.of(NOISE), compare(ID, Operator.GT, 299_000))))
                .isLessThan(5);
    }

    @Test
    void otherColumnsComeOnlyWhereRowsMatch() throws Exception {
        var cost = cost(logs, rows(ALL, compare(NOISE, Operator.EQ, 0)), new Selection.All());

        assertThat(cost.percent()).isLessThan(25);
    }

    @Test
    void otherColumnsComeTogetherIfManyPagesMatch() throws Exception {
        var cost =
                cost(
                        logs,
                        rows(ALL, compare(NOISE, Operator.GT, Long.MAX_VALUE / 100 * 99)),
                        new Selection.All());

        assertThat(cost.lateRequests()).isLessThan(16);
        assertThat(cost.percent()).isLessThan(102);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstRowsByAFieldNeedOtherColumnsOnlyWhereTheyLie(boolean isFlat) throws Exception {
        var key = new PieceRequest.SortKey(new RowExpr.Stored(NOISE), true, false);
        var piece =
                new PieceRequest(rows(ALL), List.of(), new PieceRequest.Shape.Top(List.of(key), 1));
        var table = isFlat ? devices : logs;

        var cost = table.costOfFirst(piece, CACHE_BYTES);

        assertThat(cost.percent()).isLessThan(30);
    }

    @Test
    void newestRowsNeedOnlyTheEndsOfSeries() throws Exception {
        assertThat(cost(logs, first(10), new Selection.ByTime(true)).percent()).isLessThan(25);
    }

    @Test
    void lastRowsNeedNoFieldsOfOlderFiles() throws Exception {
        try (var table = new ColdTable(folder)) {
            for (int i = 0; i < 4; i++) {
                table.write(200, 150, 1_000L * i);
            }

            assertThat(cost(table, rows(ALL), new Selection.Last(List.of(DEVICE))).percent())
                    .isLessThan(35);
        }
    }

    @Test
    void cachedFilesLeaveRoomForThePagesOfOthers() throws Exception {
        try (var table = new ColdTable(folder)) {
            for (int i = 0; i < 6; i++) {
                table.write(100, 150, 1_000L * i);
            }
            var some =
                    new RowRequest(
                            rows(ALL, compare(NOISE, Operator.GT, Long.MAX_VALUE / 100 * 99)),
                            new Selection.All());

            assertThat(table.heldPart(some, 4)).isBetween(0.2, 0.5);
            assertThat(table.heldPart(some, 6)).isEqualTo(1);
        }
    }

    @Test
    void copyThatIsDeletedUnderAScanIsNotCalledDamaged() {
        var scan = logs.scan(new RowRequest(rows(ALL), new Selection.All()));

        assertThatThrownBy(() -> logs.result(scan, List.of(absent("deleted"))))
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessageContaining("repeat the query");
    }

    private static SourceFile absent(String name) {
        return new SourceFile(
                folder.resolve(name),
                new Manifest.DataFile(
                        name, 1 << 20, 1 << 20, 0, 9, WalOffset.ZERO, WalOffset.ZERO, 1, false));
    }

    /// A file in a store whose requests wait, and then fail.
    private record StalledFile(Semaphore waiting, Semaphore failures) implements RangeReader {
        @Override
        public String name() {
            return "stalled";
        }

        @Override
        public long sizeBytes() {
            return 1 << 20;
        }

        @Override
        public void read(long position, byte[] target, int length) {
            waiting.release();
            failures.acquireUninterruptibly();
            throw TerraneException.unavailable(ErrorCode.STORAGE_UNAVAILABLE, "the store is away");
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scansOfLocalFilesGoOnWhileOthersWaitForTheStore(boolean isPiece) throws Exception {
        var rows = rows(ALL, compare(NOISE, Operator.EQ, 0));
        var scan =
                isPiece
                        ? logs.scan(
                                new PieceRequest(
                                        rows, List.of(), new PieceRequest.Shape.Filtered()))
                        : logs.scan(new RowRequest(rows, new Selection.All()));
        var store = new StalledFile(new Semaphore(0), new Semaphore(0));
        var file = absent("stalled");
        int count = Math.min(32, Runtime.getRuntime().availableProcessors());
        RangeReader.Served.add(file.path(), store);
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            var cold =
                    Stream.generate(() -> clients.submit(() -> logs.result(scan, List.of(file))))
                            .limit(count)
                            .toList();
            try {
                assertThat(store.waiting().tryAcquire(count, 60, TimeUnit.SECONDS)).isTrue();

                var warm = clients.submit(() -> logs.result(scan, logs.localFiles()));

                assertThat(warm.get(60, TimeUnit.SECONDS)).hasSize(1);
            } finally {
                store.failures().release(count);
            }
            for (var each : cold) {
                assertThatThrownBy(each::get)
                        .hasCauseInstanceOf(TerraneException.Unavailable.class);
            }
        } finally {
            RangeReader.Served.remove(file.path());
        }
    }

    @ParameterizedTest
    @CsvSource({"40000, 2", "8, 10000"})
    void overlappingFilesGiveTheSameRowsWithAnyCache(int series, int ticks) throws Exception {
        var random = new Random(series);
        try (var table =
                new ColdTable(folder).write(series, ticks, 0).write(series / 4, ticks, ticks / 2)) {
            int found = 0;
            for (int i = 0; i < (Boolean.getBoolean("terrane.soak") ? 500 : 15); i++) {
                var conditions =
                        List.of(
                                in(DEVICE, random.ints(2, 0, series).mapToObj(ColdTable::device)),
                                in(MODEL, Stream.of("m" + random.nextInt(8))),
                                compare(ID, Operator.LT, random.nextInt(2_000)),
                                compare(NOISE, Operator.GT, Long.MAX_VALUE / 100 * 99),
                                new Predicate.HasTerm(LINE, List.of("w" + random.nextInt(40_000))));
                var rows =
                        new ScanRequest(
                                ALL.stream()
                                        .filter(id -> id == TIME || random.nextBoolean())
                                        .toList(),
                                new TimeRange(random.nextInt(ticks), Long.MAX_VALUE),
                                List.of(conditions.get(i % conditions.size())),
                                ScanRequest.NO_LIMIT);
                long cacheBytes = List.of(0L, 5L << 20, CACHE_BYTES).get(i % 3);
                var cost =
                        random.nextBoolean()
                                ? table.cost(new RowRequest(rows, new Selection.All()), cacheBytes)
                                : table.cost(
                                        new PieceRequest(
                                                rows, List.of(), new PieceRequest.Shape.Filtered()),
                                        cacheBytes);
                assertThat(cost.percent()).isLessThan(200);
                found += cost.rows();
            }
            assertThat(found).isPositive();
        }
    }
}
