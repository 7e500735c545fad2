package terrane.query.result;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

import java.util.List;

/// Makes one result of those of several queries with the same columns.
public final class AppendingSink implements RowSink {
    private final RowSink whole;
    private List<ArrowType> types = List.of();
    private long earlierRows;
    private long rows;

    public AppendingSink(RowSink whole) {
        this.whole = whole;
    }

    @Override
    public void begin(Schema columns) {
        var own = columns.getFields().stream().map(Field::getType).toList();
        if (earlierRows + rows == 0) {
            types = own;
            whole.begin(columns);
        } else if (rows > 0 || !own.equals(types)) {
            throw new IllegalStateException(
                    "a result cannot go on: rows=%d types=%s before=%s"
                            .formatted(rows, own, types));
        }
    }

    @Override
    public void add(VectorSchemaRoot more) {
        rows += more.getRowCount();
        whole.add(more);
    }

    @Override
    public void add(VectorSchemaRoot more, DictionaryProvider dictionaries) {
        rows += more.getRowCount();
        whole.add(more, dictionaries);
    }

    @Override
    public void flush() {
        whole.flush();
    }

    /// Leaves the whole result open.
    @Override
    public void end() {}

    /// The rows of one query cannot be taken back without those before them.
    @Override
    public boolean hasSent() {
        return rows > 0;
    }

    /// Prepares for the next query.
    ///
    /// @return how many rows the last one has added
    public long next() {
        long added = rows;
        earlierRows += added;
        rows = 0;
        return added;
    }
}
