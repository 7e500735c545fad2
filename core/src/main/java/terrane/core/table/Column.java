package terrane.core.table;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// One column of a table.
///
/// @param id unique in its table for ever; the order of creation
/// @param semantic what the column is for
/// @param nullable false for the time index
/// @param defaultValue for new rows that give no value; empty for null
/// @param initialValue of the rows that are older than the column; empty for null
/// @param attributes what Terrane keeps and shows without using it, such as the comment
public record Column(
        int id,
        String name,
        ColumnType type,
        Semantic semantic,
        boolean nullable,
        Optional<ColumnDefault> defaultValue,
        Optional<InitialValue> initialValue,
        SortedMap<String, String> attributes) {

    /// The name of the attribute that holds the comment.
    public static final String COMMENT = "comment";

    /// The attribute of a JSON column whose values are arrays of so many floats.
    public static final String VECTOR = "vector";

    /// The name of the attribute that holds the options of a FULLTEXT INDEX.
    public static final String FULLTEXT = "fulltext_index";

    /// The same of a SKIPPING INDEX.
    public static final String SKIPPING = "skipping_index";

    /// The attribute with the zone in which a DATE column takes the day of its default `now()`; UTC
    /// without it.
    public static final String DEFAULT_ZONE = "default_zone";

    /// The attribute of the time index with the time at which the table was created, in seconds
    /// since 1970. Tables of older releases have none.
    public static final String TABLE_CREATED = "table_created";

    /// The attribute of a column in `PARTITION ON COLUMNS (…) ()`, which makes one region.
    public static final String PARTITION = "partition_column";

    /// The attribute of a column that was declared `TIMESTAMPTZ`. Its values are those of any other
    /// time; PostgreSQL's clients get them with their offset.
    public static final String ZONED = "zoned";

    public Column {
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    public Column(int id, String name, ColumnType type, Semantic semantic, boolean nullable) {
        this(
                id,
                name,
                type,
                semantic,
                nullable,
                Optional.empty(),
                Optional.empty(),
                Collections.emptySortedMap());
    }

    /// See [#ZONED].
    public boolean isZoned() {
        return type.isTimestamp() && attributes.containsKey(ZONED);
    }

    public Column renamed(String to) {
        return new Column(id, to, type, semantic, nullable, defaultValue, initialValue, attributes);
    }

    public Column withAttribute(String attribute, String value) {
        var all = new TreeMap<>(attributes);
        all.put(attribute, value);
        return new Column(id, name, type, semantic, nullable, defaultValue, initialValue, all);
    }

    /// What rows have that were written before there was the column. It never changes.
    ///
    /// @param version the first schema version with the column
    public record InitialValue(int version, Literal value) {}

    /// Whether rows of that schema version have the initial value, because they were written before
    /// there was the column.
    public boolean isOlder(int schemaVersion) {
        return initialValue.isPresent() && schemaVersion < initialValue.get().version();
    }

    /// What a column is for.
    public enum Semantic {
        /// Part of the primary key.
        TAG(1),
        /// A measured value.
        FIELD(2),
        /// The time index, one for each table.
        TIMESTAMP(3);

        private final int tag;

        Semantic(int tag) {
            this.tag = tag;
        }

        public int tag() {
            return tag;
        }

        public static Optional<Semantic> ofTag(int tag) {
            return java.util.Arrays.stream(values()).filter(s -> s.tag == tag).findFirst();
        }
    }

    /// The type as DESCRIBE shows it.
    public String typeLabel() {
        return attributes.containsKey(VECTOR)
                ? "Vector(" + attributes.get(VECTOR) + ")"
                : type.label();
    }

    /// Whether data files have an index of the words of this column.
    public boolean hasWordIndex() {
        return semantic() == Semantic.FIELD
                && type().equals(ColumnType.STRING)
                && (attributes().containsKey(FULLTEXT) || attributes().containsKey(SKIPPING));
    }
}
