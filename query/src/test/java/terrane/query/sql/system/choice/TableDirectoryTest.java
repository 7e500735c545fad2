package terrane.query.sql.system.choice;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.table.TableName;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

class TableDirectoryTest {
    /// About 19 pairs of them have the same hash.
    private static final List<TableName> NAMES =
            new Random(1)
                    .longs(200_000)
                    .mapToObj(n -> TableName.of("d" + (n & 3), "m" + n))
                    .sorted()
                    .toList();

    private static final TableDirectory DIRECTORY =
            TableDirectory.of(List.of(), NAMES, name -> name);

    @Test
    void noTwoTablesHaveOneOid() {
        assertThat(
                        DIRECTORY
                                .logicalTables(TableChoice.all())
                                .map(TableDirectory.Listing::oid)
                                .distinct()
                                .count())
                .isEqualTo(NAMES.size());
    }

    @Test
    void oidDependsOnOtherTablesOnlyWhereHashesMeet() {
        var moved =
                DIRECTORY
                        .logicalTables(TableChoice.all())
                        .filter(each ->
                                TableDirectory.of(
                                                List.of(each.name()),
                                                List.<TableName>of(),
                                                name -> name)
                                        .views(TableChoice.all())
                                        .noneMatch(each::equals));

        assertThat(moved.count()).isBetween(1L, 50L);
    }

    @Test
    void namesOfOtherDatabasesAreNotTested() {
        var tested = new AtomicInteger();
        var choice =
                new TableChoice.WithNames(_ -> tested.incrementAndGet() > 0)
                        .and(new TableChoice.InDatabases("d2"::equals));

        assertThat(DIRECTORY.logicalTables(choice).count())
                .isEqualTo(tested.get())
                .isBetween(40_000L, 60_000L);
    }

    @Test
    void onlyNamesWithAPrefixAreTested() {
        var prefixes = List.of("m77", "m771", "a", "z", NAMES.getLast().table());
        var found =
                DIRECTORY
                        .logicalTables(new TableChoice.WithNames(_ -> true, prefixes))
                        .map(TableDirectory.Listing::name)
                        .toList();

        assertThat(found)
                .isNotEmpty()
                .isEqualTo(
                        NAMES.stream()
                                .filter(name ->
                                        prefixes.stream().anyMatch(name.table()::startsWith))
                                .toList());
    }

    @Test
    void hiddenTableIsNotFoundByItsOid() {
        var first = DIRECTORY.logicalTables(TableChoice.all()).findFirst().orElseThrow();
        var choice = new TableChoice.WithOids(Set.of(first.oid()));

        assertThat(DIRECTORY.logicalTables(choice)).containsExactly(first);
        assertThat(DIRECTORY.limitedTo(name -> !name.equals(first.name())).logicalTables(choice))
                .isEmpty();
    }
}
