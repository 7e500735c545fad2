package terrane.query.promql.window;

import terrane.query.promql.RollupFunction;

import java.util.Optional;

/// What a function needs to know of the values between the first and the last of some samples.
sealed interface Measure {
    /// Of these samples and those that follow them.
    ///
    /// @param earlier has this measure
    /// @param later has one of the same kind
    Measure join(Summary earlier, Summary later);

    /// Measures at least one sample.
    interface Kind {
        Measure of(long[] times, double[] values, int from, int to);
    }

    /// Empty if the function needs the samples themselves.
    static Optional<Kind> kind(RollupFunction function) {
        Kind kind =
                switch (function) {
                    case COUNT_OVER_TIME,
                            DELTA,
                            FIRST_OVER_TIME,
                            TS_OF_FIRST_OVER_TIME,
                            TS_OF_LAST_OVER_TIME ->
                            (_, _, _, _) -> Nothing.INSTANCE;
                    case RATE, INCREASE, RESETS -> (_, all, from, to) -> Resets.of(all, from, to);
                    case CHANGES -> (_, all, from, to) -> Changes.of(all, from, to);
                    case SUM_OVER_TIME, AVG_OVER_TIME ->
                            (_, all, from, to) -> Sum.of(all, from, to);
                    case STDDEV_OVER_TIME, STDVAR_OVER_TIME ->
                            (_, all, from, to) -> Spread.of(all, from, to);
                    case MIN_OVER_TIME -> (_, all, from, to) -> Extreme.of(all, from, to, -1);
                    case MAX_OVER_TIME -> (_, all, from, to) -> Extreme.of(all, from, to, 1);
                    case DERIV, PREDICT_LINEAR -> Trend::of;
                    default -> null;
                };
        return Optional.ofNullable(kind);
    }

    enum Nothing implements Measure {
        INSTANCE;

        @Override
        public Measure join(Summary earlier, Summary later) {
            return this;
        }
    }

    /// @param lost the sum of a counter's values before its resets
    record Resets(long count, double lost) implements Measure {
        static Resets of(double[] values, int from, int to) {
            int count = 0;
            double lost = 0;
            for (int i = from + 1; i < to; i++) {
                if (values[i] < values[i - 1]) {
                    count++;
                    lost += values[i - 1];
                }
            }
            return new Resets(count, lost);
        }

        @Override
        public Measure join(Summary earlier, Summary later) {
            var next = (Resets) later.measure();
            return later.first() < earlier.last()
                    ? new Resets(count + 1 + next.count, lost + earlier.last() + next.lost)
                    : new Resets(count + next.count, lost + next.lost);
        }
    }

    record Changes(long count) implements Measure {
        static Changes of(double[] values, int from, int to) {
            int count = 0;
            for (int i = from + 1; i < to; i++) {
                count += between(values[i - 1], values[i]);
            }
            return new Changes(count);
        }

        private static int between(double one, double next) {
            return Statistics.differ(one, next) ? 1 : 0;
        }

        @Override
        public Measure join(Summary earlier, Summary later) {
            return new Changes(
                    count
                            + between(earlier.last(), later.first())
                            + ((Changes) later.measure()).count);
        }
    }

    /// @param error what rounding has lost
    /// @param scaled the sum times [Statistics#SCALE], which does not overflow
    record Sum(double rounded, double error, double scaled) implements Measure {
        static Sum of(double[] values, int from, int to) {
            double sum = 0;
            double error = 0;
            for (int i = from; i < to; i++) {
                double next = sum + values[i];
                error += Statistics.error(sum, values[i], next);
                sum = next;
            }
            return new Sum(
                    sum,
                    error,
                    Double.isFinite(sum)
                            ? sum * Statistics.SCALE
                            : Statistics.sum(values, from, to, Statistics.SCALE));
        }

        @Override
        public Measure join(Summary earlier, Summary later) {
            var next = (Sum) later.measure();
            double sum = rounded + next.rounded;
            return new Sum(
                    sum,
                    error + next.error + Statistics.error(rounded, next.rounded, sum),
                    scaled + next.scaled);
        }

        double total() {
            return Statistics.corrected(rounded, error);
        }

        double mean(long count) {
            return Double.isFinite(total()) ? total() / count : scaled / count / Statistics.SCALE;
        }
    }

    /// Joined by Chan's method.
    ///
    /// @param mean counts from the first value, so that large values with small differences lose no
    ///   digits
    /// @param squares the sum of the squared distances from the mean
    record Spread(double mean, double squares) implements Measure {
        static Spread of(double[] values, int from, int to) {
            double sum = 0;
            for (int i = from; i < to; i++) {
                sum += values[i] - values[from];
            }
            double mean = sum / (to - from);
            double squares = 0;
            for (int i = from; i < to; i++) {
                double distance = values[i] - values[from] - mean;
                squares += distance * distance;
            }
            return new Spread(mean, squares);
        }

        @Override
        public Measure join(Summary earlier, Summary later) {
            var next = (Spread) later.measure();
            double distance = later.first() - earlier.first() + next.mean - mean;
            double shift = distance * later.count() / (earlier.count() + later.count());
            return new Spread(
                    mean + shift, squares + next.squares + distance * shift * earlier.count());
        }
    }

    /// @param value NaN only if all are
    /// @param sign 1 for the greatest, -1 for the least
    record Extreme(double value, int sign) implements Measure {
        static Extreme of(double[] values, int from, int to, int sign) {
            return new Extreme(values[Statistics.extreme(values, from, to, sign)], sign);
        }

        @Override
        public Measure join(Summary earlier, Summary later) {
            var next = (Extreme) later.measure();
            return sign * next.value >= sign * value || Double.isNaN(value) ? next : this;
        }
    }

    /// For the line of least squares. Seconds (x) and values (y) count from the first sample's.
    ///
    /// @param squares the sum of the squared distances of x from its mean
    /// @param products the sum of the products of both distances
    record Trend(double meanX, double meanY, double squares, double products) implements Measure {
        static Trend of(long[] times, double[] values, int from, int to) {
            double sumX = 0;
            double sumY = 0;
            double sumXx = 0;
            double sumXy = 0;
            for (int i = from; i < to; i++) {
                double x = (times[i] - times[from]) / 1e3;
                double y = values[i] - values[from];
                sumX += x;
                sumY += y;
                sumXx += x * x;
                sumXy += x * y;
            }
            int n = to - from;
            return new Trend(sumX / n, sumY / n, sumXx - sumX * sumX / n, sumXy - sumX * sumY / n);
        }

        @Override
        public Measure join(Summary earlier, Summary later) {
            var next = (Trend) later.measure();
            double x = (later.firstTime() - earlier.firstTime()) / 1e3 + next.meanX - meanX;
            double y = later.first() - earlier.first() + next.meanY - meanY;
            double share = (double) later.count() / (earlier.count() + later.count());
            double weight = share * earlier.count();
            return new Trend(
                    meanX + x * share,
                    meanY + y * share,
                    squares + next.squares + x * x * weight,
                    products + next.products + x * y * weight);
        }

        double slope() {
            return products / squares;
        }

        double at(double x) {
            return meanY + slope() * (x - meanX);
        }
    }
}
