package terrane.query.result;

/// Keeps a spreadsheet from taking a text of a CSV file as a formula, by an apostrophe before it.
public final class SpreadsheetText {
    private SpreadsheetText() {}

    /// A text that would be a formula behind its own apostrophes gets one more, so that [#restore]
    /// can tell the two apart.
    public static String protect(String text) {
        return isFormula(text) ? "'" + text : text;
    }

    /// Undoes [#protect].
    public static String restore(String text) {
        return text.startsWith("'") && isFormula(text) ? text.substring(1) : text;
    }

    /// Some spreadsheets skip blanks and line feeds first.
    private static boolean isFormula(String text) {
        int at = 0;
        while (at < text.length() && "' \n".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        return at < text.length() && "=+-@\t\r".indexOf(text.charAt(at)) >= 0;
    }
}
