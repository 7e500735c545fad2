package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.Periods;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.time.CalendarCursor;
import terrane.engine.group.LookupTable;
import terrane.engine.group.Runs;
import terrane.engine.page.ValuePage;
import terrane.engine.text.TextFunction;

import java.io.IOException;

/// Arithmetic over vectors of integers. Where their bounds rule an overflow out, the loops have no
/// branch, and the JVM computes several rows with one instruction.
final class WholeLoops {
    /// The sum or difference of two smaller numbers fits.
    private static final long HALF = 1L << 62;

    /// The product of two smaller numbers fits.
    private static final long ROOT = 1L << 31;

    /// The quotient of smaller numbers is never rounded to an integer that it is not.
    private static final long EXACT = 1L << 52;

    /// A search for the end of a run takes as long as to test so many rows.
    private static final int RUN_ROWS_MIN = 24;

    private WholeLoops() {}

    /// A function of each integer's text.
    static RowVector ofDigits(
            RowVector values, TextFunction function, RowVector out, RowBlock block) {
        byte[] text = new byte[Long.toString(Long.MIN_VALUE).length()];
        long[] from = values.longs();
        long[] into = out.begin(block.count()).longs();
        for (int i = 0; i < block.count(); i++) {
            int start = text.length;
            long rest = from[i] < 0 ? from[i] : -from[i]; // the least integer has no opposite
            do {
                text[--start] = (byte) ('0' - rest % 10);
                rest /= 10;
            } while (rest != 0);
            if (from[i] < 0) {
                text[--start] = '-';
            }
            into[i] = function.apply(text, start, text.length);
        }
        return out.nullWhere(values, values);
    }

    /// Whether all values lie between two bounds of this size.
    static boolean isWithin(RowVector values, long bound) {
        return values.least() > -bound && values.most() < bound;
    }

    /// Whether the difference of any two values fits.
    static boolean canSubtract(RowVector left, RowVector right) {
        return isWithin(left, HALF) && isWithin(right, HALF);
    }

    static RowVector combine(
            Operation operation, RowVector left, RowVector right, RowVector out, RowBlock block) {
        int count = block.count();
        var few = withConstant(operation, left, right, out, count);
        if (few != null) {
            return few;
        }
        long[] a = left.longs();
        long[] b = right.longs();
        if (operation == Operation.ADD && canSubtract(left, right)) {
            add(
                    a,
                    b,
                    out.begin(count, left.least() + right.least(), left.most() + right.most())
                            .longs(),
                    count);
        } else if (operation == Operation.SUBTRACT && canSubtract(left, right)) {
            subtract(
                    a,
                    b,
                    out.begin(count, left.least() - right.most(), left.most() - right.least())
                            .longs(),
                    count);
        } else if (operation == Operation.MULTIPLY
                && isWithin(left, ROOT)
                && isWithin(right, ROOT)) {
            long bound = magnitude(left) * magnitude(right);
            multiply(a, b, out.begin(count, -bound, bound).longs(), count);
        } else if (operation == Operation.MULTIPLY && canScale(left, right)) {
            long by = right.least();
            multiply(a, b, out.begin(count, left.least() * by, left.most() * by).longs(), count);
        } else if (operation == Operation.DIVIDE && canDivide(left, right)) {
            long least = Math.min(0, left.least() / right.least());
            divide(
                    a,
                    b,
                    out.begin(count, least, Math.max(0, left.most() / right.least())).longs(),
                    count);
        } else if (operation == Operation.DIVIDE && right.isConstant() && right.least() > 0) {
            long by = right.least();
            divide(a, by, out.begin(count, left.least() / by, left.most() / by).longs(), count);
        } else if (operation == Operation.REMAINDER && canDivide(left, right)) {
            long[] into =
                    out.begin(count, left.least() < 0 ? -right.most() : 0, right.most()).longs();
            divide(a, b, into, count);
            multiply(into, b, into, count);
            subtract(a, into, into, count);
        } else {
            return checked(operation, a, b, out.begin(count).nullWhere(left, right), block);
        }
        return out.nullWhere(left, right);
    }

    /// Computes one result, or one for each run. A block mostly lies within one day or bucket, and
    /// then its times are not read.
    ///
    /// @return null if each row needs its own
    private static @Nullable RowVector withConstant(
            Operation operation, RowVector left, RowVector right, RowVector out, int count) {
        boolean cannotFail =
                right.isConstant()
                        && switch (operation) {
                            case MULTIPLY -> canScale(left, right);
                            case DIVIDE, REMAINDER -> right.least() > 0;
                            default -> canSubtract(left, right);
                        };
        if (!cannotFail || left.validity() != null) {
            return null;
        }
        long by = right.least();
        if (left.isConstant()
                || (operation == Operation.DIVIDE && left.least() / by == left.most() / by)) {
            return out.constant(count, apply(operation, left.least(), by));
        }
        var runs = left.runs();
        if (runs == null) {
            return null;
        }
        var results = out.ownRuns();
        for (int run = 0; run < runs.count(); run++) {
            results.add(runs.end(run), apply(operation, runs.value(run), by));
        }
        return out.ofRuns(count);
    }

    private static long apply(Operation operation, long a, long b) {
        return switch (operation) {
            case ADD -> a + b;
            case SUBTRACT -> a - b;
            case MULTIPLY -> a * b;
            case DIVIDE -> a / b;
            case REMAINDER -> a % b;
            default -> throw new IllegalArgumentException(operation.name());
        };
    }

    /// Whether the factor is one positive number, and all products fit.
    private static boolean canScale(RowVector values, RowVector factor) {
        return factor.isConstant()
                && factor.least() > 0
                && isWithin(values, Long.MAX_VALUE / factor.least());
    }

    private static boolean canDivide(RowVector left, RowVector right) {
        return right.least() > 0 && isWithin(left, EXACT) && isWithin(right, EXACT);
    }

    private static long magnitude(RowVector values) {
        return Math.max(-values.least(), values.most());
    }

    private static void add(long[] a, long[] b, long[] into, int count) {
        for (int i = 0; i < count; i++) {
            into[i] = a[i] + b[i];
        }
    }

    private static void subtract(long[] a, long[] b, long[] into, int count) {
        for (int i = 0; i < count; i++) {
            into[i] = a[i] - b[i];
        }
    }

    private static void multiply(long[] a, long[] b, long[] into, int count) {
        for (int i = 0; i < count; i++) {
            into[i] = a[i] * b[i];
        }
    }

    /// Processors divide doubles several times as fast.
    private static void divide(long[] a, long[] b, long[] into, int count) {
        for (int i = 0; i < count; i++) {
            into[i] = (long) ((double) a[i] / (double) b[i]);
        }
    }

    private static void divide(long[] a, long divisor, long[] into, int count) {
        for (int i = 0; i < count; i++) {
            into[i] = a[i] / divisor;
        }
    }

    private static RowVector checked(
            Operation operation, long[] a, long[] b, RowVector out, RowBlock block) {
        long[] into = out.longs();
        for (int i = 0; i < block.count(); i++) {
            long x = a[i];
            long y = b[i];
            if (out.isNull(i)) {
                into[i] = 0;
                continue;
            }
            into[i] =
                    switch (operation) {
                        case ADD -> ((x ^ (x + y)) & (y ^ (x + y))) < 0 ? block.fail(i) : x + y;
                        case SUBTRACT -> ((x ^ y) & (x ^ (x - y))) < 0 ? block.fail(i) : x - y;
                        case MULTIPLY ->
                                Math.multiplyHigh(x, y) != (x * y) >> 63 ? block.fail(i) : x * y;
                        case DIVIDE ->
                                y == 0 || (y == -1 && x == Long.MIN_VALUE) ? block.fail(i) : x / y;
                        // DuckDB refuses the least value of each type with -1.
                        case REMAINDER -> y == 0 || (y == -1 && x < 0) ? block.fail(i) : x % y;
                        default -> throw new IllegalArgumentException(operation.name());
                    };
        }
        return out.measure();
    }

    /// @param operation ABS or TO_REAL
    static RowVector convert(Operation operation, RowVector values, RowVector out, RowBlock block) {
        int count = block.count();
        long[] from = values.longs();
        if (operation == Operation.TO_REAL) {
            long least = ValuePage.sortKey((double) values.least());
            double[] into =
                    out.begin(count, least, ValuePage.sortKey((double) values.most())).doubles();
            for (int i = 0; i < count; i++) {
                into[i] = (double) from[i];
            }
            return out.nullWhere(values, values);
        }
        long[] into = out.begin(count).longs();
        for (int i = 0; i < count; i++) {
            into[i] =
                    from[i] == Long.MIN_VALUE && !values.isNull(i)
                            ? block.fail(i)
                            : Math.abs(from[i]);
        }
        return out.measure().nullWhere(values, values);
    }

    static RowVector narrowed(RowVector values, long least, long most, RowBlock block) {
        if (values.least() >= least && values.most() <= most) {
            return values;
        }
        long[] all = values.longs();
        for (int i = 0; i < block.count(); i++) {
            if ((all[i] < least || all[i] > most) && !values.isNull(i)) {
                var _ = block.fail(i);
            }
        }
        return values;
    }

    /// Finds the value of each row's keys, or once for a block whose keys are constant.
    static RowVector lookUp(LookupTable table, RowVector[] keys, RowVector out, int count) {
        if (areConstant(keys)) {
            int entry = table.find(hash(keys, 0));
            return entry < 0 ? out.nulls(count) : out.constant(count, table.bits(entry));
        }
        long[] validity = out.begin(count).ownValidity();
        for (int row = 0; row < count; row++) {
            int entry = table.find(hash(keys, row));
            long bits = entry < 0 ? 0 : table.bits(entry);
            validity[row] = entry < 0 ? 0 : 1;
            if (out.isReal()) {
                out.doubles()[row] = Double.longBitsToDouble(bits);
            } else {
                out.longs()[row] = bits;
            }
        }
        return out.isReal() ? out : out.measure();
    }

    /// Finds the period of each row, or once for a block that lies within one.
    static RowVector periods(
            Periods periods, RowVector[] keys, RowVector times, RowVector out, int count) {
        if (areConstant(keys)) {
            long[] bounds = periods.bounds(hash(keys, 0));
            return bounds == null ? out.nulls(count) : periods(bounds, times, out, count);
        }
        long[] values = times.longs();
        long[] validity = out.begin(count).ownValidity();
        for (int row = 0; row < count; row++) {
            long[] bounds = periods.bounds(hash(keys, row));
            validity[row] = bounds == null ? 0 : 1;
            out.longs()[row] = bounds == null ? 0 : Periods.number(bounds, values[row]);
        }
        return out.measure();
    }

    private static RowVector periods(long[] bounds, RowVector times, RowVector out, int count) {
        int first = Periods.number(bounds, times.least());
        int last = Periods.number(bounds, times.most());
        if (first == last) {
            return out.constant(count, first);
        }
        long[] values = times.longs();
        long[] into = out.begin(count, first, last).longs();
        int period = first;
        for (int row = 0; row < count; row++) {
            long time = values[row];
            if ((period < bounds.length && time >= bounds[period])
                    || (period > 0 && time < bounds[period - 1])) {
                period = Periods.number(bounds, time);
            }
            into[row] = period;
        }
        return out;
    }

    /// Reads the calendar at each time, or once for a block whose times have one value.
    static RowVector read(CalendarCursor cursor, RowVector times, RowVector out, RowBlock block)
            throws IOException {
        int count = block.count();
        if ((cursor.covers(times.least()) || cursor.moveTo(times.least()))
                && cursor.covers(times.most())) {
            return out.constant(count, cursor.value()).nullWhere(times, times);
        }
        if (times.isAscending() && readRuns(cursor, out.ownRuns(), block)) {
            return out.ofRuns(count);
        }
        long[] from = times.longs();
        long[] into = out.begin(count).longs();
        for (int i = 0; i < count; i++) {
            if (cursor.covers(from[i]) || times.isNull(i) || cursor.moveTo(from[i])) {
                into[i] = cursor.value();
            } else {
                into[i] = block.fail(i);
            }
        }
        return out.measure().nullWhere(times, times);
    }

    /// Searches for the ends of the runs among the times of each series.
    ///
    /// @return false if they are short, or a time has no value
    private static boolean readRuns(CalendarCursor cursor, Runs runs, RowBlock block)
            throws IOException {
        var stretches = block.stretches();
        int seriesCount = stretches == null ? 1 : stretches.count();
        int searches = 0;
        for (int i = 0; i < seriesCount; i++) {
            int row = stretches == null ? 0 : stretches.from(i);
            int to = stretches == null ? block.count() : stretches.to(i);
            while (row < to) {
                long time = block.time(row);
                if (++searches > 4 + row / RUN_ROWS_MIN
                        || !(cursor.covers(time) || cursor.moveTo(time))) {
                    return false;
                }
                row = block.firstAfter(row, to, cursor.last());
                runs.add(row, cursor.value());
            }
        }
        return true;
    }

    private static boolean areConstant(RowVector[] keys) {
        boolean areConstant = true;
        for (var key : keys) {
            areConstant &= key.isConstant();
        }
        return areConstant;
    }

    private static long hash(RowVector[] keys, int row) {
        long hash = 0;
        for (var key : keys) {
            hash = RowExpr.Lookup.hash(hash, key.isNull(row), key.bits(row));
        }
        return hash;
    }
}
