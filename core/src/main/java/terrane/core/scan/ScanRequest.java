package terrane.core.scan;

import java.util.List;
import java.util.stream.Stream;

/// A request for rows of one region.
///
/// @param columnIds in the order in which they are returned; may be empty, then only the number of
///   rows matters
/// @param predicates all must hold
/// @param limit at most this many rows; [#NO_LIMIT] for all
public record ScanRequest(
        List<Integer> columnIds, TimeRange times, List<Predicate> predicates, long limit) {
    public static final long NO_LIMIT = Long.MAX_VALUE;

    public ScanRequest {
        columnIds = List.copyOf(columnIds);
        predicates = List.copyOf(predicates);
    }

    /// The same request without rows of earlier times.
    public ScanRequest from(long time) {
        return time <= times.from()
                ? this
                : new ScanRequest(columnIds, new TimeRange(time, times.to()), predicates, limit);
    }

    /// The same request with one more condition.
    public ScanRequest and(Predicate condition) {
        return new ScanRequest(
                columnIds,
                times,
                Stream.concat(predicates.stream(), Stream.of(condition)).toList(),
                limit);
    }
}
