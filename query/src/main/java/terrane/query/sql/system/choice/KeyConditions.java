package terrane.query.sql.system.choice;

import terrane.core.Quoting;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.text.TextSearch;
import terrane.query.sql.system.choice.TableChoice.WithNames;
import terrane.query.sql.system.choice.ViewMention.KeyColumn;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads conditions on key columns. None of those that it knows is true for a null, so they also
/// narrow a relation that an outer join fills with nulls.
///
/// @param database that of the session
/// @param oids what `'name'::regclass` is
record KeyConditions(KeyScope scope, String database, ToLongFunction<String> oids) {
    static final String IS_VISIBLE = "pg_table_is_visible";

    /// What a primary key adds to the name and to the OID of its table.
    private static final String KEY_SUFFIX = "_pkey";

    private static final long KEY_OFFSET = 1L << 31;

    private static final Set<String> TEXT_TYPES = Set.of("varchar", "text", "name");
    private static final Set<String> OID_TYPES =
            Set.of("oid", "bigint", "int8", "integer", "int4", "int", "ubigint");
    private static final Set<String> DATABASES =
            Set.of("current_schema", "current_database", "database", "schema");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");
    private static final Pattern UNQUOTED = Pattern.compile("[a-z_][a-z0-9_$]*");

    /// For some mentions, the tables whose rows may meet a condition.
    Map<ViewMention, TableChoice> read(Expr condition) {
        var operands = condition.operands();
        if (condition.is(Kind.CONJUNCTION)) {
            var parts = operands.stream().map(this::read).toList();
            var combined = new HashMap<ViewMention, TableChoice>();
            for (var mention :
                    parts.stream().flatMap(part -> part.keySet().stream()).distinct().toList()) {
                var choices =
                        parts.stream().map(part -> part.getOrDefault(mention, TableChoice.all()));
                combined.put(
                        mention,
                        condition.isForm("CONJUNCTION_AND")
                                ? TableChoice.all(choices)
                                : TableChoice.any(choices));
            }
            combined.values().removeIf(TableChoice.all()::equals);
            return combined;
        }
        if (condition.is(Kind.FUNCTION)) {
            return call(condition);
        }
        if (condition.isForm("COMPARE_EQUAL")) {
            var found = isOneOf(operands.getFirst(), List.of(operands.getLast()));
            return found.isEmpty()
                    ? isOneOf(operands.getLast(), List.of(operands.getFirst()))
                    : found;
        }
        return condition.isForm("COMPARE_IN")
                ? isOneOf(operands.getFirst(), operands.subList(1, operands.size()))
                : Map.of();
    }

    private Map<ViewMention, TableChoice> call(Expr call) {
        var arguments = call.arguments();
        String function = call.function();
        if (!isOrdinary(call) || arguments.isEmpty()) {
            return Map.of();
        }
        if (function.equals(IS_VISIBLE)) {
            return column(arguments.getFirst())
                    .filter(key -> key.role() == KeyRole.OID)
                    .map(key -> narrowing(key, visible()))
                    .orElse(Map.of());
        }
        var texts = arguments.stream().skip(1).flatMap(each -> text(each).stream()).toList();
        if (!TextSearch.isFunction(function)
                || TextSearch.isNegation(function)
                || texts.isEmpty()
                || texts.size() < arguments.size() - 1) {
            return Map.of();
        }
        var search =
                switch (function) {
                    case "~~" -> TextSearch.of("like_escape", List.of(texts.getFirst(), "\\"));
                    case "~~*" -> TextSearch.of("ilike_escape", List.of(texts.getFirst(), "\\"));
                    default -> TextSearch.of(function, texts);
                };
        return search.map(each -> passes(arguments.getFirst(), matcher(each))).orElse(Map.of());
    }

    /// Whether a call has all its arguments in their places.
    static boolean isOrdinary(Expr call) {
        return call.is(Kind.FUNCTION)
                && !call.hasNamedArgument()
                && call.receiver().stream().allMatch(part -> part.matches("(?i)pg_catalog|main"));
    }

    TableChoice visible() {
        return new TableChoice.InDatabases(database::equals);
    }

    /// Whether a backslash escapes depends on the dialect. If not, only names with one can differ.
    private static WithNames matcher(TextSearch search) {
        var matches =
                search.patterns().stream()
                        .<Predicate<String>>map(NamePattern::new)
                        .reduce(name -> name.indexOf('\\') >= 0, Predicate::or);
        var prefixes = search.patterns().stream().map(KeyConditions::prefix).toList();
        return search.lowers()
                ? inOtherCase(matches, TableReference::lower)
                : new WithNames(
                        name -> matches.test(name) && prefixes.stream().anyMatch(name::startsWith),
                        prefixes);
    }

    private static String prefix(String pattern) {
        return pattern.replaceFirst("(?s)[%_\\\\].*", "");
    }

    /// DuckDB changes the case of some other letters than Java does.
    private static WithNames inOtherCase(Predicate<String> test, UnaryOperator<String> change) {
        return new WithNames(name -> test.test(change.apply(name)) || !TextSearch.isAscii(name));
    }

    private Map<ViewMention, TableChoice> isOneOf(Expr subject, List<Expr> values) {
        var key =
                column(subject)
                        .filter(each ->
                                each.role() == KeyRole.OID || each.role() == KeyRole.NO_OID);
        if (key.isEmpty()) {
            var texts = values.stream().flatMap(each -> text(each).stream()).toList();
            return texts.size() < values.size() ? Map.of() : passes(subject, WithNames.of(texts));
        }
        var numbers = values.stream().flatMap(each -> oid(each).stream()).toList();
        if (numbers.size() < values.size() || numbers.contains(0L)) {
            return Map.of();
        }
        return narrowing(
                key.get(), key.get().role() == KeyRole.OID ? owners(numbers) : TableChoice.none());
    }

    private static TableChoice owners(List<Long> oids) {
        return new TableChoice.WithOids(
                oids.stream()
                        .flatMap(oid -> Stream.of(oid, oid % KEY_OFFSET))
                        .collect(Collectors.toSet()));
    }

    /// @param subject a name, or a function of one
    private Map<ViewMention, TableChoice> passes(Expr subject, WithNames wanted) {
        var test = wanted.names();
        var plain = withoutTextCasts(subject);
        if (isOrdinary(plain) && plain.arguments().size() == 1) {
            var inner = plain.argument(0);
            return switch (plain.function()) {
                case "lower" -> passes(inner, inOtherCase(test, TableReference::lower));
                case "upper" ->
                        passes(inner, inOtherCase(test, name -> name.toUpperCase(Locale.ROOT)));
                case "quote_ident" ->
                        passes(
                                inner,
                                new WithNames(name ->
                                        test.test(
                                                UNQUOTED.matcher(name).matches()
                                                        ? name
                                                        : Quoting.name(name))));
                default -> Map.of();
            };
        }
        return Optional.of(plain)
                .filter(each -> each.is(Kind.COLUMN_REF))
                .flatMap(this::column)
                .map(key -> narrowing(key, named(key.role(), wanted)))
                .orElse(Map.of());
    }

    private static TableChoice named(KeyRole role, WithNames wanted) {
        var test = wanted.names();
        return switch (role) {
            case DATABASE -> new TableChoice.InDatabases(test);
            case NAME -> wanted;
            case RELATION_NAME ->
                    new WithNames(
                            name -> test.test(name) || test.test(name + KEY_SUFFIX),
                            wanted.prefixes().stream()
                                    .map(KeyConditions::withoutKeySuffix)
                                    .toList());
            case NO_NAME -> TableChoice.none();
            case DATABASE_OID, OID, NO_OID -> TableChoice.all();
        };
    }

    /// Also without a part of it.
    private static String withoutKeySuffix(String prefix) {
        int start = prefix.lastIndexOf('_');
        return start >= 0 && KEY_SUFFIX.startsWith(prefix.substring(start))
                ? prefix.substring(0, start)
                : prefix;
    }

    private static Map<ViewMention, TableChoice> narrowing(KeyColumn key, TableChoice tables) {
        return key.canNarrow() && !tables.equals(TableChoice.all())
                ? Map.of(key.mention(), tables)
                : Map.of();
    }

    /// The key column that an expression is, or one that stands for its constant OID.
    Optional<KeyColumn> column(Expr value) {
        if (value.is(Kind.COLUMN_REF)) {
            return scope.find(value.path());
        }
        if (isCast(value, OID_TYPES)) {
            return column(value.child()).filter(key -> key.role() == KeyRole.OID);
        }
        if (isOrdinary(value) && value.function().equals("pg_get_serial_sequence")) {
            return Optional.of(KeyColumn.oidOf(TableChoice.none()));
        }
        if (isOrdinary(value)
                && value.function().equals("to_regclass")
                && value.arguments().size() == 1) {
            return text(value.argument(0))
                    .filter(name ->
                            name.matches("[\\w:.]*\\w|([\\w:]+\\.|\"[\\w:]+\"\\.)?\"[\\w:]+\""))
                    .map(KeyConditions::calledAs);
        }
        return oid(value).map(oid -> KeyColumn.oidOf(owners(List.of(oid))));
    }

    private static KeyColumn calledAs(String path) {
        String last = path.substring(path.lastIndexOf('.') + 1).replace("\"", "");
        return KeyColumn.oidOf(
                named(
                        KeyRole.RELATION_NAME,
                        WithNames.of(List.of(path, last, TableReference.lower(last)))));
    }

    private Optional<Long> oid(Expr constant) {
        if (isCast(constant, OID_TYPES)) {
            return oid(constant.child());
        }
        if (isCast(constant, Set.of("regclass"))) {
            return constant.child().text().map(oids::applyAsLong);
        }
        return constant.digits()
                .or(constant::text)
                .filter(NUMBER.asMatchPredicate())
                .map(Long::valueOf);
    }

    private Optional<String> text(Expr constant) {
        var plain = withoutTextCasts(constant);
        if (plain.path().equals(List.of("current_schema"))
                || (isOrdinary(plain)
                        && DATABASES.contains(plain.function())
                        && plain.arguments().isEmpty())) {
            return Optional.of(database);
        }
        if (isOrdinary(plain)
                && plain.function().equals("lower")
                && plain.arguments().size() == 1) {
            return text(plain.argument(0)).filter(TextSearch::isAscii).map(TableReference::lower);
        }
        return plain.text();
    }

    private static Expr withoutTextCasts(Expr value) {
        boolean isBinary =
                value.is(Kind.COLLATE)
                        && value.node()
                                .path("collation")
                                .asString("")
                                .matches(".*default|utf8(mb[34])?_bin");
        return (isBinary || isCast(value, TEXT_TYPES)) ? withoutTextCasts(value.child()) : value;
    }

    /// @param types without parameters
    static boolean isCast(Expr value, Set<String> types) {
        return value.is(Kind.CAST)
                && types.contains(TableReference.lower(value.typeName()))
                && value.node().path("type_expr").path("children").isEmpty();
    }
}
