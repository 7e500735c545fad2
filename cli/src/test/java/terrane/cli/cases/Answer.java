package terrane.cli.cases;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// What the cluster replied to a command, with every value as a case writes it.
///
/// @param rows each has its cells, joined as `| a | 1 |`
record Answer(
        List<String> columns,
        List<String> types,
        List<String> rows,
        OptionalLong affected,
        Optional<String> error) {
    static final Answer DONE = ofRows(List.of());

    /// Methods add doubles in different orders.
    private static final double RELATIVE_ERROR_MAX = 1e-12;

    private static final Pattern DOUBLE = Pattern.compile("-?\\d+\\.\\d+([eE][-+]?\\d+)?");
    private static final Pattern BLANKS_AT_BAR = Pattern.compile(" *\\| *");

    static Answer ofRows(List<String> rows) {
        return new Answer(List.of(), List.of(), rows, OptionalLong.empty(), Optional.empty());
    }

    static Answer ofError(String text) {
        return new Answer(List.of(), List.of(), List.of(), OptionalLong.empty(), Optional.of(text));
    }

    static String row(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |";
    }

    /// Writes a text so that it differs from every other text, and from NULL.
    static String cell(String text) {
        var escaped = text.replace("\n", "\\n").replace("\t", "\\t").replace("|", "\\|");
        boolean isPlain = !text.isEmpty() && !text.equals("NULL") && text.equals(text.strip());
        return isPlain ? escaped : "'" + escaped + "'";
    }

    static List<String> cells(String row) {
        return List.of(BLANKS_AT_BAR.split(row.strip(), -1));
    }

    boolean hasRows(List<String> expected, boolean isOrdered) {
        if (error.isPresent() || rows.size() != expected.size()) {
            return false;
        }
        var left = split(expected, isOrdered);
        var right = split(rows, isOrdered);
        for (int i = 0; i < left.size(); i++) {
            if (!isSameRow(left.get(i), right.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static List<List<String>> split(List<String> rows, boolean isOrdered) {
        var split = rows.stream().map(Answer::cells);
        return (isOrdered ? split : split.sorted(Comparator.comparing(List::toString))).toList();
    }

    private static boolean isSameRow(List<String> left, List<String> right) {
        boolean isSame = left.size() == right.size();
        for (int i = 0; isSame && i < left.size(); i++) {
            isSame = left.get(i).equals(right.get(i)) || isClose(left.get(i), right.get(i));
        }
        return isSame;
    }

    private static boolean isClose(String left, String right) {
        if (!DOUBLE.matcher(left).matches() || !DOUBLE.matcher(right).matches()) {
            return false;
        }
        double expected = Double.parseDouble(left);
        return Math.abs(expected - Double.parseDouble(right))
                <= Math.abs(expected) * RELATIVE_ERROR_MAX;
    }

    /// The first rows that are missing, and the first that are too many.
    String difference(List<String> expected) {
        return error.orElseGet(() ->
                "missing: %s\nunexpected: %s"
                        .formatted(without(expected, rows), without(rows, expected)))
                + "\n";
    }

    private static List<String> without(List<String> some, List<String> others) {
        return some.stream().filter(row -> !others.contains(row)).limit(3).toList();
    }

    /// The lines by which a case would expect this answer.
    @Override
    public String toString() {
        var lines = new ArrayList<String>();
        error.ifPresent(text -> lines.add("error: " + text.replace('\n', ' ')));
        affected.ifPresent(count -> lines.add("affected: " + count));
        if (!columns.isEmpty()) {
            lines.add("columns: " + String.join(" | ", columns));
            lines.add("types: " + String.join(" | ", types));
        }
        lines.addAll(rows);
        return String.join("\n", lines);
    }
}
