/// Computes the pieces of statements from runs of rows: expressions, groups and the first rows of
/// an order (`docs/protocols/pushdown.md`). No class is thread-safe; each thread has a
/// `PieceWorker`. A value that DuckDB would refuse ends in an `ArithmeticException`.
@org.jspecify.annotations.NullMarked
package terrane.engine.compute;
