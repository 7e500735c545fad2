package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.engine.group.KeyTable;

import java.io.IOException;
import java.util.List;

/// Numbers the parts of [TagGroups] from 0. Each has the rows of one span of time that have the
/// same values of some fields.
final class GroupParts {
    // The places in a key, behind the group: the span, a bit for each null, then the values.
    private static final int SPAN = 1;
    private static final int NULLS = 2;
    private static final int VALUES = 3;

    private static final int SMALL_VALUES = 1 << 12;

    /// With one in so many of the parts that fit, it shows whether all will.
    private static final int TRIAL_SHARE = 4;

    /// Drawn at random from just as many parts as fit, so many rows for each find that share.
    private static final double TRIAL_ROWS = -TRIAL_SHARE * Math.log1p(-1.0 / TRIAL_SHARE);

    /// Fewer parts take no time worth saving.
    private static final int TRIAL_PARTS_MIN = 1 << 13;

    /// Of a thread. Devices that report in turns fail the trial although they may fit, and with
    /// more rows that mistake would cost far more than the trial saves.
    private static final int TRIAL_EXPECTED_ROWS_MAX = 1 << 21;

    private final List<CompiledExpr> fields;
    private final long partsMax;
    private final RowVector[] values;
    private final long[] key;
    private final KeyTable parts;

    /// For one field with small integers, as the numbers of texts are: 1 more than the part of each
    /// in the first group and span, or 0.
    private final int[] ofSmallValues;

    /// Of the block, if [#ofSmallValues] has them.
    private long @Nullable [] small;

    /// The number of the part that ends the trial; -1 if there is none.
    private long trialPart = -1;

    private long searchCount;

    GroupParts(List<CompiledExpr> fields, long partsMax) {
        ExprCompiler.check(fields.size() <= Long.SIZE, fields.size() + " keys");
        this.fields = fields;
        this.partsMax = partsMax;
        this.values = new RowVector[fields.size()];
        this.key = new long[VALUES + values.length];
        this.parts = new KeyTable(key.length);
        this.ofSmallValues =
                new int[values.length == 1 && !fields.getFirst().isReal() ? SMALL_VALUES : 0];
    }

    /// Makes it give up early if the first rows suggest that the parts will be too many.
    ///
    /// @param expectedRows 0 if that is unknown
    void beginTrial(long expectedRows) {
        if (expectedRows > 0
                && expectedRows <= TRIAL_EXPECTED_ROWS_MAX
                && partsMax / TRIAL_SHARE >= TRIAL_PARTS_MIN) {
            trialPart = partsMax / TRIAL_SHARE;
        }
    }

    boolean hasFields() {
        return values.length > 0;
    }

    /// Whether all rows until the next move have one part.
    boolean isOne() {
        for (var vector : values) {
            if (!vector.isConstant()) {
                return false;
            }
        }
        return true;
    }

    /// The first row behind one that has other values, or else `to`.
    int endOfRun(int from, int to) {
        int end = to;
        for (var vector : values) {
            if (vector.isReal() || vector.validity() != null) {
                return from + 1;
            }
            long[] all = vector.longs();
            int row = from + 1;
            while (row < end && all[row] == all[from]) {
                row++;
            }
            end = row;
        }
        return end;
    }

    void moveTo(RowBlock block, int group, long span) throws IOException {
        key[0] = group;
        key[SPAN] = span;
        for (int i = 0; i < values.length; i++) {
            values[i] = fields.get(i).of(block);
        }
        boolean areSmall =
                ofSmallValues.length > 0
                        && group == 0
                        && span == 0
                        && values[0].least() >= 0
                        && values[0].most() < SMALL_VALUES
                        && values[0].validity() == null;
        small = areSmall ? values[0].longs() : null;
    }

    int of(int row) {
        if (small == null) {
            return find(row);
        }
        int value = (int) small[row];
        if (ofSmallValues[value] == 0) {
            ofSmallValues[value] = 1 + find(row);
        }
        return ofSmallValues[value] - 1;
    }

    private int find(int row) {
        key[NULLS] = 0;
        for (int i = 0; i < values.length; i++) {
            boolean isNull = values[i].isNull(row);
            key[NULLS] |= isNull ? 1L << i : 0;
            key[VALUES + i] = isNull ? 0 : values[i].bits(row);
        }
        int part = parts.number(key);
        searchCount++;
        if (part >= partsMax || (part == trialPart && searchCount < TRIAL_ROWS * (double) part)) {
            throw PieceWorker.tooLarge("groups");
        }
        return part;
    }
}
