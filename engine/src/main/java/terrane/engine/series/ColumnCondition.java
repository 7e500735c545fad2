package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.engine.mask.Masks;
import terrane.engine.page.PlainTexts;
import terrane.engine.page.TextMemo;
import terrane.engine.page.ValuePage;
import terrane.engine.statistics.RowGroup;
import terrane.engine.text.FileTexts;
import terrane.engine.text.TextFunction;
import terrane.engine.text.TextMatcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Finds the rows whose value of one column meets a condition, as DuckDB would: NaN is the greatest
/// number and equals itself, both zeros are equal, and unsigned numbers are never negative.
///
/// Numbers are turned into keys, integers in the same order. Then every comparison is whether a key
/// lies in a range. Not thread-safe.
final class ColumnCondition {
    private static final long[] EVERYTHING = {Long.MIN_VALUE, Long.MAX_VALUE};
    private static final long[] NOTHING = {Long.MAX_VALUE, Long.MIN_VALUE};

    /// So many keys are compared one by one faster than they are searched.
    private static final int COMPARED_MAX = 16;

    /// Each range of keys takes a pass over a page.
    private static final int PASSES_MAX = 16;

    private final ColumnType type;
    private final boolean wantsNull;

    /// Whether the rows outside the ranges or texts are wanted.
    private final boolean isNegated;

    /// Whether integers are compared with floating-point numbers.
    private final boolean isReal;

    /// Each the first and the last key.
    private final long[][] ranges;

    /// If there are several ranges, each has one key or none. These keys, ascending.
    private final long[] listed;

    /// As [#ranges], with neighbouring keys in one.
    private final long[][] joined;

    private final Operator textOperator;

    private final byte[][] texts;

    private final boolean areTerms;

    /// Gives 1 for a text that meets the condition.
    private final TextFunction ofText;

    private final TextMemo ofTexts;
    private long[] results = new long[0];

    private ColumnCondition(Predicate predicate, ColumnType type) {
        this.type = type;
        this.wantsNull = predicate instanceof Predicate.IsNull(int _, boolean negated) && !negated;
        var values = values(predicate);
        var operator = predicate instanceof Predicate.Compare c ? c.operator() : Operator.EQ;
        this.isNegated = operator == Operator.NOT_EQ;
        this.textOperator = operator;
        this.areTerms = predicate instanceof Predicate.HasTerm;
        this.isReal =
                type.physical() == ColumnType.Physical.DOUBLE
                        || values.stream().anyMatch(Literal.Real.class::isInstance);
        if (predicate instanceof Predicate.IsNull) {
            ranges = new long[][] {wantsNull ? NOTHING : EVERYTHING};
            texts = new byte[0][];
        } else if (type.physical() == ColumnType.Physical.BYTES) {
            ranges = new long[0][];
            texts =
                    values.stream()
                            .map(value -> ((Literal.Text) value).value())
                            .map(text -> text.getBytes(StandardCharsets.UTF_8))
                            .toArray(byte[][]::new);
        } else {
            ranges = values.stream().map(value -> range(operator, value)).toArray(long[][]::new);
            texts = new byte[0][];
        }
        listed =
                Arrays.stream(ranges)
                        .filter(range -> range[0] == range[1])
                        .mapToLong(range -> range[0])
                        .sorted()
                        .toArray();
        joined = ranges.length > 1 ? join(listed) : ranges;
        ofText =
                type.physical() == ColumnType.Physical.BYTES && ranges.length == 0
                        ? textTest(predicate, operator)
                        : (_, _, _) -> wantsNull ? 0 : 1;
        ofTexts = new TextMemo(ofText);
    }

    private static TextFunction textTest(Predicate predicate, Operator operator) {
        var relation =
                switch (operator) {
                    case EQ, NOT_EQ ->
                            predicate instanceof Predicate.HasTerm
                                    ? RowExpr.TextRelation.HAS_TERM
                                    : RowExpr.TextRelation.EQUAL;
                    case LT, GT_EQ -> RowExpr.TextRelation.LESS;
                    case GT, LT_EQ -> RowExpr.TextRelation.GREATER;
                };
        var texts =
                values(predicate).stream().map(value -> ((Literal.Text) value).value()).toList();
        var test = TextMatcher.of(new RowExpr.TextTest(predicate.columnId(), relation, texts));
        return switch (operator) {
            case EQ, LT, GT -> test;
            case NOT_EQ, GT_EQ, LT_EQ -> (bytes, from, to) -> 1 - test.apply(bytes, from, to);
        };
    }

    private static long[][] join(long[] keys) {
        var all = new ArrayList<long[]>();
        for (long key : keys) {
            if (!all.isEmpty() && (key == all.getLast()[1] || key - 1 == all.getLast()[1])) {
                all.getLast()[1] = key;
            } else {
                all.add(new long[] {key, key});
            }
        }
        return all.toArray(long[][]::new);
    }

    /// @param predicate whose constants are of the column's kind
    static ColumnCondition of(Predicate predicate, ColumnType type) {
        return new ColumnCondition(predicate, type);
    }

    private static List<Literal> values(Predicate predicate) {
        return switch (predicate) {
            case Predicate.Compare compare -> List.of(compare.value());
            case Predicate.In in -> in.values();
            case Predicate.HasTerm terms ->
                    terms.terms().stream().<Literal>map(Literal.Text::new).toList();
            case Predicate.IsNull _ -> List.of();
            case Predicate.InShare _ ->
                    throw new IllegalArgumentException("a share is no condition on one column");
        };
    }

    private long[] range(Operator operator, Literal constant) {
        long key;
        if (isReal) {
            double real =
                    switch (constant) {
                        case Literal.Real(double value) -> value;
                        case Literal.Whole(long value) -> (double) value;
                        case Literal.Text text -> throw new IllegalArgumentException(text.value());
                    };
            key = ValuePage.sortKey(type == ColumnType.FLOAT32 ? (float) real : real);
        } else {
            long whole = ((Literal.Whole) constant).value();
            if (type == ColumnType.UINT64 && whole < 0) {
                return operator == Operator.GT || operator == Operator.GT_EQ ? EVERYTHING : NOTHING;
            }
            key = wholeKey(whole);
        }
        return switch (operator) {
            case EQ, NOT_EQ -> new long[] {key, key};
            case LT -> key == Long.MIN_VALUE ? NOTHING : new long[] {Long.MIN_VALUE, key - 1};
            case LT_EQ -> new long[] {Long.MIN_VALUE, key};
            case GT -> key == Long.MAX_VALUE ? NOTHING : new long[] {key + 1, Long.MAX_VALUE};
            case GT_EQ -> new long[] {key, Long.MAX_VALUE};
        };
    }

    private long wholeKey(long value) {
        return type == ColumnType.UINT64 ? value ^ Long.MIN_VALUE : value;
    }

    /// Whether a row of a row group may meet the condition.
    boolean mayHold(RowGroup group, Column column) {
        var range = group.range(column);
        if (wantsNull || !range.hasValues()) {
            return wantsNull && range.mayBeNull();
        }
        if (type.physical() == ColumnType.Physical.BYTES) {
            return ranges.length > 0
                    || areTerms
                    || textOperator != Operator.EQ
                    || Arrays.stream(texts).anyMatch(text -> group.mayHave(column, text));
        }
        if (isReal && type.physical() == ColumnType.Physical.LONG) {
            return true;
        }
        return isNegated
                ? range.least() < range.most() || holds(range.least())
                : Arrays.stream(joined).anyMatch(keys -> range.overlaps(keys[0], keys[1]));
    }

    /// Whether the filter of their page shows that none of some rows meets the condition.
    boolean isRuledOut(SeriesRun run, int place, int from, int to) throws IOException {
        return SourcePages.ruleOut(run, place, ofText, from, to) != null;
    }

    /// Whether [#find] is possible: the keys are those of a page.
    boolean canTestPages() {
        return switch (type.physical()) {
                    case LONG -> !isReal && type != ColumnType.UINT64;
                    case DOUBLE -> true;
                    case BYTES -> false;
                }
                && joined.length <= PASSES_MAX;
    }

    /// Sets a bit for each of some rows that meets the condition.
    ///
    /// @param page null if all rows are null
    /// @param into see [ValuePage#maskWords], as for `spare`
    void find(@Nullable ValuePage page, int from, int to, long[] into, long[] spare) {
        int rows = to - from;
        Arrays.fill(into, 0, Masks.words(rows), page == null && wantsNull ? -1 : 0);
        if (page == null) {
            return;
        }
        if (wantsNull) {
            page.findValues(from, to, spare);
            Masks.not(spare, into, rows);
            return;
        }
        for (long[] range : joined) {
            page.findBetween(from, to, range[0], range[1], spare);
            Masks.or(into, spare, into, rows);
        }
        if (isNegated) {
            Masks.not(into, into, rows);
        }
        if (page.hasNulls()) {
            page.findValues(from, to, spare);
            Masks.and(into, spare, into, rows);
        }
    }

    /// Keeps the places of those rows that meet the condition.
    ///
    /// @param rows places of rows in `values`, ascending; the first `count` are in use
    /// @return how many are left
    int narrow(ColumnValues values, int[] rows, int count) {
        int kept = 0;
        boolean hasNulls = values.validity().isPresent();
        if (!hasNulls && !isReal && values instanceof ColumnValues.Longs all) {
            return ranges.length == 1
                    ? narrow(all.values(), rows, count)
                    : narrowToListed(all.values(), rows, count);
        }
        if (!hasNulls && values instanceof ColumnValues.Bytes all) {
            return narrow(all, rows, count);
        }
        if (!hasNulls && values instanceof ColumnValues.Doubles all) {
            return narrow(all.values(), rows, count);
        }
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            boolean isNull = hasNulls && values.isNull(row);
            if (isNull ? wantsNull : holds(values, row)) {
                rows[kept++] = row;
            }
        }
        return kept;
    }

    /// The same for texts that are tested where they lie.
    ///
    /// @param rows counted from `firstRow`
    int narrow(PlainTexts page, int firstRow, int[] rows, int count) {
        int first = rows[0];
        int length = rows[count - 1] + 1 - first;
        results = length <= results.length ? results : new long[2 * length];
        Arrays.fill(results, 0, length, 0);
        for (int i = 0; i < count; i++) {
            results[rows[i] - first] = page.start(firstRow + rows[i]) < 0 ? 0 : 1;
        }
        ofText.applyAll(page, firstRow + first, results, length);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (wantsNull ? page.start(firstRow + rows[i]) < 0 : results[rows[i] - first] == 1) {
                rows[kept++] = rows[i];
            }
        }
        return kept;
    }

    /// The same for a few texts, whose page need not be unpacked.
    int narrow(FileTexts field, int firstRow, int[] rows, int count) throws IOException {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            byte[] text = field.text(firstRow + rows[i]);
            if (text == null ? wantsNull : ofText.applyAsLong(text) == 1) {
                rows[kept++] = rows[i];
            }
        }
        return kept;
    }

    /// The common case.
    private int narrow(long[] values, int[] rows, int count) {
        long first = ranges[0][0];
        long last = ranges[0][1];
        if (first > last) {
            return isNegated ? count : 0;
        }
        long flip = wholeKey(0);
        int negation = isNegated ? 1 : 0;
        // One comparison without a sign needs no branch.
        long bound = (last - first) ^ Long.MIN_VALUE;
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            long distance = ((values[row] ^ flip) - first) ^ Long.MIN_VALUE;
            rows[kept] = row;
            kept += (distance <= bound ? 1 : 0) ^ negation;
        }
        return kept;
    }

    private int narrowToListed(long[] values, int[] rows, int count) {
        long flip = wholeKey(0);
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            rows[kept] = row;
            kept += isListed(values[row] ^ flip) != isNegated ? 1 : 0;
        }
        return kept;
    }

    private int narrow(ColumnValues.Bytes values, int[] rows, int count) {
        long[] byCode = ofTexts.byCode(values.dictionary(), count);
        int[] codes = values.codes();
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            rows[kept] = row;
            kept += (int) (byCode == null ? ofTexts.of(values, row) : byCode[codes[row]]);
        }
        return kept;
    }

    private int narrow(double[] values, int[] rows, int count) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            rows[kept] = row;
            kept += holds(ValuePage.sortKey(values[row])) ? 1 : 0;
        }
        return kept;
    }

    private boolean holds(ColumnValues values, int row) {
        return switch (values) {
            case ColumnValues.Longs longs -> {
                long value = longs.values()[row];
                yield holds(isReal ? ValuePage.sortKey(toDouble(value)) : wholeKey(value));
            }
            case ColumnValues.Doubles doubles -> holds(ValuePage.sortKey(doubles.values()[row]));
            case ColumnValues.Bytes bytes -> ofTexts.of(bytes, row) == 1;
        };
    }

    private double toDouble(long value) {
        boolean isLarge = type == ColumnType.UINT64 && value < 0;
        return isLarge ? ((value >>> 1) | (value & 1)) * 2.0 : value;
    }

    private boolean holds(long key) {
        boolean isIn =
                ranges.length == 1 ? key >= ranges[0][0] && key <= ranges[0][1] : isListed(key);
        return isIn != isNegated;
    }

    private boolean isListed(long key) {
        if (listed.length > COMPARED_MAX) {
            return Arrays.binarySearch(listed, key) >= 0;
        }
        long differs = -1;
        for (long each : listed) {
            long difference = each ^ key;
            differs &= difference | -difference;
        }
        return differs >= 0;
    }
}
