package terrane.query.sql.system;

import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.duckdb.DuckSession;
import terrane.query.plan.TableLookup;
import terrane.query.sql.analyze.SimilarNames;
import terrane.query.sql.system.choice.TableChoice;
import terrane.query.sql.tree.SqlAst;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The views and functions of `information_schema` and `pg_catalog` that are SQL text, in two
/// resource files. [CatalogExpansion] puts them into queries.
public final class SystemCatalog {
    /// The schema with the catalog of PostgreSQL.
    static final String POSTGRESQL = "pg_catalog";

    private static final Pattern DEFINITION =
            Pattern.compile(
                    "CREATE (?:VIEW|MACRO) ([a-z_.]+)(?:\\(([^)]*)\\))? AS\\s+(.+)",
                    Pattern.DOTALL);

    private static final Pattern EMPTY_OID = Pattern.compile("0::oid AS (\\w+)");

    private static final Map<String, Definition> DEFINITIONS =
            read("information_schema.sql", "pg_catalog.sql");

    /// The OIDs that PostgreSQL's own tables have in every database.
    private static final Map<String, Long> RELATIONS =
            Map.of(
                    "pg_type", 1247L,
                    "pg_attribute", 1249L,
                    "pg_proc", 1255L,
                    "pg_class", 1259L,
                    "pg_database", 1262L,
                    "pg_attrdef", 2604L,
                    "pg_constraint", 2606L,
                    "pg_index", 2610L,
                    "pg_namespace", 2615L,
                    "pg_extension", 3079L);

    private final Map<String, JsonNode> trees = new ConcurrentHashMap<>();

    /// A view, or a function with its parameters.
    ///
    /// @param name of a view with its schema, of a function with the number of parameters
    record Definition(String name, List<String> parameters, String sql) {}

    private static Map<String, Definition> read(String... files) {
        var definitions = new TreeMap<String, Definition>();
        for (var file : files) {
            for (var statement : text(file).replaceAll("(?m)^--.*\n", "").split(";\\s*\n", 0)) {
                var match = DEFINITION.matcher(statement.strip());
                if (match.matches()) {
                    var parameters = Optional.ofNullable(match.group(2)).map(SystemCatalog::names);
                    String name =
                            match.group(1) + parameters.map(names -> "/" + names.size()).orElse("");
                    definitions.put(
                            name,
                            new Definition(name, parameters.orElse(List.of()), match.group(3)));
                } else if (!statement.isBlank()) {
                    throw new IllegalStateException(file + " has no definition in: " + statement);
                }
            }
        }
        return Collections.unmodifiableMap(definitions);
    }

    private static List<String> names(String parameters) {
        return Arrays.stream(parameters.split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static String text(String file) {
        try (var in = SystemCatalog.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IllegalStateException("the program has no resource " + file);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read resource " + file, e);
        }
    }

    /// @param name with its schema, in lower case
    public static Optional<Definition> view(String name) {
        return Optional.ofNullable(DEFINITIONS.get(name));
    }

    /// @param name in lower case
    static Optional<Definition> function(String name, int arguments) {
        return Optional.ofNullable(DEFINITIONS.get(name + "/" + arguments));
    }

    /// The names of all views of a schema.
    static Stream<String> views(String schema) {
        return DEFINITIONS.keySet().stream()
                .filter(name -> name.startsWith(schema + "."))
                .map(name -> name.substring(schema.length() + 1));
    }

    /// The columns with OIDs of a view that never has a row; none for any other.
    static List<String> emptyColumns(String view) {
        return view(view).map(Definition::sql).filter(sql -> sql.endsWith("WHERE false")).stream()
                .flatMap(sql -> EMPTY_OID.matcher(sql).results())
                .map(match -> match.group(1))
                .toList();
    }

    /// The OID of a table, as PostgreSQL's `'name'::regclass` finds it.
    ///
    /// @param schema of a name without one
    /// @throws TerraneException.Rejected if there is no such table
    static long oid(String text, String schema, TableLookup tables) {
        if (text.matches("[0-9]{1,18}")) {
            return Long.parseLong(text);
        }
        var parts = text.replace("\"", "").split("\\.", -1);
        String name = parts[parts.length - 1];
        String named = parts.length > 1 ? parts[parts.length - 2] : schema;
        var choice =
                new TableChoice.InDatabases(named::equals)
                        .and(TableChoice.WithNames.of(List.of(name)));
        return DescribedTable.find(tables, choice)
                .map(DescribedTable::oid)
                .findFirst()
                .or(() -> Optional.ofNullable(RELATIONS.get(name)))
                .orElseThrow(() ->
                        SimilarNames.tableNotFound(
                                new TableName(TableName.CATALOG, named, name), tables));
    }

    /// A new tree of a query that stands in FROM.
    ObjectNode relation(DuckSession session, String query) throws InterruptedException {
        var known = trees.get(query);
        if (known == null) {
            known = parseRelation(session, query);
            trees.put(query, known);
        }
        return (ObjectNode) known.deepCopy();
    }

    /// As [#relation], for a text that is used once.
    static ObjectNode parseRelation(DuckSession session, String query) throws InterruptedException {
        return (ObjectNode)
                SqlAst.query(session, "SELECT * FROM (" + query + ") AS x").path("from_table");
    }

    /// A new tree of an expression.
    JsonNode expression(DuckSession session, String expression) throws InterruptedException {
        var known = trees.get(expression);
        if (known == null) {
            known = SqlAst.query(session, "SELECT " + expression).path("select_list").path(0);
            trees.put(expression, known);
        }
        return known.deepCopy();
    }
}
