package terrane.query.execute.given;

import terrane.core.scan.Periods;
import terrane.core.scan.RowExpr;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.query.plan.CellSearch;
import terrane.query.plan.CutSelect.Meaning;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// Runs the rounds of a [CellSearch] in DuckDB.
///
/// @param sql see [Meaning.Cells]
record CellQueries(GivenQueries queries, String sql, Meaning.Cells meaning, Column time) {
    private static final long MICROS_PER_SECOND = 1_000_000;

    /// Its odd periods are those in which the conditions may hold.
    ///
    /// @return empty if they may at all times
    Optional<RowExpr.Period> search() throws InterruptedException {
        var search = new CellSearch(meaning.present());
        while (!search.cells().isEmpty()) {
            search.take(
                    queries.run(
                            "FROM (%s) %s".formatted(relation(search.cells()), sql),
                            rows -> {
                                var passing = new HashSet<Long>();
                                while (rows.next()) {
                                    passing.add(rows.getLong(1));
                                }
                                return passing;
                            }));
        }
        return Optional.of(search.ranges()).filter(all -> all.size() > 1).map(this::period);
    }

    /// DuckDB reads a list much faster from a text than as an expression.
    private String relation(List<TimeRange> cells) {
        long slack = meaning.slackSeconds();
        return """
        SELECT %1$s, %2$s AS %3$s, %4$s AS %5$s
        FROM (SELECT unnest('%6$s'::BIGINT[]) AS %1$s, unnest('%7$s'::BIGINT[]) AS behind)
        """
                .formatted(
                        CellSearch.CELL,
                        time(CellSearch.CELL, -slack, 0),
                        CellSearch.FIRST,
                        time("behind", slack, -1),
                        CellSearch.LAST,
                        cells.stream().map(TimeRange::from).toList(),
                        cells.stream().map(cell -> cell.to() + 1).toList());
    }

    /// One of the time index's type, so many seconds and units after the second in a column.
    private String time(String column, long seconds, int units) {
        long perSecond = time.type().unitsPerSecond();
        String count = "((%s + %d) * %d + %d)".formatted(column, seconds, perSecond, units);
        return perSecond > MICROS_PER_SECOND
                ? "make_timestamp_ns(%s)".formatted(count)
                : "make_timestamp(%s * %d)::%s"
                        .formatted(count, MICROS_PER_SECOND / perSecond, time.type().duckType());
    }

    /// @param ranges of seconds; the first has no beginning, and the last no end
    private RowExpr.Period period(List<TimeRange> ranges) {
        long perSecond = time.type().unitsPerSecond();
        var bounds = LongStream.builder().add(Long.MIN_VALUE);
        for (int i = 1; i < ranges.size(); i++) {
            bounds.add((ranges.get(i - 1).to() + 1) * perSecond);
            bounds.add(ranges.get(i).from() * perSecond);
        }
        var ofNoKey = new TreeMap<>(Map.of(0L, bounds.build().toArray()));
        return new RowExpr.Period(List.of(), time.id(), Periods.of(ofNoKey));
    }
}
