package terrane.frontend.protocol.mysql;

import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.frontend.statement.ResultSink;
import terrane.query.result.ArrowCells;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/// Sends the result of one statement. A small one is sent whole; a large one while the query runs.
final class MySqlResult implements ResultSink {
    /// Until then a query can start again if a region moves.
    private static final int HELD_BYTES_MAX = 4 << 20;

    private static final int ARRAY_BYTES = 24;
    private static final int NULL = 0xFB;

    /// MySQL has no nanoseconds.
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder()
                    .appendPattern("uuuu-MM-dd HH:mm:ss")
                    .appendFraction(ChronoField.MICRO_OF_SECOND, 0, 6, true)
                    .toFormatter(Locale.ROOT);

    private final PacketChannel channel;
    private final boolean isBinary;
    private final ZoneId zone;
    private final int status;
    private final UnaryOperator<List<Field>> naming;
    private final List<byte[]> held = new ArrayList<>();
    private long heldBytes;
    private long affectedRows;
    private final List<String> notices = new ArrayList<>();
    private boolean hasColumns;
    private boolean hasSent;

    /// @param isBinary whether the statement was prepared
    /// @param naming gives the columns the names that the client sees
    MySqlResult(
            PacketChannel channel,
            boolean isBinary,
            ZoneId zone,
            int status,
            UnaryOperator<List<Field>> naming) {
        this.naming = naming;
        this.channel = channel;
        this.isBinary = isBinary;
        this.zone = zone;
        this.status = status;
    }

    @Override
    public void expect(int statements) {
        if (statements > 1) {
            throw PacketReader.malformed("a statement has become several");
        }
    }

    @Override
    public void notice(String text) {
        notices.add(text);
    }

    List<String> notices() {
        return List.copyOf(notices);
    }

    @Override
    public void affectedRows(long count) {
        affectedRows = count;
    }

    @Override
    public void begin(Schema columns) {
        held.clear();
        heldBytes = 0;
        hasColumns = true;
        hold(new PacketWriter().length(columns.getFields().size()));
        naming.apply(ArrowCells.decoded(columns).getFields())
                .forEach(field -> hold(MySqlType.describe(field)));
        hold(PacketWriter.end(status));
    }

    private void hold(PacketWriter packet) {
        held.add(packet.toBytes());
        heldBytes += ARRAY_BYTES + held.getLast().length;
    }

    @Override
    public void add(VectorSchemaRoot rows) {
        var vectors = rows.getFieldVectors();
        for (int row = 0; row < rows.getRowCount(); row++) {
            hold(isBinary ? binaryRow(vectors, row) : textRow(vectors, row));
        }
    }

    private PacketWriter textRow(List<FieldVector> vectors, int row) {
        var out = new PacketWriter();
        for (var vector : vectors) {
            if (vector.isNull(row)) {
                out.u8(NULL);
            } else {
                text(vector, row, out);
            }
        }
        return out;
    }

    private void text(FieldVector vector, int row, PacketWriter out) {
        switch (vector) {
            case VarCharVector texts -> out.sized(texts.get(row));
            case VarBinaryVector bytes -> out.sized(bytes.get(row));
            case BitVector bits -> out.sized(Integer.toString(bits.get(row)));
            case Float4Vector floats -> out.sized(Float.toString(floats.get(row)));
            case Float8Vector doubles -> out.sized(Double.toString(doubles.get(row)));
            case TimeStampVector times ->
                    out.sized(TIME.format(ArrowCells.instant(times, row).atZone(zone)));
            case TimeMicroVector times ->
                    out.sized(
                            DateTimeFormatter.ISO_LOCAL_TIME.format(
                                    LocalTime.MIDNIGHT.plusNanos(times.get(row) * 1_000)));
            default -> out.sized(String.valueOf(ArrowCells.cell(vector, row)));
        }
    }

    private PacketWriter binaryRow(List<FieldVector> vectors, int row) {
        var nulls = new BitSet();
        for (int i = 0; i < vectors.size(); i++) {
            nulls.set(i + 2, vectors.get(i).isNull(row));
        }
        var out =
                new PacketWriter()
                        .u8(0)
                        .raw(
                                Arrays.copyOf(
                                        nulls.toByteArray(), Math.ceilDiv(vectors.size() + 2, 8)));
        for (var vector : vectors) {
            if (!vector.isNull(row)) {
                binary(vector, row, out);
            }
        }
        return out;
    }

    private void binary(FieldVector vector, int row, PacketWriter out) {
        switch (vector) {
            case BitVector bits -> out.u8(bits.get(row));
            case BaseIntVector numbers ->
                    out.number(
                            numbers.getValueAsLong(row),
                            MySqlType.of(vector.getField()).sizeBytes());
            case Float4Vector floats -> out.number(Float.floatToIntBits(floats.get(row)), 4);
            case Float8Vector doubles -> out.number(Double.doubleToLongBits(doubles.get(row)), 8);
            case DateDayVector days -> date(LocalDate.ofEpochDay(days.get(row)), out.length(4));
            case TimeStampVector times -> {
                var time = ArrowCells.instant(times, row).atZone(zone);
                date(time.toLocalDate(), out.length(11));
                out.u8(time.getHour())
                        .u8(time.getMinute())
                        .u8(time.getSecond())
                        .number(time.getNano() / 1_000, 4);
            }
            default -> text(vector, row, out);
        }
    }

    private static void date(LocalDate date, PacketWriter out) {
        out.number(date.getYear(), 2).u8(date.getMonthValue()).u8(date.getDayOfMonth());
    }

    @Override
    public void flush() {
        try {
            if (heldBytes > HELD_BYTES_MAX) {
                send();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void send() throws IOException {
        hasSent = true;
        for (byte[] packet : held) {
            channel.write(packet);
        }
        held.clear();
        heldBytes = 0;
    }

    @Override
    public void end() {}

    @Override
    public boolean hasSent() {
        return hasSent;
    }

    /// Sends the rest after the statement has ended.
    void finish(int lastStatus) throws IOException {
        send();
        channel.write(
                hasColumns
                        ? PacketWriter.end(lastStatus)
                        : PacketWriter.ok(affectedRows, lastStatus, notices.size()));
    }
}
