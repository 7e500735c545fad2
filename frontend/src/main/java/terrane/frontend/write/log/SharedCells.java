package terrane.frontend.write.log;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Makes the rows of a request share their equal columns and cells. These live until the request is
/// written, and collections would otherwise spend most of its time on copying them. For one thread.
final class SharedCells {
    /// By the name of its column.
    private final Map<String, LogRow.Cell> last = new HashMap<>();

    /// @return how many cells of the row are still its own
    int share(LogRow row) {
        var cells = row.cells();
        int own = 0;
        for (int i = 0; i < cells.size(); i++) {
            var cell = cells.get(i);
            var before = last.get(cell.column().name());
            if (before != null && before.column().equals(cell.column())) {
                if (before.origin() == cell.origin() && isSame(before.value(), cell.value())) {
                    cells.set(i, before);
                    continue;
                }
                cell = new LogRow.Cell(before.column(), cell.value(), cell.origin());
                cells.set(i, cell);
            }
            last.put(cell.column().name(), cell);
            own++;
        }
        return own;
    }

    /// Equal maps may have their keys in another order, which their JSON shows.
    @SuppressWarnings("ReferenceEquality") // so only the very same map counts
    private static boolean isSame(Object first, Object second) {
        return first == second
                || switch (first) {
                    case Map<?, ?> map -> map.isEmpty() && first.equals(second);
                    case List<?> list -> list.isEmpty() && first.equals(second);
                    default -> first.equals(second);
                };
    }
}
