package terrane.core.rank;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.DoubleStream;

class RankSearchTest {
    private static final double[] EDGES = {
        0.0,
        -0.0,
        Double.NaN,
        Double.POSITIVE_INFINITY,
        Double.NEGATIVE_INFINITY,
        Double.MIN_VALUE,
        -Double.MAX_VALUE
    };
    private static final int PARTS = 3;

    @Test
    void aRoundWithoutAGuessIsRightForItsOwnValues() {
        int repeated = 0;
        for (int seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            double[] fractions = {0, 1, random.nextDouble(), random.nextDouble()};
            double[] values = draw(random, seed, 1 + random.nextInt(5_000));
            var search = new RankSearch(7);
            double[] found = round(search, values, fractions);
            for (int round = 1; search.hasGuessed(); round++) {
                assertThat(round).as("rounds with seed %d", seed).isLessThan(16);
                assertThat(search.nextRound()).isPositive();
                double[] written = draw(random, seed + 1, round == 1 && seed % 2 == 0 ? 2_000 : 2);
                values =
                        DoubleStream.concat(Arrays.stream(values).skip(1), Arrays.stream(written))
                                .toArray();
                found = round(search, values, fractions);
                repeated++;
            }
            double[] sorted = Arrays.stream(values).sorted().toArray();
            assertThat(found)
                    .as("with seed %d", seed)
                    .isEqualTo(
                            Arrays.stream(fractions)
                                    .map(each -> sorted[(int) (each * (sorted.length - 1))])
                                    .toArray());
        }
        assertThat(repeated).isGreaterThan(150);
    }

    private static double[] draw(RandomGenerator random, int kind, int count) {
        return DoubleStream.generate(() ->
                        switch (kind % 5) {
                            case 0 -> random.nextGaussian();
                            case 1 -> (double) random.nextInt(20);
                            case 2 -> Math.exp(50 * random.nextGaussian());
                            case 3 -> 1e15 + random.nextInt(100_000);
                            default ->
                                    random.nextBoolean()
                                            ? EDGES[random.nextInt(EDGES.length)]
                                            : random.nextDouble();
                        })
                .limit(count)
                .toArray();
    }

    /// Two of the parts are of the same group of a scan.
    private static double[] round(RankSearch search, double[] values, double[] fractions) {
        var plain =
                new PieceRequest.Partial(
                        PieceRequest.Reduction.RANKS, List.of(new RowExpr.Stored(1)));
        var request = RankRequest.of(search.request().addTo(plain)).orElseThrow();
        var texts = new ArrayList<String>();
        for (int part = 0; part < Math.min(PARTS, values.length); part++) {
            long group = part / 2;
            var buckets =
                    new ValueBuckets(group, request.windows().getOrDefault(group, new long[0]));
            for (int i = part; i < values.length; i += PARTS) {
                buckets.add(values[i]);
                buckets.coarsen(100 + 50 * part);
            }
            texts.add(new String(buckets.encode(request.search()), StandardCharsets.US_ASCII));
        }
        var ranked = new RankedValues(String.join(",", texts));
        assertThat(ranked.total()).isEqualTo(values.length);
        assertThat(ranked.searches()).containsExactly(7L);
        return Arrays.stream(fractions)
                .map(each -> search.valueAt(ranked, (long) (each * (values.length - 1))))
                .toArray();
    }

    @Test
    void bucketsKeepTheirBytes() {
        var buckets = new ValueBuckets(5, new long[] {ValueBuckets.key(2), ValueBuckets.key(3)});
        DoubleStream.of(1, Math.nextUp(1.0), 2, 2, 2).forEach(buckets::add);
        assertThat(HexFormat.of().formatHex(Base64.getDecoder().decode(buckets.encode(9))))
                .isEqualTo("090500000000000000" + "02000000000000f03f02" + "03000000000000004000");
    }
}
