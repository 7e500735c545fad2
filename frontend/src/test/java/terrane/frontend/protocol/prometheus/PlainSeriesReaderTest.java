package terrane.frontend.protocol.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.bytes.ByteWriter;
import terrane.frontend.write.MetricSamples;
import terrane.frontend.write.proto.ProtoMessage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// The quick way to read a series gives what the general one does.
class PlainSeriesReaderTest {
    private static final long CACHE_BYTES = 4_096;

    /// The first eight are usual names. The last one is not UTF-8.
    private static final List<byte[]> TEXTS =
            Stream.concat(
                            Stream.of(
                                            "a",
                                            "b",
                                            "job",
                                            "Zone",
                                            "é",
                                            "😀",
                                            "\uFFFD",
                                            "le",
                                            "__name__",
                                            "",
                                            " ",
                                            "say \"hi\"",
                                            "c:\\\n",
                                            "\0",
                                            "x".repeat(200),
                                            "\t".repeat(9_000),
                                            "y".repeat(70_000))
                                    .map(text -> text.getBytes(StandardCharsets.UTF_8)),
                            Stream.of(new byte[] {'a', (byte) 0xC3}))
                    .toList();

    private static final int NAME = 8;

    private final ShapeCache shapes = new ShapeCache(CACHE_BYTES);

    /// The places of a name and its value in [#TEXTS].
    private record Label(int name, int value) {}

    private static List<Label> labels(Random random) {
        var labels = new ArrayList<Label>();
        for (int name = 0; name < TEXTS.size(); name++) {
            if (random.nextInt(100) < (name < NAME ? 20 : name == NAME ? 95 : 1)) {
                int rare = random.nextInt(20) == 0 ? 0 : 3;
                labels.add(new Label(name, random.nextInt(TEXTS.size() - rare)));
            }
        }
        if (random.nextInt(20) == 0) {
            labels.add(new Label(random.nextInt(NAME + 1), random.nextInt(NAME + 2)));
        }
        Collections.shuffle(labels, random);
        return labels;
    }

    private static ByteWriter field(ByteWriter out, int number, byte[] bytes) {
        return out.u8(ProtoMessage.sizedTag(number)).bytes(bytes);
    }

    /// Labels of which earlier series of the request mostly had all but the first.
    private static List<Label> repeatedLabels(Random random) {
        var labels = labels(new Random(random.nextInt(6) * 7_919L));
        if (random.nextInt(10) > 0) {
            labels.removeIf(label -> label.name == NAME);
        }
        labels.addFirst(
                new Label(
                        random.nextInt(8) == 0 ? random.nextInt(NAME) : NAME,
                        random.nextInt(NAME + 2)));
        return labels;
    }

    private static ByteWriter series(Random random, boolean isSecond) {
        var series = new ByteWriter();
        var references = new ByteWriter();
        for (var label : random.nextInt(3) == 0 ? labels(random) : repeatedLabels(random)) {
            references.varint(label.name).varint(label.value);
            if (!isSecond) {
                var pair = field(new ByteWriter(), 1, TEXTS.get(label.name));
                field(series, 1, field(pair, 2, TEXTS.get(label.value)).toBytes());
            }
        }
        if (isSecond) {
            field(series, 1, references.toBytes());
        }
        for (int i = random.nextInt(7); i > 0; i--) {
            var sample = new ByteWriter();
            if (random.nextInt(5) > 0) {
                sample.u8(1 << 3 | 1).i64(random.nextLong());
            }
            field(series, 2, sample.u8(2 << 3).varint(random.nextLong() >> 19).toBytes());
        }
        if (isSecond && random.nextBoolean()) {
            var metadata = new ByteWriter().u8(1 << 3).varint(random.nextInt(8));
            field(series, 5, metadata.u8(3 << 3).varint(random.nextInt(NAME)).toBytes());
        }
        return series;
    }

    /// @param isUnusual whether each series gets a field that only the general way passes over
    private static byte[] request(long seed, boolean isSecond, boolean isUnusual) {
        var random = new Random(seed);
        var request = new ByteWriter();
        if (isSecond) {
            TEXTS.forEach(text -> field(request, 4, text));
        }
        for (int i = 0; i < 100; i++) {
            var series = series(random, isSecond);
            if (isUnusual) {
                series.u8(15 << 3).varint(0);
            }
            field(request, isSecond ? 5 : 1, series.toBytes());
        }
        return request.toBytes();
    }

    private List<Object> outcome(long seed, boolean isSecond, boolean isUnusual)
            throws IOException {
        byte[] body = request(seed, isSecond, isUnusual);
        var samples =
                isSecond
                        ? RemoteWrite.decodeSecond(new ProtoMessage(body), shapes)
                        : RemoteWrite.decodeFirst(new ProtoMessage(body), shapes);
        return List.of(
                RemoteWriteTest.rows(samples),
                samples.shapes().stream().distinct().toList(),
                samples.metadata(),
                samples.refusedCount(),
                samples.reason());
    }

    @Test
    void bothWaysGiveTheSameRowsAndRefusalsWhileTheCacheOverflows() throws IOException {
        for (long seed = 0; seed < 60; seed++) {
            boolean isSecond = seed % 2 == 0;
            assertThat(outcome(seed, isSecond, false))
                    .as("seed %d", seed)
                    .isEqualTo(outcome(seed, isSecond, true));
            assertThat(shapes.sizeBytes()).isBetween(1L, CACHE_BYTES);
        }
    }

    @Test
    void seriesThatIsCutOffAddsNothing() {
        var name = field(field(new ByteWriter(), 1, TEXTS.get(NAME)), 2, TEXTS.getFirst());
        var series = field(new ByteWriter(), 1, name.toBytes());
        int labelsEnd = series.size();
        var sample = new ByteWriter().u8(1 << 3 | 1).i64(1).u8(2 << 3).varint(1_000_000);
        byte[] body = field(series, 2, sample.toBytes()).toBytes();
        for (int length = 0; length <= body.length; length++) {
            var samples = new MetricSamples();
            var reader = new PlainSeriesReader(body, shapes, samples);
            boolean isWhole = length == labelsEnd || length == body.length;
            assertThat(reader.readFirst(new ProtoMessage(body, 0, length))).isEqualTo(isWhole);
            assertThat(samples.shapes()).hasSize(isWhole ? 1 : 0);
        }
    }
}
