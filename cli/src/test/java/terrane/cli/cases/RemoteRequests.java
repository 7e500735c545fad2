package terrane.cli.cases;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import org.xerial.snappy.Snappy;

import terrane.core.bytes.ByteWriter;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds requests of remote write with the library of Protocol Buffers, and none of our encoders.
final class RemoteRequests {
    private RemoteRequests() {}

    /// @param fields a number, its value, the next number, and so on; arrays are packed
    static ByteString message(Object... fields) {
        var message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < fields.length; i += 2) {
            var field = UnknownFieldSet.Field.newBuilder();
            switch (fields[i + 1]) {
                case Double value -> field.addFixed64(Double.doubleToRawLongBits(value));
                case Number value -> field.addVarint(value.longValue());
                default -> field.addLengthDelimited(sized(fields[i + 1]));
            }
            message.mergeField((Integer) fields[i], field.build());
        }
        return message.build().toByteString();
    }

    private static ByteString sized(Object value) {
        var out = new ByteWriter();
        return switch (value) {
            case String text -> ByteString.copyFromUtf8(text);
            case long[] signed -> {
                for (long each : signed) {
                    out.signed(each);
                }
                yield ByteString.copyFrom(out.toBytes());
            }
            case double[] reals -> ByteString.copyFrom(out.doubles(reals, reals.length).toBytes());
            case byte[] references -> ByteString.copyFrom(references);
            default -> (ByteString) value;
        };
    }

    /// As a field of the type `sint32` holds it.
    static long zigzag(long value) {
        return (value << 1) ^ (value >> 63);
    }

    static ByteString span(int offset, int length) {
        return message(1, zigzag(offset), 2, length);
    }

    static ByteString label(String name, String value) {
        return message(1, name, 2, value);
    }

    /// A request of version 1.0 with one series.
    ///
    /// @param fields of the series, as in [#message]
    static ByteString series(String metric, String job, Object... fields) {
        var labels = message(1, label("__name__", metric), 1, label("job", job));
        return message(1, labels.concat(message(fields)));
    }

    static HttpResponse<String> write(CaseSession session, ByteString request)
            throws IOException, InterruptedException {
        return send(session, "application/x-protobuf", request);
    }

    static HttpResponse<String> writeSecond(CaseSession session, ByteString request)
            throws IOException, InterruptedException {
        return send(
                session, "application/x-protobuf;proto=io.prometheus.write.v2.Request", request);
    }

    private static HttpResponse<String> send(CaseSession session, String type, ByteString request)
            throws IOException, InterruptedException {
        return session.post("/v1/prometheus/write", type, Snappy.compress(request.toByteArray()));
    }

    /// The status, and how many samples, histograms and exemplars were written.
    static String outcome(HttpResponse<String> reply) {
        return Stream.of("Samples", "Histograms", "Exemplars")
                .map(kind -> "X-Prometheus-Remote-Write-" + kind + "-Written")
                .map(name -> reply.headers().firstValue(name).orElseThrow())
                .collect(Collectors.joining(" ", reply.statusCode() + ": ", ""));
    }
}
