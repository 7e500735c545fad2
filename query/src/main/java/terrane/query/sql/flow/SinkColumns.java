package terrane.query.sql.flow;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.tree.SelectNames;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Chooses the names, the tags and the time index of a new sink.
final class SinkColumns {
    // What a width or an origin has that is no multiple of the unit.
    private static final Pattern BELOW_SECOND =
            Pattern.compile("(?i)\\.0*[1-9]|milli|micro|nano|\\d ?[mun]s");
    private static final Pattern BELOW_MILLISECOND =
            Pattern.compile("(?i)\\.\\d{3}0*[1-9]|micro|nano|\\d ?[un]s|\\.\\d+ ?(ms|milli)");

    private final FlowShape shape;
    private final FlowRelation result;
    private final List<Column> found;

    /// @param found as DuckDB describes them
    SinkColumns(FlowShape shape, FlowRelation result, List<Column> found) {
        this.shape = shape;
        this.result = result;
        this.found = found;
    }

    List<Column> choose(JsonNode select) {
        var keys = keys();
        var times = IntStream.range(0, found.size()).filter(this::canBeTime).boxed().toList();
        int time =
                times.stream()
                        .filter(keys::contains)
                        .findFirst()
                        .or(() -> times.stream().filter(this::isWindow).findFirst())
                        .orElse(-1);
        var items = select.path("select_list");
        var columns = new ArrayList<Column>();
        for (int i = 0; i < found.size(); i++) {
            var item = items.size() == found.size() ? items.path(i) : select.path("none");
            boolean isNamed = item.has("alias") || SelectNames.isA(item, "COLUMN_REF");
            var name = heading(item).filter(_ -> !isNamed).orElse(found.get(i).name());
            var type = i == time ? timeType(i) : found.get(i).type();
            var semantic =
                    i == time
                            ? Column.Semantic.TIMESTAMP
                            : keys.contains(i) ? Column.Semantic.TAG : Column.Semantic.FIELD;
            columns.add(new Column(i + 1, name, type, semantic, i != time));
        }
        return columns;
    }

    /// Windows have the unit of their source, unless they may begin between two of its times.
    private ColumnType timeType(int position) {
        var window = result.terms().get(position).window;
        var type = found.get(position).type();
        if (window.isEmpty() || shape.scans.size() != 1 || shape.hasTql) {
            return type;
        }
        var source = shape.scans.getFirst().table().schema().timeIndex().type();
        var finer = source.equals(ColumnType.TIMESTAMP_SECOND) ? BELOW_SECOND : BELOW_MILLISECOND;
        boolean isFiner =
                type.unitsPerSecond() > source.unitsPerSecond()
                        && finer.matcher(window.get().toString()).find();
        return isFiner ? type : source;
    }

    /// The keys that the query names, and as few further columns as make them a key, if any do.
    private List<Integer> keys() {
        var named = result.keyPositions(shape.facts);
        var keys = new ArrayList<>(IntStream.range(0, found.size()).boxed().toList());
        if (!result.isKey(keys, shape.facts)) {
            return named;
        }
        for (var position : List.copyOf(keys).reversed()) {
            keys.remove(/* element */ position);
            if (named.contains(position) || !result.isKey(keys, shape.facts)) {
                keys.add(position);
            }
        }
        return keys;
    }

    private boolean isWindow(int position) {
        return result.terms().get(position).window.isPresent();
    }

    private boolean canBeTime(int position) {
        return found.get(position).type().isTimestamp()
                && shape.facts.isNotNull(result.terms().get(position));
    }

    /// GreptimeDB's name for calls on columns, such as `sum(cpu.usage)`.
    private Optional<String> heading(JsonNode node) {
        if (SelectNames.isA(node, "COLUMN_REF")) {
            var names = node.path("column_names");
            var name = names.path(names.size() - 1).asString("");
            return shape.scans.stream()
                    .limit(1)
                    .filter(scan ->
                            names.size() == 1
                                    || scan.alias().equalsIgnoreCase(names.path(0).asString("")))
                    .map(FlowShape.Scan::table)
                    .filter(table ->
                            table.schema().columns().stream()
                                    .map(Column::name)
                                    .anyMatch(name::equalsIgnoreCase))
                    .map(table -> table.name().table() + "." + TableReference.lower(name))
                    .findFirst();
        }
        if (!SelectNames.isA(node, "FUNCTION")
                || node.has("is_operator")
                || node.has("distinct")
                || node.has("filter")) {
            return Optional.empty();
        }
        var function = SelectNames.function(node);
        if (function.equals("count_star")) {
            return Optional.of("count(*)");
        }
        return node.path("arguments").size() == 1
                ? heading(node.path("arguments").path(0).path("expression"))
                        .map(inner -> function + "(" + inner + ")")
                : Optional.empty();
    }
}
