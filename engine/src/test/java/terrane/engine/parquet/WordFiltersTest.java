package terrane.engine.parquet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.TerraneException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

class WordFiltersTest {
    private static final int ROWS = 2 * WordFilters.ROWS + 1;

    @TempDir private Path folder;

    /// Writes a file with only the filters of the rows `Row 0 é`, `Row 1 é` and so on.
    private WordFilters write() throws IOException {
        var builder = new WordFilters.Builder(ROWS);
        byte[][] texts = new byte[ROWS][];
        Arrays.setAll(texts, row -> ("Row " + row + " é").getBytes(StandardCharsets.UTF_8));
        builder.add(texts, IntStream.range(0, ROWS).toArray(), null, 0, ROWS);
        try (var output = new PageOutput(folder.resolve("file"), new PageCompressor())) {
            builder.write(output);
        }
        return WordFilters.decode(builder.build().encode(), true);
    }

    @Test
    void filterHasEveryWordOfItsRowsAndFewOthers() throws IOException {
        var filters = write();
        int wrong = 0;
        try (var file = RangeReader.open(folder.resolve("file"))) {
            for (int row = 0; row < ROWS; row++) {
                long[] words = WordFilters.hashes("é, " + row);
                int filter = row / WordFilters.ROWS;
                assertThat(filters.mayHave(file, filter, words)).isTrue();
                wrong += filters.mayHave(file, (filter + 1) % 2, words) ? 1 : 0;
            }
        }
        assertThat(wrong).isLessThan(ROWS / 150);
    }

    /// Other hashes would make searches miss rows in the files that exist.
    @Test
    void bytesNeverChange() throws IOException {
        write();
        var crc = new CRC32C();
        crc.update(Files.readAllBytes(folder.resolve("file")));
        assertThat(crc.getValue()).isEqualTo(2_403_897_626L);
    }

    @Test
    void damagedBlockIsNoticed() throws IOException {
        var filters = write();
        byte[] bytes = Files.readAllBytes(folder.resolve("file"));
        bytes[bytes.length - 10] ^= 1;
        try (var file = RangeReader.open(Files.write(folder.resolve("damaged"), bytes))) {
            assertThatThrownBy(() -> filters.mayHave(file, 2, WordFilters.hashes("Row")))
                    .isInstanceOf(TerraneException.Corrupt.class);
            assertThatThrownBy(() -> filters.verify(file))
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
    }
}
