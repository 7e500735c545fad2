package terrane.query.execute;

import java.util.Optional;

/// Returns the rows of one scan over all regions of a table, in no particular order.
public interface ChunkStream extends AutoCloseable {
    /// Waits for the next part.
    ///
    /// @return empty at the end
    /// @throws terrane.core.TerraneException if a region cannot be read
    Optional<Chunk> next() throws InterruptedException;

    /// Ends the scan, even if it has more rows.
    @Override
    void close();
}
