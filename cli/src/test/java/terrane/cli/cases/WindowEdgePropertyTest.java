package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.cli.cases.EdgeTable.Row;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Every method finds exactly the rows between two times, and puts them into the same buckets.
@ExtendWith(CaseCluster.Shared.class)
class WindowEdgePropertyTest {
    private final Dice dice = new Dice();

    private record Constant(String sql, Instant time) {}

    private record Condition(String sql, Predicate<Row> holds) {
        Condition and(Condition other) {
            return new Condition(sql + " AND " + other.sql, holds.and(other.holds));
        }
    }

    /// @param cell how the result shows the bucket of a time
    private record Bucket(String sql, Function<Instant, String> cell) {
        static Bucket of(String sql, Duration width) {
            return new Bucket(sql, time -> EdgeTable.bucket(time, width, Instant.EPOCH).toString());
        }
    }

    private record Query(String sql, List<String> rows) {}

    private static final List<Bucket> BUCKETS =
            List.of(
                    Bucket.of("date_bin('1 second', ts)", Duration.ofSeconds(1)),
                    Bucket.of("date_bin(INTERVAL '45 minutes', ts)", Duration.ofMinutes(45)),
                    Bucket.of("date_bin('7 days', ts)", Duration.ofDays(7)),
                    Bucket.of("date_trunc('minute', ts)", Duration.ofMinutes(1)),
                    Bucket.of("date_trunc('day', ts)", Duration.ofDays(1)),
                    Bucket.of("time_bucket(INTERVAL '1 hour', ts)", Duration.ofHours(1)),
                    new Bucket(
                            "floor(extract(epoch FROM ts) / 900) * 900",
                            time ->
                                    Double.toString(
                                            Math.floorDiv(time.getEpochSecond(), 900) * 900.0)));

    @Test
    void allMethodsAgreeAtTheEdgesOfWindows(CaseCluster cluster)
            throws IOException, InterruptedException {
        var failures = new ArrayList<String>();
        try (var session = cluster.open("window_edge_property")) {
            var tables = EdgeTable.createAll(session, dice);
            for (int round = 0; round < Dice.steps(2 * 4 * Dice.ZONES.size()); round++) {
                var zone = Dice.ZONES.get(round % Dice.ZONES.size());
                var query = query(tables.get(round % tables.size()), zone);
                var sql = "SET time_zone = '%s'; %s".formatted(zone, query.sql());
                var answers = session.runEveryWay(sql);
                answers.forEach((setting, answer) -> {
                    if (!answer.hasRows(query.rows(), false)) {
                        failures.add(setting + sql + ";\n" + answer.difference(query.rows()));
                    }
                });
                if (answers.values().stream().map(Answer::types).distinct().count() > 1) {
                    failures.add(sql + ";\nthe types differ");
                }
            }
        }
        assertThat(failures).as("with %s", dice).isEmpty();
    }

    private Query query(EdgeTable table, ZoneId zone) {
        var where = condition(table, zone);
        if (dice.below(3) == 0) { // one region, so that DATANODE takes the place of DISTRIBUTED
            where = where.and(new Condition("k = 'a'", row -> row.k().equals("a")));
        }
        var rows = table.rows().stream().filter(where.holds());
        var from = " FROM %s WHERE %s".formatted(table.name(), where.sql());
        if (dice.below(2) == 0) {
            return new Query(
                    "SELECT ts, v" + from,
                    rows.map(row -> "| %s | %d |".formatted(row.ts(), row.v())).toList());
        }
        var bucket = dice.pick(BUCKETS);
        var groups =
                rows.collect(
                        Collectors.groupingBy(
                                row -> bucket.cell().apply(row.ts()),
                                TreeMap::new,
                                Collectors.toList()));
        var expected = new ArrayList<String>();
        groups.forEach((start, members) ->
                expected.add(
                        "| %s | %d | %s | %d |"
                                .formatted(
                                        start,
                                        members.size(),
                                        members.getLast().ts(),
                                        members.getFirst().v())));
        return new Query(
                "SELECT %s AS w, count(*), max(ts), arg_min(v, ts)%s GROUP BY w"
                        .formatted(bucket.sql(), from),
                expected);
    }

    private Condition condition(EdgeTable table, ZoneId zone) {
        int first = dice.below(EdgeTable.EDGES.size());
        int last = Math.min(first + dice.below(8), EdgeTable.EDGES.size() - 1);
        var from = constant(EdgeTable.EDGES.get(first), table, zone);
        var to = constant(EdgeTable.EDGES.get(last), table, zone);
        return switch (dice.below(6)) {
            case 0 -> compare("=", from);
            case 1 ->
                    new Condition(
                            "ts BETWEEN %s AND %s".formatted(from.sql(), to.sql()),
                            compare(">=", from).and(compare("<=", to)).holds());
            case 2 ->
                    new Condition(
                            "ts IN (%s, %s)".formatted(from.sql(), to.sql()),
                            compare("=", from).holds().or(compare("=", to).holds()));
            default -> compare(dice.pick(">", ">="), from).and(compare(dice.pick("<", "<="), to));
        };
    }

    private static Condition compare(String operator, Constant constant) {
        return new Condition(
                "ts %s %s".formatted(operator, constant.sql()),
                row -> {
                    int sign = Integer.signum(row.ts().compareTo(constant.time()));
                    return operator.contains(List.of("<", "=", ">").get(sign + 1));
                });
    }

    /// A time near an edge, in one of the ways to write it.
    private Constant constant(Instant edge, EdgeTable table, ZoneId zone) {
        long unitNanos = table.unit().getDuration().toNanos();
        long distance = dice.pick(List.of(0L, 0L, 1L, unitNanos / 2, unitNanos));
        var time = edge.plusNanos(dice.below(2) == 0 ? distance : -distance);
        var local = time.atZone(zone).toLocalDateTime();
        var text = DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local).replace('T', ' ');
        var meant = local.atZone(zone).toInstant(); // the first, if the clocks show it twice
        var cut = time.truncatedTo(table.unit());
        return switch (dice.below(9)) {
            case 0 -> new Constant("'" + time + "'", time);
            case 1 -> new Constant("TIMESTAMP '" + text + "'", meant);
            case 2 -> new Constant("'" + text + "'::TIMESTAMP", meant);
            case 3 -> new Constant("TIMESTAMPTZ '" + text + "'", meant);
            case 4 ->
                    new Constant(
                            "DATE '" + local.toLocalDate() + "'",
                            local.toLocalDate().atStartOfDay(zone).toInstant());
            case 5 -> new Constant(Long.toString(table.unit().between(Instant.EPOCH, cut)), cut);
            case 6 -> new Constant("CAST('" + time + "' AS TIMESTAMPTZ)", time);
            default -> new Constant("'" + text + "'", meant);
        };
    }
}
