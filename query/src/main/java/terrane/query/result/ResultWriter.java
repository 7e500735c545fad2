package terrane.query.result;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.core.scan.TextFormat;

import java.util.Optional;

/// Writes the results of one request to a [JsonBuffer] in one [ResultFormat]. The caller empties
/// the buffer between two calls when it likes.
public interface ResultWriter {
    /// Writes the result of a statement without rows.
    ///
    /// @param statement its number, from 0
    void affectedRows(int statement, long count);

    /// Takes a notice for the next [#affectedRows], if the format has a place for it.
    default void notice(String text) {}

    /// Begins a result. If the query starts again, the caller removes what was written since the
    /// last call, and calls this once more.
    ///
    /// @param statement its number, from 0
    void begin(int statement, Schema schema);

    /// @param rows stay the caller's
    /// @param isFirst whether the result has no rows before these
    void add(VectorSchemaRoot rows, boolean isFirst);

    /// Adds rows of which some columns are codes of a dictionary.
    default void add(VectorSchemaRoot rows, DictionaryProvider dictionaries, boolean isFirst) {
        ArrowCells.decode(rows, dictionaries, plain -> add(plain, isFirst));
    }

    /// How datanodes can write the rows of a result, so that the caller adds them to the buffer in
    /// place of [#add]; empty if they cannot.
    default Optional<TextFormat> textFormat() {
        return Optional.empty();
    }

    /// Ends a result.
    void end(long rowCount);

    /// Ends the response.
    void finish(long millis);
}
