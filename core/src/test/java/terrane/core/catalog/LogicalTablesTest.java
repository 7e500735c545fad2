package terrane.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TableId;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.Golden;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.CatalogObject.Replacement;
import terrane.core.catalog.logical.LogicalEntry;
import terrane.core.catalog.logical.LogicalTableCodec;
import terrane.core.catalog.logical.LogicalTableMap;
import terrane.core.table.TableName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Very many logical tables in the catalog.
class LogicalTablesTest {
    private static final CatalogObject VIEW =
            new CatalogObject.View(
                    TableName.of("v"),
                    new CatalogObject.Query("x".repeat(1 << 20), "public", ""),
                    List.of());

    /// These take 6.5 MiB in the form of format level 3.
    private static final List<LogicalTable> MANY =
            IntStream.range(0, 12_000).mapToObj(i -> table("m".repeat(250) + i, "job")).toList();

    private static final List<LogicalTable> ODD =
            List.of(
                    table("node_load1", "instance", "job"),
                    table("node_load15", "instance", "job"),
                    new LogicalTable(
                            TableName.of("renamed"), TableId.FIRST, "0badcafe:up", List.of()),
                    table("é😀", "instance", "job"),
                    table("é😁", "é"));

    private final Catalog catalog = CatalogTown.decoded(CatalogTown.withTable().bytes());

    private static LogicalTable table(String name, String... labels) {
        var id = "%08x:%s".formatted(name.hashCode(), name);
        return new LogicalTable(TableName.of(name), TableId.FIRST, id, List.of(labels));
    }

    private static List<Replacement> creations(List<? extends CatalogObject> objects) {
        return objects.stream().map(Replacement::create).toList();
    }

    private ChangeResult apply(List<Replacement> changes) {
        return catalog.apply(new Change.ReplaceObjects(changes));
    }

    @Test
    void mapAgreesWithATreeAndItsStreamsDoNotChange() {
        var random = new Random(1);
        var map = new LogicalTableMap();
        var tree = new TreeMap<TableName, LogicalEntry>();
        for (int version = 1; version < 6_000; version++) {
            var table = table("m" + random.nextInt(1_500), "l" + random.nextInt(5));
            if (random.nextInt(3) == 0) {
                map.remove(table.name());
                tree.remove(table.name());
            } else {
                map.put(LogicalEntry.of(table, version));
                tree.put(table.name(), LogicalEntry.of(table, version));
            }
            var asked = TableName.of("m" + random.nextInt(1_500));
            assertThat(map.get(asked))
                    .isEqualTo(Optional.ofNullable(tree.get(asked)).map(LogicalEntry::toTable));
        }
        var after = TableName.of("m5");
        assertThat(map.changedSince(5_900, Optional.of(after)).toList())
                .isEqualTo(
                        tree.tailMap(after, false).values().stream()
                                .filter(entry -> entry.changedAt() > 5_900)
                                .toList());
        var before = map.entries();
        tree.keySet().forEach(map::remove);
        assertThat(map.sizeBytes()).isZero();
        assertThat(before.toList()).isEqualTo(List.copyOf(tree.values()));
    }

    @Test
    void manyNeedTheFormatLevelAndThenLeaveOtherObjectsTheirRoom() {
        assertThat(apply(creations(MANY)))
                .isInstanceOfSatisfying(
                        ChangeResult.Refused.class,
                        refused -> assertThat(refused.text()).contains("terrane upgrade"));
        catalog.formatLevel = FormatLevel.METRICS;
        assertThat(catalog.hasFewObjects()).isTrue();
        assertThat(apply(creations(MANY))).isInstanceOf(ChangeResult.Done.class);
        assertThat(catalog.hasFewObjects()).isFalse();
        assertThat(catalog.reserveObstacle(creations(List.of(VIEW)), 0)).isEmpty();
        assertThat(apply(creations(List.of(VIEW)))).isInstanceOf(ChangeResult.Done.class);

        byte[] bytes = CatalogTown.bytes(catalog);
        assertThat(bytes.length).isLessThan((1 << 20) + 12 * MANY.size());
        assertThat(CatalogTown.decoded(bytes).hasFewObjects()).isFalse();
        assertThat(CatalogTown.decoded(bytes).changesSince(0)).isEqualTo(catalog.changesSince(0));
    }

    @Test
    void fullBudgetRefusesOnlyGrowth() {
        catalog.formatLevel = FormatLevel.METRICS;
        var up = table("up", "job");
        apply(creations(List.of(up)));
        long max = catalog.logicalTables.sizeBytes();
        assertThat(catalog.reserveObstacle(creations(List.of(table("down", "job"))), max))
                .hasValueSatisfying(refused -> {
                    assertThat(refused.code()).isEqualTo(ErrorCode.TOO_LARGE);
                    assertThat(refused.text()).contains("metasrv.metrics.size");
                });
        var wider = Replacement.of(up, up.with(List.of("zone")));
        assertThat(catalog.reserveObstacle(List.of(wider), max)).isPresent();
        assertThat(catalog.reserveObstacle(List.of(wider), 2 * max + 100)).isEmpty();
        assertThat(catalog.reserveObstacle(List.of(Replacement.drop(up)), 0)).isEmpty();
    }

    @Test
    void dropIsANoticeUntilTooManyFollowOrTheMetasrvRestarts() {
        catalog.formatLevel = FormatLevel.METRICS;
        apply(creations(MANY));
        long before = catalog.version();
        var outline = new CatalogOutline(catalog);
        assertThat(catalog.logicalChangesSince(before, Optional.empty()).isEmpty()).isTrue();
        assertThat(new CatalogOutline(catalog).isSameAs(outline)).isTrue();

        apply(List.of(Replacement.drop(MANY.getFirst())));
        var page = catalog.logicalChangesSince(before, Optional.empty());
        assertThat(page.isComplete()).isFalse();
        assertThat(page.dropped()).containsExactly(MANY.getFirst().name());
        assertThat(catalog.otherChangesSince(before).empty()).isTrue();
        assertThat(new CatalogOutline(catalog).isSameAs(outline)).isFalse();

        var restarted = CatalogTown.decoded(CatalogTown.bytes(catalog));
        assertThat(restarted.logicalChangesSince(before, Optional.empty()).isComplete()).isTrue();
        apply(MANY.subList(1, 3_000).stream().map(Replacement::drop).toList());
        assertThat(catalog.logicalChangesSince(before, Optional.empty()).isComplete()).isTrue();
    }

    @Test
    void catalogOfTheFormatLevelHasItsGoldenForm() {
        apply(creations(ODD));
        catalog.formatLevel = FormatLevel.METRICS;
        Golden.check("catalog-logical-4", CatalogTown.bytes(catalog));
        var read = CatalogTown.decoded(Golden.read("catalog-logical-4"));
        assertThat(read.logicalTables.entries().map(LogicalEntry::toTable).toList()).isEqualTo(ODD);
    }

    @Test
    void contentForBackupsHasItsSecondFormOnlyForMany() {
        var few = new CatalogContent(List.of(), List.copyOf(ODD));
        assertThat(few.encode()[0]).isEqualTo((byte) 1);
        assertThat(CatalogContent.decode(few.encode())).isEqualTo(few);

        var wide = new ArrayList<CatalogObject>(List.of(CatalogObject.PUBLIC));
        var labels = IntStream.range(0, 10).mapToObj(i -> i + "l".repeat(240)).toList();
        IntStream.range(1_000, 3_600).forEach(i -> wide.add(table("m" + i).with(labels)));
        var many = new CatalogContent(List.of(), wide);
        assertThat(many.encode()[0]).isEqualTo((byte) 2);
        assertThat(CatalogContent.decode(many.encode())).isEqualTo(many);

        var out = new ByteWriter().u8(2).varint(0).varint(0);
        LogicalTableCodec.write(out, ODD.stream().map(each -> LogicalEntry.of(each, 0)).iterator());
        Golden.check("catalog-content-2", out.toBytes());
        assertThat(CatalogContent.decode(Golden.read("catalog-content-2"))).isEqualTo(few);
    }
}
