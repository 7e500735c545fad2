package terrane.core.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.Incarnation;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.TableCodec;
import terrane.core.wal.IdempotencyKey;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Stored rows depend on these numbers. They were computed from `docs/formats/partition-map.md` by
/// another program.
class PartitionHashTest {
    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void hashesOfTagsNeverChange() {
        assertThat(PartitionHash.ofTag(1, bytes(""))).isZero();
        assertThat(PartitionHash.ofTag(1, bytes("a"))).isEqualTo(0x757b72a74ee84528L);
        assertThat(PartitionHash.ofTag(1, bytes("host_123"))).isEqualTo(0x9a07caa07235a917L);
        assertThat(PartitionHash.ofTag(2, bytes("host_123"))).isEqualTo(0x48af0a56e2b8d7c8L);
        assertThat(PartitionHash.ofTag(7, bytes("eu-central-1ü/und-mehr")))
                .isEqualTo(0xf7af46ffee320efcL);
    }

    @Test
    void pointsOfBatchesNeverChange() {
        assertThat(new IdempotencyKey(new Incarnation(1, -2), 3, 4).point())
                .isEqualTo(0x8f8dc686b682f98eL);
    }

    @Test
    void aRangeOfBatchesKeepsItsForm() {
        var range = new PartitionExpr.HashRange(PartitionHash.OF_BATCHES, 0, Long.MAX_VALUE);
        var out = new ByteWriter();
        TableCodec.expr(out, range);
        assertThat(HexFormat.of().formatHex(out.toBytes()))
                .isEqualTo("0400020000000000000000ffffffffffffff7f");
        assertThat(TableCodec.expr(new ByteReader(out.toBytes()))).isEqualTo(range);
    }

    @Test
    void pointsNeverChange() {
        long sum = PartitionHash.ofTag(1, bytes("host_123")) + PartitionHash.ofTag(2, bytes("a"));
        assertThat(PartitionHash.point(sum)).isEqualTo(0x91d03a3efe10fd30L);
        assertThat(PartitionHash.point(new PartitionHash(1, false).ofLead(bytes("host_123")), sum))
                .isEqualTo(0x9a07caa0fe10fd30L);
        assertThat(new PartitionHash(3, true).ofLead(bytes("3fa9c2d1:up")))
                .isEqualTo(0x3fa9c2d100000000L);
    }
}
