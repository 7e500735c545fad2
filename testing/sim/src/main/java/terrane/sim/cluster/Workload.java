package terrane.sim.cluster;

import terrane.core.FormatLevel;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.PartitionRule;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RegionLocator;
import terrane.core.rows.RowBatch;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.engine.storage.StorageMark;
import terrane.frontend.session.ReadPreference;
import terrane.sim.history.CheckResult;
import terrane.sim.history.History;
import terrane.sim.history.HistoryChecker;
import terrane.sim.history.Row;
import terrane.sim.storage.SimObjectStore;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Runs the clients of a simulated cluster, from [#start] to [#stop].
public final class Workload {
    private static final int WRITERS = 4;

    /// Id of the first client that writes to one region only.
    private static final int FIRST_ONE_REGION_WRITER = 20;

    /// Ids of the clients whose writes share records.
    private static final List<Integer> SMALL_WRITERS = List.of(8, 10, 12, 14, 16);

    private static final List<Integer> NUMBERING_WRITERS = List.of(9, 11, 15);

    private static final int FIRST_SHARING_WRITER = 30;
    private static final int SHARING_WRITERS = 2;
    private static final int KEYLESS_WRITER = 18;
    private static final int FOLLOWER_READER = 40;
    private static final int STALE_READER = 41;
    private static final ReadPreference LINEARIZABLE =
            new ReadPreference(ReadPreference.Mode.FOLLOWER, Duration.ZERO);
    private static final ReadPreference STALE =
            new ReadPreference(ReadPreference.Mode.FOLLOWER, Duration.ofSeconds(1));

    /// So many rows of a region share a message with those of others, not a record with other
    /// writes.
    private static final int LARGE_BATCH_ROWS = 17;

    /// For so long these write one series: about two rows each.
    private static final Duration SHARED_SERIES_INTERVAL = Duration.ofMillis(300);

    private static final int READERS = 1;
    private static final int WRITES_PER_READ = 5;

    /// Rounds in which a writer writes its rows of the gauge table, and as many in which it deletes
    /// them. So there is time to flush a delete before the row is written again.
    private static final int ROUNDS_PER_PHASE = 12;

    /// A writer also writes expired rows once in so many rounds.
    private static final int ROUNDS_PER_EXPIRED = 8;

    /// So a table is truncated every six seconds.
    private static final int TRUNCATES_PERCENT = 2;

    private static final int RECREATED_WRITES = 3;
    private static final Duration PAUSE_MAX = Duration.ofMillis(250);

    /// See [#restTables].
    private static final Duration REST = Duration.ofSeconds(25);

    private final SimCluster cluster;
    private final FrontendClient clients;
    private final History history = new History();
    private final long[] serials = new long[WRITERS];
    private boolean hasTables;
    private boolean stopping;
    private int running;
    private boolean readAllDone;
    private boolean checksLastReadsOnly;
    private boolean remaking;
    private boolean hasOneRegionWriters;
    private boolean hasSmallWriters;
    private boolean hasNumberingWriters;
    private boolean restsTables;
    private boolean sharesSeries;
    private boolean readsFollowers;
    private Optional<String> withoutRule = Optional.empty();
    private PartitionRule firstRule = PartitionRule.SINGLE;
    private long tablesRemade;
    private long remadeSeen;

    public Workload(SimCluster cluster) {
        this.cluster = cluster;
        this.clients = new FrontendClient(cluster);
    }

    /// What a client repeats.
    private interface Round {
        void run(SimClient client, int number) throws InterruptedException;
    }

    /// Adds a client that creates and drops a table again and again. Call this before [#start].
    public void remake() {
        remaking = true;
    }

    /// Adds a client for each region that writes only there, so that it never waits for another
    /// region. Call this before [#start].
    public void addOneRegionWriters() {
        hasOneRegionWriters = true;
    }

    /// Adds clients without keys that write at the same moments. Call this before [#start].
    void addSmallWriters() {
        hasSmallWriters = true;
    }

    /// Whether a record of the log has the rows of several of those clients.
    boolean hasSharedRecord() {
        var table =
                cluster.catalog(c -> c.table(TableName.of(TestTables.LOG)))
                        .flatMap(found -> found)
                        .orElseThrow()
                        .table();
        return table.regions().stream()
                .flatMap(region -> cluster.invariantChecker().appliedBatches(region).stream())
                .anyMatch(batch -> batch.rowCount() > 1);
    }

    /// Adds clients that write the same series, and new ones all the time. Call this before
    /// [#start].
    void shareSeries() {
        sharesSeries = true;
    }

    /// Adds clients whose frontends name series by number. Call this before [#start].
    void addNumberingWriters() {
        hasNumberingWriters = true;
    }

    /// Sometimes it pauses, so that its numbers are old.
    private void writeByNumber(SimClient client, int id, int number) throws InterruptedException {
        var rows =
                TestTables.hosts(id).stream()
                        .map(host -> TestTables.row(TestTables.LOG, host, number))
                        .toList();
        client.writeByNumber(TestTables.LOG, rows);
        if (number % id == id - 1) {
            client.pause(Duration.ofSeconds(1));
        }
    }

    /// Writes to one table at a time, so that the regions of the other one are idle for a while.
    /// Call this before [#start].
    public void restTables() {
        restsTables = true;
    }

    private boolean isResting(String table) {
        long turn = cluster.world().nowNanos() / REST.toNanos();
        return restsTables && table.equals(turn % 2 == 0 ? TestTables.LOG : TestTables.GAUGE);
    }

    /// Lets one table begin without a rule, so that it splits by hash. Adds a client without keys
    /// that writes to several regions, and sometimes repeats a request under a key. Call this
    /// before [#start].
    ///
    /// @param isLog which of the tables
    public void prepareRepartitions(boolean isLog) {
        withoutRule = Optional.of(isLog ? TestTables.LOG : TestTables.GAUGE);
    }

    /// As [#prepareRepartitions], for a log with partitions by batch.
    void prepareRepartitionsByBatch() {
        prepareRepartitions(true);
        firstRule = PartitionRule.hashed(PartitionHash.OF_BATCHES, 2);
    }

    private void writeWithoutKey(SimClient client, int number) throws InterruptedException {
        int count = number % 4 == 1 ? LARGE_BATCH_ROWS : 1;
        var rows = new ArrayList<Row>();
        for (var host : TestTables.hosts(KEYLESS_WRITER)) {
            for (int i = 0; i < count; i++) {
                rows.add(
                        TestTables.row(TestTables.LOG, host, (long) number * LARGE_BATCH_ROWS + i));
            }
        }
        if (number % 16 == 15) {
            client.writeTwice(TestTables.LOG, rows, Duration.ofMillis(400));
        } else {
            client.writeWithoutKey(TestTables.LOG, rows);
        }
    }

    /// Adds clients that read from followers. Call this before [#start].
    void readFollowers() {
        readsFollowers = true;
    }

    /// The leader must not show less than the follower has just shown.
    private void readFollowerThenLeader(SimClient client, int number) throws InterruptedException {
        var table = number % 2 == 0 ? TestTables.LOG : TestTables.GAUGE;
        client.read(table, LINEARIZABLE);
        client.read(table);
    }

    /// Checks only the reads at the very end.
    public void checkLastReadsOnly() {
        checksLastReadsOnly = true;
    }

    /// Creates the tables and starts the clients.
    public void start() {
        clients.process()
                .spawn(
                        "ddl",
                        () -> {
                            try {
                                client(0).createTables(withoutRule, firstRule);
                                hasTables = true;
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                            startClients();
                        });
    }

    private void startClients() {
        for (int i = 0; i < WRITERS; i++) {
            int id = i;
            repeat(id, (client, number) -> writeOnce(client, id, number));
        }
        for (int i = WRITERS; i < WRITERS + READERS; i++) {
            repeat(
                    i,
                    (client, number) ->
                            client.read(number % 2 == 0 ? TestTables.LOG : TestTables.GAUGE));
        }
        repeat(WRITERS + READERS + 2, this::truncateSometimes);
        if (remaking) {
            repeat(WRITERS + READERS + 1, this::remake);
        }
        if (hasOneRegionWriters) {
            startOneRegionWriters();
        }
        for (int i = 0; sharesSeries && i < SHARING_WRITERS; i++) {
            repeat(FIRST_SHARING_WRITER + i, this::writeSharedSeries);
        }
        if (withoutRule.isPresent()) {
            repeat(KEYLESS_WRITER, this::writeWithoutKey);
        }
        if (readsFollowers) {
            repeat(FOLLOWER_READER, this::readFollowerThenLeader);
            repeat(
                    STALE_READER,
                    (client, number) ->
                            client.read(
                                    number % 2 == 0 ? TestTables.LOG : TestTables.GAUGE, STALE));
        }
        if (hasNumberingWriters) {
            NUMBERING_WRITERS.forEach(
                    id -> repeat(id, (client, number) -> writeByNumber(client, id, number)));
        }
        if (hasSmallWriters) {
            SMALL_WRITERS.forEach(
                    id -> repeat(id, (client, number) -> writeSmall(client, id, number)));
        }
    }

    private void writeSmall(SimClient client, int id, int number) throws InterruptedException {
        long tick = 4 * PAUSE_MAX.toNanos();
        client.pause(Duration.ofNanos(tick - Math.floorMod(cluster.world().nowNanos(), tick)));
        for (int i = 0; i < 3; i++) {
            var row =
                    TestTables.row(
                            TestTables.LOG, TestTables.hosts(id).getFirst(), 3L * number + i);
            client.writeWithoutKey(TestTables.LOG, List.of(row));
        }
    }

    /// The rows have expired, so that no history needs to know them.
    private void writeSharedSeries(SimClient client, int number) throws InterruptedException {
        var host = "h1-shared-" + cluster.world().nowNanos() / SHARED_SERIES_INTERVAL.toNanos();
        if (!isResting(TestTables.LOG)) {
            client.writeExpired(
                    TestTables.LOG, List.of(TestTables.row(TestTables.LOG, host, number)));
        }
    }

    private void truncateSometimes(SimClient client, int number) throws InterruptedException {
        if (!restsTables && cluster.world().random().percent(TRUNCATES_PERCENT)) {
            client.truncate(number % 2 == 0 ? TestTables.LOG : TestTables.GAUGE);
        }
    }

    private void startOneRegionWriters() {
        int id = FIRST_ONE_REGION_WRITER;
        for (var table : List.of(TestTables.LOG, TestTables.GAUGE)) {
            for (var host : TestTables.hosts(id)) {
                repeat(
                        id++,
                        (client, number) ->
                                client.write(table, List.of(TestTables.row(table, host, number))));
            }
        }
    }

    /// Creates a table, writes, alters it, writes, reads all of it, and drops it. The next table
    /// has the same name and must not have any row of this one.
    private void remake(SimClient client, int number) throws InterruptedException {
        if (!remaking) {
            return;
        }
        var table = TestTables.recreated(number);
        client.retryUntilDone(parts -> parts.changer().create(TestTables.recreated()));
        writeRecreated(client, table, 0);
        client.retryUntilDone(parts -> parts.changer().alter(TestTables.oneMoreColumn()));
        writeRecreated(client, table, RECREATED_WRITES);
        do {
            client.pause(PAUSE_MAX);
        } while (!client.read(table));
        client.retryUntilDone(parts -> parts.changer().drop(TestTables.dropRecreated()));
        tablesRemade++;
    }

    private static void writeRecreated(SimClient client, String table, int from)
            throws InterruptedException {
        for (int i = from; i < from + RECREATED_WRITES; i++) {
            int serial = i;
            var rows =
                    TestTables.hosts(0).stream()
                            .map(h -> TestTables.row(table, h, serial))
                            .toList();
            client.write(table, rows);
        }
    }

    /// Returns whether a table was created and dropped since the last call.
    boolean remade() {
        boolean more = tablesRemade > remadeSeen;
        remadeSeen = tablesRemade;
        return more;
    }

    /// Drops the table that exists, and creates no other.
    public void stopRecreatingTable() {
        remaking = false;
    }

    /// Marks the storage with the current format level, as a metasrv does outside the simulation.
    void markStorage() {
        markStorage(Duration.ZERO);
    }

    void markStorage(Duration delay) {
        var id = cluster.catalog(Catalog::cluster).flatMap(known -> known).orElseThrow();
        var store = new SimObjectStore(cluster.storage(), clients.process());
        clients.process()
                .spawn(
                        "mark",
                        () -> {
                            try {
                                if (delay.isPositive()) {
                                    clients.process().clock().sleep(delay);
                                }
                                cluster.invariantChecker().allowCurrentLevel();
                                while (!tryMark(new StorageMark(id, FormatLevel.CURRENT), store)) {
                                    clients.process().clock().sleep(PAUSE_MAX);
                                }
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
    }

    private static boolean tryMark(StorageMark mark, SimObjectStore store)
            throws InterruptedException {
        try {
            mark.write(store);
            return true;
        } catch (TerraneException.Unavailable e) {
            return false;
        }
    }

    private SimClient client(int id) {
        return new SimClient(id, cluster, clients, history);
    }

    private void repeat(int id, Round round) {
        running++;
        clients.process()
                .spawn(
                        "client-" + id,
                        () -> {
                            try {
                                var client = client(id);
                                for (int number = 0; !stopping; number++) {
                                    round.run(client, number);
                                    var random = cluster.world().random();
                                    client.pause(random.between(Duration.ZERO, PAUSE_MAX));
                                }
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            } finally {
                                running--;
                            }
                        });
    }

    private void writeOnce(SimClient client, int writer, int number) throws InterruptedException {
        var table = number % 2 == 0 ? TestTables.LOG : TestTables.GAUGE;
        if (isResting(table)) {
            return;
        }
        if (table.equals(TestTables.GAUGE) && (number / ROUNDS_PER_PHASE + writer) % 2 == 1) {
            client.delete(table, newRows(table, writer));
        } else {
            client.write(table, newRows(table, writer));
        }
        if (number % ROUNDS_PER_EXPIRED == ROUNDS_PER_EXPIRED - 1 && !isResting(TestTables.LOG)) {
            client.writeExpired(TestTables.LOG, newRows(TestTables.LOG, writer));
        }
        if (number % WRITES_PER_READ == WRITES_PER_READ - 1) {
            client.read(number % 4 < 2 ? TestTables.LOG : TestTables.GAUGE);
        }
    }

    private List<Row> newRows(String table, int writer) {
        long serial = ++serials[writer];
        var rows = new ArrayList<Row>();
        for (var host : TestTables.hosts(writer)) {
            rows.add(TestTables.row(table, host, serial));
        }
        return rows;
    }

    public boolean hasTables() {
        return hasTables;
    }

    public void stop() {
        stopping = true;
    }

    /// Whether every client has ended.
    public boolean hasEnded() {
        return running == 0;
    }

    /// Reads all tables once more; [#hasReadAll] returns true when that is done.
    public void readAll() {
        clients.process()
                .spawn(
                        "last-look",
                        () -> {
                            try {
                                var last = client(WRITERS + READERS);
                                for (var table : TestTables.MERGE_MODES.keySet()) {
                                    while (!last.read(table)) {
                                        last.pause(Duration.ofMillis(50));
                                    }
                                }
                                readAllDone = true;
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
    }

    public boolean hasReadAll() {
        return readAllDone;
    }

    public CheckResult check() {
        var judged =
                checksLastReadsOnly
                        ? history.withReads(history.lastReads(mergeModes().keySet()))
                        : history;
        return HistoryChecker.check(judged, mergeModes());
    }

    private Map<String, MergeMode> mergeModes() {
        var all = new TreeMap<>(TestTables.MERGE_MODES);
        for (long i = 0; i <= tablesRemade; i++) {
            all.put(TestTables.recreated(i), MergeMode.APPEND);
        }
        return all;
    }

    /// Returns the rows that replay of the whole log gives, as text.
    public SortedMap<String, SortedSet<String>> rowsInLog() {
        var rows = new TreeMap<String, SortedSet<String>>();
        for (var name : TestTables.MERGE_MODES.keySet()) {
            var table =
                    cluster.catalog(c -> c.table(TableName.of(name)))
                            .flatMap(found -> found)
                            .orElseThrow()
                            .table();
            rows.put(name, rowsInLog(table));
        }
        return rows;
    }

    private static List<String> deletedKeys(String table, RowBatch batch) {
        var hosts = (ColumnValues.Bytes) batch.column(1).orElseThrow();
        var times = (ColumnValues.Longs) batch.column(2).orElseThrow();
        return IntStream.range(0, batch.rowCount())
                .mapToObj(i -> TestTables.row(table, host(hosts, i), times.values()[i]).key())
                .toList();
    }

    private SortedSet<String> rowsInLog(Table table) {
        var texts = new TreeSet<String>();
        var known = new TreeMap<RegionId, NavigableMap<String, Row>>();
        table.regions()
                .forEach(region ->
                        rowsInLog(table, region, known)
                                .values()
                                .forEach(row -> texts.add(row.toString())));
        return texts;
    }

    /// The rows that the parents of a region have left to it.
    private NavigableMap<String, Row> inheritedRows(
            Table table, RegionId region, Map<RegionId, NavigableMap<String, Row>> known) {
        var rows = new TreeMap<String, Row>();
        cluster.manifests()
                .ancestry(region)
                .ifPresent(ancestry -> {
                    ancestry.parentIds()
                            .forEach(parent -> rows.putAll(rowsInLog(table, parent, known)));
                    if (ancestry.rule().isByBatch()) {
                        rows.values().removeIf(_ -> !region.equals(ancestry.children().getFirst()));
                        return;
                    }
                    var locator = new RegionLocator(ancestry.rule(), table.schema());
                    rows.values()
                            .removeIf(row ->
                                    ancestry.rule()
                                                    .numbers()
                                                    .get(
                                                            locator.locate(
                                                                            TestTables.batch(
                                                                                    List.of(row)))[
                                                                    0])
                                            != region.number());
                });
        return rows;
    }

    private NavigableMap<String, Row> rowsInLog(
            Table table, RegionId region, Map<RegionId, NavigableMap<String, Row>> known) {
        if (known.containsKey(region)) {
            return known.get(region);
        }
        var name = table.name().table();
        var latest = inheritedRows(table, region, known);
        for (var batch : cluster.invariantChecker().appliedBatches(region)) {
            if (batch.rowCount() == 0) {
                latest.clear(); // a TRUNCATE
                continue;
            }
            if (name.equals(TestTables.LOG) && TestTables.isExpired(batch)) {
                continue;
            }
            var hosts = (ColumnValues.Bytes) batch.column(1).orElseThrow();
            if (batch.column(3).isEmpty()) {
                deletedKeys(name, batch).forEach(latest::remove);
                continue;
            }
            var serials = (ColumnValues.Longs) batch.column(3).orElseThrow();
            for (int i = 0; i < batch.rowCount(); i++) {
                var row = TestTables.row(name, host(hosts, i), serials.values()[i]);
                var key = name.equals(TestTables.LOG) ? row.toString() : row.key();
                latest.put(key, row);
            }
        }
        known.put(region, latest);
        return latest;
    }

    private static String host(ColumnValues.Bytes hosts, int row) {
        return new String(hosts.dictionary()[hosts.codes()[row]], StandardCharsets.UTF_8);
    }

    /// Returns the rows of the last read of each table, as text.
    public SortedMap<String, SortedSet<String>> rowsInLastReads() {
        var rows = new TreeMap<String, SortedSet<String>>();
        for (var read : history.lastReads(TestTables.MERGE_MODES.keySet())) {
            var texts = new TreeSet<String>();
            read.rows().forEach(row -> texts.add(row.toString()));
            rows.put(read.scope().table(), texts);
        }
        return rows;
    }
}
