package terrane.query.plan;

import terrane.core.scan.AggregateRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.TimeRange;
import terrane.core.table.Table;

import java.util.List;

/// A SELECT of aggregates by time and tags, as dashboards ask. Datanodes answer it without DuckDB.
///
/// @param outputs the columns of the result
/// @param isGrouped whether there is a GROUP BY; without it the result has one row, even if the
///   table is empty
/// @param limit at most this many rows
public record AggregateQuery(
        Table table,
        AggregateRequest request,
        List<Output> outputs,
        boolean isGrouped,
        List<Order> orders,
        long limit)
        implements TableQuery {
    @Override
    public TimeRange times() {
        return request.times();
    }

    @Override
    public List<Predicate> predicates() {
        return request.conditions();
    }

    /// How a result shows the begin of a span of time.
    public enum BucketForm {
        TIMESTAMP("TimestampMicrosecond"),
        /// Since 1970.
        WHOLE_SECONDS("Int64"),
        REAL_SECONDS("Float64");

        private final String type;

        BucketForm(String type) {
            this.type = type;
        }

        /// As results name it.
        public String type() {
            return type;
        }
    }

    /// A column of the result.
    public sealed interface Output {
        /// The begin of a span of time.
        record Bucket(String name, BucketForm form) implements Output {}

        /// @param tag its place among the tags by which rows are grouped
        record Tag(String name, int tag) implements Output {}

        /// @param aggregate its place in the request
        /// @param isAverage whether the result is divided by the number of values
        /// @param isDouble whether the column has floating-point numbers
        /// @param type as results name it, for example `Int64`
        record Value(String name, int aggregate, boolean isAverage, boolean isDouble, String type)
                implements Output {}

        String name();
    }

    /// @param output its place in the result
    public record Order(int output, boolean isDescending) {}
}
