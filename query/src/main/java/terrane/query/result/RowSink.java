package terrane.query.result;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.core.scan.TextFormat;

import java.nio.ByteBuffer;
import java.util.Optional;

/// Takes the result of one query as it comes, in batches of Arrow vectors. Each protocol has a sink
/// of its own.
public interface RowSink {
    /// Begins the result. If a query starts again, this is called again before [#end], and the rows
    /// since the last call are forgotten.
    void begin(Schema columns);

    /// Takes some rows. They stay the caller's. Does not block.
    void add(VectorSchemaRoot rows);

    /// Takes some rows of which some columns are codes of a dictionary.
    default void add(VectorSchemaRoot rows, DictionaryProvider dictionaries) {
        ArrowCells.decode(rows, dictionaries, this::add);
    }

    /// The text that [#add(ByteBuffer, long)] takes; empty if this sink takes vectors only.
    default Optional<TextFormat> textFormat() {
        return Optional.empty();
    }

    /// Takes some text of rows, which may end within a row. May block as [#flush] does.
    ///
    /// @param text stays the caller's
    /// @param rowCount to add to those of the result
    default void add(ByteBuffer text, long rowCount) {
        throw new UnsupportedOperationException("this sink takes no text");
    }

    /// Gives the sink time to pass rows on. May block while a client reads slowly.
    ///
    /// @throws terrane.core.TerraneException if the client has gone
    void flush();

    /// Says how a part of the query runs, for `EXPLAIN ANALYZE`.
    default void note(String text) {}

    /// The result is complete.
    void end();

    /// Whether a client has received rows. Then the query cannot start again.
    boolean hasSent();
}
