package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Shortens the query by which asyncpg learns about a type of arrays, on each connection. Its
/// recursions for domains, ranges and composite types take a second to plan, and read the columns
/// of all tables. `pg_type` has no such types.
@NullMarked
final class TypeLookup {
    private static final String BEGINNING =
            """
            WITH RECURSIVE typeinfo_tree(oid, ns, name, kind, basetype, elemtype, elemdelim,
              range_subtype, attrtypoids, attrnames, depth) AS (SELECT
            """;

    private static final String END =
            """
            SELECT DISTINCT *, basetype::regtype::text AS basetype_name,
              elemtype::regtype::text AS elemtype_name,
              range_subtype::regtype::text AS range_subtype_name
            FROM typeinfo_tree ORDER BY depth DESC
            """;

    private static final String SHORT =
            """
            WITH types AS (
              SELECT oid, typname, typtype, typelem, typdelim, oid = ANY$oids AS is_asked
              FROM pg_catalog.pg_type
            ), found AS (
              SELECT *, 0 AS depth FROM types WHERE is_asked
              UNION ALL
              SELECT *, 1 FROM types WHERE oid IN (SELECT typelem FROM types WHERE is_asked)
            )
            SELECT oid, 'pg_catalog' AS ns, typname AS name, typtype AS kind, NULL::oid AS basetype,
              typelem AS elemtype, CASE WHEN typelem <> 0 THEN typdelim END AS elemdelim,
              NULL::oid AS range_subtype, NULL::oid[] AS attrtypoids, NULL::text[] AS attrnames,
              depth, NULL::text AS basetype_name, typelem::regtype::text AS elemtype_name,
              NULL::text AS range_subtype_name
            FROM found ORDER BY depth DESC
            """;

    static final Pattern HINT = Pattern.compile("typeinfo_tree");

    private TypeLookup() {}

    static void rewrite(TokenText sql, int index) {
        if (index > 0) {
            return;
        }
        var all = words(sql);
        var beginning = words(new TokenText(BEGINNING));
        var end = words(new TokenText(END));
        if (all.size() > beginning.size() + end.size()
                && all.subList(0, beginning.size()).equals(beginning)
                && all.subList(all.size() - end.size(), all.size()).equals(end)) {
            IntStream.range(0, all.size())
                    .filter(sql::isQuantifier)
                    .boxed()
                    .findFirst()
                    .map(any -> sql.text(any + 1, sql.end(any + 1)))
                    .ifPresent(
                            oids -> sql.replace(0, all.size() - 1, SHORT.replace("$oids", oids)));
        }
    }

    private static List<String> words(TokenText sql) {
        return IntStream.range(0, sql.size() - 1).mapToObj(i -> sql.token(i).text()).toList();
    }
}
