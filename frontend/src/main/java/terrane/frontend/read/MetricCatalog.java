package terrane.frontend.read;

import terrane.core.TableId;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.scan.Predicate;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.ExemplarTable;
import terrane.core.table.Literal;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.read.fanout.MetricPortions;
import terrane.query.plan.TableLookup;
import terrane.query.promql.Fragment;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;
import terrane.query.promql.select.LabelRegex;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the tables that a selector of PromQL reads. A logical table is a metric. So is each
/// numeric field of an ordinary table, but only for a selector with the table's name.
///
/// @param tables those that the client may read
public record MetricCatalog(TableLookup tables, String schema) {
    /// Chooses among the fields of an ordinary table.
    static final String FIELD = "__field__";

    private static final Set<String> DATABASE = Set.of("__schema__", "__database__");

    /// Rows of one table that has regions.
    ///
    /// @param conditions on tags, which spare regions and series
    record Target(
            Table table,
            Column field,
            Fragment.Source source,
            List<LabelMatcher> matchers,
            List<Predicate> conditions) {}

    static Optional<String> name(List<LabelMatcher> matchers) {
        return value(matchers, Set.of(Labels.NAME));
    }

    /// Whether the matchers name a logical table. Faster than [#named], which makes its schema.
    boolean namesLogical(List<LabelMatcher> matchers) {
        var database = value(matchers, DATABASE).orElse(schema);
        return name(matchers)
                .flatMap(name -> tables.object(ObjectKey.table(TableName.of(database, name))))
                .isPresent();
    }

    private static Optional<String> value(List<LabelMatcher> matchers, Set<String> names) {
        for (var each : matchers) {
            if (each.isEquality() && names.contains(each.name())) {
                return Optional.of(each.value());
            }
        }
        return Optional.empty();
    }

    /// The table whose name a selector has.
    Optional<Table> named(List<LabelMatcher> matchers) {
        return name(matchers)
                .flatMap(name ->
                        tables.table(TableName.of(value(matchers, DATABASE).orElse(schema), name)))
                .filter(table -> !table.isPhysical());
    }

    /// The [#candidates] in portions that each fit into one request to a datanode. A portion is
    /// made when it is asked for.
    public Iterator<List<CatalogObject.LogicalTable>> portions(List<LabelMatcher> matchers) {
        return name(matchers).isPresent()
                ? List.of(candidates(matchers).toList()).iterator()
                : new MetricPortions(candidates(matchers).iterator());
    }

    /// The name of each metric of a selector begins with one of these.
    private static List<String> prefixes(List<LabelMatcher> matchers) {
        return matchers.stream()
                .filter(each ->
                        each.name().equals(Labels.NAME) && each.isRegex() && !each.isNegated())
                .map(each -> new LabelRegex(each.value()).prefixes())
                .findFirst()
                .orElse(List.of(""));
    }

    /// The logical tables that may have series of a selector. Names that begin with `__` are
    /// Terrane's own, and must be written out.
    public Stream<CatalogObject.LogicalTable> candidates(List<LabelMatcher> matchers) {
        var database = value(matchers, DATABASE).orElse(schema);
        var candidates =
                name(matchers)
                        .map(name ->
                                tables
                                        .object(ObjectKey.table(TableName.of(database, name)))
                                        .stream()
                                        .map(CatalogObject.LogicalTable.class::cast))
                        .orElseGet(() ->
                                tables.logicalIn(database, prefixes(matchers))
                                        .filter(each -> !each.name().table().startsWith("__")));
        for (var matcher : onLabels(matchers)) {
            if (matcher.name().equals(Labels.NAME)) {
                var test = matcher.compile();
                candidates = candidates.filter(each -> test.test(each.name().table()));
            }
        }
        return candidates;
    }

    /// The ordinary tables that have a numeric field.
    public Stream<Table> ordinary() {
        return tables.all().stream()
                .filter(table ->
                        table.name().schema().equals(schema)
                                && !table.isPhysical()
                                && !ExemplarTable.isOne(table)
                                && !fields(table).isEmpty());
    }

    static List<Column> fields(Table table) {
        return table.schema().fields().stream()
                .filter(field ->
                        field.type().physical() != ColumnType.Physical.BYTES
                                && !field.type().isTimestamp())
                .toList();
    }

    static List<Column> fields(Table table, List<LabelMatcher> matchers) {
        value(matchers, Set.of(FIELD))
                .filter(name -> table.schema().column(name).isEmpty())
                .ifPresent(name -> {
                    throw PromValues.invalid(
                            "table '%s' has no field '%s'".formatted(table.name().table(), name));
                });
        var isWanted =
                LabelMatcher.compile(
                        matchers.stream().filter(each -> each.name().equals(FIELD)).toList());
        return fields(table).stream()
                .filter(field -> isWanted.test(Labels.EMPTY.with(FIELD, field.name())))
                .toList();
    }

    /// Without those that choose a database or a field.
    public static List<LabelMatcher> onLabels(List<LabelMatcher> matchers) {
        return matchers.stream()
                .filter(each -> !DATABASE.contains(each.name()) && !each.name().equals(FIELD))
                .toList();
    }

    /// Those of a selector that names a table which is not logical.
    Optional<List<Target>> ordinaryTargets(List<LabelMatcher> matchers) {
        return namesLogical(matchers)
                ? Optional.empty()
                : named(matchers).map(table -> targets(table, matchers));
    }

    /// @param cache has the physical tables, which a client needs no privilege for
    static List<Target> targets(
            List<CatalogObject.LogicalTable> logical,
            List<LabelMatcher> matchers,
            CatalogCache cache) {
        var metrics = new LinkedHashMap<TableId, SortedMap<String, String>>();
        logical.forEach(each ->
                metrics.computeIfAbsent(each.physical(), _ -> new TreeMap<>())
                        .put(each.dataId(), each.name().table()));
        var targets = new ArrayList<Target>();
        metrics.forEach((id, names) ->
                cache.table(id)
                        .ifPresent(table ->
                                targets.add(
                                        new Target(
                                                table,
                                                table.schema().fields().getFirst(),
                                                new Fragment.Source.Physical(names),
                                                onLabels(matchers),
                                                List.of(
                                                        isOneOf(
                                                                MetricTables.DATA_ID_COLUMN,
                                                                names.keySet()))))));
        return targets;
    }

    private static List<Target> targets(Table table, List<LabelMatcher> matchers) {
        var tags = table.schema().tags();
        var conditions =
                tags.stream()
                        .filter(tag -> tag.type() == ColumnType.STRING)
                        .flatMap(tag ->
                                matchers.stream()
                                        .filter(each -> each.name().equals(tag.name()))
                                        .flatMap(each -> listed(each).stream())
                                        .map(texts -> isOneOf(tag.id(), texts)))
                        .toList();
        var fields = fields(table, matchers);
        var targets = new ArrayList<Target>();
        for (var field : fields) {
            var fixed =
                    Labels.of(
                            Map.of(
                                    Labels.NAME,
                                    table.name().table(),
                                    FIELD,
                                    fields.size() > 1 ? field.name() : ""));
            targets.add(
                    new Target(
                            table,
                            field,
                            new Fragment.Source.Ordinary(
                                    tags.stream().map(Column::name).toList(), fixed),
                            onLabels(matchers),
                            conditions));
        }
        return targets;
    }

    /// The values that a matcher accepts, if it names them and none is empty.
    private static Optional<List<String>> listed(LabelMatcher matcher) {
        var texts =
                matcher.isRegex()
                        ? new LabelRegex(matcher.value()).values()
                        : Optional.of(List.of(matcher.value()));
        return texts.filter(all -> !matcher.isNegated() && !all.contains(""));
    }

    private static Predicate isOneOf(int column, Collection<String> texts) {
        return new Predicate.In(column, texts.stream().<Literal>map(Literal.Text::new).toList());
    }
}
