package terrane.query.execute;

import terrane.query.plan.CutSelect;

import java.util.List;
import java.util.Optional;

/// Has the regions compute pieces. Those of one call share a snapshot in each region.
public interface PieceSource {
    /// Sends the first requests, and does not wait for them.
    ///
    /// @param pieces whose requests need no more constants
    Parts compute(List<CutSelect.Piece> pieces) throws InterruptedException;

    /// See [terrane.core.FormatLevel#PERIODS].
    default boolean takesPeriods() {
        return false;
    }

    /// From now on no piece is refused because DuckDB would read its rows faster on a datanode.
    default void takeAllRows() {}

    /// @param piece its place in the list
    /// @param rows without dictionaries
    record Part(int piece, Chunk rows) {}

    interface Parts extends AutoCloseable {
        /// @return empty at the end
        Optional<Part> next() throws InterruptedException;

        @Override
        void close();
    }
}
