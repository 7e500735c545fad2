package terrane.engine.window;

import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;

import java.util.List;

/// The sum of the products of two operands' deviations from their means, row by row. With one
/// operand these are its squares.
record RunningSpread(long count, double mean, double otherMean, double products)
        implements EarlierRows.Summary {
    static final RunningSpread EMPTY = new RunningSpread(0, 0, 0, 0);

    /// With the first rows of the operands added.
    RunningSpread with(List<ColumnValues> operands, int rowCount) {
        var spread = this;
        for (int row = 0; row < rowCount; row++) {
            spread = spread.plus(operands, row);
        }
        return spread;
    }

    private RunningSpread plus(List<ColumnValues> operands, int row) {
        if (operands.getFirst().isNull(row)) {
            return this;
        }
        double delta = ((ColumnValues.Doubles) operands.getFirst()).values()[row] - mean;
        double other = ((ColumnValues.Doubles) operands.getLast()).values()[row];
        double size = count + 1.0;
        double newOtherMean = otherMean + (other - otherMean) / size;
        double sum = products + delta * (other - newOtherMean);
        if (!Double.isFinite(sum)) {
            throw new ArithmeticException("a variance is not finite");
        }
        return new RunningSpread(count + 1, mean + delta / size, newOtherMean, sum);
    }

    @Override
    public ColumnValues compute(List<ColumnValues> operands, int rowCount, int[] ends) {
        double[] results = new double[ends.length];
        boolean[] hasValues = new boolean[ends.length];
        var spread = this;
        int next = 0;
        for (int i = 0; i < ends.length; i++) {
            while (next < ends[i]) {
                spread = spread.plus(operands, next++);
            }
            results[i] = spread.products;
            hasValues[i] = spread.count > 0;
        }
        var validity = Columns.validity(ends.length, i -> hasValues[i]);
        return new ColumnValues.Doubles(0, ColumnType.FLOAT64, validity, results);
    }
}
