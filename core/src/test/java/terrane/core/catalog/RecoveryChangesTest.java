package terrane.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.core.catalog.CatalogTown.CPU;
import static terrane.core.catalog.CatalogTown.NOW;
import static terrane.core.catalog.CatalogTown.REGION;
import static terrane.core.catalog.CatalogTown.procedure;

import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.bytes.Golden;
import terrane.core.recovery.CatalogCopy;
import terrane.core.recovery.CopyMode;
import terrane.core.recovery.Era;
import terrane.core.recovery.NumberedCopy;
import terrane.core.recovery.RecoveryCodec;
import terrane.core.recovery.RegionEvidence;
import terrane.core.recovery.WalReplacement;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

class RecoveryChangesTest {
    private static final RegionId SECOND = TableId.FIRST.region(1);
    private static final WalPartition WAL = new WalPartition("wal-0", 0);
    private static final WalPartition SUCCESSOR = new WalPartition("wal-0-r1", 0);

    private final CatalogTown town = CatalogTown.withTable();
    private final Catalog catalog = town.catalog;
    private final TreeMap<RegionId, RegionEvidence> stored = new TreeMap<>();

    private void store(RegionId region, int schemaVersion, ProcedureId... holds) {
        var schema = CatalogTown.schema(schemaVersion);
        var held = new TreeMap<ProcedureId, TableSchema>();
        List.of(holds).forEach(id -> held.put(id, schema));
        stored.put(
                region,
                new RegionEvidence(region, new Epoch(9), WAL, WalOffset.ZERO, schema, held, 5));
    }

    private List<String> recover() {
        var findings =
                new RecoveryChanges(catalog, stored, NOW, Randomness.system())
                        .apply(new Era(1), new TableId(2_000), FormatLevel.RELEASE_2);
        assertThat(CatalogTown.bytes(CatalogTown.decoded(town.bytes()))).isEqualTo(town.bytes());
        return findings;
    }

    @Test
    void aRecoveredCatalogBeginsItsEraAboveAllIdsAndEpochs() {
        store(REGION, 1);
        store(SECOND, 1);

        assertThat(recover()).isEmpty();
        assertThat(Era.isAtStart(catalog.version())).isTrue();
        assertThat(town.region().lastEpoch()).isEqualTo(new Era(1).firstEpoch());
        assertThat(catalog.fit(town.region().leadership().leaseHolder())).isFalse();
        assertThat(RecoveryChanges.nextTable(catalog).value()).isGreaterThan(1_000_000);
    }

    @Test
    void anAlterThatReachedOnlyOneRegionGoesOn() {
        town.done(new Change.SubmitAlter(procedure(7), TableId.FIRST, CatalogTown.schema(2), NOW));
        store(REGION, 3);
        store(SECOND, 2);

        assertThat(recover()).singleElement().asString().contains("public.cpu was altered");
        assertThat(catalog.table(CPU).orElseThrow().table().schema().version()).isEqualTo(3);
        assertThat(TableChanges.altering(catalog, TableId.FIRST).orElseThrow().schema().version())
                .isEqualTo(3);
    }

    @Test
    void aNewerTableComesBackOnlyIfItNeedsNoPartitionRule() {
        store(new TableId(1025).region(0), 1);
        store(new TableId(1026).region(0), 1);
        store(new TableId(1026).region(1), 1);

        assertThat(recover())
                .satisfiesExactly(
                        line -> assertThat(line).contains("recovered.table_1025"),
                        line -> assertThat(line).contains("regions/1026/", "rows_in_files=10"),
                        line -> assertThat(line).contains("public.cpu has nothing on storage"));
        assertThat(catalog.table(TableName.of("recovered", "table_1025"))).isPresent();
        assertThat(catalog.table(new TableId(1026))).isEmpty();
    }

    @Test
    void snapshotsAreThoseThatTheManifestsHold() {
        town.done(new Change.CreateSnapshot(procedure(6), "dropped", TableId.FIRST, false, NOW));
        town.done(new Change.HoldRegion(procedure(6), REGION, new Snapshot.Held(2, 1, 1), NOW));
        store(REGION, 1, procedure(7), procedure(8));
        store(SECOND, 1, procedure(7));

        assertThat(recover()).hasSize(3);
        assertThat(catalog.snapshots())
                .filteredOn(snapshot -> !snapshot.isReleasing())
                .extracting(Snapshot::id)
                .containsExactly(procedure(7));
    }

    @Test
    void aReplacementMovesOnlyItsRegionsAndOnlyOnce() {
        var change = new Change.ReplaceWal(SUCCESSOR, List.of(REGION, SECOND), NOW);
        var other = catalog.region(SECOND);
        town.done(change);
        var moved = town.region();
        town.done(change);

        assertThat(town.region()).isEqualTo(moved);
        assertThat(moved.wal()).isEqualTo(SUCCESSOR);
        assertThat(moved.flushed()).isEqualTo(SUCCESSOR.firstOffset());
        assertThat(catalog.fit(moved.leadership().leaseHolder())).isFalse();
        assertThat(catalog.region(SECOND)).isEqualTo(other);
        assertThat(catalog.walPartitions())
                .containsExactly(SUCCESSOR, new WalPartition("wal-1", 0));
    }

    @Test
    void theOutlineChangesWithTablesAndNotWithLeadersOrOffsets() {
        var before = new CatalogOutline(catalog);
        town.submit(9);
        town.done(
                new Change.CommitFlushed(List.of(new Change.FlushedTo(REGION, new WalOffset(7)))));
        assertThat(new CatalogOutline(catalog).isSameAs(before)).isTrue();

        town.done(new Change.RenameTable(TableId.FIRST, TableName.of("mem")));
        assertThat(new CatalogOutline(catalog).isSameAs(before)).isFalse();
    }

    @Test
    void whatARecoveryStoresStaysReadable() {
        var copy = new NumberedCopy(7, true, CatalogCopy.of(catalog, CopyMode.ALL, NOW));
        var losses =
                List.of(
                        new WalReplacement.Loss(REGION, Optional.of(NOW)),
                        new WalReplacement.Loss(SECOND, Optional.empty()));
        var replacement = new WalReplacement(SUCCESSOR, "id", List.of(WAL), losses, NOW);
        var change = new Change.ReplaceWal(SUCCESSOR, List.of(REGION), NOW);

        Golden.check("catalog-copy-1", RecoveryCodec.encode(copy));
        Golden.check("wal-replacement-1", RecoveryCodec.encode(replacement));
        Golden.check("catalog-changes-wal-1", ChangeCodec.encode(change));
        assertThat(RecoveryCodec.encode(RecoveryCodec.decodeCopy(Golden.read("catalog-copy-1"))))
                .isEqualTo(RecoveryCodec.encode(copy));
        assertThat(RecoveryCodec.decodeReplacement(RecoveryCodec.encode(replacement)))
                .isEqualTo(replacement);
        assertThat(ChangeCodec.decode(ChangeCodec.encode(change))).isEqualTo(change);
    }

    @Test
    void everyDamagedByteOfACopyIsNoticed() {
        byte[] bytes =
                RecoveryCodec.encode(
                        new NumberedCopy(1, false, CatalogCopy.of(catalog, CopyMode.OFF, NOW)));
        for (int i = 0; i < bytes.length; i++) {
            byte[] damaged = bytes.clone();
            damaged[i] ^= 4;
            assertThatThrownBy(() -> RecoveryCodec.decodeCopy(damaged))
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
    }
}
