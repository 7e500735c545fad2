package terrane.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.TableName;

import java.time.ZoneId;
import java.util.List;

class StoredQueryTest {
    private static final String STATEMENT = "CREATE /* time_zone=+01:00 */ VIEW v AS SELECT 1";
    private static final CatalogObject.Query QUERY =
            new CatalogObject.Query("SELECT 1", "public", STATEMENT);

    @Test
    void textOfClientNamesNoZone() {
        assertThat(QUERY.zone()).isEmpty();
        assertThat(QUERY.statement()).isEqualTo(STATEMENT);
    }

    @Test
    void anotherStatementKeepsZoneAndOwnership() {
        var zone = ZoneId.of("Asia/Tokyo");

        var changed = QUERY.in(zone).asSinkOwner().withStatement("CREATE FLOW");

        assertThat(QUERY.in(zone).isSinkOwner()).isFalse();
        assertThat(changed.isSinkOwner()).isTrue();
        assertThat(changed.zone()).contains(zone);
        assertThat(changed.statement()).isEqualTo("CREATE FLOW");
    }

    @Test
    void zoneIsStoredAndNotShown() {
        for (var name : List.of("Z", "+05:45", "America/Argentina/Buenos_Aires")) {
            var zone = ZoneId.of(name);
            var out = new ByteWriter();
            CatalogObjectCodec.object(
                    out, new CatalogObject.View(TableName.of("v"), QUERY.in(zone), List.of()));

            var read =
                    (CatalogObject.View) CatalogObjectCodec.object(new ByteReader(out.toBytes()));

            assertThat(read.query().zone()).contains(zone);
            assertThat(read.query().statement()).isEqualTo(STATEMENT);
        }
    }
}
