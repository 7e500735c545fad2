/// Recognizes a SELECT whose LIMIT needs only a part of its table, and makes the statements that
/// find and read this part: intervals of time, ranges of sort keys, and subqueries that run first.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.limit;
