package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.core.Invariant;
import terrane.core.tags.ValueList;

import java.io.IOException;
import java.util.Arrays;

/// Writes a column whose values stay the same for many rows, such as a tag: one run per series, so
/// that it costs nothing per row. Each row group has one page.
///
/// The loops have methods of their own. Otherwise the JVM compiles the whole class three times,
/// which takes two seconds of processor time after a start.
final class RunEncoder {
    private final FileColumn column;
    private final PageOutput output;
    private final PageLayout layout;
    private final PageBuffer body = new PageBuffer();

    /// The texts, or the numbers as they are in the file; one of the two is empty.
    private final ValueList texts;

    private final long[] numbers;

    /// The runs of the row group: a value's number in the row group, or -1 for null.
    private int[] runCodes = new int[64];

    private int[] runRows = new int[64];
    private int runCount;

    /// The row group's values in order of their first appearance.
    private int[] used = new int[64];

    private int usedCount;

    /// Where the next row group begins: its first row, and the run that has it.
    private int row;

    private int run;

    RunEncoder(
            FileColumn column,
            PageOutput output,
            PageLayout layout,
            ValueList texts,
            long @Nullable [] numbers) {
        this.column = column;
        this.output = output;
        this.layout = layout;
        this.texts = texts;
        this.numbers = numbers == null ? new long[0] : numbers.clone();
        for (int i = 0; i < this.numbers.length; i++) {
            this.numbers[i] = column.toFile(this.numbers[i]);
        }
    }

    /// @param codes of the runs: indexes of values, -1 for null
    /// @param ends the row behind each run, ascending
    void encode(int[] codes, int[] ends, ColumnChunk[] chunks) throws IOException {
        int[] numbered = new int[Math.max(texts.count(), numbers.length)];
        for (int group = 0; group < layout.groupCount(); group++) {
            collectRuns(codes, ends, layout.groupEnd(group), numbered);
            chunks[group] = encodeGroup(layout.groupEnd(group) - layout.groupStart(group));
        }
    }

    private void collectRuns(int[] codes, int[] ends, int end, int[] numbered) {
        runCount = 0;
        usedCount = 0;
        while (row < end) {
            int next = Math.min(end, ends[run]);
            if (next > row) {
                int code = codes[run];
                addRun(code < 0 ? -1 : number(code, numbered), next - row);
            }
            row = next;
            run += ends[run] <= end ? 1 : 0;
        }
        for (int i = 0; i < usedCount; i++) {
            numbered[used[i]] = 0;
        }
    }

    private int number(int code, int[] numbered) {
        if (numbered[code] == 0) {
            if (usedCount == used.length) {
                used = Arrays.copyOf(used, 2 * usedCount);
            }
            used[usedCount++] = code;
            numbered[code] = usedCount;
        }
        return numbered[code] - 1;
    }

    private void addRun(int code, int rows) {
        if (runCount > 0 && runCodes[runCount - 1] == code) {
            runRows[runCount - 1] += rows;
            return;
        }
        if (runCount == runCodes.length) {
            runCodes = Arrays.copyOf(runCodes, 2 * runCount);
            runRows = Arrays.copyOf(runRows, 2 * runCount);
        }
        runCodes[runCount] = code;
        runRows[runCount++] = rows;
    }

    private ColumnChunk encodeGroup(int rows) throws IOException {
        var chunk = new ColumnChunk();
        boolean isBoolean = column.physical() == FileColumn.Physical.BOOLEAN;
        describeValues(chunk);
        if (isBoolean) {
            chunk.encoding = ColumnChunk.Encoding.RLE;
        } else {
            chunk.encoding = ColumnChunk.Encoding.RLE_DICTIONARY;
            encodeDictionary();
            output.dictionaryPage(chunk, body, usedCount);
        }
        body.clear();
        encodeLevels(chunk);
        int width = isBoolean ? 1 : RunLengthEncoding.width(usedCount);
        int lengthAt = body.size;
        if (isBoolean) {
            body.i32(0);
        } else {
            body.u8(width);
        }
        encodeCodes(isBoolean, width);
        if (isBoolean) {
            PageBuffer.putInt(body.bytes, lengthAt, body.size - lengthAt - Integer.BYTES);
        }
        output.dataPage(chunk, body, 0, rows);
        return chunk;
    }

    private void encodeCodes(boolean isBoolean, int width) {
        for (int i = 0; i < runCount; i++) {
            int code = runCodes[i];
            if (code >= 0) {
                int value = isBoolean ? (int) numbers[used[code]] : code;
                RunLengthEncoding.run(value, runRows[i], width, body);
            }
        }
    }

    private void encodeLevels(ColumnChunk chunk) {
        for (int i = 0; i < runCount; i++) {
            chunk.nullCount += runCodes[i] < 0 ? runRows[i] : 0;
        }
        if (!column.nullable()) {
            Invariant.check(
                    chunk.nullCount == 0,
                    "null in a column without nulls column=%s",
                    column.name());
            return;
        }
        int lengthAt = body.size;
        body.i32(0);
        for (int i = 0; i < runCount; ) {
            boolean isNull = runCodes[i] < 0;
            int rows = 0;
            for (; i < runCount && runCodes[i] < 0 == isNull; i++) {
                rows += runRows[i];
            }
            RunLengthEncoding.run(isNull ? 0 : 1, rows, 1, body);
        }
        PageBuffer.putInt(body.bytes, lengthAt, body.size - lengthAt - Integer.BYTES);
    }

    private void describeValues(ColumnChunk chunk) {
        var bounds = new ValueBounds(column);
        long[] values = new long[usedCount];
        for (int i = 0; i < usedCount; i++) {
            if (texts.count() > 0) {
                bounds.addText(texts.get(used[i]));
            } else {
                values[i] = numbers[used[i]];
            }
        }
        switch (column.physical()) {
            case BYTE_ARRAY -> {}
            case FLOAT, DOUBLE -> bounds.addFloating(values, usedCount);
            case BOOLEAN, INT32, INT64 -> bounds.addLongs(values, usedCount);
        }
        bounds.describe(chunk);
    }

    private int textBytes() {
        int bytes = 0;
        for (int i = 0; i < usedCount && texts.count() > 0; i++) {
            bytes = Math.addExact(bytes, Integer.BYTES + texts.length(used[i]));
        }
        return bytes;
    }

    private void encodeDictionary() {
        body.clearFor(textBytes());
        int width = column.physical().sizeBytes;
        for (int i = 0; i < usedCount; i++) {
            if (texts.count() > 0) {
                byte[] text = texts.get(used[i]);
                body.i32(text.length);
                body.raw(text, text.length);
            } else {
                body.i64(numbers[used[i]]);
                body.size += width - Long.BYTES;
            }
        }
    }
}
