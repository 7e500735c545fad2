package terrane.sim.engine;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.partition.PartitionExpr;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.ShareFilter;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.FileColumn;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// One row with its version. Values are text; a null value is absent.
///
/// @param state as in [FileColumn#STATE]
/// @param values by column id
record PlainRow(long offset, int number, int state, long time, Map<Integer, String> values) {
    static final Comparator<PlainRow> BY_VERSION =
            Comparator.comparingLong(PlainRow::offset).thenComparingInt(PlainRow::number);

    PlainRow {
        values = new TreeMap<>(values);
    }

    /// Returns the primary key and the time. Rows with the same key are versions of one row.
    String key(TableSchema schema) {
        var key = new StringBuilder(Long.toString(time));
        for (Column tag : schema.tags()) {
            key.append('|').append(values.get(tag.id()));
        }
        return key.toString();
    }

    /// The same row under another version.
    PlainRow at(long newOffset) {
        return new PlainRow(newOffset, number, state, time, values);
    }

    String text(Column tag) {
        return values.getOrDefault(tag.id(), "");
    }

    boolean isIn(PartitionExpr share, TableSchema schema) {
        var tags =
                schema.tags().stream()
                        .map(tag ->
                                new PackedBatch.Tag(
                                        tag.id(),
                                        tag.type(),
                                        new byte[][] {text(tag).getBytes(StandardCharsets.UTF_8)},
                                        new int[] {1}))
                        .toList();
        return ShareFilter.of(share, schema, tags).test(0);
    }

    void encode(ByteWriter out) {
        out.varint(offset).varint(number).u8(state).signed(time);
        out.list(
                values.entrySet(), (o, entry) -> o.varint(entry.getKey()).string(entry.getValue()));
    }

    static PlainRow decode(ByteReader in) {
        long offset = in.varint();
        int number = in.varint32();
        int state = in.u8();
        long time = in.signed();
        var values = new TreeMap<Integer, String>();
        in.list(i -> values.put(i.varint32(), i.string()));
        return new PlainRow(offset, number, state, time, values);
    }

    /// Merges the versions of each row by the table's merge mode.
    static List<PlainRow> merged(List<PlainRow> rows, TableSchema schema) {
        return switch (schema.mergeMode()) {
            case APPEND -> rows;
            case LAST_ROW -> latest(rows, schema, false);
            case LAST_NON_NULL -> latest(rows, schema, true);
        };
    }

    private static List<PlainRow> latest(
            List<PlainRow> rows, TableSchema schema, boolean keepValues) {
        var byKey = new TreeMap<String, PlainRow>();
        var ordered = new ArrayList<>(rows);
        ordered.sort(BY_VERSION);
        for (var row : ordered) {
            var before = Optional.ofNullable(byKey.get(row.key(schema)));
            byKey.put(row.key(schema), keepValues ? row.over(before) : row);
        }
        return List.copyOf(byKey.values());
    }

    private PlainRow over(Optional<PlainRow> before) {
        if (before.isEmpty() || state != FileColumn.ORDINARY) {
            return this;
        }
        var all = new TreeMap<>(before.get().values);
        all.putAll(values);
        int since =
                before.get().state == FileColumn.ORDINARY
                        ? FileColumn.ORDINARY
                        : FileColumn.REWRITTEN;
        return new PlainRow(offset, number, since, time, all);
    }
}
