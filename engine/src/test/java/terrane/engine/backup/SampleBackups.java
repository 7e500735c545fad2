package terrane.engine.backup;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.access.AccessScope;
import terrane.core.access.AccessToken;
import terrane.core.access.Grant;
import terrane.core.access.PasswordVerifier;
import terrane.core.access.Privilege;
import terrane.core.access.User;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.manifest.RegionPaths;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// A backup with one of everything. The golden file of form 2 has it, so it never changes.
final class SampleBackups {
    static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    static final Instant TIME = Instant.ofEpochMilli(1_780_000_000_123L);
    static final TableId CPU = new TableId(1087);
    static final CatalogObject.Query QUERY =
            new CatalogObject.Query("SELECT 1", "public", "CREATE");

    static final CatalogObject.Database PUBLIC =
            new CatalogObject.Database("public", new TreeMap<>(Map.of("ttl", "30d")));

    static final CatalogObject.LogicalTable UP =
            new CatalogObject.LogicalTable(TableName.of("up"), CPU, "3fa9c2d1:up", List.of("job"));

    static final List<User> USERS =
            List.of(
                    new User(
                            "ann",
                            Optional.of(new PasswordVerifier("scram of ann", Optional.of("sha2"))),
                            List.of(new AccessToken("grafana", "hash", TIME, Optional.empty())),
                            List.of("managers"),
                            List.of(new Grant(Privilege.READ, new AccessScope.OneDatabase("a")))),
                    new User(
                            "managers",
                            Optional.empty(),
                            List.of(),
                            List.of(),
                            List.of(new Grant(Privilege.ADMIN, new AccessScope.Everything()))));

    private SampleBackups() {}

    static DataFile file(long number, long minTime, long offset, boolean hasState) {
        return new DataFile(
                RegionPaths.newFile(new Epoch(3), number),
                1,
                2,
                minTime,
                minTime + 1_000,
                new WalOffset(offset),
                new WalOffset(offset),
                1,
                hasState);
    }

    static Table table(TableId id, String name) {
        var cpu = BackupStoreTest.backup("any", List.of()).tables().getFirst().table();
        return new Table(id, TableName.of(name), cpu.schema(), cpu.partitions());
    }

    /// It has read the region of [#CPU] below offset 50, and is running.
    static Flow flow(String source, String sink) {
        return new Flow(
                TableName.of(source + "_to_" + sink),
                QUERY,
                new CatalogObject.FlowOptions(
                        TableName.of(sink), Duration.ofSeconds(5), Optional.empty(), ""),
                List.of(TableName.of(source)),
                Optional.of("ann"),
                TIME,
                TIME,
                new CatalogObject.FlowProgress(
                        Optional.of(new UUID(3, 4)),
                        List.of(new CatalogObject.SourceOffset(CPU.region(0), new WalOffset(50))),
                        Optional.of(TIME),
                        7,
                        ""));
    }

    private static CatalogObject document(ObjectKey.Kind kind) {
        return new CatalogObject.Document(
                new ObjectKey(kind, TableName.of("file")), "a: b", Optional.of("ann"), TIME);
    }

    static Backup whole() {
        var files = List.of(file(1, 0, 10, false), file(2, 900_000, 60, false));
        var objects =
                List.of(
                        PUBLIC,
                        flow("cpu", "sink"),
                        new CatalogObject.View(TableName.of("busy"), QUERY, List.of()),
                        UP,
                        document(ObjectKey.Kind.PIPELINE),
                        document(ObjectKey.Kind.RULES));
        return new Backup(
                CLUSTER,
                "20261222T050000Z",
                TIME,
                BackupStoreTest.backup("any", files).tables(),
                Optional.of(new Backup.Definitions(true, objects, Optional.of(USERS))));
    }
}
