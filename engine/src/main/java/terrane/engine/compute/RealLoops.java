package terrane.engine.compute;

import terrane.core.scan.RowExpr.Operation;

import java.util.random.RandomGenerator;

/// Arithmetic over vectors of doubles. As in DuckDB, it may give infinity and NaN.
final class RealLoops {
    private RealLoops() {}

    static RowVector combine(
            Operation operation, RowVector left, RowVector right, RowVector out, RowBlock block) {
        int count = block.count();
        double[] a = left.doubles();
        double[] b = right.doubles();
        double[] into = out.begin(count).doubles();
        switch (operation) {
            case ADD -> {
                for (int i = 0; i < count; i++) {
                    into[i] = a[i] + b[i];
                }
            }
            case SUBTRACT -> {
                for (int i = 0; i < count; i++) {
                    into[i] = a[i] - b[i];
                }
            }
            case MULTIPLY -> {
                for (int i = 0; i < count; i++) {
                    into[i] = a[i] * b[i];
                }
            }
            case DIVIDE -> {
                for (int i = 0; i < count; i++) {
                    into[i] = a[i] / b[i];
                }
            }
            case REMAINDER -> {
                for (int i = 0; i < count; i++) {
                    into[i] = a[i] % b[i];
                }
            }
            default -> throw new IllegalArgumentException(operation.name());
        }
        return out.nullWhere(left, right);
    }

    static RowVector convert(Operation operation, RowVector values, RowVector out, RowBlock block) {
        int count = block.count();
        double[] from = values.doubles();
        if (operation == Operation.TO_WHOLE) {
            long[] into = out.begin(count).longs();
            for (int i = 0; i < count; i++) {
                boolean fits = Math.abs(from[i]) < 0x1p63;
                into[i] = fits || values.isNull(i) ? (long) Math.rint(from[i]) : block.fail(i);
            }
            return out.measure().nullWhere(values, values);
        }
        double[] into = out.begin(count).doubles();
        for (int i = 0; i < count; i++) {
            into[i] =
                    switch (operation) {
                        case ABS -> Math.abs(from[i]);
                        case FLOOR -> Math.floor(from[i]);
                        case CEIL -> Math.ceil(from[i]);
                        case SQRT -> Math.sqrt(from[i]);
                        case ROUND -> round(from[i]);
                        default -> throw new IllegalArgumentException(operation.name());
                    };
        }
        return out.nullWhere(values, values);
    }

    static RowVector draw(RandomGenerator random, RowVector out, int count) {
        double[] into = out.begin(count).doubles();
        for (int i = 0; i < count; i++) {
            into[i] = random.nextDouble();
        }
        return out;
    }

    private static double round(double value) {
        double nearest = Math.rint(value);
        return Math.abs(value - nearest) == 0.5 ? value + Math.copySign(0.5, value) : nearest;
    }
}
