package terrane.core.rows;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.ColumnType;
import terrane.core.tags.SeriesTag;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// The rows of one region as they are sent, logged and kept in memory: `docs/formats/rows.md`. The
/// frontend writes these bytes once, and they never change.
///
/// Reading the structure takes microseconds. Values are decoded when they are asked for, about a
/// nanosecond each. Immutable, for many threads.
public final class PackedBatch {
    static final int FORM = 2;
    static final int CYCLIC = 1;
    static final int DELETES = 2;
    static final int TRUNCATES = 4;

    /// How the values of a field are stored.
    static final int INTEGERS = 0;

    static final int DECIMALS = 1;
    static final int DOUBLES = 2;
    static final int FLOATS = 3;
    static final int TEXTS = 4;

    /// Only in a batch [#withoutTags].
    static final int SHORT_DOUBLES = 5;

    static final int HAS_VALIDITY = 0x80;

    private static final int FIELD_BYTES_MIN = 3;

    /// Fewer texts are passed over so fast that their [#fieldEnds] are not worth the memory.
    private static final int MANY_TEXTS = 32;

    /// Of more fields, [#readAgain] parses only those that are asked for.
    private static final int PARSED_FIELDS_MAX = 16;

    /// Fewer rows are passed over quickly, and take little more than the parsed batch would.
    private static final int MARKED_ROWS_MIN = 3 * PackedIntegers.BLOCK;

    private static final int OBJECT_BYTES = 120;
    private static final int FIELD_OBJECT_BYTES = 48;

    private static final int[] UNKNOWN = new int[0];

    private final byte[] bytes;
    private final int end;
    private final int schemaVersion;
    private final int rowCount;
    private final int seriesCount;
    private final int flags;
    private final int seriesAt;
    private final int tagsAt;
    private final int tagsEnd;
    private final int timeId;
    private final ColumnType timeType;
    private final int timeAt;
    private final int fieldsAt;

    /// Only one of these two is not empty.
    private final List<Field> fields;

    private final int[] unparsedEnds;

    /// Where the blocks of the times and of the fields of numbers begin; empty unless [#marked].
    private final int[] marks;

    /// One tag column: the series `i` has the value `values[codes[i] - 1]`, or null if the code is
    /// 0. Values are bytes whose unsigned order is that of the type, see [TagBytes].
    public record Tag(int columnId, ColumnType type, byte[][] values, int[] codes)
            implements SeriesTag {
        @Override
        public int valueCount() {
            return values.length;
        }

        @Override
        public byte[] value(int place) {
            return values[place];
        }
    }

    /// A [Tag] whose values are not copied: value `i` has `lengths[i]` bytes from `starts[i]` on in
    /// [#bytes].
    public record PackedTag(
            int columnId, ColumnType type, int[] starts, int[] lengths, int[] codes) {}

    /// Where the values of one field are, and how they are stored.
    ///
    /// @param validity as in [ColumnValues#validity]; only the rows that have a value are stored
    /// @param storedCount how many rows have a value
    /// @param exponent of [#DECIMALS]: a value is the stored integer divided by 10^exponent
    public record Field(
            int columnId,
            ColumnType type,
            Optional<long[]> validity,
            int storedCount,
            int encoding,
            int exponent,
            int at,
            int end) {
        /// Reads as a field of [#storedCount] rows.
        public Field withoutNulls() {
            return new Field(
                    columnId, type, Optional.empty(), storedCount, encoding, exponent, at, end);
        }
    }

    /// @throws TerraneException.Corrupt if the bytes are no batch. Codes are checked when a column
    ///   is decoded; whether values fit their types is not checked here
    public static PackedBatch read(byte[] bytes) {
        var batch = new PackedBatch(bytes, -1, UNKNOWN, /* isMarked= */ false);
        for (var field : batch.fields) {
            if (field.encoding() == SHORT_DOUBLES) {
                throw corrupt("field encoding " + SHORT_DOUBLES);
            }
        }
        return batch;
    }

    /// As [#read], for the bytes of a batch [#withoutTags].
    static PackedBatch readWithoutTags(byte[] bytes) {
        var batch = new PackedBatch(bytes, -1, UNKNOWN, /* isMarked= */ false);
        if (batch.tagsEnd != batch.tagsAt + 1) {
            throw corrupt("tags beside the numbers of series");
        }
        for (var field : batch.fields) {
            if (field.encoding() == SHORT_DOUBLES) {
                var in = new ByteReader(bytes, field.at(), batch.end - field.at());
                int digitBytes = in.varint32();
                int heads = in.position();
                if (digitBytes
                        != ShortDoubles.digitBytes(bytes, heads, heads + field.storedCount())) {
                    throw corrupt("the digits of doubles do not match their heads");
                }
            }
        }
        return batch;
    }

    /// Reads a batch again that [#read] has accepted. Passing over the tags takes most of the time
    /// of [#read], so this leaves them out.
    ///
    /// @param tagsTo the batch's [#tagsTo]
    public static PackedBatch readAgain(byte[] bytes, int tagsTo) {
        return readAgain(bytes, tagsTo, UNKNOWN);
    }

    /// Also leaves out the texts of fields, and the fields if they are many.
    ///
    /// @param fieldEnds the batch's [#fieldEnds]
    public static PackedBatch readAgain(byte[] bytes, int tagsTo, int[] fieldEnds) {
        return new PackedBatch(bytes, tagsTo, fieldEnds, /* isMarked= */ false);
    }

    /// The same batch for a reader that keeps it. A read of some rows then takes as long as these
    /// are many, however many others lie before them.
    ///
    /// @return empty if that is not worth [#parsedBytes]
    public Optional<PackedBatch> marked() {
        return rowCount < MARKED_ROWS_MIN || unparsedEnds.length + fields.size() > PARSED_FIELDS_MAX
                ? Optional.empty()
                : Optional.of(new PackedBatch(bytes, tagsEnd, fieldEnds(), /* isMarked= */ true));
    }

    private int[] findMarks() {
        var found = IntStream.builder();
        PackedIntegers.mark(bytes, timeAt, end, rowCount, found);
        for (var field : fields) {
            if (field.encoding() == SHORT_DOUBLES) {
                ShortDoubles.mark(bytes, headsAt(field), field.storedCount(), found);
            } else if (field.encoding() == INTEGERS || field.encoding() == DECIMALS) {
                PackedIntegers.mark(bytes, field.at(), end, field.storedCount(), found);
            }
        }
        return found.build().toArray();
    }

    /// About what this object takes beside [#bytes].
    public long parsedBytes() {
        long all = OBJECT_BYTES + 4L * marks.length;
        for (var field : fields) {
            all += FIELD_OBJECT_BYTES + (field.validity().isPresent() ? rowCount / Byte.SIZE : 0);
        }
        return all;
    }

    /// @param knownTagsEnd where the tags end in bytes that were read before; -1 to read and check
    ///   everything
    private PackedBatch(byte[] bytes, int knownTagsEnd, int[] knownFieldEnds, boolean isMarked) {
        this.bytes = bytes;
        this.end = bytes.length - PackedIntegers.SPARE_BYTES;
        if (end < 0) {
            throw corrupt("ends early");
        }
        var in = new ByteReader(bytes, 0, end);
        int form = in.u8();
        if (form != FORM) {
            throw in.corrupt("row batch has version %d, this program reads 2".formatted(form));
        }
        schemaVersion = in.varint32();
        rowCount = in.varint32();
        seriesCount = in.varint32();
        if (rowCount > RowBatch.ROWS_MAX
                || seriesCount > rowCount
                || (rowCount > 0 && seriesCount == 0)) {
            throw in.corrupt("rows=%d series=%d".formatted(rowCount, seriesCount));
        }
        flags = in.u8();
        if ((flags & ~(CYCLIC | DELETES | TRUNCATES)) != 0 || (isTruncate() && rowCount > 0)) {
            throw in.corrupt("batch flags " + flags);
        }
        seriesAt = in.position();
        if ((flags & CYCLIC) == 0) {
            skipPacked(in, rowCount);
        }
        tagsAt = in.position();
        var ids = new HashSet<Integer>();
        int tagColumns = 0;
        if (knownTagsEnd < 0) {
            tagColumns = skipTags(in, ids);
        } else {
            in.skip(knownTagsEnd - tagsAt);
        }
        tagsEnd = in.position();
        timeId = in.varint32();
        timeType = type(in);
        if (!timeType.isTimestamp()) {
            throw in.corrupt("time of type " + timeType);
        }
        timeAt = in.position();
        skipPacked(in, rowCount);
        int fieldCount = in.count(FIELD_BYTES_MIN);
        fieldsAt = in.position();
        unparsedEnds = knownFieldEnds.length > PARSED_FIELDS_MAX ? knownFieldEnds : UNKNOWN;
        fields = unparsedEnds.length > 0 ? List.of() : readFields(in, fieldCount, knownFieldEnds);
        if (knownTagsEnd < 0) {
            ids.add(timeId);
            fields.forEach(field -> ids.add(field.columnId()));
            if (ids.size() != 1 + fields.size() + tagColumns) {
                throw corrupt("a column is there twice");
            }
        }
        marks = isMarked ? findMarks() : UNKNOWN;
    }

    private void skipPacked(ByteReader in, int count) {
        int from = in.position();
        in.skip(PackedIntegers.skip(bytes, from, end, count) - from);
    }

    private static ColumnType type(ByteReader in) {
        return ColumnType.decode(in);
    }

    /// @param ids gets those of the columns
    /// @return how many there are
    private int skipTags(ByteReader in, Set<Integer> ids) {
        int count = in.count(FIELD_BYTES_MIN);
        for (int i = 0; i < count; i++) {
            ids.add(in.varint32());
            type(in);
            skipTexts(in);
            skipPacked(in, seriesCount);
        }
        return count;
    }

    private static void skipTexts(ByteReader in) {
        int values = in.count(1);
        for (int value = 0; value < values; value++) {
            in.skip(in.count(1));
        }
    }

    private List<Field> readFields(ByteReader in, int count, int[] knownEnds) {
        var read = new ArrayList<Field>(count);
        for (int i = 0; i < count; i++) {
            read.add(readField(in, i < knownEnds.length ? knownEnds[i] : -1));
        }
        in.end("row batch");
        return List.copyOf(read);
    }

    /// @param knownEnd -1 if it must be found
    private Field readField(ByteReader in, int knownEnd) {
        int id = in.varint32();
        var type = type(in);
        int flagged = in.u8();
        int encoding = flagged & ~HAS_VALIDITY;
        var validity = Optional.<long[]>empty();
        int stored = rowCount;
        if (flagged != encoding) {
            long[] words = in.longs((rowCount + 63) >> 6);
            stored = 0;
            for (long word : words) {
                stored += Long.bitCount(word);
            }
            if (rowCount > 0 && (words[words.length - 1] & ~(-1L >>> (-rowCount & 63))) != 0) {
                throw in.corrupt("validity beyond row " + rowCount);
            }
            validity = Optional.of(words);
        }
        int exponent = encoding == DECIMALS ? in.u8() : 0;
        int at = in.position();
        if (knownEnd < 0) {
            skipValues(in, encoding, stored);
        } else {
            in.skip(knownEnd - at);
        }
        if (!fits(type, encoding) || exponent > Decimals.EXPONENT_MAX) {
            throw in.corrupt("%s in encoding %d, exponent=%d".formatted(type, encoding, exponent));
        }
        return new Field(id, type, validity, stored, encoding, exponent, at, in.position());
    }

    private void skipValues(ByteReader in, int encoding, int stored) {
        switch (encoding) {
            case INTEGERS, DECIMALS -> skipPacked(in, stored);
            case DOUBLES -> in.skip(8 * stored);
            case FLOATS -> in.skip(4 * stored);
            case SHORT_DOUBLES -> in.skip(in.count(1) + stored);
            case TEXTS -> {
                skipTexts(in);
                skipPacked(in, stored);
            }
            default -> throw in.corrupt("field encoding " + encoding);
        }
    }

    private static boolean fits(ColumnType type, int encoding) {
        return switch (type.physical()) {
            case LONG -> encoding == INTEGERS;
            case DOUBLE -> encoding != INTEGERS && encoding != TEXTS;
            case BYTES -> encoding == TEXTS;
        };
    }

    /// The bytes themselves, not a copy.
    public byte[] bytes() {
        return bytes;
    }

    /// The version of the schema that the writer knew.
    public int schemaVersion() {
        return schemaVersion;
    }

    public int rowCount() {
        return rowCount;
    }

    /// How many different tag sets the rows have.
    public int seriesCount() {
        return seriesCount;
    }

    /// Whether these rows delete what has their tags and time. They have no fields then.
    public boolean isDelete() {
        return (flags & DELETES) != 0;
    }

    /// As [#isDelete()] or [#isTruncate], without reading the columns.
    public static boolean isDelete(byte[] bytes) {
        var in = new ByteReader(bytes);
        in.u8(); // the form
        for (int i = 0; i < 3; i++) {
            in.varint32(); // the schema's version, the rows and the series
        }
        return (in.u8() & (DELETES | TRUNCATES)) != 0;
    }

    /// Whether this deletes every row of the region that was written before. It has no rows then.
    public boolean isTruncate() {
        return (flags & TRUNCATES) != 0;
    }

    /// Whether row `i` belongs to series `i % seriesCount`: most clients repeat their order.
    public boolean isCyclic() {
        return (flags & CYCLIC) != 0;
    }

    /// Puts each row's series into `into[from]` and what follows: numbers from 0.
    public void readSeries(long[] into, int from) {
        if (isCyclic()) {
            for (int row = 0, series = 0; row < rowCount; row++) {
                into[from + row] = series;
                series = series + 1 == seriesCount ? 0 : series + 1;
            }
            return;
        }
        PackedIntegers.read(bytes, seriesAt, end, into, from, rowCount);
        for (int row = 0; row < rowCount; row++) {
            if (into[from + row] < 0 || into[from + row] >= seriesCount) {
                throw corrupt("series " + into[from + row] + " of " + seriesCount);
            }
        }
    }

    /// Where the tag sets stand in [#bytes]. Two batches with equal bytes there have the same
    /// series in the same order, so a reader need not decode them again.
    public int tagsFrom() {
        return tagsAt;
    }

    /// The position behind the tag sets.
    public int tagsTo() {
        return tagsEnd;
    }

    /// The position behind each field; none unless they are many, or it [#hasManyTexts].
    public int[] fieldEnds() {
        var all = fields();
        for (int i = 1; i < all.size(); i++) {
            if (all.get(i - 1).columnId() > all.get(i).columnId()) {
                return UNKNOWN; // they could not be searched by halves
            }
        }
        return all.size() > PARSED_FIELDS_MAX || hasManyTexts()
                ? all.stream().mapToInt(Field::end).toArray()
                : UNKNOWN;
    }

    /// In one field.
    public boolean hasManyTexts() {
        for (var field : fields()) {
            if (field.encoding() == TEXTS && field.storedCount() >= MANY_TEXTS) {
                return true;
            }
        }
        return false;
    }

    /// Of all fields, without the nulls.
    public int valueCount() {
        int count = 0;
        for (var field : fields()) {
            count += field.storedCount();
        }
        return count;
    }

    /// The same rows for a reader that knows their series by other means: without tag columns, and
    /// with doubles in fewer bytes where that is possible.
    public PackedBatch withoutTags() {
        var out = new ByteWriter(bytes.length - (tagsEnd - tagsAt) + 1).raw(bytes, 0, tagsAt).u8(0);
        int copied = tagsEnd;
        for (var field : fields()) {
            if (field.encoding() != DOUBLES) {
                continue;
            }
            int count = field.storedCount();
            byte[] shorter = new byte[ShortDoubles.sizeAtMost(count)];
            int size = ShortDoubles.write(bytes, field.at(), count, shorter);
            if (size < 7 * count) {
                int validityBytes = field.validity().map(words -> 8 * words.length).orElse(0);
                int encodingAt = field.at() - validityBytes - 1;
                out.raw(bytes, copied, encodingAt - copied)
                        .u8((bytes[encodingAt] & HAS_VALIDITY) | SHORT_DOUBLES)
                        .raw(bytes, encodingAt + 1, validityBytes)
                        .varint(size - count)
                        .raw(shorter, 0, size);
                copied = field.at() + 8 * count;
            }
        }
        return readAgain(out.raw(bytes, copied, bytes.length - copied).toBytes(), tagsAt + 1);
    }

    /// Decodes the tag sets.
    public List<Tag> tags() {
        return packedTags().stream()
                .map(tag -> {
                    byte[][] values = new byte[tag.starts.length][];
                    for (int i = 0; i < values.length; i++) {
                        int from = tag.starts[i];
                        values[i] = Arrays.copyOfRange(bytes, from, from + tag.lengths[i]);
                    }
                    return new Tag(tag.columnId, tag.type, values, tag.codes);
                })
                .toList();
    }

    /// As [#tags], without an object for each value.
    public List<PackedTag> packedTags() {
        var in = new ByteReader(bytes, tagsAt, tagsEnd - tagsAt);
        int count = in.varint32();
        var tags = new ArrayList<PackedTag>(count);
        long[] codes = new long[seriesCount];
        for (int i = 0; i < count; i++) {
            int id = in.varint32();
            var type = type(in);
            int[] starts = new int[in.count(1)];
            int[] lengths = new int[starts.length];
            for (int value = 0; value < starts.length; value++) {
                lengths[value] = in.count(1);
                starts[value] = in.position();
                in.skip(lengths[value]);
            }
            int from = in.position();
            in.skip(PackedIntegers.read(bytes, from, end, codes, 0, seriesCount) - from);
            int[] ofSeries = codes(codes, seriesCount, 0, starts.length);
            tags.add(new PackedTag(id, type, starts, lengths, ofSeries));
        }
        return List.copyOf(tags);
    }

    private static byte[][] readTexts(ByteReader in) {
        byte[][] values = new byte[in.count(1)][];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.bytes();
        }
        return values;
    }

    private static int[] codes(long[] read, int count, int least, int most) {
        int[] codes = new int[count];
        for (int i = 0; i < count; i++) {
            if (read[i] < least || read[i] > most) {
                throw corrupt("code " + read[i] + " of a dictionary of " + most);
            }
            codes[i] = (int) read[i];
        }
        return codes;
    }

    public int timeId() {
        return timeId;
    }

    public ColumnType timeType() {
        return timeType;
    }

    /// Puts each row's time into `into[from]` and what follows.
    public void readTimes(long[] into, int from) {
        PackedIntegers.read(bytes, timeAt, end, into, from, rowCount);
    }

    /// The times of some rows.
    ///
    /// @param rows ascending
    public long[] times(int[] rows) {
        long[] times = new long[rows.length];
        PackedIntegers.read(bytes, timeAt, end, rowCount, marks, rows, times);
        return times;
    }

    /// The values that some rows have of a field without nulls. Where these are few it is much
    /// faster than to read all.
    ///
    /// @param rows ascending
    /// @return empty if it has nulls; see [Field#withoutNulls]
    public Optional<ColumnValues> values(Field field, int[] rows) {
        if (field.validity().isPresent()) {
            return Optional.empty();
        }
        var type = field.type();
        return Optional.of(
                switch (type.physical()) {
                    case LONG ->
                            new ColumnValues.Longs(
                                    field.columnId(),
                                    type,
                                    Optional.empty(),
                                    integers(field, field.at(), rows));
                    case DOUBLE ->
                            new ColumnValues.Doubles(
                                    field.columnId(), type, Optional.empty(), doubles(field, rows));
                    case BYTES -> texts(field, rows);
                });
    }

    private long[] integers(Field field, int at, int[] rows) {
        long[] values = new long[rows.length];
        PackedIntegers.read(bytes, at, end, field.storedCount(), marks, rows, values);
        return values;
    }

    private double[] doubles(Field field, int[] rows) {
        if (field.encoding() == SHORT_DOUBLES) {
            return ShortDoubles.read(bytes, headsAt(field), field.storedCount(), marks, rows);
        }
        double[] values = new double[rows.length];
        if (field.encoding() == DECIMALS) {
            readDecimals(field, integers(field, field.at(), rows), rows.length, values, 0);
            return values;
        }
        for (int i = 0; i < rows.length; i++) {
            if (field.encoding() == FLOATS) {
                new ByteReader(bytes, field.at() + 4 * rows[i], 4).floats(1, values, i);
            } else {
                new ByteReader(bytes, field.at() + 8 * rows[i], 8).doubles(1, values, i);
            }
        }
        return values;
    }

    private ColumnValues texts(Field field, int[] rows) {
        var in = new ByteReader(bytes, field.at(), end - field.at());
        int[] starts = findTexts(in);
        long[] read = integers(field, in.position(), rows);
        int[] codes = codes(read, rows.length, 0, starts.length - 1);
        byte[][] all = new byte[starts.length][];
        byte[][] values = new byte[rows.length][];
        for (int i = 0; i < codes.length; i++) {
            int code = codes[i];
            if (all[code] == null) {
                all[code] = textAt(bytes, starts[code]);
            }
            values[i] = all[code];
            codes[i] = i;
        }
        return new ColumnValues.Bytes(
                field.columnId(), field.type(), Optional.empty(), values, codes);
    }

    /// The place of each text of a dictionary.
    private static int[] findTexts(ByteReader in) {
        int[] starts = new int[in.count(1)];
        for (int code = 0; code < starts.length; code++) {
            starts[code] = in.position();
            in.skip(in.count(1));
        }
        return starts;
    }

    /// For each row the place of its text for [#textAt]; 0 for null.
    public int[] textPlaces(Field field) {
        var in = new ByteReader(bytes, field.at(), end - field.at());
        int[] starts = findTexts(in);
        long[] read = new long[field.storedCount()];
        PackedIntegers.read(bytes, in.position(), end, read, 0, read.length);
        int[] codes = codes(read, read.length, 0, starts.length - 1);
        long[] validity = field.validity().orElse(null);
        int[] places = new int[rowCount];
        for (int row = 0, next = 0; row < rowCount; row++) {
            if (validity == null || (validity[row >> 6] & (1L << row)) != 0) {
                places[row] = starts[codes[next++]];
            }
        }
        return places;
    }

    /// Copies a text out of the [#bytes] of a batch.
    public static byte[] textAt(byte[] bytes, int place) {
        return new ByteReader(bytes, place, bytes.length - place).bytes();
    }

    private int headsAt(Field field) {
        var in = new ByteReader(bytes, field.at(), end - field.at());
        var _ = in.varint();
        return in.position();
    }

    public List<Field> fields() {
        return unparsedEnds.length == 0
                ? fields
                : readFields(unparsed(0), unparsedEnds.length, unparsedEnds);
    }

    /// How many values and nulls a read of the field gives.
    public int placeCount(Field field) {
        return field.validity().isPresent() ? rowCount : field.storedCount();
    }

    /// A loop: each column of each batch asks.
    public Optional<Field> field(int columnId) {
        for (var field : fields) {
            if (field.columnId() == columnId) {
                return Optional.of(field);
            }
        }
        int low = 0;
        int high = unparsedEnds.length;
        for (int place = 0; low < high; ) {
            int id = unparsed(place).varint32();
            if (id == columnId) {
                return Optional.of(readField(unparsed(place), unparsedEnds[place]));
            }
            low = id < columnId ? place + 1 : low;
            high = id < columnId ? high : place;
            // Mostly the ids have no gaps.
            place = place == 0 && columnId - id < high ? columnId - id : (low + high) >>> 1;
        }
        return Optional.empty();
    }

    private ByteReader unparsed(int place) {
        int at = place == 0 ? fieldsAt : unparsedEnds[place - 1];
        return new ByteReader(bytes, at, end - at);
    }

    /// Puts the values of an integer field into `into[from]` and what follows, one for each row; 0
    /// for null.
    public void readLongs(Field field, long[] into, int from) {
        PackedIntegers.read(bytes, field.at(), end, into, from, field.storedCount());
        if (field.validity().isPresent()) {
            long[] words = field.validity().get();
            int stored = field.storedCount();
            for (int row = rowCount - 1; row >= 0; row--) {
                boolean has = (words[row >> 6] & (1L << row)) != 0;
                into[from + row] = has ? into[from + --stored] : 0;
            }
        }
    }

    /// Puts the values of a floating-point field into `into[from]` and what follows, one for each
    /// row; 0 for null.
    public void readDoubles(Field field, double[] into, int from) {
        int stored = field.storedCount();
        switch (field.encoding()) {
            case DECIMALS -> {
                long[] digits = new long[stored];
                PackedIntegers.read(bytes, field.at(), end, digits, 0, stored);
                readDecimals(field, digits, stored, into, from);
            }
            case SHORT_DOUBLES -> ShortDoubles.read(bytes, headsAt(field), stored, into, from);
            case FLOATS -> new ByteReader(bytes, field.at(), 4 * stored).floats(stored, into, from);
            default -> new ByteReader(bytes, field.at(), 8 * stored).doubles(stored, into, from);
        }
        if (field.validity().isPresent()) {
            long[] words = field.validity().get();
            for (int row = rowCount - 1; row >= 0; row--) {
                boolean has = (words[row >> 6] & (1L << row)) != 0;
                into[from + row] = has ? into[from + --stored] : 0;
            }
        }
    }

    /// A writer keeps the digits that its client sent, also if a float cannot hold them.
    private static void readDecimals(
            Field field, long[] digits, int count, double[] into, int from) {
        Decimals.toDoubles(digits, field.exponent(), count, into, from);
        if (field.type() == ColumnType.FLOAT32) {
            for (int i = from; i < from + count; i++) {
                into[i] = (float) into[i];
            }
        }
    }

    /// Decodes a field of strings or binary values.
    public ColumnValues.Bytes readTexts(Field field) {
        var in = new ByteReader(bytes, field.at(), end - field.at());
        byte[][] values = readTexts(in);
        int stored = field.storedCount();
        long[] read = new long[stored];
        PackedIntegers.read(bytes, in.position(), end, read, 0, stored);
        int[] packed = codes(read, stored, 0, values.length - 1);
        int[] codes = packed;
        if (field.validity().isPresent()) {
            codes = new int[rowCount];
            for (int row = 0, next = 0; row < rowCount; row++) {
                if ((field.validity().get()[row >> 6] & (1L << row)) != 0) {
                    codes[row] = packed[next++];
                }
            }
        }
        return new ColumnValues.Bytes(
                field.columnId(), field.type(), field.validity(), values, codes);
    }

    private static TerraneException.Corrupt corrupt(String what) {
        return TerraneException.corrupt(ErrorCode.CORRUPT_RECORD, "malformed row batch: %s", what);
    }
}
