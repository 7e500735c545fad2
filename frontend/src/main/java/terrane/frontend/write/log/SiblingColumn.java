package terrane.frontend.write.log;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.util.List;

/// A column for the values of a field that do not fit the type which its first values gave it:
/// `amount__float` has 10.5, if `amount` has 10. No stored value and no type changes.
public enum SiblingColumn {
    INT("__int"),
    FLOAT("__float"),
    TEXT("__text");

    /// The attribute of a column whose type followed from values.
    private static final String INFERRED = "inferred";

    private final String suffix;

    SiblingColumn(String suffix) {
        this.suffix = suffix;
    }

    /// The one that holds this value unchanged.
    static SiblingColumn of(Object value) {
        return switch (value) {
            case Integer _, Long _ -> INT;
            case Double _ -> FLOAT;
            default -> TEXT;
        };
    }

    public String nameBeside(String first) {
        return first + suffix;
    }

    Column beside(Column first) {
        var type =
                switch (this) {
                    case INT -> ColumnType.INT64;
                    case FLOAT -> ColumnType.FLOAT64;
                    case TEXT -> ColumnType.STRING;
                };
        return LogRow.field(nameBeside(first.name()), type);
    }

    /// The name of the field whose values a column has.
    ///
    /// @param columns the names of all columns of its table
    public static String fieldOf(String column, List<String> columns) {
        for (var sibling : values()) {
            if (column.endsWith(sibling.suffix)) {
                var first = column.substring(0, column.length() - sibling.suffix.length());
                return columns.contains(first) ? first : column;
            }
        }
        return column;
    }

    static Column markInferred(Column column) {
        return column.withAttribute(INFERRED, "");
    }

    /// Whether nobody has chosen the type of this column. Earlier releases did not mark that, so
    /// the types that values give count as inferred in a table of the shape that logs create.
    static boolean isInferred(Column column, TableSchema schema) {
        var time = schema.timeIndex();
        return column.attributes().containsKey(INFERRED)
                || (schema.mergeMode() == MergeMode.APPEND
                        && time.name().equals(LogRow.TIME)
                        && time.type().equals(ColumnType.TIMESTAMP_NANOSECOND)
                        && List.of(ColumnType.INT64, ColumnType.FLOAT64, ColumnType.BOOLEAN)
                                .contains(column.type()));
    }
}
