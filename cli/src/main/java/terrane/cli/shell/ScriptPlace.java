package terrane.cli.shell;

import java.util.regex.Pattern;

/// Where a statement begins in its script. A frontend gets one statement at a time, and counts
/// lines and columns from there.
///
/// @param line counted from 1, as `column`
record ScriptPlace(int line, int column) {
    static final ScriptPlace START = new ScriptPlace(1, 1);

    private static final Pattern PLACE = Pattern.compile("line (\\d{1,9}), column (\\d{1,9})");

    /// The place behind a part of the script that begins here.
    ScriptPlace after(String text) {
        int lines = (int) text.chars().filter(c -> c == '\n').count();
        int last = text.length() - text.lastIndexOf('\n') - 1;
        return new ScriptPlace(line + lines, (lines == 0 ? column : 1) + last);
    }

    /// Makes the error of the statement at this place name its place in the script.
    String locate(String error) {
        var found = PLACE.matcher(error);
        if (!found.lookingAt()) {
            return line == 1 ? error : "line %d: %s".formatted(line, error);
        }
        int ownLine = Integer.parseInt(found.group(1));
        int ownColumn = Integer.parseInt(found.group(2));
        return "line %d, column %d%s"
                .formatted(
                        line + ownLine - 1,
                        ownLine == 1 ? column + ownColumn - 1 : ownColumn,
                        error.substring(found.end()));
    }
}
