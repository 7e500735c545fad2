/// Recognizes a SELECT that is sorted by time and has a LIMIT, and makes its statements for single
/// intervals of time. Each row or group of its result belongs to exactly one interval.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.limit;
