package terrane.query.sql.cut.relation;

import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The common table expressions that a part of a statement sees.
///
/// @param entries the innermost last
public record CommonTables(List<Entry> entries) {
    public static final CommonTables NONE = new CommonTables(List.of());

    /// One of `cte_map`.
    ///
    /// @param uncut a copy from before any cut
    /// @param outer those that its query sees
    public record Entry(JsonNode inTree, JsonNode uncut, CommonTables outer) {}

    /// Those that a query defines itself.
    public static List<JsonNode> of(QueryNode query) {
        return query.node().path("cte_map").path("map").valueStream().toList();
    }

    public static QueryNode query(JsonNode entry) {
        return QueryNode.of(entry.path("value").path("query_node"));
    }

    /// The names, in lower case, of those in a statement that have one reader. None if two have the
    /// same name, because a query could then mean others in another place.
    public static Set<String> readOnce(QueryNode statement) {
        var entries = within(statement);
        var tables =
                entries.isEmpty()
                        ? List.<RelationNode>of()
                        : RelationNode.tablesWithin(statement.node());
        if (!haveOwnNames(entries)) {
            return Set.of();
        }
        return entries.stream()
                .filter(entry -> tables.stream().filter(table -> means(table, entry)).count() == 1)
                .map(CommonTables::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Those that a statement or any query in it defines.
    public static List<JsonNode> within(QueryNode statement) {
        return QueryNode.within(statement.node()).stream()
                .flatMap(each -> of(each).stream())
                .toList();
    }

    public static boolean haveOwnNames(List<JsonNode> entries) {
        return entries.stream().map(CommonTables::name).distinct().count() == entries.size();
    }

    /// In lower case.
    public static String name(JsonNode entry) {
        return TableReference.lower(entry.path("key").asString(""));
    }

    public CommonTables with(JsonNode entry) {
        var more = new Entry(entry, entry.deepCopy(), this);
        return new CommonTables(Stream.concat(entries.stream(), Stream.of(more)).toList());
    }

    /// The entry that a table's name means, as it was before any cut.
    public Optional<JsonNode> find(RelationNode table) {
        return entries.reversed().stream()
                .map(Entry::uncut)
                .filter(entry -> means(table, entry))
                .findFirst();
    }

    /// Whether something in a part of a tree may read an entry.
    public static boolean isRead(JsonNode entry, JsonNode part) {
        return RelationNode.tablesWithin(part).stream().anyMatch(table -> means(table, entry));
    }

    /// Those that something in a part of a tree may read.
    public List<Entry> readBy(JsonNode part) {
        return entries.stream().filter(entry -> isRead(entry.inTree(), part)).toList();
    }

    private static boolean means(RelationNode table, JsonNode entry) {
        return table.path().size() == 1
                && table.path().getFirst().equalsIgnoreCase(entry.path("key").asString(""));
    }

    /// Makes a query of its own of one that sees these, as they were before any cut.
    public QueryNode around(QueryNode query) {
        return around(query, Entry::uncut);
    }

    /// The same, with these as they are now.
    public QueryNode aroundCut(QueryNode query) {
        return around(query, Entry::inTree);
    }

    private QueryNode around(QueryNode query, Function<Entry, JsonNode> state) {
        var whole = query;
        for (var entry : entries.reversed().stream().map(state).toList()) {
            if (isRead(entry, whole.node())) {
                whole = QueryNode.allOf(RelationNode.subquery(whole, "__query"));
                whole.node().withObject("cte_map").putArray("map").add(entry.deepCopy());
            }
        }
        return whole;
    }
}
