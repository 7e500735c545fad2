package terrane.frontend.read.pushdown;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.result.RowSink;
import terrane.query.sql.limit.SubqueryStage;

import java.util.ArrayList;
import java.util.List;

/// Collects a small result whose columns are texts.
public final class CollectedTexts implements RowSink {
    private final List<List<@Nullable String>> rows = new ArrayList<>();
    private long characters;

    @Override
    public void begin(Schema columns) {
        rows.clear();
        characters = 0;
    }

    @Override
    public void add(VectorSchemaRoot more) {
        for (int row = 0;
                row < more.getRowCount() && characters <= SubqueryStage.CHARACTERS_MAX;
                row++) {
            var texts = new ArrayList<@Nullable String>();
            for (var column : more.getFieldVectors()) {
                String text = column.isNull(row) ? null : column.getObject(row).toString();
                characters += 4 + (text == null ? 0 : text.length());
                texts.add(text);
            }
            rows.add(texts);
        }
    }

    /// @throws TerraneException.Rejected with code UNSUPPORTED if the result was not small
    public List<List<@Nullable String>> rows() {
        if (characters > SubqueryStage.CHARACTERS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "the rows of a subquery have more than %d characters",
                    SubqueryStage.CHARACTERS_MAX);
        }
        return rows;
    }

    @Override
    public void flush() {}

    @Override
    public void end() {}

    @Override
    public boolean hasSent() {
        return false;
    }
}
