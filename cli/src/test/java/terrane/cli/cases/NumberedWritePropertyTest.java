package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.frontend.write.proto.ProtoMessage.sizedTag;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.xerial.snappy.Snappy;

import terrane.core.bytes.ByteWriter;
import terrane.core.scan.SampleSink;
import terrane.query.promql.Labels;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Random scrapes are stored as they were sent, while flushes, moves, splits and drops end the
/// numbers by which the frontend names their series.
@ExtendWith(CaseCluster.Shared.class)
class NumberedWritePropertyTest {
    private static final String TABLE = "greptime_physical_table";
    private static final int METRICS = 3;
    private static final int HOSTS = 30;
    private static final Pattern BY_NUMBER =
            Pattern.compile("(?m)^terrane_frontend_rows_written_by_number_total (.*)");

    private final Dice dice = new Dice();
    private long millis;

    /// @param value null for a stale marker
    private record Sample(int metric, String host, long millis, @Nullable Double value) {
        String row() {
            return Answer.row(
                    List.of("" + metric, host, "" + millis, value == null ? "NULL" : "" + value));
        }
    }

    @Test
    void samplesKeepTheirSeries(CaseCluster cluster) throws IOException, InterruptedException {
        for (int round = 0; round < Dice.rounds(1); round++) {
            try (var first = cluster.open("numbered_first");
                    var second = cluster.open("numbered_second")) {
                // Another unit, and a mode that shows a doubled sample.
                second.execute(
"""
CREATE TABLE %s (greptime_timestamp TIMESTAMP(9) TIME INDEX,
    greptime_value DOUBLE)
ENGINE = metric WITH (physical_metric_table = '', append_mode = 'true')
"""
                                .formatted(TABLE));
                double before = byNumber(first);
                var sessions = List.of(first, second);
                var stored = List.of(new ArrayList<Sample>(), new ArrayList<Sample>());
                for (int step = 0; step < 160; step++) {
                    var session = sessions.get(step % 2);
                    if (step % 16 >= 14) {
                        disturb(session, step / 16, stored.get(step % 2));
                    }
                    stored.get(step % 2).addAll(send(session, scrape(step), step / 40 % 2 == 1));
                }
                assertStored(first, stored.getFirst());
                assertStored(second, stored.getLast());
                assertThat(byNumber(first) - before).isGreaterThan(40.0 * METRICS * HOSTS);
            }
        }
    }

    /// With their labels, the series of one request fill several records.
    @Test
    void aLargeRequestSurvivesTheEndOfItsNumbers(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("numbered_large")) {
            double before = byNumber(session);
            var stored = new ArrayList<Sample>();
            for (int step = 0; step < 4; step++) {
                if (step == 3) {
                    session.execute("ADMIN flush_table('%s')".formatted(TABLE));
                }
                var samples =
                        IntStream.range(0, 3_000)
                                .mapToObj(i ->
                                        new Sample(
                                                i % METRICS,
                                                i + (i % 10 == 0 ? "\"" : "x").repeat(1_500),
                                                millis++,
                                                1.0))
                                .toList();
                stored.addAll(send(session, samples, false));
            }
            assertStored(session, stored);
            assertThat(byNumber(session) - before).isGreaterThanOrEqualTo(2_700);
        }
    }

    private void disturb(CaseSession session, int turn, List<Sample> stored)
            throws IOException, InterruptedException {
        var peers =
"""
SELECT region_id, peer_id FROM information_schema.region_peers
WHERE table_schema = '%s' AND table_name = '%s' ORDER BY 1
"""
                        .formatted(session.database(), TABLE);
        var region = Answer.cells(session.run(peers).rows().getFirst());
        int leader = Integer.parseInt(region.get(2));
        switch (turn % 5) {
            case 0 -> session.execute("ADMIN flush_table('%s')".formatted(TABLE));
            // These two go on during the next writes, and are refused while another one runs.
            case 1 ->
                    session.run(
                            "ADMIN migrate_region(%s, %d, %d)"
                                    .formatted(region.get(1), leader, 3 - leader));
            case 3 -> session.run("ADMIN split_region(%s)".formatted(region.get(1)));
            default -> {
                int metric = dice.below(METRICS);
                session.execute("DROP TABLE m" + metric);
                stored.removeIf(sample -> sample.metric() == metric);
            }
        }
    }

    /// Hosts come and go, and some series are there twice.
    private List<Sample> scrape(int step) {
        var samples = new ArrayList<Sample>();
        for (int i = 0; i < METRICS * HOSTS; i++) {
            samples.add(
                    new Sample(
                            i % METRICS,
                            "h" + (step / 10 + dice.below(HOSTS)),
                            millis++,
                            dice.below(20) == 0 ? null : dice.below(1_000) / 4.0));
        }
        return samples;
    }

    private List<Sample> send(CaseSession session, List<Sample> samples, boolean isSecond)
            throws IOException, InterruptedException {
        var request = new ByteWriter();
        var symbols = new ArrayList<>(List.of(""));
        for (var sample : samples) {
            var texts =
                    new ArrayList<>(
                            List.of(Labels.NAME, "m" + sample.metric(), "host", sample.host()));
            // So a series has two fingerprints.
            Collections.rotate(texts, sample.host().length() < 10 && dice.below(10) == 0 ? 2 : 0);
            var series = isSecond ? references(texts, symbols) : labels(texts);
            long bits =
                    Double.doubleToRawLongBits(
                            sample.value() == null ? SampleSink.ABSENT : sample.value());
            series.u8(sizedTag(2))
                    .bytes(
                            new ByteWriter()
                                    .u8(1 << 3 | 1)
                                    .i64(bits)
                                    .u8(2 << 3)
                                    .varint(sample.millis())
                                    .toBytes());
            request.u8(sizedTag(isSecond ? 5 : 1)).bytes(series.toBytes());
        }
        if (isSecond) {
            symbols.forEach(text -> request.u8(sizedTag(4)).string(text));
        }
        var reply =
                session.post(
                        "/v1/prometheus/write",
                        "application/x-protobuf"
                                + (isSecond ? ";proto=io.prometheus.write.v2.Request" : ""),
                        Snappy.compress(request.toBytes()));
        assertThat(reply.statusCode()).as("%s with %s", reply.body(), dice).isEqualTo(204);
        assertThat(reply.headers().firstValueAsLong("X-Prometheus-Remote-Write-Samples-Written"))
                .hasValue(samples.size());
        return samples;
    }

    private static ByteWriter labels(List<String> texts) {
        var series = new ByteWriter();
        for (int i = 0; i < texts.size(); i += 2) {
            series.u8(sizedTag(1))
                    .bytes(
                            new ByteWriter()
                                    .u8(sizedTag(1))
                                    .string(texts.get(i))
                                    .u8(sizedTag(2))
                                    .string(texts.get(i + 1))
                                    .toBytes());
        }
        return series;
    }

    private static ByteWriter references(List<String> texts, List<String> symbols) {
        var references = new ByteWriter();
        for (var text : texts) {
            if (!symbols.contains(text)) {
                symbols.add(text);
            }
            references.varint(symbols.indexOf(text));
        }
        return new ByteWriter().u8(sizedTag(1)).bytes(references.toBytes());
    }

    private void assertStored(CaseSession session, List<Sample> expected)
            throws IOException, InterruptedException {
        for (int metric = 0; metric < METRICS; metric++) {
            int own = metric;
            var answer =
                    session.run(
                            ("SELECT %d, host, epoch_ms(greptime_timestamp), greptime_value"
                                            + " FROM m%1$d ORDER BY 3")
                                    .formatted(metric));
            assertThat(answer.rows())
                    .as("%s with %s", answer.error(), dice)
                    .isEqualTo(
                            expected.stream()
                                    .filter(sample -> sample.metric() == own)
                                    .map(Sample::row)
                                    .toList());
        }
    }

    private static double byNumber(CaseSession session) throws IOException, InterruptedException {
        return Double.parseDouble(
                BY_NUMBER
                        .matcher(session.get("/metrics").body())
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1));
    }
}
