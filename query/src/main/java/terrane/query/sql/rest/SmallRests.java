package terrane.query.sql.rest;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.ColumnType;
import terrane.duckdb.DuckSession;
import terrane.duckdb.LentRows;
import terrane.query.execute.rest.SmallRest;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.ParsedQuery;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/// Translates rests and remembers them. A rest lacks the conditions that the scans compute, so a
/// dashboard has the same one for all its hosts and times. Thread-safe.
public final class SmallRests {
    /// With the next limits, some ten megabytes at most.
    private static final int COUNT_MAX = 256;

    private static final int LENGTH_MAX = 8_000;
    private static final int SIZE_MAX = 2_000;

    /// Spares the parser what it would read in vain. A rest with the time of its statement would
    /// also never come again. The other branches skip texts and names.
    private static final Pattern HOPELESS =
            Pattern.compile("( JOIN | OVER \\(| AS TIMESTAMPTZ\\))|'[^']*+'|\"[^\"]*+\"");

    private static final Pattern CONSTANT = Pattern.compile("'[^']*+'|\\b\\d[\\d.]*+");

    /// A translation that is used once costs more than it saves, and crowds out others. So after
    /// this many rests that differ only in constants, another is translated when it comes again.
    static final int VARIANTS_MAX = 16;

    private static final Set<String> SELECT_FIELDS =
            Set.of(
                    "type",
                    "cte_map",
                    "select_list",
                    "from_table",
                    "where_clause",
                    "group_expressions",
                    "group_sets",
                    "aggregate_handling",
                    "having",
                    "modifiers");

    private static final Set<String> FROM_FIELDS =
            Set.of(
                    "type",
                    "alias",
                    "catalog_name",
                    "schema_name",
                    "table_name",
                    "qualified_name",
                    "subquery");

    private final Binder.Answers answers = new Binder.Answers();
    private final Map<Key, ParsedQuery<SmallRest>> known = new ConcurrentHashMap<>();

    /// How many rests have been translated, by the hash of their types and text without constants.
    private final Map<Integer, Integer> variants = new ConcurrentHashMap<>();

    /// By the hash of their key, the rests that have come once.
    private final Map<Integer, Boolean> postponed = new ConcurrentHashMap<>();

    private record Key(String sql, String relation, List<String> names, List<ColumnType> types) {}

    /// @param sql as DuckDB has printed it
    /// @param relation under which it reads the rows
    public ParsedQuery<SmallRest> find(
            DuckSession session, String sql, String relation, LentRows rows)
            throws InterruptedException {
        var key = new Key(sql, relation, rows.names(), rows.types());
        var found = known.get(key);
        if (found != null) {
            return found;
        }
        int length = sql.length() + rows.names().stream().mapToInt(String::length).sum();
        if (length > LENGTH_MAX
                || HOPELESS.matcher(sql).results().anyMatch(each -> each.group(1) != null)) {
            return new ParsedQuery<>(
                    Optional.empty(),
                    "it is too long, or has a join, a window or a time with a zone");
        }
        int shape = Objects.hash(CONSTANT.matcher(sql).replaceAll("?"), rows.types());
        int count = variants.getOrDefault(shape, 0);
        if (count < VARIANTS_MAX) {
            remember(variants, shape, count + 1);
        } else if (!postponed.containsKey(key.hashCode())) {
            remember(postponed, key.hashCode(), true);
            return new ParsedQuery<>(Optional.empty(), "its constants keep changing");
        }
        found = translate(session, key);
        remember(known, key, found);
        return found;
    }

    private static <K, V> void remember(Map<K, V> map, K key, V value) {
        if (map.size() >= COUNT_MAX) {
            map.clear();
        }
        map.put(key, value);
    }

    private ParsedQuery<SmallRest> translate(DuckSession session, Key key)
            throws InterruptedException {
        var query = SqlAst.query(session, key.sql());
        SqlNodes.removePositions(query);
        try {
            var binder = new Binder(session, TimeTerms.CONSTANT_FUNCTIONS, answers);
            var result = select(QueryNode.of(query), key, binder);
            var rest = new SmallRest(result.steps(), result.names());
            unless(rest.size() <= SIZE_MAX, "it is too long");
            return new ParsedQuery<>(Optional.of(rest), "");
        } catch (Binder.Interrupted e) {
            throw e.original();
        } catch (OtherQueryException e) {
            return new ParsedQuery<>(Optional.empty(), e.reason());
        }
    }

    private static Relation select(QueryNode select, Key key, Binder binder) {
        unless(
                select.node().path("type").asString("").equals("SELECT_NODE")
                        && SELECT_FIELDS.containsAll(select.node().propertyNames())
                        && FROM_FIELDS.containsAll(select.from().node().propertyNames()),
                "it is no plain SELECT of one relation");
        return SelectSteps.of(select, from(select, key, binder), binder);
    }

    /// A SELECT may have a common table expression only if it reads that one itself.
    private static Relation from(QueryNode select, Key key, Binder binder) {
        var from = select.from();
        var common = select.commonTables();
        if (!common.isEmpty()) {
            var only = common.getFirst();
            unless(
                    common.size() == 1
                            && only.columnNames().isEmpty()
                            && from.path().equals(List.of(only.name())),
                    "it has common table expressions");
            return select(only.query(), key, binder);
        }
        if (from.kind() == RelationNode.Kind.SUBQUERY) {
            return select(from.query(), key, binder);
        }
        unless(
                from.path().equals(RelationNode.temporary(key.relation()).path()),
                "it reads another relation");
        return new Relation(
                List.of(), key.names(), key.types().stream().map(SmallRest::typeOfLent).toList());
    }
}
