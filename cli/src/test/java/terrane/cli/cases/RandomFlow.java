package terrane.cli.cases;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A random query over a table `(k, r, ts, v)` with the tags `k` and `r`. Its columns are called
/// `c0`, `c1` and so on.
record RandomFlow(String sql, int columnCount) {
    private static final List<String> WINDOWS =
            List.of(
                    "ts",
                    "date_bin('1 minute', ts)",
                    "date_bin(INTERVAL '7 minutes', ts, '2024-01-01T00:03:00Z')",
                    "date_trunc('hour', ts)",
                    "date_trunc('month', ts)",
                    "date_trunc('week', ts::TIMESTAMP(0))",
                    "date_trunc('day', date_bin('5 hours', ts))",
                    "time_bucket(INTERVAL '1 day', ts, 'Europe/Berlin')",
                    "date_trunc('day', ts, 'Europe/Berlin')",
                    "date_trunc('hour', ts, 'Europe/Berlin')",
                    "date_bin('40 minutes', ts, 'Europe/Berlin')",
                    "date_bin('1 month', ts, '2024-01-31T00:00:00Z', 'Europe/Berlin')",
                    "time_bucket(INTERVAL '1 month', ts::TIMESTAMPTZ, 'Europe/Berlin')",
                    "time_bucket(INTERVAL '40 minutes', ts::TIMESTAMPTZ, 'Europe/Berlin')",
                    "time_bucket(INTERVAL '1 day', ts::TIMESTAMPTZ, 'Asia/Kathmandu')",
                    "ts::DATE::TIMESTAMP",
                    "date_bin('1 hour', ts) + INTERVAL '1 hour'");
    private static final List<String> KEYS = List.of("k", "r", "v % 2", "upper(k)", "k || r");
    private static final List<String> AGGREGATES =
            List.of("sum(v)", "count(*)", "max(ts)", "min(v)", "count(DISTINCT r)");

    static RandomFlow of(Random random, String table) {
        var flow = random.nextInt(4) == 0 ? other(random, table) : grouped(random, table);
        return random.nextBoolean() ? flow : flow.wrapped(random, table);
    }

    private static <T> T any(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static RandomFlow select(List<String> items, String before, String rest) {
        var list =
                IntStream.range(0, items.size())
                        .mapToObj(i -> items.get(i) + " AS c" + i)
                        .collect(Collectors.joining(", "));
        return new RandomFlow("SELECT %s%s %s".formatted(before, list, rest), items.size());
    }

    private static RandomFlow grouped(Random random, String table) {
        var groups = new ArrayList<>(List.of(any(random, KEYS), any(random, WINDOWS)));
        if (random.nextInt(3) == 0) {
            groups.add(any(random, KEYS));
        }
        var items = new ArrayList<>(groups);
        if (random.nextInt(4) == 0) {
            items.remove(random.nextInt(items.size()));
        }
        items.add(any(random, AGGREGATES));
        var keys = String.join(", ", groups);
        return select(
                items,
                random.nextInt(6) == 0 ? "DISTINCT " : "",
                "FROM %s %s GROUP BY %s %s"
                        .formatted(
                                table,
                                any(random, List.of("", "", "WHERE v > 2", "WHERE k = 'a'")),
                                random.nextInt(8) == 0 ? "ROLLUP (" + keys + ")" : keys,
                                any(random, List.of("", "", "HAVING sum(v) < 12"))));
    }

    private static RandomFlow other(Random random, String table) {
        var from = "FROM " + table;
        var window = any(random, WINDOWS);
        var key = any(random, KEYS);
        return switch (random.nextInt(6)) {
            case 0 -> select(List.of(key, window, "v"), "", from);
            case 1 -> select(List.of(key, window), "DISTINCT ", from);
            case 2 -> select(List.of("k", "r", "ts", "sum(v) OVER (ORDER BY ts)"), "", from);
            case 3 -> select(List.of("k", "ts", "v"), "", from + " ORDER BY v, ts, k LIMIT 5");
            case 4 -> select(List.of("count(*)", "max(v)"), "", from);
            default ->
                    select(
                            List.of("ts", key, "sum(v) RANGE '2h'"),
                            "",
                            from + " ALIGN '1h' BY (%s)".formatted(key));
        };
    }

    /// `c0, c1, …`
    String columns() {
        return IntStream.range(0, columnCount)
                .mapToObj(i -> "c" + i)
                .collect(Collectors.joining(", "));
    }

    private RandomFlow wrapped(Random random, String table) {
        var with = "WITH q AS (%s) ".formatted(sql);
        var more = "c" + columnCount;
        return switch (random.nextInt(7)) {
            case 0 -> new RandomFlow(with + "SELECT * FROM q", columnCount);
            case 1 -> new RandomFlow("SELECT c1 AS c0 FROM (%s) AS q".formatted(sql), 1);
            case 2 -> new RandomFlow(with + "SELECT c1 AS c0, count(*) AS c1 FROM q GROUP BY 1", 2);
            case 3 -> new RandomFlow(with + "FROM q UNION ALL FROM q", columnCount);
            case 4 ->
                    new RandomFlow(
                            with
                                    + "SELECT *, 'x' AS %s FROM q UNION ALL SELECT *, 'y' FROM q"
                                            .formatted(more),
                            columnCount + 1);
            default ->
                    new RandomFlow(
                            with
                                    + ("SELECT q.*, n AS %s FROM q %s JOIN (SELECT k, count(*) AS n"
                                                    + " FROM %s GROUP BY %s) AS j ON j.k ="
                                                    + " q.c0::VARCHAR")
                                            .formatted(
                                                    more,
                                                    any(
                                                            random,
                                                            List.of("", "LEFT", "RIGHT", "FULL")),
                                                    table,
                                                    any(random, List.of("k", "k, r"))),
                            columnCount + 1);
        };
    }
}
