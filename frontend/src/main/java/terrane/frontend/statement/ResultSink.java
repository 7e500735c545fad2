package terrane.frontend.statement;

import terrane.query.result.RowSink;

/// Takes the results of the statements of one request, in order.
public interface ResultSink extends RowSink {
    /// Says how many results will come, before the first statement runs.
    ///
    /// @throws terrane.core.TerraneException.Rejected if the client cannot take so many
    void expect(int statements);

    /// Takes something that the user should know about a statement that has succeeded, before its
    /// [#affectedRows]. A protocol without a place for it drops it.
    default void notice(String text) {}

    /// Takes the result of a statement that has changed rows, or nothing.
    void affectedRows(long count);
}
