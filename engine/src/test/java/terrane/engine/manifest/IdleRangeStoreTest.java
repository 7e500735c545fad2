package terrane.engine.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.engine.storage.MemoryObjectStore;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

class IdleRangeStoreTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));

    private final MemoryObjectStore store = new MemoryObjectStore();

    private IdleRangeStore opened() throws InterruptedException {
        var ranges = new IdleRangeStore(store, CLUSTER, Randomness.system());
        ranges.refresh();
        return ranges;
    }

    private static IdleRange range(long region, String topic, long to) {
        return new IdleRange(
                new RegionId(region), topic, new WalOffset(5), new WalOffset(to), new Epoch(3));
    }

    @Test
    void writersAtTheSameTimeLoseNothingAndTheNextOneLeavesOneObject() throws Exception {
        opened().write(List.of(range(1, "a", 10), range(2, "a", 10)), Set.of());
        var one = opened();
        var other = opened();
        one.write(List.of(range(1, "a", 30)), Set.of());
        other.write(List.of(range(1, "a", 20), range(1, "b", 7)), Set.of());
        assertThat(opened().all())
                .containsExactlyInAnyOrder(range(1, "a", 30), range(1, "b", 7), range(2, "a", 10));

        opened().write(List.of(), Set.of(range(2, "a", 10)));
        assertThat(store.list(IdleRangeStore.FOLDER)).hasSize(1);
        assertThat(opened().all()).containsExactlyInAnyOrder(range(1, "a", 30), range(1, "b", 7));
    }

    @Test
    void damagedAndForeignObjectsAreNeitherUsedNorDeleted() throws Exception {
        var foreign =
                new IdleRangeCodec.Content(
                        new ClusterId(new UUID(9, 9)), List.of(range(1, "a", 99)));
        store.create("idle/000000000000000001-0000000000000001", IdleRangeCodec.encode(foreign));
        store.create("idle/000000000000000001-0000000000000002", new byte[] {1, 2, 3, 4, 5, 6});
        opened().write(List.of(range(1, "a", 10)), Set.of());
        assertThat(opened().all()).containsExactly(range(1, "a", 10));
        assertThat(store.list(IdleRangeStore.FOLDER)).hasSize(3);
    }

    @Test
    void theBytesStayTheSameAndEveryChangedOneIsNoticed() throws Exception {
        var content = new IdleRangeCodec.Content(CLUSTER, List.of(range(1L << 42, "topic", 300)));
        byte[] bytes = IdleRangeCodec.encode(content);
        try (var golden =
                Objects.requireNonNull(
                        getClass().getResourceAsStream("/golden/idle-ranges-1.hex"))) {
            assertThat(HexFormat.of().formatHex(bytes))
                    .isEqualTo(
                            new String(golden.readAllBytes(), StandardCharsets.US_ASCII).strip());
        }
        assertThat(IdleRangeCodec.decode(bytes)).isEqualTo(content);
        for (int i = 0; i < bytes.length; i++) {
            byte[] changed = bytes.clone();
            changed[i] ^= 1;
            assertThatThrownBy(() -> IdleRangeCodec.decode(changed))
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
    }
}
