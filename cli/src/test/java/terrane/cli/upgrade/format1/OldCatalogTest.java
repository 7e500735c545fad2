package terrane.cli.upgrade.format1;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.bytes.ByteWriter;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.zip.GZIPInputStream;

/// Compares the readers with what the release itself made of random changes.
class OldCatalogTest {
    private static List<String> histories() throws IOException {
        var file = Files.newInputStream(OldCluster.RELEASE.resolve("catalog-histories.txt.gz"));
        try (var in =
                new BufferedReader(
                        new InputStreamReader(new GZIPInputStream(file), StandardCharsets.UTF_8))) {
            return in.lines().toList();
        }
    }

    private static String state(OldCatalog catalog) {
        var parts = new StringJoiner(" ");
        catalog.tables
                .values()
                .forEach(table ->
                        parts.add(
                                table.id()
                                        + ":"
                                        + table.name().table()
                                        + ":"
                                        + table.schema().version()));
        catalog.regions
                .values()
                .forEach(region ->
                        parts.add(
                                region.id()
                                        + ":"
                                        + region.wal().topic()
                                        + ":"
                                        + region.lastEpoch()));
        return parts.toString();
    }

    private static byte[] snapshot(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return Checksummed.seal(new ByteWriter().raw(bytes, 0, bytes.length));
    }

    @Test
    void logGivesTheTablesAndEpochsOfTheReleaseFromItsBeginAndFromEverySnapshot()
            throws IOException {
        var catalogs = new ArrayList<OldCatalog>();
        int compared = 0;
        for (var line : histories()) {
            var words = line.split(" ", 2);
            switch (words[0]) {
                case "begin" -> catalogs = new ArrayList<>(List.of(new OldCatalog()));
                case "change" ->
                        catalogs.forEach(each ->
                                new OldChanges(each).apply(HexFormat.of().parseHex(words[1])));
                case "snapshot" -> catalogs.add(OldSnapshot.read(snapshot(words[1])));
                default -> {
                    assertThat(catalogs).extracting(OldCatalogTest::state).containsOnly(words[1]);
                    compared += words[1].isEmpty() ? 0 : 1;
                }
            }
        }
        assertThat(compared).isGreaterThan(50);
    }

    @Test
    void unfinishedAlterationCountsAsFinished() throws IOException {
        var catalog =
                histories().stream()
                        .filter(line -> line.startsWith("snapshot "))
                        .map(line ->
                                OldSnapshot.read(snapshot(line.substring("snapshot ".length()))))
                        .filter(each -> !each.alterations.isEmpty())
                        .findFirst()
                        .orElseThrow();
        var altering = catalog.alterations.values().iterator().next();

        assertThat(catalog.alteredTables())
                .filteredOn(table -> table.id().equals(altering.table()))
                .extracting(table -> table.schema().version())
                .containsExactly(altering.schema().version());
    }
}
