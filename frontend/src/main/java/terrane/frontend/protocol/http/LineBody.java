package terrane.frontend.protocol.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.bytes.Utf8;
import terrane.core.time.Clock;
import terrane.query.text.ByteOrderMark;
import terrane.query.text.Packing;
import terrane.query.text.TextInput;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/// Reads the body of a request of line protocol as UTF-8. It copies a body again only if that is
/// packed or has another encoding. Malformed UTF-8 passes, so that it costs only its point.
final class LineBody {
    private final MemoryLimiter budget;
    private final Clock clock;
    private final BodyBuffers buffers = new BodyBuffers();

    private interface Conversion {
        InputStream of(InputStream in) throws IOException;
    }

    LineBody(MemoryLimiter budget, Clock clock) {
        this.budget = budget;
        this.clock = clock;
    }

    /// @throws TerraneException as [Body#read]
    Body read(ServerRequest request, ServerResponse response) throws InterruptedException {
        var encoding = request.headers().value(HeaderNames.CONTENT_ENCODING).orElse("identity");
        boolean isZstd = encoding.equalsIgnoreCase("zstd");
        var body =
                Body.read(
                        request, response, isZstd ? "identity" : encoding, budget, clock, buffers);
        var packing = Packing.of(Arrays.copyOf(body.bytes(), Math.min(16, body.length())));
        if (isZstd || packing != Packing.NONE) {
            body = unpack(body, packing);
        }
        var type = request.headers().value(HeaderNames.CONTENT_TYPE).orElse("");
        return isOtherEncoding(body, type)
                ? convert(body, in -> TextInput.ofBody(type).utf8(in))
                : body;
    }

    /// Closes the given body.
    private Body unpack(Body packed, Packing packing) throws InterruptedException {
        try (var _ = reserve(packed, packing.requestHeapBytes())) {
            return convert(packed, TextInput::unpackedRequest);
        }
    }

    /// Closes the given body if it fails.
    private MemoryLimiter.Reservation reserve(Body body, long bytes) throws InterruptedException {
        try {
            return budget.reserve(bytes, clock, Body.MEMORY_TIMEOUT);
        } catch (TerraneException | InterruptedException e) {
            body.close();
            throw e;
        }
    }

    /// Some HTTP libraries name ISO-8859-1 whatever they send, so UTF-8 stays UTF-8.
    private static boolean isOtherEncoding(Body body, String contentType) {
        var mark = ByteOrderMark.of(Arrays.copyOf(body.bytes(), Math.min(4, body.length())));
        if (mark.isPresent()) {
            return !mark.get().charset().equals(StandardCharsets.UTF_8);
        }
        var type = contentType.toLowerCase(Locale.ROOT);
        return type.contains("charset")
                && !type.contains("utf-8")
                && !type.contains("utf8")
                && (!Utf8.wellFormed(body.bytes(), 0, body.length())
                        || Utf8.hasNull(body.bytes(), 0, body.length()));
    }

    /// Closes the given body.
    private Body convert(Body body, Conversion conversion) throws InterruptedException {
        try (body;
                var in = conversion.of(new ByteArrayInputStream(body.bytes(), 0, body.length()))) {
            return Body.read(in, "identity", 0, budget, clock, buffers);
        } catch (IOException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT, "the body cannot be unpacked; send it again", e);
        }
    }
}
