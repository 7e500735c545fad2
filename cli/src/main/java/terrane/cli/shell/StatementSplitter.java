package terrane.cli.shell;

import java.util.ArrayList;
import java.util.List;

/// Splits a text into statements, at the semicolons outside of quotes and comments.
final class StatementSplitter {
    private StatementSplitter() {}

    /// @param whole the statements without their semicolons, and without empty ones
    /// @param rest the text after the last semicolon
    record Split(List<String> whole, String rest) {
        Split {
            whole = List.copyOf(whole);
        }
    }

    static Split split(String text) {
        var whole = new ArrayList<String>();
        int from = 0;
        int at = 0;
        boolean empty = true;
        while (at < text.length()) {
            char c = text.charAt(at);
            if (c != ';') {
                empty &= Character.isWhitespace(c) || isCommentStart(text, at);
            } else {
                if (!empty) {
                    whole.add(text.substring(from, at).strip());
                }
                from = at + 1;
                empty = true;
            }
            at = skip(text, at);
        }
        return new Split(whole, text.substring(from));
    }

    private static boolean isCommentStart(String text, int at) {
        return text.startsWith("--", at) || text.startsWith("/*", at);
    }

    /// Returns the index after this character, or after the quoted text or comment that begins
    /// here.
    private static int skip(String text, int at) {
        char c = text.charAt(at);
        if (c == '\'' || c == '"' || c == '`') {
            return indexAfter(text, String.valueOf(c), at + 1);
        }
        if (text.startsWith("--", at)) {
            return indexAfter(text, "\n", at + 2);
        }
        if (text.startsWith("/*", at)) {
            return indexAfter(text, "*/", at + 2);
        }
        return at + 1;
    }

    private static int indexAfter(String text, String end, int from) {
        int found = text.indexOf(end, from);
        return found < 0 ? text.length() : found + end.length();
    }
}
