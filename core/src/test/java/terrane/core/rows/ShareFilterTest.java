package terrane.core.rows;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.partition.PartitionHash;
import terrane.core.partition.PartitionRule;

import java.util.Arrays;
import java.util.List;
import java.util.Random;

/// Frontends place a row by [RegionLocator], and datanodes find it by [ShareFilter].
class ShareFilterTest {
    @Test
    void filterAndLocatorAgreeForEveryTypeOfTag() {
        var random = new Random(1);
        int compared = 0;
        for (int round = 0; round < 400; round++) {
            var batch = SomeRows.batch(random);
            var schema = SomeRows.schema(batch);
            if (batch.rowCount() == 0 || schema.tags().isEmpty()) {
                continue;
            }
            var hash =
                    random.nextBoolean()
                            ? PartitionHash.OF_ALL_TAGS
                            : new PartitionHash(
                                    schema.tags().get(random.nextInt(schema.tags().size())).id(),
                                    false);
            var rule = PartitionRule.hashed(hash, 2 + random.nextInt(5));
            var locator = new RegionLocator(rule, schema);
            int[] places = locator.locate(batch);
            var packed = PackedBatch.read(SomeRows.encode(batch));
            for (int place = 0; place < rule.regionCount(); place++) {
                int own = place;
                int[] left =
                        ShareFilter.outside(List.of(rule.share(place)), packed, schema)
                                .map(rest -> locator.locate(RowBatchCodec.decode(rest)))
                                .orElse(new int[0]);
                assertThat(left)
                        .as("round %d", round)
                        .containsExactlyInAnyOrder(
                                Arrays.stream(places).filter(each -> each != own).toArray());
                compared++;
            }
        }
        assertThat(compared).isGreaterThan(500);
    }
}
