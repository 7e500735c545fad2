package terrane.metasrv.procedure;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.WalPartition;
import terrane.core.catalog.Change;
import terrane.core.catalog.Leadership.Led;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.lease.LeaseLedger;
import terrane.core.lease.LeaseTerms;
import terrane.core.lease.PhiAccrualFailureDetector;
import terrane.core.migration.MigrationPlan.Limits;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.raft.LoneCatalogStore;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/// A metasrv leader with three fake datanodes, and table 1024 with one region, which datanode 1
/// leads.
public final class MetasrvFixture {
    public static final Node FIRST = new Node(new PeerId(1), new Incarnation(1, 1));
    public static final Node SECOND = new Node(new PeerId(2), new Incarnation(2, 2));
    public static final Node THIRD = new Node(new PeerId(3), new Incarnation(3, 3));
    public static final RegionId REGION = new RegionId(4398046511104L);
    public static final LeaseTerms LEASES = new LeaseTerms(Duration.ofMillis(300));
    public static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(1, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(
                                    2,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false)),
                    MergeMode.LAST_ROW);

    public final Clock clock = new SystemClock();
    public final LoneCatalogStore store = new LoneCatalogStore(clock);
    public final LeaseLedger ledger = new LeaseLedger(LEASES, Duration.ZERO, clock.nanos());
    public final FakeDatanodes nodes = new FakeDatanodes(ledger, clock);
    private final Random random = new Random(1);

    public static MetasrvFixture create() throws InterruptedException {
        var fixture = new MetasrvFixture();
        fixture.fill();
        return fixture;
    }

    private void fill() throws InterruptedException {
        store.commit(new Change.Initialize(new ClusterId(new UUID(1, 1))));
        store.commit(new Change.ConfigureWal(List.of(new WalPartition("wal", 0))));
        for (var node : List.of(FIRST, SECOND, THIRD)) {
            register(node, Optional.empty());
            store.commit(new Change.StorageProven(node));
        }
        createTable("cpu", PartitionRule.SINGLE);
    }

    public void register(Node node, Optional<Node> replaced) {
        int port = 4100 + (int) node.peer().value();
        store.commit(
                new Change.RegisterNode(
                        node,
                        new Address("datanode", port),
                        new Address("datanode", port + 1000),
                        "0.1.0",
                        Instant.EPOCH,
                        replaced));
        nodes.start(node);
    }

    public void createTable(String name, PartitionRule rule) throws InterruptedException {
        createTable(name, rule, new TreeMap<>());
    }

    public void createTable(String name, PartitionRule rule, SortedMap<String, String> options)
            throws InterruptedException {
        var placements =
                java.util.stream.IntStream.range(0, rule.regionCount())
                        .mapToObj(_ -> new Change.Placement(id(), FIRST))
                        .toList();
        store.commit(
                new Change.CreateTable(
                        TableName.of(name), SCHEMA, rule, options, placements, clock.now()));
        for (var placement : placements) {
            procedures().migrations().run(placement.procedure());
        }
    }

    public long nextLong() {
        return random.nextLong();
    }

    public ProcedureId id() {
        return ProcedureId.random(random::nextLong);
    }

    public ProcedureManager procedures() {
        return new ProcedureManager(
                store,
                nodes,
                ledger,
                PhiAccrualFailureDetector.Parameters.DEFAULT,
                clock,
                random::nextLong);
    }

    public RegionMigrationManager migrationManager(ProcedureManager procedures) {
        return new RegionMigrationManager(store, nodes, procedures, clock, random::nextLong);
    }

    public static RegionMigrationManager.Move move(Node from, Node to, Limits limits) {
        return new RegionMigrationManager.Move(
                REGION, from.peer(), to.peer(), limits, Optional.empty());
    }

    public ProcedureId submit(Node from, Node to, Limits limits) throws InterruptedException {
        return migrationManager(procedures()).submit(move(from, to, limits)).orElseThrow();
    }

    public Migrating migrating(ProcedureId id) {
        return (Migrating) store.read(catalog -> catalog.procedure(id)).orElseThrow();
    }

    /// Returns the leader according to the catalog; fails if there is none.
    public Led led() {
        return (Led) store.read(catalog -> catalog.region(REGION)).orElseThrow().leadership();
    }

    /// Whether the region has one leader, the same in the catalog and on the nodes. This must be
    /// true after every procedure.
    public boolean isSettled() {
        return isSettled(_ -> true);
    }

    /// Whether the region is settled with such a leader. It reads the catalog once, so a test may
    /// ask while a procedure runs.
    public boolean isSettled(Predicate<Led> expected) {
        var region = store.read(catalog -> catalog.region(REGION)).orElseThrow();
        if (!(region.leadership() instanceof Led led) || !expected.test(led)) {
            return false;
        }
        return nodes.leader(REGION)
                        .equals(Optional.of(new FakeDatanodes.Leader(led.leader(), led.epoch())))
                && nodes.violations().isEmpty();
    }

    public Epoch epoch() {
        return led().epoch();
    }
}
