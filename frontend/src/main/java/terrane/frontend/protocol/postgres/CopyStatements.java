package terrane.frontend.protocol.postgres;

import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VectorSchemaRoot;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.frontend.protocol.postgres.RunningStatement.ResultColumn;
import terrane.frontend.protocol.postgres.copy.BinaryRows;
import terrane.frontend.protocol.postgres.copy.CopyDataStream;
import terrane.frontend.protocol.postgres.copy.CopyTimes;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.frontend.session.Session;
import terrane.frontend.write.load.LoadExecutor;
import terrane.query.load.ClientCopyParser;
import terrane.query.load.ClientRecordWriter;
import terrane.query.load.ClientRows;
import terrane.query.load.ClientTransfer;
import terrane.query.load.RecordLayout;
import terrane.query.load.TextRows;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.value.SqlValue;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// Carries out `COPY … FROM STDIN` and `COPY … TO STDOUT` for one connection. The messages are the
/// same in the simple and in the extended protocol.
final class CopyStatements {
    /// The type and the length of a message.
    private static final int FRAME_BYTES = 5;

    private final PortContext context;
    private final Session session;
    private final DataInputStream input;
    private final ClientOutput output;
    private final MessageBuffer out;

    CopyStatements(
            PortContext context, Session session, DataInputStream input, ClientOutput output) {
        this.context = context;
        this.session = session;
        this.input = input;
        this.output = output;
        this.out = output.messages();
    }

    /// @throws TerraneException.Rejected if the statement is wrong
    ClientTransfer parse(String sql) {
        return ClientCopyParser.parse(context.executor().loads().cursor(sql, session));
    }

    /// After an error the client may still send data, which the connection skips.
    ///
    /// @return the number of rows
    long load(ClientTransfer.Load load) throws IOException, InterruptedException {
        var loads = context.executor().loads();
        var table = loads.prepare(load, session);
        var data = new CopyDataStream(input);
        try (var _ =
                context.budget()
                        .reserve(
                                LoadExecutor.MEMORY_BYTES,
                                context.clock(),
                                LoadExecutor.MEMORY_TIMEOUT)) {
            announce('G', load.layout(), TextRows.fields(load, table).size());
            output.flush();
            long rowCount = loads.run(table, () -> rows(load, table, data), session);
            data.transferTo(OutputStream.nullOutputStream()); // up to CopyDone
            return rowCount;
        } catch (TerraneException e) {
            data.skipMessage();
            throw e;
        } catch (UncheckedIOException e) {
            throw new IOException("the rows of a COPY did not arrive", e);
        }
    }

    private void announce(char type, RecordLayout layout, int columnCount) {
        int format = isBinary(layout) ? 1 : 0;
        out.begin(type).int8(format).int16(columnCount);
        for (int i = 0; i < columnCount; i++) {
            out.int16(format);
        }
        out.end();
    }

    private static boolean isBinary(RecordLayout layout) {
        return layout.style() == RecordLayout.Style.POSTGRES_BINARY;
    }

    private ClientRows rows(ClientTransfer.Load load, Table table, InputStream data)
            throws IOException {
        if (!isBinary(load.layout())) {
            return TextRows.open(load, table, data);
        }
        var columns = TextRows.fields(load, table).stream().flatMap(Optional::stream).toList();
        return new BinaryRows(data, columns, columns.stream().map(this::decoder).toList());
    }

    /// A client encodes the values in the types that a SELECT of the columns has.
    private Function<byte[], SqlValue> decoder(Column column) {
        boolean isZoned =
                column.type().isTimestamp()
                        && (column.isZoned()
                                || session.variables().isOn(SessionVariables.ZONED_TIMES));
        var type =
                isZoned
                        ? PostgresType.TIMESTAMPTZ
                        : PostgresType.ofDuckType(column.type().duckType());
        return bytes -> value(type, bytes);
    }

    private static SqlValue value(PostgresType type, byte[] bytes) {
        if (type.sizeBytes() >= 0 && bytes.length != type.sizeBytes()) {
            throw TerraneException.rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "the value has %d bytes; send it as %s, with %d",
                    bytes.length,
                    type.name().toLowerCase(Locale.ROOT),
                    type.sizeBytes());
        }
        var in = ByteBuffer.wrap(bytes);
        return switch (type) {
            case BOOL -> new SqlValue.Bool(in.get() != 0);
            case BYTEA -> new SqlValue.Bytes(bytes);
            case INT2 -> whole(in.getShort());
            case INT4 -> whole(in.getInt());
            case INT8 -> whole(in.getLong());
            case FLOAT4 -> new SqlValue.Real(Float.toString(in.getFloat()));
            case FLOAT8 -> new SqlValue.Real(Double.toString(in.getDouble()));
            case NUMERIC -> new SqlValue.Text(PostgresNumeric.read(new MessageReader(bytes)));
            case DATE -> new SqlValue.Text(PostgresTimes.day(in.getInt()));
            case TIMESTAMP -> new SqlValue.Text(instant(in.getLong()).replace("Z", ""));
            case TIMESTAMPTZ -> new SqlValue.Text(instant(in.getLong()));
            default -> text(bytes);
        };
    }

    private static SqlValue whole(long value) {
        return new SqlValue.Whole(BigInteger.valueOf(value));
    }

    private static String instant(long micros) {
        return micros == Long.MAX_VALUE || micros == Long.MIN_VALUE
                ? "infinity"
                : PostgresTimes.instant(micros);
    }

    private static SqlValue text(byte[] bytes) {
        var text = new String(bytes, StandardCharsets.UTF_8);
        if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            throw TerraneException.rejected(ErrorCode.TYPE_MISMATCH, "send it as text in UTF-8");
        }
        return new SqlValue.Text(text);
    }

    /// @param started gets the query, so that a cancel request can end it
    /// @return the number of rows
    long unload(ClientTransfer.Unload unload, Consumer<RunningStatement> started)
            throws IOException, InterruptedException {
        boolean isBinary = isBinary(unload.layout());
        var encoder = new Encoder(unload);
        var format =
                new RunningStatement.Format(
                        Optional.empty(),
                        List.of(isBinary),
                        session.timeZone(),
                        ResultStyle.of(
                                unload.query(), List.of(), session, context.describer().tables()));
        var statement = new Portal.PreparedStatement(Optional.empty(), List.of());
        try (var portal = new Portal(statement, List.of(), List.of())) {
            var running =
                    RunningStatement.start(
                            context.executor(), unload.query(), session, format, encoder);
            portal.run(running);
            started.accept(running);
            begin(unload, running.columns().orElse(List.of()));
            long rowCount = portal.send(0, output).rowCount();
            if (isBinary) {
                out.begin('d').raw(rowCount == 0 ? binaryHeader() : new byte[0]).int16(-1).end();
            }
            out.begin('c').end();
            if (encoder.hasCutTimes) {
                out.begin('N').int8('S').text("WARNING").int8('V').text("WARNING");
                out.int8('C').text("01000").int8('M');
                out.text(
                        "the binary format may have lost nanoseconds, or the offset of a repeated"
                                + " hour; text and csv keep both");
                out.int8(0).end();
            }
            return rowCount;
        }
    }

    private void begin(ClientTransfer.Unload unload, List<ResultColumn> columns) {
        var names = columns.stream().map(ResultColumn::name).toList();
        for (var name : unload.quoted().names()) {
            if (!names.contains(name)) {
                throw TerraneException.rejected(
                        ErrorCode.COLUMN_NOT_FOUND,
                        "FORCE_QUOTE names a column that the result does not have: column=%s",
                        name);
            }
        }
        announce('H', unload.layout(), columns.size());
        if (unload.hasHeader()) {
            var header = new ClientRecordWriter(unload.layout());
            names.forEach(name -> header.add(name, false));
            data(header.take(), out);
        }
    }

    /// Clients expect it in the message of the first row.
    private static byte[] binaryHeader() {
        // No flags, and no extension.
        return (BinaryRows.SIGNATURE + "\0".repeat(8)).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static void data(ByteBuffer record, MessageBuffer to) {
        to.begin('d')
                .raw(record.array(), record.arrayOffset() + record.position(), record.remaining())
                .end();
    }

    /// Writes one CopyData for each DataRow that a SELECT would get.
    private final class Encoder implements RunningStatement.RowMessages {
        private final ClientTransfer.Unload unload;
        private final ClientRecordWriter records;
        private final MessageBuffer dataRows = new MessageBuffer();
        private volatile boolean hasCutTimes;

        Encoder(ClientTransfer.Unload unload) {
            this.unload = unload;
            this.records = new ClientRecordWriter(unload.layout());
        }

        @Override
        public void write(
                RowEncoder values, VectorSchemaRoot rows, MessageBuffer to, boolean isFirst) {
            dataRows.cut(0);
            values.write(rows, dataRows);
            int at = 0;
            for (int row = 0; row < rows.getRowCount(); row++) {
                int length = dataRows.lengthOfMessage(at);
                var body =
                        ByteBuffer.wrap(dataRows.bytes(), at + FRAME_BYTES, length - FRAME_BYTES);
                if (isBinary(unload.layout())) {
                    noteCutTimes(rows.getFieldVectors(), row);
                    to.begin('d').raw(isFirst && row == 0 ? binaryHeader() : new byte[0]);
                    to.raw(body.array(), body.arrayOffset() + body.position(), body.remaining())
                            .end();
                } else {
                    data(record(body, rows.getFieldVectors(), row), to);
                }
                at += length;
            }
        }

        private void noteCutTimes(List<FieldVector> vectors, int row) {
            for (var vector : vectors) {
                if (vector instanceof TimeStampVector times
                        && !times.isNull(row)
                        && !CopyTimes.isPlain(times, row, session.timeZone())) {
                    hasCutTimes = true;
                }
            }
        }

        private ByteBuffer record(ByteBuffer body, List<FieldVector> vectors, int row) {
            body.getShort(); // the number of values
            for (var vector : vectors) {
                int length = body.getInt();
                if (length < 0) {
                    records.addNull();
                    continue;
                }
                var text =
                        new String(
                                body.array(),
                                body.arrayOffset() + body.position(),
                                length,
                                StandardCharsets.UTF_8);
                body.position(body.position() + length);
                records.add(
                        vector instanceof TimeStampVector times
                                ? CopyTimes.exact(text, times, row, session.timeZone())
                                : text,
                        unload.quoted().has(vector.getName()));
            }
            return records.take();
        }
    }
}
