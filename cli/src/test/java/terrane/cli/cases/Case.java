package terrane.cli.cases;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// A command of a file, and what it expects.
///
/// @param line where the command begins, from 1
/// @param command without its semicolon
/// @param expectations the lines below the command
record Case(int line, String command, List<String> expectations) {
    private static final Pattern EXPECTATION =
            Pattern.compile("\\|.*\\||(error|affected|columns|types|methods|contains|lacks): .+");
    private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"");
    private static final Pattern BRACKETED = Pattern.compile("\\([^()]*\\)");
    private static final Pattern ORDER_BY = Pattern.compile("(?i)\\bORDER\\s+BY\\b");

    /// @throws IllegalArgumentException if the last command has no end, or an expectation no
    ///   command
    static List<Case> parse(String file, List<String> lines) {
        var cases = new ArrayList<Case>();
        var command = new ArrayList<String>();
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i).stripTrailing();
            boolean isBetween = command.isEmpty();
            if (isBetween && !cases.isEmpty() && EXPECTATION.matcher(line).matches()) {
                cases.getLast().expectations().add(line);
            } else if (isBetween && line.startsWith("|")) {
                throw new IllegalArgumentException(
                        "%s:%d: a row follows a command and ends with |".formatted(file, i + 1));
            } else if (line.endsWith(";") && !(isBetween && isComment(line))) {
                command.add(line.substring(0, line.length() - 1));
                var text = String.join("\n", command);
                cases.add(new Case(i + 2 - command.size(), text, new ArrayList<>()));
                command.clear();
            } else if (!isBetween || !isComment(line)) {
                command.add(line);
            }
        }
        if (!command.isEmpty()) {
            throw new IllegalArgumentException(
                    "%s:%d: end the command with a semicolon"
                            .formatted(file, lines.size() + 1 - command.size()));
        }
        return cases;
    }

    private static boolean isComment(String line) {
        return line.isEmpty() || line.startsWith("--") || line.startsWith("#");
    }

    /// The first word, in upper case.
    String verb() {
        return command.strip().split("\\b", 2)[0].toUpperCase(Locale.ROOT);
    }

    boolean isQuery() {
        return verb().startsWith("(")
                || List.of("SELECT", "WITH", "FROM", "VALUES", "EXECUTE").contains(verb());
    }

    boolean isOrdered() {
        if (!isQuery()) {
            return !List.of("TQL", "PROMQL", "EVALUATE").contains(verb());
        }
        var outer = QUOTED.matcher(command).replaceAll("");
        while (BRACKETED.matcher(outer).find()) {
            outer = BRACKETED.matcher(outer).replaceAll(" ");
        }
        return ORDER_BY.matcher(outer).find();
    }

    List<String> expected(String key) {
        return expectations.stream()
                .filter(each -> each.startsWith(key + ": "))
                .map(each -> each.substring(key.length() + 2).strip())
                .toList();
    }

    /// Checks everything but the methods.
    boolean accepts(Answer answer) {
        var errors = expected("error");
        if (!errors.isEmpty() || answer.error().isPresent()) {
            return !errors.isEmpty()
                    && answer.error()
                            .map(text -> text.replace('\n', ' '))
                            .filter(text -> errors.stream().allMatch(text::contains))
                            .isPresent();
        }
        var rows = expectations.stream().filter(each -> each.startsWith("|")).toList();
        var text = String.join("\n", answer.rows());
        boolean ignoresRows =
                rows.isEmpty()
                        && (verb().equals("ADMIN")
                                || !expected("contains").isEmpty()
                                || !expected("lacks").isEmpty());
        var affected = answer.affected().stream().mapToObj(Long::toString).toList();
        return (ignoresRows || answer.hasRows(rows, isOrdered()))
                && expected("contains").stream().allMatch(text::contains)
                && expected("lacks").stream().noneMatch(text::contains)
                && has("affected", affected)
                && has("columns", answer.columns())
                && has("types", answer.types());
    }

    private boolean has(String key, List<String> actual) {
        return expected(key).stream()
                .map(Answer::cells)
                .allMatch(Answer.cells(String.join("|", actual))::equals);
    }
}
