package terrane.engine.flat;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.Predicate;
import terrane.core.scan.TimeRange;
import terrane.engine.mask.Masks;
import terrane.engine.series.RowConditions;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;
import terrane.engine.statistics.RowGroup;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Finds the rows of a [FlatPart] that count: by their times, their versions and the conditions on
/// tags. For one thread.
public final class FlatFilter {
    private final RowConditions onTags;

    /// The part that was tested last, and its [OwnRows].
    private @Nullable FlatPart ownPart;

    private long[] own = new long[0];

    public FlatFilter(FlatRequest request) {
        var plain =
                request.stored().tagConditions().stream()
                        .filter(condition -> !(condition instanceof Predicate.InShare))
                        .toList();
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
        if (part.own().isPresent() && Masks.firstSet(bits, 0, count) < count) {
            keepOwn(part, run, bits);
        }
        if (!onTags.isEmpty() && Masks.firstSet(bits, 0, count) < count) {
            testTags(run, bits);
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

    private void keepOwn(FlatPart part, SeriesRun run, long[] bits) throws IOException {
        if (!part.equals(ownPart)) {
            own = part.own().orElseThrow().in(part);
            ownPart = part;
        }
        long[] ofRun = new long[bits.length];
        Masks.copy(own, run.firstRow() - part.from(), ofRun, run.to());
        Masks.and(bits, ofRun, bits, run.to());
    }
}
