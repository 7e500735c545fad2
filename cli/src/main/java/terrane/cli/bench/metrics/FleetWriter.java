package terrane.cli.bench.metrics;

import org.xerial.snappy.Snappy;

import terrane.frontend.protocol.prometheus.HistogramMessage;
import terrane.frontend.protocol.prometheus.RemoteWrite;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;

/// Makes the requests of one connection, in remote write 1.0. It makes no object for a float and
/// keeps nothing for a series, so that it takes little from a server on the same machine.
final class FleetWriter {
    /// The names of a host's labels lie from this one to `k8s_cluster`, with no other label between
    /// them. One more is [#LAST_OF_HOST].
    private static final String FIRST_OF_HOST = "instance";

    private static final String LAST_OF_HOST = "location";

    /// Above what any series takes with its sample.
    private static final int SERIES_BYTES_MAX = 640;

    /// A tag and a length; a tag and a value; a tag and a time of six bytes.
    private static final int SAMPLE_BYTES = 18;

    private static final int TIME_BYTES = 6;

    /// Sends the first `length` bytes, which are packed with Snappy.
    interface Sender {
        void send(byte[] request, int length) throws InterruptedException;
    }

    /// The encoded labels of a series, which stand around those of its host.
    private record Encoded(byte[] before, byte[] between, byte[] behind) {}

    private final Fleet fleet;
    private final int requestSamples;
    private final Sender sender;
    private final List<Encoded> series;
    private final ByteBuffer request;
    private final byte[] packed;
    private int sampleCount;

    FleetWriter(Fleet fleet, int requestSamples, Sender sender) {
        this.fleet = fleet;
        this.requestSamples = requestSamples;
        this.sender = sender;
        this.series = fleet.series().stream().map(FleetWriter::encode).toList();
        this.request =
                ByteBuffer.allocate(requestSamples * SERIES_BYTES_MAX)
                        .order(ByteOrder.LITTLE_ENDIAN);
        this.packed = new byte[Snappy.maxCompressedLength(request.capacity())];
    }

    private static Encoded encode(HostSeries series) {
        return new Encoded(
                encode(series.labels().filter(name -> name.compareTo(FIRST_OF_HOST) < 0)),
                encode(
                        series.labels()
                                .filter(name ->
                                        name.compareTo(FIRST_OF_HOST) > 0
                                                && name.compareTo(LAST_OF_HOST) < 0)),
                encode(series.labels().filter(name -> name.compareTo(LAST_OF_HOST) > 0)));
    }

    private static byte[] encode(Labels labels) {
        return RemoteWrite.encode(new RawSeries(labels, new long[0], new double[0]));
    }

    /// Adds one sample of each series of the host at a place, and sends the requests that are full.
    void scrape(int place, int scrape) throws IOException, InterruptedException {
        long host = fleet.host(place, scrape);
        byte[] ofHost =
                encode(
                        Labels.of(
                                Map.of(
                                        FIRST_OF_HOST,
                                        Fleet.instance(host),
                                        "job",
                                        "bench",
                                        "k8s_cluster",
                                        "cluster-" + place % 5)));
        byte[] location = encode(Labels.of(Map.of(LAST_OF_HOST, "hall-" + place % 3)));
        long millis = fleet.millis(place, scrape);
        for (int i = 0; i < series.size(); i++) {
            var own = fleet.series().get(i);
            long seed = host * series.size() + i;
            if (own.course() == HostSeries.Course.HISTOGRAM) {
                byte[] sample = HistogramMessage.encode(millis, own.histogram(seed, scrape));
                putLabels(series.get(i), ofHost, location, 3 + sample.length);
                putVarint(request.put((byte) ProtoMessage.sizedTag(4)), sample.length, 2);
                request.put(sample);
            } else {
                putLabels(series.get(i), ofHost, location, SAMPLE_BYTES);
                request.put((byte) ProtoMessage.sizedTag(2)).put((byte) (SAMPLE_BYTES - 2));
                request.put((byte) (1 << 3 | 1)).putDouble(own.value(seed, scrape));
                putVarint(request.put((byte) (2 << 3)), millis, TIME_BYTES);
            }
            if (++sampleCount == requestSamples) {
                flush();
            }
        }
    }

    private void putLabels(Encoded labels, byte[] ofHost, byte[] location, int sampleBytes) {
        int length =
                labels.before.length
                        + ofHost.length
                        + labels.between.length
                        + location.length
                        + labels.behind.length
                        + sampleBytes;
        putVarint(request.put((byte) ProtoMessage.sizedTag(1)), length, 2);
        request.put(labels.before).put(ofHost).put(labels.between).put(location).put(labels.behind);
    }

    /// A varint may have leading zeros.
    private static void putVarint(ByteBuffer out, long number, int bytes) {
        for (int i = 0; i < bytes; i++) {
            out.put((byte) ((number >>> (7 * i) & 0x7F) | (i < bytes - 1 ? 0x80 : 0)));
        }
    }

    /// Sends what is left.
    void flush() throws IOException, InterruptedException {
        if (sampleCount > 0) {
            sender.send(packed, Snappy.compress(request.array(), 0, request.position(), packed, 0));
        }
        request.clear();
        sampleCount = 0;
    }
}
