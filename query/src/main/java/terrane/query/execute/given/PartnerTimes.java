package terrane.query.execute.given;

import terrane.core.scan.Periods;
import terrane.core.scan.RowExpr;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.plan.TimeValue;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// The times that a joined relation has for each of its keys, in the unit of a time index.
final class PartnerTimes {
    /// Each takes about 10 bytes of a request for each value, and as many for a new key.
    private static final int ROWS_MAX = 1 << 16;

    /// Each takes 16 bytes for each use in up to five requests.
    private static final int KEYS_MAX = 1 << 14;

    private final GivenQueries queries;
    private final String sql;
    private final List<Meaning.Lookup.Key> keys;
    private final Column time;

    /// @param sql has the keys, and then numbers as [TimeValue] says
    PartnerTimes(GivenQueries queries, String sql, List<Meaning.Lookup.Key> keys, Column time) {
        this.queries = queries;
        this.sql = sql;
        this.keys = keys;
        this.time = time;
    }

    /// @param all includes the times of each row
    /// @param period empty if the partner is too large
    record Found(TimeRange all, Optional<RowExpr.Period> period) {}

    /// Each odd period is a range from the first value of a row to its second.
    Found ranges(TimeValue lower, TimeValue upper) throws InterruptedException {
        var rows =
                read((row, into) -> {
                    long from = lower.ceil(number(row, 0), time.type(), Long.MIN_VALUE);
                    long to = upper.floor(number(row, 1), time.type(), Long.MAX_VALUE);
                    if (from <= to) {
                        into.add(from).add(to);
                    }
                });
        if (rows.isEmpty()) {
            var extremes = extremes(0, 1);
            return new Found(
                    new TimeRange(
                            lower.ceil(extremes.getFirst(), time.type(), Long.MIN_VALUE),
                            upper.floor(extremes.getLast(), time.type(), Long.MAX_VALUE)),
                    Optional.empty());
        }
        return new Found(around(rows.get()), Optional.of(period(rows.get(), PartnerTimes::union)));
    }

    /// All times of a period compare alike with each value of its keys.
    ///
    /// @return empty if the partner is too large
    Optional<RowExpr.Period> between(List<TimeValue> values) throws InterruptedException {
        return points(values).map(rows -> period(rows, PartnerTimes::edges));
    }

    /// As [#between], with the times from the least value to the greatest.
    Found around(TimeValue value) throws InterruptedException {
        var rows = points(List.of(value));
        if (rows.isPresent()) {
            return new Found(
                    around(rows.get()), Optional.of(period(rows.get(), PartnerTimes::edges)));
        }
        var extremes = extremes(0, 0);
        return new Found(
                new TimeRange(
                        value.floor(extremes.getFirst(), time.type(), Long.MIN_VALUE),
                        value.ceil(extremes.getLast(), time.type(), Long.MAX_VALUE)),
                Optional.empty());
    }

    List<RowExpr> keys() {
        return keys.stream().map(Meaning.Lookup.Key::own).toList();
    }

    /// Of the distinct keys, of which there must be some.
    ///
    /// @return empty if they are too many
    Optional<List<Long>> hashes() throws InterruptedException {
        var columns = IntStream.rangeClosed(1, keys.size()).mapToObj(i -> "#" + i).toList();
        return queries.run(
                "SELECT DISTINCT %s FROM (%s) LIMIT %d"
                        .formatted(String.join(", ", columns), sql, KEYS_MAX + 1),
                rows -> {
                    var hashes = new ArrayList<Long>();
                    while (rows.next()) {
                        var hash = hash(rows);
                        if (hashes.size() == KEYS_MAX || hash.isEmpty()) {
                            return Optional.empty();
                        }
                        hashes.add(hash.getAsLong());
                    }
                    return Optional.of(hashes);
                });
    }

    /// Each value is the pair of the times next to it, which are one if it is a time itself.
    private Optional<Map<Long, long[]>> points(List<TimeValue> values) throws InterruptedException {
        return read((row, into) -> {
            for (int i = 0; i < values.size(); i++) {
                var number = number(row, i);
                into.add(values.get(i).floor(number, time.type(), Long.MIN_VALUE))
                        .add(values.get(i).ceil(number, time.type(), Long.MAX_VALUE));
            }
        });
    }

    private interface PairReader {
        void read(ResultSet row, LongStream.Builder into) throws SQLException;
    }

    /// @return pairs of times by the hashes of their keys; empty if the rows are too many
    private Optional<Map<Long, long[]>> read(PairReader reader) throws InterruptedException {
        return queries.run(
                "SELECT *, count(*) OVER () FROM (FROM (%s) LIMIT %d)".formatted(sql, ROWS_MAX + 1),
                rows -> {
                    var builders = new HashMap<Long, LongStream.Builder>();
                    int countAt = rows.getMetaData().getColumnCount();
                    while (rows.next()) {
                        var hash = hash(rows);
                        if (rows.getLong(countAt) > ROWS_MAX || hash.isEmpty()) {
                            return Optional.empty();
                        }
                        reader.read(
                                rows,
                                builders.computeIfAbsent(
                                        hash.getAsLong(), _ -> LongStream.builder()));
                    }
                    var pairs = new HashMap<Long, long[]>();
                    builders.forEach((hash, builder) -> pairs.put(hash, builder.build().toArray()));
                    return Optional.of(pairs);
                });
    }

    /// @return empty if an integer has more than 64 bits
    private OptionalLong hash(ResultSet row) throws SQLException {
        try {
            return OptionalLong.of(LookupValues.hash(row, keys));
        } catch (ArithmeticException e) {
            return OptionalLong.empty();
        }
    }

    private OptionalLong number(ResultSet row, int value) throws SQLException {
        return numberAt(row, keys.size() + value + 1);
    }

    private static OptionalLong numberAt(ResultSet row, int column) throws SQLException {
        long number = row.getLong(column);
        return row.wasNull() ? OptionalLong.empty() : OptionalLong.of(number);
    }

    /// The least number of one value and the greatest of another; empty where a row has none.
    private List<OptionalLong> extremes(int first, int second) throws InterruptedException {
        String extreme = "CASE WHEN count(#%2$d) = count(*) THEN %1$s(#%2$d) END";
        return queries.run(
                "SELECT %s, %s FROM (%s)"
                        .formatted(
                                extreme.formatted("min", keys.size() + first + 1),
                                extreme.formatted("max", keys.size() + second + 1),
                                sql),
                rows -> {
                    rows.next();
                    return List.of(numberAt(rows, 1), numberAt(rows, 2));
                });
    }

    private static TimeRange around(Map<Long, long[]> pairs) {
        var all = pairs.values().stream().flatMapToLong(Arrays::stream).summaryStatistics();
        return new TimeRange(all.getMin(), all.getMax());
    }

    private RowExpr.Period period(Map<Long, long[]> pairs, Function<long[], long[]> bounds) {
        var all = new TreeMap<Long, long[]>();
        pairs.forEach((hash, own) -> all.put(hash, bounds.apply(own)));
        return new RowExpr.Period(keys(), time.id(), Periods.of(all));
    }

    /// The first time of each range that some ranges cover, and the time behind its last.
    private static long[] union(long[] pairs) {
        long[] firsts = sorted(pairs, 0);
        long[] lasts = sorted(pairs, 1);
        var bounds = LongStream.builder();
        for (int i = 0; i < firsts.length; i++) {
            if (i == 0 || isApart(lasts[i - 1], firsts[i])) {
                bounds.add(firsts[i]);
            }
            boolean isEnd = i == firsts.length - 1 || isApart(lasts[i], firsts[i + 1]);
            if (isEnd && lasts[i] < Long.MAX_VALUE) {
                bounds.add(lasts[i] + 1);
            }
        }
        return bounds.build().toArray();
    }

    private static boolean isApart(long last, long first) {
        return last < first && last + 1 < first;
    }

    /// For each value, the first time that is not less, and the first that is greater.
    private static long[] edges(long[] pairs) {
        var behind = Arrays.stream(sorted(pairs, 0)).filter(each -> each < Long.MAX_VALUE);
        return LongStream.concat(behind.map(each -> each + 1), Arrays.stream(sorted(pairs, 1)))
                .sorted()
                .distinct()
                .toArray();
    }

    private static long[] sorted(long[] pairs, int side) {
        long[] values = new long[pairs.length / 2];
        Arrays.setAll(values, i -> pairs[2 * i + side]);
        Arrays.sort(values);
        return values;
    }
}
