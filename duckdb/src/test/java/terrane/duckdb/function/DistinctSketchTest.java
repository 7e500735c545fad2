package terrane.duckdb.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

class DistinctSketchTest {
    private static DistinctSketch of(int from, int to) {
        var sketch = new DistinctSketch();
        IntStream.range(from, to).forEach(i -> sketch.add(DistinctSketch.token("é" + i)));
        return sketch;
    }

    /// Tables hold states. With other hashes, a merge would count each value twice.
    @Test
    void bytesNeverChange() {
        assertThat(HexFormat.of().formatHex(of(0, 3).encode()))
                .isEqualTo("480100127601264f81343640");
        var crc = new CRC32C();
        crc.update(of(0, 10_000).encode());
        assertThat(crc.getValue()).isEqualTo(1956597293L);
    }

    @Test
    void mergedSketchesEqualOneOfAllValuesAndCountThem() {
        for (int count : new int[] {10, 1_000, 6_000, 200_000}) {
            var merged = new DistinctSketch();
            merged.merge(of(0, count / 10).encode());
            merged.merge(of(count / 3, count).encode());
            merged.merge(of(0, count / 2).encode());
            assertThat(merged.encode()).isEqualTo(of(0, count).encode());
            assertThat(merged.count()).isCloseTo(count, withinPercentage(2.5));
        }
    }

    @Test
    void otherBytesAreRefused() {
        for (String state : new String[] {"48", "480200", "48010000", "480100ffffff", "48010100"}) {
            assertThatThrownBy(() -> new DistinctSketch().merge(HexFormat.of().parseHex(state)))
                    .as(state)
                    .isInstanceOf(BadArgumentException.class);
        }
    }
}
