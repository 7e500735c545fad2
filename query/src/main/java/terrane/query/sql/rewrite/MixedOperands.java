package terrane.query.sql.rewrite;

import terrane.core.table.ColumnType;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
        } else if (CHOICES.contains(function) || function.equals("nullif")) {
            convertAll(arguments, false, site);
        } else if (arguments.size() == 3 && Set.of("if", "nvl2").contains(function)) {
            convertAll(arguments.subList(1, 3), false, site);
        } else if (arguments.size() == 3 && Set.of("lag", "lead").contains(function)) {
            withDefault(arguments.getFirst(), arguments.getLast(), site);
        } else if (arguments.size() == 2 && SEARCHES.contains(function)) {
            searched(arguments.getFirst(), arguments.getLast(), site);
        } else if (ARITHMETIC.contains(function)
                && arguments.stream().anyMatch(MixedOperands::isFraction)) {
            convertAll(arguments, false, site);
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

    /// Rows are compared value by value.
    private static void compared(List<Expr> operands, Site site) {
        int width = operands.getFirst().arguments().size();
        boolean areRows =
                operands.stream()
                        .allMatch(each ->
                                each.function().equals("row") && each.arguments().size() == width);
        if (!areRows) {
            convertAll(operands, true, site);
            return;
        }
        IntStream.range(0, width)
                .forEach(i ->
                        compared(operands.stream().map(row -> row.argument(i)).toList(), site));
    }

    private static void searched(Expr list, Expr value, Site site) {
        if (list.function().equals("list_value")) {
            var all = Stream.concat(Stream.of(value), list.arguments().stream()).toList();
            convertAll(all, true, site);
        }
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
        boolean isText = site.type(value).equals(SqlType.TEXT);
        if (isCompared && isFraction(value) && types.stream().anyMatch(SqlType::isDecimal)) {
            return Expr.ofNumber(plain(value.text().orElseThrow()));
        }
        return isText && types.stream().anyMatch(SqlType::isInteger) ? besideInteger(value) : value;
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
