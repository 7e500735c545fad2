package terrane.query.load;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.query.load.ClientRecordReader.Cell;
import terrane.query.load.RecordLayout.Style;
import terrane.query.text.TextInput;
import terrane.query.value.InsertRows;
import terrane.query.value.SqlValue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Makes rows of a client's text. The place of a field decides its column, unless the statement
/// names no columns and a header does.
public final class TextRows implements ClientRows {
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private final ClientTransfer.Load load;
    private final Table table;
    private final ClientRecordReader records;
    private final boolean isMySql;

    /// MySQL's files have binary values as they are, so with those each text is decoded alone.
    private final boolean hasRawBytes;

    private final byte[] nullText;
    private List<Optional<Column>> fields;

    /// Whether the header has fields without a name, which must be empty in the rows.
    private boolean hasUnnamed;

    private TextRows(ClientTransfer.Load load, Table table, InputStream in) throws IOException {
        this.load = load;
        this.table = table;
        this.isMySql = load.layout().style() == Style.MYSQL;
        this.nullText = load.layout().nullText().getBytes(StandardCharsets.UTF_8);
        this.fields = fields(load, table);
        this.hasRawBytes =
                isMySql
                        && columns().stream().anyMatch(each -> each.type() == ColumnType.BINARY)
                        && load.layout().charset().map(TextRows::isSingleByte).orElse(true);
        this.records =
                new ClientRecordReader(decoded(TextInput.unpackedRequest(in)), load.layout());
    }

    /// Reads up to the first row.
    public static TextRows open(ClientTransfer.Load load, Table table, InputStream in)
            throws IOException {
        var rows = new TextRows(load, table, in);
        rows.readHeader();
        return rows;
    }

    /// The column of each field, as the statement has them.
    ///
    /// @throws TerraneException.Rejected if the table lacks one, or needs another
    public static List<Optional<Column>> fields(ClientTransfer.Load load, Table table) {
        var schema = table.schema();
        for (var choice : List.of(load.nulls().always(), load.nulls().never())) {
            for (var name : choice.names()) {
                if (schema.column(name).isEmpty()) {
                    throw TerraneException.rejected(
                            ErrorCode.COLUMN_NOT_FOUND,
                            "table '%s' has no column '%s'",
                            table.name(),
                            name);
                }
            }
        }
        if (load.fields().isEmpty()) {
            return schema.columns().stream().map(Optional::of).toList();
        }
        var names = load.fields().stream().flatMap(Optional::stream).toList();
        var _ = InsertRows.columns(table.name(), names, names.size(), schema);
        return load.fields().stream().map(name -> name.flatMap(schema::column)).toList();
    }

    private static boolean isSingleByte(Charset charset) {
        return charset.canEncode() && charset.newEncoder().maxBytesPerChar() == 1;
    }

    private InputStream decoded(InputStream in) throws IOException {
        if (!hasRawBytes) {
            return new TextInput("the data", load.layout().charset(), advice()).utf8(in);
        }
        var peeking = new PushbackInputStream(in, BYTE_ORDER_MARK.length);
        byte[] head = peeking.readNBytes(BYTE_ORDER_MARK.length);
        if (!Arrays.equals(head, BYTE_ORDER_MARK)) {
            peeking.unread(head);
        }
        return peeking;
    }

    private String advice() {
        return "name its encoding, as in "
                + (isMySql ? "CHARACTER SET latin1" : "ENCODING 'windows-1252'");
    }

    private void readHeader() throws IOException {
        var last = Optional.<List<Cell>>empty();
        for (long i = 0; i < load.header().lines(); i++) {
            last = records.next(true);
            if (last.isEmpty()) {
                return;
            }
        }
        last.ifPresent(cells ->
                match(
                        cells.stream()
                                .map(cell -> new String(cell.bytes(), StandardCharsets.UTF_8))
                                .toList()));
    }

    private void match(List<String> header) {
        if (load.header().mustMatch()) {
            if (!header.equals(columns().stream().map(Column::name).toList())) {
                throw records.refusal("the header does not name the columns " + names());
            }
            return;
        }
        if (!load.fields().isEmpty()) {
            return;
        }
        var named = header.stream().map(this::namesake).toList();
        long nameCount = header.stream().filter(name -> !name.isBlank()).count();
        boolean isWhole =
                named.stream().flatMap(Optional::stream).distinct().count() == nameCount
                        && table.schema().columns().stream()
                                .filter(TextRows::isNeeded)
                                .allMatch(column -> named.contains(Optional.of(column)));
        if (isWhole) {
            fields = named;
            hasUnnamed = nameCount < named.size();
            if (header.size() > 1 && header.stream().skip(1).allMatch(this::isPadded)) {
                records.skipPadding();
            }
        } else if (IntStream.range(0, Math.min(named.size(), fields.size()))
                .anyMatch(i -> named.get(i).isPresent() && !named.get(i).equals(fields.get(i)))) {
            throw records.refusal(
                    "the header has other columns than the table (%s); name the column of each"
                                    .formatted(names())
                            + " field in brackets in the statement");
        }
    }

    private boolean isPadded(String name) {
        return name.startsWith(" ") && table.schema().column(name).isEmpty();
    }

    private static boolean isNeeded(Column column) {
        return column.semantic() != Column.Semantic.FIELD
                || (!column.nullable() && column.defaultValue().isEmpty());
    }

    private Optional<Column> namesake(String name) {
        var schema = table.schema();
        return schema.column(name)
                .or(() -> schema.column(name.strip()))
                .or(() -> schema.namesake(name.strip()));
    }

    private String names() {
        return fields.stream()
                .map(field -> field.map(Column::name).orElse("@"))
                .limit(50)
                .collect(Collectors.joining(", "));
    }

    @Override
    public List<Column> columns() {
        return fields.stream().flatMap(Optional::stream).toList();
    }

    @Override
    public Optional<Row> next() throws IOException {
        var next = records.next(false);
        while (next.isPresent() && isBlank(next.get())) {
            next = records.next(false);
        }
        return next.map(this::row);
    }

    /// Whether the record is an empty line, or an empty row of a spreadsheet, and cannot be a row.
    private boolean isBlank(List<Cell> cells) {
        for (var cell : cells) {
            for (byte each : cell.bytes()) {
                if (each != ' ' && each != '\t') {
                    return false;
                }
            }
        }
        return cells.size() != fields.size()
                || fields.contains(Optional.of(table.schema().timeIndex()));
    }

    private Row row(List<Cell> cells) {
        if (cells.size() != fields.size()) {
            throw records.refusal(
                    "it has %d field%s for the %d columns %s; %s"
                            .formatted(
                                    cells.size(),
                                    cells.size() == 1 ? "" : "s",
                                    fields.size(),
                                    names(),
                                    widthAdvice(cells)));
        }
        var values = new ArrayList<SqlValue>(cells.size());
        for (int i = 0; i < cells.size(); i++) {
            var column = fields.get(i);
            if (column.isPresent()) {
                values.add(value(cells.get(i), column.get()));
            } else if (hasUnnamed && !cells.get(i).isNull() && cells.get(i).bytes().length > 0) {
                throw records.refusal(
                        "field %d has a value, but no name in the header".formatted(i + 1));
            }
        }
        return new Row(values, "line " + records.line(), records.sizeBytes());
    }

    private String widthAdvice(List<Cell> cells) {
        var first = new String(cells.getFirst().bytes(), StandardCharsets.UTF_8);
        for (var delimiter : List.of("\t", ";", ",", "|")) {
            if (!delimiter.equals(load.layout().delimiter()) && first.contains(delimiter)) {
                var quoted = delimiter.equals("\t") ? "'\\t'" : "'" + delimiter + "'";
                return isMySql
                        ? "write FIELDS TERMINATED BY " + quoted
                        : "write (FORMAT csv, DELIMITER %s%s)"
                                .formatted(delimiter.equals("\t") ? "E" : "", quoted);
            }
        }
        return "check %s, or list the columns"
                .formatted(
                        isMySql ? "FIELDS TERMINATED BY and ENCLOSED BY" : "FORMAT and DELIMITER");
    }

    private SqlValue value(Cell cell, Column column) {
        boolean isNull =
                cell.isNull()
                        ? !load.nulls().never().has(column.name())
                        : load.nulls().always().has(column.name())
                                && Arrays.equals(cell.bytes(), nullText);
        if (isNull) {
            return new SqlValue.Null();
        }
        if (column.type() == ColumnType.BINARY) {
            return new SqlValue.Bytes(isMySql ? cell.bytes() : bytea(cell.bytes(), column));
        }
        var text = text(cell.bytes(), column);
        if (column.type() == ColumnType.STRING) {
            return new SqlValue.Text(text);
        }
        text = text.strip();
        if (text.isEmpty()) {
            return new SqlValue.Null();
        }
        if (column.type().isTimestamp() && text.equalsIgnoreCase(column.name())) {
            throw records.refusal(
                    "this is a header; skip it with "
                            + (isMySql ? "IGNORE %d LINES" : "the option HEADER %d")
                                    .formatted(records.line()));
        }
        if (text.endsWith(" BC")
                && (column.type().isTimestamp() || column.type() == ColumnType.DATE)) {
            text = text.replaceFirst("^(\\S+)(.*) BC$", "$1 (BC)$2");
        }
        return new SqlValue.Text(text);
    }

    private String text(byte[] bytes, Column column) {
        var charset =
                hasRawBytes
                        ? load.layout().charset().orElse(StandardCharsets.UTF_8)
                        : StandardCharsets.UTF_8;
        var text = new String(bytes, charset);
        if (text.indexOf('\uFFFD') >= 0 && !Arrays.equals(text.getBytes(charset), bytes)) {
            throw refusal(column, "it is not %s; %s".formatted(charset, advice()));
        }
        return text;
    }

    /// Reads `\x0aff`, or bytes with `\\` and `\377` between them.
    private byte[] bytea(byte[] written, Column column) {
        var text = new String(written, StandardCharsets.ISO_8859_1);
        try {
            return text.startsWith("\\x")
                    ? HexFormat.of().parseHex(text.substring(2).replace(" ", ""))
                    : octal(text);
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            throw refusal(column, "it is no bytea; write \\x0aff");
        }
    }

    private static byte[] octal(String text) {
        var bytes = new ByteArrayOutputStream();
        int at = 0;
        while (at < text.length()) {
            boolean isEscape = text.charAt(at) == '\\';
            if (isEscape && text.charAt(at + 1) != '\\') {
                bytes.write(Integer.parseUnsignedInt(text, at + 1, at + 4, 8));
                at += 4;
            } else {
                bytes.write(text.charAt(at));
                at += isEscape ? 2 : 1;
            }
        }
        return bytes.toByteArray();
    }

    private TerraneException refusal(Column column, String problem) {
        return TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "line %d, column '%s': %s",
                records.line(),
                column.name(),
                problem);
    }
}
