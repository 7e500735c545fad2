package terrane.query.file;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FileRecord.Kind;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// Reads objects of JSON: one after the other, or in an array. It reads the file twice, because any
/// object may have a new key.
final class JsonRecordReader extends RecordReader {
    /// Ten times the columns of a wide table.
    private static final int KEYS_MAX = 20_000;

    private static final int HEAD_BYTES = 4_096;

    /// The part of the parser's messages that is for programmers.
    private static final Pattern ADVICE =
            Pattern.compile(
                    "(?s)( \\((start marker|for \\w+ starting|not recognized|consider)"
                            + "|: enable|, from `).*");

    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxStringLength(FileRecord.BYTES_MAX)
                                    .build())
                    .build();

    /// No line has a line end in it, so each is one field.
    private static final FieldSyntax LINES =
            new FieldSyntax(
                    FieldSyntax.Style.CSV, "\n", FieldSyntax.NONE, FieldSyntax.NONE, "", "", "");

    private final Map<String, Integer> cells;
    private final boolean collectsKeys;
    private final InputStream in;

    /// Splits the file if bad rows are skipped, because a parser cannot go on after an error.
    private final @Nullable FieldScanner lines;

    private final FileRecord line = new FileRecord();
    private JsonParser parser;
    private long objectLine;

    private JsonRecordReader(
            UserFile source, FileOptions options, Map<String, Integer> cells, boolean collectsKeys)
            throws IOException {
        super(source, FileFormat.JSON, options);
        this.cells = cells;
        this.collectsKeys = collectsKeys;
        this.in = new BufferedInputStream(source.openText(options));
        try {
            in.mark(HEAD_BYTES);
            var head = new String(in.readNBytes(HEAD_BYTES), StandardCharsets.UTF_8);
            in.reset();
            boolean isByLine =
                    options.isOn(FileOption.SKIP_BAD_RECORDS)
                            && !head.matches("(?s)\\s*(\\[|\\{[ \t]*[\r\n]).*");
            this.lines =
                    isByLine
                            ? new FieldScanner(in, source.label(), LINES, FileRecord.BYTES_MAX)
                            : null;
            this.parser =
                    JSON.createParser(
                            ObjectReadContext.empty(),
                            isByLine ? InputStream.nullInputStream() : in);
        } catch (IOException | TerraneException e) {
            in.close();
            throw e;
        }
    }

    static RecordReader open(UserFile source, FileOptions options)
            throws IOException, InterruptedException {
        var cells = new LinkedHashMap<String, Integer>();
        try (var keys = new JsonRecordReader(source, options, cells, true)) {
            while (keys.next()) {
                if (Thread.interrupted()) {
                    throw new InterruptedException("interrupted while reading " + source.label());
                }
            }
        }
        return new JsonRecordReader(source, options, cells, false);
    }

    @Override
    public List<String> names() {
        return List.copyOf(cells.keySet());
    }

    @Override
    public boolean next() {
        while (true) {
            try {
                if (nextObject()) {
                    return true;
                }
            } catch (JacksonIOException e) {
                throw source.unreadable(Objects.requireNonNull(e.getCause()));
            } catch (JacksonException e) {
                refuseSyntax(e);
            }
            if (!nextLine()) {
                return false;
            }
        }
    }

    private boolean nextLine() {
        try {
            if (lines == null || !lines.next(line)) {
                return false;
            }
        } catch (IOException e) {
            throw source.unreadable(e);
        }
        parser.close();
        parser = JSON.createParser(ObjectReadContext.empty(), line.string(0));
        return true;
    }

    private void refuseSyntax(JacksonException e) {
        var problem = "this is no JSON: " + ADVICE.matcher(e.getOriginalMessage()).replaceFirst("");
        if (lines != null) {
            refuseRecord(ErrorCode.INVALID_ARGUMENT, "", problem);
            return;
        }
        var where = e.getLocation() == null ? parser.currentLocation() : e.getLocation();
        throw new TerraneException.Rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s, line %d, column %d: %s"
                        .formatted(source.label(), where.getLineNr(), where.getColumnNr(), problem),
                e);
    }

    private boolean nextObject() {
        for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
            boolean isOuterArray =
                    token == JsonToken.END_ARRAY
                            || (token == JsonToken.START_ARRAY
                                    && parser.streamReadContext().getNestingDepth() == 1);
            if (isOuterArray) {
                continue;
            }
            objectLine = parser.currentTokenLocation().getLineNr();
            if (token == JsonToken.START_OBJECT) {
                readObject();
                return true;
            }
            parser.skipChildren();
            refuseRecord(
                    ErrorCode.INVALID_ARGUMENT, "", "a row must be an object, such as {\"ts\": …}");
        }
        return false;
    }

    private void readObject() {
        record.clear(collectsKeys ? 0 : cells.size());
        for (var key = parser.nextName(); key != null; key = parser.nextName()) {
            var token = parser.nextToken();
            var cell = cells.get(key);
            if (cell == null) {
                addKey(key);
            }
            if (collectsKeys || cell == null) {
                parser.skipChildren();
            } else if (record.kind(cell) == Kind.ABSENT) {
                readValue(cell, token);
            } else {
                parser.skipChildren();
                record.setKind(cell, Kind.REPEATED);
            }
        }
    }

    private void addKey(String key) {
        if (!collectsKeys) {
            throw source.refusal("the file changed while it was read; try again");
        }
        if (cells.size() == KEYS_MAX) {
            throw source.refusal(
                    "the objects have more than %d different keys; a key must name a column"
                            .formatted(KEYS_MAX));
        }
        cells.put(key, cells.size());
    }

    private void readValue(int cell, JsonToken token) {
        switch (token) {
            case VALUE_NULL -> record.setKind(cell, Kind.NULL);
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
                    record.setText(cell, Kind.NUMBER, parser.getString());
            case START_OBJECT, START_ARRAY -> setText(cell, Kind.DOCUMENT, document());
            default -> setText(cell, Kind.TEXT, parser.getString());
        }
        checkSize(record.sizeBytes());
    }

    /// An escape can name half a character, which UTF-8 cannot hold. It becomes a byte that the
    /// column refuses.
    private void setText(int cell, Kind kind, String text) {
        for (int at = 0; at < text.length(); at++) {
            if (Character.isSurrogate(text.charAt(at))
                    && !Character.isSupplementaryCodePoint(text.codePointAt(at++))) {
                int start = record.sizeBytes();
                record.append(0xff);
                record.setText(cell, kind, start);
                return;
            }
        }
        record.setText(cell, kind, text);
    }

    /// Keeps the digits of numbers as they are written.
    private String document() {
        var text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            int depth = 0;
            for (var token = parser.currentToken(); ; token = parser.nextToken()) {
                if (token.isNumeric()) {
                    out.writeNumber(parser.getString());
                } else {
                    out.copyCurrentEvent(parser);
                }
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                checkSize(text.getBuffer().length());
                if (depth == 0) {
                    break;
                }
            }
        }
        return text.toString();
    }

    private void checkSize(int sizeBytes) {
        if (sizeBytes > FileRecord.BYTES_MAX) {
            throw source.refusal(
                    "the object in %s is longer than 16 MiB; each row must be an object of its own"
                            .formatted(position()));
        }
    }

    @Override
    public String position() {
        return "line " + (lines == null ? objectLine : lines.recordLine());
    }

    @Override
    public void close() {
        try {
            parser.close();
            in.close();
        } catch (IOException e) {
            throw source.unreadable(e);
        }
    }
}
