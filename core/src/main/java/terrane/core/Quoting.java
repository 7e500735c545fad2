package terrane.core;

/// Writes names and texts into SQL, so that they stay one name or one text whatever they contain.
public final class Quoting {
    private Quoting() {}

    /// A name in double quotes.
    public static String name(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /// A text in single quotes. A backslash is an ordinary character in it.
    public static String text(String text) {
        return '\'' + text.replace("'", "''") + '\'';
    }
}
