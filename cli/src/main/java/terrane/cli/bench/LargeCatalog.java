package terrane.cli.bench;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Invariant;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.migration.MigrationMetrics;
import terrane.core.migration.MigrationState;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.Comparison;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The catalog of a cluster with many datanodes and regions, as if it had run for a while. The
/// regions are spread evenly, and every datanode leads its regions under the first epoch.
///
/// @param regions the regions that each datanode leads
record LargeCatalog(Catalog catalog, Map<Node, List<RegionId>> regions) {
    static final Epoch EPOCH = Epoch.NONE.next();

    /// Some tables of a large cluster have more regions, and most have fewer.
    private static final int REGIONS_PER_TABLE = 100;

    private static final int WAL_PARTITIONS = 16;

    /// A new metasrv leader takes no datanode for lost until the longest lease of the past is over.
    /// So there is time for many datanodes to start.
    private static final Duration LONGEST_LEASE = Duration.ofMinutes(1);

    private static final String HOST = "host";

    /// @param regions rounded up to whole tables
    /// @param http where the metasrv reads `/metrics` of every datanode
    static LargeCatalog create(
            int datanodes, int regions, Address http, Instant now, Randomness randomness) {
        var catalog = new Catalog();
        apply(catalog, new Change.Initialize(ClusterId.random(randomness)));
        apply(catalog, new Change.RaiseLongestLease(LONGEST_LEASE));
        apply(
                catalog,
                new Change.ConfigureWal(
                        IntStream.range(0, WAL_PARTITIONS)
                                .mapToObj(number -> new WalPartition("bench-" + number, 0))
                                .toList()));
        var led = new LinkedHashMap<Node, List<RegionId>>();
        for (int peer = 0; peer < datanodes; peer++) {
            var node = new Node(new PeerId(peer), Incarnation.random(randomness));
            var change =
                    new Change.RegisterNode(node, rpc(peer), http, "bench", now, Optional.empty());
            apply(catalog, change);
            apply(catalog, new Change.StorageProven(node));
            led.put(node, new ArrayList<>());
        }
        var nodes = List.copyOf(led.keySet());
        for (int first = 0; first < regions; first += REGIONS_PER_TABLE) {
            int table = first / REGIONS_PER_TABLE;
            var placements = new ArrayList<Change.Placement>();
            for (int i = 0; i < REGIONS_PER_TABLE; i++) {
                var node = nodes.get((first + i) % nodes.size());
                placements.add(new Change.Placement(ProcedureId.random(randomness), node));
            }
            var id = createTable(catalog, "bench_" + table, placements, now);
            for (int i = 0; i < REGIONS_PER_TABLE; i++) {
                led.computeIfAbsent(placements.get(i).claimant(), _ -> new ArrayList<>())
                        .add(id.region(i));
            }
        }
        return new LargeCatalog(catalog, led);
    }

    /// Nothing listens there: no other process calls these datanodes.
    static Address rpc(int peer) {
        return new Address("datanode-%d.invalid".formatted(peer), 4101);
    }

    private static TableId createTable(
            Catalog catalog, String name, List<Change.Placement> placements, Instant now) {
        var schema =
                new TableSchema(
                        1,
                        List.of(
                                new Column(1, HOST, ColumnType.STRING, Column.Semantic.TAG, true),
                                new Column(
                                        2,
                                        "ts",
                                        ColumnType.TIMESTAMP_MILLISECOND,
                                        Column.Semantic.TIMESTAMP,
                                        false)),
                        MergeMode.LAST_ROW);
        apply(
                catalog,
                new Change.CreateTable(
                        TableName.of(name),
                        schema,
                        partitions(placements.size()),
                        new TreeMap<>(),
                        placements,
                        now));
        for (var placement : placements) {
            apply(
                    catalog,
                    new Change.SaveMigration(
                            placement.procedure(),
                            1,
                            new MigrationState.Completed(),
                            MigrationMetrics.NOTHING,
                            now));
        }
        return catalog.table(TableName.of(name)).orElseThrow().table().id();
    }

    private static PartitionRule partitions(int count) {
        var ranges = new ArrayList<PartitionExpr>();
        for (int i = 0; i < count; i++) {
            var from = new Comparison(HOST, Operator.GT_EQ, bound(i));
            var to = new Comparison(HOST, Operator.LT, bound(i + 1));
            ranges.add(i == 0 ? to : i == count - 1 ? from : new PartitionExpr.And(from, to));
        }
        return new PartitionRule(List.of(HOST), ranges);
    }

    private static Literal bound(int number) {
        return new Literal.Text("host_%03d".formatted(number));
    }

    private static void apply(Catalog catalog, Change change) {
        var result = catalog.apply(change);
        Invariant.check(
                result instanceof ChangeResult.Done || result instanceof ChangeResult.Created,
                "the catalog refuses a change: %s",
                result);
    }
}
