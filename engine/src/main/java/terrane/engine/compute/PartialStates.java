package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Reduction;
import terrane.core.table.ColumnType;
import terrane.engine.group.Sums;
import terrane.engine.mask.Masks;
import terrane.engine.page.IntegerPage;
import terrane.engine.page.SparsePage;
import terrane.engine.page.ValuePage;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A partial aggregate with a few numbers for each group.
final class PartialStates implements GroupPartial {
    /// A block of smaller integers has a sum that fits.
    private static final long SUMMAND_BOUND = Long.MAX_VALUE / RowBlock.ROWS_MAX;

    private final Reduction reduction;
    private final CompiledExpr first;
    private final CompiledExpr last;

    /// Of the block: both operands, and which rows count, or null if all do.
    private RowVector values = new RowVector(false);

    private RowVector companions = values;
    private @Nullable RowVector counted;
    private final RowVector mask = new RowVector(false);
    private final double[] gathered;
    private final double[] gatheredCompanions;

    /// Whether both operands are the same.
    private final boolean isSingle;

    /// By group: 0 if it has no value. Otherwise their number for COUNT and SPREAD; for an extreme,
    /// 1 if what goes with it is null, and else 2.
    private long[] counts = new long[0];

    /// By group: an integer, or the bits of a double. The mean for SPREAD.
    private long[] results = new long[0];

    /// By group: the sort key of an extreme, or the bits of the products of deviations.
    private long[] seconds = new long[0];

    /// By group: the bits of the second mean of a SPREAD.
    private long[] thirds = new long[0];

    private PartialStates(Reduction reduction, CompiledExpr first, CompiledExpr last) {
        this.isSingle = first.equals(last);
        this.reduction = reduction;
        this.first = first;
        this.last = last;
        this.gathered = new double[first.isReal() ? RowBlock.ROWS_MAX : 0];
        this.gatheredCompanions = new double[reduction == Reduction.SPREAD ? RowBlock.ROWS_MAX : 0];
    }

    static PartialStates of(PieceRequest.Partial partial, ExprCompiler compiler) {
        var reduction = partial.reduction();
        boolean isSpread = reduction == Reduction.SPREAD;
        ExprCompiler.check(
                partial.operands().size() == (isAt(reduction) || isSpread ? 2 : 1), partial);
        var operands = partial.operands().stream().distinct().map(compiler::compile).toList();
        ExprCompiler.check(!isSpread || operands.stream().allMatch(CompiledExpr::isReal), partial);
        return new PartialStates(reduction, operands.getFirst(), operands.getLast());
    }

    private static boolean isAt(Reduction reduction) {
        return reduction == Reduction.AT_MIN || reduction == Reduction.AT_MAX;
    }

    @Override
    public void resize(int groups) {
        thirds = reduction == Reduction.SPREAD ? Arrays.copyOf(thirds, groups) : thirds;
        counts = Arrays.copyOf(counts, groups);
        results = reduction == Reduction.COUNT ? counts : Arrays.copyOf(results, groups);
        seconds =
                reduction == Reduction.COUNT || reduction == Reduction.SUM
                        ? seconds
                        : Arrays.copyOf(seconds, groups);
    }

    @Override
    public void load(RowBlock block, @Nullable RowVector passed) throws IOException {
        values = first.of(block);
        companions = isSingle ? values : last.of(block);
        long[] bits = values.validBits();
        long[] truths = passed == null ? bits : passed.truths();
        if (bits != null && truths != null) {
            Masks.and(bits, truths, mask.ownTruths(), block.count());
            counted = mask.ofTruths(block.count());
            return;
        }
        long[] valid = values.validity();
        if (valid == null) {
            counted = passed;
            return;
        }
        long[] other = passed == null ? valid : passed.longs();
        long[] both = mask.begin(block.count(), 0, 1).longs();
        for (int i = 0; i < block.count(); i++) {
            both[i] = valid[i] & other[i];
        }
        counted = mask;
    }

    @Override
    public void addStretch(int group, int from, int to) {
        int count = counted == null ? to - from : counted.countTrue(from, to);
        if (count == 0) {
            return;
        }
        if (counted != null
                && values.page() instanceof SparsePage page
                && (reduction == Reduction.SUM
                        || reduction == Reduction.MIN
                        || reduction == Reduction.MAX)) {
            for (int row = counted.firstTrue(from, to);
                    row < to;
                    row = counted.firstTrue(row + 1, to)) {
                addValue(group, page.bits(values.firstRow() + row));
            }
            return;
        }
        switch (reduction) {
            case COUNT -> counts[group] += count;
            case SUM -> {
                if (values.isReal()) {
                    addSum(
                            group,
                            count == to - from
                                    ? Sums.of(values.doubles(), from, to)
                                    : Sums.of(gather(values, from, to, gathered), 0, count),
                            count);
                } else {
                    addSum(group, wholeSum(from, to, count), count);
                }
            }
            case SPREAD -> addSpread(group, from, to, count);
            case MIN, MAX, AT_MIN, AT_MAX -> addExtreme(group, from, to, count);
            case RANKS, DISTINCT_SKETCH, QUANTILE_SKETCH ->
                    throw new IllegalStateException(reduction.name());
        }
    }

    @Override
    public void addRows(int[] rows, int[] groups, int count) {
        long[] valid = values.validity();
        if (reduction == Reduction.COUNT) {
            for (int i = 0; i < count; i++) {
                counts[groups[i]] += valid == null ? 1 : valid[rows[i]];
            }
            return;
        }
        if (reduction == Reduction.SUM && valid == null && !values.isReal()) {
            long[] all = values.longs();
            for (int i = 0; i < count; i++) {
                results[groups[i]] = Math.addExact(results[groups[i]], all[rows[i]]);
                counts[groups[i]] = 1;
            }
            return;
        }
        if (reduction == Reduction.SUM && valid == null) {
            double[] all = values.doubles();
            for (int i = 0; i < count; i++) {
                addSum(groups[i], all[rows[i]], 1);
            }
            return;
        }
        if (reduction != Reduction.SUM && !values.isReal()) {
            addExtremes(rows, groups, count);
            return;
        }
        for (int i = 0; i < count; i++) {
            if (valid == null || valid[rows[i]] == 1) {
                addRow(groups[i], rows[i]);
            }
        }
    }

    /// Of integers, which mostly are times. So the greatest is looked for from the end, and few
    /// rows are better than the one before.
    private void addExtremes(int[] rows, int[] groups, int count) {
        long[] keys = values.longs();
        long flip = wantsLeast() ? 0 : -1;
        for (int step = 0; step < count; step++) {
            int i = flip == 0 ? step : count - 1 - step;
            int row = rows[i];
            if (((keys[row] ^ flip) < (seconds[groups[i]] ^ flip) || counts[groups[i]] == 0)
                    && !values.isNull(row)) {
                addRow(groups[i], row);
            }
        }
    }

    /// To a sum or an extreme.
    ///
    /// @param bits an integer, or the bits of a double
    private void addValue(int group, long bits) {
        if (reduction != Reduction.SUM) {
            offer(
                    group,
                    values.isReal() ? ValuePage.sortKey(Double.longBitsToDouble(bits)) : bits,
                    bits,
                    false);
        } else if (values.isReal()) {
            addSum(group, Double.longBitsToDouble(bits), 1);
        } else {
            addSum(group, bits, 1);
        }
    }

    private void addRow(int group, int row) {
        if (reduction == Reduction.SPREAD) {
            merge(group, 1, values.doubles()[row], companions.doubles()[row], 0);
        } else if (reduction != Reduction.SUM) {
            offer(group, values.sortKey(row), companions.bits(row), companions.isNull(row));
        } else {
            addValue(group, values.bits(row));
        }
    }

    private void addSum(int group, long sum, int count) {
        results[group] = Math.addExact(results[group], sum);
        counts[group] += count;
    }

    private void addSum(int group, double sum, int count) {
        results[group] = Double.doubleToRawLongBits(Double.longBitsToDouble(results[group]) + sum);
        counts[group] += count;
    }

    private long wholeSum(int from, int to, int count) {
        if (count == to - from && values.page() instanceof IntegerPage page) {
            return page.result(
                    AggregateRequest.Function.SUM,
                    values.firstRow() + from,
                    values.firstRow() + to);
        }
        long[] counting = counted == null ? null : counted.longs();
        if (!WholeLoops.isWithin(values, SUMMAND_BOUND)) {
            return Sums.exact(values.longs(), counting, from, to);
        }
        return counting == null
                ? Sums.of(values.longs(), from, to)
                : Sums.of(values.longs(), counting, from, to);
    }

    /// The doubles that count, from place 0 on.
    private double[] gather(RowVector source, int from, int to, double[] into) {
        long[] counting = Objects.requireNonNull(counted).longs();
        double[] all = source.doubles();
        int count = 0;
        for (int i = from; i < to; i++) {
            into[count] = all[i];
            count += (int) counting[i];
        }
        return into;
    }

    private void addSpread(int group, int from, int to, int count) {
        boolean isAll = count == to - from;
        int begin = isAll ? from : 0;
        double[] xs = isAll ? values.doubles() : gather(values, from, to, gathered);
        double[] ys =
                isSingle
                        ? xs
                        : isAll
                                ? companions.doubles()
                                : gather(companions, from, to, gatheredCompanions);
        double x = mean(xs, begin, count);
        double y = isSingle ? x : mean(ys, begin, count);
        merge(group, count, x, y, Sums.ofProducts(xs, x, ys, y, begin, begin + count));
    }

    /// Equal values have exactly themselves as their mean.
    private static double mean(double[] some, int from, int count) {
        return some[from] + Sums.ofDeviations(some, from, from + count, some[from]) / count;
    }

    /// Chan, Golub and LeVeque's formula for the deviations of two sets.
    private void merge(int group, long count, double meanX, double meanY, double products) {
        double known = (double) counts[group];
        double share = count / (known + count);
        double x = Double.longBitsToDouble(results[group]);
        double y = Double.longBitsToDouble(thirds[group]);
        double sum =
                Double.longBitsToDouble(seconds[group])
                        + products
                        + known * share * (meanX - x) * (meanY - y);
        if (!Double.isFinite(sum)) {
            throw new ArithmeticException("a variance is out of range");
        }
        results[group] = Double.doubleToRawLongBits(x + share * (meanX - x));
        thirds[group] = Double.doubleToRawLongBits(y + share * (meanY - y));
        seconds[group] = Double.doubleToRawLongBits(sum);
        counts[group] += count;
    }

    private boolean wantsLeast() {
        return reduction == Reduction.MIN || reduction == Reduction.AT_MIN;
    }

    private void addExtreme(int group, int from, int to, int count) {
        boolean wantsLeast = wantsLeast();
        if (counts[group] > 0
                && (wantsLeast
                        ? values.least() >= seconds[group]
                        : values.most() <= seconds[group])) {
            return;
        }
        if (!isAt(reduction) && count == to - from && values.page() instanceof IntegerPage page) {
            var function =
                    wantsLeast ? AggregateRequest.Function.MIN : AggregateRequest.Function.MAX;
            long extreme = page.result(function, values.firstRow() + from, values.firstRow() + to);
            offer(group, extreme, extreme, false);
            return;
        }
        int row =
                values.isAscending() && count == to - from
                        ? (wantsLeast ? from : to - 1)
                        : extremeRow(from, to);
        offer(group, values.sortKey(row), companions.bits(row), companions.isNull(row));
    }

    private int extremeRow(int from, int to) {
        long flip = wantsLeast() ? 0 : -1;
        long[] counting = counted == null ? null : counted.longs();
        long best = Long.MAX_VALUE;
        int found = -1;
        for (int row = from; row < to; row++) {
            long key = values.sortKey(row) ^ flip;
            if ((key < best || found < 0) && (counting == null || counting[row] == 1)) {
                best = key;
                found = row;
            }
        }
        return found;
    }

    private void offer(int group, long key, long value, boolean isNull) {
        if (counts[group] == 0 || (wantsLeast() ? key < seconds[group] : key > seconds[group])) {
            seconds[group] = key;
            results[group] = value;
            counts[group] = isNull ? 1 : 2;
        }
    }

    @Override
    public List<ColumnValues> columns() {
        var numbers = new ColumnValues.Longs(0, ColumnType.INT64, Optional.empty(), counts);
        return switch (reduction) {
            case COUNT -> List.of(numbers);
            case SUM -> List.of(column(results, 1));
            case SPREAD ->
                    List.of(numbers, column(results, 1), column(thirds, 1), column(seconds, 1));
            case MIN, MAX, AT_MIN, AT_MAX -> List.of(column(results, 2));
            case RANKS, DISTINCT_SKETCH, QUANTILE_SKETCH ->
                    throw new IllegalStateException(reduction.name());
        };
    }

    private ColumnValues column(long[] bits, int countMin) {
        long[] valid = new long[Math.ceilDiv(counts.length, Long.SIZE)];
        for (int group = 0; group < counts.length; group++) {
            valid[group >> 6] |= counts[group] >= countMin ? 1L << group : 0;
        }
        if (!last.isReal()) {
            return new ColumnValues.Longs(0, ColumnType.INT64, Optional.of(valid), bits);
        }
        double[] doubles = Arrays.stream(bits).mapToDouble(Double::longBitsToDouble).toArray();
        return new ColumnValues.Doubles(0, ColumnType.FLOAT64, Optional.of(valid), doubles);
    }
}
