package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.engine.group.Runs;
import terrane.engine.group.SeriesStretches;
import terrane.engine.group.Sums;
import terrane.engine.mask.Masks;
import terrane.engine.page.TimePage;
import terrane.engine.page.ValuePage;

import java.util.Arrays;
import java.util.Objects;

/// The values of an expression in a [RowBlock]. It knows bounds of them, and fills its array only
/// when that is asked for: bounds often decide a comparison, and prove that a sum fits.
///
/// The place of a null has some value within the bounds; in a condition it has 0.
final class RowVector {
    private final boolean isReal;
    private final long[] longs;
    private final double[] doubles;
    private long[] ownValidity = new long[0];
    private long @Nullable [] validity;

    /// The same as bits, if the values are those of a page. They are spread into the array when
    /// that is first read.
    private final long[] validBits = new long[Masks.words(RowBlock.ROWS_MAX)];

    private boolean hasValidBits;
    private boolean isValidityPending;
    private int count;
    private long least;
    private long most;
    private Pending pending = Pending.NOTHING;
    private @Nullable ValuePage page;
    private @Nullable TimePage times;
    private int firstRow;
    private final long[] ownTruths = new long[ValuePage.maskWords(RowBlock.ROWS_MAX)];
    private boolean hasTruths;
    private final Runs ownRuns = new Runs();
    private boolean hasRuns;

    /// In how many rows a condition is true; negative if nobody has counted.
    private int trueCount = -1;

    /// An integer or the bits of a double, and at how many places the array has it.
    private long constant;

    private int constantCount;

    /// What has yet to be copied into the array.
    private enum Pending {
        NOTHING,
        CONSTANT,
        VALUES,
        TIMES,
        RUNS,
        TRUTHS
    }

    RowVector(boolean isReal) {
        this.isReal = isReal;
        this.longs = new long[isReal ? 0 : RowBlock.ROWS_MAX];
        this.doubles = new double[isReal ? RowBlock.ROWS_MAX : 0];
    }

    boolean isReal() {
        return isReal;
    }

    /// Of doubles it is a [ValuePage#sortKey].
    long least() {
        return least;
    }

    long most() {
        return most;
    }

    /// 1 for each row with a value and 0 for the others; null if all have one.
    long @Nullable [] validity() {
        if (isValidityPending) {
            Masks.spread(validBits, ownValidity, count);
            isValidityPending = false;
        }
        return validity;
    }

    /// A bit for each row with a value; null unless it has nulls, and knows them in this form.
    long @Nullable [] validBits() {
        return hasValidBits ? validBits : null;
    }

    boolean isNull(int row) {
        return validity != null
                && (hasValidBits ? validBits[row >> 6] & (1L << row) : validity[row]) == 0;
    }

    /// Whether all rows have one value, which is not null.
    boolean isConstant() {
        return least == most && validity == null;
    }

    /// Whether these are the times of the rows, which ascend within each series.
    boolean isAscending() {
        return times != null;
    }

    /// The page that has the values, if they are those of a column.
    @Nullable ValuePage page() {
        return page;
    }

    /// In [#page].
    int firstRow() {
        return firstRow;
    }

    /// A bit for each row in which this condition is true; null unless it was computed so. Such a
    /// condition has no nulls.
    long @Nullable [] truths() {
        return hasTruths ? ownTruths : null;
    }

    /// Null unless its integers were computed as runs. Then it has no nulls.
    @Nullable Runs runs() {
        return hasRuns ? ownRuns : null;
    }

    /// In how many of some rows this condition is true.
    int countTrue(int from, int to) {
        if (trueCount >= 0 && to - from == count) {
            return trueCount;
        }
        return hasTruths ? Masks.count(ownTruths, from, to) : (int) Sums.of(longs(), from, to);
    }

    /// The first of some rows in which this condition is true, or else `to`.
    int firstTrue(int from, int to) {
        if (hasTruths) {
            return Masks.firstSet(ownTruths, from, to);
        }
        long[] values = longs();
        int row = from;
        while (row < to && values[row] == 0) {
            row++;
        }
        return row;
    }

    long[] longs() {
        if (pending != Pending.NOTHING) {
            fill();
        }
        return longs;
    }

    double[] doubles() {
        if (pending != Pending.NOTHING) {
            fill();
        }
        return doubles;
    }

    /// An integer, or the bits of a double.
    long bits(int row) {
        if (pending == Pending.CONSTANT) {
            return constant;
        }
        if (pending == Pending.RUNS) {
            return ownRuns.value(ownRuns.at(row));
        }
        if (pending == Pending.TIMES) {
            return Objects.requireNonNull(times).time(firstRow + row);
        }
        return isReal ? Double.doubleToRawLongBits(doubles()[row]) : longs()[row];
    }

    /// An integer in the order of the values.
    long sortKey(int row) {
        return isReal ? ValuePage.sortKey(doubles()[row]) : bits(row);
    }

    private void fill() {
        if (pending == Pending.CONSTANT) {
            fillConstant();
        } else if (pending == Pending.TIMES) {
            Objects.requireNonNull(times).read(firstRow, firstRow + count, longs);
        } else if (pending == Pending.RUNS) {
            ownRuns.spread(longs);
        } else if (pending == Pending.TRUTHS) {
            Masks.spread(ownTruths, longs, count);
        } else if (isReal) {
            Objects.requireNonNull(page).read(firstRow, firstRow + count, doubles);
        } else {
            Objects.requireNonNull(page).read(firstRow, firstRow + count, longs);
        }
        pending = Pending.NOTHING;
    }

    private void fillConstant() {
        if (constantCount < count && isReal) {
            Arrays.fill(doubles, constantCount, count, Double.longBitsToDouble(constant));
        } else if (constantCount < count) {
            Arrays.fill(longs, constantCount, count, constant);
        }
        constantCount = Math.max(constantCount, count);
    }

    /// Begins new values without nulls, which the caller writes into the array.
    RowVector begin(int rows, long lower, long upper) {
        count = rows;
        least = lower;
        most = upper;
        validity = null;
        hasValidBits = false;
        isValidityPending = false;
        page = null;
        times = null;
        hasTruths = false;
        hasRuns = false;
        trueCount = -1;
        pending = Pending.NOTHING;
        constantCount = 0;
        return this;
    }

    /// As [#begin(int, long, long)], for values that may be anything.
    RowVector begin(int rows) {
        return begin(rows, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /// Finds the bounds of the integers in the array.
    RowVector measure() {
        long lower = Long.MAX_VALUE;
        long upper = Long.MIN_VALUE;
        for (int i = 0; i < count; i++) {
            lower = Math.min(lower, longs[i]);
            upper = Math.max(upper, longs[i]);
        }
        least = lower;
        most = upper;
        return this;
    }

    /// @param bits an integer, or the bits of a double
    RowVector constant(int rows, long bits) {
        int filled = bits == constant ? constantCount : 0;
        long key = isReal ? ValuePage.sortKey(Double.longBitsToDouble(bits)) : bits;
        begin(rows, key, key).pending = Pending.CONSTANT;
        constant = bits;
        constantCount = filled;
        return this;
    }

    RowVector nulls(int rows) {
        Arrays.fill(validBits, 0);
        return constant(rows, 0).withValidBits();
    }

    private RowVector withValidBits() {
        var _ = ownValidity();
        hasValidBits = true;
        isValidityPending = true;
        return this;
    }

    RowVector of(ValuePage values, int row, int rows) {
        begin(rows, values.lowerBound(row, row + rows), values.upperBound(row, row + rows))
                        .pending =
                Pending.VALUES;
        page = values;
        firstRow = row;
        if (values.firstNull(row, row + rows) == row + rows) {
            return this;
        }
        values.findValues(row, row + rows, validBits);
        return withValidBits();
    }

    /// The times of several series.
    RowVector of(TimePage all, SeriesStretches stretches) {
        var _ = of(all, stretches.firstRow(), stretches.endRow() - stretches.firstRow());
        if (stretches.hasGaps()) {
            fill();
            return measure();
        }
        for (int i = 0; i < stretches.count(); i++) {
            least = Math.min(least, all.time(firstRow + stretches.from(i)));
            most = Math.max(most, all.time(firstRow + stretches.to(i) - 1));
        }
        return this;
    }

    /// @param row the first of some rows of one series
    RowVector of(TimePage values, int row, int rows) {
        begin(rows, values.time(row), values.time(row + rows - 1)).pending = Pending.TIMES;
        times = values;
        firstRow = row;
        return this;
    }

    /// Those for [#ofRuns], empty.
    Runs ownRuns() {
        ownRuns.clear();
        return ownRuns;
    }

    /// Becomes the runs that the caller has added.
    RowVector ofRuns(int rows) {
        if (ownRuns.count() == 1) {
            return constant(rows, ownRuns.value(0));
        }
        begin(rows, Long.MAX_VALUE, Long.MIN_VALUE).pending = Pending.RUNS;
        hasRuns = true;
        for (int run = 0; run < ownRuns.count(); run++) {
            least = Math.min(least, ownRuns.value(run));
            most = Math.max(most, ownRuns.value(run));
        }
        return this;
    }

    /// The array for [#ofTruths].
    long[] ownTruths() {
        return ownTruths;
    }

    /// Becomes the condition whose bits the caller has written. Those behind the rows are ignored.
    RowVector ofTruths(int rows) {
        int found = Masks.count(ownTruths, 0, rows);
        if (found == 0 || found == rows) {
            return constant(rows, found == 0 ? 0 : 1);
        }
        begin(rows, 0, 1).pending = Pending.TRUTHS;
        hasTruths = true;
        trueCount = found;
        return this;
    }

    /// Ends the condition without nulls that the caller has written into the array.
    ///
    /// @param found in how many rows it is true
    RowVector counted(int found) {
        if (found == 0 || found == count) {
            return constant(count, found == 0 ? 0 : 1);
        }
        trueCount = found;
        return this;
    }

    /// Gives it a [#validity], which the caller writes.
    long[] ownValidity() {
        if (ownValidity.length == 0) {
            ownValidity = new long[RowBlock.ROWS_MAX];
        }
        validity = ownValidity;
        hasValidBits = false;
        isValidityPending = false;
        return ownValidity;
    }

    /// Makes the rows null that are null in one of two others.
    RowVector nullWhere(RowVector one, RowVector other) {
        long[] first = one.validity();
        long[] second = other.validity();
        if (first == null && second == null) {
            return this;
        }
        long[] left = Objects.requireNonNullElse(first, second);
        long[] right = Objects.requireNonNullElse(second, first);
        long[] valid = ownValidity();
        for (int i = 0; i < count; i++) {
            valid[i] = left[i] & right[i];
        }
        return this;
    }
}
