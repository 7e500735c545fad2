package terrane.cli.importing.history.lines;

import terrane.cli.importing.history.lines.LinePoint.Cell;
import terrane.cli.importing.history.lines.LinePoint.CellKind;
import terrane.cli.importing.history.lines.LinePoint.TypedName;
import terrane.core.TerraneException;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/// Parses one point. Unlike the frontend's parser it accepts names with several types, and keeps
/// values as they are written.
final class PointParser {
    private static final int NAME_BYTES_MAX = 255;
    private static final Set<String> TRUTHS =
            Set.of("t", "T", "true", "True", "TRUE", "f", "F", "false", "False", "FALSE");
    private static final Pattern FLOAT =
            Pattern.compile("-?(?:[0-9]++\\.?[0-9]*+|\\.[0-9]++)(?:[eE][-+]?[0-9]++)?");

    /// The text is no point.
    static final class Mistake extends Exception {
        private static final long serialVersionUID = 1;

        final int position;

        /// Whether the next line may close a string.
        final boolean isOpenString;

        Mistake(String message, int position, boolean isOpenString) {
            super(message, null, false, false);
            this.position = position;
            this.isOpenString = isOpenString;
        }
    }

    private final String text;
    private int at;

    private PointParser(String text) {
        this.text = text;
    }

    /// @param text without its last line end
    static LinePoint parse(String text) throws Mistake {
        var parser = new PointParser(text);
        var point = parser.point();
        if (text.indexOf(0) >= 0) {
            throw new Mistake("a null byte (0x00) cannot be stored", text.indexOf(0), false);
        }
        return point;
    }

    private LinePoint point() throws Mistake {
        skipBlanks();
        var measurement = name(LinePoint.MEASUREMENT_STOPS, "a measurement");
        var tags = new ArrayList<Cell>();
        while (accept(',')) {
            tags.add(tag(tags));
        }
        if (!accept(' ')) {
            throw mistake(at, "expected a space and fields, as in 'cpu,host=a usage=1'");
        }
        skipBlanks();
        var fields = new ArrayList<Cell>();
        do {
            fields.add(field());
        } while (accept(','));
        return new LinePoint(measurement, tags, fields, time());
    }

    private Cell tag(List<Cell> earlier) throws Mistake {
        int from = at;
        var key = new TypedName(name(LinePoint.NAME_STOPS, "the name of a tag"), CellKind.TAG);
        if (!accept('=')) {
            throw mistake(at, "expected '=' after the name of a tag");
        }
        var value = token(LinePoint.NAME_STOPS);
        if (value.isEmpty()) {
            throw mistake(at, "tag has no value; leave the tag out instead");
        }
        if (accept('=')) {
            throw mistake(at - 1, "'=' in the value of a tag needs a backslash before it");
        }
        for (var tag : earlier) {
            if (tag.key().equals(key)) {
                throw mistake(from, "the line has this tag twice");
            }
        }
        return new Cell(key, value);
    }

    private Cell field() throws Mistake {
        var name = name(LinePoint.NAME_STOPS, "a field, as in 'usage=1'");
        if (!accept('=')) {
            throw mistake(at, "expected '=' after the name of a field");
        }
        int from = at;
        if (accept('"')) {
            while (!accept('"')) {
                if (at >= text.length()) {
                    throw new Mistake("string is not closed by '\"'", from, true);
                }
                at += text.charAt(at) == '\\' ? 2 : 1;
            }
            return new Cell(new TypedName(name, CellKind.STRING), text.substring(from, at));
        }
        var value = token(", \t");
        return new Cell(new TypedName(name, kind(value, from)), value);
    }

    private CellKind kind(String value, int from) throws Mistake {
        int last = value.length() - 1;
        try {
            if (value.endsWith("i") && isInteger(value, last)) {
                var _ = Long.parseLong(value, 0, last, 10);
                return CellKind.INTEGER;
            }
            if (value.endsWith("u") && isInteger(value, last)) {
                var _ = Long.parseUnsignedLong(value, 0, last, 10);
                return CellKind.UNSIGNED;
            }
        } catch (NumberFormatException e) {
            throw mistake(from, TerraneException.quoted(value) + " does not fit into 64 bits");
        }
        if (FLOAT.matcher(value).matches()) {
            boolean isSmall = last < 300 && value.indexOf('e') < 0 && value.indexOf('E') < 0;
            if (isSmall || Double.isFinite(Double.parseDouble(value))) {
                return CellKind.FLOAT;
            }
        }
        if (TRUTHS.contains(value)) {
            return CellKind.BOOLEAN;
        }
        throw mistake(
                from,
                TerraneException.quoted(value)
                        + " is not a value: 1.5, 15i, 15u, true, or \"text\" in double quotes");
    }

    /// Unlike `Long.parseLong`, it takes no plus and only the digits of ASCII.
    private static boolean isInteger(String value, int end) {
        int from = value.startsWith("-") ? 1 : 0;
        for (int i = from; i < end; i++) {
            if (value.charAt(i) < '0' || value.charAt(i) > '9') {
                return false;
            }
        }
        return end > from;
    }

    private OptionalLong time() throws Mistake {
        int afterFields = at;
        skipBlanks();
        if (at == text.length()) {
            return OptionalLong.empty();
        }
        if (at == afterFields) {
            throw mistake(at, "expected ',' or a space after a field");
        }
        int from = at;
        var value = token(" \t");
        skipBlanks();
        try {
            if (at == text.length() && isInteger(value, value.length())) {
                return OptionalLong.of(Long.parseLong(value));
            }
        } catch (NumberFormatException e) {
            throw mistake(from, TerraneException.quoted(value) + " does not fit into 64 bits");
        }
        throw mistake(
                from,
                TerraneException.quoted(text.substring(from))
                        + " is not a timestamp: an integer since 1970, such as 1700000000000");
    }

    private String name(String stops, String expected) throws Mistake {
        int from = at;
        var name = token(stops);
        if (name.isEmpty()) {
            throw mistake(from, "expected " + expected);
        }
        for (int i = 0; name.indexOf('\\') >= 0 && i < stops.length(); i++) {
            name = name.replace("\\" + stops.charAt(i), stops.substring(i, i + 1));
        }
        if (3 * name.length() > NAME_BYTES_MAX
                && name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
            throw mistake(from, "name is longer than " + NAME_BYTES_MAX + " bytes");
        }
        return name;
    }

    /// Reads up to one of the characters that has no backslash before it.
    private String token(String stops) throws Mistake {
        int from = at;
        for (; at < text.length(); at++) {
            char next = text.charAt(at);
            if (next > '=') {
                continue;
            }
            if (next == '\n' || next == '\r') {
                throw mistake(at, "expected more before the end of the line");
            }
            if (stops.indexOf(next) >= 0 && (at == from || text.charAt(at - 1) != '\\')) {
                break;
            }
        }
        return text.substring(from, at);
    }

    private boolean accept(char wanted) {
        boolean isThere = at < text.length() && text.charAt(at) == wanted;
        at += isThere ? 1 : 0;
        return isThere;
    }

    private void skipBlanks() {
        while (at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) == '\t')) {
            at++;
        }
    }

    private static Mistake mistake(int position, String message) {
        return new Mistake(message, position, false);
    }
}
