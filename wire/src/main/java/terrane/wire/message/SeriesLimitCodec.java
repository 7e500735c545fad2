package terrane.wire.message;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.cardinality.SeriesCount;

import java.util.stream.Stream;

/// Encodes and decodes the messages by which leaders limit series: tags 190 and 191.
final class SeriesLimitCodec {
    private SeriesLimitCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                MessageType.request(
                        190,
                        RegionRequest.AdmitSeries.class,
                        RegionRequest.AdmittedSeries.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            count(out, m.regionMax())
                                    .bool(m.isStrict())
                                    .list(m.metrics(), SeriesLimitCodec::metric);
                        },
                        in ->
                                new RegionRequest.AdmitSeries(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        count(in),
                                        in.bool(),
                                        in.list(SeriesLimitCodec::metric))),
                MessageType.reply(
                        191,
                        RegionRequest.AdmittedSeries.class,
                        (out, m) -> count(out.bytes(m.refusals()), m.count()),
                        in -> new RegionRequest.AdmittedSeries(in.bytes(), count(in))));
    }

    private static void metric(ByteWriter out, RegionRequest.MetricSeries metric) {
        long[] hashes = metric.hashes();
        count(out.string(metric.dataId()), metric.max())
                .varint(hashes.length)
                .longs(hashes, hashes.length);
    }

    private static RegionRequest.MetricSeries metric(ByteReader in) {
        return new RegionRequest.MetricSeries(
                in.string(), count(in), in.longs(in.count(Long.BYTES)));
    }

    private static ByteWriter count(ByteWriter out, SeriesCount count) {
        return out.signed(count.active()).signed(count.added());
    }

    private static SeriesCount count(ByteReader in) {
        return new SeriesCount(in.signed(), in.signed());
    }
}
