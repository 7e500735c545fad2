package terrane.query.propose;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.propose.ColumnProfile.Example;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Decides which column of files becomes the time index, and with which precision.
record TimeIndexChoice(FileProfile files, TableWishes wishes, FileOptions options) {
    private static final Pattern USUAL_NAME =
            Pattern.compile("[@_]?(ts|t|time|timestamp|date_?time|epoch|greptime_timestamp)");

    private static final Pattern TIME_NAME =
            Pattern.compile("(.*[_.])?(ts|time|timestamp|date|day|epoch|unix|at)([_.].*)?");

    /// The digits behind the second of each unit.
    private static final Map<String, Integer> UNIT_DIGITS =
            Map.of("s", 0, "ms", 3, "us", 6, "ns", 9);

    private static final long SECOND_OF_2200 = 7_258_118_400L;

    /// A column with a usual name comes first, also if it cannot be read yet: taking another one
    /// would be a guess.
    ColumnProfile column() {
        if (wishes.time().isPresent()) {
            return files.named(wishes.time().get(), "--time");
        }
        List<Predicate<ColumnProfile>> preferences =
                List.of(
                        each -> hasName(each, USUAL_NAME) && each.type().isTimestamp(),
                        each -> hasName(each, USUAL_NAME) && couldBeTime(each),
                        each -> each.type().isTimestamp() && each.values() == files.rows(),
                        each -> each.type().isTimestamp() || isDay(each),
                        each -> hasName(each, TIME_NAME) && couldBeTime(each));
        for (var preference : preferences) {
            var found = files.columns().stream().filter(preference).toList();
            if (found.size() == 1) {
                return found.getFirst();
            }
            if (found.size() > 1) {
                throw invalid(
                        "%s has several columns with times; choose the time index with --time: %s",
                        files.name(), found.stream().map(ColumnProfile::name).toList());
            }
        }
        throw invalid(
                "%s has no column that looks like a time; name it with --time, or first create a"
                        + " table whose time index has DEFAULT now(): columns=%s",
                files.name(), files.columns().stream().map(ColumnProfile::name).toList());
    }

    private static boolean hasName(ColumnProfile column, Pattern names) {
        return names.matcher(column.name()).matches();
    }

    private static boolean isDay(ColumnProfile column) {
        return column.type() == ColumnType.DATE || column.isOnly(CellKind.LOCAL_TIME);
    }

    private static boolean couldBeTime(ColumnProfile column) {
        return isDay(column)
                || column.example(CellKind.TIMESTAMP).isPresent()
                || column.example(CellKind.LOCAL_TIME).isPresent()
                || (isNumber(column) && column.numbers().wholeDigits() >= 5);
    }

    private static boolean isNumber(ColumnProfile column) {
        return column.isOnly(CellKind.INTEGER, CellKind.REAL);
    }

    ColumnType type(ColumnProfile column) {
        if (column.values() < files.rows()) {
            checkSkipped(column);
        }
        var type = column.type();
        if (type.isTimestamp() || type == ColumnType.DATE || column.values() == 0) {
            return type.isTimestamp() ? type : ColumnType.TIMESTAMP_MILLISECOND;
        }
        if (options.has(FileOption.TIMESTAMP_FORMAT) && isNumber(column)) {
            return ColumnType.TIMESTAMP_MILLISECOND;
        }
        if (isNumber(column)) {
            return ofNumber(column);
        }
        if (options.isOn(FileOption.SKIP_BAD_RECORDS)
                && column.example(CellKind.TIMESTAMP).isPresent()) {
            return ColumnType.TIMESTAMP_NANOSECOND;
        }
        var odd =
                column.example(CellKind.LOCAL_TIME)
                        .or(() -> column.example(CellKind.TEXT))
                        .or(() -> column.example(CellKind.PLACEHOLDER))
                        .or(column::example)
                        .orElse(new Example("", files.name()));
        throw invalid(
                "%s, column %s: %s is no time that can be read without a guess; give its form, such"
                        + " as --timestamp-format '%%d/%%m/%%Y %%H:%%M:%%S' or '%%m/%%d/%%Y', or"
                        + " name another column with --time",
                odd.place(), column.name(), TerraneException.quoted(odd.text()));
    }

    private void checkSkipped(ColumnProfile column) {
        if (!options.isOn(FileOption.SKIP_BAD_RECORDS)) {
            throw invalid(
                    "%s: column %s is empty in %d of %d rows, and every row needs a time; leave"
                            + " them out with --skip-bad-records, or name another with --time",
                    files.name(), column.name(), files.rows() - column.values(), files.rows());
        }
    }

    /// @throws TerraneException.Rejected if no unit was given
    ColumnType ofNumber(ColumnProfile column) {
        var unit = options.text(FileOption.TIME_UNIT);
        if (unit.isEmpty()) {
            var example = column.example().orElseThrow();
            throw invalid(
                    "%s, column %s: %s is a number, and its unit is not known; add --time-unit with"
                            + " s, ms, us, ns or excel%s",
                    example.place(), column.name(), example.text(), meanings(example.text()));
        }
        return Optional.ofNullable(UNIT_DIGITS.get(unit.get()))
                .map(digits -> TimeShapes.timestamp(digits + column.numbers().fractionDigits()))
                .orElse(ColumnType.TIMESTAMP_MILLISECOND);
    }

    /// Names the first two units by which the number is a time before the year 2200.
    private static String meanings(String number) {
        if (!number.matches("\\d{1,19}([.,]\\d*)?")) {
            return "";
        }
        var value = new BigDecimal(number.replace(',', '.'));
        var meanings = new ArrayList<String>();
        for (var unit : List.of("s", "ms", "us", "ns")) {
            var seconds = value.movePointLeft(UNIT_DIGITS.getOrDefault(unit, 0));
            if (seconds.compareTo(BigDecimal.valueOf(SECOND_OF_2200)) < 0 && meanings.size() < 2) {
                meanings.add(
                        "in %s it is %s"
                                .formatted(unit, Instant.ofEpochSecond(seconds.longValue())));
            }
        }
        return " (" + String.join(", ", meanings) + ")";
    }

    private static TerraneException invalid(String format, Object... arguments) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, arguments);
    }
}
