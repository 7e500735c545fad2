package terrane.frontend.read;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.DictionaryEncoding;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.jspecify.annotations.Nullable;

import terrane.core.rows.Dictionary;
import terrane.core.scan.AggregateGroups;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.scan.GroupKey;
import terrane.core.table.ColumnType;
import terrane.frontend.read.fanout.GroupPlaces;
import terrane.query.plan.AggregateQuery;
import terrane.query.plan.AggregateQuery.Output;
import terrane.query.result.ArrowCells;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.result.ResultVectors;
import terrane.query.result.RowSink;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The rows of an [AggregateQuery], from the groups that the regions have found. They stay in
/// arrays until they are written into Arrow's vectors: results have up to a million cells.
final class AggregateRows {
    private static final long MICROS_PER_SECOND = 1_000_000;

    private final AggregateQuery query;
    private final long microsPerBucket;

    /// The tags of the groups, numbered; and as text.
    private final Dictionary keys = new Dictionary();

    private final List<List<Optional<String>>> tags = new ArrayList<>();

    /// Of each group, in no order.
    private long[] buckets = new long[0];

    private int[] keyOfGroup = new int[0];
    private final long[][] counts;
    private final long[][] values;
    private int groupCount;

    /// The groups in the order of the result.
    private final int[] order;

    /// @param regions what each has found. A region finds each group once
    AggregateRows(AggregateQuery query, List<List<AggregateGroups>> regions) {
        this.query = query;
        this.microsPerBucket =
                query.request().bucketLength()
                        / query.table().schema().timeIndex().type().unitsPerSecond()
                        * MICROS_PER_SECOND;
        int aggregates = query.request().aggregates().size();
        counts = new long[aggregates][0];
        values = new long[aggregates][0];
        reserve(regions.stream().mapToInt(AggregateRows::size).max().orElse(0));
        if (regions.size() == 1 || hasWholeGroups(query)) {
            regions.forEach(region -> region.forEach(this::append));
        } else {
            merge(regions);
        }
        if (groupCount == 0 && !query.isGrouped()) {
            reserve(1);
            groupCount = 1;
            tags.add(List.of());
        }
        order = new GroupOrder(groupCount, sortKeys()).first(query.limit());
    }

    /// Whether no group has rows in several regions, because groups have the columns that decide
    /// about the region.
    private static boolean hasWholeGroups(AggregateQuery query) {
        return query.table().partitions().regionCount() > 1
                && query.table()
                        .keepsTogether(column -> query.request().tagIds().contains(column.id()));
    }

    private static int size(List<AggregateGroups> region) {
        return region.stream().mapToInt(AggregateGroups::size).sum();
    }

    private void reserve(int more) {
        int needed = groupCount + more;
        if (needed > buckets.length) {
            int capacity = Math.max(needed, 2 * buckets.length);
            buckets = Arrays.copyOf(buckets, capacity);
            keyOfGroup = Arrays.copyOf(keyOfGroup, capacity);
            for (int i = 0; i < counts.length; i++) {
                counts[i] = Arrays.copyOf(counts[i], capacity);
                values[i] = Arrays.copyOf(values[i], capacity);
            }
        }
    }

    private int key(byte[] tagsOfGroup) {
        int key = keys.code(tagsOfGroup, 0, tagsOfGroup.length);
        if (key == tags.size()) {
            tags.add(GroupKey.read(tagsOfGroup));
        }
        return key;
    }

    private int[] keys(AggregateGroups part) {
        int[] found = new int[part.size()];
        for (int i = 0; i < found.length; i++) {
            boolean isAsBefore = i > 0 && Arrays.equals(part.tags()[i], part.tags()[i - 1]);
            found[i] = isAsBefore ? found[i - 1] : key(part.tags()[i]);
        }
        return found;
    }

    /// Adds groups that are not there yet.
    private void append(AggregateGroups part) {
        reserve(part.size());
        System.arraycopy(part.buckets(), 0, buckets, groupCount, part.size());
        System.arraycopy(keys(part), 0, keyOfGroup, groupCount, part.size());
        for (int i = 0; i < counts.length; i++) {
            System.arraycopy(part.counts()[i], 0, counts[i], groupCount, part.size());
            System.arraycopy(part.values()[i], 0, values[i], groupCount, part.size());
        }
        groupCount += part.size();
    }

    private void merge(List<List<AggregateGroups>> regions) {
        var places = new GroupPlaces();
        var keysOfParts = new ArrayDeque<int[]>();
        for (int region = 0; region < regions.size(); region++) {
            for (var part : regions.get(region)) {
                keysOfParts.add(keys(part));
                for (int key : keysOfParts.getLast()) {
                    places.note(key, region);
                }
            }
        }
        for (var region : regions) {
            region.forEach(part -> merge(part, keysOfParts.remove(), places));
        }
    }

    private void merge(AggregateGroups part, int[] ownKeys, GroupPlaces places) {
        reserve(part.size());
        for (int i = 0; i < part.size(); i++) {
            int place = places.place(ownKeys[i], part.buckets()[i]);
            groupCount = places.count();
            buckets[place] = part.buckets()[i];
            keyOfGroup[place] = ownKeys[i];
            for (int a = 0; a < counts.length; a++) {
                if (function(a) == Function.FIRST || function(a) == Function.LAST) {
                    addPoint(a, place, part, i);
                    a++;
                } else {
                    add(a, place, part.counts()[a][i], part.values()[a][i]);
                }
            }
        }
    }

    private Function function(int aggregate) {
        return query.request().aggregates().get(aggregate).function();
    }

    /// Adds a first or last value and its time, which is the next aggregate.
    private void addPoint(int aggregate, int group, AggregateGroups part, int place) {
        long count = part.counts()[aggregate][place];
        long value = part.values()[aggregate][place];
        long time = part.values()[aggregate + 1][place];
        long known = values[aggregate + 1][group];
        if (count > 0
                && (counts[aggregate][group] == 0
                        || function(aggregate)
                                .replaces(time, value, known, values[aggregate][group]))) {
            values[aggregate][group] = value;
            values[aggregate + 1][group] = time;
        }
        counts[aggregate][group] += count;
        counts[aggregate + 1][group] += count;
    }

    private void add(int aggregate, int group, long count, long value) {
        if (count > 0 && counts[aggregate][group] == 0) {
            values[aggregate][group] = value;
        } else if (count > 0) {
            values[aggregate][group] = sum(aggregate, values[aggregate][group], value);
        }
        counts[aggregate][group] += count;
    }

    private long sum(int aggregate, long left, long right) {
        var function = function(aggregate);
        int columnId = query.request().aggregates().get(aggregate).columnId();
        var column = query.table().schema().column(columnId).orElseThrow();
        if (!column.type().equals(ColumnType.FLOAT64) || function == Function.COUNT) {
            return switch (function) {
                case COUNT, SUM -> Math.addExact(left, right);
                case MIN -> Math.min(left, right);
                case MAX -> Math.max(left, right);
                case FIRST, LAST, FIRST_TIME, LAST_TIME -> throw function.unexpected();
            };
        }
        double a = Double.longBitsToDouble(left);
        double b = Double.longBitsToDouble(right);
        return Double.doubleToRawLongBits(
                switch (function) {
                    case COUNT, SUM -> a + b;
                    case MIN -> Double.compare(a, b) <= 0 ? a : b; // NaN is the greatest
                    case MAX -> Double.compare(a, b) >= 0 ? a : b;
                    case FIRST, LAST, FIRST_TIME, LAST_TIME -> throw function.unexpected();
                });
    }

    /// What the rows are sorted by: for each ORDER BY a number for each group. Nulls are greater
    /// than all values, as in DuckDB.
    private List<long[]> sortKeys() {
        var sortKeys = new ArrayList<long[]>();
        for (var each : query.orders()) {
            boolean[] isNull = new boolean[groupCount];
            long[] numbers =
                    switch (query.outputs().get(each.output())) {
                        case Output.Bucket _ -> Arrays.copyOf(buckets, groupCount);
                        case Output.Tag tag -> ranks(tag.tag(), isNull);
                        case Output.Value value -> numbers(value, isNull);
                    };
            long[] nulls = new long[groupCount];
            boolean hasNulls = false;
            for (int group = 0; group < groupCount; group++) {
                numbers[group] = each.isDescending() ? ~numbers[group] : numbers[group];
                numbers[group] = isNull[group] ? 0 : numbers[group];
                nulls[group] = isNull[group] == each.isDescending() ? 0 : 1;
                hasNulls |= isNull[group];
            }
            if (hasNulls) {
                sortKeys.add(nulls);
            }
            sortKeys.add(numbers);
        }
        return sortKeys;
    }

    /// The ranks of the groups' values of a tag, in the order of their bytes, as in DuckDB.
    private long[] ranks(int tag, boolean[] isNull) {
        byte[][] texts = new byte[tags.size()][];
        for (int key = 0; key < texts.length; key++) {
            texts[key] = tags.get(key).get(tag).orElse("").getBytes(StandardCharsets.UTF_8);
        }
        byte[][] sorted = texts.clone();
        Arrays.sort(sorted, Arrays::compareUnsigned);
        long[] rankOfKey = new long[texts.length];
        boolean[] isKeyNull = new boolean[texts.length];
        for (int key = 0; key < texts.length; key++) {
            // Equal texts have one rank, because the search takes the same steps for them.
            rankOfKey[key] = Arrays.binarySearch(sorted, texts[key], Arrays::compareUnsigned);
            isKeyNull[key] = tags.get(key).get(tag).isEmpty();
        }
        long[] ranks = new long[groupCount];
        for (int group = 0; group < groupCount; group++) {
            ranks[group] = rankOfKey[keyOfGroup[group]];
            isNull[group] = isKeyNull[keyOfGroup[group]];
        }
        return ranks;
    }

    /// Integers, or numbers in the order of the doubles.
    private long[] numbers(Output.Value output, boolean[] isNull) {
        long[] numbers = new long[groupCount];
        for (int group = 0; group < groupCount; group++) {
            switch (value(output, group)) {
                case null -> isNull[group] = true;
                case Double real -> {
                    long bits = Double.doubleToLongBits(real);
                    numbers[group] = bits ^ ((bits >> 63) & Long.MAX_VALUE);
                }
                case Object whole -> numbers[group] = (long) whole;
            }
        }
        return numbers;
    }

    /// Passes all rows on. Tags have dictionaries, so that each text is converted once.
    void pass(BufferAllocator allocator, RowSink sink) {
        var vectors = new ArrayList<FieldVector>();
        var dictionaries = new MapDictionaryProvider();
        try (dictionaries) {
            for (int i = 0; i < query.outputs().size(); i++) {
                var output = query.outputs().get(i);
                if (output instanceof Output.Tag tag) {
                    vectors.add(codes(tag, i, dictionaries, allocator));
                } else {
                    var type =
                            output instanceof Output.Bucket bucket
                                    ? bucket.form().type()
                                    : ((Output.Value) output).type();
                    var column = new ResultColumn(output.name(), type);
                    vectors.add(ResultVectors.empty(column, order.length, allocator));
                    fill(vectors.getLast(), output);
                }
                vectors.getLast().setValueCount(order.length);
            }
            var rows = new VectorSchemaRoot(vectors);
            sink.begin(ArrowCells.decoded(rows.getSchema()));
            sink.add(rows, dictionaries);
        } finally {
            vectors.forEach(FieldVector::close);
        }
        sink.flush();
    }

    private FieldVector codes(
            Output.Tag output,
            int number,
            MapDictionaryProvider dictionaries,
            BufferAllocator allocator) {
        var column = new ResultColumn(output.name(), "String");
        var texts = (VarCharVector) ResultVectors.empty(column, tags.size(), allocator);
        for (int key = 0; key < tags.size(); key++) {
            var text = tags.get(key).get(output.tag()).orElse("");
            texts.setSafe(key, text.getBytes(StandardCharsets.UTF_8));
        }
        texts.setValueCount(tags.size());
        var encoding = new DictionaryEncoding(number, false, new ArrowType.Int(32, true));
        dictionaries.put(new org.apache.arrow.vector.dictionary.Dictionary(texts, encoding));
        var type = new FieldType(true, encoding.getIndexType(), encoding);
        var codes = new IntVector(output.name(), type, allocator);
        codes.allocateNew(order.length);
        for (int row = 0; row < order.length; row++) {
            int key = keyOfGroup[order[row]];
            if (tags.get(key).get(output.tag()).isPresent()) {
                codes.set(row, key);
            }
        }
        return codes;
    }

    private void fill(FieldVector vector, Output output) {
        for (int row = 0; row < order.length; row++) {
            int group = order[row];
            if (output instanceof Output.Value value) {
                fill(vector, row, value, group);
            } else {
                fill(vector, row, buckets[group] * microsPerBucket);
            }
        }
    }

    private static void fill(FieldVector vector, int row, long micros) {
        long seconds = micros / MICROS_PER_SECOND;
        switch (vector) {
            case BigIntVector whole -> whole.set(row, seconds);
            case Float8Vector real -> real.set(row, (double) seconds);
            default -> ((TimeStampVector) vector).set(row, micros);
        }
    }

    private void fill(FieldVector vector, int row, Output.Value output, int group) {
        long count = counts[output.aggregate()][group];
        if (count > 0 && output.isAverage() && vector instanceof Float8Vector doubles) {
            long sum = values[output.aggregate()][group];
            doubles.set(row, (output.isDouble() ? Double.longBitsToDouble(sum) : sum) / count);
            return;
        }
        var value = value(output, group);
        if (value != null) {
            ResultVectors.set(vector, row, value);
        }
    }

    private @Nullable Object value(Output.Value output, int group) {
        long count = counts[output.aggregate()][group];
        long value = values[output.aggregate()][group];
        if (function(output.aggregate()) == Function.COUNT) {
            return count;
        }
        if (count == 0) {
            return null;
        }
        if (output.isAverage()) {
            return (output.isDouble() ? Double.longBitsToDouble(value) : (double) value) / count;
        }
        return output.isDouble() ? (Object) Double.longBitsToDouble(value) : (Object) value;
    }
}
