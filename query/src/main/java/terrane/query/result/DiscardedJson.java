package terrane.query.result;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;
import org.apache.arrow.vector.types.pojo.Schema;

import java.util.Optional;

/// Writes a result, and forgets it. For warm-ups.
public final class DiscardedJson implements RowSink {
    private final ResultWriter writer =
            ResultFormat.GREPTIMEDB_V1.writer(
                    new JsonBuffer(),
                    new ResultFormat.Options(Optional.empty(), ArrowCompression.NONE));
    private long rowCount;

    @Override
    public void begin(Schema columns) {
        writer.begin(0, columns);
    }

    @Override
    public void add(VectorSchemaRoot rows) {
        add(rows, new MapDictionaryProvider());
    }

    @Override
    public void add(VectorSchemaRoot rows, DictionaryProvider dictionaries) {
        writer.add(rows, dictionaries, rowCount == 0);
        rowCount += rows.getRowCount();
    }

    public long rowCount() {
        return rowCount;
    }

    @Override
    public void flush() {}

    @Override
    public void end() {
        writer.end(rowCount);
        writer.finish(0);
    }

    @Override
    public boolean hasSent() {
        return false;
    }
}
