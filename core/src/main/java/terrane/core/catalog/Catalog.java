package terrane.core.catalog;

import terrane.core.ClusterId;
import terrane.core.FormatLevel;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.access.Access;
import terrane.core.balance.BalancePolicy;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.logical.LogicalTableMap;
import terrane.core.catalog.logical.LogicalTablePage;
import terrane.core.catalog.logical.RecentDrops;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableRoute;
import terrane.core.wal.PrunePin;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The metadata that the metasrvs replicate: tables, regions and their leaders, datanodes and
/// procedures.
///
/// The result of [#apply] depends only on the catalog and the change, so that metasrvs that apply
/// the same changes have equal catalogs. An invalid change modifies nothing.
///
/// Not thread-safe. The returned collections are views.
public final class Catalog {
    /// Of one table on one datanode. More would limit the table once they have moved apart.
    public static final int REGIONS_PER_WAL_MAX = 16;

    /// Dropped tables to remember. A frontend that is further behind gets the whole catalog.
    static final int DROPPED_MAX = 10_000;

    // Package-private for the classes that apply changes, such as TableChanges.
    Optional<ClusterId> cluster = Optional.empty();
    FormatLevel formatLevel = FormatLevel.RELEASE_2;
    TableId nextTable = TableId.FIRST;
    long version;
    long droppedFloor;
    Duration longestLease = Duration.ZERO;
    List<WalPartition> walPartitions = List.of();
    int nextWal;
    BalancePolicy balancePolicy = BalancePolicy.DEFAULT;
    final TreeMap<TableId, TableRecord> tables = new TreeMap<>();
    final TreeMap<TableName, TableId> names = new TreeMap<>();

    /// In order of their ids. It is a hash map because a new leader looks up every region at once.
    final LinkedHashMap<RegionId, RegionRecord> regions = new LinkedHashMap<>();

    final TreeMap<PeerId, NodeRecord> nodes = new TreeMap<>();
    final ProcedureChanges.ProcedureTable procedures = new ProcedureChanges.ProcedureTable();
    final LinkedHashMap<String, ProcedureId> requests = new LinkedHashMap<>();
    final TreeMap<ProcedureId, PrunePin> pins = new TreeMap<>();
    final TreeMap<Long, TableId> dropped = new TreeMap<>();
    final TreeSet<ProcedureId> cancelled = new TreeSet<>();
    final TreeMap<ProcedureId, Snapshot> snapshots = new TreeMap<>();
    final TreeMap<TableId, KeptTable> keptTables = new TreeMap<>();
    final TreeMap<RegionId, RegionOrigin> origins = new TreeMap<>();

    /// Regions that no datanode may lead any more, and of which shared storage may have objects.
    final TreeMap<RegionId, RegionRecord> retired = new TreeMap<>();

    /// For the tables whose rules do not tell it: the first id that no region has had.
    final TreeMap<TableId, RegionId> unusedRegions = new TreeMap<>();

    final TreeMap<PeerId, Drain> drains = new TreeMap<>();
    final TreeMap<String, Maintenance> maintenance = new TreeMap<>();

    /// All but the logical tables.
    final TreeMap<ObjectKey, ObjectChanges.Stored> objects =
            new TreeMap<>(
                    Map.of(
                            CatalogObject.PUBLIC.key(),
                            ObjectChanges.Stored.of(CatalogObject.PUBLIC, 0)));

    final LogicalTableMap logicalTables = new LogicalTableMap();

    /// What the logical tables take in the form of [CatalogObjectCodec].
    long logicalTableBytes;

    /// The version in which one of `objects` or `logicalTables` was dropped last.
    long objectDroppedVersion;

    /// The same for `objects` alone. Each member computes it; after a restart it is the one above.
    long otherDroppedVersion;

    final RecentDrops logicalDrops = new RecentDrops();

    Access access = Access.OPEN;

    /// The version of the catalog in which `access` has changed last.
    long accessVersion;

    /// The version in which a region last got another leader, was created or dropped. Each member
    /// computes it; after a restart it is the version that was loaded.
    long leadershipsVersion;

    /// For each datanode, the version in which it last lost the right to a lease. Each member
    /// computes it; after a restart it is empty. At most one for each peer id that has led a
    /// region.
    private final Map<PeerId, Long> leaseLossVersions = new HashMap<>();

    /// Applies a change.
    public ChangeResult apply(Change change) {
        return switch (change) {
            case Change.Noop _ -> done();
            case Change.Initialize c -> NodeChanges.initialize(this, c);
            case Change.ConfigureWal c -> NodeChanges.configureWal(this, c);
            case Change.RegisterNode c -> NodeChanges.register(this, c);
            case Change.NodeLeft c -> NodeChanges.left(this, c);
            case Change.StorageProven c -> NodeChanges.storageProven(this, c);
            case Change.RaiseLongestLease c -> NodeChanges.raiseLongestLease(this, c);
            case Change.RaiseFormatLevel c -> NodeChanges.raiseFormatLevel(this, c);
            case Change.CreateTable c -> TableChanges.create(this, c);
            case Change.SubmitMigration c -> MigrationChanges.submit(this, c);
            case Change.SaveMigration c -> MigrationChanges.save(this, c);
            case Change.SubmitAlter c -> TableChanges.submitAlter(this, c);
            case Change.AlterDone c -> TableChanges.alterDone(this, c);
            case Change.RenameTable c -> TableChanges.rename(this, c);
            case Change.ReplaceObjects c -> ObjectChanges.replace(this, c.replacements());
            case Change.DropTable c -> TableChanges.drop(this, c);
            case Change.KeepDropped c -> TableChanges.keepDropped(this, c);
            case Change.Undrop c -> TableChanges.undrop(this, c);
            case Change.AgeKeptTables c -> TableChanges.age(this, c);
            case Change.TableGone c -> TableChanges.gone(this, c);
            case Change.CommitFlushed c -> WalChanges.flushed(this, c);
            case Change.ReplaceWal c ->
                    WalChanges.replace(this, c.successor(), c.regions(), c.at());
            case Change.Pin c -> WalChanges.pin(this, c);
            case Change.Unpin c -> WalChanges.unpin(this, c);
            case Change.Cancel c -> MigrationChanges.wantCancelled(this, c);
            case Change.SubmitRepartition c -> RepartitionChanges.submit(this, c.plan());
            case Change.SaveRepartition c -> RepartitionChanges.save(this, c);
            case Change.ForgetRetired c -> retired.remove(c.region()) == null ? done() : changed();
            case Change.AlterUsers c -> UserChanges.alter(this, c.change());
            case Change.RecordWriteGap c -> MigrationChanges.writeGap(this, c);
            case Change.CreateSnapshot c -> SnapshotChanges.create(this, c);
            case Change.HoldRegion c -> SnapshotChanges.held(this, c);
            case Change.DropSnapshot c -> SnapshotChanges.drop(this, c);
            case Change.ReleaseRegion c -> SnapshotChanges.released(this, c);
            case Change.BeginDrain c -> DrainChanges.begin(this, c);
            case Change.EndDrain c -> DrainChanges.end(this, c);
            case Change.RemoveNode c -> DrainChanges.remove(this, c);
            case Change.BeginMaintenance c -> MaintenanceChanges.begin(this, c);
            case Change.EndMaintenance c -> MaintenanceChanges.end(this, c);
            case Change.CountDown c -> MaintenanceChanges.countDown(this, c);
            case Change.SetBalancePolicy c -> setBalancePolicy(c);
        };
    }

    private ChangeResult setBalancePolicy(Change.SetBalancePolicy change) {
        if (!balancePolicy.equals(change.expected())) {
            return new ChangeResult.Stale("another operator has changed the balancing policy");
        }
        balancePolicy = change.policy();
        return changed();
    }

    /// Prepares a catalog that was restored from a backup. Call this once, before anything else.
    /// Afterwards, no epoch, table id or version is used a second time, no region has a leader, and
    /// no migration runs. Every metasrv must get the same bytes.
    public void restored(Instant at) {
        Restoration.apply(this, at);
    }

    public void encode(ByteWriter out) {
        CatalogCodec.encode(this, access, out);
    }

    /// Encodes the catalog as if it had no users.
    public void encodeWithoutUsers(ByteWriter out) {
        CatalogCodec.encode(this, Access.OPEN, out);
    }

    /// @throws terrane.core.TerraneException.Corrupt if the bytes are not a catalog
    public static Catalog decode(ByteReader in) {
        return CatalogCodec.decode(in);
    }

    /// Empty until the first metasrv leader has set it.
    public Optional<ClusterId> cluster() {
        return cluster;
    }

    /// The forms that the cluster may store and send. It only grows.
    public FormatLevel formatLevel() {
        return formatLevel;
    }

    /// The datanodes that may still run, and do not know this level.
    public List<NodeRecord> nodesBelow(FormatLevel level) {
        return nodes.values().stream()
                .filter(node -> !node.left())
                .filter(node -> !FormatLevel.ofProgram(node.version()).isAtLeast(level))
                .toList();
    }

    /// Grows with every change of a table, a route, a node or a procedure.
    public long version() {
        return version;
    }

    /// Every region has had the same leader, under the same epoch, for as long as this has not
    /// changed.
    public long leadershipsVersion() {
        return leadershipsVersion;
    }

    /// As long as this has not changed, every region that the datanode could get a lease for has
    /// had the same [Leadership]. Moves between other datanodes do not change it.
    public long leaseLossVersion(PeerId peer) {
        return leaseLossVersions.getOrDefault(peer, 0L);
    }

    /// The longest lease that any leader may have granted.
    public Duration longestLease() {
        return longestLease;
    }

    /// The partitions for new regions.
    public List<WalPartition> walPartitions() {
        return walPartitions;
    }

    /// Who may do what.
    public Access access() {
        return access;
    }

    /// What operators have decided about balancing.
    public BalancePolicy balancePolicy() {
        return balancePolicy;
    }

    public Optional<CatalogObject> object(ObjectKey key) {
        return key.kind() == ObjectKey.Kind.TABLE
                ? logicalTables.get(key.name()).map(CatalogObject.class::cast)
                : Optional.ofNullable(objects.get(key)).map(ObjectChanges.Stored::object);
    }

    /// See [ObjectChanges#reserveObstacle].
    public Optional<ChangeResult.Refused> reserveObstacle(
            List<CatalogObject.Replacement> changes, long logicalBytesMax) {
        return ObjectChanges.reserveObstacle(this, changes, logicalBytesMax);
    }

    /// Whether all objects fit into one message. Always true below format level 4.
    public boolean hasFewObjects() {
        return ObjectChanges.areFew(this);
    }

    public Optional<CatalogObject.Database> database(String name) {
        return object(ObjectKey.database(name)).map(CatalogObject.Database.class::cast);
    }

    public Optional<TableRecord> table(TableId id) {
        return Optional.ofNullable(tables.get(id));
    }

    public Optional<TableRecord> table(TableName name) {
        return Optional.ofNullable(names.get(name)).flatMap(this::table);
    }

    /// In order of their ids.
    public Collection<TableRecord> tables() {
        return Collections.unmodifiableCollection(tables.values());
    }

    public Optional<RegionRecord> region(RegionId id) {
        return Optional.ofNullable(regions.get(id));
    }

    /// In order of their ids; without those of dropped tables. During a repartition it has both the
    /// parents and the children.
    public Collection<RegionRecord> regions() {
        return Collections.unmodifiableCollection(regions.values());
    }

    /// Those of the table's rule, in its order; empty for an unknown table.
    public List<RegionRecord> regions(TableId table) {
        return table(table).map(t -> t.table().regions()).orElse(List.of()).stream()
                .flatMap(id -> region(id).stream())
                .toList();
    }

    /// The regions that repartitions have replaced or given up, until their objects are deleted.
    public Collection<RegionRecord> retired() {
        return Collections.unmodifiableCollection(retired.values());
    }

    /// A region that lives or is retired.
    public Optional<RegionRecord> regionOrRetired(RegionId id) {
        return region(id).or(() -> Optional.ofNullable(retired.get(id)));
    }

    /// The first number that no region of the table has had.
    public int unusedRegionNumber(Table table) {
        var known = unusedRegions.get(table.id());
        return Math.max(
                known == null ? 0 : known.number(),
                Collections.max(table.partitions().numbers()) + 1);
    }

    /// The datanode that leads all of these regions, while no procedure moves any of them.
    public Optional<Node> commonLeader(List<RegionId> ids) {
        return RepartitionChanges.commonLeader(this, ids);
    }

    /// The table's repartition that is not finished.
    public Optional<Procedure.Repartitioning> repartition(TableId table) {
        return RepartitionChanges.running(this)
                .filter(each -> each.ancestry().table().equals(table))
                .findFirst();
    }

    /// The repartition that has the region as a parent or a child, while both exist.
    public Optional<Procedure.Repartitioning> repartitionOf(RegionId region) {
        return unusedRegions.containsKey(region.table())
                ? repartition(region.table())
                        .filter(each ->
                                each.state().isExclusive() && each.ancestry().involves(region))
                : Optional.empty();
    }

    public Optional<NodeRecord> node(PeerId peer) {
        return Optional.ofNullable(nodes.get(peer));
    }

    /// In order of their peer ids.
    public Collection<NodeRecord> nodes() {
        return Collections.unmodifiableCollection(nodes.values());
    }

    /// Whether the peer id belongs to this incarnation.
    public boolean registered(Node node) {
        return node(node.peer()).filter(record -> record.node().equals(node)).isPresent();
    }

    /// Whether this incarnation may lead regions, according to the catalog.
    public boolean fit(Node node) {
        return node(node.peer())
                .filter(record -> record.node().equals(node) && record.fit())
                .isPresent();
    }

    /// The drains, in order of their peer ids.
    public Collection<Drain> drains() {
        return Collections.unmodifiableCollection(drains.values());
    }

    public Optional<Drain> drain(PeerId peer) {
        return Optional.ofNullable(drains.get(peer));
    }

    /// Whether regions leave the datanode, so that none must be placed there.
    public boolean isDraining(PeerId peer) {
        return drain(peer).filter(Drain::isDraining).isPresent();
    }

    /// The maintenance modes, in order of their ids. While there is one, the metasrv moves no
    /// region by itself, except for failovers and to end a drain.
    public Collection<Maintenance> maintenance() {
        return Collections.unmodifiableCollection(maintenance.values());
    }

    public Optional<Procedure> procedure(ProcedureId id) {
        return Optional.ofNullable(procedures.get(id));
    }

    /// Oldest first, with the last finished ones.
    public Collection<Procedure> procedures() {
        return procedures.values();
    }

    /// Whether the procedure has a pin on the log. It has one from its beginning until the cleanup
    /// after it is finished, so that a new metasrv leader knows what is left to clean up.
    public boolean pinned(ProcedureId id) {
        return pins.containsKey(id);
    }

    /// Whether the procedure should be cancelled.
    public boolean cancelled(ProcedureId id) {
        return cancelled.contains(id);
    }

    /// The procedure that a client submitted with this request id.
    public Optional<ProcedureId> requested(String requestId) {
        return Optional.ofNullable(requests.get(requestId));
    }

    /// The dropped tables that are still kept.
    public Map<TableId, KeptTable> keptTables() {
        return Collections.unmodifiableMap(keptTables);
    }

    /// Where the region gets its first rows from; empty if it has them, or needs none.
    public Optional<RegionOrigin> origin(RegionId region) {
        return Optional.ofNullable(origins.get(region));
    }

    /// Also those that are not taken yet, and those that were dropped and not released yet.
    public Collection<Snapshot> snapshots() {
        return Collections.unmodifiableCollection(snapshots.values());
    }

    /// The snapshot with this name, unless it was dropped.
    public Optional<Snapshot> snapshot(String name) {
        return snapshots.values().stream()
                .filter(snapshot -> snapshot.name().equals(name) && !snapshot.isReleasing())
                .findFirst();
    }

    /// The names of the table's snapshots, with those that are not released yet.
    public List<String> snapshotsOf(TableId table) {
        return snapshots.values().stream()
                .filter(snapshot -> snapshot.table().id().equals(table))
                .map(Snapshot::name)
                .toList();
    }

    /// The leaders of the table's regions; empty for an unknown table.
    public Optional<TableRoute> route(TableId table) {
        return table(table)
                .map(record ->
                        new TableRoute(
                                table,
                                record.routeVersion(),
                                regions(table).stream().map(this::route).toList()));
    }

    private TableRoute.RegionRoute route(RegionRecord region) {
        return switch (region.leadership()) {
            case Leadership.Led led ->
                    new TableRoute.RegionRoute(
                            region.id(), led.epoch(), leader(led.leader()), false);
            case Leadership.HandingOver h ->
                    new TableRoute.RegionRoute(region.id(), h.epoch(), leader(h.source()), true);
            case Leadership.Reclaiming r ->
                    new TableRoute.RegionRoute(region.id(), r.epoch(), Optional.empty(), false);
        };
    }

    private Optional<TableRoute.Leader> leader(Node node) {
        return node(node.peer()).map(record -> new TableRoute.Leader(node, record.rpc()));
    }

    /// For each partition that a region uses, the offset below which it may be pruned, because all
    /// regions have flushed the records and no procedure needs them.
    public Map<WalPartition, WalOffset> pruneFloors() {
        var floors = new LinkedHashMap<WalPartition, WalOffset>();
        regions.values()
                .forEach(region -> floors.merge(region.wal(), region.flushed(), WalOffset::min));
        for (var floor : floors.entrySet()) {
            pinned(floor.getKey())
                    .ifPresent(pin -> floor.setValue(WalOffset.min(pin, floor.getValue())));
        }
        return floors;
    }

    /// The lowest offset that a procedure needs; empty if none needs the partition.
    public Optional<WalOffset> pinned(WalPartition partition) {
        return pins.values().stream()
                .filter(pin -> pin.wal().equals(partition))
                .map(PrunePin::offset)
                .min(WalOffset::compareTo);
    }

    /// @param since a version from [CatalogDelta#version]; 0 for the whole catalog
    public CatalogDelta changesSince(long since) {
        return changesSince(since, true);
    }

    /// As [#changesSince(long)], without the logical tables.
    public CatalogDelta otherChangesSince(long since) {
        return changesSince(since, false);
    }

    /// The logical tables that have changed since a version. Only the first page has the drops.
    ///
    /// @param since 0 for all of them
    /// @param after the last name of the page before
    public LogicalTablePage logicalChangesSince(long since, Optional<TableName> after) {
        if (after.isPresent()) {
            var changed = logicalTables.changedSince(since == 0 ? -1 : since, after);
            return LogicalTablePage.of(false, List.of(), changed);
        }
        return isUnknown(since) || !logicalDrops.hasAllSince(since)
                ? LogicalTablePage.of(true, List.of(), logicalTables.entries())
                : LogicalTablePage.of(
                        false, logicalDrops.since(since), logicalTables.changedSince(since, after));
    }

    private boolean isUnknown(long since) {
        return since == 0 || since < droppedFloor || since > version;
    }

    private CatalogDelta changesSince(long since, boolean withLogical) {
        if (isUnknown(since)) {
            return new CatalogDelta(
                    version,
                    true,
                    List.copyOf(tables.keySet()),
                    List.of(),
                    true,
                    ObjectChanges.since(this, -1, withLogical));
        }
        var changed =
                tables.values().stream()
                        .filter(record -> record.changedAt() > since)
                        .map(record -> record.table().id())
                        .toList();
        return new CatalogDelta(
                version,
                false,
                changed,
                List.copyOf(dropped.tailMap(since, false).values()),
                accessVersion > since,
                ObjectChanges.since(this, since, withLogical));
    }

    ChangeResult done() {
        return new ChangeResult.Done(version);
    }

    /// Counts a change, and returns the new version.
    ChangeResult changed() {
        version++;
        return done();
    }

    /// Counts a change of a table or of its route.
    void touch(Table table, boolean routeChanged) {
        version++;
        var before = tables.get(table.id());
        long route = before == null ? 1 : before.routeVersion() + (routeChanged ? 1 : 0);
        tables.put(table.id(), new TableRecord(table, route, version));
        if (routeChanged) {
            leadershipsVersion = version;
        }
    }

    void touchRoute(TableId id) {
        table(id).ifPresent(record -> touch(record.table(), true));
    }

    /// Notes that a region no longer has this leadership. Call it after the version has grown.
    void ended(Leadership leadership) {
        leaseLossVersions.put(leadership.leaseHolder().peer(), version);
    }

    void forgetTable(Table table) {
        version++;
        leadershipsVersion = version;
        regions(table.id()).forEach(region -> ended(region.leadership()));
        tables.remove(table.id());
        names.remove(table.name());
        keptTables.remove(table.id());
        unusedRegions.remove(table.id());
        table.regions().forEach(regions::remove);
        table.regions().forEach(region -> SnapshotChanges.forgetOrigin(this, region));
        dropped.put(version, table.id());
        while (dropped.size() > DROPPED_MAX) {
            droppedFloor = dropped.pollFirstEntry().getKey();
        }
    }
}
