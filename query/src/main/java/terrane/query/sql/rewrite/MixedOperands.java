package terrane.query.sql.rewrite;

import terrane.core.table.ColumnType;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.analyze.TypePart;
import terrane.query.sql.rewrite.literal.QuotedLiterals;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Converts values of different types that an expression compares, or of which it picks one. Beside
/// a time, text and days go by the session's zone, and an integer is in the time's unit. Beside an
/// integer or a decimal, text keeps its fraction.
final class MixedOperands {
    /// Their result is one of their arguments, or a list of them.
    private static final Set<String> CHOICES =
            Set.of(
                    "greatest",
                    "least",
                    "ifnull",
                    "nvl",
                    "list_value",
                    "array_value",
                    "clamp",
                    "clamp_min",
                    "clamp_max");

    private static final Set<String> ARITHMETIC = Set.of("+", "-", "*", "/", "//", "%");

    private static final Set<String> SEARCHES =
            Set.of("contains", "list_contains", "array_contains", "list_has", "list_position");

    private static final Pattern FRACTION =
            Pattern.compile("-?(\\d+\\.\\d*|\\.\\d+|\\d+(?=[eE]))([eE][-+]?\\d{1,3})?");

    /// DuckDB would round it to the type of the other number. Large integers stay exact.
    private static final String JSON_NUMBER = "CAST($1 AS DECIMAL(38, 18))";

    private final Site site;
    private final Times times;
    private final boolean isCompared;
    private final List<SqlType> types;

    /// @param types of all values that meet
    MixedOperands(List<SqlType> types, boolean isCompared, Site site) {
        this.site = site;
        this.times = new Times(site);
        this.isCompared = isCompared;
        this.types = types.stream().distinct().toList();
    }

    static void convert(Expr expression, Site site) {
        String function = expression.function();
        var arguments = expression.arguments();
        if (expression.isComparison()) {
            compared(expression.operands(), site);
        } else if (expression.isQuantified()) {
            MixedColumns.convertQuantified(expression, site);
        } else if (expression.is(Kind.CASE)) {
            convertAll(expression.branches(), false, site);
        } else if (expression.isForm("OPERATOR_COALESCE")) {
            convertAll(expression.operands(), false, site);
        } else if (arguments.size() == 2 && function.equals("nullif")) {
            nullIf(expression, site);
        } else if (CHOICES.contains(function)) {
            convertAll(arguments, false, site);
        } else if (arguments.size() == 3 && Set.of("if", "nvl2").contains(function)) {
            convertAll(arguments.subList(1, 3), false, site);
        } else if (arguments.size() == 3 && Set.of("lag", "lead").contains(function)) {
            withDefault(arguments.getFirst(), arguments.getLast(), site);
        } else if (arguments.size() == 2
                && SEARCHES.contains(function)
                && arguments.getFirst().function().equals("list_value")) {
            searched(arguments.getFirst(), arguments.getLast(), site);
        } else if (ARITHMETIC.contains(function)
                && arguments.stream().anyMatch(MixedOperands::isFraction)) {
            convertAll(arguments, false, site);
        } else {
            MixedLists.convert(expression, site);
        }
    }

    /// It compares its arguments, and returns the first as it is.
    private static void nullIf(Expr call, Site site) {
        if (site.type(call.argument(0)).equals(site.type(call.argument(1)))) {
            return;
        }
        var compared =
                call.arguments().stream().map(each -> Expr.of(each.node().deepCopy())).toList();
        convertAll(compared, true, site);
        if (!compared.equals(call.arguments())) {
            var values = List.of(compared.getFirst(), compared.getLast(), call.argument(0));
            site.replace(
                    call, Template.fill("CASE WHEN $1 = $2 THEN NULL ELSE $3 END", values, site));
        }
    }

    /// DuckDB gives the default of `lag` and `lead` the type of the value, and would round it.
    private static void withDefault(Expr value, Expr fallback, Site site) {
        convertAll(List.of(value, fallback), false, site);
        boolean isWhole = fallback.decimal().filter(Casts::isWhole).isPresent();
        if (site.type(value).isInteger() && site.type(fallback).isFractional() && !isWhole) {
            site.replace(value, value.cast("DOUBLE"));
        }
    }

    /// Rows and structures are compared value by value.
    private static void compared(List<Expr> operands, Site site) {
        var names = fieldNames(operands.getFirst());
        if (names.isEmpty()
                || !operands.stream().allMatch(each -> fieldNames(each).equals(names))) {
            convertAll(operands, true, site);
            return;
        }
        IntStream.range(0, names.size())
                .forEach(i ->
                        compared(operands.stream().map(row -> row.argument(i)).toList(), site));
    }

    /// @return none if it does not make a row or a structure
    private static List<String> fieldNames(Expr value) {
        return Set.of("row", "struct_pack").contains(value.function())
                ? value.argumentNames()
                : List.of();
    }

    private static void searched(Expr list, Expr value, Site site) {
        convertAll(Stream.concat(Stream.of(value), list.arguments().stream()).toList(), true, site);
    }

    static void convertAll(List<Expr> values, boolean isCompared, Site site) {
        var types = new ArrayList<>(values.stream().map(site::type).toList());
        if (isCompared
                && types.stream().anyMatch(SqlType::hasZone)
                && values.stream().anyMatch(value -> hasNanos(value, site))) {
            types.add(SqlType.NANOS); // so that the others lose their zones, and it keeps them
        }
        var mixed = new MixedOperands(types, isCompared, site);
        if (mixed.types.size() < 2) {
            return;
        }
        boolean isWidened = values.stream().anyMatch(value -> site.typed(value).isWidened());
        for (var value : values) {
            if (!(isWidened && site.type(value).isInteger())) {
                site.replace(value, mixed.converted(value));
            }
        }
        if (isCompared && values.stream().anyMatch(mixed::isBeyondNanos)) {
            values.forEach(value -> site.replace(value, mixed.times.cut(value)));
        }
    }

    private static boolean hasNanos(Expr text, Site site) {
        return TimeText.tryRead(text, site)
                .filter(time -> !TimeText.cut(time, SqlType.MICROS).equals(time))
                .isPresent();
    }

    /// DuckDB would fail to give such a constant nanoseconds.
    private boolean isBeyondNanos(Expr value) {
        if (types.stream().noneMatch(SqlType::hasNanos)) {
            return false;
        }
        var text = value.is(Kind.CAST) ? value.child() : value;
        return TimeText.tryRead(text, site).filter(time -> !TimeText.fitsNanos(time)).isPresent();
    }

    /// @return the value itself if DuckDB converts it rightly
    Expr converted(Expr value) {
        if (types.size() > 1
                && types.stream().allMatch(each -> NestedParts.areAlike(each, site.type(value)))) {
            return NestedParts.mapped(value, this::convertedPart, site);
        }
        if (isCompared && site.type(value).equals(SqlType.JSON)) {
            if (types.stream().anyMatch(SqlType::isTimestamp)) {
                return converted(Casts.jsonText(value));
            }
            if (types.stream().anyMatch(type -> type.isInteger() || type.isDecimal())) {
                return Template.fill(JSON_NUMBER, List.of(value), site);
            }
        }
        var finest =
                types.stream()
                        .filter(SqlType::isTimestamp)
                        .max(Comparator.comparingLong(SqlType::unitsPerSecond));
        if (finest.isPresent()) {
            return besideTime(value, finest.get());
        }
        if (types.contains(SqlType.DATE) && TimeText.hasZone(value)) {
            TimeText.refuseAsInsertDoes(value, ColumnType.DATE);
        }
        var unquoted = isCompared ? QuotedLiterals.typed(value, types) : Optional.<Expr>empty();
        if (unquoted.isPresent()) {
            return unquoted.get();
        }
        boolean isText = site.type(value).equals(SqlType.TEXT);
        var decimal = types.stream().filter(SqlType::isDecimal).findFirst();
        if (decimal.isPresent() && isFraction(value)) {
            return Expr.ofNumber(plain(value.text().orElseThrow()));
        }
        if (decimal.isPresent() && isCompared && isText && value.text().isEmpty()) {
            return Template.fill(
                    "CAST($1 AS %s)".formatted(finest(decimal.get())), List.of(value), site);
        }
        return isText && types.stream().anyMatch(SqlType::isInteger) ? besideInteger(value) : value;
    }

    /// The decimal with the most digits behind the point that holds all values of this one.
    private static String finest(SqlType decimal) {
        String[] parts = decimal.name().split("[(,)] ?", -1);
        int wholeDigits = Integer.parseInt(parts[1]) - Integer.parseInt(parts[2]);
        return "DECIMAL(38, %d)".formatted(38 - wholeDigits);
    }

    /// Converts a value, or the elements of a list.
    Expr convertedWithin(Expr value) {
        if (!site.type(value).isList()) {
            return converted(value);
        }
        return NestedParts.mapped(
                value,
                (_, each, place) ->
                        new MixedOperands(types, isCompared, place).convertedWithin(each),
                site);
    }

    private Expr convertedPart(TypePart part, Expr value, Site place) {
        var met = types.stream().flatMap(each -> part.in(each).stream()).distinct().toList();
        return met.size() < 2 ? value : new MixedOperands(met, isCompared, place).converted(value);
    }

    private Expr besideTime(Expr value, SqlType time) {
        var type = site.type(value);
        if (value.text().isPresent()) {
            return TimeText.read(value, site).map(instant -> constant(instant, time)).orElse(value);
        }
        if (type.equals(SqlType.DATE) && !times.isUtc()) {
            return isCompared ? times.midnight(value) : times.as(times.midnight(value), time);
        }
        if (isCompared && type.equals(SqlType.TEXT)) {
            return times.parsed(value, time.hasNanos() ? SqlType.NANOS : SqlType.MICROS, false);
        }
        if (isCompared && type.isInteger()) {
            // In BETWEEN and IN, the unit is that of the tested time, whatever the others have.
            var tested = types.stream().filter(SqlType::isTimestamp).findFirst().orElse(time);
            return value.digits()
                    .map(digits -> constant(TimeText.ofUnits(digits, tested), time))
                    .orElseGet(() -> Times.ofUnits(value, tested));
        }
        return time.hasNanos() ? times.withoutZone(value) : value;
    }

    /// A comparison is exact. Elsewhere the constant gets the type of the time.
    private Expr constant(Instant instant, SqlType time) {
        boolean isHeld =
                TimeText.cut(instant, time).equals(instant)
                        && (!time.hasNanos() || TimeText.fitsNanos(instant));
        return !isCompared || isHeld || time.hasZone()
                ? TimeText.typed(instant, time)
                : TimeText.exact(instant);
    }

    private static boolean isFraction(Expr value) {
        return value.text().filter(text -> FRACTION.matcher(plain(text)).matches()).isPresent();
    }

    private static String plain(String number) {
        String digits = number.strip();
        return digits.startsWith("+") ? digits.substring(1) : digits;
    }

    private Expr besideInteger(Expr text) {
        if (text.text().isEmpty()) {
            return isCompared ? Expr.call("__exact_number", text) : text;
        }
        boolean isWhole = !isFraction(text) || Casts.isWhole(text.text().get());
        return isWhole ? text : Expr.ofNumber(plain(text.text().get()));
    }
}
