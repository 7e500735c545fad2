package terrane.core.rows;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Random;
import java.util.stream.IntStream;

class RowBatchMergerTest {
    @Test
    void piecesOfABatchMergeToItsRowsInTheirOrder() {
        for (int seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var batch = SomeRows.batch(random);
            var parts = new ArrayList<RowBatchMerger.Part>();
            int from = 0;
            do {
                int to = Math.min(batch.rowCount(), from + 1 + random.nextInt(16));
                var piece = RowBatchSplitter.select(batch, IntStream.range(from, to).toArray());
                parts.add(RowBatchMerger.Part.of(SomeRows.encode(piece)));
                from = to;
            } while (from < batch.rowCount());

            byte[] merged = RowBatchMerger.merge(parts);

            assertThat(parts)
                    .extracting(RowBatchMerger.Part::shape)
                    .containsOnly(parts.getFirst().shape());
            SomeRows.assertSame(RowBatchCodec.decode(merged), batch, "seed " + seed);
            assertThat(PackedBatch.read(merged).seriesCount())
                    .isEqualTo(PackedBatch.read(SomeRows.encode(batch)).seriesCount());
        }
    }
}
