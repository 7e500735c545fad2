package terrane.frontend.protocol.http;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.frontend.protocol.influx.FastLineParser;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/// The whole, unpacked body of a request. Its memory counts against the frontend's limit until it
/// is closed.
///
/// @param bytes the first `length` of them are the body; at least [FastLineParser#SPARE_BYTES]
///   follow
/// @param buffers get the bytes back when it is closed
record Body(byte[] bytes, int length, MemoryLimiter.Reservation hold, BodyBuffers buffers)
        implements AutoCloseable {
    /// 64 MiB: 160,000 rows of the TSBS shape in one request, far more than is sensible; a few of
    /// them fit into the budget for held bytes.
    static final int BYTES_MAX = 64 << 20;

    private static final int FIRST_BYTES = 64 << 10;

    /// How long a request waits for memory before it is refused. Meanwhile its body waits in the
    /// network, which slows the client down. Clients wait ten seconds or more for a reply.
    static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(5);

    /// @throws TerraneException.Rejected if it is too large or cannot be read or unpacked
    /// @throws TerraneException.Unavailable if the frontend has no memory for it in time
    static Body read(
            ServerRequest request, ServerResponse response, MemoryLimiter budget, Clock clock)
            throws InterruptedException {
        return read(request, response, budget, clock, new BodyBuffers());
    }

    /// @param buffers for clients that send many large requests
    static Body read(
            ServerRequest request,
            ServerResponse response,
            MemoryLimiter budget,
            Clock clock,
            BodyBuffers buffers)
            throws InterruptedException {
        var encoding = request.headers().value(HeaderNames.CONTENT_ENCODING).orElse("identity");
        return read(request, response, encoding, budget, clock, buffers);
    }

    static Body read(
            ServerRequest request,
            ServerResponse response,
            String encoding,
            MemoryLimiter budget,
            Clock clock,
            BodyBuffers buffers)
            throws InterruptedException {
        var raw =
                request.content().hasEntity()
                        ? request.content().inputStream()
                        : InputStream.nullInputStream();
        long announced = request.headers().contentLength().orElse(0L);
        try {
            return read(raw, encoding, announced, budget, clock, buffers);
        } catch (TerraneException e) {
            throw e;
        } catch (RuntimeException e) {
            // The server's stream throws all kinds of these, for example NumberFormatException.
            // What comes next in this connection may be a part of the body: it is not a request.
            response.header(HeaderValues.CONNECTION_CLOSE);
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the body was cut off, or its chunks are malformed (Transfer-Encoding:"
                            + " chunked); nothing was carried out, send the request again",
                    e);
        }
    }

    static Body read(
            InputStream raw,
            String encoding,
            long announced,
            MemoryLimiter budget,
            Clock clock,
            BodyBuffers buffers)
            throws InterruptedException {
        if (announced > BYTES_MAX) {
            throw tooLarge();
        }
        int first = (int) Math.max(FIRST_BYTES, announced + 1 + FastLineParser.SPARE_BYTES);
        var hold = budget.reserve(first, clock, MEMORY_TIMEOUT);
        boolean done = false;
        try {
            var body = read(unpacked(raw, encoding), first, hold, buffers);
            done = true;
            return body;
        } catch (ZipException e) {
            throw TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "body is not gzip: %s", e);
        } catch (IOException e) {
            throw TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "body ends early: %s", e);
        } finally {
            if (!done) {
                hold.close();
            }
        }
    }

    private static InputStream unpacked(InputStream raw, String encoding) throws IOException {
        return switch (encoding.toLowerCase(Locale.ROOT)) {
            case "identity", "" -> raw;
            case "gzip", "x-gzip" -> new GZIPInputStream(raw, FIRST_BYTES);
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "content encoding '%s' is not known (identity, gzip)",
                            encoding);
        };
    }

    private static Body read(
            InputStream in, int first, MemoryLimiter.Reservation hold, BodyBuffers buffers)
            throws IOException {
        byte[] bytes = buffers.take(first);
        hold.grow(bytes.length - first);
        int length = 0;
        int count = in.read(bytes, 0, bytes.length - FastLineParser.SPARE_BYTES);
        while (count >= 0) {
            length += count;
            if (length > BYTES_MAX) {
                throw tooLarge();
            }
            if (length == bytes.length - FastLineParser.SPARE_BYTES) {
                int larger = Math.min(bytes.length * 2, BYTES_MAX + 1 + FastLineParser.SPARE_BYTES);
                hold.grow(larger - bytes.length);
                bytes = Arrays.copyOf(bytes, larger);
            }
            count = in.read(bytes, length, bytes.length - FastLineParser.SPARE_BYTES - length);
        }
        Arrays.fill(bytes, length, length + FastLineParser.SPARE_BYTES, (byte) 0);
        return new Body(bytes, length, hold, buffers);
    }

    private static TerraneException tooLarge() {
        return TerraneException.rejected(
                ErrorCode.TOO_LARGE,
                "request is larger than %d bytes unpacked; send several smaller ones",
                BYTES_MAX);
    }

    @Override
    public void close() {
        buffers.give(bytes);
        hold.close();
    }
}
