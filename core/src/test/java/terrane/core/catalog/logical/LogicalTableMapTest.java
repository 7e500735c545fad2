package terrane.core.catalog.logical;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.TableId;
import terrane.core.catalog.CatalogObject;
import terrane.core.table.TableName;

import java.util.List;
import java.util.Random;

class LogicalTableMapTest {
    @Test
    void prefixesFindWhatAFilterDoes() {
        var map = new LogicalTableMap();
        assertThat(map.startingWith("b", List.of(""))).isEmpty();
        var random = new Random(1);
        for (int i = 0; i < 9_000; i++) {
            var name =
                    TableName.of(
                            List.of("b", "bb", "d").get(i % 3),
                            Integer.toString(random.nextInt(5_000), 4));
            map.put(
                    LogicalEntry.of(
                            new CatalogObject.LogicalTable(
                                    name, TableId.FIRST, "id" + i, List.of()),
                            0));
        }
        for (var schema : List.of("a", "b", "bb", "c", "d", "e")) {
            for (var prefixes :
                    List.of(List.of(""), List.of("1"), List.of("0", "102", "103", "3333", "4"))) {
                var expected =
                        map.entries()
                                .filter(each ->
                                        each.name().schema().equals(schema)
                                                && prefixes.stream()
                                                        .anyMatch(each.table()::startsWith));

                assertThat(map.startingWith(schema, prefixes).toList())
                        .isEqualTo(expected.toList());
            }
        }
    }
}
