package terrane.query.sql.parse;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.cardinality.LimitValue;
import terrane.core.cardinality.SeriesLimit;
import terrane.core.partition.PartitionOptions;
import terrane.core.table.Column;
import terrane.core.table.Downsampling;
import terrane.core.table.KeptOption;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.table.ThinningOptions;
import terrane.core.time.Durations;
import terrane.query.promql.thinning.RetentionRules;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Parses and checks the table options in `WITH (name = 'value', …)`.
public final class TableOptions {
    /// The `ttl` that a table had in format 1, where it removed no rows. It removes none now
    /// either.
    public static final String FORMER_TTL = "former_ttl";

    private TableOptions() {}

    /// Parses the options of a database, or of tables that writes create.
    static SortedMap<String, String> parse(Cursor cursor) {
        var where = cursor.token();
        return withoutOwnOfTables(cursor, where, parseBracketed(cursor));
    }

    private static SortedMap<String, String> withoutOwnOfTables(
            Cursor cursor, Token where, SortedMap<String, String> options) {
        if (TableSchema.INSTANT.equals(options.get(TableSchema.TTL))) {
            throw cursor.rejected(
                    where,
                    ErrorCode.INVALID_ARGUMENT,
                    "ttl = 'instant' keeps no rows, so only CREATE TABLE and ALTER TABLE take it");
        }
        if (ThinningOptions.areIn(options)) {
            throw cursor.rejected(
                    where,
                    ErrorCode.INVALID_ARGUMENT,
                    "downsample and retention are options of a physical table; set them with ALTER"
                            + " TABLE greptime_physical_table SET");
        }
        return options;
    }

    static SortedMap<String, String> parseOfTable(Cursor cursor) {
        var where = cursor.token();
        var options = parseBracketed(cursor);
        checkNoLimits(cursor, where, options.keySet());
        return options;
    }

    private static void checkNoLimits(Cursor cursor, Token where, Set<String> names) {
        if (names.stream().anyMatch(PartitionOptions::isOfDatabase)) {
            throw cursor.rejected(
                    where,
                    ErrorCode.INVALID_ARGUMENT,
                    "partitions and partition_by are options of a database; give a new table"
                        + " PARTITION BY HASH (column) PARTITIONS n, or split a region of one that"
                        + " exists");
        }
        if (SeriesLimit.isAnyIn(names)) {
            throw cursor.rejected(
                    where,
                    ErrorCode.INVALID_ARGUMENT,
                    "limits on series are options of a database; set them as in ALTER DATABASE"
                            + " public SET max_series_per_metric = '100000, up = 500'");
        }
    }

    private static SortedMap<String, String> parseBracketed(Cursor cursor) {
        var options = new TreeMap<String, String>();
        cursor.expectSymbol("(");
        while (!cursor.acceptSymbol(")")) {
            option(cursor, options);
            if (!cursor.acceptSymbol(",") && !cursor.token().isSymbol(")")) {
                throw cursor.expected("',' or ')'");
            }
        }
        return options;
    }

    /// Parses `name = 'value', …` without brackets.
    static SortedMap<String, String> parseList(Cursor cursor) {
        var where = cursor.token();
        var options = new TreeMap<String, String>();
        do {
            option(cursor, options);
        } while (cursor.acceptSymbol(","));
        return withoutOwnOfTables(cursor, where, options);
    }

    /// Parses what stands behind SET in ALTER TABLE. NULL and `''` remove a [KeptOption].
    ///
    /// @return empty values for the options to remove
    static SortedMap<String, Optional<String>> parseChanges(Cursor cursor) {
        var changes = new TreeMap<String, Optional<String>>();
        do {
            var where = cursor.token();
            String name = name(cursor);
            var value = value(cursor);
            checkNoLimits(cursor, where, Set.of(name));
            boolean isRemoved =
                    KeptOption.named(name).isPresent()
                            && (value.is("NULL") || value.text().isEmpty());
            Optional<String> change =
                    isRemoved ? Optional.empty() : Optional.of(stored(cursor, where, name, value));
            if (changes.put(name, change) != null) {
                throw twice(cursor, where, name);
            }
        } while (cursor.acceptSymbol(","));
        return changes;
    }

    /// The options for new tables, from `x-greptime-hints: ttl=7d,append_mode=true` or
    /// `x-greptime-hint-ttl: 7d`.
    public static Map<String, String> hints(Function<String, Optional<String>> headers) {
        var hints = new TreeMap<String, String>();
        for (var name : List.of("ttl", "append_mode", "merge_mode", "auto_create_table")) {
            Arrays.stream(headers.apply("x-greptime-hints").orElse("").split(",", -1))
                    .map(String::strip)
                    .filter(hint -> hint.startsWith(name + "="))
                    .map(hint -> hint.substring(name.length() + 1))
                    .findFirst()
                    .or(() -> headers.apply("x-greptime-hint-" + name))
                    .ifPresent(value -> hints.put(name, value));
        }
        return hints;
    }

    /// The schema of a table whose options came without SQL.
    ///
    /// @throws TerraneException.Rejected if an option is wrong
    public static TableSchema schema(List<Column> columns, Map<String, String> given) {
        var sql =
                given.entrySet().stream()
                        .map(option ->
                                CreateTablePrinter.string(option.getKey())
                                        + "="
                                        + CreateTablePrinter.string(option.getValue()))
                        .collect(Collectors.joining(",", "(", ")"));
        var cursor = new Cursor(sql, TableName.SCHEMA);
        var options = parse(cursor);
        return new TableSchema(1, columns, mergeMode(cursor, cursor.token(), options))
                .withOptions(options);
    }

    static String name(Cursor cursor) {
        boolean isQuoted = cursor.token().kind() == Kind.STRING;
        String name = isQuoted ? cursor.advance().text() : cursor.name("an option");
        return name.toLowerCase(Locale.ROOT);
    }

    /// Parses the names behind UNSET.
    static List<String> names(Cursor cursor) {
        var names = new ArrayList<String>();
        do {
            var where = cursor.token();
            String name = name(cursor);
            if (!name.matches("append_mode|merge_mode|ttl|followers")
                    && !ThinningOptions.isOne(name)
                    && !PartitionOptions.isOne(name)
                    && SeriesLimit.named(name).isEmpty()
                    && !(Dialect.isOption(name) && cursor.acceptsDialect())
                    && KeptOption.named(name).isEmpty()) {
                throw cursor.rejected(
                        where, ErrorCode.INVALID_ARGUMENT, "there is no option '" + name + "'");
            }
            names.add(name);
        } while (cursor.acceptSymbol(","));
        return names;
    }

    private static void option(Cursor cursor, SortedMap<String, String> options) {
        var where = cursor.token();
        String name = name(cursor);
        if (options.put(name, stored(cursor, where, name, value(cursor))) != null) {
            throw twice(cursor, where, name);
        }
    }

    private static TerraneException twice(Cursor cursor, Token where, String name) {
        return cursor.rejected(where, "option '" + name + "' is given twice");
    }

    /// Parses `= 'value'`.
    private static Token value(Cursor cursor) {
        cursor.expectSymbol("=");
        return switch (cursor.token().kind()) {
            case STRING, WORD, NUMBER, QUOTED -> cursor.advance();
            case HEX, SYMBOL, END -> throw cursor.expected("the option's value in '…'");
        };
    }

    /// Checks an option, and returns its value as the catalog has it.
    private static String stored(Cursor cursor, Token where, String name, Token value) {
        if (name.equals(TableSchema.TTL) && value.text().matches("(?i)|null|forever|0+[a-z]*")) {
            return TableSchema.FOREVER;
        }
        if (name.equals(TableSchema.TTL) && value.text().equalsIgnoreCase("instant")) {
            return TableSchema.INSTANT;
        }
        var limit = SeriesLimit.named(name);
        if (limit.isPresent()) {
            var _ = LimitValue.parse(limit.get(), value.text());
        } else if (PartitionOptions.isOne(name)) {
            checkParses(cursor, name, value, text -> PartitionOptions.check(name, text));
        } else {
            check(cursor, where, name, value);
        }
        return value.text();
    }

    private static void check(Cursor cursor, Token where, String name, Token value) {
        switch (name) {
            case Dialect.INTEGER_DIVISION, Dialect.KEEP_CASE ->
                    checkDialect(cursor, where, name, value);
            case "append_mode" ->
                    checkValue(
                            cursor,
                            value,
                            value.text().matches("(?i)true|false"),
                            "'true' or 'false'");
            case "merge_mode" ->
                    checkValue(
                            cursor,
                            value,
                            value.text().matches("last_row|last_non_null"),
                            "'last_row' or 'last_non_null'");
            case MetricTables.PHYSICAL, MetricTables.LOGICAL -> {}
            case TableSchema.TTL -> checkTtl(cursor, value);
            case ThinningOptions.DOWNSAMPLE ->
                    checkParses(cursor, name, value, Downsampling::parse);
            case ThinningOptions.RETENTION ->
                    checkParses(cursor, name, value, RetentionRules::parse);
            case "followers" ->
                    checkValue(
                            cursor,
                            value,
                            value.text().matches("[01]"),
                            "0 or 1: how many nodes follow each region, ready to take it over");
            default -> checkKept(cursor, where, name, value);
        }
    }

    private static void checkKept(Cursor cursor, Token where, String name, Token value) {
        var kept = KeptOption.named(name);
        if (kept.isEmpty()) {
            throw cursor.rejected(
                    where,
                    ErrorCode.INVALID_ARGUMENT,
                    "table option '%s' is not supported; there are: append_mode,".formatted(name)
                            + " merge_mode, ttl, followers, downsample, retention, max_regions,"
                            + " split_load, merge_after, and those by which GreptimeDB tunes its"
                            + " storage, which change nothing here");
        }
        if (!kept.get().canBe(value.text())) {
            throw cursor.rejected(
                    value,
                    ErrorCode.INVALID_ARGUMENT,
                    "option '%s' is %s, expected %s"
                            .formatted(name, value.quoteForMessage(), kept.get().expected()));
        }
    }

    private static void checkDialect(Cursor cursor, Token where, String name, Token value) {
        if (!cursor.acceptsDialect()) {
            throw cursor.rejected(
                    where,
                    ErrorCode.INVALID_ARGUMENT,
                    "option '%s' holds for the whole cluster; set it with ALTER DATABASE public SET"
                            .formatted(name));
        }
        checkValue(cursor, value, value.text().matches("(?i)true|false"), "'true' or 'false'");
    }

    private static void checkTtl(Cursor cursor, Token value) {
        try {
            Durations.parse(TableSchema.TTL, value.text());
        } catch (TerraneException.Rejected e) {
            throw cursor.rejected(value, e.text() + ", or ttl = 'forever'");
        }
    }

    private static void checkParses(
            Cursor cursor, String name, Token value, Consumer<String> parser) {
        try {
            parser.accept(value.text());
        } catch (TerraneException.Rejected e) {
            throw cursor.rejected(
                    value,
                    ErrorCode.INVALID_ARGUMENT,
                    value.is("NULL") || value.text().isEmpty()
                            ? "option '%s' cannot be empty; remove it with UNSET".formatted(name)
                            : "option '%s': %s".formatted(name, e.text()));
        }
    }

    private static void checkValue(Cursor cursor, Token value, boolean isValid, String expected) {
        if (!isValid) {
            throw cursor.rejected(
                    value, "found " + value.quoteForMessage() + ", expected " + expected);
        }
    }

    /// @param where the position for an error if the options contradict each other
    static MergeMode mergeMode(Cursor cursor, Token where, SortedMap<String, String> options) {
        boolean isAppendMode =
                options.getOrDefault("append_mode", "false").equalsIgnoreCase("true");
        if (isAppendMode && "last_non_null".equals(options.get("merge_mode"))) {
            throw cursor.rejected(
                    where, "append_mode = 'true' keeps every row: leave out merge_mode");
        }
        if (isAppendMode) {
            return MergeMode.APPEND;
        }
        return options.getOrDefault("merge_mode", "last_row").equals("last_row")
                ? MergeMode.LAST_ROW
                : MergeMode.LAST_NON_NULL;
    }
}
