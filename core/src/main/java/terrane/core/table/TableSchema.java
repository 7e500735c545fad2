package terrane.core.table;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.time.Durations;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The columns of a table at one version. Column order is the order in which users see them.
///
/// @param version from 1, growing by one with each change
/// @param columns at least the time index; primary key columns in key order by their position
/// @param nextColumnId higher than the id of every column that the table ever had, because older
///   files still have the columns that were dropped
/// @param options as written in `WITH (…)`, validated before they came here
public record TableSchema(
        int version,
        List<Column> columns,
        MergeMode mergeMode,
        int nextColumnId,
        SortedMap<String, String> options) {
    /// The option with the time that rows live.
    public static final String TTL = "ttl";

    /// The option in which the metasrv keeps the [#TTL] of the table's database.
    public static final String DATABASE_TTL = "database.ttl";

    /// The value of [#TTL] with which rows never expire.
    public static final String FOREVER = "forever";

    /// How `ttl = 'instant'` is stored, with which a table keeps no rows. Older releases read it as
    /// a nanosecond.
    public static final String INSTANT = "0s1ns";

    private static final int FORM = 1;

    public TableSchema {
        columns = List.copyOf(columns);
        options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
    }

    /// The schema of a table that never had other columns.
    public TableSchema(int version, List<Column> columns, MergeMode mergeMode) {
        this(
                version,
                columns,
                mergeMode,
                columns.stream().mapToInt(Column::id).max().orElse(0) + 1,
                Collections.emptySortedMap());
    }

    public TableSchema withOptions(SortedMap<String, String> given) {
        return new TableSchema(version, columns, mergeMode, nextColumnId, given);
    }

    /// A loop without a stream, because every column of every batch needs it.
    public Optional<Column> column(String name) {
        for (var column : columns) {
            if (column.name().equals(name)) {
                return Optional.of(column);
            }
        }
        return Optional.empty();
    }

    /// Finds a column whose name differs from this one only in upper and lower case. A table must
    /// not have both, because DuckDB ignores case in column names.
    public Optional<Column> namesake(String name) {
        return columns.stream()
                .filter(column -> column.name().equalsIgnoreCase(name))
                .filter(column -> !column.name().equals(name))
                .findFirst();
    }

    /// Searches outwards from the column's place in a table that was never changed.
    public Optional<Column> column(int id) {
        int above = Math.clamp(id, 0, columns.size());
        for (int below = above - 1; below >= 0 || above < columns.size(); below--, above++) {
            if (below >= 0 && columns.get(below).id() == id) {
                return Optional.of(columns.get(below));
            }
            if (above < columns.size() && columns.get(above).id() == id) {
                return Optional.of(columns.get(above));
            }
        }
        return Optional.empty();
    }

    /// How long rows live, by the option `ttl`; empty for ever.
    public Optional<Duration> ttl() {
        return Optional.ofNullable(options.getOrDefault(TTL, options.get(DATABASE_TTL)))
                .filter(text -> !text.equals(FOREVER))
                .map(text -> Durations.parse(TTL, text));
    }

    /// Whether the table has `ttl = 'instant'`.
    public boolean keepsNoRows() {
        return INSTANT.equals(options.get(TTL));
    }

    /// The options as a statement would give them.
    public SortedMap<String, String> writtenOptions() {
        var written = new TreeMap<>(options);
        written.remove(AppendSwitch.PREPARING);
        written.keySet().removeIf(DroppedMetric::isOption);
        written.replace(TTL, INSTANT, "instant");
        return written;
    }

    public Column timeIndex() {
        for (var column : columns) {
            if (column.semantic() == Column.Semantic.TIMESTAMP) {
                return column;
            }
        }
        throw new NoSuchElementException("the table has no time index");
    }

    /// The primary key without the time index, in order; may be empty.
    public List<Column> tags() {
        return columns.stream().filter(column -> column.semantic() == Column.Semantic.TAG).toList();
    }

    public List<Column> fields() {
        return columns.stream()
                .filter(column -> column.semantic() == Column.Semantic.FIELD)
                .toList();
    }

    public void encode(ByteWriter out) {
        out.u8(FORM).varint(version).u8(mergeMode.tag()).varint(nextColumnId);
        out.list(columns, TableSchema::encodeColumn);
        TableCodec.options(out, options);
    }

    public static void encodeColumn(ByteWriter out, Column column) {
        column.type().encode(out.varint(column.id()).string(column.name()));
        out.u8(column.semantic().tag()).bool(column.nullable());
        out.optional(column.defaultValue(), ColumnDefault::encode);
        out.optional(
                column.initialValue(),
                (o, initial) -> TableCodec.literal(o.varint(initial.version()), initial.value()));
        TableCodec.options(out, column.attributes());
    }

    public static TableSchema decode(ByteReader in) {
        in.version(FORM, "table schema");
        int version = in.varint32();
        var mode = MergeMode.ofTag(in.u8()).orElseThrow(() -> in.corrupt("unknown merge mode"));
        int nextColumnId = in.varint32();
        return new TableSchema(
                version,
                in.list(TableSchema::decodeColumn),
                mode,
                nextColumnId,
                TableCodec.options(in));
    }

    public static Column decodeColumn(ByteReader in) {
        int id = in.varint32();
        String name = in.string();
        var type = ColumnType.decode(in);
        var semantic =
                Column.Semantic.ofTag(in.u8()).orElseThrow(() -> in.corrupt("unknown semantic"));
        return new Column(
                id,
                name,
                type,
                semantic,
                in.bool(),
                in.optional(ColumnDefault::decode),
                in.optional(
                        each -> new Column.InitialValue(each.varint32(), TableCodec.literal(each))),
                TableCodec.options(in));
    }
}
