package terrane.query.sql.system;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.duckdb.DuckSession;
import terrane.query.plan.TableLookup;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.system.SystemCatalog.Definition;
import terrane.query.sql.system.choice.TableChoice;
import terrane.query.sql.system.choice.TableChooser;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Replaces the views, functions, types and variables of PostgreSQL's and MySQL's catalogs in the
/// tree of one query, so that only tables of [InformationSchemaTable] and functions of DuckDB stay.
/// The result is checked like any other query.
public final class CatalogExpansion {
    private static final Set<String> SCHEMAS =
            Set.of(SystemCatalog.POSTGRESQL, InformationSchemaTable.SCHEMA);

    private static final Set<String> USERS =
            Set.of("current_user", "session_user", "current_role", "user");

    private static final Set<String> DATABASES =
            Set.of("current_schema", "current_catalog", "current_database", "database", "schema");

    /// What `::regclass` and its kin make of a number.
    private static final Set<String> NAMED_TYPES = Set.of("regclass", "regtype", "regnamespace");

    /// PostgreSQL's types that DuckDB does not have, by the one that takes their place.
    private static final Map<String, String> TYPES =
            Map.of(
                    "oid",
                    "bigint",
                    "xid",
                    "bigint",
                    "name",
                    "varchar",
                    "jsonb",
                    "json",
                    "regclass",
                    "varchar",
                    "regtype",
                    "varchar",
                    "regnamespace",
                    "varchar",
                    "regproc",
                    "varchar",
                    "regrole",
                    "varchar");

    /// Columns of `pg_catalog` with lists, next to which PostgreSQL's clients write `'{0}'`.
    private static final Set<String> LISTS = Set.of("polroles", "conkey", "indkey", "proargtypes");

    private final SystemCatalog catalog;
    private final DuckSession session;
    private final Scope scope;
    private final SystemNames meanings;
    private final Optional<TableChooser> chooser;
    private final Map<String, TableChoice> choices = new HashMap<>();

    /// The node of the client's query whose definition is being put in.
    private JsonNode origin;

    private boolean isChanged;

    /// What the names in a query mean.
    ///
    /// @param schema of tables without a schema in their name
    public record Scope(String schema, TableLookup tables, SessionVariables variables) {}

    /// @param choices by the name of a table without its schema
    public record Expanded(boolean isChanged, Map<String, TableChoice> choices) {
        /// The tables whose rows the query needs there.
        public TableChoice choice(InformationSchemaTable table) {
            return choices.getOrDefault(table.table(), TableChoice.all());
        }
    }

    private CatalogExpansion(
            SystemCatalog catalog, DuckSession session, Scope scope, JsonNode tree) {
        this.catalog = catalog;
        this.session = session;
        this.scope = scope;
        this.meanings = new SystemNames(tree, scope.schema(), scope.tables());
        this.chooser =
                meanings.hasSystemName(tree)
                        ? Optional.of(new TableChooser(QueryNode.root(tree), meanings))
                        : Optional.empty();
        this.origin = tree;
    }

    public static Expanded expand(
            SystemCatalog catalog, DuckSession session, JsonNode tree, Scope scope)
            throws InterruptedException {
        var expansion = new CatalogExpansion(catalog, session, scope, tree);
        var _ = expansion.rewrite(tree, Set.of());
        return new Expanded(expansion.isChanged, expansion.choices);
    }

    /// @param active names of the definitions in which the node stands; their own names mean
    ///   something else there
    private JsonNode rewrite(JsonNode node, Set<String> active) throws InterruptedException {
        if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, rewrite(array.path(i), active));
            }
            return array;
        }
        if (!(node instanceof ObjectNode object)) {
            return node;
        }
        if (object.path("type").asString("").equals("TABLE_FUNCTION")) {
            return tableFunction(object, active);
        }
        String type = TableReference.lower(object.path("type_expr").path("type_name").asString(""));
        for (var name : object.properties().stream().map(Map.Entry::getKey).toList()) {
            if (name.equals("select_list")) {
                items(object.path(name), active);
            } else {
                object.set(name, rewrite(object.path(name), active));
            }
        }
        origin = active.isEmpty() ? object : origin;
        return switch (object.path("class").asString("")) {
            case "FUNCTION" -> function(object, active);
            case "CAST" -> cast(object, type, active);
            case "TYPE" -> type(object);
            case "COLUMN_REF" -> column(object);
            case "COMPARISON" -> comparison(object);
            case "COLLATE" ->
                    object.path("collation").asString("").matches(".*default|utf8(mb[34])?_bin")
                            ? changed(object, object.path("child"))
                            : object;
            case "" -> table(object, active);
            default -> object;
        };
    }

    /// Keeps the heading of a column whose expression changes.
    private void items(JsonNode list, Set<String> active) throws InterruptedException {
        for (int i = 0; i < list.size(); i++) {
            String heading = heading(list.path(i));
            var item = rewrite(list.path(i), active);
            if (item instanceof ObjectNode object
                    && !object.has("alias")
                    && !heading.isEmpty()
                    && !heading.equals(heading(item))) {
                object.put("alias", heading);
            }
            ((ArrayNode) list).set(i, item);
        }
    }

    private static String heading(JsonNode item) {
        return switch (item.path("class").asString("")) {
            case "FUNCTION" -> {
                String name = item.path("function_name").asString("");
                yield name.equals("@@") ? name + String.join(".", parts(argument(item))) : name;
            }
            case "COLUMN_REF" -> parts(item).getLast();
            default -> "";
        };
    }

    private static List<String> parts(JsonNode column) {
        return column.path("column_names").valueStream().map(part -> part.asString("")).toList();
    }

    private static JsonNode argument(JsonNode call) {
        return call.path("arguments").path(0).path("expression");
    }

    /// Puts an expression in the place of another one, under the same alias.
    private JsonNode changed(ObjectNode before, JsonNode after) {
        isChanged = true;
        if (before.has("alias") && after instanceof ObjectNode object) {
            object.set("alias", before.path("alias"));
        }
        return after;
    }

    private static ObjectNode value(String text) {
        boolean isNumber = text.matches("-?[0-9]{1,18}");
        return isNumber ? SqlNodes.integer(Long.parseLong(text)) : SqlNodes.text(text);
    }

    private JsonNode function(ObjectNode call, Set<String> active) throws InterruptedException {
        unqualify(call, "function_name");
        String name = TableReference.lower(call.path("function_name").asString(""));
        int count = call.path("arguments").size();
        if (name.equals("@@") && count == 1) {
            return variable(call);
        }
        if (name.equals("json_build_object") || name.equals("jsonb_build_object")) {
            SqlNodes.rename(call, "json_object");
            return changed(call, call);
        }
        if (name.equals("timezone") && count == 0) {
            return changed(call, SqlNodes.text(scope.variables().mySql("time_zone").orElseThrow()));
        }
        if (count == 0 && (name.equals("connection_id") || name.equals("pg_backend_pid"))) {
            var id = scope.variables().postgreSql(SessionVariables.CONNECTION_ID);
            return changed(call, value(id.orElse("0")));
        }
        if (name.equals("current_setting") && count > 0) {
            return setting(call);
        }
        if (count == 0 && (USERS.contains(name) || DATABASES.contains(name))) {
            return sessionValue(call, name);
        }
        var macro = SystemCatalog.function(name, count);
        if (macro.isEmpty() || active.contains(macro.get().name())) {
            return call;
        }
        var arguments = new HashMap<String, JsonNode>();
        for (int i = 0; i < count; i++) {
            arguments.put(
                    macro.get().parameters().get(i),
                    call.path("arguments").path(i).path("expression"));
        }
        return changed(call, apply(macro.get(), arguments, active));
    }

    private JsonNode apply(Definition macro, Map<String, JsonNode> arguments, Set<String> active)
            throws InterruptedException {
        var body = catalog.expression(session, macro.sql());
        return substitute(rewrite(body, with(active, macro.name())), arguments);
    }

    private static Set<String> with(Set<String> active, String name) {
        var all = new HashSet<>(active);
        all.add(name);
        return all;
    }

    /// Puts the arguments of a macro in the places of its parameters.
    private static JsonNode substitute(JsonNode node, Map<String, JsonNode> arguments) {
        if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, substitute(array.path(i), arguments));
            }
        } else if (node instanceof ObjectNode object) {
            var names = parts(object);
            if (names.size() == 1 && arguments.containsKey(names.getFirst())) {
                return arguments.getOrDefault(names.getFirst(), object).deepCopy();
            }
            for (var name : object.properties().stream().map(Map.Entry::getKey).toList()) {
                object.set(name, substitute(object.path(name), arguments));
            }
        }
        return node;
    }

    /// Removes a system schema before the name of a function or type.
    private void unqualify(ObjectNode node, String nameField) {
        if (SCHEMAS.contains(TableReference.lower(node.path("schema").asString("")))) {
            isChanged = true;
            node.remove("schema");
            String name = node.path(nameField).asString("");
            node.putObject("qualified_name").putArray("path").add(name);
        }
    }

    /// `@@name` or `@@session.name`, as in MySQL.
    private JsonNode variable(ObjectNode call) {
        var names = parts(argument(call));
        if (names.isEmpty()) {
            return call;
        }
        var value = scope.variables().mySql(names.getLast());
        if (value.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "there is no variable %s; SHOW VARIABLES lists them",
                    TerraneException.quoted(names.getLast()));
        }
        return changed(call, value(value.get()));
    }

    /// Other settings, which are DuckDB's, stay for `QueryAnalyzer` to refuse. Drivers cast a
    /// parameter, and it has no value while they ask for the types of the result.
    private JsonNode setting(ObjectNode call) {
        var given = argument(call);
        while (given.path("class").asString("").equals("CAST")) {
            given = given.path("child");
        }
        if (given.path("class").asString("").equals("PARAMETER")
                || given.path("literal").path("kind").asString("").startsWith("NULL")) {
            return changed(call, argument(call));
        }
        String name = given.path("literal").path("text").asString("");
        var value =
                name.equalsIgnoreCase("search_path")
                        ? Optional.of(scope.schema())
                        : scope.variables().postgreSql(name);
        return value.<JsonNode>map(text -> changed(call, SqlNodes.text(text))).orElse(call);
    }

    private JsonNode sessionValue(ObjectNode node, String name) {
        String value =
                USERS.contains(name)
                        ? scope.variables().postgreSql(SessionVariables.USER).orElse("")
                        : scope.schema();
        return changed(node, SqlNodes.text(value));
    }

    private JsonNode cast(ObjectNode cast, String type, Set<String> active)
            throws InterruptedException {
        var child = cast.path("child");
        String text = child.path("literal").path("text").asString("");
        if (!type.startsWith("reg")) {
            return cast;
        }
        boolean isText = child.path("literal").path("kind").asString("").equals("STRING");
        if (isText && type.equals("regclass")) {
            return changed(cast, SqlNodes.integer(meanings.oid(text)));
        }
        if (isText) {
            String name = text.substring(text.lastIndexOf('.') + 1);
            return changed(cast, SqlNodes.text(name));
        }
        var macro = SystemCatalog.function(type + "_name", 1);
        return macro.isPresent() && NAMED_TYPES.contains(type)
                ? changed(cast, apply(macro.get(), Map.of("_oid", child), active))
                : cast;
    }

    private JsonNode type(ObjectNode type) {
        unqualify(type, "type_name");
        String name = TableReference.lower(type.path("type_name").asString(""));
        var other = Optional.ofNullable(TYPES.get(name));
        other.ifPresent(known -> {
            isChanged = true;
            type.put("type_name", known);
            type.putObject("qualified_name").putArray("path").add(known);
        });
        return type;
    }

    private JsonNode column(ObjectNode column) {
        var names = parts(column);
        String first = TableReference.lower(names.getFirst());
        if (names.size() == 1) {
            boolean isKeyword = first.startsWith("current_") || first.equals("session_user");
            return isKeyword && (USERS.contains(first) || DATABASES.contains(first))
                    ? sessionValue(column, first)
                    : column;
        }
        if (names.size() > 2 && SCHEMAS.contains(first)) {
            isChanged = true;
            column.putArray("column_names").add(names.get(names.size() - 2)).add(names.getLast());
        }
        return column;
    }

    /// Writes PostgreSQL's `'{0}'` next to a list as DuckDB's `'[0]'`.
    private JsonNode comparison(ObjectNode comparison) {
        var names = parts(comparison.path("left"));
        var literal = comparison.path("right").path("literal");
        String text = literal.path("text").asString("");
        if (!names.isEmpty() && LISTS.contains(names.getLast()) && text.startsWith("{")) {
            isChanged = true;
            ((ObjectNode) literal).put("text", "[" + text.substring(1, text.length() - 1) + "]");
        }
        return comparison;
    }

    private JsonNode table(ObjectNode reference, Set<String> active) throws InterruptedException {
        if (!reference.path("type").asString("").equals("BASE_TABLE")) {
            return reference;
        }
        var path =
                reference
                        .path("qualified_name")
                        .path("path")
                        .valueStream()
                        .map(part -> TableReference.lower(part.asString("")))
                        .toList();
        String name = meanings.viewName(RelationNode.of(reference));
        chooser.ifPresent(
                each -> choices.merge(path.getLast(), each.choice(origin), TableChoice::or));
        if (active.contains(name)) {
            return reference;
        }
        var query = SystemCatalog.view(name).map(Definition::sql);
        if (query.isPresent()) {
            var view = rewrite(catalog.relation(session, query.get()), with(active, name));
            return inPlaceOf(reference, path.getLast(), view);
        }
        var values = variables(name);
        return values.isPresent()
                ? inPlaceOf(
                        reference,
                        path.getLast(),
                        SystemCatalog.parseRelation(session, values.get()))
                : reference;
    }

    /// The query for the variables of this session, if a table has that name.
    private Optional<String> variables(String table) {
        return switch (table) {
            case "information_schema.session_variables" ->
                    Optional.of(rows(scope.variables().mySql(), "variable_name, variable_value"));
            case "pg_catalog.terrane_settings" ->
                    Optional.of(rows(scope.variables().postgreSql(), "name, setting"));
            case "pg_catalog.pg_cursors" -> Optional.of(cursors());
            default -> Optional.empty();
        };
    }

    private String cursors() {
        var rows = new StringBuilder("(NULL::VARCHAR, NULL::VARCHAR, false, false)");
        for (var cursor : scope.variables().cursors()) {
            rows.append(
                    ", (%s, %s, %b, %b)"
                            .formatted(
                                    Quoting.text(cursor.name()),
                                    Quoting.text(cursor.query()),
                                    cursor.isHeld(),
                                    cursor.isBinary()));
        }
        return "SELECT *, false AS is_scrollable FROM (VALUES "
                + rows
                + ") AS v(name, \"statement\", is_holdable, is_binary) WHERE name IS NOT NULL";
    }

    private static String rows(Map<String, String> values, String columns) {
        var rows = new ArrayList<String>();
        values.forEach((name, value) ->
                rows.add("(%s, %s)".formatted(Quoting.text(name), Quoting.text(value))));
        return "SELECT * FROM (VALUES " + String.join(", ", rows) + ") AS v(" + columns + ")";
    }

    private JsonNode inPlaceOf(ObjectNode reference, String name, JsonNode relation) {
        isChanged = true;
        var view = (ObjectNode) relation;
        view.put("alias", reference.path("alias").asString(name));
        for (var field : List.of("column_name_alias", "sample")) {
            if (reference.has(field)) {
                view.set(field, reference.path(field));
            }
        }
        return view;
    }

    /// A function of PostgreSQL may stand in FROM even if it returns one value.
    private JsonNode tableFunction(ObjectNode reference, Set<String> active)
            throws InterruptedException {
        var call = (ObjectNode) reference.path("function");
        call.set("arguments", rewrite(call.path("arguments"), active));
        origin = active.isEmpty() ? reference : origin;
        unqualify(call, "function_name");
        String name = TableReference.lower(call.path("function_name").asString(""));
        var view = SystemCatalog.view(SystemCatalog.POSTGRESQL + "." + name);
        if (view.isPresent()) {
            var query = catalog.relation(session, view.get().sql());
            return inPlaceOf(reference, name, rewrite(query, with(active, view.get().name())));
        }
        if (SystemCatalog.function(name, call.path("arguments").size()).isEmpty()) {
            return reference;
        }
        String alias = reference.path("alias").asString(name);
        var query = catalog.relation(session, "SELECT 0");
        var item = (ObjectNode) function(call, active);
        item.put("alias", alias);
        ((ArrayNode) query.path("subquery").path("node").path("select_list")).set(0, item);
        return inPlaceOf(reference, name, query);
    }
}
