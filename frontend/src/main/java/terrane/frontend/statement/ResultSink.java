package terrane.frontend.statement;

import terrane.query.result.RowSink;

/// Takes the results of the statements of one request, in order.
public interface ResultSink extends RowSink {
    /// Says how many results will come, before the first statement runs.
    ///
    /// @throws terrane.core.TerraneException.Rejected if the client cannot take so many
    void expect(int statements);

    /// Takes the result of a statement that has changed rows, or nothing.
    void affectedRows(long count);
}
