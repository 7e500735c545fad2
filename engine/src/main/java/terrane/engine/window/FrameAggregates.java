package terrane.engine.window;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.Windows;
import terrane.core.table.ColumnType;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Computes a window function for all rows of a partition, in a time that does not depend on the
/// length of the frames.
///
/// Nothing is ever subtracted, because one huge value or NaN would spoil the sums behind it. A
/// frame is cut in two instead. The earlier part has the aggregates of all its ends in an array,
/// and is made anew when the frames have left it. The later part only grows.
final class FrameAggregates {
    private final FrameBounds frames;
    private final int count;
    private final int rowCount;

    /// The two parts of a frame.
    private interface Parts {
        /// Makes these rows the earlier part, and the later one empty.
        void cut(int from, int to);

        void extend(int row);

        /// Notes the aggregate of the earlier part from a row on, and of the later part.
        ///
        /// @param from counts from the first row of the earlier part
        void note(int from, int row);
    }

    FrameAggregates(FrameBounds frames) {
        this.frames = frames;
        this.count = frames.from().length;
        this.rowCount = frames.rowCount();
    }

    /// A region's columns may have changed since the request was made.
    static void check(boolean isValid, Object part) {
        if (!isValid) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "this does not fit the region's columns: %s", part);
        }
    }

    /// @throws ArithmeticException if a sum overflows, or a spread is not finite
    ColumnValues compute(Windows.Function function, List<ColumnValues> operands) {
        var values = operands.getFirst();
        return function.kind().picksRow()
                ? Columns.gather(values, pick(function.kind(), values))
                : reduce(function, values, operands.getLast());
    }

    /// For each row the place of the row whose value it gets; -1 for none.
    private int[] pick(Windows.Kind kind, ColumnValues values) {
        int[] places = new int[count];
        boolean isFirst = kind == Windows.Kind.FIRST || kind == Windows.Kind.FIRST_PRESENT;
        boolean skipsNulls =
                (kind == Windows.Kind.FIRST_PRESENT || kind == Windows.Kind.LAST_PRESENT)
                        && values.validity().isPresent();
        int[] nearest = skipsNulls ? nearestPresent(values, isFirst) : null;
        for (int row = 0; row < count; row++) {
            int from = frames.from()[row];
            int to = frames.to()[row];
            int place = isFirst ? from : to - 1;
            place = nearest == null || from == to ? place : nearest[place];
            places[row] = place >= from && place < to ? place : -1;
        }
        return places;
    }

    private int[] nearestPresent(ColumnValues values, boolean isLater) {
        int[] nearest = new int[rowCount];
        int last = -1;
        for (int i = 0; i < rowCount; i++) {
            int row = isLater ? rowCount - 1 - i : i;
            last = values.isNull(row) ? last : row;
            nearest[row] = last;
        }
        return nearest;
    }

    private ColumnValues reduce(
            Windows.Function function, ColumnValues values, ColumnValues second) {
        long[] counts = counts(values);
        var type = function.type();
        if (function.kind() == Windows.Kind.COUNT) {
            return new ColumnValues.Longs(0, type, Optional.empty(), counts);
        }
        var validity = Columns.validity(count, row -> counts[row] > 0);
        if (values instanceof ColumnValues.Doubles doubles) {
            double[] results = new double[count];
            if (function.percentile().isPresent()) {
                new FramePercentiles(frames, doubles, function.percentile().get()).compute(results);
            } else if (function.kind() == Windows.Kind.SPREAD || function.second().isPresent()) {
                check(second instanceof ColumnValues.Doubles, function);
                slide(new Spreads(doubles, (ColumnValues.Doubles) second, results));
            } else {
                slide(new Reals(function.kind(), doubles, results));
            }
            check(type.physical() == ColumnType.Physical.DOUBLE, function);
            return new ColumnValues.Doubles(0, type, validity, results);
        }
        check(
                type.physical() == ColumnType.Physical.LONG
                        && function.kind().compareTo(Windows.Kind.SPREAD) < 0,
                function);
        long[] results = new long[count];
        slide(new Wholes(function.kind(), (ColumnValues.Longs) values, results));
        for (int row = 0; validity.isPresent() && row < count; row++) {
            results[row] = counts[row] > 0 ? results[row] : 0;
        }
        return new ColumnValues.Longs(0, type, validity, results);
    }

    private long[] counts(ColumnValues values) {
        long[] counts = new long[count];
        if (values.validity().isEmpty()) {
            for (int row = 0; row < count; row++) {
                counts[row] = (long) frames.to()[row] - frames.from()[row];
            }
            return counts;
        }
        int[] before = new int[rowCount + 1];
        for (int row = 0; row < rowCount; row++) {
            before[row + 1] = before[row] + (values.isNull(row) ? 0 : 1);
        }
        Arrays.setAll(counts, row -> before[frames.to()[row]] - before[frames.from()[row]]);
        return counts;
    }

    private void slide(Parts parts) {
        int first = 0;
        int middle = -1;
        int end = 0;
        for (int row = 0; row < count; row++) {
            int from = frames.from()[row];
            int to = frames.to()[row];
            if (from > middle) {
                parts.cut(from, to);
                first = from;
                middle = to;
                end = to;
            }
            while (end < to) {
                parts.extend(end++);
            }
            parts.note(from - first, row);
        }
    }

    private final class Wholes implements Parts {
        private final Windows.Kind kind;
        private final ColumnValues.Longs values;
        private final long[] results;
        private final long[] earlier;
        private final long neutral;
        private long later;

        Wholes(Windows.Kind kind, ColumnValues.Longs values, long[] results) {
            this.kind = kind;
            this.values = values;
            this.results = results;
            this.earlier = new long[frames.longest() + 1];
            long ofExtreme = kind == Windows.Kind.MIN ? Long.MAX_VALUE : Long.MIN_VALUE;
            this.neutral = kind == Windows.Kind.SUM ? 0 : ofExtreme;
        }

        private long join(long one, long other) {
            if (kind == Windows.Kind.SUM) {
                return Math.addExact(one, other);
            }
            return kind == Windows.Kind.MIN ? Math.min(one, other) : Math.max(one, other);
        }

        private long value(int row) {
            return values.isNull(row) ? neutral : values.values()[row];
        }

        @Override
        public void cut(int from, int to) {
            later = neutral;
            earlier[to - from] = neutral;
            for (int row = to - 1; row >= from; row--) {
                earlier[row - from] = join(value(row), earlier[row - from + 1]);
            }
        }

        @Override
        public void extend(int row) {
            later = join(later, value(row));
        }

        @Override
        public void note(int from, int row) {
            results[row] = join(earlier[from], later);
        }
    }

    /// NaN is greater than all other values.
    private final class Reals implements Parts {
        private final Windows.Kind kind;
        private final ColumnValues.Doubles values;
        private final double[] results;
        private final double[] earlier;
        private final double neutral;
        private double later;

        Reals(Windows.Kind kind, ColumnValues.Doubles values, double[] results) {
            this.kind = kind;
            this.values = values;
            this.results = results;
            this.earlier = new double[frames.longest() + 1];
            double ofExtreme = kind == Windows.Kind.MIN ? Double.NaN : Double.NEGATIVE_INFINITY;
            this.neutral = kind == Windows.Kind.SUM ? 0 : ofExtreme;
        }

        private double join(double one, double other) {
            if (kind == Windows.Kind.SUM) {
                return one + other;
            }
            return (Double.compare(one, other) < 0) == (kind == Windows.Kind.MIN) ? one : other;
        }

        private double value(int row) {
            return values.isNull(row) ? neutral : values.values()[row];
        }

        @Override
        public void cut(int from, int to) {
            later = neutral;
            earlier[to - from] = neutral;
            for (int row = to - 1; row >= from; row--) {
                earlier[row - from] = join(value(row), earlier[row - from + 1]);
            }
        }

        @Override
        public void extend(int row) {
            later = join(later, value(row));
        }

        @Override
        public void note(int from, int row) {
            results[row] = join(earlier[from], later);
        }
    }

    /// A part has a count, two means and the products of deviations. The last place is that of the
    /// later part.
    private final class Spreads implements Parts {
        private final ColumnValues.Doubles values;
        private final double[] others;
        private final double[] results;
        private final int[] counts;
        private final double[] means;
        private final double[] otherMeans;
        private final double[] products;
        private final int later;

        /// @param others the same values, for their squared deviations
        Spreads(ColumnValues.Doubles values, ColumnValues.Doubles others, double[] results) {
            this.values = values;
            this.others = others.values();
            this.results = results;
            this.later = frames.longest() + 1;
            this.counts = new int[later + 1];
            this.means = new double[later + 1];
            this.otherMeans = new double[later + 1];
            this.products = new double[later + 1];
        }

        private void clear(int place) {
            counts[place] = 0;
            means[place] = 0;
            otherMeans[place] = 0;
            products[place] = 0;
        }

        /// Puts the part at one place, with a row added, at another.
        private void add(int source, int row, int target) {
            boolean isNull = values.isNull(row);
            int size = counts[source] + (isNull ? 0 : 1);
            double delta = isNull ? 0 : values.values()[row] - means[source];
            double other = isNull ? otherMeans[source] : others[row];
            counts[target] = size;
            means[target] = means[source] + delta / Math.max(1, size);
            otherMeans[target] =
                    otherMeans[source] + (other - otherMeans[source]) / Math.max(1, size);
            products[target] = products[source] + delta * (other - otherMeans[target]);
        }

        @Override
        public void cut(int from, int to) {
            clear(later);
            clear(to - from);
            for (int row = to - 1; row >= from; row--) {
                add(row - from + 1, row, row - from);
            }
        }

        @Override
        public void extend(int row) {
            add(later, row, later);
        }

        @Override
        public void note(int from, int row) {
            double weight =
                    (double) counts[from]
                            * counts[later]
                            / Math.max(1, counts[from] + counts[later]);
            double between =
                    weight == 0
                            ? 0
                            : (means[later] - means[from]) * (otherMeans[later] - otherMeans[from]);
            results[row] = products[from] + products[later] + between * weight;
            if (!Double.isFinite(results[row])) {
                throw new ArithmeticException("a variance is not finite");
            }
        }
    }
}
