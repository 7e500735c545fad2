package terrane.frontend.job.flow;

import static terrane.query.sql.parse.CreateTablePrinter.quoted;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.session.Session;
import terrane.query.execute.SelectedKeys;
import terrane.query.sql.flow.FlowQuery;
import terrane.query.sql.flow.FlowWindow;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Says which column of a flow's query goes to which column of its sink, and writes the SQL that
/// brings the sink up to date. Ranges of times are in the unit of the sink's time index.
final class FlowSink {
    private final Table table;
    private final FlowQuery query;

    /// The sink's column for each of the query.
    private final List<Column> columns;

    /// Expressions for further columns of the sink.
    private final Map<String, String> added = new TreeMap<>();

    private final boolean isNumbered;

    /// Matches the columns by their names if the sink has all of them, otherwise by position.
    ///
    /// @throws TerraneException.Rejected if the table cannot take the rows
    FlowSink(Table table, FlowQuery query) {
        this.table = table;
        this.query = query;
        var names = query.columns().stream().map(Column::name).toList();
        var all = table.schema().columns();
        var own =
                all.stream()
                        .filter(each ->
                                names.contains(each.name())
                                        || !SinkSchema.ADDED.contains(each.name()))
                        .toList();
        var named = names.stream().flatMap(name -> table.schema().column(name).stream()).toList();
        columns = named.size() == names.size() ? named : own;
        if (columns.size() != names.size()
                || !own.stream().allMatch(each -> columns.contains(each) || canBeLeftOut(each))) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_QUERY,
                    "the columns of the query do not match those of the sink; change one of them:"
                            + " query=%s sink=%s",
                    names,
                    all.stream().map(Column::name).toList());
        }
        if (table.schema().mergeMode() == MergeMode.APPEND) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "a flow writes its rows again and again; choose a sink that is not in append"
                            + " mode: %s",
                    table.name());
        }
        unfilled(SinkSchema.UPDATED).ifPresent(column -> added.put(column.name(), "now()"));
        unfilled(SinkSchema.NO_TIME).ifPresent(column -> added.put(column.name(), "0"));
        isNumbered = unfilled(SinkSchema.ROW_NUMBER).filter(FlowSink::isKey).isPresent();
    }

    private boolean canBeLeftOut(Column column) {
        return column.defaultValue().isPresent()
                || (column.nullable()
                        && (table.schema().mergeMode() == MergeMode.LAST_NON_NULL
                                || SinkSchema.followsStar(table, query)));
    }

    private Optional<Column> unfilled(String name) {
        return table.schema().column(name).filter(column -> !columns.contains(column));
    }

    private static boolean isKey(Column column) {
        return column.semantic() != Column.Semantic.FIELD;
    }

    /// A flow reads its sink to find groups that no longer exist.
    static void checkPrivileges(TableName sink, Session.Client client) {
        client.check(Privilege.WRITE, new AccessScope.OneTable(sink));
        client.check(Privilege.READ, new AccessScope.OneTable(sink));
    }

    Table table() {
        return table;
    }

    /// The sink's column for each of the query.
    List<Column> columns() {
        return columns;
    }

    private IntStream keyPositions() {
        return IntStream.range(0, columns.size()).filter(i -> isKey(columns.get(i)));
    }

    /// Whether two rows of the query never get the same key in the sink.
    boolean isKeyProven() {
        var exact =
                keyPositions()
                        .filter(i -> {
                            var from = query.columns().get(i).type();
                            var to = columns.get(i).type();
                            return (from.isTimestamp() && to.isTimestamp())
                                    ? from.unitsPerSecond() <= to.unitsPerSecond()
                                    : (from.equals(to) || from.widensTo(to));
                        });
        return isNumbered || query.isKey().test(exact.boxed().toList());
    }

    /// Whether the query is known to have a key, or a part of one, that the sink lacks.
    boolean isKeyShort() {
        return !isNumbered
                && !query.isKey().test(keyPositions().boxed().toList())
                && (query.is(FlowQuery.Trait.GROUPED)
                        || IntStream.range(0, columns.size())
                                .anyMatch(i ->
                                        isKey(query.columns().get(i)) && !isKey(columns.get(i))));
    }

    String keyNames() {
        return keyPositions().mapToObj(i -> columns.get(i).name()).toList().toString();
    }

    /// Whether the query fills the sink's time index.
    boolean hasTime() {
        return columns.contains(table.schema().timeIndex());
    }

    /// Whether each run adds rows for its own time, so that the sink is a history of results.
    boolean isHistory() {
        if (query.is(FlowQuery.Trait.TQL) || keyPositions().anyMatch(query.clocked()::contains)) {
            return true;
        }
        return hasTime()
                ? query.is(FlowQuery.Trait.SLIDING)
                : !table.schema().timeIndex().name().equals(SinkSchema.NO_TIME);
    }

    /// The query's window, if it goes to the sink's time index.
    Optional<FlowWindow> window() {
        return Optional.ofNullable(query.windows().get(columns.indexOf(table.schema().timeIndex())))
                .filter(_ -> !isHistory());
    }

    /// The result of a query with the sink's names, and its keys as the sink will have them.
    String rows(String sql, List<TimeRange> times) {
        var items = columns.stream().map(column -> isKey(column) ? cast(column) : field(column));
        var rows =
                "SELECT %s FROM (%s\n) AS computed(%s)"
                        .formatted(list(items), sql, list(columns.stream().map(FlowSink::name)));
        var number = ", row_number() OVER (%s) AS %s".formatted(numbering(), SinkSchema.ROW_NUMBER);
        return "SELECT *%s FROM (%s) AS typed WHERE %s"
                .formatted(isNumbered ? number : "", rows, within(times));
    }

    /// The order keeps the number of a row the same from run to run.
    private String numbering() {
        var keys = keyList();
        return (keys.isEmpty() ? "" : "PARTITION BY " + keys)
                + " ORDER BY "
                + list(columns.stream().map(FlowSink::name));
    }

    private String keyList() {
        return list(columns.stream().filter(FlowSink::isKey).map(FlowSink::name));
    }

    /// An integer is a time in the unit of its column, as in an INSERT.
    private String cast(Column column) {
        var from = query.columns().get(columns.indexOf(column)).type();
        var value =
                column.type().isTimestamp() && from.widensTo(ColumnType.INT64)
                        ? time(name(column), column.type())
                        : "CAST(%s AS %s)".formatted(name(column), column.type().duckType());
        return value + " AS " + name(column);
    }

    /// INSERT refuses a fraction for an integer, and 7 for a truth value. A flow would stop at such
    /// a row, so it converts to the types that its user gave the sink.
    private String field(Column column) {
        var from = query.columns().get(columns.indexOf(column)).type();
        if (isInteger(column.type())
                && (from.widensTo(ColumnType.FLOAT64) || from.scale() > 0)
                && !isInteger(from)) {
            return "trunc(%1$s) AS %1$s".formatted(name(column));
        }
        return column.type().equals(ColumnType.BOOLEAN) && isInteger(from)
                ? "%1$s <> 0 AS %1$s".formatted(name(column))
                : name(column);
    }

    private static boolean isInteger(ColumnType type) {
        return type.widensTo(ColumnType.INT64) || type.equals(ColumnType.UINT64);
    }

    /// SQL for the time that an integer stands for.
    static String time(String units, ColumnType type) {
        return type.equals(ColumnType.TIMESTAMP_NANOSECOND)
                ? "make_timestamp_ns(CAST(%s AS BIGINT))".formatted(units)
                : "CAST(make_timestamp(CAST(%s AS BIGINT) * %d) AS %s)"
                        .formatted(units, 1_000_000 / type.unitsPerSecond(), type.duckType());
    }

    private static String name(Column column) {
        return quoted(column.name());
    }

    private static String list(Stream<String> items) {
        return items.collect(Collectors.joining(", "));
    }

    /// The condition for the rows of the sink, or of [#rows], at some times.
    ///
    /// @param times ascending; at least one
    String within(List<TimeRange> times) {
        String all = within(TimeSlices.hull(times));
        return times.size() == 1
                ? all
                : times.stream()
                        .map(this::within)
                        .collect(Collectors.joining(" OR ", all + " AND (", ")"));
    }

    private String within(TimeRange times) {
        var time = table.schema().timeIndex();
        var conditions = new ArrayList<>(List.of("true"));
        if (times.from() != Long.MIN_VALUE) {
            conditions.add("%s >= '%s'".formatted(name(time), time.type().instant(times.from())));
        }
        if (times.to() != Long.MAX_VALUE) {
            conditions.add("%s <= '%s'".formatted(name(time), time.type().instant(times.to())));
        }
        return String.join(" AND ", conditions);
    }

    /// The columns that [#completed] fills.
    List<String> filled() {
        var names = new ArrayList<>(columns.stream().map(Column::name).toList());
        if (isNumbered) {
            names.add(SinkSchema.ROW_NUMBER);
        }
        names.addAll(added.keySet());
        return names;
    }

    /// Adds the columns to [#rows] that the flow fills itself.
    String completed(String rows) {
        var more = added.values().stream().map(value -> ", " + value).collect(Collectors.joining());
        return "SELECT *%s FROM (%s) AS numbered".formatted(more, rows);
    }

    String count(List<TimeRange> times) {
        return SelectedKeys.countQuery(table) + " WHERE " + within(times);
    }

    /// Returns how many keys [#rows] have, and how many of these have lost a row. Equal rows of a
    /// query without aggregates count as one.
    String countKeys(String rows) {
        var keys = keyList();
        return ("SELECT count(*), count(*) FILTER (WHERE __rows > 1) FROM (SELECT count(*) AS"
                        + " __rows FROM (SELECT %s * FROM (%s) AS numbered) AS kept %s) AS counted")
                .formatted(
                        query.is(FlowQuery.Trait.GROUPED) ? "" : "DISTINCT",
                        rows,
                        keys.isEmpty() ? "HAVING count(*) > 0" : "GROUP BY " + keys);
    }

    /// The condition for the rows of the sink at some times that are not among [#rows].
    String others(List<TimeRange> times, String rows) {
        var keys =
                new ArrayList<>(
                        columns.stream().filter(FlowSink::isKey).map(Column::name).toList());
        if (isNumbered) {
            keys.add(SinkSchema.ROW_NUMBER);
        }
        var isSame =
                keys.stream()
                        .map(key ->
                                " AND __fresh.%s IS NOT DISTINCT FROM %s.%s"
                                        .formatted(
                                                quoted(key),
                                                quoted(table.name().table()),
                                                quoted(key)))
                        .collect(Collectors.joining());
        return "%s AND NOT EXISTS (SELECT 1 FROM (%s) AS __fresh WHERE true%s)"
                .formatted(within(times), rows, isSame);
    }
}
