package terrane.cli.importing.history.lines;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Reads the points of one text, and the comments by which InfluxDB's export says whose they are.
final class PointReader {
    /// Of a point. InfluxDB's strings have at most 64 KiB each.
    private static final int POINT_CHARS_MAX = 8 << 20;

    private static final String DATABASE = "# CONTEXT-DATABASE:";
    private static final String POLICY = "# CONTEXT-RETENTION-POLICY:";

    /// The database and the retention policy of points; empty if the file does not say.
    record Origin(String database, String policy) {}

    record Place(String file, long line) {
        @Override
        public String toString() {
            return "%s, line %d".formatted(file, line);
        }
    }

    sealed interface Entry {}

    /// @param isExported whether InfluxDB has written it, so that its time is in nanoseconds
    record Found(Place place, Origin origin, boolean isExported, LinePoint point)
            implements Entry {}

    record Bad(Place place, int column, String reason) implements Entry {
        @Override
        public String toString() {
            return "%s, column %d: %s".formatted(place, column, reason);
        }
    }

    /// @param end its line end; empty at the end of the text
    private record Line(String text, String end) {}

    private final Reader in;
    private final String name;
    private final char[] buffer = new char[1 << 16];
    private final ArrayDeque<Line> unread = new ArrayDeque<>();
    private int at;
    private int end;
    private long lineNumber;
    private Origin origin = new Origin("", "");
    private boolean isExported;
    private boolean isInDefinitions;

    PointReader(Reader in, String name) {
        this.in = in;
        this.name = name;
    }

    /// Returns null at the end.
    @Nullable Entry next() throws IOException {
        for (var line = line(); line != null; line = line()) {
            lineNumber++;
            // Files that were joined have a byte order mark in their middle.
            var text = line.text().startsWith("\uFEFF") ? line.text().substring(1) : line.text();
            var stripped = text.strip();
            if (stripped.startsWith("#")) {
                readComment(stripped);
            } else if (!stripped.isEmpty() && !isDefinition(stripped)) {
                return point(new Line(text, line.end()));
            }
        }
        return null;
    }

    private boolean isDefinition(String text) {
        return isInDefinitions && text.matches("(?i)CREATE\\s+(DATABASE|RETENTION)\\s.*");
    }

    private void readComment(String text) {
        if (text.startsWith("# INFLUXDB EXPORT")) {
            isExported = true;
        } else if (text.equals("# DDL") || text.equals("# DML")) {
            isInDefinitions = text.equals("# DDL");
        } else if (text.startsWith(DATABASE)) {
            origin = new Origin(text.substring(DATABASE.length()).strip(), origin.policy());
        } else if (text.startsWith(POLICY)) {
            origin = new Origin(origin.database(), text.substring(POLICY.length()).strip());
        }
    }

    /// Reads further lines while a string is open. After a mistake they count as lines of their
    /// own, so a stray quote costs one line.
    private Entry point(Line first) throws IOException {
        var place = new Place(name, lineNumber);
        var lines = new ArrayList<>(List.of(first));
        for (var text = first.text(); ; text = join(lines)) {
            try {
                var point = PointParser.parse(text);
                lineNumber += lines.size() - 1;
                if (isExported && lines.getLast().end().isEmpty()) {
                    var reason = "the export ends within a line, so it is cut short; make it again";
                    return new Bad(place, text.length() + 1, reason);
                }
                return new Found(place, origin, isExported, point);
            } catch (PointParser.Mistake e) {
                if (!e.isOpenString || !readToQuote(lines, text.length())) {
                    lines.subList(1, lines.size()).reversed().forEach(unread::push);
                    return e.position <= first.text().length()
                            ? new Bad(place, e.position + 1, String.valueOf(e.getMessage()))
                            : new Bad(
                                    place,
                                    first.text().length() + 1,
                                    "a string is not closed in this line, and further down: "
                                            + e.getMessage());
                }
            }
        }
    }

    private boolean readToQuote(List<Line> lines, int chars) throws IOException {
        while (chars < POINT_CHARS_MAX) {
            var line = line();
            if (line == null) {
                return false;
            }
            lines.add(line);
            chars += line.text().length() + 1;
            if (line.text().replace("\\\\", "").replace("\\\"", "").contains("\"")) {
                return true;
            }
        }
        return false;
    }

    private static String join(List<Line> lines) {
        var text = new StringBuilder();
        lines.forEach(line -> text.append(line.text()).append(line.end()));
        return text.substring(0, text.length() - lines.getLast().end().length());
    }

    private @Nullable Line line() throws IOException {
        if (!unread.isEmpty()) {
            return unread.pop();
        }
        var text = "";
        while (fill()) {
            int from = at;
            while (at < end && buffer[at] != '\n' && buffer[at] != '\r') {
                at++;
            }
            text = text.concat(new String(buffer, from, at - from));
            if (at < end) {
                return new Line(text, lineEnd());
            }
            if (text.length() > POINT_CHARS_MAX) {
                throw TerraneException.rejected(
                        ErrorCode.TOO_LARGE,
                        "%s: the line is too long for line protocol: characters_max=%d",
                        new Place(name, lineNumber + 1),
                        POINT_CHARS_MAX);
            }
        }
        return text.isEmpty() ? null : new Line(text, "");
    }

    private String lineEnd() throws IOException {
        if (buffer[at++] == '\n') {
            return "\n";
        }
        boolean hasFeed = fill() && buffer[at] == '\n';
        at += hasFeed ? 1 : 0;
        return hasFeed ? "\r\n" : "\r";
    }

    private boolean fill() throws IOException {
        if (at == end) {
            at = 0;
            end = Math.max(0, in.read(buffer));
        }
        return at < end;
    }
}
