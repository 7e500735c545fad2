package terrane.frontend.protocol.http;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerResponse;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.TextFormat;
import terrane.frontend.statement.ResultSink;
import terrane.query.result.JsonBuffer;
import terrane.query.result.ResultFormat;
import terrane.query.result.ResultWriter;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Sends results in one of GreptimeDB's formats. A small response is sent whole; a large one while
/// the query runs, so that it never stands in memory.
final class SqlResponse implements ResultSink {
    private static final HeaderName FORMAT = HeaderNames.create("x-greptime-format");
    private static final HeaderName EXECUTION_TIME =
            HeaderNames.create("x-greptime-execution-time");

    /// Until then a query can start again if a region moves, and an error has its own status.
    private static final int HELD_BYTES_MAX = 4 << 20;

    /// The server copies each write twice, and keeps the copies until the client has read them.
    private static final int WRITE_BYTES_MAX = 1 << 20;

    private final ServerResponse response;
    private final ResultFormat format;
    private final long rowsMax;
    private final LongSupplier millis;
    private final JsonBuffer out = new JsonBuffer();
    private final ResultWriter writer;
    private @Nullable OutputStream stream;
    private int results;
    private int resultBegins;
    private boolean isOpen;

    /// Whether a part of the open result is sent.
    private boolean isPartlySent;

    private long rowCount;

    /// Whether the open result has text of rows.
    private boolean hasText;

    /// @param rowsMax of each result; further rows are left out
    /// @param millis the time since the request arrived
    SqlResponse(
            ServerResponse response,
            ResultFormat format,
            ResultFormat.Options options,
            long rowsMax,
            LongSupplier millis) {
        this.response = response;
        this.format = format;
        this.rowsMax = rowsMax;
        this.millis = millis;
        this.writer = format.writer(out, options);
    }

    int resultCount() {
        return results;
    }

    @Override
    public void expect(int statements) {
        if (statements > 1 && !format.takesSeveral()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "format=%s takes one statement at a time, not %d; send them one by one, or use"
                            + " format=%s",
                    format.label(),
                    statements,
                    ResultFormat.GREPTIMEDB_V1.label());
        }
    }

    @Override
    public void notice(String text) {
        writer.notice(text);
    }

    @Override
    public void affectedRows(long count) {
        writer.affectedRows(results++, count);
    }

    @Override
    public void begin(Schema columns) {
        if (isOpen) {
            out.cut(resultBegins);
        } else {
            results++;
            resultBegins = out.size();
            isOpen = true;
            isPartlySent = false;
        }
        rowCount = 0;
        hasText = false;
        writer.begin(results - 1, columns);
    }

    @Override
    public void add(VectorSchemaRoot rows) {
        add(rows, new MapDictionaryProvider());
    }

    @Override
    public void add(VectorSchemaRoot rows, DictionaryProvider dictionaries) {
        int count = (int) Math.min(rows.getRowCount(), rowsMax - rowCount);
        if (count == rows.getRowCount()) {
            writer.add(rows, dictionaries, rowCount == 0);
        } else if (count > 0) {
            try (var first = rows.slice(0, count)) {
                writer.add(first, dictionaries, rowCount == 0);
            }
        }
        rowCount += count;
    }

    @Override
    public Optional<TextFormat> textFormat() {
        return rowsMax == Long.MAX_VALUE ? writer.textFormat() : Optional.empty();
    }

    @Override
    public void add(ByteBuffer text, long count) {
        var rows = hasText ? text : writer.textFormat().orElseThrow().first(text);
        int from = rows.arrayOffset() + rows.position();
        if (stream == null) {
            out.raw(rows.array(), from, rows.remaining());
        } else {
            if (out.size() > 0) {
                send();
            }
            out.trim(); // a slow client would keep megabytes for minutes
            send(rows.array(), from, rows.remaining());
        }
        hasText = true;
        rowCount += count;
    }

    @Override
    public void end() {
        writer.end(rowCount);
        isOpen = false;
    }

    @Override
    public void flush() {
        if (out.size() > (isPartlySent ? WRITE_BYTES_MAX : HELD_BYTES_MAX)) {
            boolean wasHeld = !isPartlySent;
            send();
            if (wasHeld) {
                out.trim();
            }
        }
    }

    @Override
    public boolean hasSent() {
        return isPartlySent;
    }

    /// Whether the status is sent.
    boolean hasStarted() {
        return stream != null;
    }

    private void sendHeaders() {
        response.header(HeaderNames.CONTENT_TYPE, format.contentType())
                .header(FORMAT, format.label())
                .header(EXECUTION_TIME, Long.toString(millis.getAsLong()));
    }

    private void send() {
        send(out.bytes(), 0, out.size());
        out.cut(0);
    }

    private void send(byte[] bytes, int from, int length) {
        try {
            var open = stream;
            if (open == null) {
                sendHeaders();
                open = response.outputStream();
                stream = open;
            }
            for (int sent = 0; sent < length; sent += WRITE_BYTES_MAX) {
                open.write(bytes, from + sent, Math.min(WRITE_BYTES_MAX, length - sent));
            }
            isPartlySent = isOpen;
        } catch (IOException | RuntimeException e) {
            throw new CloseConnectionException("a client went away before its result was sent", e);
        }
    }

    /// Ends the response after the last statement.
    void finish() {
        writer.finish(millis.getAsLong());
        var open = stream;
        if (open == null) {
            sendHeaders();
            response.send(out.bytes(), 0, out.size());
            return;
        }
        send();
        try {
            open.close();
        } catch (IOException e) {
            throw new CloseConnectionException("a client went away before its result was sent", e);
        }
    }

    static byte[] error(HttpError failure, long millis) {
        var text = new JsonBuffer();
        text.raw("{\"code\":").number(failure.code());
        text.raw(",\"error\":").text(failure.text());
        text.raw(",\"execution_time_ms\":").number(millis).raw('}');
        return Arrays.copyOf(text.bytes(), text.size());
    }
}
