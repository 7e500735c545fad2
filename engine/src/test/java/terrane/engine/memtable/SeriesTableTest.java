package terrane.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Arrays;

class SeriesTableTest {
    /// Each host has each disk, for example. A sum of the codes gave these series 999 hashes.
    @Test
    void combinationsOfTagsHaveDifferentHashes() {
        int side = 500;
        int[][] codes = new int[2][side * side];
        Arrays.setAll(codes[0], series -> 1 + series / side);
        Arrays.setAll(codes[1], series -> 1 + series % side);
        long[] hashes = SeriesTable.hashes(codes, side * side);
        assertThat(Arrays.stream(hashes).distinct().count()).isEqualTo(hashes.length);
        assertThat(Arrays.stream(hashes).map(hash -> (hash >>> 32) & 0xF_FFFF).distinct().count())
                .as("places in a table of a million")
                .isGreaterThan(200_000);
    }

    @Test
    void newTagColumnChangesNoHash() {
        assertThat(SeriesTable.hashes(new int[][] {{1, 2}, {0, 0}}, 2))
                .isEqualTo(SeriesTable.hashes(new int[][] {{1, 2}}, 2));
    }
}
