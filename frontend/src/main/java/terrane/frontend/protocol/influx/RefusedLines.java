package terrane.frontend.protocol.influx;

import terrane.core.ErrorCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The refused points of one request: all are counted, the first are kept. Not thread-safe.
public final class RefusedLines {
    /// With the longest texts 2 MB.
    private static final int LINES_MAX = 1_000;

    /// As many as the table of refused rows takes in a second.
    private static final int REASONS_MAX = 100;

    private static final Reason OTHERS =
            new Reason("", ErrorCode.INVALID_LINE_PROTOCOL, "further mistakes of one request");

    /// @param measurement empty if the line has none
    public record Reason(String measurement, ErrorCode code, String text) {
        public boolean isSyntax() {
            return code == ErrorCode.INVALID_LINE_PROTOCOL;
        }
    }

    /// @param number of the point's first line, from 1
    /// @param column from 1; 0 if the mistake is at no one place
    /// @param excerpt the beginning of the point
    public record Line(int number, int column, String excerpt, Reason reason) {
        /// Such as `line 2, column 7`.
        public String place() {
            return column == 0 ? "line " + number : "line " + number + ", column " + column;
        }
    }

    /// The points with one reason.
    static final class Group {
        final Line first;
        long count;

        private Group(Line first) {
            this.first = first;
        }
    }

    private final List<Line> lines = new ArrayList<>();
    private final Map<Reason, Group> groups = new LinkedHashMap<>();
    private long count;

    void add(Reason reason, int number, int column, Supplier<String> excerpt) {
        count++;
        if (lines.size() < LINES_MAX) {
            lines.add(new Line(number, column, excerpt.get(), reason));
        }
        boolean hasRoom = groups.size() < REASONS_MAX || groups.containsKey(reason);
        var group =
                groups.computeIfAbsent(
                        hasRoom ? reason : OTHERS,
                        key ->
                                new Group(
                                        new Line(
                                                number,
                                                column,
                                                hasRoom ? excerpt.get() : "",
                                                key)));
        group.count++;
    }

    public long count() {
        return count;
    }

    /// The first thousand, in the order of the request.
    public List<Line> lines() {
        return lines.stream().sorted(Comparator.comparingInt(Line::number)).toList();
    }

    /// The first line for each reason.
    public List<Line> distinct() {
        return groups.values().stream().map(group -> group.first).toList();
    }

    List<Group> groups() {
        return List.copyOf(groups.values());
    }
}
