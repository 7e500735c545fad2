package terrane.frontend.protocol.influx;

import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;

/// The kind of a value, which a line shows by the way it is written.
public enum ValueKind {
    TAG("a tag", Semantic.TAG, ColumnType.STRING),
    FLOAT("a float field", Semantic.FIELD, ColumnType.FLOAT64),
    INTEGER("an integer field", Semantic.FIELD, ColumnType.INT64),
    UNSIGNED("an unsigned field", Semantic.FIELD, ColumnType.UINT64),
    BOOLEAN("a boolean field", Semantic.FIELD, ColumnType.BOOLEAN),
    TEXT("a string field", Semantic.FIELD, ColumnType.STRING);

    private final String words;
    private final Semantic semantic;

    @SuppressWarnings("ImmutableEnumChecker") // immutable, but core has no annotation to say so
    private final ColumnType type;

    ValueKind(String words, Semantic semantic, ColumnType type) {
        this.words = words;
        this.semantic = semantic;
        this.type = type;
    }

    /// For messages: `a float field`.
    public String words() {
        return words;
    }

    public Semantic semantic() {
        return semantic;
    }

    /// How many bytes a value has at its end that only show its kind.
    int suffixLength() {
        return this == INTEGER || this == UNSIGNED || this == TEXT ? 1 : 0;
    }

    /// The type of a column that is created for such a value.
    public ColumnType type() {
        return type;
    }
}
