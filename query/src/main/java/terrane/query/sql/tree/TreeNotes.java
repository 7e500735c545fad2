package terrane.query.sql.tree;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What an analysis knows of the nodes of a tree. A node holds the number of its note, so the note
/// follows the node when a rule copies it.
public final class TreeNotes<T> {
    /// The type of an expression.
    public static final String TYPE = "terrane_type";

    /// The names that the body of a lambda sees.
    public static final String SCOPE = "terrane_scope";

    /// The columns of a query or table.
    public static final String COLUMNS = "terrane_columns";

    private final String key;
    private final List<T> notes = new ArrayList<>();

    /// @param key one of the constants
    public TreeNotes(String key) {
        this.key = key;
    }

    public void put(ObjectNode node, T note) {
        node.put(key, notes.size());
        notes.add(note);
    }

    public Optional<T> get(JsonNode node) {
        return node.has(key) ? Optional.of(notes.get(node.path(key).asInt())) : Optional.empty();
    }

    @SuppressWarnings("ReferenceEquality") // equal nodes may stand in several places
    static boolean isSame(JsonNode one, JsonNode other) {
        return one == other;
    }

    /// Makes equal expressions equal again. DuckDB ignores the notes that stay.
    public static void removeFromExpressions(JsonNode tree) {
        if (tree instanceof ObjectNode object && object.has("class")) {
            object.remove(List.of(TYPE, SCOPE, "query_location", "query_location_length"));
        }
        tree.forEach(TreeNotes::removeFromExpressions);
    }

    /// Makes equal queries equal again.
    public static void removeAll(JsonNode tree) {
        if (tree instanceof ObjectNode object) {
            object.remove(List.of(TYPE, SCOPE, COLUMNS, "query_location", "query_location_length"));
        }
        tree.forEach(TreeNotes::removeAll);
    }
}
