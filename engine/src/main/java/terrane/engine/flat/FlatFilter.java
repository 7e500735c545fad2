package terrane.engine.flat;

import terrane.core.partition.PartitionExpr;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.ShareFilter;
import terrane.core.scan.Predicate;
import terrane.core.scan.TimeRange;
import terrane.engine.mask.Masks;
import terrane.engine.series.RowConditions;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;
import terrane.engine.series.TagValues;
import terrane.engine.statistics.RowGroup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Finds the rows of a [FlatPart] that count: by their times, their versions and the conditions on
/// tags. For one thread.
public final class FlatFilter {
    private final FlatRequest request;
    private final RowConditions onTags;
    private final List<PartitionExpr> shares = new ArrayList<>();

    public FlatFilter(FlatRequest request) {
        this.request = request;
        var plain = new ArrayList<Predicate>();
        for (var condition : request.stored().tagConditions()) {
            if (condition instanceof Predicate.InShare(int _, var share)) {
                shares.add(share);
            } else {
                plain.add(condition);
            }
        }
        var series = request.series();
        this.onTags =
                new RowConditions(
                        new SeriesRequest(series.schema(), series.columns(), List.of(), plain));
    }

    /// Whether a row of a row group may meet the conditions on tags.
    public boolean mayHold(RowGroup group) {
        return onTags.mayHold(group);
    }

    /// @param run in the pages of the part's source
    /// @param bits gets one for each row; it has [ValuePage#maskWords]
    public void test(FlatPart part, SeriesRun run, long[] bits) throws IOException {
        int first = run.firstRow();
        int count = run.to();
        if (part.times().equals(TimeRange.ALL)) {
            Arrays.fill(bits, -1);
        } else {
            var times = Objects.requireNonNull(run.pages()).page(FlatRequest.TIME, first);
            Objects.requireNonNull(times)
                    .findBetween(
                            first, first + count, part.times().from(), part.times().to(), bits);
        }
        part.hidden().clear(bits, first, first + count);
        if (!onTags.isEmpty() && Masks.firstSet(bits, 0, count) < count) {
            testTags(run, bits);
        }
        if (!shares.isEmpty() && Masks.firstSet(bits, 0, count) < count) {
            testShares(run, bits);
        }
    }

    private void testTags(SeriesRun run, long[] bits) throws IOException {
        long[] passed = new long[bits.length];
        int count = onTags.select(run, 0, run.to());
        int[] rows = onTags.selected();
        for (int i = 0; i < count; i++) {
            passed[rows[i] >> 6] |= 1L << rows[i];
        }
        Masks.and(bits, passed, bits, run.to());
    }

    /// Each row stands for a series.
    private void testShares(SeriesRun run, long[] bits) throws IOException {
        var schema = request.stored().schema();
        var tags = new ArrayList<PackedBatch.Tag>();
        for (var tag : schema.tags()) {
            tags.add(TagValues.ofRows(run.values(request.series().place(tag.id())), run.to()));
        }
        for (var share : shares) {
            var isIn = ShareFilter.of(share, schema, tags);
            for (int row = 0; row < run.to(); row++) {
                bits[row >> 6] &= isIn.test(row) ? -1 : ~(1L << row);
            }
        }
    }
}
