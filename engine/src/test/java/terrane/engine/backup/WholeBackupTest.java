package terrane.engine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.engine.backup.SampleBackups.CPU;
import static terrane.engine.backup.SampleBackups.UP;
import static terrane.engine.backup.SampleBackups.flow;
import static terrane.engine.backup.SampleBackups.table;

import org.junit.jupiter.api.Test;

import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.access.Access;
import terrane.core.access.PasswordVerifier;
import terrane.core.access.UserChange;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.CatalogContent;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.scan.TimeRange;
import terrane.core.table.DroppedMetric;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.storage.MemoryObjectStore;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What a backup has besides files, and what a restore makes of it.
class WholeBackupTest {
    private static final TableId NEW = new TableId(2000);

    private final Backup backup = SampleBackups.whole();
    private final RestoreJournal journal = new RestoreJournal(new MemoryObjectStore(), backup);

    @Test
    void indexOfTheSecondFormStaysReadable() throws IOException {
        String golden;
        try (var in = WholeBackupTest.class.getResourceAsStream("/golden/backup-2.hex")) {
            byte[] text = Objects.requireNonNull(in).readAllBytes();
            golden = new String(text, StandardCharsets.US_ASCII).replaceAll("\\s", "");
        }
        assertThat(HexFormat.of().formatHex(BackupCodec.encode(backup))).isEqualTo(golden);
        assertThat(BackupCodec.decode(HexFormat.of().parseHex(golden))).isEqualTo(backup);
    }

    @Test
    void sinksAreCopiedBeforeTheirSources() {
        var raw = table(CPU, "raw");
        var minutes = table(new TableId(1), "minutes");
        var hours = table(new TableId(2), "hours");
        var tables = List.of(raw, minutes, hours);
        var chain = List.of(UP, flow("up", "minutes"), flow("minutes", "hours"));
        assertThat(whole(tables, List.copyOf(chain)).groups())
                .containsExactly(List.of(hours), List.of(minutes), List.of(raw));
        var circle = List.<CatalogObject>of(flow("hours", "minutes"), flow("minutes", "hours"));
        assertThat(whole(tables, circle).groups())
                .containsExactly(List.of(raw), List.of(minutes, hours));
    }

    private static BackupScope whole(List<Table> tables, List<CatalogObject> objects) {
        return new BackupScope(new CatalogContent(tables, objects), Optional.empty());
    }

    @Test
    void backupHasTheFlowsOfItsBeginningAndTheMetricsOfItsEnd() {
        var tables = List.of(table(CPU, "cpu"));
        var early = flow("cpu", "sink");
        var late = early.with(CatalogObject.FlowProgress.NONE);
        var wider = UP.with(List.of("zone"));
        var ofLaterTable = new LogicalTable(TableName.of("late"), NEW, "1:late", List.of());
        var after = new CatalogContent(tables, List.of(late, wider, ofLaterTable));
        assertThat(whole(tables, List.of(CatalogObject.PUBLIC, early, UP)).objects(tables, after))
                .containsExactlyInAnyOrder(CatalogObject.PUBLIC, early, wider);
    }

    @Test
    void logicalTableStandsForItsPhysicalOne() {
        var catalog =
                new CatalogContent(
                        List.of(table(CPU, "cpu"), table(NEW, "other")), backup.objects());
        var scope = new BackupScope(catalog, Optional.of(List.of(UP.name(), TableName.of("cpu"))));
        assertThat(scope.tables()).containsExactly(table(CPU, "cpu"));
        assertThat(scope.objects(scope.tables(), catalog))
                .containsExactly(SampleBackups.PUBLIC, UP);
        assertThatThrownBy(() -> new BackupScope(catalog, Optional.of(List.of(TableName.of("x")))))
                .hasMessageContaining("no such table");
    }

    private RestorePlan plan(List<Table> tables, List<CatalogObject> objects) throws Exception {
        var cluster = new CatalogContent(tables, objects);
        return new RestorePlan(
                backup, RestoreSelection.all(backup, cluster), cluster, journal.read());
    }

    @Test
    void objectsGetTheIdsAndOffsetsOfTheNewCluster() throws Exception {
        var first = plan(List.of(), List.of(CatalogObject.PUBLIC));
        assertThat(first.conflicts()).isEmpty();
        assertThat(first.tables()).hasSize(1);
        assertThat(first.databases()).containsExactly(SampleBackups.PUBLIC);
        journal.addTable(CPU, NEW);
        var tables = List.of(table(NEW, "cpu"));
        var objects = new ArrayList<>(plan(tables, first.databases()).translatedObjects());
        assertThat(objects).contains(new LogicalTable(UP.name(), NEW, UP.dataId(), UP.labels()));
        var progress = ((Flow) objects.get(3)).progress();
        assertThat(progress.lease()).isEmpty();
        assertThat(progress.offsets())
                .containsExactly(new CatalogObject.SourceOffset(NEW.region(0), new WalOffset(1)));
        objects.addAll(first.databases());
        var last = plan(tables, objects);
        assertThat(last.conflicts()).isEmpty();
        assertThat(last.tables()).isEmpty();
        assertThat(last.objects()).isEmpty();
    }

    @Test
    void flowThatHadNotSeenADeleteComputesItsWholeSink() throws Exception {
        journal.addTable(CPU, NEW);
        assertThat(offsetsAfterDeleteAt(49)).hasSize(1);
        assertThat(offsetsAfterDeleteAt(50)).isEmpty();
    }

    private List<CatalogObject.SourceOffset> offsetsAfterDeleteAt(long offset) throws Exception {
        var part = backup.tables().getFirst();
        var deletions = List.of(new Manifest.Deletion(new WalOffset(offset), new TimeRange(1, 2)));
        var regions = part.regions().stream().map(each -> each.withDeletions(deletions)).toList();
        var changed =
                new Backup(
                        backup.cluster(),
                        backup.name(),
                        backup.taken(),
                        List.of(new Backup.TableBackup(part.table(), regions)),
                        backup.definitions());
        var cluster = new CatalogContent(List.of(table(NEW, "cpu")), List.of(SampleBackups.PUBLIC));
        return new RestorePlan(
                        changed, RestoreSelection.all(changed, cluster), cluster, journal.read())
                .translatedObjects().stream()
                        .flatMap(each ->
                                each instanceof Flow flow
                                        ? flow.progress().offsets().stream()
                                        : Stream.empty())
                        .toList();
    }

    @Test
    void whatClientsHaveCreatedIsAConflict() throws Exception {
        journal.addTable(CPU, new TableId(1999)); // dropped since
        var metric = new LogicalTable(UP.name(), NEW, "0:up", List.of());
        var tables = List.of(table(NEW, "cpu"), table(NEW.next(), "busy"));
        assertThat(plan(tables, List.of(CatalogObject.PUBLIC, metric)).conflicts())
                .containsExactly(
                        "table 'cpu'",
                        "database 'public' with other options",
                        "view 'busy'",
                        "table 'up'");
    }

    @Test
    void metricThatWasRestoredAndDroppedNeedsItsRowsAnew() throws Exception {
        journal.addTable(CPU, NEW);
        var restored = table(NEW, "cpu");
        var note =
                (TableAlteration.SetOption)
                        new DroppedMetric(UP.dataId(), NEW, 0).addTo(restored.schema()).getFirst();
        var schema =
                restored.schema()
                        .withOptions(
                                new TreeMap<>(Map.of(note.option(), note.value().orElseThrow())));
        var tables = List.of(new Table(NEW, restored.name(), schema, restored.partitions()));
        assertThat(plan(tables, List.of(SampleBackups.PUBLIC)).conflicts())
                .containsExactly("table 'cpu' (a restored table 'up' was dropped from it)");
    }

    @Test
    void metricOfALivePhysicalTableGetsAnotherOne() throws Exception {
        var live = new CatalogContent(List.of(table(CPU, "cpu")), List.of(UP));
        var as = TableName.of("up_old");
        assertThat(RestoreSelection.plainTable(backup, UP.name(), as)).isEmpty();
        var selection = RestoreSelection.metrics(backup, UP.name(), as, live);
        var plan = new RestorePlan(backup, selection, live, journal.read());
        assertThat(plan.conflicts()).isEmpty();
        assertThat(plan.tables().getFirst().name().table()).isEqualTo("cpu_20261222t050000z");
        var twin = new LogicalTable(as, NEW, UP.dataId(), UP.labels());
        var later = new CatalogContent(List.of(table(NEW, "cpu_20261222t050000z")), List.of(twin));
        assertThatThrownBy(() -> RestoreSelection.metrics(backup, UP.name(), UP.name(), later))
                .hasMessageContaining("as 'up_old' already");
    }

    @Test
    void backupOfTheFirstFormIsRestoredWhole() throws Exception {
        var old = BackupStoreTest.backup("monday", List.of());
        var empty = new CatalogContent(List.of(), List.of(CatalogObject.PUBLIC));
        var plan = new RestorePlan(old, RestoreSelection.all(old, empty), empty, journal.read());
        assertThat(plan.tables()).hasSize(1);
        assertThat(plan.objects()).isEmpty();
    }

    @Test
    void restoredFlowMissesNoFileThatItHadNotRead() {
        for (int seed = 0; seed < 300; seed++) {
            var random = new SplittableRandom(seed);
            var files =
                    IntStream.range(0, random.nextInt(12))
                            .mapToObj(i ->
                                    SampleBackups.file(
                                            i,
                                            random.nextInt(5_000),
                                            random.nextInt(100),
                                            random.nextInt(4) == 0))
                            .toList();
            var offsets = random.longs(3, 0, 110).mapToObj(WalOffset::new).toList();
            offsets.forEach(offset -> checkVersions(files, offsets, offset));
        }
    }

    private static void checkVersions(List<DataFile> files, List<WalOffset> all, WalOffset offset) {
        var versions = new FileVersions(files, all);
        long since = versions.translate(offset).value();
        for (var each : versions.all()) {
            if (!each.file().lastOffset().isBelow(offset)) {
                assertThat(each.version()).isGreaterThanOrEqualTo(since);
            } else if (!each.file().hasState()) {
                assertThat(each.version()).isLessThan(since);
            }
            assertThat(versions.all())
                    .filteredOn(other -> other.file().times().overlaps(each.file().times()))
                    .filteredOn(
                            other -> other.file().lastOffset().isBelow(each.file().lastOffset()))
                    .allMatch(older -> older.version() < each.version());
        }
    }

    private static UserRestorePlan users(Access known, Optional<String> self) {
        return new UserRestorePlan(SampleBackups.USERS, known, self, false);
    }

    private static void apply(Catalog catalog, List<UserChange> changes) {
        for (var change : changes) {
            assertThat(catalog.apply(new Change.AlterUsers(change)))
                    .isInstanceOf(ChangeResult.Done.class);
        }
    }

    @Test
    void usersComeBackExactlyWhereverTheRestoreIsInterrupted() {
        var changes = users(Access.OPEN, Optional.empty()).changes();
        for (int done = 0; done <= changes.size(); done++) {
            var catalog = new Catalog();
            apply(catalog, changes.subList(0, done));
            var rest = users(catalog.access(), Optional.of("ann"));
            assertThat(rest.conflicts()).isEmpty();
            apply(catalog, rest.changes());
            assertThat(catalog.access().users()).containsExactlyElementsOf(SampleBackups.USERS);
        }
    }

    @Test
    void noPasswordIsReplaced() {
        var catalog = new Catalog();
        var password = Optional.of(new PasswordVerifier("another", Optional.empty()));
        apply(catalog, List.of(new UserChange.Create("ann", password, false)));
        assertThat(users(catalog.access(), Optional.of("root")).conflicts())
                .containsExactly("user or role 'ann'");
        var own = users(catalog.access(), Optional.of("ann"));
        assertThat(own.keepsOwnPassword()).isTrue();
        apply(catalog, own.changes());
        var ann = catalog.access().user("ann").orElseThrow();
        assertThat(ann.password()).isEqualTo(password);
        assertThat(ann.tokens()).isEqualTo(SampleBackups.USERS.getFirst().tokens());
    }
}
