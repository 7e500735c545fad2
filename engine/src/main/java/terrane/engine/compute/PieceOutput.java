package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.TimeRange;
import terrane.engine.statistics.RowGroup;

import java.io.IOException;

/// Keeps what a piece wants of the rows that pass its filters.
interface PieceOutput {
    /// @param passed true for the rows that count; null if all do
    void add(RowBlock block, @Nullable RowVector passed) throws IOException;

    /// Whether a row of some times could change the result.
    default boolean wants(TimeRange times) {
        return true;
    }

    /// Whether a row of a series could change the result.
    ///
    /// @param series has only its tags
    default boolean wants(RowBlock series) throws IOException {
        return true;
    }

    /// Whether a row of the series at hand in a row group could change the result.
    default boolean wants(RowGroup group) {
        return true;
    }

    /// Whether the newest rows of a series may make the others needless.
    default boolean wantsNewestFirst() {
        return false;
    }

    /// No earlier row of the series at hand could change the result.
    default long oldestWanted() {
        return Long.MIN_VALUE;
    }

    /// See [PieceWorker#expect].
    default void expect(long rows) {}

    /// Into how many groups it has put the series.
    default int seriesGroupCount() {
        return 0;
    }

    default int groupCount() {
        return 0;
    }

    /// Which part of the room for groups is taken. It gives up beyond 1.
    default double fullness() {
        return 0;
    }

    /// How many rows these groups have in the result.
    default long groupRowCount() {
        return groupCount();
    }

    /// See [PieceWorker#isDueToSend].
    default boolean isDueToSend() {
        return false;
    }

    /// About what it holds, and what that takes to be sent.
    long sizeBytes();

    PieceWorker.Found result() throws IOException;
}
