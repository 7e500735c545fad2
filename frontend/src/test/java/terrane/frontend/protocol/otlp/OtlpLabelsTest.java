package terrane.frontend.protocol.otlp;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;

import org.junit.jupiter.api.Test;

import terrane.frontend.write.MetricSamples;
import terrane.query.promql.Labels;

import java.util.List;
import java.util.Random;

class OtlpLabelsTest {
    private static final List<String> KEYS =
            List.of("a.b", "a_b", "a-b", "A", "9", "job", "__name__", "\u00e9", "");
    private static final List<AnyValue> VALUES =
            List.of(
                    text("x"),
                    text("y"),
                    text(""),
                    text("\"\\\n\u00e9"),
                    text("z".repeat(9_000)),
                    AnyValue.getDefaultInstance(),
                    AnyValue.newBuilder().setIntValue(-200).build(),
                    AnyValue.newBuilder().setDoubleValue(1e21).build());

    private final Random random = new Random(15);

    private static AnyValue text(String value) {
        return AnyValue.newBuilder().setStringValue(value).build();
    }

    private List<KeyValue> attributes() {
        return random.ints(random.nextInt(5), 0, KEYS.size())
                .mapToObj(key ->
                        KeyValue.newBuilder()
                                .setKey(KEYS.get(key))
                                .setValue(VALUES.get(random.nextInt(VALUES.size())))
                                .build())
                .toList();
    }

    /// With another text, a stored series would go on as a second one.
    @Test
    void aSeriesOfPiecesHasTheTextAndTheShapeOfItsLabels() {
        var names = new OtlpNames();
        for (int request = 0; request < 20; request++) {
            var samples = new MetricSamples();
            var labels = new OtlpLabels(names, samples);
            for (int i = 0; i < 100; i++) {
                var metric = "m" + random.nextInt(2);
                var all = labels.convert(OtlpAttributes.of(attributes()), "");
                var own = attributes();
                labels.beginSeries(
                        metric, OtlpLabels.merge(labels.sorted(all), labels.sorted(own)));
                int text = samples.textNumber();
                var shape = samples.shapes().get(samples.shapeNumber());

                all.putAll(labels.convert(OtlpAttributes.of(own), ""));
                samples.series(Labels.of(all).with(Labels.NAME, metric));
                assertThat(text).isEqualTo(samples.textNumber());
                assertThat(shape).isEqualTo(samples.shapes().get(samples.shapeNumber()));
            }
        }
    }
}
