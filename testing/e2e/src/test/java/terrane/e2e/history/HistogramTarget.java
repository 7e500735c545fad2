package terrane.e2e.history;

import com.google.protobuf.CodedOutputStream;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import terrane.core.bytes.ByteWriter;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/// A program on loopback that exposes native histograms and exemplars in Prometheus' protobuf
/// format. Its values depend on the number of the scrape.
final class HistogramTarget implements AutoCloseable {
    private static final int COUNTER = 0;
    private static final int HISTOGRAM = 4;
    private static final int GAUGE_HISTOGRAM = 5;

    private final HttpServer server;
    private final AtomicInteger scrapes = new AtomicInteger();
    private volatile boolean hasTurned;

    HistogramTarget() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/metrics", this::answer);
        server.start();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /// From now on one series is reset, one has a lower schema, and one has ended.
    void turn() {
        hasTurned = true;
    }

    /// Some fields of a message.
    private static final class Fields {
        private final ByteWriter out = new ByteWriter();

        Fields whole(int field, long value) {
            out.varint(field << 3).varint(value);
            return this;
        }

        Fields signed(int field, long value) {
            return whole(field, CodedOutputStream.encodeZigZag64(value));
        }

        Fields real(int field, double value) {
            out.varint((field << 3) | 1).i64(Double.doubleToRawLongBits(value));
            return this;
        }

        Fields text(int field, String value) {
            out.varint((field << 3) | 2).string(value);
            return this;
        }

        Fields message(int field, Fields value) {
            out.varint((field << 3) | 2).bytes(value.out.toBytes());
            return this;
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        int n = scrapes.getAndIncrement();
        // Counts begin far above 0, where Prometheus 2 and 3 extrapolate rates alike.
        long high = 10_000_000 + 7L * n * n;
        var took =
                family("took_seconds", HISTOGRAM)
                        .message(4, metric("steady", 7, integers(2, high, n)))
                        .message(4, metric("reset", 7, integers(2, hasTurned ? n : high, n)));
        var other =
                family("other_seconds", HISTOGRAM)
                        .message(4, metric("coarser", 7, integers(hasTurned ? -1 : 3, high, n)));
        if (!hasTurned) {
            other.message(4, metric("ended", 7, integers(0, n + 1, n)));
        }
        var queue =
                family("queue_size", GAUGE_HISTOGRAM).message(4, metric("gauge", 7, floats(n % 3)));
        var weight = family("weight", HISTOGRAM).message(4, metric("floats", 7, floats(n / 3.0)));
        var counter = new Fields().real(1, n).message(2, exemplar(n, 1));
        var calls = family("calls_total", COUNTER).message(4, metric("steady", 3, counter));
        var body = new ByteWriter();
        for (var family : new Fields[] {took, other, queue, weight, calls}) {
            body.bytes(family.out.toBytes());
        }
        exchange.getResponseHeaders()
                .set(
                        "Content-Type",
                        "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily;"
                                + " encoding=delimited");
        exchange.sendResponseHeaders(200, body.size());
        try (var out = exchange.getResponseBody()) {
            out.write(body.toBytes());
        }
    }

    private static Fields family(String name, int type) {
        return new Fields().text(1, name).whole(3, type);
    }

    private static Fields metric(String kind, int field, Fields value) {
        return new Fields().message(1, label("kind", kind)).message(field, value);
    }

    private static Fields label(String name, String value) {
        return new Fields().text(1, name).text(2, value);
    }

    private static Fields span(int offset, int length) {
        return new Fields().signed(1, offset).whole(2, length);
    }

    private static Fields exemplar(int scrape, double value) {
        return new Fields().message(1, label("trace_id", "t" + scrape)).real(2, value);
    }

    private static Fields floats(double count) {
        return new Fields()
                .real(4, 3.25 + count)
                .real(2, Math.sin(count))
                .signed(5, 1)
                .real(6, 0.001)
                .real(8, 0.5)
                .message(12, span(-1, 2))
                .real(14, 2.75)
                .real(14, count);
    }

    /// Has two negative buckets, and three positive ones with a gap.
    private static Fields integers(int schema, long base, int scrape) {
        long[] positive = {base, 3 * base + scrape, scrape / 2};
        long total = LongStream.of(positive).sum() + 3 * base + scrape;
        var classic = new Fields().whole(1, total).real(2, 64).message(3, exemplar(scrape, 0.75));
        return new Fields()
                .whole(1, total)
                .real(2, 0.1 * (double) total)
                .message(3, classic)
                .signed(5, schema)
                .real(6, 0x1p-128)
                .whole(7, scrape)
                .message(9, span(3, 2))
                .signed(10, base)
                .signed(10, base)
                .message(12, span(-2, 2))
                .message(12, span(5, 1))
                .signed(13, positive[0])
                .signed(13, positive[1] - positive[0])
                .signed(13, positive[2] - positive[1]);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
