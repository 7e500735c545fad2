package terrane.sim.cluster;

import terrane.core.Incarnation;
import terrane.core.RegionId;
import terrane.core.table.TableName;
import terrane.engine.manifest.ManifestBundle;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.manifest.RegionPaths;
import terrane.frontend.protocol.influx.LineParser;
import terrane.frontend.protocol.influx.MeasurementRows;
import terrane.frontend.protocol.influx.Precision;
import terrane.frontend.write.AutoSchema;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.sim.storage.SimStorage;
import terrane.sim.world.RunFolder;
import terrane.sim.world.World;
import terrane.wire.message.FrontendRequest;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Runs one seed of the scenario in which a write creates many tables, whose first manifests lie in
/// bundles while datanodes end, storage fails, tables are flushed and dropped, or the catalog is
/// lost.

public final class NewTablesRun {
    public static final String SCENARIO = "new-tables";

    private static final int TABLES = 90;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final World world;
    private final SimCluster cluster;
    private final FrontendClient clients;

    private NewTablesRun(SimCluster cluster) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.clients = new FrontendClient(cluster);
    }

    /// @return the problems
    public static List<String> execute(long seed) {
        return worldAfter(seed).failures();
    }

    /// @return the digest of all that happened
    public static String digest(long seed) {
        return worldAfter(seed).trace().digest();
    }

    private static World worldAfter(long seed) {
        var world = new World(seed);
        var shape = seed % 2 == 0 ? SimCluster.Shape.USUAL : SimCluster.Shape.FLUSHING;
        try (var folder = new RunFolder();
                var cluster = new SimCluster(world, shape, folder.path())) {
            new NewTablesRun(cluster).run(Math.floorMod(seed, 5));
        }
        return world;
    }

    private void run(int story) {
        world.run(Duration.ofSeconds(10));
        new Workload(cluster).markStorage();
        world.run(Duration.ofSeconds(1));
        cluster.storage().onCreate(this::checkOrder);
        switch (story) {
            case 0 -> failDuringCreation();
            case 1 -> failDuringUnpacking();
            case 2 -> dropSome();
            case 3 -> loseCatalog();
            default -> loseLog();
        }
        cluster.healAll();
        world.run(Duration.ofSeconds(30));
        expect(
                world.run(() -> cluster.findUnsettled().isEmpty(), TIMEOUT),
                "the cluster has not recovered");
        checkFolders();
        write();
    }

    private void failDuringCreation() {
        world.after(Duration.ofSeconds(20), () -> cluster.storage().setFaultPercent(0));
        cluster.storage().setFaultPercent(world.random().percent(50) ? 20 : 0);
        cluster.storage()
                .onCreate((name, _) -> {
                    if (name.startsWith(ManifestBundle.FOLDER) && world.random().percent(50)) {
                        world.after(
                                world.random().between(Duration.ZERO, Duration.ofMillis(5)),
                                this::failDatanode);
                    }
                });
        write();
    }

    private void failDuringUnpacking() {
        writeIntoBundles();
        cluster.storage().setFaultPercent(world.random().percent(50) ? 20 : 0);
        for (int i = 0; i < 2; i++) {
            world.run(world.random().between(Duration.ZERO, Duration.ofSeconds(14)));
            failDatanode();
        }
    }

    private void failDatanode() {
        var host = world.random().pick(cluster.datanodes());
        if (world.random().percent(50)) {
            host.kill(Duration.ofSeconds(1));
        } else {
            host.pause(SimCluster.LEASE.multipliedBy(2), false);
        }
    }

    private void dropSome() {
        writeIntoBundles();
        for (int i = 0; i < TABLES; i += 10) {
            var drop = new FrontendRequest.DropTable(TableName.of("t" + i), true, true);
            change(parts -> parts.changer().drop(drop));
        }
    }

    /// No copy of the catalog has the tables, and no datanode unpacks them.
    private void loseCatalog() {
        cluster.metasrvs().forEach(host -> cluster.network().cut(host.name(), SimStorage.HOST));
        writeIntoBundles();
        cluster.datanodes().forEach(host -> host.kill(Duration.ofSeconds(1)));
        cluster.metasrvs().forEach(host -> host.kill(Duration.ofSeconds(1)));
        cluster.raft().loseFolders();
        var copy = new RecoveryOperator(cluster).recoverCatalog();
        expect(
                copy.isPresent() && copy.get().catalog().regions().size() == TABLES,
                "a recovery has missed tables");
        copy.ifPresent(cluster.raft()::recoverFolders);
    }

    private void loseLog() {
        writeIntoBundles();
        cluster.datanodes().forEach(host -> host.kill(Duration.ofSeconds(5)));
        cluster.raft().committed().walPartitions().forEach(cluster.broker()::lose);
        expect(new RecoveryOperator(cluster).recoverWal(cluster.broker()), "recover wal fails");
    }

    private void writeIntoBundles() {
        write();
        expect(!cluster.storage().names(ManifestBundle.FOLDER).isEmpty(), "no bundle was made");
    }

    /// Writes a line to each table. The checkers of the cluster compare each manifest with the log.
    private void write() {
        byte[] lines =
                IntStream.range(0, TABLES)
                        .mapToObj(i -> "t" + i + ",host=a v=1i\n")
                        .collect(Collectors.joining())
                        .getBytes(StandardCharsets.UTF_8);
        var keys = new IdempotencyKeyFactory(new Incarnation(7, world.random().nextLong()));
        change(parts -> {
            var deadline = parts.writer().deadline();
            var points = LineParser.parse(lines, lines.length, Precision.parse(""), 1);
            var rows =
                    new AutoSchema(parts.cache(), parts.changer())
                            .bind(MeasurementRows.of("public", points), deadline);
            var _ =
                    parts.writer()
                            .writeBatches(
                                    parts.writer().split(rows, false), keys.fresh(), deadline);
        });
    }

    private void change(SimClient.Change change) {
        expect(
                world.run(SimClient.begin(cluster, clients, change), TIMEOUT),
                "a request does not succeed");
    }

    /// A snapshot of a region that was never flushed holds version 1.
    private void checkOrder(String name, byte[] content) {
        if (name.contains("/manifest/")) {
            var region = ManifestCodec.decode(content).region();
            expect(
                    name.equals(firstVersion(region))
                            || cluster.storage().content(firstVersion(region)).isPresent(),
                    "a later version precedes the first: " + name);
        }
    }

    private void checkFolders() {
        var wanted =
                cluster.raft().committed().regions().stream()
                        .map(region -> firstVersion(region.id()))
                        .toList();
        var stored =
                cluster.storage().names("regions/").stream()
                        .filter(name -> name.endsWith(RegionPaths.manifest("/", 1)))
                        .toList();
        expect(stored.containsAll(wanted), "a region has no manifest");
        expect(wanted.containsAll(stored), "a dropped region has come back");
    }

    private static String firstVersion(RegionId region) {
        return RegionPaths.manifest(new RegionPaths(region).folder(), 1);
    }

    private void expect(boolean holds, String problem) {
        if (!holds && world.failures().isEmpty()) {
            world.fail(problem);
        }
    }
}
