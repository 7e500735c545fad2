package terrane.core.rows;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.tags.LabelCompression;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// A batch that has a number for each series, and tags only for those that it defines:
/// `docs/formats/rows.md`. A region's leader makes it of a [PackedBatch], for the log.
///
/// @param dictionary names the set of definitions to which the numbers belong, within one region
///   and epoch
/// @param firstNumber of the series that this batch defines; they have it and the following ones.
///   Earlier records have defined all lower numbers that it uses
/// @param numbers for each series of `rows`
/// @param definitions has the tags of the series that this batch defines, and nothing else of use
/// @param rows see [PackedBatch#withoutTags]
public record NumberedBatch(
        long dictionary,
        int firstNumber,
        int[] numbers,
        Optional<PackedBatch> definitions,
        PackedBatch rows) {
    /// Of one dictionary. A replica has an array as long as the highest number.
    public static final int NUMBERS_MAX = 1 << 26;

    /// Stands for the number of a series that has none yet.
    public static final int UNDEFINED = -1;

    private static final int FORM = 3;
    private static final int COMPRESSED_FORM = 4;

    /// Of definitions that are compressed.
    private static final int DEFINITION_BYTES_MAX = 4 << 20;

    /// Whether the batch of a log record has this form.
    public static boolean isNumbered(byte[] batch) {
        return batch.length > 0 && (batch[0] == FORM || batch[0] == COMPRESSED_FORM);
    }

    /// @param firstNumber the first that the dictionary has never given
    /// @param known for each series of the batch its number, or [#UNDEFINED]
    public static NumberedBatch of(
            PackedBatch batch, long dictionary, int firstNumber, int[] known) {
        int[] numbers = known.clone();
        int[] defined = new int[numbers.length];
        int count = 0;
        for (int series = 0; series < numbers.length; series++) {
            if (numbers[series] == UNDEFINED) {
                numbers[series] = firstNumber + count;
                defined[count++] = series;
            }
        }
        var definitions =
                count == 0
                        ? Optional.<PackedBatch>empty()
                        : Optional.of(definitions(batch, Arrays.copyOf(defined, count)));
        return new NumberedBatch(
                dictionary, firstNumber, numbers, definitions, batch.withoutTags());
    }

    /// A frontend's batch, of series whose numbers the leader has told it.
    ///
    /// @param rows their time, and then their fields in the order of their ids
    public static NumberedBatch ofKnown(long dictionary, int[] numberOfRow, RowBatch rows) {
        var series = Series.of(numberOfRow);
        var times = (ColumnValues.Longs) rows.columns().getFirst();
        var out = new PackedBatchWriter(20 * rows.rowCount());
        out.begin(rows.schemaVersion(), false, rows.rowCount(), series.ofRow(), series.count());
        out.tags(0);
        int tagsTo = out.position();
        out.time(times.columnId(), times.type(), times.values());
        out.fields(rows.columns().size() - 1);
        for (int i = 1; i < rows.columns().size(); i++) {
            RowBatchCodec.field(out, rows.columns().get(i));
        }
        return new NumberedBatch(
                dictionary,
                NUMBERS_MAX,
                series.select(numberOfRow),
                Optional.empty(),
                PackedBatch.readAgain(out.finish(), tagsTo).withoutTags());
    }

    private static PackedBatch definitions(PackedBatch batch, int[] series) {
        int count = series.length;
        var out = new PackedBatchWriter();
        out.begin(batch.schemaVersion(), false, count, IntStream.range(0, count).toArray(), count);
        var tags = batch.tags();
        out.tags(tags.size());
        for (var tag : tags) {
            int[] codes = new int[count];
            Arrays.setAll(codes, i -> tag.codes()[series[i]]);
            out.tag(tag.columnId(), tag.type(), tag.values(), tag.values().length, codes);
        }
        int tagsTo = out.position();
        out.time(batch.timeId(), batch.timeType(), new long[count]);
        out.fields(0);
        return PackedBatch.readAgain(out.finish(), tagsTo);
    }

    /// How many series this batch defines.
    public int definedCount() {
        return definitions.map(PackedBatch::seriesCount).orElse(0);
    }

    /// This batch without the rows of some series that earlier records were to define.
    ///
    /// @param isLost is asked for numbers below [#firstNumber]
    public NumberedBatch without(IntPredicate isLost) {
        int[] places = new int[numbers.length];
        int[] kept = new int[numbers.length];
        int count = 0;
        for (int series = 0; series < numbers.length; series++) {
            boolean isKept = numbers[series] >= firstNumber || !isLost.test(numbers[series]);
            kept[count] = numbers[series];
            places[series] = isKept ? count++ : -1;
        }
        return new NumberedBatch(
                dictionary,
                firstNumber,
                Arrays.copyOf(kept, count),
                definitions,
                select(places, count));
    }

    /// @param places for each series its place among the `seriesCount` that stay, or -1
    private PackedBatch select(int[] places, int seriesCount) {
        long[] series = new long[rows.rowCount()];
        rows.readSeries(series, 0);
        int[] kept =
                IntStream.range(0, series.length)
                        .filter(row -> places[(int) series[row]] >= 0)
                        .toArray();
        int[] seriesOfRow = Arrays.stream(kept).map(row -> places[(int) series[row]]).toArray();
        var out = new PackedBatchWriter();
        out.begin(rows.schemaVersion(), rows.isDelete(), kept.length, seriesOfRow, seriesCount);
        out.tags(0);
        out.time(rows.timeId(), rows.timeType(), rows.times(kept));
        out.fields(rows.fields().size());
        for (var field : rows.fields()) {
            RowBatchCodec.field(
                    out, RowBatchSplitter.select(RowBatchCodec.field(rows, field), kept));
        }
        return PackedBatch.read(out.finish());
    }

    public byte[] encode() {
        return write(FORM, definitionBytes());
    }

    /// Compresses the definitions if that spares a quarter of them. From format level 16 on.
    public byte[] encodeCompressed() {
        byte[] plain = definitionBytes();
        if (plain.length == 0 || plain.length > DEFINITION_BYTES_MAX) {
            return write(FORM, plain);
        }
        byte[] pieces = LabelCompression.encode(plain);
        return pieces.length <= plain.length / 4 * 3
                ? write(COMPRESSED_FORM, pieces)
                : write(FORM, plain);
    }

    private byte[] definitionBytes() {
        return definitions.map(PackedBatch::bytes).orElse(new byte[0]);
    }

    private byte[] write(int form, byte[] defining) {
        var out = new ByteWriter(defining.length + rows.bytes().length + 256);
        out.u8(form).varint(dictionary).varint(firstNumber).bytes(defining).bytes(rows.bytes());
        long expected = 0;
        for (int from = 0, to = 0; from < numbers.length; from = to) {
            do {
                to++;
            } while (to < numbers.length && numbers[to] == numbers[to - 1] + 1);
            out.signed(2 * (numbers[from] - expected) + (to - from > 1 ? 1 : 0));
            if (to - from > 1) {
                out.varint(to - from);
            }
            expected = numbers[to - 1] + 1L;
        }
        return out.toBytes();
    }

    /// @throws TerraneException.Corrupt if the bytes are no such batch
    public static NumberedBatch decode(byte[] bytes) {
        var in = new ByteReader(bytes);
        boolean isCompressed = in.u8() == COMPRESSED_FORM;
        if (!isNumbered(bytes)) {
            throw in.corrupt("not a numbered batch");
        }
        long dictionary = in.varint();
        int firstNumber = in.varint32();
        byte[] defining =
                isCompressed
                        ? LabelCompression.decode(in.bytes(), DEFINITION_BYTES_MAX)
                        : in.bytes();
        var definitions =
                Optional.of(defining).filter(some -> some.length > 0).map(PackedBatch::read);
        var rows = PackedBatch.readWithoutTags(in.bytes());
        int[] numbers = readNumbers(in, rows.seriesCount());
        in.end("numbered batch");
        int next = firstNumber;
        for (int number : numbers) {
            if (number >= firstNumber && number != next++) {
                throw in.corrupt("series %d is not defined in its turn".formatted(number));
            }
        }
        var batch = new NumberedBatch(dictionary, firstNumber, numbers, definitions, rows);
        if (next - firstNumber != batch.definedCount()
                || next > NUMBERS_MAX
                || numbers.length == 0) {
            throw in.corrupt(
                    "series=%d new=%d defined=%d"
                            .formatted(numbers.length, next - firstNumber, batch.definedCount()));
        }
        return batch;
    }

    private static int[] readNumbers(ByteReader in, int count) {
        int[] numbers = new int[count];
        long expected = 0;
        for (int at = 0; at < count; ) {
            long head = in.signed();
            long first = expected + (head >> 1);
            int length = (head & 1) == 0 ? 1 : in.varint32();
            if (length == 0 || length > count - at || first < 0 || first > NUMBERS_MAX - length) {
                throw in.corrupt("run of series: first=%d length=%d".formatted(first, length));
            }
            for (int i = 0; i < length; i++) {
                numbers[at++] = (int) first + i;
            }
            expected = first + length;
        }
        return numbers;
    }
}
