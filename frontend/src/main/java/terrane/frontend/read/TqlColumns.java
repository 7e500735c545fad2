package terrane.frontend.read;

import org.jspecify.annotations.NullMarked;

import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.query.promql.LabelFunctions;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromExpr;
import terrane.query.promql.PromExpr.Aggregation;
import terrane.query.promql.PromExpr.Binary;
import terrane.query.promql.PromExpr.Call;
import terrane.query.promql.PromExpr.Constant;
import terrane.query.promql.PromExpr.Negation;
import terrane.query.promql.PromExpr.Selection;
import terrane.query.promql.PromExpr.Subquery;
import terrane.query.promql.PromExpr.Text;
import terrane.query.promql.PromOperator;
import terrane.query.promql.PromValues;
import terrane.query.promql.parse.PromParser;
import terrane.query.sql.parse.TqlQuery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds the columns of the result of `TQL EVAL` from the catalog, so that clients can ask for them
/// before the query runs. Their order is GreptimeDB's, because queries rename them by position.
@NullMarked
record TqlColumns(MetricCatalog catalog) {
    static final int TIME_COLUMN = 1;
    static final int VALUE_COLUMN = 2;

    /// The columns that an order has to place.
    private record Parts(Column time, Column value, List<Column> labels) {
        Stream<Column> labelsFirst() {
            return Stream.concat(labels.stream(), Stream.of(time, value));
        }

        Stream<Column> timeFirst() {
            return Stream.concat(Stream.of(time, value), labels.stream());
        }

        Stream<Column> valueFirst() {
            return Stream.concat(Stream.concat(Stream.of(value), labels.stream()), Stream.of(time));
        }
    }

    List<Column> of(TqlQuery query) {
        // Any times will do for the columns.
        var expression = PromParser.parse(query.promql(), new TimeRange(0, 86_400_000), 60_000);
        var source =
                selections(expression)
                        .flatMap(each -> catalog.named(each.matchers()).stream())
                        .findFirst();
        var timeName = source.map(table -> table.schema().timeIndex().name()).orElse("time");
        var valueName = query.alias().isEmpty() ? valueName(source) : query.alias();
        var used = new TreeSet<String>(String.CASE_INSENSITIVE_ORDER);
        var labels = labelColumns(expression, used);
        var time =
                new Column(
                        TIME_COLUMN,
                        unused(timeName, used),
                        ColumnType.TIMESTAMP_MILLISECOND,
                        Column.Semantic.TIMESTAMP,
                        false);
        var value =
                new Column(
                        VALUE_COLUMN,
                        unused(valueName, used),
                        expression instanceof Text ? ColumnType.STRING : ColumnType.FLOAT64,
                        Column.Semantic.FIELD,
                        true);
        var parts = new Parts(time, value, labels);
        return (query.alias().isEmpty() ? order(expression, parts) : parts.valueFirst()).toList();
    }

    private Stream<Column> order(PromExpr expression, Parts parts) {
        return switch (expression) {
            case Selection selection -> order(selection, parts);
            case Binary binary -> order(binary, parts);
            case Aggregation top when isChoice(top) -> parts.valueFirst();
            case Aggregation counts when counts.operator().equals("count_values") -> {
                var counted = firstText(counts).toList();
                yield parts.valueFirst()
                        .sorted(Comparator.comparing(column -> counted.contains(column.name())));
            }
            case Call call when call.function().equals("histogram_quantile") ->
                    order(call.arguments().getLast(), parts);
            case Call _ -> parts.timeFirst();
            case Aggregation _, Constant _, Text _, Subquery _, Negation _ -> parts.labelsFirst();
        };
    }

    /// A selector has the order of its table, unless it chooses a field or converts the times.
    private Stream<Column> order(Selection selection, Parts parts) {
        var table = catalog.named(selection.matchers());
        if (table.isEmpty()) {
            return parts.labelsFirst();
        }
        var schema = table.get().schema();
        if (!schema.timeIndex().type().equals(ColumnType.TIMESTAMP_MILLISECOND)
                || selection.matchers().stream()
                        .anyMatch(matcher -> matcher.name().equals(MetricCatalog.FIELD))) {
            return parts.valueFirst();
        }
        var names = schema.columns().stream().map(Column::name).toList();
        return parts.labelsFirst()
                .sorted(
                        Comparator.comparingLong(
                                column -> Integer.toUnsignedLong(names.indexOf(column.name()))));
    }

    private Stream<Column> order(Binary binary, Parts parts) {
        if (binary.operator() == PromOperator.OR) {
            return parts.timeFirst()
                    .sorted(
                            Comparator.comparing((Column column) -> column.id() != TIME_COLUMN)
                                    .thenComparing(Column::name));
        }
        if (binary.operator().isSet()) {
            return order(binary.left(), parts);
        }
        if (!binary.operator().isComparison() || binary.isBool()) {
            return parts.labelsFirst();
        }
        if (binary.right().type() == PromExpr.ValueType.SCALAR) {
            return order(binary.left(), parts);
        }
        return binary.left().type() == PromExpr.ValueType.SCALAR
                ? order(binary.right(), parts)
                : parts.timeFirst();
    }

    private static String valueName(Optional<Table> source) {
        return source.map(MetricCatalog::fields)
                .filter(fields -> fields.size() == 1)
                .map(fields -> fields.getFirst().name())
                .orElse("value");
    }

    /// @param used gets their names
    private List<Column> labelColumns(PromExpr expression, Set<String> used) {
        var labels = new ArrayList<Column>();
        for (var name : labels(expression).distinct().toList()) {
            if (!used.add(name)) {
                throw PromValues.invalid(
                        ("SQL cannot tell label '%s' from another that differs in case alone;"
                                        + " use Prometheus' API")
                                .formatted(name));
            }
            labels.add(
                    new Column(
                            VALUE_COLUMN + 1 + labels.size(),
                            name,
                            ColumnType.STRING,
                            Column.Semantic.TAG,
                            true));
        }
        return labels;
    }

    private static String unused(String name, Set<String> used) {
        return used.add(name) ? name : unused(name + "_", used);
    }

    private static boolean isChoice(Aggregation aggregation) {
        return aggregation.operator().matches("topk|bottomk|limitk|limit_ratio");
    }

    private static Stream<Selection> selections(PromExpr expression) {
        return expression instanceof Selection selection
                ? Stream.of(selection)
                : expression.children().stream().flatMap(TqlColumns::selections);
    }

    /// The labels that the result may have.
    private Stream<String> labels(PromExpr expression) {
        return switch (expression) {
            case Selection selection -> stored(selection.matchers());
            case Aggregation aggregation -> {
                var below = labels(aggregation.arguments().getLast()).toList();
                var grouping = aggregation.grouping();
                var kept =
                        isChoice(aggregation)
                                ? below.stream()
                                : grouping.isWithout()
                                        ? below.stream().filter(grouping::isKept)
                                        : grouping.labels().stream().filter(below::contains);
                yield Stream.concat(kept, firstText(aggregation));
            }
            case Binary binary -> matched(binary);
            case Call call -> returned(call);
            case Constant _, Text _, Subquery _, Negation _ -> below(expression);
        };
    }

    private Stream<String> below(PromExpr expression) {
        return expression.children().stream().flatMap(this::labels);
    }

    private static Stream<String> firstText(PromExpr expression) {
        return expression.children().stream()
                .filter(Text.class::isInstance)
                .map(text -> ((Text) text).value())
                .limit(1);
    }

    private Stream<String> stored(List<LabelMatcher> matchers) {
        if (MetricCatalog.name(matchers).isEmpty()) {
            return Stream.concat(
                    Stream.of(Labels.NAME),
                    catalog.candidates(matchers)
                            .flatMap(table -> table.labels().stream())
                            .distinct()
                            .filter(label -> !label.equals(MetricTables.HISTOGRAM))
                            .sorted());
        }
        return catalog.named(matchers).stream()
                .flatMap(table ->
                        Stream.concat(
                                table.schema().tags().stream().map(Column::name),
                                MetricCatalog.fields(table, matchers).size() > 1
                                        ? Stream.of(MetricCatalog.FIELD)
                                        : Stream.empty()));
    }

    private Stream<String> returned(Call call) {
        return switch (call.function()) {
            case "scalar" -> Stream.empty();
            case "absent", "absent_over_time" ->
                    LabelFunctions.ofAbsent(call.arguments().getFirst()).toMap().keySet().stream();
            case "label_replace" ->
                    call.arguments().get(2) instanceof Text(var replacement)
                                    && replacement.isEmpty()
                            ? below(call) // it can only remove a label
                            : Stream.concat(firstText(call), below(call));
            case "label_join" -> Stream.concat(firstText(call), below(call));
            case "histogram_quantile", "histogram_quantiles", "histogram_fraction" ->
                    Stream.concat(below(call).filter(name -> !name.equals("le")), firstText(call));
            case "info" ->
                    Stream.concat(
                            below(call),
                            stored(List.of(LabelMatcher.equal(Labels.NAME, "target_info"))));
            default -> below(call);
        };
    }

    private Stream<String> matched(Binary binary) {
        var matching = binary.matching();
        if (binary.operator() == PromOperator.OR || binary.left().type() != binary.right().type()) {
            return below(binary);
        }
        if (binary.operator().isSet()) {
            return labels(binary.left());
        }
        return switch (matching.cardinality()) {
            case ONE_TO_ONE -> labels(binary.left()).filter(matching.grouping()::isKept);
            case MANY_TO_ONE -> Stream.concat(labels(binary.left()), matching.included().stream());
            case ONE_TO_MANY -> Stream.concat(labels(binary.right()), matching.included().stream());
        };
    }
}
