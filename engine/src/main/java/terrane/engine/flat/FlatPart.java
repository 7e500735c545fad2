package terrane.engine.flat;

import terrane.core.scan.TimeRange;
import terrane.engine.merge.RowRanges;
import terrane.engine.series.SortedSource;

import java.util.Optional;
import java.util.function.Supplier;

/// Neighbouring rows of a flat source.
///
/// @param source opens it for one thread
/// @param to the row behind the last; it may lie behind the source
/// @param times rows of other times do not count
/// @param hidden do not count either
/// @param own present if some rows may belong to other regions
public record FlatPart(
        Supplier<SortedSource> source,
        int from,
        int to,
        TimeRange times,
        RowRanges hidden,
        Optional<OwnRows> own) {
    public static FlatPart whole(
            Supplier<SortedSource> source,
            TimeRange times,
            RowRanges hidden,
            Optional<OwnRows> own) {
        return new FlatPart(source, 0, Integer.MAX_VALUE, times, hidden, own);
    }

    /// The row behind the last, in the opened source.
    public int endIn(SortedSource opened) {
        return Math.min(to, opened.endRow(0));
    }

    /// Equal for the parts of one source.
    public SortedSource.Opening opening() {
        return new FlatOpening(source);
    }

    private record FlatOpening(Supplier<SortedSource> source) implements SortedSource.Opening {
        @Override
        public SortedSource open() {
            return source.get();
        }
    }
}
