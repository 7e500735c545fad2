package terrane.core.table;

import java.util.List;

/// Defines the ordinary table with the exemplars of all metrics of a database (decision 0071). Its
/// first four columns are those of a physical table.
public final class ExemplarTable {
    public static final String NAME = "__exemplars";

    /// In nanoseconds. The part below a millisecond is a hash of the exemplar: several of one
    /// millisecond are all kept, and one that comes twice is stored once.
    public static final String TIME = "greptime_timestamp";

    public static final String VALUE = "greptime_value";

    /// The field with the labels of the exemplar itself, in the form of [MetricTables#LABELS].
    public static final String OWN_LABELS = "labels";

    public static final long NANOS_PER_MILLI = 1_000_000;

    /// The last millisecond whose nanoseconds all fit into the time index.
    public static final long MILLIS_MAX = Long.MAX_VALUE / NANOS_PER_MILLI - 1;

    public static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    1,
                                    TIME,
                                    ColumnType.TIMESTAMP_NANOSECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false),
                            new Column(2, VALUE, ColumnType.FLOAT64, Column.Semantic.FIELD, true),
                            text(3, MetricTables.DATA_ID, Column.Semantic.TAG),
                            text(4, MetricTables.LABELS, Column.Semantic.TAG),
                            text(5, OWN_LABELS, Column.Semantic.FIELD)),
                    MergeMode.LAST_ROW);

    private ExemplarTable() {}

    private static Column text(int id, String name, Column.Semantic semantic) {
        return new Column(id, name, ColumnType.STRING, semantic, true);
    }

    /// Whether it has the name and the columns. A user may have made or altered it.
    public static boolean isOne(Table table) {
        return table.name().table().equals(NAME)
                && !table.isLogical()
                && SCHEMA.columns().stream().allMatch(column -> has(table.schema(), column));
    }

    private static boolean has(TableSchema schema, Column wanted) {
        return schema.column(wanted.name())
                .filter(found -> found.type().equals(wanted.type()))
                .filter(found -> found.semantic() == wanted.semantic())
                .isPresent();
    }
}
