package terrane.engine.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/// A bucket in memory that enforces the rules of AWS which S3Proxy and MinIO do not: on the
/// checksums of multipart uploads, and on the headers for encryption. Checks no signatures.
final class StrictS3Server implements AutoCloseable {
    static final String SSE = "x-amz-server-side-encryption";
    private static final String CRC = "x-amz-checksum-crc32";
    private static final String SOURCE = "x-amz-copy-source";
    private static final String ROOT = "/" + S3Server.BUCKET + "/";
    private static final Pattern PART = Pattern.compile("<Part>(.*?)</Part>");

    /// What the store does with `If-None-Match: *`.
    enum Condition {
        HONOURED,
        IGNORED,
        NOT_IMPLEMENTED,
        /// Replies 412 and stores the object all the same.
        REPORTED_ONLY,
        ALWAYS_FAILED
    }

    /// @param headers with names in lower case, and with the trailers
    record S3Request(
            String method,
            String key,
            Map<String, String> query,
            Map<String, String> headers,
            byte[] body) {
        Map<String, String> encryption() {
            var found = new HashMap<>(headers);
            found.keySet().removeIf(name -> !name.startsWith(SSE));
            return found;
        }

        boolean beginsObject() {
            return query.containsKey("uploads")
                    ? method.equals("POST")
                    : method.equals("PUT") && !query.containsKey("uploadId");
        }
    }

    record S3Reply(int status, Map<String, String> headers, byte[] body) {
        static S3Reply xml(String text) {
            return new S3Reply(200, Map.of(), text.getBytes(UTF_8));
        }

        static S3Reply error(int status, String code, String message) {
            var text =
                    "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, message);
            return new S3Reply(status, Map.of(), text.getBytes(UTF_8));
        }
    }

    private record Upload(boolean hasChecksums, Map<String, byte[]> parts) {}

    private final HttpServer server;
    private final Map<String, byte[]> objects = new TreeMap<>();
    private final Map<String, Upload> uploads = new HashMap<>();
    private final List<S3Request> requests = new ArrayList<>();
    private volatile Condition condition = Condition.HONOURED;
    private volatile Map<String, String> demandedEncryption = Map.of();
    private volatile @Nullable S3Reply fixedReply;
    private volatile UnaryOperator<byte[]> transit = UnaryOperator.identity();

    StrictS3Server() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    void setCondition(Condition newCondition) {
        condition = newCondition;
    }

    /// As a bucket policy that denies writes without these headers.
    void demandEncryption(Map<String, String> headers) {
        demandedEncryption = headers;
    }

    void replyAlways(S3Reply reply) {
        fixedReply = reply;
    }

    /// Changes each part on its way to the store.
    void damageParts() {
        transit = bytes -> Arrays.copyOf(bytes, bytes.length - 1);
    }

    synchronized List<S3Request> requests() {
        return List.copyOf(requests);
    }

    synchronized int unfinishedUploads() {
        return uploads.size();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            var request = parse(exchange);
            var reply = reply(request);
            reply.headers().forEach(exchange.getResponseHeaders()::set);
            if (request.method().equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", "" + reply.body().length);
            }
            boolean isEmpty = request.method().equals("HEAD") || reply.body().length == 0;
            exchange.sendResponseHeaders(reply.status(), isEmpty ? -1 : reply.body().length);
            if (!isEmpty) {
                exchange.getResponseBody().write(reply.body());
            }
        }
    }

    private static S3Request parse(HttpExchange exchange) throws IOException {
        var headers = new HashMap<String, String>();
        exchange.getRequestHeaders()
                .forEach((name, values) ->
                        headers.put(name.toLowerCase(Locale.ROOT), values.getFirst()));
        var query = new HashMap<String, String>();
        for (var pair : Objects.toString(exchange.getRequestURI().getQuery(), "").split("&", -1)) {
            var sides = pair.split("=", 2);
            query.put(sides[0], sides.length > 1 ? sides[1] : "");
        }
        byte[] body = exchange.getRequestBody().readAllBytes();
        if (headers.getOrDefault("x-amz-content-sha256", "").startsWith("STREAMING")) {
            body = decodeChunks(body, headers);
        }
        var path = exchange.getRequestURI().getPath();
        var key = path.startsWith(ROOT) ? path.substring(ROOT.length()) : "";
        return new S3Request(exchange.getRequestMethod(), key, query, headers, body);
    }

    /// Reads the encoding `aws-chunked`, and adds its trailers to the headers.
    private static byte[] decodeChunks(byte[] encoded, Map<String, String> headers) {
        var text = new String(encoded, ISO_8859_1);
        var content = new ByteArrayOutputStream();
        int at = 0;
        int size;
        do {
            int end = text.indexOf("\r\n", at);
            size = Integer.parseInt(text.substring(at, end).split(";", 2)[0], 16);
            content.write(encoded, end + 2, size);
            at = end + 2 + (size == 0 ? 0 : size + 2);
        } while (size > 0);
        text.substring(at)
                .lines()
                .map(line -> line.split(":", 2))
                .filter(sides -> sides.length == 2)
                .forEach(sides -> headers.put(sides[0], sides[1]));
        return content.toByteArray();
    }

    private synchronized S3Reply reply(S3Request request) {
        requests.add(request);
        var fixed = fixedReply;
        if (fixed != null) {
            return fixed;
        }
        if (request.beginsObject()
                && !request.encryption().entrySet().containsAll(demandedEncryption.entrySet())) {
            return S3Reply.error(403, "AccessDenied", "explicit deny in a resource-based policy");
        }
        if (!request.beginsObject() && !request.encryption().isEmpty()) {
            return S3Reply.error(400, "InvalidArgument", SSE + " is not supported here");
        }
        var id = request.query().get("uploadId");
        if (id != null) {
            return continueUpload(request, id);
        }
        return switch (request.method()) {
            case "POST" -> beginUpload(request);
            case "PUT" -> put(request);
            case "GET", "HEAD" -> request.key().isEmpty() ? list() : get(request.key());
            default -> S3Reply.error(405, "MethodNotAllowed", request.method());
        };
    }

    private S3Reply get(String key) {
        byte[] content = objects.get(key);
        return content == null
                ? S3Reply.error(404, "NoSuchKey", key)
                : new S3Reply(200, Map.of(), content);
    }

    private S3Reply list() {
        var text = new StringBuilder("<ListBucketResult>");
        objects.forEach((key, content) ->
                text.append("<Contents><Key>%s</Key><Size>%d</Size>".formatted(key, content.length))
                        .append("<LastModified>2026-01-01T00:00:00Z</LastModified></Contents>"));
        return S3Reply.xml(text + "</ListBucketResult>");
    }

    private S3Reply put(S3Request request) {
        if (request.headers().containsKey(SOURCE)) {
            objects.put(request.key(), source(request));
            return S3Reply.xml("<CopyObjectResult><ETag>e</ETag></CopyObjectResult>");
        }
        var mode = request.headers().containsKey("if-none-match") ? condition : Condition.IGNORED;
        if (mode == Condition.NOT_IMPLEMENTED) {
            return S3Reply.error(501, "NotImplemented", "a header implies missing functionality");
        }
        boolean isFailed =
                mode == Condition.ALWAYS_FAILED
                        || (mode != Condition.IGNORED && objects.containsKey(request.key()));
        if (!isFailed || mode == Condition.REPORTED_ONLY) {
            objects.put(request.key(), request.body());
        }
        return isFailed ? S3Reply.error(412, "PreconditionFailed", "exists") : S3Reply.xml("");
    }

    private byte[] source(S3Request request) {
        var source = Objects.requireNonNull(request.headers().get(SOURCE));
        return Objects.requireNonNull(objects.get(source.substring(source.indexOf('/', 1) + 1)));
    }

    private S3Reply beginUpload(S3Request request) {
        var id = "upload-" + requests.size();
        boolean hasChecksums = "CRC32".equals(request.headers().get("x-amz-checksum-algorithm"));
        uploads.put(id, new Upload(hasChecksums, new HashMap<>()));
        return S3Reply.xml("<Result><UploadId>%s</UploadId></Result>".formatted(id));
    }

    private S3Reply continueUpload(S3Request request, String id) {
        var upload = uploads.get(id);
        if (upload == null) {
            return S3Reply.error(404, "NoSuchUpload", id);
        }
        var reply =
                switch (request.method()) {
                    case "PUT" -> addPart(request, upload);
                    case "POST" -> complete(request, upload);
                    default -> new S3Reply(204, Map.of(), new byte[0]);
                };
        if (!request.method().equals("PUT") && reply.status() < 300) {
            uploads.remove(id);
        }
        return reply;
    }

    private S3Reply addPart(S3Request request, Upload upload) {
        var number = Objects.requireNonNull(request.query().get("partNumber"));
        if (request.headers().containsKey(SOURCE)) {
            var range = request.headers().getOrDefault(SOURCE + "-range", "").split("[=-]", -1);
            byte[] part =
                    Arrays.copyOfRange(
                            source(request),
                            Integer.parseInt(range[1]),
                            Integer.parseInt(range[2]) + 1);
            upload.parts().put(number, part);
            var sum =
                    upload.hasChecksums() ? "<ChecksumCRC32>" + crc(part) + "</ChecksumCRC32>" : "";
            return S3Reply.xml("<CopyPartResult><ETag>e</ETag>" + sum + "</CopyPartResult>");
        }
        var sum = request.headers().get(CRC);
        if (upload.hasChecksums() != (sum != null)) {
            return S3Reply.error(400, "InvalidRequest", "Checksum Type mismatch occurred");
        }
        byte[] part = transit.apply(request.body());
        if (sum != null && !sum.equals(crc(part))) {
            return S3Reply.error(400, "BadDigest", "the CRC32 does not match");
        }
        upload.parts().put(number, part);
        return new S3Reply(200, Map.of("ETag", "e"), new byte[0]);
    }

    private S3Reply complete(S3Request request, Upload upload) {
        var content = new ByteArrayOutputStream();
        for (var listed : PART.matcher(new String(request.body(), UTF_8)).results().toList()) {
            byte[] part = upload.parts().get(element(listed.group(1), "PartNumber"));
            var sum = element(listed.group(1), "ChecksumCRC32");
            if (upload.hasChecksums() && sum.isEmpty()) {
                return S3Reply.error(
                        400, "InvalidRequest", "must include the checksum for each part");
            }
            if (part == null || !sum.equals(upload.hasChecksums() ? crc(part) : "")) {
                return S3Reply.error(400, "InvalidPart", "a part could not be found");
            }
            content.writeBytes(part);
        }
        objects.put(request.key(), content.toByteArray());
        return S3Reply.xml("<CompleteMultipartUploadResult></CompleteMultipartUploadResult>");
    }

    private static String element(String xml, String name) {
        var found = Pattern.compile("<" + name + ">(.*?)<").matcher(xml);
        return found.find() ? found.group(1) : "";
    }

    private static String crc(byte[] bytes) {
        var crc = new CRC32();
        crc.update(bytes);
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
