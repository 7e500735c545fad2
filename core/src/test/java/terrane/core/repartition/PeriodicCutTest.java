package terrane.core.repartition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.partition.PartitionExpr.HashRange;
import terrane.core.partition.PartitionHash;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.SeriesPoints;
import terrane.core.table.ColumnType;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/// Each host sends the same metrics in the same order.
class PeriodicCutTest {
    private static final int METRICS = 20;

    @ParameterizedTest
    @ValueSource(ints = {1_000, 1_024, 2_048, 4_096, 8_192})
    void theCutIsEvenWhateverTheNumberOfHosts(int hosts) {
        int count = hosts * METRICS;
        var tags =
                List.of(
                        tag(1, count, series -> series % METRICS),
                        tag(2, count, series -> series / METRICS));
        long[] rows = new long[count];
        Arrays.fill(rows, 2);
        var hash = new PartitionHash(1, false);

        var cut = CutChooser.choose(HashRange.of(hash), List.of(new CutChooser.Source(tags, rows)));

        var points = new SeriesPoints(hash, tags);
        long below =
                IntStream.range(0, count)
                        .filter(series -> Long.compareUnsigned(points.of(series), cut.point()) < 0)
                        .count();
        assertThat((double) below / count).isCloseTo(0.5, within(0.03));
    }

    private static PackedBatch.Tag tag(int id, int count, IntUnaryOperator valueOf) {
        int[] codes = IntStream.range(0, count).map(valueOf).map(place -> place + 1).toArray();
        byte[][] values = new byte[codes[count - 1]][];
        Arrays.setAll(values, place -> ("v" + place).getBytes(StandardCharsets.UTF_8));
        return new PackedBatch.Tag(id, ColumnType.STRING, values, codes);
    }
}
