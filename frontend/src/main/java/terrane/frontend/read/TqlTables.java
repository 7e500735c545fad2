package terrane.frontend.read;

import terrane.core.TableId;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.partition.PartitionRule;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.plan.TableLookup;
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
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.parse.TqlQuery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Lets a query read the result of each `TQL EVAL` in it as a table. The columns follow from the
/// catalog, so that clients can ask for them before the query runs.
final class TqlTables implements TableLookup {
    static final int TIME_COLUMN = 1;
    static final int VALUE_COLUMN = 2;

    /// No database can have this name.
    private static final String SCHEMA = "(tql)";

    private final MetricCatalog catalog;
    private final Map<TableName, Table> results = new HashMap<>();

    TqlTables(TableLookup tables, String schema) {
        this.catalog = new MetricCatalog(tables, schema);
    }

    /// The query that fills a table, if it is one of these.
    static Optional<TqlQuery> query(Table table) {
        return Optional.of(table.options())
                .filter(_ -> table.name().schema().equals(SCHEMA))
                .map(options ->
                        new TqlQuery(
                                options.getOrDefault("bounds", ""),
                                options.getOrDefault("promql", ""),
                                ""));
    }

    /// @return plain SQL, which reads tables of this lookup
    String rewrite(String sql) {
        return TqlQuery.replaceAll(
                sql,
                query -> {
                    var name = TableName.of(SCHEMA, "tql_" + results.size());
                    var options =
                            new TreeMap<>(
                                    Map.of("bounds", query.bounds(), "promql", query.promql()));
                    results.put(
                            name,
                            new Table(
                                    new TableId(0),
                                    name,
                                    new TableSchema(1, columns(query), MergeMode.APPEND),
                                    PartitionRule.SINGLE,
                                    options));
                    return "SELECT * FROM \"%s\".%s".formatted(SCHEMA, name.table());
                });
    }

    private List<Column> columns(TqlQuery query) {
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
                List.of(
                        new Column(
                                TIME_COLUMN,
                                unused(timeName, used),
                                ColumnType.TIMESTAMP_MILLISECOND,
                                Column.Semantic.TIMESTAMP,
                                false));
        var value =
                List.of(
                        new Column(
                                VALUE_COLUMN,
                                unused(valueName, used),
                                ColumnType.FLOAT64,
                                Column.Semantic.FIELD,
                                true));
        // The order is GreptimeDB's, because queries rename these columns by position.
        Stream<List<Column>> parts =
                switch (shape(expression)) {
                    case PromExpr _ when !query.alias().isEmpty() -> Stream.of(value, labels, time);
                    case Aggregation top when isChoice(top) -> Stream.of(value, labels, time);
                    case Call call when call.function().equals("histogram_quantile") ->
                            Stream.of(time, labels, value);
                    case Call _ -> Stream.of(time, value, labels);
                    case Aggregation _,
                            Binary _,
                            Selection _,
                            Constant _,
                            Text _,
                            Subquery _,
                            Negation _ ->
                            Stream.of(labels, time, value);
                };
        var columns = parts.flatMap(List::stream);
        if (shape(expression) instanceof Selection
                && query.alias().isEmpty()
                && source.isPresent()) {
            var order = source.get().schema().columns().stream().map(Column::name).toList();
            columns =
                    columns.sorted(
                            Comparator.comparingLong(column ->
                                    Integer.toUnsignedLong(order.indexOf(column.name()))));
        }
        return columns.toList();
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

    /// The part of an expression whose columns the result has. A filter changes none.
    private static PromExpr shape(PromExpr expression) {
        return expression instanceof Binary binary
                        && binary.operator().isComparison()
                        && !binary.isBool()
                        && binary.right().type() == PromExpr.ValueType.SCALAR
                ? shape(binary.left())
                : expression;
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
                : expression.children().stream().flatMap(TqlTables::selections);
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
                    catalog.logical(matchers).stream()
                            .flatMap(table -> table.labels().stream())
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
            case "label_replace", "label_join" -> Stream.concat(firstText(call), below(call));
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

    @Override
    public Optional<Table> table(TableName name) {
        return Optional.ofNullable(results.get(name)).or(() -> catalog.tables().table(name));
    }

    @Override
    public List<Table> all() {
        return catalog.tables().all();
    }

    @Override
    public List<CatalogObject> objects() {
        return catalog.tables().objects();
    }

    @Override
    public Optional<CatalogObject> object(ObjectKey key) {
        return catalog.tables().object(key);
    }

    @Override
    public Dialect dialect() {
        return catalog.tables().dialect();
    }
}
