package terrane.cli.upgrade.format1;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.cli.upgrade.format1.OldCluster.METASRVS;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.cli.upgrade.StoredFormat;
import terrane.cli.upgrade.format1.Conversion.Outcome;
import terrane.core.ClusterId;
import terrane.core.FormatLevel;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.RegionRecord;
import terrane.core.time.SystemClock;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.storage.StorageMark;
import terrane.metasrv.raft.CatalogBackup;
import terrane.metasrv.raft.MemberFolder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/// Converts the folder of release d82b49eb without processes. `ConversionE2E` compares the answers
/// of a converted cluster with those of the release.
class ConversionTest {
    private final Path folder;
    private final OldCluster cluster;

    /// Stands for the end of the process.
    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    ConversionTest(@TempDir Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        this.cluster = new OldCluster(folder.resolve("it's [a] cluster"));
    }

    private static Catalog catalog(OldCluster cluster) throws InterruptedException {
        return new ConversionStore(cluster.store()).catalog().orElseThrow();
    }

    /// What each region has: its offsets, keys, and every file's rows. Checks that it has no other
    /// objects.
    private static Map<RegionId, String> regions(OldCluster cluster)
            throws InterruptedException, SQLException {
        var regions = new TreeMap<RegionId, String>();
        try (var duck = DriverManager.getConnection("jdbc:duckdb:");
                var statement = duck.createStatement()) {
            for (var id : RegionPaths.findAll(cluster.store())) {
                var region = StoredRegion.read(cluster.store(), id);
                assertThat(region.orphans()).isEmpty();
                assertThat(region.versions()).hasSize(1);
                var manifest = region.manifest();
                var text =
                        new StringBuilder(
                                manifest.flushed()
                                        + " "
                                        + manifest.fenceEpoch()
                                        + " "
                                        + manifest.keys());
                for (var file : manifest.files()) {
                    assertThat(file.lastOffset()).isLessThan(manifest.flushed());
                    var path =
                            cluster.root
                                    .resolve("storage")
                                    .resolve(new RegionPaths(id).object(file))
                                    .toString();
                    var source =
                            "read_parquet('" + path.replace("'", "''").replace("[", "[[]") + "')";
                    var sql =
                            "SELECT count(*) || ' ' || sum(hash(f::VARCHAR)) FROM " + source + " f";
                    try (var rows = statement.executeQuery(sql)) {
                        rows.next();
                        text.append(", ").append(rows.getString(1));
                    }
                }
                regions.put(id, text.toString());
            }
        }
        assertThat(regions.keySet())
                .containsExactlyElementsOf(
                        catalog(cluster).regions().stream().map(RegionRecord::id).toList());
        return regions;
    }

    private Map<RegionId, String> expectedRegions() throws Exception {
        var undisturbed = new OldCluster(folder.resolve("undisturbed"));
        undisturbed.convert(METASRVS);
        return regions(undisturbed);
    }

    /// @return whether the conversion ended before the crash
    private static boolean convertUntil(OldCluster cluster, int changes) throws Exception {
        var left = new AtomicInteger(changes);
        cluster.onChange =
                () -> {
                    if (left.decrementAndGet() <= 0) {
                        throw new Crash();
                    }
                };
        try {
            return cluster.convert(METASRVS) == Outcome.CONVERTED;
        } catch (Crash e) {
            assertThat(METASRVS)
                    .allMatch(
                            id -> StoredFormat.of(cluster.metasrv(id)) == StoredFormat.CONVERTING);
            return false;
        } finally {
            cluster.onChange = () -> {};
        }
    }

    @Test
    void format1IsRecognisedUntilItIsConvertedAndKeptUntilItIsDeleted() throws Exception {
        var before = cluster.files();
        assertThat(StoredFormat.of(cluster.metasrv("0"))).isEqualTo(StoredFormat.FORMAT_1);
        assertThat(StoredFormat.of(cluster.store())).isEqualTo(StoredFormat.FORMAT_1);
        cluster.conversion(METASRVS).describe();
        var old =
                new OldState(
                        METASRVS.stream().map(cluster::metasrv).map(MetasrvFolder::new).toList(),
                        cluster.store());
        assertThatThrownBy(() -> old.delete(cluster.screen())).hasMessageContaining("is needed");
        assertThat(cluster.files()).isEqualTo(before);

        assertThat(cluster.convert(METASRVS)).isEqualTo(Outcome.CONVERTED);

        assertThat(StoredFormat.of(cluster.metasrv("0"))).isEqualTo(StoredFormat.OTHER);
        assertThat(StoredFormat.of(cluster.store())).isEqualTo(StoredFormat.OTHER);
        assertThat(cluster.conversion(METASRVS).isDue()).isFalse();
        assertThat(StorageMark.read(cluster.store()))
                .contains(
                        new StorageMark(
                                catalog(cluster).cluster().orElseThrow(), FormatLevel.CURRENT));
        assertThat(new HashSet<>(cluster.files().values()).containsAll(before.values()))
                .as("every old file is kept")
                .isTrue();

        var regions = regions(cluster);
        old.delete(cluster.screen());
        assertThat(old.describe()).isEmpty();
        assertThat(regions(cluster)).isEqualTo(regions);
    }

    @Test
    void backupOfFormat1IsNamedAndOneOfLaterFormatsIsNot() {
        var snapshot = new MetasrvFolder(cluster.metasrv("0")).readLog().snapshot().orElseThrow();
        var backup =
                "terrane metasrv backup, form 1\n"
                        + Base64.getMimeEncoder().encodeToString(snapshot);

        assertThatThrownBy(() -> StoredFormat.checkBackup(backup)).hasMessageContaining("format 1");
        assertThat(OldBackup.isFormat1(CatalogBackup.of(new Catalog()))).isFalse();
    }

    @Test
    void logWithoutASnapshotIsRecognised() throws Exception {
        for (var file : cluster.files().keySet()) {
            if (file.toString().contains("/sm/")) {
                Files.delete(cluster.root.resolve(file));
            }
        }

        assertThat(StoredFormat.of(cluster.metasrv("0"))).isEqualTo(StoredFormat.FORMAT_1);
        cluster.convert(METASRVS);
        assertThat(regions(cluster)).isEqualTo(expectedRegions());
    }

    @Test
    void conversionThatCrashesAgainAndAgainEndsAsAnUndisturbedOne() throws Exception {
        int attempts = 1;
        while (!convertUntil(cluster, attempts)) {
            attempts++;
        }

        assertThat(attempts).isGreaterThan(15);
        assertThat(regions(cluster)).isEqualTo(expectedRegions());
    }

    @Test
    @Tag("soak")
    void crashAtAnyChangeLosesNothing() throws Exception {
        var expected = expectedRegions();
        boolean hasEnded = false;
        for (int changes = 1; !hasEnded; changes++) {
            var crashing = new OldCluster(folder.resolve("crash-" + changes));
            hasEnded = convertUntil(crashing, changes);
            if (!hasEnded) {
                crashing.convert(METASRVS);
            }
            assertThat(regions(crashing)).as("crash at change %d", changes).isEqualTo(expected);
        }
    }

    @Test
    void metasrvsOnThreeMachinesConvertTheNewestLogOfAMajority() throws Exception {
        for (var file : cluster.files().keySet()) { // metasrv 1 has missed the second run
            if (file.startsWith("metasrv-1") && file.toString().contains("/log_")) {
                Files.delete(cluster.root.resolve(file));
            }
        }

        assertThat(cluster.convert(List.of("0"))).isEqualTo(Outcome.NEEDS_MAJORITY);
        assertThat(cluster.convert(List.of("0"))).isEqualTo(Outcome.NEEDS_MAJORITY);
        assertThatThrownBy(() -> MemberFolder.open(cluster.metasrv("0"), Randomness.system()))
                .isInstanceOf(TerraneException.class);
        cluster.onChange =
                () -> {
                    if (Files.exists(cluster.root.resolve("storage/conversion/source"))) {
                        throw new Crash();
                    }
                };
        assertThatThrownBy(() -> cluster.convert(List.of("1"))).isInstanceOf(Crash.class);
        cluster.onChange = () -> {};
        assertThat(StoredFormat.of(cluster.store())).isEqualTo(StoredFormat.CONVERTING);
        assertThat(cluster.convert(List.of("0"))).isEqualTo(Outcome.CONVERTS_ELSEWHERE);
        for (var id : List.of("1", "2", "0")) {
            assertThat(cluster.convert(List.of(id))).isEqualTo(Outcome.CONVERTED);
        }

        assertThat(regions(cluster)).isEqualTo(expectedRegions());
        var snapshots =
                cluster.files().entrySet().stream()
                        .filter(file ->
                                file.getKey()
                                        .toString()
                                        .matches("metasrv-./[^/]+/sm/snapshot\\.[0-9_]+"))
                        .map(Map.Entry::getValue)
                        .toList();
        assertThat(snapshots).hasSize(3).containsOnly(snapshots.getFirst());
    }

    /// The region of the table `events`, which keeps every row.
    private OldCatalog.Region events() {
        var catalog = new MetasrvFolder(cluster.metasrv("0")).readLog().replay();
        var table =
                catalog.tables.values().stream()
                        .filter(each -> each.name().table().equals("events"))
                        .findFirst();
        return Objects.requireNonNull(
                catalog.regions.get(table.orElseThrow().regions().getFirst()));
    }

    /// A record of `events` with one row, under the epoch that was in force last, or an earlier
    /// one.
    private byte[] row(OldCatalog.Region region, int epochsAgo) {
        byte[] record =
                cluster.topics.log(region.wal()).reversed().values().stream()
                        .filter(bytes -> new ByteReader(bytes, 18, 8).i64() == region.id().value())
                        .filter(bytes -> OldRecord.read(bytes).rows().isPresent())
                        .findFirst()
                        .orElseThrow()
                        .clone();
        record[26] = (byte) (region.lastEpoch().value() - epochsAgo);
        return record;
    }

    private long rowCount(RegionId region) throws InterruptedException {
        return StoredRegion.read(cluster.store(), region).manifest().files().stream()
                .mapToLong(Manifest.DataFile::rowCount)
                .sum();
    }

    @Test
    void rowsOfAFencedLeaderAndRecordsOfOthersAreLeftOut() throws Exception {
        var events = events();
        byte[] foreign = row(events, 0);
        foreign[2]++;
        for (byte[] record : List.of(row(events, 0), row(events, 1), foreign, new byte[3])) {
            cluster.topics.append(events.wal(), record);
        }

        cluster.convert(METASRVS);

        assertThat(rowCount(events.id())).isEqualTo(6 + 1);
    }

    @Test
    void rowsThatADatanodeAppendsMeanwhileAreConvertedByTheNextRun() throws Exception {
        var events = events();
        var late = new ArrayList<>(List.of(row(events, 0)));
        cluster.onChange =
                () -> {
                    late.forEach(record -> cluster.topics.append(events.wal(), record));
                    late.clear();
                };

        assertThatThrownBy(() -> cluster.convert(METASRVS)).hasMessageContaining("still appends");
        assertThat(rowCount(events.id())).isEqualTo(6);
        assertThat(cluster.convert(METASRVS)).isEqualTo(Outcome.CONVERTED);
        assertThat(rowCount(events.id())).isEqualTo(6 + 1);
    }

    @Test
    void shortLogIsFilledUpToTheVersionsOfTheRows() throws Exception {
        var partition = events().wal();
        var old = new MetasrvFolder(cluster.metasrv("0")).readLog().replay();
        var plan =
                ConversionPlan.make(
                        old, old.cluster.orElseThrow(), cluster.store(), cluster.screen());
        var log = new UnflushedRecords(cluster.topics, plan.cluster(), folder, new SystemClock());
        log.read(plan.regions(), cluster.screen());
        var wanted = log.end(partition).next().next();

        log.fill(partition, wanted);

        assertThat(cluster.topics.end(partition)).isEqualTo(wanted).isEqualTo(log.end(partition));
        assertThat(cluster.convert(METASRVS)).isEqualTo(Outcome.CONVERTED);
    }

    private void assertRefusedUntouched(String message) throws IOException {
        var before = cluster.files();
        assertThatThrownBy(() -> cluster.convert(METASRVS))
                .isInstanceOf(TerraneException.class)
                .hasMessageContaining(message);
        assertThat(cluster.files()).isEqualTo(before);
    }

    private Path dataFile() throws IOException {
        return cluster.root.resolve(
                cluster.files().keySet().stream()
                        .filter(file -> file.toString().endsWith(".parquet"))
                        .findFirst()
                        .orElseThrow());
    }

    @Test
    void whatIsMissingOrInUseIsRefusedBeforeAnythingChanges() throws Exception {
        try (var _ = new MetasrvFolder(cluster.metasrv("2")).lock()) {
            assertRefusedUntouched("stop every process");
        }
        var events = events();
        cluster.topics.append(events.wal(), Arrays.copyOf(row(events, 0), 40));
        assertRefusedUntouched("terrane region skip");
        cluster.topics.ids.replaceAll((_, _) -> "another");
        assertRefusedUntouched("Kafka does not have the log");
        Files.delete(dataFile());
        assertRefusedUntouched("a data file is missing");
        Files.move(cluster.root.resolve("storage/regions"), folder.resolve("elsewhere"));
        assertRefusedUntouched("none of the cluster's regions");
        new StorageMark(new ClusterId(new UUID(1, 2)), FormatLevel.CURRENT).write(cluster.store());
        assertRefusedUntouched("belongs to another cluster");
    }

    @Test
    void damagedFileStopsTheConversionUntilItIsRestored() throws Exception {
        var file = dataFile();
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, new byte[whole.length]);

        assertThatThrownBy(() -> cluster.convert(METASRVS))
                .hasMessageContaining("a data file is unreadable");

        Files.write(file, whole);
        assertThat(cluster.convert(METASRVS)).isEqualTo(Outcome.CONVERTED);
    }

    @Test
    void oldFoldersBesideAConvertedStorageAreRefused() throws Exception {
        var converted = new OldCluster(folder.resolve("converted"));
        converted.convert(METASRVS);
        Files.move(cluster.root.resolve("storage"), folder.resolve("elsewhere"));
        Files.move(converted.root.resolve("storage"), cluster.root.resolve("storage"));

        assertRefusedUntouched("converted with other folders");
    }

    @Test
    void onlyTheUpgradeCommandUsesTheOldReaders() throws IOException {
        var root = OldCluster.RELEASE.resolve("../../..").normalize();
        var users = new TreeSet<String>();
        try (var modules = Files.list(root)) {
            for (var sources :
                    modules.map(module -> module.resolve("src/main/java"))
                            .filter(Files::exists)
                            .toList()) {
                users.addAll(packagesNaming("terrane.cli.upgrade.format1", sources));
            }
        }

        assertThat(users).containsExactly("terrane/cli/upgrade", "terrane/cli/upgrade/format1");
    }

    private static List<String> packagesNaming(String text, Path sources) throws IOException {
        var packages = new ArrayList<String>();
        try (var files = Files.walk(sources)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file).contains(text)) {
                    packages.add(String.valueOf(sources.relativize(file).getParent()));
                }
            }
        }
        return packages;
    }
}
