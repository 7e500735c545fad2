package terrane.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.bytes.Golden;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.CatalogObject.FlowProgress;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// Databases, views and flows in the catalog.
class ObjectChangesTest {
    private static final TableName NAME = TableName.of("d", "x");
    private static final CatalogObject.Query QUERY =
            new CatalogObject.Query("SELECT 1", "d", "CREATE");
    private static final CatalogObject DATABASE =
            new CatalogObject.Database("d", new TreeMap<>(Map.of("ttl", "1h")));
    private static final CatalogObject VIEW = new CatalogObject.View(NAME, QUERY, List.of());
    private static final Flow FLOW =
            new Flow(
                    NAME,
                    QUERY,
                    new CatalogObject.FlowOptions(
                            NAME, Duration.ofSeconds(5), Optional.empty(), ""),
                    List.of(NAME),
                    Optional.of("ann"),
                    Instant.EPOCH,
                    Instant.EPOCH,
                    FlowProgress.NONE);

    private final Catalog catalog = CatalogTown.decoded(CatalogTown.withTable().bytes());

    static List<Change> oneOfEach() {
        return List.of(create(DATABASE), create(VIEW), create(FLOW));
    }

    private static Change create(CatalogObject object) {
        return new Change.ReplaceObjects(List.of(CatalogObject.Replacement.create(object)));
    }

    private static Change replace(CatalogObject object, Optional<CatalogObject> wanted) {
        return new Change.ReplaceObjects(
                List.of(new CatalogObject.Replacement(object.key(), Optional.of(object), wanted)));
    }

    private static Change lease(int frontend) {
        return replace(
                FLOW,
                Optional.of(
                        FLOW.with(FlowProgress.NONE.leased(Optional.of(new UUID(0, frontend))))));
    }

    @Test
    void documentsAndLeasesOutliveTheLogAndASnapshot() {
        var objects =
                List.of(
                        DATABASE,
                        new CatalogObject.Document(
                                new ObjectKey(ObjectKey.Kind.PIPELINE, NAME),
                                "a: b",
                                Optional.empty(),
                                Instant.EPOCH),
                        new CatalogObject.Document(
                                new ObjectKey(ObjectKey.Kind.RULES, NAME),
                                "groups:",
                                Optional.of("ann"),
                                Instant.EPOCH),
                        new CatalogObject.GroupLease(NAME, new UUID(1, 2), 3));
        objects.forEach(
                object -> catalog.apply(ChangeCodec.decode(ChangeCodec.encode(create(object)))));
        Golden.check("catalog-documents-1", CatalogTown.bytes(catalog));
        var restored = CatalogTown.decoded(CatalogTown.bytes(catalog));
        objects.forEach(object -> assertThat(restored.object(object.key())).contains(object));
    }

    @Test
    void objectsOutliveTheLogAndASnapshot() {
        oneOfEach()
                .forEach(change -> catalog.apply(ChangeCodec.decode(ChangeCodec.encode(change))));
        Golden.check("catalog-objects-1", CatalogTown.bytes(catalog));
        assertThat(
                        CatalogTown.decoded(CatalogTown.bytes(catalog))
                                .changesSince(0)
                                .objects()
                                .changed())
                .containsExactly(DATABASE, CatalogObject.PUBLIC, VIEW, FLOW);
    }

    @Test
    void onlyOneFrontendGetsALeaseAndMayAskAgain() {
        oneOfEach().forEach(catalog::apply);
        assertThat(catalog.apply(lease(1))).isInstanceOf(ChangeResult.Done.class);
        assertThat(catalog.apply(lease(2))).isInstanceOf(ChangeResult.Stale.class);
        assertThat(catalog.apply(lease(1))).isInstanceOf(ChangeResult.Done.class);
    }

    @Test
    void tableNeedsItsDatabaseAndInheritsItsTtl() {
        assertThat(catalog.apply(CatalogTown.create(NAME, 40)))
                .isInstanceOf(ChangeResult.Refused.class);
        catalog.apply(create(DATABASE));
        catalog.apply(CatalogTown.create(NAME, 40));
        assertThat(catalog.table(NAME).orElseThrow().table().options())
                .containsEntry(TableSchema.DATABASE_TTL, "1h");
        assertThat(catalog.apply(create(VIEW))).isInstanceOf(ChangeResult.Refused.class);
        assertThat(catalog.apply(replace(DATABASE, Optional.empty())))
                .isInstanceOf(ChangeResult.Refused.class);
    }

    @Test
    void frontendsGetWhatHasChangedAndEverythingAfterADrop() {
        catalog.apply(create(DATABASE));
        long version = catalog.version();
        catalog.apply(create(VIEW));
        assertThat(catalog.changesSince(version).objects())
                .isEqualTo(new CatalogObject.Delta(false, List.of(VIEW)));
        catalog.apply(replace(VIEW, Optional.empty()));
        assertThat(catalog.changesSince(version).objects())
                .isEqualTo(new CatalogObject.Delta(true, List.of(DATABASE, CatalogObject.PUBLIC)));
        assertThat(catalog.changesSince(catalog.version()).empty()).isTrue();
    }

    @Test
    void logicalTablesAreCreatedAllOrNoneAndKeepTheirPhysicalTable() {
        catalog.apply(create(DATABASE));
        catalog.apply(CatalogTown.create(NAME, 40));
        var physical = catalog.table(NAME).orElseThrow().table().id();
        var up =
                new CatalogObject.LogicalTable(
                        TableName.of("d", "up"), physical, "1", List.of("job"));
        var namesake = new CatalogObject.LogicalTable(NAME, physical, "2", List.of());
        var both =
                new Change.ReplaceObjects(
                        List.of(
                                CatalogObject.Replacement.create(up),
                                CatalogObject.Replacement.create(namesake)));
        assertThat(catalog.apply(both)).isInstanceOf(ChangeResult.Refused.class);
        assertThat(catalog.object(up.key())).isEmpty();

        catalog.apply(ChangeCodec.decode(ChangeCodec.encode(create(up))));
        assertThat(CatalogTown.decoded(CatalogTown.bytes(catalog)).object(up.key())).contains(up);
        assertThat(catalog.apply(CatalogTown.create(up.name(), 50)))
                .isInstanceOf(ChangeResult.Refused.class);
        assertThat(ObjectChanges.dropObstacle(catalog, physical)).isPresent();
    }

    @Test
    void replacedViewStaysWithinTheLimit() {
        oneOfEach().forEach(catalog::apply);
        var large =
                new CatalogObject.View(
                        NAME, new CatalogObject.Query("x".repeat(5 << 20), "d", ""), List.of());
        assertThat(catalog.apply(replace(VIEW, Optional.of(large))))
                .isInstanceOf(ChangeResult.Refused.class);
    }
}
