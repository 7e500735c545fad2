package terrane.cli.importing.history.metrics;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;

import org.xerial.snappy.Snappy;

import terrane.cli.importing.history.SourceServer;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.frontend.protocol.prometheus.HistogramMessage;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/// Reads by Prometheus' remote read: a stream of chunks if the server can send one, else one
/// message of samples.
record RemoteReadClient(SourceServer server) implements SampleReader {
    private static final String PATH = "/api/v1/read";
    private static final Map<String, String> HEADERS =
            Map.of(
                    "Content-Type", "application/x-protobuf",
                    "Content-Encoding", "snappy",
                    "X-Prometheus-Remote-Read-Version", "0.1.0");

    /// Of a message that is held in memory: about 3 million samples. Frames have about 1 MiB.
    private static final int MESSAGE_BYTES_MAX = 64 << 20;

    private static final int VALUE = (1 << 3) | WireFormat.WIRETYPE_FIXED64;
    private static final int TIME = 2 << 3;

    // The encodings of chunks.
    private static final int XOR = 1;
    private static final int HISTOGRAM = 2;
    private static final int FLOAT_HISTOGRAM = 3;

    @Override
    public void read(List<LabelMatcher> matchers, TimeRange millis, Receiver receiver)
            throws IOException, InterruptedException {
        try (var reply = server.send(PATH, HEADERS, Snappy.compress(request(matchers, millis)))) {
            if (reply.contentType().startsWith("application/x-streamed-protobuf")) {
                readFrames(reply.body(), receiver);
            } else if (reply.contentType().startsWith("application/x-protobuf")) {
                readSamples(reply.body(), receiver);
            } else {
                throw server.foreign(PATH, "its reply has the type " + reply.contentType());
            }
        }
    }

    private static byte[] request(List<LabelMatcher> matchers, TimeRange millis) {
        var query = new ByteWriter();
        query.u8(1 << 3).varint(millis.from()).u8(2 << 3).varint(millis.to());
        for (var matcher : matchers) {
            var message = new ByteWriter();
            message.u8(1 << 3).u8((matcher.isRegex() ? 2 : 0) + (matcher.isNegated() ? 1 : 0));
            message.u8(ProtoMessage.sizedTag(2)).string(matcher.name());
            message.u8(ProtoMessage.sizedTag(3)).string(matcher.value());
            query.u8(ProtoMessage.sizedTag(3)).bytes(message.toBytes());
        }
        var request = new ByteWriter().u8(ProtoMessage.sizedTag(1)).bytes(query.toBytes());
        byte[] chunksElseSamples = {1, 0};
        return request.u8(ProtoMessage.sizedTag(2)).bytes(chunksElseSamples).toBytes();
    }

    /// A frame is a length, a checksum and a message.
    private static void readFrames(InputStream body, Receiver receiver)
            throws IOException, InterruptedException {
        var in = new DataInputStream(new BufferedInputStream(body, 1 << 16));
        for (int first = in.read(); first >= 0; first = in.read()) {
            int length = CodedInputStream.readRawVarint32(first, in);
            if (length < 0 || length > MESSAGE_BYTES_MAX) {
                throw new SourceServer.TooLarge("a frame is too large: bytes=" + length);
            }
            int checksum = in.readInt();
            byte[] frame = in.readNBytes(length);
            var actual = new CRC32C();
            actual.update(frame);
            if (frame.length < length || (int) actual.getValue() != checksum) {
                // Prometheus appends the text of an error to the frames that it has sent.
                var text =
                        new String(frame, 0, Math.min(frame.length, 200), StandardCharsets.UTF_8);
                throw new IOException(
                        "its reply is damaged or cut short: " + text.replaceAll("[^ -~]+", " "));
            }
            for (var series : new ProtoMessage(frame).all(1)) {
                receiver.series(labels(series));
                for (var chunk : series.all(2)) {
                    readChunk(chunk, receiver);
                }
            }
        }
    }

    private static void readChunk(ProtoMessage chunk, Receiver receiver)
            throws IOException, InterruptedException {
        long encoding = chunk.number(3);
        if (encoding == XOR) {
            XorChunk.decode(chunk.message(4), receiver);
        } else if (encoding == HISTOGRAM || encoding == FLOAT_HISTOGRAM) {
            HistogramChunk.decode(chunk.message(4), encoding == FLOAT_HISTOGRAM, receiver);
        } else {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the source sends chunks in an unknown encoding; leave their metric out with"
                            + " --match: encoding=%d",
                    encoding);
        }
    }

    private static void readSamples(InputStream body, Receiver receiver)
            throws IOException, InterruptedException {
        byte[] packed = body.readNBytes(MESSAGE_BYTES_MAX + 1);
        int length = packed.length > MESSAGE_BYTES_MAX ? -1 : Snappy.uncompressedLength(packed);
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
            throw new SourceServer.TooLarge("a reply is too large: bytes_max=" + MESSAGE_BYTES_MAX);
        }
        for (var result : new ProtoMessage(Snappy.uncompress(packed)).all(1)) {
            var in = result.open();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag == ProtoMessage.sizedTag(1)) {
                    readSeries(result.next(in), receiver);
                } else {
                    in.skipField(tag);
                }
            }
        }
    }

    private static void readSeries(ProtoMessage series, Receiver receiver)
            throws IOException, InterruptedException {
        receiver.series(labels(series));
        var in = series.open();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == ProtoMessage.sizedTag(2)) {
                int outer = in.pushLimit(in.readRawVarint32());
                readSample(in, receiver);
                in.popLimit(outer);
            } else if (tag == ProtoMessage.sizedTag(4)) {
                readHistogram(series.next(in), receiver);
            } else {
                in.skipField(tag);
            }
        }
    }

    private static void readHistogram(ProtoMessage message, Receiver receiver)
            throws IOException, InterruptedException {
        var sample = HistogramMessage.decode(message);
        if (sample.histogram().isPresent()) {
            receiver.histogram(sample.millis(), sample.histogram().get());
        } else {
            receiver.sample(sample.millis(), SampleSink.ABSENT);
        }
    }

    private static void readSample(CodedInputStream in, Receiver receiver)
            throws IOException, InterruptedException {
        double value = 0;
        long time = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case VALUE -> value = in.readDouble();
                case TIME -> time = in.readInt64();
                default -> in.skipField(tag);
            }
        }
        receiver.sample(time, value);
    }

    private static Labels labels(ProtoMessage series) throws IOException {
        var labels = new HashMap<String, String>();
        for (var label : series.all(1)) {
            labels.put(label.text(1), label.text(2));
        }
        return Labels.of(labels);
    }
}
