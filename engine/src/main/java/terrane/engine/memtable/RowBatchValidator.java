package terrane.engine.memtable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.Utf8;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.IntegerRange;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Checks what a batch must fulfil before it goes into the log. A batch that does not fit would
/// stop every replay and every flush of its region.
final class RowBatchValidator {
    /// The most that strings may take when each row has its own copy: a small dictionary could
    /// otherwise stand for 65,536 times its size. 64 MiB is 1 KiB for each row of the largest
    /// batch.
    static final long EXPANDED_BYTES_MAX = 64L << 20;

    private final PackedBatch batch;
    private final TableSchema schema;
    private final Set<Integer> given = new HashSet<>();
    private long expandedBytes;

    private RowBatchValidator(PackedBatch batch, TableSchema schema) {
        this.batch = batch;
        this.schema = schema;
    }

    static void check(PackedBatch batch, TableSchema schema) {
        var validator = new RowBatchValidator(batch, schema);
        validator.checkKindAndTime();
        validator.checkTags();
        validator.checkFields();
    }

    static void check(NumberedBatch batch, TableSchema schema) {
        var validator = new RowBatchValidator(batch.rows(), schema);
        validator.checkKindAndTime();
        if (batch.definitions().isPresent()) {
            var ofTags = new RowBatchValidator(batch.definitions().get(), schema);
            ofTags.checkTags();
            validator.given.addAll(ofTags.given);
        } else {
            schema.tags().forEach(tag -> validator.given.add(tag.id()));
        }
        validator.checkFields();
    }

    private void checkKindAndTime() {
        if (batch.isDelete() && !batch.isTruncate()) {
            checkDelete();
        }
        checkTime();
    }

    private void checkFields() {
        batch.fields().forEach(this::checkField);
        checkNothingMissing();
    }

    private void checkDelete() {
        if (schema.mergeMode() == MergeMode.APPEND) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "a table in append mode keeps every row, so DELETE cannot tell its rows apart;"
                            + " use TRUNCATE or a ttl; nothing was changed");
        }
        if (!batch.fields().isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT, "a delete has tags and times only, no fields");
        }
    }

    private Column column(int id, ColumnType type, boolean isTag) {
        var column =
                schema.column(id)
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.COLUMN_NOT_FOUND,
                                        "no such column id=%d schemaVersion=%d",
                                        id,
                                        schema.version()));
        boolean isOlder = batch.schemaVersion() < schema.version();
        if (column.type() != type && !(isOlder && type.widensTo(column.type()))) {
            throw mismatch(column, "value of another type, " + type.label() + ", for");
        }
        if (isTag != (column.semantic() == Column.Semantic.TAG)) {
            throw mismatch(column, isTag ? "tag given for" : "field given for");
        }
        given.add(id);
        return column;
    }

    private void checkTime() {
        var time = schema.timeIndex();
        if (batch.timeId() != time.id()) {
            throw mismatch(time, "no value where null is not allowed");
        }
        column(batch.timeId(), batch.timeType(), false);
        long[] times = new long[batch.rowCount()];
        batch.readTimes(times, 0);
        var range = range(time.type());
        for (long value : times) {
            if (value < range.from() || value > range.to()) {
                throw outOfRange(time, value);
            }
        }
    }

    private void checkTags() {
        var checked = CheckedTags.find(batch, schema);
        if (checked == null) {
            checked = CheckedTags.remember(batch, schema, checkEachTag());
        }
        given.addAll(checked.columnIds());
        expandedBytes += checked.expandedBytes(batch);
        checkLength();
    }

    private List<PackedBatch.PackedTag> checkEachTag() {
        var tags = batch.packedTags();
        for (var tag : tags) {
            var column = column(tag.columnId(), tag.type(), true);
            checkValues(column, tag);
            if (!column.nullable()) {
                for (int code : tag.codes()) {
                    checkPresent(column, code != 0);
                }
            }
        }
        return tags;
    }

    private void checkValues(Column column, PackedBatch.PackedTag tag) {
        boolean isNumber = tag.type().physical() != ColumnType.Physical.BYTES;
        for (int i = 0; i < tag.starts().length; i++) {
            int length = tag.lengths()[i];
            if (isNumber && length != 8) {
                throw mismatch(column, "number of %d bytes".formatted(length));
            }
            if (column.type().isText()
                    && !Utf8.wellFormed(batch.bytes(), tag.starts()[i], length)) {
                throw notUtf8(column);
            }
        }
    }

    private void checkField(PackedBatch.Field field) {
        boolean isDropped =
                schema.column(field.columnId()).isEmpty()
                        && field.columnId() < schema.nextColumnId();
        if (isDropped) {
            return; // the writer does not know it yet, and readers pass over the values
        }
        var column = column(field.columnId(), field.type(), false);
        checkPresent(column, column.nullable() || field.storedCount() == batch.rowCount());
        switch (field.type().physical()) {
            case DOUBLE -> {} // every bit pattern is a number
            case LONG -> checkRange(column, field);
            case BYTES -> {
                var texts = batch.readTexts(field.withoutNulls());
                for (byte[] value : texts.dictionary()) {
                    checkText(column, value);
                }
                expandedBytes += ColumnBuffer.added(texts, 0, field.storedCount());
                checkLength();
            }
        }
    }

    private void checkRange(Column column, PackedBatch.Field field) {
        var range = range(column.type());
        if (range.equals(TimeRange.ALL)) {
            return;
        }
        long[] values = new long[field.storedCount()];
        batch.readLongs(field.withoutNulls(), values, 0);
        for (long value : values) {
            if (value < range.from() || value > range.to()) {
                throw outOfRange(column, value);
            }
        }
    }

    private void checkLength() {
        if (expandedBytes > EXPANDED_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "strings of one batch too long, send fewer rows in a request: sizeBytes=%d"
                            + " sizeBytesMax=%d",
                    expandedBytes,
                    EXPANDED_BYTES_MAX);
        }
    }

    /// DuckDB refuses strings that are not UTF-8.
    private static void checkText(Column column, byte[] value) {
        if (column.type().isText() && !Utf8.wellFormed(value)) {
            throw notUtf8(column);
        }
        if (!column.type().holds(value)) {
            throw mismatch(column, "bytes that are not a decimal of that size for");
        }
    }

    private static TerraneException.Rejected notUtf8(Column column) {
        return mismatch(column, "string that is not UTF-8");
    }

    private static void checkPresent(Column column, boolean present) {
        if (!present) {
            throw mismatch(column, "null where it is not allowed");
        }
    }

    private void checkNothingMissing() {
        for (var column : schema.columns()) {
            boolean isNeeded =
                    column.semantic() != Column.Semantic.FIELD
                            || !(batch.isDelete() || column.isOlder(batch.schemaVersion()));
            if (isNeeded
                    && !column.nullable()
                    && batch.rowCount() > 0
                    && !given.contains(column.id())) {
                throw mismatch(column, "no value where null is not allowed");
            }
        }
    }

    private static TerraneException.Rejected outOfRange(Column column, long value) {
        var range = range(column.type());
        return mismatch(
                column,
                "number out of range value=%d min=%d max=%d"
                        .formatted(value, range.from(), range.to()));
    }

    private static TerraneException.Rejected mismatch(Column column, String what) {
        return TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "%s column=%s type=%s",
                what,
                column.name(),
                column.type().label());
    }

    /// What a type can hold. Dates and timestamps stop short of where DuckDB's own do (2^63
    /// microseconds, 2^31 days, with its two infinities), so that no cast overflows.
    static TimeRange range(ColumnType type) {
        return switch (type.kind()) {
            case STRING, BINARY, JSON, FLOAT32, FLOAT64, INT64, UINT64 -> TimeRange.ALL;
            case BOOLEAN -> new TimeRange(0, 1);
            case INT8 -> new TimeRange(Byte.MIN_VALUE, Byte.MAX_VALUE);
            case INT16 -> new TimeRange(Short.MIN_VALUE, Short.MAX_VALUE);
            case INT32 -> new TimeRange(Integer.MIN_VALUE, Integer.MAX_VALUE);
            case UINT8 -> new TimeRange(0, 0xFF);
            case UINT16 -> new TimeRange(0, 0xFFFF);
            case UINT32 -> new TimeRange(0, 0xFFFF_FFFFL);
            case DECIMAL -> {
                var range = IntegerRange.of(type);
                yield new TimeRange(range.lowest(), range.highest());
            }
            case DATE -> around(2_000_000_000L);
            case TIMESTAMP_SECOND -> around(9_000_000_000_000L);
            case TIMESTAMP_MILLISECOND -> around(9_000_000_000_000_000L);
            case TIMESTAMP_MICROSECOND -> around(9_000_000_000_000_000_000L);
            case TIMESTAMP_NANOSECOND -> around(9_200_000_000_000_000_000L);
        };
    }

    private static TimeRange around(long most) {
        return new TimeRange(-most, most);
    }
}
