package terrane.metasrv.frontend;

import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.KeptTable;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.ObjectKey;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.RegionOrigin;
import terrane.core.catalog.RegionRecord;
import terrane.core.catalog.Snapshot;
import terrane.core.catalog.TableRecord;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.FrontendRequest.TableDescription;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Creates, alters and drops tables. Procedures do what takes long; this class submits them and
/// waits for their end.
final class DdlManager {
    /// Less than the 30 s for which frontends wait for a reply, so that the error can say what is
    /// missing.
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(25);

    private static final Duration RETRY_DELAY = Duration.ofMillis(20);
    private static final Duration LOST_LOG_INTERVAL = Duration.ofSeconds(1);

    /// Keeps the changes of two frontends from both finding the catalog's last room.
    private final ReentrantLock changingLogical = new ReentrantLock();

    private final CatalogStore store;
    private final LostLogCheck lostLogs;
    private final PeerAllocator peerAllocator;
    private final CatalogWaiters waiters;
    private final SnapshotService snapshots;
    private final Duration dropKeep;
    private final long logicalBytesMax;
    private final Clock clock;
    private final Randomness randomness;

    /// @param dropKeep how long a dropped table can come back; zero deletes it at once
    /// @param logicalBytesMax of memory for logical tables
    DdlManager(
            CatalogStore store,
            Mailbox mailbox,
            SnapshotService snapshots,
            LostLogCheck lostLogs,
            Duration dropKeep,
            long logicalBytesMax,
            Clock clock,
            Randomness randomness) {
        this.store = store;
        this.lostLogs = lostLogs;
        this.snapshots = snapshots;
        this.waiters = new CatalogWaiters(store, clock);
        this.dropKeep = dropKeep;
        this.logicalBytesMax = logicalBytesMax;
        this.peerAllocator = new PeerAllocator(store, mailbox, randomness);
        this.clock = clock;
        this.randomness = randomness;
    }

    /// Blocks until every region has a leader.
    ///
    /// @throws TerraneException.Uncertain if the table exists, but not all of its regions got a
    ///   leader in time
    TableDescription create(FrontendRequest.CreateTable request) throws InterruptedException {
        SchemaRules.check(request);
        checkSchema(request.name());
        long deadline = clock.nanosAfter(WAIT_TIMEOUT);
        while (true) {
            var known = store.read(catalog -> catalog.table(request.name()));
            if (known.isPresent()) {
                if (!request.ifNotExists()) {
                    throw exists(request.name());
                }
                return awaitLeaders(known.get().table(), deadline);
            }
            var created = tryCreate(request);
            if (created.isPresent()) {
                var table = store.read(catalog -> catalog.table(created.get()));
                return awaitLeaders(
                        table.map(TableRecord::table).orElseThrow(() -> dropped(request.name())),
                        deadline);
            }
            pauseBeforeRetry(
                    deadline,
                    "the table could not be created in time; try again: " + request.name());
        }
    }

    /// Commits the tables together, so that their datanodes get all claims at once. Blocks until
    /// those that exist then have leaders.
    ///
    /// @throws TerraneException.Uncertain if not all of them got leaders in time
    Reply.Ack createAll(List<FrontendRequest.CreateTable> requests) throws InterruptedException {
        long deadline = clock.nanosAfter(WAIT_TIMEOUT);
        var missing =
                store.read(catalog ->
                        requests.stream()
                                .filter(each -> catalog.table(each.name()).isEmpty())
                                .toList());
        peerAllocator.commitAll(
                missing.stream().filter(DdlManager::isValid).toList(), this::creation);
        var ids =
                store.read(catalog ->
                        requests.stream()
                                .flatMap(each -> catalog.table(each.name()).stream())
                                .map(record -> record.table().id())
                                .toList());
        // The last one mostly leads last, so this thread waits about once.
        for (var id : ids.reversed()) {
            if (!awaitRegions(id, catalog -> haveLeaders(catalog, id), deadline)) {
                throw TerraneException.uncertain(
                        ErrorCode.TIMED_OUT,
                        "the tables were made, but not all of their regions lead yet");
            }
        }
        return new Reply.Ack();
    }

    private static boolean isValid(FrontendRequest.CreateTable request) {
        try {
            SchemaRules.check(request);
            checkSchema(request.name());
            return true;
        } catch (TerraneException.Rejected e) {
            return false;
        }
    }

    private Change creation(
            FrontendRequest.CreateTable request, List<Change.Placement> placements) {
        return new Change.CreateTable(
                request.name(),
                request.schema(),
                request.partitions(),
                request.options(),
                placements,
                clock.now());
    }

    private Optional<TableId> tryCreate(FrontendRequest.CreateTable request)
            throws InterruptedException {
        return switch (peerAllocator.commit(
                request.partitions().regionCount(), placements -> creation(request, placements))) {
            case ChangeResult.Created created -> Optional.of(created.table());
            case ChangeResult.Done _, ChangeResult.Repeated _, ChangeResult.Stale _ ->
                    Optional.empty();
            // Another request has just created it: the next attempt finds it.
            case ChangeResult.Refused(var code, _) when code == ErrorCode.TABLE_EXISTS ->
                    Optional.empty();
            case ChangeResult.Refused(var code, _) when code == ErrorCode.WAL_UNFIT ->
                    throw TerraneException.unavailable(
                            ErrorCode.WAL_UNAVAILABLE,
                            "the metasrv has not created the Kafka topics of the log yet; try"
                                    + " again");
            case ChangeResult.Refused(var code, var text) ->
                    throw new TerraneException.Rejected(code, text, null);
        };
    }

    /// Blocks until every region has a copy of the other table's files, and a leader.
    ///
    /// @throws TerraneException.Uncertain if that takes too long; it continues
    TableDescription clone(FrontendRequest.CloneTable request) throws InterruptedException {
        SchemaRules.checkName("table", request.name().table());
        checkSchema(request.name());
        long deadline = clock.nanosAfter(WAIT_TIMEOUT);
        var known = store.read(catalog -> catalog.table(request.name()));
        if (known.isPresent()) {
            if (!request.ifNotExists()) {
                throw exists(request.name());
            }
            return awaitLeaders(known.get().table(), deadline);
        }
        var snapshot =
                request.snapshot().isPresent()
                        ? named(request.snapshot().get(), request.source())
                        : snapshots.take(
                                new FrontendRequest.CreateSnapshot(
                                        request.id(),
                                        "clone-" + request.id(),
                                        request.source(),
                                        true),
                                deadline);
        try {
            return awaitLeaders(
                    create(request.name(), snapshot.table(), origins(snapshot), deadline),
                    deadline);
        } catch (TerraneException.Rejected | TerraneException.Unavailable e) {
            if (snapshot.isTemporary()) {
                snapshots.drop(snapshot);
            }
            throw e;
        }
    }

    private Snapshot named(String name, TableName source) {
        var snapshot =
                store.read(catalog -> catalog.snapshot(name))
                        .filter(each -> each.isTaken() && !each.isTemporary())
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.SNAPSHOT_NOT_FOUND,
                                        "no such snapshot, or not taken yet; SHOW SNAPSHOTS lists"
                                                + " them: %s",
                                        name));
        var table = snapshot.table();
        var current = store.read(catalog -> catalog.table(table.id()));
        boolean isOfSource =
                table.name().equals(source)
                        || current.filter(now -> now.table().name().equals(source)).isPresent();
        if (!isOfSource) {
            throw TerraneException.rejected(
                    ErrorCode.SNAPSHOT_NOT_FOUND,
                    "the snapshot '%s' is of table %s, not of %s",
                    name,
                    table.name(),
                    source);
        }
        return snapshot;
    }

    /// Blocks until every region has its files from the backup, and a leader.
    ///
    /// @throws TerraneException.Uncertain if that takes too long; it continues
    TableDescription restore(FrontendRequest.RestoreTable request) throws InterruptedException {
        SchemaRules.checkName("table", request.name().table());
        checkSchema(request.name());
        long deadline = clock.nanosAfter(WAIT_TIMEOUT);
        var known = store.read(catalog -> catalog.table(request.name()));
        if (known.isPresent()) {
            if (!request.ifNotExists()) {
                throw exists(request.name());
            }
            return awaitLeaders(known.get().table(), deadline);
        }
        var origins =
                request.table().partitions().numbers().stream()
                        .map(number ->
                                new RegionOrigin(
                                        request.folder() + number + "/",
                                        1,
                                        Optional.empty(),
                                        Optional.empty()))
                        .toList();
        return awaitLeaders(create(request.name(), request.table(), origins, deadline), deadline);
    }

    private Table create(TableName name, Table table, List<RegionOrigin> origins, long deadline)
            throws InterruptedException {
        while (true) {
            Function<List<Change.Placement>, Change> change =
                    chosen ->
                            new Change.CreateTable(
                                    name,
                                    table.schema(),
                                    table.partitions(),
                                    table.options(),
                                    placements(chosen, origins),
                                    clock.now());
            switch (peerAllocator.commit(origins.size(), change)) {
                case ChangeResult.Created created -> {
                    return store.read(catalog -> catalog.table(created.table()))
                            .orElseThrow(() -> dropped(name))
                            .table();
                }
                case ChangeResult.Refused(var code, var text) ->
                        throw new TerraneException.Rejected(code, text, null);
                case ChangeResult.Done _, ChangeResult.Repeated _, ChangeResult.Stale _ ->
                        pauseBeforeRetry(
                                deadline, "the table could not be created in time: " + name);
            }
        }
    }

    private static List<Change.Placement> placements(
            List<Change.Placement> chosen, List<RegionOrigin> origins) {
        return IntStream.range(0, origins.size())
                .mapToObj(i ->
                        new Change.Placement(
                                chosen.get(i).procedure(),
                                chosen.get(i).claimant(),
                                Optional.of(origins.get(i))))
                .toList();
    }

    /// Each region continues in the log partition of its origin, because the versions of the rows
    /// are offsets there.
    private List<RegionOrigin> origins(Snapshot snapshot) {
        return snapshot.table().regions().stream()
                .map(region ->
                        new RegionOrigin(
                                "regions/%s/%s/".formatted(region.table(), region),
                                Objects.requireNonNull(snapshot.held().get(region)).version(),
                                store.read(catalog -> walOf(catalog, region)),
                                Optional.of(snapshot.id())))
                .toList();
    }

    /// A retired region has not moved when its topic was replaced.
    private static Optional<WalPartition> walOf(Catalog catalog, RegionId region) {
        return catalog.regionOrRetired(region)
                .map(RegionRecord::wal)
                .map(wal ->
                        catalog.region(region).isPresent()
                                ? wal
                                : catalog.walPartitions().stream()
                                        .filter(now -> now.succeeds(wal))
                                        .findFirst()
                                        .orElse(wal));
    }

    private TableDescription awaitLeaders(Table table, long deadline) throws InterruptedException {
        var id = table.id();
        if (!awaitRegions(id, catalog -> haveLeaders(catalog, id), deadline)) {
            throw TerraneException.uncertain(
                    ErrorCode.TIMED_OUT,
                    "the table was made, but not all of its regions lead yet: %s",
                    table.name());
        }
        // A copy may come from another database.
        passOnTtl(table.name().schema(), catalog -> catalog.table(id).stream());
        return describe(id, table.name());
    }

    /// @return false if the deadline has passed
    private boolean awaitRegions(TableId table, Predicate<Catalog> isDone, long deadline)
            throws InterruptedException {
        while (!waiters.await(isDone, clock.nanosAfter(LOST_LOG_INTERVAL))) {
            lostLogs.check(
                    region -> region.table().equals(table),
                    "the change is finished after a recovery");
            if (clock.passed(deadline)) {
                return false;
            }
        }
        return true;
    }

    /// Also true once the table is dropped.
    private static boolean haveLeaders(Catalog catalog, TableId id) {
        return catalog.table(id).isEmpty()
                || catalog.regions(id).stream()
                        .noneMatch(region -> region.leadership() instanceof Leadership.Reclaiming);
    }

    private TableDescription describe(TableId id, TableName name) {
        return store.read(catalog -> CatalogWatch.describe(catalog, id))
                .orElseThrow(() -> dropped(name));
    }

    /// Returns once the table has lost its name. It is kept for a while, or a procedure deletes its
    /// files.
    Reply.Ack drop(FrontendRequest.DropTable request) throws InterruptedException {
        long deadline = clock.nanosAfter(WAIT_TIMEOUT);
        while (true) {
            var table = store.read(catalog -> catalog.table(request.name()));
            if (table.isEmpty()) {
                if (request.ifExists()) {
                    return new Reply.Ack();
                }
                throw notFound(request.name());
            }
            var change = drop(table.get().table(), request.isFinal());
            if (tryCommit(change)) {
                return new Reply.Ack();
            }
            pauseBeforeRetry(
                    deadline,
                    "a region of the table is being migrated; try again: " + request.name());
        }
    }

    private Change drop(Table table, boolean isFinal) {
        return isFinal || dropKeep.isZero() || table.name().isDropped()
                ? new Change.DropTable(ProcedureId.random(randomness), table.id(), clock.now())
                : new Change.KeepDropped(table.id(), dropKeep, clock.now());
    }

    /// Returns once the dropped table has a name again.
    Reply.Ack undrop(FrontendRequest.UndropTable request) throws InterruptedException {
        var to = request.to().isDropped() ? formerName(request.to()) : request.to();
        SchemaRules.checkName("table", to.table());
        checkSchema(to);
        long deadline = clock.nanosAfter(WAIT_TIMEOUT);
        while (true) {
            var table = store.read(catalog -> lastDropped(catalog, request.name()));
            if (table.isEmpty()) {
                boolean isDone = store.read(catalog -> catalog.table(to)).isPresent();
                if (request.repeated() && isDone) {
                    return new Reply.Ack();
                }
                throw TerraneException.rejected(
                        ErrorCode.TABLE_NOT_FOUND,
                        "no dropped table of this name is kept; SHOW TABLES FROM dropped lists"
                                + " them: %s",
                        request.name());
            }
            if (tryCommit(new Change.Undrop(table.get(), to))) {
                passOnTtl(to.schema());
                return new Reply.Ack();
            }
            pauseBeforeRetry(deadline, "the table changes; try again: " + request.name());
        }
    }

    /// @param name that the table had, or that it has now
    private static Optional<TableId> lastDropped(Catalog catalog, TableName name) {
        var current = catalog.table(name).map(record -> record.table().id());
        return name.isDropped()
                ? current
                : catalog.keptTables().entrySet().stream()
                        .filter(entry -> entry.getValue().name().equals(name))
                        .max(
                                Comparator.comparing((Map.Entry<TableId, KeptTable> entry) ->
                                                entry.getValue().dropped())
                                        .thenComparing(Map.Entry::getKey))
                        .map(Map.Entry::getKey);
    }

    private TableName formerName(TableName dropped) {
        return store.read(catalog ->
                        catalog.table(dropped)
                                .map(record -> record.table().id())
                                .flatMap(id -> Optional.ofNullable(catalog.keptTables().get(id))))
                .map(KeptTable::name)
                .orElse(dropped);
    }

    /// @throws TerraneException.Rejected for the schema of dropped tables
    private static void checkSchema(TableName name) {
        if (name.isDropped()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the database '%s' has dropped tables only; choose another one: %s",
                    TableName.DROPPED,
                    name);
        }
    }

    /// Returns once the catalog has the new name. Regions do not know it.
    Reply.Ack rename(FrontendRequest.RenameTable request) throws InterruptedException {
        SchemaRules.checkName("table", request.to().table());
        checkSchema(request.to());
        if (request.name().isDropped()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the table was dropped; use UNDROP TABLE … AS …: %s",
                    request.name());
        }
        long deadline = clock.nanosAfter(WAIT_TIMEOUT);
        while (true) {
            var table = store.read(catalog -> catalog.table(request.name()));
            if (table.isEmpty()) {
                boolean isDone = store.read(catalog -> catalog.table(request.to())).isPresent();
                if (request.repeated() && isDone) {
                    return new Reply.Ack();
                }
                throw notFound(request.name());
            }
            if (tryCommit(new Change.RenameTable(table.get().table().id(), request.to()))) {
                return new Reply.Ack();
            }
            pauseBeforeRetry(deadline, "the table changes; try again: " + request.name());
        }
    }

    /// Blocks until the tables of a database have its options.
    FrontendRequest.ObjectReplaced replace(List<CatalogObject.Replacement> replacements)
            throws InterruptedException {
        replacements.forEach(each -> checkSchema(each.key().name()));
        boolean isDone = tryReplace(replacements);
        for (var each : replacements) {
            if (isDone && each.wanted().orElse(null) instanceof CatalogObject.Database database) {
                passOnTtl(database.name());
            }
        }
        return new FrontendRequest.ObjectReplaced(isDone);
    }

    private boolean tryReplace(List<CatalogObject.Replacement> replacements)
            throws InterruptedException {
        boolean hasTables =
                replacements.stream().anyMatch(each -> each.key().kind() == ObjectKey.Kind.TABLE);
        if (hasTables) {
            changingLogical.lockInterruptibly();
        }
        try {
            var obstacle =
                    store.read(catalog -> catalog.reserveObstacle(replacements, logicalBytesMax));
            if (obstacle.isPresent()) {
                throw new TerraneException.Rejected(
                        obstacle.get().code(), obstacle.get().text(), null);
            }
            return tryCommit(new Change.ReplaceObjects(replacements));
        } finally {
            if (hasTables) {
                changingLogical.unlock();
            }
        }
    }

    /// Datanodes know only the options of tables, so each table gets a copy of its database's ttl.
    /// This reads the catalog again after each table, because another client may set another ttl.
    private void passOnTtl(String database) throws InterruptedException {
        passOnTtl(database, catalog -> catalog.tables().stream());
    }

    private void passOnTtl(String database, Function<Catalog, Stream<TableRecord>> tables)
            throws InterruptedException {
        Function<Catalog, Optional<FrontendRequest.AlterTable>> search =
                catalog -> nextTtl(catalog, database, tables.apply(catalog));
        for (var next = store.read(search); next.isPresent(); next = store.read(search)) {
            alter(next.get());
        }
    }

    private static Optional<FrontendRequest.AlterTable> nextTtl(
            Catalog catalog, String database, Stream<TableRecord> tables) {
        var ttl = catalog.database(database).map(found -> found.options().get(TableSchema.TTL));
        var alteration = new TableAlteration.SetOption(TableSchema.DATABASE_TTL, ttl);
        return tables.map(TableRecord::table)
                .filter(table -> table.name().schema().equals(database))
                .filter(table ->
                        !ttl.equals(
                                Optional.ofNullable(table.options().get(TableSchema.DATABASE_TTL))))
                .findFirst()
                .map(table -> new FrontendRequest.AlterTable(table.name(), List.of(alteration)));
    }

    /// Blocks until every region has the change.
    TableDescription alter(FrontendRequest.AlterTable request) throws InterruptedException {
        long deadline = clock.nanosAfter(WAIT_TIMEOUT);
        while (true) {
            var table =
                    store.read(catalog -> catalog.table(request.name()))
                            .map(TableRecord::table)
                            .orElseThrow(() -> notFound(request.name()));
            var schema = SchemaAlterer.alter(table, request.alterations());
            if (schema.isEmpty()) {
                return describe(table.id(), table.name());
            }
            var id = ProcedureId.random(randomness);
            if (tryCommit(new Change.SubmitAlter(id, table.id(), schema.get(), clock.now()))) {
                awaitEnd(id, table, deadline);
                return describe(table.id(), table.name());
            }
            pauseBeforeRetry(
                    deadline,
                    "another change of the table is running; try again: " + request.name());
        }
    }

    private void awaitEnd(ProcedureId id, Table table, long deadline) throws InterruptedException {
        if (!awaitRegions(
                table.id(),
                catalog -> catalog.procedure(id).map(Procedure::finished).orElse(true),
                deadline)) {
            throw TerraneException.uncertain(
                    ErrorCode.TIMED_OUT,
                    "not all regions have the change yet; the metasrv continues: table=%s"
                            + " procedure_id=%s",
                    table.name(),
                    id);
        }
    }

    /// @return false if the catalog has changed since the change was computed, so that it must be
    ///   computed again
    private boolean tryCommit(Change change) throws InterruptedException {
        return switch (store.commit(change)) {
            case ChangeResult.Done _, ChangeResult.Created _, ChangeResult.Repeated _ -> true;
            case ChangeResult.Stale _ -> false;
            case ChangeResult.Refused(var code, _) when code == ErrorCode.TABLE_NOT_FOUND -> false;
            case ChangeResult.Refused(var code, var text) ->
                    throw new TerraneException.Rejected(code, text, null);
        };
    }

    /// @throws TerraneException.Unavailable with this message if the deadline has passed
    private void pauseBeforeRetry(long deadline, String message) throws InterruptedException {
        if (clock.passed(deadline)) {
            throw TerraneException.unavailable(ErrorCode.TIMED_OUT, "%s", message);
        }
        clock.sleep(RETRY_DELAY);
    }

    private static TerraneException.Rejected exists(TableName name) {
        return TerraneException.rejected(ErrorCode.TABLE_EXISTS, "the table exists: %s", name);
    }

    private static TerraneException.Rejected notFound(TableName name) {
        return TerraneException.rejected(ErrorCode.TABLE_NOT_FOUND, "no such table: %s", name);
    }

    private static TerraneException.Rejected dropped(TableName name) {
        return TerraneException.rejected(
                ErrorCode.TABLE_NOT_FOUND,
                "the table was dropped while the request waited: %s",
                name);
    }
}
