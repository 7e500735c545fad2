// Prints random changes, right and wrong ones, and what the catalog of d82b49eb makes of them.
// It runs on the classes of that release; see the script make.

import terrane.core.*;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.*;
import terrane.core.migration.*;
import terrane.core.wal.UnflushedSum;

Catalog catalog;
Random random;
long counter;
final Instant now = Instant.ofEpochMilli(1_780_000_000_123L);

void main(String[] arguments) {
    for (int seed = 0; seed < Integer.parseInt(arguments[0]); seed++) {
        catalog = new Catalog();
        random = new Random(seed);
        IO.println("begin " + seed);
        for (int i = 1; i <= 1_500; i++) {
            var change = change();
            catalog.apply(change);
            IO.println("change " + HexFormat.of().formatHex(ChangeCodec.encode(change)));
            if (i % 50 == 0) {
                IO.println("state " + state());
            }
            if (i % 500 == 0) {
                var out = new ByteWriter();
                catalog.encode(out);
                IO.println("snapshot " + HexFormat.of().formatHex(out.toBytes()));
            }
        }
    }
}

String state() {
    var parts = new StringJoiner(" ");
    for (var record : catalog.tables()) {
        var table = record.table();
        parts.add(table.id() + ":" + table.name().table() + ":" + table.schema().version());
    }
    for (var region : catalog.regions()) {
        parts.add(region.id() + ":" + region.wal().topic() + ":" + region.lastEpoch());
    }
    return parts.toString();
}

boolean mostly() {
    return random.nextInt(8) > 0;
}

<T> Optional<T> any(Collection<T> all) {
    return all.stream().skip(random.nextInt(Math.max(1, all.size()))).findFirst();
}

Node node() {
    var peer = new PeerId(random.nextInt(3));
    var other = new Node(peer, new Incarnation(1, random.nextInt(20)));
    return mostly() ? catalog.node(peer).map(NodeRecord::node).orElse(other) : other;
}

ProcedureId fresh() {
    return new ProcedureId(new UUID(7, mostly() ? ++counter : counter));
}

Optional<Procedure> running() {
    boolean isAny = !mostly();
    return any(catalog.procedures().stream().filter(each -> isAny || !each.finished()).toList());
}

TableSchema schema(int version) {
    var time = new Column(1, "ts", ColumnType.TIMESTAMP_SECOND, Column.Semantic.TIMESTAMP, false);
    return new TableSchema(version, List.of(time), MergeMode.APPEND);
}

Change change() {
    var table = any(catalog.tables()).map(TableRecord::table);
    var id = table.map(Table::id).orElse(TableId.FIRST);
    var procedure = running().map(Procedure::id).orElseGet(this::fresh);
    int version = table.map(each -> each.schema().version()).orElse(1) + (mostly() ? 1 : 2);
    return switch (random.nextInt(40)) {
        case 0 -> new Change.Initialize(new ClusterId(new UUID(1, random.nextInt(9))));
        case 1 -> new Change.ConfigureWal(partitions());
        case 2 -> register();
        case 3 -> mostly() ? new Change.Noop() : new Change.NodeLeft(node());
        case 4, 5, 6 -> new Change.StorageProven(node());
        case 7, 8, 9 -> create();
        case 10, 11 -> new Change.SubmitAlter(fresh(), id, schema(version), now);
        case 12, 13, 14 -> new Change.AlterDone(procedure, now);
        case 15 -> new Change.DropTable(fresh(), id, now);
        case 16 -> new Change.TableGone(procedure, now);
        case 17 -> new Change.Pin(procedure);
        case 18 -> new Change.Cancel(procedure);
        case 19, 20, 21, 22 -> any(catalog.regions()).map(this::submit).orElseGet(this::register);
        default -> save();
    };
}

List<WalPartition> partitions() {
    var numbers = IntStream.range(0, random.nextInt(4));
    return numbers.mapToObj(number -> new WalPartition("wal-" + number, 0)).toList();
}

Change register() {
    var node = new Node(node().peer(), new Incarnation(1, random.nextInt(60)));
    var known = catalog.node(node.peer()).map(NodeRecord::node).filter(_ -> mostly());
    var address = new Address("127.0.0.1", 4101);
    return new Change.RegisterNode(node, address, address, "0.1", now, known);
}

Change create() {
    var middle = new Literal.Whole(5);
    var less = new PartitionExpr.Comparison("ts", PartitionExpr.Operator.LT, middle);
    var rest = new PartitionExpr.Comparison("ts", PartitionExpr.Operator.GT_EQ, middle);
    var rule = new PartitionRule(List.of("ts"), List.of(less, rest));
    var placements = Stream.generate(() -> new Change.Placement(fresh(), node()));
    return new Change.CreateTable(
            TableName.of("t" + random.nextInt(6)),
            schema(1),
            rule,
            new TreeMap<>(Map.of("append_mode", "true")),
            placements.limit(mostly() ? 2 : 1).toList(),
            now);
}

Node leader(RegionRecord region) {
    return region.leadership() instanceof Leadership.Led led && mostly() ? led.leader() : node();
}

Change submit(RegionRecord region) {
    var source = Optional.of(leader(region).peer());
    var plan =
            new Plan(
                    region.id(),
                    Plan.Cause.ORDERED,
                    source,
                    node().peer(),
                    Plan.Limits.DEFAULT,
                    now);
    var state = random.nextInt(3) > 0 ? new MigrationState.Opening() : migration(region);
    var request = Optional.of("request " + random.nextInt(30)).filter(_ -> random.nextBoolean());
    return new Change.SubmitMigration(fresh(), plan, state, request);
}

MigrationState migration(RegionRecord region) {
    var epoch = mostly() ? region.lastEpoch().next() : region.lastEpoch();
    return switch (random.nextInt(10)) {
        case 0 -> new MigrationState.Opening();
        case 1, 2 -> new MigrationState.CatchingUp();
        case 3, 4, 5 -> new MigrationState.HandingOver(leader(region), node(), epoch);
        case 6 -> new MigrationState.Reclaiming(node(), epoch);
        case 7, 8 -> new MigrationState.Completed();
        default -> new MigrationState.RolledBack("random", MigrationState.Ending.FAILED);
    };
}

Change save() {
    if (!(running().orElse(null) instanceof Procedure.Migrating known)) {
        return new Change.RaiseLongestLease(Duration.ofSeconds(random.nextInt(9)));
    }
    var region = catalog.region(known.plan().region()).or(() -> any(catalog.regions()));
    var state = region.map(this::migration).orElseGet(MigrationState.Completed::new);
    long expected = known.version() - (mostly() ? 0 : 1);
    var measured = mostly() ? Measured.NOTHING : measured();
    return new Change.SaveMigration(known.id(), expected, state, measured, now);
}

Measured measured() {
    var sum = new UnflushedSum(1, 2, 3);
    var certificate =
            new Certificate(
                    Optional.of(new Epoch(1)).filter(_ -> random.nextBoolean()),
                    new Epoch(2),
                    new WalOffset(400),
                    9,
                    "digest",
                    Optional.of(sum).filter(_ -> random.nextBoolean()),
                    sum,
                    Optional.of(true).filter(_ -> random.nextBoolean()),
                    random.nextInt(2));
    var gap = Optional.of(Duration.ofMillis(3));
    return new Measured(Optional.of(12L), gap, Optional.of(certificate), gap);
}
