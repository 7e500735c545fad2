package terrane.frontend.protocol.influx;

import static terrane.frontend.protocol.influx.LineCursor.COMMA;
import static terrane.frontend.protocol.influx.LineCursor.END;
import static terrane.frontend.protocol.influx.LineCursor.EQUALS;
import static terrane.frontend.protocol.influx.LineCursor.SPACE;

import org.jspecify.annotations.Nullable;

import terrane.core.RegionId;
import terrane.core.bytes.Utf8;
import terrane.core.rows.Dictionary;
import terrane.core.rows.PackedBatchWriter;
import terrane.core.rows.RegionBatch;
import terrane.core.rows.RegionLocator;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowSelection;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.Table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a parser remembers of one table: its series, its [KnownFields], and the rows of the request
/// that it is reading. Not thread-safe.
final class KnownTable {
    private static final int ROWS_AT_FIRST = 1_024;

    /// Larger columns are given back after the request.
    private static final int ROWS_KEPT = 16_384;

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    /// If a batch has fewer of the table's series than one in so many, others seldom have the same.
    private static final int FEW_SERIES = 4;

    private Table table;
    private final TagSections tagSections;

    /// The tag columns by their ids, with the values that the parser has seen.
    private final List<Column> tags;

    private final Dictionary[] tagValues;

    private final byte[] measurement;

    /// Null for a tag that no line can give.
    private final byte[] @Nullable [] tagNames;

    /// Numbers the series. Its entries are their codes: four bytes for each tag, 0 for null,
    /// otherwise 1 more than the code in `tagValues`.
    private final Dictionary series = new Dictionary();

    private final byte[] codes;
    private final RegionLocator locator;
    private final long nanosPerUnit;
    private int[] regionOfSeries = new int[64];

    private KnownFields fields;

    private int rowCount;
    private int[] seriesOfRow = new int[ROWS_AT_FIRST];
    private long[] times = new long[ROWS_AT_FIRST];
    private final int[] batchesOfRegion;

    /// For each series, 1 more than its number in the batch that is encoded; 0 again afterwards.
    private int[] numberInBatch = new int[64];

    /// @param tagSections all tables of a parser share them
    KnownTable(Table table, TagSections tagSections) {
        this.table = table;
        this.tagSections = tagSections;
        this.fields = new KnownFields(table.schema());
        this.tags =
                table.schema().tags().stream().sorted(Comparator.comparingInt(Column::id)).toList();
        this.measurement = table.name().table().getBytes(StandardCharsets.UTF_8);
        this.tagNames = new byte[tags.size()][];
        for (int i = 0; i < tagNames.length; i++) {
            if (PointsBinder.fits(ValueKind.TAG, tags.get(i))) {
                tagNames[i] = tags.get(i).name().getBytes(StandardCharsets.UTF_8);
            }
        }
        this.tagValues = new Dictionary[tags.size()];
        Arrays.setAll(tagValues, _ -> new Dictionary());
        this.nanosPerUnit =
                ColumnType.TIMESTAMP_NANOSECOND.unitsPerSecond()
                        / table.schema().timeIndex().type().unitsPerSecond();
        this.codes = new byte[4 * tags.size()];
        this.locator = new RegionLocator(table.partitions(), table.schema());
        this.batchesOfRegion = new int[table.partitions().regionCount()];
    }

    Table table() {
        return table;
    }

    /// How many nanoseconds the unit of the time index has.
    long nanosPerUnit() {
        return nanosPerUnit;
    }

    private int schemaVersion() {
        return table.schema().version();
    }

    KnownFields fields() {
        return fields;
    }

    /// Prepares for the rows of a request.
    ///
    /// @param current the table as the catalog has it now
    /// @return false if the table has changed so much that its series must be learned again
    boolean begin(Table current) {
        if (!current.equals(table)) {
            var now =
                    current.schema().tags().stream()
                            .sorted(Comparator.comparingInt(Column::id))
                            .toList();
            if (!current.id().equals(table.id())
                    || !current.partitions().equals(table.partitions())
                    || !now.equals(tags)) {
                return false;
            }
            if (current.schema().version() != schemaVersion()) {
                fields = new KnownFields(current.schema());
            }
            table = current;
        }
        Arrays.fill(batchesOfRegion, 0);
        rowCount = 0;
        return true;
    }

    /// Learns the series of a line.
    ///
    /// @param cursor behind the measurement; afterwards behind the tags
    /// @return the number of the series; -1 if the line must be read by [LineParser]
    int learnSeries(LineCursor cursor) {
        Arrays.fill(codes, (byte) 0);
        int expected = 0;
        while (cursor.at(',')) {
            cursor.at++;
            cursor.token(EQUALS | COMMA | SPACE | END);
            int tag = tag(cursor, expected);
            expected = tag + 1;
            if (!cursor.at('=') || tag < 0 || (int) INT.get(codes, 4 * tag) != 0) {
                return -1;
            }
            cursor.at++;
            cursor.token(EQUALS | COMMA | SPACE | END);
            if (cursor.length == 0
                    || cursor.at('=')
                    || !Utf8.wellFormed(cursor.text, cursor.from, cursor.length)
                    || Utf8.hasNull(cursor.text, cursor.from, cursor.length)) {
                return -1;
            }
            int code = tagValues[tag].code(cursor.text, cursor.from, cursor.length);
            INT.set(codes, 4 * tag, code + 1);
        }
        for (int tag = 0; tag < tags.size(); tag++) {
            if (!tags.get(tag).nullable() && (int) INT.get(codes, 4 * tag) == 0) {
                return -1;
            }
        }
        int known = series.size();
        int number = series.code(codes, 0, codes.length);
        if (number == known) {
            if (number == regionOfSeries.length) {
                regionOfSeries = Arrays.copyOf(regionOfSeries, 2 * number);
            }
            regionOfSeries[number] = locator.locate(this::tagValue);
        }
        return cursor.at(' ') ? number : -1;
    }

    /// Whether the cursor's token is the name of this table.
    boolean isNamedBy(LineCursor cursor) {
        return isToken(measurement, cursor);
    }

    private static boolean isToken(byte @Nullable [] name, LineCursor cursor) {
        return name != null
                && Arrays.equals(
                        name,
                        0,
                        name.length,
                        cursor.text,
                        cursor.from,
                        cursor.from + cursor.length);
    }

    /// @param first is tried first
    private int tag(LineCursor cursor, int first) {
        for (int i = first; i < first + tagNames.length; i++) {
            int tag = i < tagNames.length ? i : i - tagNames.length;
            if (isToken(tagNames[tag], cursor)) {
                return tag;
            }
        }
        return -1;
    }

    private int tag(String name) {
        for (int i = 0; i < tags.size(); i++) {
            if (tags.get(i).name().equals(name)) {
                return PointsBinder.fits(ValueKind.TAG, tags.get(i)) ? i : -1;
            }
        }
        return -1;
    }

    /// The value of a tag in `codes`.
    private Optional<Literal> tagValue(String name) {
        int tag = tag(name);
        int code = tag < 0 ? 0 : (int) INT.get(codes, 4 * tag);
        return code == 0
                ? Optional.empty()
                : Optional.of(
                        new Literal.Text(
                                new String(
                                        tagValues[tag].shared()[code - 1],
                                        StandardCharsets.UTF_8)));
    }

    /// Ends a row whose fields have been read.
    ///
    /// @return whether the next row has no room: call [#encode] first
    boolean add(int seriesNumber, long time) {
        seriesOfRow[rowCount] = seriesNumber;
        fields.endRow(rowCount);
        times[rowCount] = time;
        rowCount++;
        if (rowCount == times.length && rowCount < RowBatch.ROWS_MAX) {
            resize(2 * rowCount);
        }
        return rowCount == RowBatch.ROWS_MAX;
    }

    private void resize(int rows) {
        seriesOfRow = Arrays.copyOf(seriesOfRow, rows);
        times = Arrays.copyOf(times, rows);
    }

    /// Ends the request: gives back the memory of a large one.
    void end(boolean isComplete) {
        if (!isComplete) {
            fields.clearAll();
        }
        rowCount = 0;
        if (times.length > ROWS_KEPT) {
            resize(ROWS_KEPT);
        }
    }

    long nullBytes() {
        return fields.nullBytes(rowCount);
    }

    /// Encodes the rows that were read, and forgets them.
    ///
    /// @return false if a row is too large
    boolean encode(PackedBatchWriter out, Map<RegionId, List<RegionBatch>> into) {
        boolean fits = true;
        if (batchesOfRegion.length == 1 || table.partitions().isByBatch()) {
            fits = encode(out, RowSelection.first(rowCount), 0, into);
        } else {
            var rows =
                    RowSelection.byRegion(
                            batchesOfRegion.length, rowCount, seriesOfRow, regionOfSeries);
            for (int region = 0; region < rows.length; region++) {
                fits &= encode(out, rows[region], region, into);
            }
        }
        rowCount = 0;
        fields.clear();
        return fits;
    }

    private boolean encode(
            PackedBatchWriter out,
            RowSelection rows,
            int region,
            Map<RegionId, List<RegionBatch>> into) {
        if (rows.count() == 0) {
            return true;
        }
        boolean mayFit = fields.nullBytes(rows.count()) <= 4L * RegionBatch.BYTES_MAX;
        byte[] bytes = mayFit ? encode(out, rows) : null;
        if (bytes == null || (bytes.length > RegionBatch.BYTES_MAX && rows.count() > 1)) {
            int half = rows.count() / 2;
            return encode(out, rows.part(0, half), region, into)
                    && encode(out, rows.part(half, rows.count()), region, into);
        }
        var id = table.regionAt(region);
        into.computeIfAbsent(id, _ -> new ArrayList<>())
                .add(
                        new RegionBatch(
                                id,
                                table.name().table(),
                                batchesOfRegion[region]++,
                                rows.count(),
                                schemaVersion(),
                                bytes));
        return bytes.length <= RegionBatch.ROW_BYTES_MAX;
    }

    private byte[] encode(PackedBatchWriter out, RowSelection rows) {
        int[] ofRow = new int[rows.count()];
        int[] present = numberSeries(rows, ofRow);
        out.begin(schemaVersion(), false, rows.count(), ofRow, present.length);
        writeTags(out, present);
        var time = table.schema().timeIndex();
        out.time(time.id(), time.type(), rows.of(times));
        fields.write(out, rows, rowCount);
        return out.finish();
    }

    /// Writes the tags of these series, or copies them from an earlier batch.
    private void writeTags(PackedBatchWriter out, int[] present) {
        byte[] known = tagSections.find(this, present);
        if (known != null) {
            out.paste(known);
            return;
        }
        int from = out.position();
        out.tags(tags.size());
        int[] codeOfSeries = new int[present.length];
        for (int tag = 0; tag < tags.size(); tag++) {
            for (int i = 0; i < present.length; i++) {
                codeOfSeries[i] = (int) INT.get(series.shared()[present[i]], 4 * tag);
            }
            var column = tags.get(tag);
            var values = tagValues[tag];
            out.tag(column.id(), column.type(), values.shared(), values.size(), codeOfSeries);
        }
        if (tagSections.isWorthKeeping(present)) {
            tagSections.add(this, present, out.copy(from));
        }
    }

    /// Numbers the series of these rows: in the order in which they come if that is a cycle,
    /// otherwise in the parser's order. So batches with the same series have the same tags,
    /// whatever the order of their rows, and neither this parser nor a datanode handles the tags
    /// again.
    ///
    /// @param ofRow gets the number for each row
    /// @return the series by these numbers
    private int[] numberSeries(RowSelection rows, int[] ofRow) {
        if (numberInBatch.length < series.size()) {
            numberInBatch = new int[2 * series.size()];
        }
        int[] present = new int[Math.min(rows.count(), series.size())];
        int count = 0;
        for (int i = 0; i < ofRow.length; i++) {
            int number = seriesOfRow[rows.row(i)];
            if (numberInBatch[number] == 0) {
                present[count++] = number;
                numberInBatch[number] = count;
            }
            ofRow[i] = numberInBatch[number] - 1;
        }
        if (count >= series.size() / FEW_SERIES
                && !PackedBatchWriter.isCyclic(ofRow, ofRow.length, count)) {
            numberInOrder(present, count, ofRow);
        }
        for (int i = 0; i < count; i++) {
            numberInBatch[present[i]] = 0;
        }
        return Arrays.copyOf(present, count);
    }

    private void numberInOrder(int[] present, int count, int[] ofRow) {
        int[] renumbered = new int[count];
        int next = 0;
        for (int number = 0; next < count; number++) {
            if (numberInBatch[number] > 0) {
                renumbered[numberInBatch[number] - 1] = next;
                present[next++] = number;
            }
        }
        for (int i = 0; i < ofRow.length; i++) {
            ofRow[i] = renumbered[ofRow[i]];
        }
    }
}
