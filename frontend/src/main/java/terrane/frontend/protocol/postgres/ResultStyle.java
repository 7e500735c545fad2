package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.NullMarked;

import terrane.core.table.Column;
import terrane.core.table.TableName;
import terrane.frontend.protocol.postgres.RunningStatement.ResultColumn;
import terrane.frontend.session.Session;
import terrane.query.plan.TableLookup;
import terrane.query.sql.dialect.MentionedNames;
import terrane.query.sql.dialect.ResultNames;
import terrane.query.sql.dialect.SessionVariables;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Decides which names and types the columns of one statement have for the client.
///
/// @param renamed the statement, if its columns get PostgreSQL's names
/// @param hasNativeTypes whether arrays, intervals and UUIDs have their types, and are not text
/// @param hasZonedTimes whether times are `timestamptz`
/// @param unzoned names of columns that stay `timestamp` nevertheless
/// @param catalogAliases of a query that reads `pg_catalog`, as in [MentionedNames#aliases]
@NullMarked
record ResultStyle(
        Optional<String> renamed,
        boolean hasNativeTypes,
        boolean hasZonedTimes,
        Set<String> unzoned,
        Optional<Map<String, String>> catalogAliases) {
    static final ResultStyle PLAIN =
            new ResultStyle(Optional.empty(), false, false, Set.of(), Optional.empty());

    /// Columns of `pg_type` that asyncpg understands only with the type `"char"`.
    private static final Set<String> LETTERS = Set.of("typtype", "typdelim");

    /// Programs rely on lists and intervals that arrive as text. So they have their types only for
    /// a session that says so, for a client that sends such values itself, and for drivers that
    /// read the catalog.
    ///
    /// @param parameters object ids of their types
    static ResultStyle of(
            String sql, List<Integer> parameters, Session session, TableLookup tables) {
        var variables = session.variables();
        var names = MentionedNames.of(sql, session.schema(), tables.dialect());
        var times =
                names.tables().stream()
                        .flatMap(name -> tables.table(name).stream())
                        .flatMap(table -> table.schema().columns().stream())
                        .filter(column -> column.type().isTimestamp())
                        .toList();
        var zoned = times.stream().filter(Column::isZoned).map(ResultStyle::key).toList();
        boolean isAllZoned = variables.isOn(SessionVariables.ZONED_TIMES);
        var unzoned =
                times.stream()
                        .map(ResultStyle::key)
                        .filter(name -> !isAllZoned && !zoned.contains(name))
                        .toList();
        boolean isCatalog = names.tables().stream().anyMatch(name -> isCatalog(name, tables));
        boolean sendsNative =
                parameters.stream()
                        .flatMap(oid -> PostgresType.ofOid(oid).stream())
                        .anyMatch(PostgresType::isCompound);
        return new ResultStyle(
                Optional.of(sql).filter(_ -> variables.isOn(SessionVariables.NATIVE_NAMES)),
                isCatalog || sendsNative || variables.isOn(SessionVariables.NATIVE_TYPES),
                isAllZoned || !zoned.isEmpty(),
                Set.copyOf(unzoned),
                Optional.of(names.aliases()).filter(_ -> isCatalog));
    }

    private static String key(Column column) {
        return column.name().toLowerCase(Locale.ROOT);
    }

    private static boolean isCatalog(TableName name, TableLookup tables) {
        return name.schema().equals("pg_catalog")
                || (name.table().startsWith("pg_")
                        && tables.table(name).isEmpty()
                        && tables.view(name).isEmpty());
    }

    /// @param found with Terrane's names, and the types that fit their values best
    List<ResultColumn> columns(List<ResultColumn> found) {
        var own = found.stream().map(ResultColumn::name).toList();
        var names = renamed.map(sql -> ResultNames.POSTGRESQL.of(sql, own)).orElse(own);
        var columns = new ArrayList<ResultColumn>();
        for (int i = 0; i < found.size(); i++) {
            columns.add(new ResultColumn(names.get(i), type(found.get(i))));
        }
        return columns;
    }

    private PostgresType type(ResultColumn column) {
        String name = column.name().toLowerCase(Locale.ROOT);
        if (column.type() == PostgresType.TEXT
                && catalogAliases.filter(all -> isLetter(all, name)).isPresent()) {
            return PostgresType.CHAR;
        }
        if (column.type() == PostgresType.INT8_ARRAY && catalogAliases.isPresent()) {
            // A driver that looks a type up must not meet another one that it has to look up.
            return PostgresType.OID_ARRAY;
        }
        var type = hasNativeTypes ? column.type() : column.type().plain();
        return unzoned.contains(name) ? type : zoned(type);
    }

    private static boolean isLetter(Map<String, String> aliases, String name) {
        return LETTERS.contains(aliases.getOrDefault(name, ""));
    }

    /// The type of a time, or of an array of them, in this statement.
    PostgresType zoned(PostgresType type) {
        return switch (type) {
            case TIMESTAMP -> hasZonedTimes ? PostgresType.TIMESTAMPTZ : type;
            case TIMESTAMP_ARRAY -> hasZonedTimes ? PostgresType.TIMESTAMPTZ_ARRAY : type;
            default -> type;
        };
    }
}
