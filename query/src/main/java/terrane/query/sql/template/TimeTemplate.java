package terrane.query.sql.template;

import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.ScanConditions;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.simple.TimeLiteral;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A statement with *markers* in the places of the times that it compares names with. Tokens cannot
/// show what such a comparison means; [TimeConditions] finds that in the tree.
///
/// @param times by the numbers of their markers. Equal ones share a marker
public record TimeTemplate(String sql, List<TimeLiteral> times) {
    /// A marker is a text of this and a number.
    static final String MARKER = "__terrane_time_";

    /// A smaller integer is more likely a value of a field.
    private static final long COUNT_MIN = 1_000_000_000;

    /// A statement with more has lists of times, and no range.
    private static final int TIMES_MAX = 8;

    private static final Set<String> OPERATORS = Set.of("<", "<=", ">", ">=");

    /// A comparison of the time index with one of the [#times].
    public record Bound(Operator operator, int marker) {}

    /// @param zone of times without an offset
    /// @return empty if it has no such time
    public static Optional<TimeTemplate> of(String sql, ZoneId zone) {
        try {
            return sql.contains(MARKER) ? Optional.empty() : new Builder(sql, zone).build();
        } catch (TerraneException.Rejected e) {
            return Optional.empty(); // planning says what is wrong
        }
    }

    /// @param time the time index of a table
    /// @return empty if the column cannot hold one of the times
    public Optional<TimeRange> range(Set<Bound> bounds, Column time) {
        var conditions = new ScanConditions();
        for (var bound : bounds) {
            var constant =
                    times.get(bound.marker())
                            .instant(time.type())
                            .map(ScanConditions.Constant.Time::exactly);
            if (constant.isEmpty() || !conditions.compare(time, bound.operator(), constant.get())) {
                return Optional.empty();
            }
        }
        return Optional.of(conditions.times());
    }

    private static final class Builder {
        private final Cursor cursor;
        private final ZoneId zone;
        private final StringBuilder text = new StringBuilder();
        private final List<TimeLiteral> times = new ArrayList<>();

        /// Up to here the statement is in the text.
        private int copied;

        Builder(String sql, ZoneId zone) {
            this.cursor = new Cursor(sql, "");
            this.zone = zone;
        }

        Optional<TimeTemplate> build() {
            while (cursor.token().kind() != Token.Kind.END && times.size() <= TIMES_MAX) {
                var kind = cursor.advance().kind();
                if (kind == Token.Kind.WORD || kind == Token.Kind.QUOTED) {
                    readComparison();
                }
            }
            text.append(cursor.sql(), copied, cursor.sql().length());
            return times.isEmpty() || times.size() > TIMES_MAX
                    ? Optional.empty()
                    : Optional.of(new TimeTemplate(text.toString(), List.copyOf(times)));
        }

        private void readComparison() {
            var token = cursor.token();
            if (token.kind() == Token.Kind.SYMBOL && OPERATORS.contains(token.text())) {
                cursor.advance();
                markTime();
            } else if (cursor.accept("BETWEEN")) {
                markTime();
                if (cursor.accept("AND")) {
                    markTime();
                }
            }
        }

        private void markTime() {
            int begin = cursor.token().begin();
            TimeLiteral time;
            try {
                time = TimeLiteral.parse(cursor, zone);
            } catch (OtherQueryException e) {
                return; // it stays as it is written
            }
            if (time instanceof TimeLiteral.Count(long value) && value < COUNT_MIN) {
                return;
            }
            if (!times.contains(time)) {
                times.add(time);
            }
            text.append(cursor.sql(), copied, begin);
            text.append(" '").append(MARKER).append(times.indexOf(time)).append("' ");
            copied = cursor.token().begin();
        }
    }
}
