package terrane.frontend.protocol.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.SampleSink;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;
import terrane.query.promql.RawSeries;

import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.IntStream;

class SeriesJsonTest {
    private final Random random = new Random(31);

    @Test
    void pointsHaveTheirOwnTimesAndValues() {
        var out = new ByteArrayOutputStream();
        var expected = new StringJoiner(",", "[", "]");
        try (var json = JsonMapper.shared().createGenerator(out)) {
            var writer = new SeriesJson(json.writeStartArray());
            for (int count : new int[] {1, 50, 50, 30_000, 3}) {
                long step = count == 50 ? 250 : 1;
                long[] times =
                        random.longs(count, -9_000, 90_000).map(time -> step * time).toArray();
                for (int series = 0; series < 3; series++) {
                    double[] values = random.ints(count, 0, 7).mapToDouble(this::value).toArray();
                    Arrays.fill(values, 0, series * count / 4, SampleSink.ABSENT);
                    writer.points(new RawSeries(Labels.EMPTY, times, values));
                    IntStream.range(0, count)
                            .filter(i -> !SampleSink.isAbsent(values[i]))
                            .forEach(i -> expected.add(point(times[i], values[i])));
                }
            }
            json.writeEndArray();
        }
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo(expected.toString());
    }

    private double value(int kind) {
        double[] usual = {SampleSink.ABSENT, Double.NaN, 0, -0.0, 1.5};
        return kind < usual.length
                ? usual[kind]
                : Math.scalb(random.nextGaussian(), random.nextInt(-30, 80));
    }

    private static String point(long millis, double value) {
        return "[%s,\"%s\"]"
                .formatted(
                        BigDecimal.valueOf(millis, 3).toString().replace(".000", ""),
                        PromValues.format(value));
    }
}
