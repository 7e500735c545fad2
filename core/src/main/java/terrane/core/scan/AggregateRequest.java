package terrane.core.scan;

import terrane.core.table.Column;
import terrane.core.table.TableSchema;

import java.util.List;
import java.util.stream.Stream;

/// A request for aggregates of a region's rows, grouped by time and tags.
///
/// @param times only rows of these times count
/// @param conditions on tags and fields; all must hold
/// @param bucketLength how long each group's span of time is, in units of the time index, counted
///   from 1970; 0 for one span
/// @param tagIds the tags by which rows are grouped
/// @param aggregates at least one
/// @param newestGroups if not 0, only the groups of the newest spans of time matter: of as many
///   spans as have so many groups together
public record AggregateRequest(
        TimeRange times,
        List<Predicate> conditions,
        long bucketLength,
        List<Integer> tagIds,
        List<Aggregate> aggregates,
        long newestGroups) {
    public AggregateRequest {
        conditions = List.copyOf(conditions);
        tagIds = List.copyOf(tagIds);
        aggregates = List.copyOf(aggregates);
    }

    /// The same request without rows of earlier times.
    public AggregateRequest from(long time) {
        return time <= times.from() ? this : during(new TimeRange(time, times.to()));
    }

    /// The same request with one more condition.
    public AggregateRequest and(Predicate condition) {
        var all = Stream.concat(conditions.stream(), Stream.of(condition)).toList();
        return new AggregateRequest(times, all, bucketLength, tagIds, aggregates, newestGroups);
    }

    /// The same request for other times.
    public AggregateRequest during(TimeRange other) {
        return new AggregateRequest(
                other, conditions, bucketLength, tagIds, aggregates, newestGroups);
    }

    /// Whether it asks for nothing but the last values of groups by tags.
    public boolean needsOnlyLastValues() {
        return bucketLength == 0
                && !tagIds.isEmpty()
                && aggregates.stream()
                        .map(Aggregate::function)
                        .allMatch(each -> each.isPoint() && !each.isFirst());
    }

    /// A request for all columns that must be read.
    public ScanRequest columns(TableSchema schema) {
        var ids =
                Stream.concat(
                        schema.tags().stream().map(Column::id),
                        aggregates.stream().map(Aggregate::columnId));
        return new ScanRequest(ids.distinct().toList(), times, conditions, ScanRequest.NO_LIMIT);
    }

    /// What is computed of the values that are not null. Each result comes with the number of
    /// values, so that an average is a sum.
    ///
    /// `FIRST` and `LAST` are the values at the least and the greatest time; of several values at
    /// that time the greatest, as integers or bits. In a request each is followed by `FIRST_TIME`
    /// or `LAST_TIME` of the same column, with which results are combined.
    public enum Function {
        COUNT,
        SUM,
        MIN,
        MAX,
        FIRST,
        LAST,
        FIRST_TIME,
        LAST_TIME;

        /// Whether this is about the one value at the first or the last time.
        public boolean isPoint() {
            return switch (this) {
                case COUNT, SUM, MIN, MAX -> false;
                case FIRST, LAST, FIRST_TIME, LAST_TIME -> true;
            };
        }

        public boolean isFirst() {
            return this == FIRST || this == FIRST_TIME;
        }

        /// For code that computes from all values.
        public IllegalArgumentException unexpected() {
            return new IllegalArgumentException(this + " needs the times of the values");
        }

        /// Whether the value at a time takes the place of another one.
        public boolean replaces(long time, long value, long otherTime, long otherValue) {
            return time == otherTime ? value > otherValue : time < otherTime == isFirst();
        }
    }

    /// @param columnId a field with 64-bit integers, narrower ones, or 64-bit floating-point
    ///   numbers; or the time index, for all but its sum
    public record Aggregate(Function function, int columnId) {}
}
