package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.engine.memtable.SeriesTable;

import java.util.BitSet;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.ToLongFunction;

/// Computes something of a tag once for each of its values in a source.
final class TagMemo {
    private final int columnId;
    private final ToLongFunction<byte[]> function;

    /// A merge takes its runs from some sources by turns. Those that are read must not stay in
    /// memory.
    private final Map<SeriesTable.View, Results> results = new WeakHashMap<>();

    private @Nullable Source last;

    private record Results(long[] values, BitSet known) {}

    /// @param tag null if the source is older than the column
    private record Source(
            SeriesTable.View series,
            SeriesTable.@Nullable TagView tag,
            long[] results,
            BitSet known) {}

    TagMemo(int columnId, ToLongFunction<byte[]> function) {
        this.columnId = columnId;
        this.function = function;
    }

    private Source source(RowBlock block) {
        var source = last;
        if (source == null || !source.series().equals(block.series())) {
            source = open(block.series());
            last = source;
        }
        return source;
    }

    private Source open(SeriesTable.View series) {
        var tag = series.tag(columnId).orElse(null);
        var own =
                results.computeIfAbsent(
                        series,
                        _ ->
                                new Results(
                                        new long[tag == null ? 0 : tag.valueCount()],
                                        new BitSet()));
        return new Source(series, tag, own.values(), own.known());
    }

    /// The tag of a block's series; null for null.
    byte @Nullable [] value(RowBlock block) {
        var tag = source(block).tag();
        int code = tag == null ? 0 : tag.codes()[block.number()];
        return tag == null || code == 0 ? null : tag.value(code - 1);
    }

    /// @param into gets the function's result in each row, or null
    RowVector apply(RowBlock block, RowVector into) {
        var source = source(block);
        var tag = source.tag();
        int at = tag == null ? -1 : tag.codes()[block.number()] - 1;
        if (tag == null || at < 0) {
            return into.nulls(block.count());
        }
        if (!source.known().get(at)) {
            source.results()[at] = function.applyAsLong(block.unpack(tag, at));
            source.known().set(at);
        }
        return into.constant(block.count(), source.results()[at]);
    }
}
