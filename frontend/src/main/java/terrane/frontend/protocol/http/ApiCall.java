package terrane.frontend.protocol.http;

import com.github.luben.zstd.ZstdInputStream;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.session.Session;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.text.Packing;
import terrane.query.text.TextInput;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;

/// A request to an [ApiEndpoint], and its response.
public final class ApiCall {
    public static final String PROTOBUF = "application/x-protobuf";
    private static final String JSON = "application/json";
    private static final String CATALOG = "greptime-";

    /// A decoded body takes about so many times its size.
    private static final long EXPANSION = 8;

    private static final int FORM_FIELDS_MAX = 10_000;
    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

    /// @param timeout of a query, if the client names none
    public record Limits(MemoryLimiter budget, Duration timeout, Clock clock, BodyBuffers buffers) {
        public Limits(MemoryLimiter budget, Duration timeout, Clock clock) {
            this(budget, timeout, clock, new BodyBuffers());
        }
    }

    private final Session.Client client;
    private final ServerRequest request;
    private final ServerResponse response;
    private final Limits limits;
    private final long beganNanos;
    private final Map<String, List<String>> form = new HashMap<>();
    private MemoryLimiter.@Nullable Reservation held;
    private MemoryLimiter.@Nullable Reservation kept;
    private LongUnaryOperator decodedBytes = bytes -> EXPANSION * bytes;
    private boolean isSending;

    ApiCall(Session.Client client, ServerRequest request, ServerResponse response, Limits limits) {
        this.client = client;
        this.request = request;
        this.response = response;
        this.limits = limits;
        this.beganNanos = limits.clock().nanos();
    }

    void answer(ApiEndpoint endpoint) throws InterruptedException {
        try {
            endpoint.handler().answer(this);
        } catch (TerraneException e) {
            fail(endpoint, e);
        } catch (IOException | JacksonException e) {
            fail(
                    endpoint,
                    new TerraneException.Rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "the body is malformed: "
                                    + (e instanceof JacksonException json
                                            ? json.getOriginalMessage()
                                            : e.getMessage()),
                            e));
        } finally {
            release();
        }
    }

    private void fail(ApiEndpoint endpoint, TerraneException e) {
        if (isSending) {
            throw new CloseConnectionException("a response could not be completed", e);
        }
        HttpError.of(e)
                .retryAfterSeconds()
                .ifPresent(seconds -> response.header(HeaderNames.RETRY_AFTER, seconds));
        endpoint.errors().accept(this, e);
    }

    public Instant now() {
        return limits.clock().now();
    }

    public long elapsedMillis() {
        return (limits.clock().nanos() - beganNanos) / 1_000_000;
    }

    public Session session() {
        var database =
                parameter("db").or(() -> header("x-greptime-db-name")).orElse(TableName.SCHEMA);
        var timeout =
                header("x-greptime-timeout")
                        .map(text -> Session.parseTimeout("x-greptime-timeout", text));
        var session =
                new Session(
                        client,
                        database.substring(database.startsWith(CATALOG) ? CATALOG.length() : 0),
                        timeout.orElse(limits.timeout()));
        session.readPreferenceFrom(this::header);
        return session;
    }

    public Optional<String> header(String name) {
        return request.headers().value(HeaderNames.create(name)).filter(text -> !text.isEmpty());
    }

    public String method() {
        return request.prologue().method().text();
    }

    public String contentType() {
        return header("content-type").orElse("");
    }

    /// What stands for `{name}` in the path; empty if the path has no such part.
    public String pathPart(String name) {
        return request.path().pathParameters().first(name).orElse("");
    }

    public Optional<String> parameter(String name) {
        for (var text : parameters(name)) {
            if (!text.isEmpty()) {
                return Optional.of(text);
            }
        }
        return Optional.empty();
    }

    public List<String> parameters(String name) {
        return form.getOrDefault(name, request.query().all(name, List::of));
    }

    /// The names in the URL, then those of the form; a name that is in both comes twice.
    public List<String> parameterNames() {
        var names = new ArrayList<>(request.query().names());
        names.addAll(form.keySet());
        return names;
    }

    public String required(String name) {
        return parameter(name)
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.INVALID_ARGUMENT, "the parameter '%s' is missing", name));
    }

    /// A parameter that counts something; 0 if it is missing.
    public long count(String name) {
        var text = parameter(name).orElse(null);
        if (text == null) {
            return 0;
        }
        if (!text.matches("[0-9]{1,18}")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the parameter '%s' is %s, expected a number that is not negative",
                    name,
                    TerraneException.quoted(text));
        }
        return Long.parseLong(text);
    }

    /// Adds the fields of a form in the body to the parameters.
    public void readForm() throws InterruptedException {
        if (!contentType().startsWith("application/x-www-form-urlencoded")) {
            return;
        }
        byte[] bytes = body(false);
        var fields = new FormFields(contentType());
        for (var field : FormFields.undecoded(bytes, bytes.length).split("&", FORM_FIELDS_MAX)) {
            var parts = field.split("=", 2);
            form.computeIfAbsent(fields.urlEncoded(parts[0], parts[0]), _ -> new ArrayList<>())
                    .add(parts.length == 2 ? fields.urlEncoded(parts[0], parts[1]) : "");
        }
    }

    /// Unpacks the body as its header says, and reserves memory for what it is decoded to. Call it
    /// once.
    ///
    /// @param isBlock whether it is packed with Snappy or zstd, whatever its header says
    public byte[] body(boolean isBlock) throws InterruptedException {
        return unpacked(isBlock, byte[]::new).bytes();
    }

    /// Reads a message.
    public interface Decoder<T> {
        /// @param message its bytes belong to another request afterwards
        T decode(ProtoMessage message) throws IOException, InterruptedException;
    }

    /// As [#body] for a block, in memory that the next request uses again. Senders of metrics send
    /// hundreds of large ones in a second.
    public <T> T decodeBlock(Decoder<T> decoder) throws IOException, InterruptedException {
        var message = unpacked(true, limits.buffers()::take);
        try {
            return decoder.decode(message);
        } finally {
            limits.buffers().give(message.bytes());
        }
    }

    /// @param memory gives an array of at least some length
    private ProtoMessage unpacked(boolean isBlock, IntFunction<byte[]> memory)
            throws InterruptedException {
        var encoding = header("content-encoding").orElse("identity");
        boolean isNamed = encoding.equals("snappy") || encoding.equals("zstd");
        try (var body =
                Body.read(
                        request,
                        response,
                        isNamed ? "identity" : encoding,
                        limits.budget(),
                        limits.clock(),
                        limits.buffers())) {
            body.hold().close(); // requests that hold some memory must not wait for more
            if ((isBlock || isNamed) && body.length() > 0) {
                return unpack(body.bytes(), body.length(), memory);
            }
            reserve(body.length());
            return new ProtoMessage(Arrays.copyOf(body.bytes(), body.length()));
        } catch (IOException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT, "the body is neither a Snappy block nor zstd", e);
        }
    }

    /// As [#body], with another estimate of what so many bytes take when they are decoded.
    public byte[] expandingBody(LongUnaryOperator estimate) throws InterruptedException {
        decodedBytes = estimate;
        return body(false);
    }

    /// As [#body], for text, which may also be a packed file that no header announces.
    public byte[] textBody() throws InterruptedException {
        byte[] bytes = body(false);
        var packing = Packing.of(bytes);
        if (packing == Packing.NONE) {
            return bytes;
        }
        long heapBytes = packing.requestHeapBytes();
        try {
            release();
            long size = unpackedSize(bytes, heapBytes);
            reserve(Math.max(size, heapBytes / EXPANSION));
            try (var in = TextInput.unpackedRequest(new ByteArrayInputStream(bytes))) {
                return in.readAllBytes();
            }
        } catch (IOException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the body begins like %s, but is damaged or cut off"
                            .formatted(packing.name().toLowerCase(Locale.ROOT)),
                    e);
        }
    }

    private long unpackedSize(byte[] packed, long heapBytes)
            throws IOException, InterruptedException {
        try (var _ = limits.budget().reserve(heapBytes, limits.clock(), MEMORY_TIMEOUT);
                var in = TextInput.unpackedRequest(new ByteArrayInputStream(packed))) {
            return in.skip(Body.BYTES_MAX + 1L);
        }
    }

    /// The body as text; of a form with a file, as `curl -F` sends it, the first part.
    public String file() throws InterruptedException {
        byte[] bytes = body(false);
        return contentType().startsWith("multipart/form-data")
                ? FormFields.firstPart(bytes)
                : TextInput.ofBody(contentType()).text(bytes);
    }

    private ProtoMessage unpack(byte[] packed, int length, IntFunction<byte[]> memory)
            throws IOException, InterruptedException {
        if (length < 4 || ByteBuffer.wrap(packed).getInt() != 0x28B52FFD) {
            int size = Snappy.uncompressedLength(packed, 0, length);
            reserve(Integer.toUnsignedLong(size));
            byte[] bytes = memory.apply(size);
            return new ProtoMessage(bytes, 0, Snappy.uncompress(packed, 0, length, bytes, 0));
        }
        // A frame need not say how long it is.
        try (var counted = new ZstdInputStream(new ByteArrayInputStream(packed, 0, length));
                var in = new ZstdInputStream(new ByteArrayInputStream(packed, 0, length))) {
            reserve(counted.skip(Body.BYTES_MAX + 1L));
            return new ProtoMessage(in.readAllBytes());
        }
    }

    private void reserve(long bytes) throws InterruptedException {
        long max = HeapLimit.of(Body.BYTES_MAX, 32);
        if (bytes > max) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "request is larger than %d bytes unpacked; send several smaller ones",
                    max);
        }
        held =
                limits.budget()
                        .reserve(decodedBytes.applyAsLong(bytes), limits.clock(), MEMORY_TIMEOUT);
    }

    /// Keeps memory until the request is answered. Call this once, after the body is read.
    public void keep(MemoryLimiter.Reservation memory) {
        kept = memory;
    }

    private void release() {
        if (kept != null) {
            kept.close();
        }
        if (held != null) {
            held.close();
        }
    }

    public void setHeader(String name, String value) {
        response.header(name, value);
    }

    public void send(int status) {
        response.status(status).send();
    }

    public void send(int status, String type, byte[] body) {
        response.status(status).header(HeaderNames.CONTENT_TYPE, type).send(body);
    }

    /// @param value maps, lists, records, texts and numbers
    public void sendJson(int status, Object value) {
        send(status, JSON, JsonMapper.shared().writeValueAsBytes(value));
    }

    /// Sends long JSON while it is written, so that it never stands in memory.
    public void streamJson(Consumer<JsonGenerator> writer) {
        var json = JsonMapper.shared().createGenerator(stream(JSON));
        writer.accept(json);
        json.close(); // not after a failure: it would make the JSON look complete
    }

    /// A body that is sent while it is written. Close it only if it is complete.
    public OutputStream stream(String type) {
        return new StreamedBody(type);
    }

    /// Sends a short body at once with its headers, and a long one in chunks.
    private final class StreamedBody extends OutputStream {
        private static final int CHUNK_BYTES = 1 << 16;

        private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        private final String type;
        private @Nullable OutputStream chunks;

        StreamedBody(String type) {
            this.type = type;
        }

        @Override
        public void write(int next) {
            buffer.write(next);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            buffer.write(bytes, from, length);
            if (buffer.size() >= CHUNK_BYTES) {
                isSending = true;
                if (chunks == null) {
                    chunks = response.header(HeaderNames.CONTENT_TYPE, type).outputStream();
                }
                buffer.writeTo(chunks);
                buffer.reset();
            }
        }

        @Override
        public void close() throws IOException {
            isSending = true;
            if (chunks == null) {
                response.header(HeaderNames.CONTENT_TYPE, type).send(buffer.toByteArray());
            } else {
                buffer.writeTo(chunks);
                chunks.close();
            }
        }
    }

    void refuse(TerraneException e) {
        FrontendHttp.refuse(response, e);
    }
}
