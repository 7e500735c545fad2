package terrane.engine.statistics;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;

/// Computes something once for each row group, of which a scan asks again for each series. Not
/// thread-safe.
public final class RowGroupMemo<T> {
    private final Function<RowGroup, T> function;

    /// The runs of a slice come from several files by turns.
    private final Map<RowGroup, T> results = new WeakHashMap<>();

    private @Nullable RowGroup last;
    private @Nullable T ofLast;

    public RowGroupMemo(Function<RowGroup, T> function) {
        this.function = function;
    }

    public T of(RowGroup group) {
        if (ofLast == null || !group.equals(last)) {
            ofLast = results.computeIfAbsent(group, function);
            last = group;
        }
        return ofLast;
    }
}
