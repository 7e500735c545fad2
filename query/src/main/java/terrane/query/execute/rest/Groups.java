package terrane.query.execute.rest;

import static terrane.duckdb.function.PartialFunctions.COVARIANCE_PARTS;

import terrane.core.table.ColumnType;
import terrane.duckdb.function.PartialFunctions;
import terrane.query.execute.rest.Step.Aggregate;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The rows of a [Step.Group], divided by their keys.
final class Groups {
    /// By row.
    private final int[] numbers;

    /// By group.
    private final int[] firstRows;

    private Groups(List<CellColumn> keys, int rowCount) {
        numbers = new int[rowCount];
        int[] firsts = new int[rowCount + 1];
        int count = 0;
        // An open hash table of the groups' numbers plus one, at most half full.
        int[] slots = new int[Integer.highestOneBit(rowCount + 1) * 4];
        int mask = slots.length - 1;
        for (int row = 0; row < rowCount; row++) {
            int slot = hash(keys, row) & mask;
            while (slots[slot] != 0 && !isSame(keys, row, firsts[slots[slot] - 1])) {
                slot = (slot + 1) & mask;
            }
            if (slots[slot] == 0) {
                firsts[count++] = row;
                slots[slot] = count;
            }
            numbers[row] = slots[slot] - 1;
        }
        firstRows = Arrays.copyOf(firsts, keys.isEmpty() ? 1 : count);
    }

    private static int hash(List<CellColumn> keys, int row) {
        long hash = 0;
        for (int i = 0; i < keys.size(); i++) {
            hash = (hash + keys.get(i).hash(row)) * 0x9E3779B97F4A7C15L;
        }
        return (int) (hash >>> 32);
    }

    private static boolean isSame(List<CellColumn> keys, int row, int other) {
        for (int i = 0; i < keys.size(); i++) {
            if (!keys.get(i).isSame(row, keys.get(i), other)) {
                return false;
            }
        }
        return true;
    }

    static Rows apply(Step.Group step, Rows rows) {
        var keys = rows.compute(step.keys());
        var groups = new Groups(keys, rows.count());
        var columns = new ArrayList<CellColumn>();
        keys.forEach(key -> columns.add(key.select(groups.firstRows)));
        step.aggregates().forEach(aggregate -> columns.add(groups.reduce(aggregate, rows)));
        return new Rows(groups.firstRows.length, columns);
    }

    private CellColumn reduce(Aggregate aggregate, Rows rows) {
        var operands = rows.compute(aggregate.operands());
        var last = operands.getLast();
        int[] seen = last.setRows(rows.compute(aggregate.filter()));
        return switch (aggregate.reduction()) {
            case COUNT -> count(seen);
            case COUNT_DISTINCT -> count(firstOfEachValue(seen, last));
            case SUM -> sum(seen, last, aggregate.type());
            case AT_MIN -> operands.getFirst().select(bestRows(seen, last, -1));
            case AT_MAX -> operands.getFirst().select(bestRows(seen, last, 1));
            case COVARIANCE -> covariance(seen, operands);
        };
    }

    private CellColumn count(int[] seen) {
        var counts = new CellColumn(ColumnType.INT64, firstRows.length);
        Arrays.fill(counts.isSet, true);
        for (int row : seen) {
            counts.words[numbers[row]]++;
        }
        return counts;
    }

    private int[] firstOfEachValue(int[] seen, CellColumn values) {
        var groups = new CellColumn(ColumnType.INT32, seen.length);
        for (int i = 0; i < seen.length; i++) {
            groups.set(i, numbers[seen[i]]);
        }
        int[] firsts = new Groups(List.of(groups, values.select(seen)), seen.length).firstRows;
        Arrays.setAll(firsts, i -> seen[firsts[i]]);
        return firsts;
    }

    private CellColumn sum(int[] seen, CellColumn values, ColumnType type) {
        var sums = new CellColumn(type, firstRows.length);
        boolean isReal = type.kind() == ColumnType.Kind.FLOAT64;
        for (int row : seen) {
            int group = numbers[row];
            sums.set(
                    group,
                    isReal
                            ? Operations.bits(sums.real(group) + values.real(row))
                            : Math.addExact(sums.words[group], values.words[row]));
        }
        return sums;
    }

    /// @param sign 1 for the greatest values, -1 for the least
    /// @return by group; -1 if it has none
    private int[] bestRows(int[] seen, CellColumn values, int sign) {
        int[] best = new int[firstRows.length];
        Arrays.fill(best, -1);
        for (int row : seen) {
            int group = numbers[row];
            if (best[group] < 0
                    || Integer.signum(values.compare(row, values, best[group])) == sign) {
                best[group] = row;
            }
        }
        return best;
    }

    private CellColumn covariance(int[] seen, List<CellColumn> operands) {
        var counts = count(seen);
        double[][] parts = new double[firstRows.length][];
        Arrays.setAll(parts, group -> new double[COVARIANCE_PARTS * (int) counts.words[group]]);
        int[] filled = new int[parts.length];
        for (int row : seen) {
            for (var operand : operands.subList(0, COVARIANCE_PARTS)) {
                Operations.check(operand.isSet[row] && Double.isFinite(operand.real(row)));
                parts[numbers[row]][filled[numbers[row]]++] = operand.real(row);
            }
        }
        var results = new CellColumn(ColumnType.FLOAT64, parts.length);
        for (int group = 0; group < parts.length; group++) {
            if (parts[group].length > 0) {
                double less = operands.getLast().real(firstRows[group]);
                var value = PartialFunctions.covariance(parts[group], less);
                if (value != null) {
                    results.set(group, Operations.bits(value));
                }
            }
        }
        return results;
    }
}
