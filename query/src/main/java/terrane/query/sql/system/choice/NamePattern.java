package terrane.query.sql.system.choice;

import java.util.function.Predicate;
import java.util.stream.IntStream;

/// A pattern of `LIKE`: `%` matches any text and `_` any character; a backslash escapes them.
public final class NamePattern implements Predicate<String> {
    private static final int ANY_TEXT = -1;
    private static final int ANY_CHARACTER = -2;

    /// Code points and wildcards.
    private final int[] parts;

    public NamePattern(String pattern) {
        var read = IntStream.builder();
        boolean isEscaped = false;
        for (int character : pattern.codePoints().toArray()) {
            if (!isEscaped && (character == '%' || character == '_')) {
                read.add(character == '%' ? ANY_TEXT : ANY_CHARACTER);
            } else if (isEscaped || character != '\\') {
                read.add(character);
            }
            isEscaped = !isEscaped && character == '\\';
        }
        this.parts = read.build().toArray();
    }

    @Override
    public boolean test(String name) {
        int part = 0;
        // Only the last `%` ever needs to take more characters.
        int behindWildcard = -1;
        int taken = 0;
        for (int at = 0; at < name.length(); ) {
            int character = name.codePointAt(at);
            if (part < parts.length && parts[part] == ANY_TEXT) {
                behindWildcard = ++part;
                taken = at;
            } else if (part < parts.length
                    && (parts[part] == character || parts[part] == ANY_CHARACTER)) {
                part++;
                at += Character.charCount(character);
            } else if (behindWildcard >= 0) {
                part = behindWildcard;
                taken += Character.charCount(name.codePointAt(taken));
                at = taken;
            } else {
                return false;
            }
        }
        while (part < parts.length && parts[part] == ANY_TEXT) {
            part++;
        }
        return part == parts.length;
    }
}
