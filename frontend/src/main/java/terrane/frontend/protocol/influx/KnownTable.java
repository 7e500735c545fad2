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
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a parser remembers of one table: its series, what its lines looked like, and the rows of
/// the request that it is reading. Not thread-safe.
final class KnownTable {
    /// With more forms of lines than this, all are learned again.
    private static final int LAYOUTS_MAX = 1_024;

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

    /// Numbers the series. Its entries are their codes: four bytes for each tag, 0 for null,
    /// otherwise 1 more than the code in `tagValues`.
    private final Dictionary series = new Dictionary();

    private final byte[] codes;
    private final RegionLocator locator;
    private final long nanosPerUnit;
    private int[] regionOfSeries = new int[64];

    private final Map<Integer, FieldValues> fields = new HashMap<>();
    private final Map<String, LineLayout> layouts = new HashMap<>();
    private int generation;
    private @Nullable LineLayout lastLearned;

    /// Of the last batch. The next one, mostly for another region, tends to have the same.
    private @Nullable UsedLayouts lastUsed;

    private int rowCount;
    private int[] seriesOfRow = new int[ROWS_AT_FIRST];
    private int[] layoutOfRow = new int[ROWS_AT_FIRST];
    private long[] times = new long[ROWS_AT_FIRST];
    private final int[] batchesOfRegion;

    /// For each series, 1 more than its number in the batch that is encoded; 0 again afterwards.
    private int[] numberInBatch = new int[64];

    /// The forms of lines that the rows of a batch have.
    ///
    /// @param byNumber whether a row has the layout
    /// @param fields those of these layouts, in the order of their ids
    private record UsedLayouts(
            boolean[] byNumber, List<LineLayout> layouts, List<FieldValues> fields) {
        static UsedLayouts of(
                boolean[] byNumber, Collection<LineLayout> all, Collection<FieldValues> allFields) {
            var layouts = all.stream().filter(layout -> byNumber[layout.number]).toList();
            var fields =
                    allFields.stream()
                            .filter(field -> layouts.stream().anyMatch(layout -> layout.has(field)))
                            .sorted(Comparator.comparingInt(field -> field.column.id()))
                            .toList();
            return new UsedLayouts(byNumber, layouts, fields);
        }
    }

    /// @param tagSections all tables of a parser share them
    KnownTable(Table table, TagSections tagSections) {
        this.table = table;
        this.tagSections = tagSections;
        this.tags =
                table.schema().tags().stream().sorted(Comparator.comparingInt(Column::id)).toList();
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

    /// Whether the layout was learned since the table forgot its layouts last.
    boolean isCurrent(LineLayout layout) {
        return layout.generation == generation;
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
                fields.clear();
                forgetLayouts();
            }
            table = current;
        }
        if (layouts.size() > LAYOUTS_MAX) {
            forgetLayouts();
        }
        fields.values().forEach(FieldValues::forgetTexts);
        Arrays.fill(batchesOfRegion, 0);
        rowCount = 0;
        return true;
    }

    private void forgetLayouts() {
        layouts.clear();
        lastUsed = null;
        generation++;
    }

    /// Learns the series of a line.
    ///
    /// @param cursor behind the measurement; afterwards behind the tags
    /// @return the number of the series; -1 if the line must be read by [LineParser]
    int learnSeries(LineCursor cursor) {
        Arrays.fill(codes, (byte) 0);
        while (cursor.at(',')) {
            cursor.at++;
            cursor.token(EQUALS | COMMA | SPACE | END);
            int tag = tag(name(cursor));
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

    private static String name(LineCursor cursor) {
        return new String(cursor.text, cursor.from, cursor.length, StandardCharsets.UTF_8);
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

    /// Learns what a line looks like behind its tags.
    ///
    /// @param cursor at the first field
    /// @return null if the line must be read by [LineParser]
    @Nullable LineLayout learnLayout(LineCursor cursor) {
        var columns = new ArrayList<FieldValues>();
        var kinds = new ArrayList<ValueKind>();
        var texts = new ArrayList<byte[]>();
        int textBegins = cursor.at;
        while (true) {
            cursor.token(EQUALS | COMMA | SPACE | END);
            var column = table.schema().column(name(cursor));
            if (!cursor.at('=') || column.isEmpty()) {
                return null;
            }
            int valueBegins = cursor.at + 1;
            var kind = kind(cursor.in, valueBegins);
            if (!PointsBinder.fits(kind, column.get())) {
                return null;
            }
            var field = fields.computeIfAbsent(column.get().id(), _ -> field(column.get()));
            if (columns.contains(field)) {
                return null;
            }
            columns.add(field);
            kinds.add(kind);
            int textEnds = kind == ValueKind.TEXT ? valueBegins + 1 : valueBegins;
            texts.add(Arrays.copyOfRange(cursor.in, textBegins, textEnds));
            textBegins = valueEnd(cursor, kind, valueBegins);
            if (textBegins < valueBegins) {
                return null;
            }
            cursor.at = kind.suffixLength() + textBegins;
            if (!cursor.at(',')) {
                texts.add(Arrays.copyOfRange(cursor.in, textBegins, cursor.at));
                return complete(columns, kinds, texts);
            }
            cursor.at++;
        }
    }

    /// @return null if the line lacks a field that is NOT NULL
    private @Nullable LineLayout complete(
            List<FieldValues> columns, List<ValueKind> kinds, List<byte[]> texts) {
        for (var column : table.schema().columns()) {
            if (!column.nullable()
                    && column.semantic() == Column.Semantic.FIELD
                    && !columns.contains(fields.get(column.id()))) {
                return null;
            }
        }
        lastLearned = layout(columns, kinds, texts);
        return lastLearned;
    }

    /// What the first line of a new series probably looks like.
    @Nullable LineLayout lastLearnedLayout() {
        return lastLearned;
    }

    private FieldValues field(Column column) {
        var field = new FieldValues(column);
        field.resize(times.length);
        return field;
    }

    private static ValueKind kind(byte[] in, int at) {
        if (in[at] == '"') {
            return ValueKind.TEXT;
        }
        int end = ValueReader.tokenEnd(in, at);
        return switch (end == at ? ' ' : in[end - 1]) {
            case '.', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> ValueKind.FLOAT;
            case 'i' -> ValueKind.INTEGER;
            case 'u' -> ValueKind.UNSIGNED;
            default -> ValueKind.BOOLEAN;
        };
    }

    private static int valueEnd(LineCursor cursor, ValueKind kind, int begin) {
        return kind == ValueKind.TEXT
                ? ValueReader.textEnd(cursor.in, begin + 1, cursor.end)
                : ValueReader.tokenEnd(cursor.in, begin) - kind.suffixLength();
    }

    private LineLayout layout(
            List<FieldValues> columns, List<ValueKind> kinds, List<byte[]> texts) {
        var key = new StringBuilder();
        for (int i = 0; i < texts.size(); i++) {
            key.append(new String(texts.get(i), StandardCharsets.ISO_8859_1));
            key.append('\n').append(i < kinds.size() ? kinds.get(i).name() : "");
        }
        var known = layouts.get(key.toString());
        if (known != null) {
            return known;
        }
        var layout = new LineLayout(generation, layouts.size(), columns, kinds, texts);
        layouts.put(key.toString(), layout);
        return layout;
    }

    /// Reads the fields of a line into the next row.
    ///
    /// @return the position behind them; -1 if the line has another layout, or a value does not fit
    int readFields(LineLayout layout, ValueReader values, byte[] in, int at, int end) {
        int position = at;
        for (int i = 0; i < layout.fields.length; i++) {
            if (!layout.hasText(i, in, position)) {
                return -1;
            }
            position += layout.textLengths[i];
            position = values.read(layout.kinds[i], layout.fields[i], rowCount, in, position, end);
            if (position < 0) {
                return -1;
            }
        }
        int last = layout.fields.length;
        int behind = position + layout.textLengths[last];
        return layout.hasText(last, in, position) && in[behind] != ',' ? behind : -1;
    }

    /// Ends a row whose fields have been read.
    ///
    /// @return whether the next row has no room: call [#encode] first
    boolean add(int seriesNumber, LineLayout layout, long time) {
        seriesOfRow[rowCount] = seriesNumber;
        layoutOfRow[rowCount] = layout.number;
        times[rowCount] = time;
        rowCount++;
        if (rowCount == times.length && rowCount < RowBatch.ROWS_MAX) {
            resize(2 * rowCount);
        }
        return rowCount == RowBatch.ROWS_MAX;
    }

    private void resize(int rows) {
        seriesOfRow = Arrays.copyOf(seriesOfRow, rows);
        layoutOfRow = Arrays.copyOf(layoutOfRow, rows);
        times = Arrays.copyOf(times, rows);
        fields.values().forEach(field -> field.resize(rows));
    }

    /// Ends the request: gives back the memory of a large one.
    void end() {
        rowCount = 0;
        if (times.length > ROWS_KEPT) {
            resize(ROWS_KEPT);
        }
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
        byte[] bytes = encode(out, rows);
        if (bytes.length > RegionBatch.BYTES_MAX && rows.count() > 1) {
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
        encodeFields(out, rows);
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

    private void encodeFields(PackedBatchWriter out, RowSelection rows) {
        boolean[] isUsed = new boolean[layouts.size()];
        for (int i = 0; i < rows.count(); i++) {
            isUsed[layoutOfRow[rows.row(i)]] = true;
        }
        var used = lastUsed;
        if (used == null || !Arrays.equals(used.byNumber(), isUsed)) {
            used = UsedLayouts.of(isUsed, layouts.values(), fields.values());
            lastUsed = used;
        }
        out.fields(used.fields().size());
        for (var field : used.fields()) {
            field.write(out, rows, validity(field, rows, used.layouts()));
        }
    }

    /// Which rows have the field; empty if all have it.
    private Optional<long[]> validity(FieldValues field, RowSelection rows, List<LineLayout> used) {
        boolean[] has = new boolean[layouts.size()];
        boolean isEverywhere = true;
        for (var layout : used) {
            has[layout.number] = layout.has(field);
            isEverywhere &= has[layout.number];
        }
        if (isEverywhere) {
            return Optional.empty();
        }
        long[] validity = new long[(rows.count() + 63) >> 6];
        for (int i = 0; i < rows.count(); i++) {
            if (has[layoutOfRow[rows.row(i)]]) {
                validity[i >> 6] |= 1L << i;
            }
        }
        return Optional.of(validity);
    }
}
