package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.MergeMode;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.sql.flow.FlowQuery;
import terrane.query.sql.parse.Statement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Decides which table takes the result of a query. Unless the statement names a key or a mode, no
/// row of the result replaces another one.
final class ResultTable {
    private final Statement.ResultShape shape;
    private final FlowQuery query;
    private final List<String> names = new ArrayList<>();

    ResultTable(Statement.ResultShape shape, FlowQuery query) {
        this.shape = shape;
        this.query = query;
        names.addAll(shape.names());
        query.columns().stream().skip(names.size()).map(Column::name).forEach(names::add);
    }

    Statement.CreateTable create(TableName name) {
        checkNames();
        int time = timeIndex();
        var tags = shape.key().map(key -> key.stream().map(this::position).toList());
        if (tags.orElse(List.of()).contains(time)) {
            throw invalid(
                    "'%s' is the TIME INDEX; leave it out of the PRIMARY KEY", names.get(time));
        }
        var columns = new ArrayList<Column>();
        var key = new ArrayList<Integer>();
        for (int i = 0; i < names.size(); i++) {
            var found = query.columns().get(i);
            boolean isTag =
                    tags.isPresent() ? tags.get().contains(i) : found.semantic() != Semantic.FIELD;
            var semantic = i == time ? Semantic.TIMESTAMP : isTag ? Semantic.TAG : Semantic.FIELD;
            columns.add(new Column(i + 1, names.get(i), found.type(), semantic, i != time));
            if (semantic != Semantic.FIELD) {
                key.add(i);
            }
        }
        var options = new TreeMap<>(shape.options());
        boolean isChosen =
                tags.isPresent()
                        || options.containsKey("append_mode")
                        || options.containsKey("merge_mode");
        var mode = shape.mode();
        if (!isChosen && !query.isKey().test(key)) {
            mode = MergeMode.APPEND;
            options.put("append_mode", "true");
        }
        return new Statement.CreateTable(
                name, false, new TableSchema(1, columns, mode), PartitionRule.SINGLE, options);
    }

    private void checkNames() {
        if (names.size() > query.columns().size()) {
            throw invalid(
                    "%d columns are named, but the query has %d",
                    names.size(), query.columns().size());
        }
        var seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (var each : names) {
            if (!seen.add(each)) {
                throw invalid("two columns have the name '%s'; rename one with AS", each);
            }
        }
    }

    private int timeIndex() {
        var columns = query.columns();
        var times =
                IntStream.range(0, columns.size())
                        .filter(i -> columns.get(i).type().isTimestamp())
                        .boxed()
                        .toList();
        if (shape.timeIndex().isPresent()) {
            int named = position(shape.timeIndex().get());
            if (!times.contains(named)) {
                throw invalid("the TIME INDEX '%s' is no TIMESTAMP; cast it", names.get(named));
            }
            return named;
        }
        if (times.isEmpty()) {
            throw invalid("a table needs a time index; select a TIMESTAMP, such as now() AS ts");
        }
        return times.stream()
                .filter(i -> columns.get(i).semantic() == Semantic.TIMESTAMP)
                .findFirst()
                .or(() -> times.size() == 1 ? Optional.of(times.getFirst()) : Optional.empty())
                .orElseThrow(() ->
                        invalid(
                                "the query has several times; name one before AS, as in (TIME INDEX"
                                        + " (%s))",
                                names.get(times.getFirst())));
    }

    private int position(String name) {
        return IntStream.range(0, names.size())
                .filter(i -> names.get(i).equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        invalid(
                                "the query has no column '%s'; it has: %s",
                                name, String.join(", ", names)));
    }

    private static TerraneException invalid(String format, Object... values) {
        return TerraneException.rejected(ErrorCode.INVALID_QUERY, format, values);
    }
}
