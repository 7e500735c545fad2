package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.PieceRequest;
import terrane.core.table.ColumnType;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// One partial aggregate of all groups of a [GroupOutput].
interface GroupPartial {
    static GroupPartial of(
            PieceRequest.Partial partial, PieceRequest.Shape.Grouped shape, ExprCompiler compiler) {
        return switch (partial.reduction()) {
            case COUNT, SUM, MIN, MAX, SPREAD, AT_MIN, AT_MAX ->
                    PartialStates.of(partial, compiler);
            case RANKS -> new RankStates(partial, shape, compiler);
            case DISTINCT_SKETCH, QUANTILE_SKETCH -> new SketchStates(partial, shape, compiler);
        };
    }

    /// A column with a text for each group that has one.
    static ColumnValues texts(int groups, IntFunction<Optional<byte[]>> text) {
        byte[][] texts = new byte[groups][];
        long[] valid = new long[Math.ceilDiv(groups, Long.SIZE)];
        for (int group = 0; group < groups; group++) {
            byte[] own = text.apply(group).orElse(null);
            texts[group] = own == null ? new byte[0] : own;
            valid[group >> 6] |= own == null ? 0 : 1L << group;
        }
        return new ColumnValues.Bytes(
                0,
                ColumnType.STRING,
                Optional.of(valid),
                texts,
                IntStream.range(0, groups).toArray());
    }

    void resize(int groups);

    /// Computes the operands for the calls that follow.
    void load(RowBlock block, @Nullable RowVector passed) throws IOException;

    /// Adds neighbouring rows of one group.
    void addStretch(int group, int from, int to) throws IOException;

    /// Adds rows of any groups.
    ///
    /// @param groups by the places in `rows`
    void addRows(int[] rows, int[] groups, int count) throws IOException;

    /// See [PieceWorker#isDueToSend].
    ///
    /// @param rounds about how many of this size the thread would need
    default boolean isDueToSend(long rounds) {
        return false;
    }

    /// What its states take beyond a few numbers for each group.
    default long sizeBytes() {
        return 0;
    }

    /// The results by group; null for a group without a value.
    List<ColumnValues> columns();
}
