package terrane.duckdb.function;

import static terrane.duckdb.function.Arguments.quoted;
import static terrane.duckdb.function.Arguments.refused;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Writes numbers by a pattern of PostgreSQL's `to_char`, as in the locale C.
final class NumberPattern {
    private static final Pattern PART =
            Pattern.compile(
                    "EEEE|FM|MI|PL|PR|RN|SG|TH|eeee|fm|mi|pl|pr|rn|sg|th"
                            + "|\\\\\"|\"(?:[^\"\\\\]|\\\\.?)*+\"?|.",
                    Pattern.DOTALL);

    private static final Pattern NUMBER = Pattern.compile("-?[0-9.]+(e[-+]?[0-9]{1,3})?");

    private static final String[] NUMERALS = {
        "M", "CM", "D", "CD", "C", "XC", "L", "XL", "X", "IX", "V", "IV", "I"
    };
    private static final int[] VALUES = {1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1};
    private static final int ROMAN_WIDTH = 15;

    private final List<String> written;

    /// The parts in upper case, with `.` for `D` and `,` for `G`.
    private final List<String> parts;

    private final boolean isPadded;

    /// The position of the decimal point among the parts, or their number.
    private final int point;

    private final int wholeCount;
    private final int fractionCount;

    NumberPattern(String pattern) {
        written = PART.matcher(pattern).results().map(MatchResult::group).toList();
        parts =
                written.stream()
                        .map(part -> part.toUpperCase(Locale.ROOT))
                        .map(part -> part.equals("D") ? "." : part.equals("G") ? "," : part)
                        .toList();
        isPadded = !parts.contains("FM");
        point = parts.contains(".") ? parts.indexOf(".") : parts.size();
        wholeCount = digitCount(0, point);
        fractionCount = digitCount(point, parts.size());
        if (point < parts.lastIndexOf(".") || (parts.contains("V") && parts.contains("."))) {
            throw refused("the pattern %s may have only one of '.', D and V", quoted(pattern));
        }
    }

    private int digitCount(int from, int to) {
        return (int) parts.subList(from, to).stream().filter(NumberPattern::isDigit).count();
    }

    private static boolean isDigit(String part) {
        return part.equals("9") || part.equals("0");
    }

    /// @param number as DuckDB writes it
    String format(String number) {
        boolean isFinite = !number.endsWith("nan") && !number.endsWith("inf");
        var value = isFinite ? parse(number) : BigDecimal.TEN.pow(wholeCount + 4);
        if (parts.contains("RN")) {
            return formatRoman(value.setScale(0, RoundingMode.HALF_UP));
        }
        if (parts.contains("EEEE")) {
            return isFinite
                    ? String.format(Locale.ROOT, "% ." + fractionCount + "e", value)
                    : " " + "#".repeat(wholeCount) + "." + "#".repeat(fractionCount + 4);
        }
        int shift = parts.contains("V") ? digitCount(parts.indexOf("V"), parts.size()) : 0;
        var rounded = value.movePointRight(shift).setScale(fractionCount, RoundingMode.HALF_UP);
        return write(digits(rounded), rounded.signum() < 0 || number.equals("-inf"));
    }

    private static BigDecimal parse(String number) {
        var value = NUMBER.matcher(number).matches() ? new BigDecimal(number) : null;
        if (value == null) {
            throw refused("to_char takes a time or a number; cast %s to one", quoted(number));
        }
        return value;
    }

    private String formatRoman(BigDecimal value) {
        boolean isInRange = value.signum() > 0 && value.compareTo(BigDecimal.valueOf(4000)) < 0;
        String text = isInRange ? roman(value.intValue()) : "#".repeat(ROMAN_WIDTH);
        String padded = " ".repeat(isPadded ? ROMAN_WIDTH - text.length() : 0) + text;
        return written.contains("rn") ? padded.toLowerCase(Locale.ROOT) : padded;
    }

    /// One character for each digit of the pattern; a blank where none is written.
    private String digits(BigDecimal rounded) {
        String all = rounded.abs().unscaledValue().toString();
        int count = wholeCount + fractionCount;
        if (all.length() > count && rounded.signum() != 0) {
            return "#".repeat(count);
        }
        var digits = ("0".repeat(count) + all).substring(all.length()).toCharArray();
        var places = parts.stream().filter(NumberPattern::isDigit).toList();
        int blanks = point < parts.size() && fractionCount > 0 ? wholeCount : wholeCount - 1;
        for (int i = 0; i < blanks && digits[i] == '0' && places.get(i).equals("9"); i++) {
            digits[i] = ' ';
        }
        for (int i = count - 1;
                !isPadded && i >= wholeCount && digits[i] == '0' && places.get(i).equals("9");
                i--) {
            digits[i] = ' ';
        }
        if (wholeCount > 0 && new String(digits).isBlank()) {
            digits[wholeCount - 1] = '0';
        }
        return new String(digits);
    }

    private String write(String digits, boolean isNegative) {
        var out = new StringBuilder();
        int next = 0;
        boolean hasBegun = false;
        for (int i = 0; i < parts.size(); i++) {
            if (!isDigit(parts.get(i)) && i != point) {
                boolean isOrdinal = parts.get(i).equals("TH");
                out.append(
                        isOrdinal ? suffix(digits, isNegative, i) : other(i, isNegative, hasBegun));
                continue;
            }
            char shown = i == point ? '.' : digits.charAt(next++);
            if (shown != ' ' && !hasBegun) {
                out.append(signBefore(isNegative));
                hasBegun = true;
            }
            if (i != point || fractionCount > 0) {
                out.append(shown == ' ' ? blank() : String.valueOf(shown));
            }
            if (next == digits.length() && (i >= point || point == parts.size())) {
                out.append(signBehind(isNegative));
            }
        }
        return out.toString();
    }

    private String blank() {
        return isPadded ? " " : "";
    }

    private boolean hasSignBehind() {
        int sign = parts.indexOf("S");
        return sign > point || (sign >= 0 && digitCount(sign, parts.size()) == 0);
    }

    private String signBefore(boolean isNegative) {
        if (parts.contains("S")) {
            return hasSignBehind() ? "" : isNegative ? "-" : "+";
        }
        if (parts.contains("MI") || parts.contains("SG")) {
            return "";
        }
        return !isNegative ? blank() : parts.contains("PR") ? "<" : "-";
    }

    private String signBehind(boolean isNegative) {
        if (hasSignBehind()) {
            return isNegative ? "-" : "+";
        }
        return !parts.contains("PR") ? "" : isNegative ? ">" : blank();
    }

    private String suffix(String digits, boolean isNegative, int at) {
        boolean isPlain = !isNegative && point == parts.size() && !digits.contains("#");
        return isPlain && !digits.isEmpty() ? ordinal(digits, written.get(at)) : "";
    }

    private String other(int at, boolean isNegative, boolean hasBegun) {
        String text = written.get(at);
        return switch (parts.get(at)) {
            case "," -> hasBegun ? "," : blank();
            case "MI" -> isNegative ? "-" : blank();
            case "PL" -> isNegative ? blank() : "+";
            case "SG" -> isNegative ? "-" : "+";
            case "L" -> " ";
            case "FM", "PR", "S", "V", "B", "C" -> "";
            case "\\\"" -> "\"";
            default -> text.replaceAll("(?s)\\\\(.)|\"", "$1");
        };
    }

    /// @param suffix `TH` or `th`
    static String ordinal(String digits, String suffix) {
        int last = digits.length() - 1;
        boolean isTeen = last > 0 && digits.charAt(last - 1) == '1';
        String text =
                switch (isTeen ? '0' : digits.charAt(last)) {
                    case '1' -> "st";
                    case '2' -> "nd";
                    case '3' -> "rd";
                    default -> "th";
                };
        return suffix.equals("TH") ? text.toUpperCase(Locale.ROOT) : text;
    }

    static String roman(int value) {
        var text = new StringBuilder();
        int rest = value;
        for (int i = 0; i < VALUES.length; i++) {
            text.repeat(NUMERALS[i], rest / VALUES[i]);
            rest %= VALUES[i];
        }
        return text.toString();
    }
}
