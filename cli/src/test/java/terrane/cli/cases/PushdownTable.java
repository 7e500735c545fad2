package terrane.cli.cases;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A random table with late, doubled and deleted rows in files and in memory, and beside it a plain
/// one that has got the surviving rows once.
record PushdownTable(String name, String plainName, boolean hasDuplicates) {
    static final Instant BEGIN = Instant.parse("2025-03-29T20:00:00Z");

    private static final String COLUMNS = "host, dc, rack, ts, a, b, big, d, x, f, m, ok, msg";
    private static final int KEY_COUNT = 4;
    private static final List<String> HOSTS =
            List.of("'a1'", "'a_2'", "'b%'", "'m'", "'z1'", "'zü'", "''", "NULL");

    /// The rows that a table must have.
    private static final class Model {
        final Dice dice;
        final String mode;
        final Map<Object, List<String>> rows = new LinkedHashMap<>();

        Model(Dice dice, String mode) {
            this.dice = dice;
            this.mode = mode;
        }

        List<String> write(int host, long seconds) {
            var row = row(dice, host, seconds);
            Object key =
                    mode.equals("append")
                            ? rows.size() + ":" + row + dice.below(1 << 30)
                            : row.subList(0, KEY_COUNT);
            var merged = new ArrayList<>(row);
            var old = rows.get(key);
            for (int i = 0; old != null && mode.equals("last_non_null") && i < row.size(); i++) {
                merged.set(i, row.get(i).equals("NULL") ? old.get(i) : row.get(i));
            }
            rows.put(key, merged);
            return row;
        }
    }

    /// @param number chooses the unit, the merge mode and the partitions
    static PushdownTable create(CaseSession session, Dice dice, int number)
            throws IOException, InterruptedException {
        String mode = List.of("last_row", "last_non_null", "append").get(number % 3);
        var table = new PushdownTable("t" + number, "plain" + number, mode.equals("append"));
        String definition =
                """
                CREATE TABLE %s (host STRING, dc STRING, rack INT, ts TIMESTAMP(%d) TIME INDEX,
                a BIGINT, b SMALLINT, big BIGINT, d DOUBLE, x DOUBLE, f FLOAT, m DECIMAL(10, 2),
                ok BOOLEAN, msg STRING, PRIMARY KEY (host, dc, rack)) %s WITH (%s)
                """;
        int digits = List.of(9, 3, 0, 6).get(number % 4);
        String partitions =
                number % 2 == 0 ? "" : "PARTITION ON COLUMNS (host) (host < 'b', host >= 'b')";
        String append = "append_mode = 'true'";
        session.execute(
                definition.formatted(
                        table.name,
                        digits,
                        partitions,
                        mode.equals("append") ? append : "merge_mode = '" + mode + "'"));
        session.execute(definition.formatted(table.plainName, digits, "", append));
        var model = new Model(dice, mode);
        table.fill(session, model);
        insert(session, table.plainName, List.copyOf(model.rows.values()));
        for (var each : List.of(table.name, table.plainName)) {
            // With last_non_null, older rows get no default.
            String value = mode.equals("last_non_null") ? "NULL" : "7";
            session.execute(
                    "ALTER TABLE %s ADD COLUMN late BIGINT DEFAULT %s".formatted(each, value));
        }
        return table;
    }

    /// Hours 0 to 6 have one version of each row, and runs longer than a block. Hours 6 to 8 have
    /// all kinds of versions. Later rows are in enough records to be sorted, and in some more.
    private void fill(CaseSession session, Model model) throws IOException, InterruptedException {
        var dice = model.dice;
        var rows = new ArrayList<List<String>>();
        IntStream.range(0, 1_200).forEach(i -> rows.add(model.write(0, 5L * i)));
        IntStream.range(0, 72 * 7).forEach(i -> rows.add(model.write(1 + i % 7, i / 7 * 300L)));
        IntStream.range(0, 3).forEach(i -> rows.add(model.write(i, -1_900_000_000L + 1_111L * i)));
        insert(session, name, rows);
        for (int round = 0; round < 3; round++) {
            session.execute("ADMIN flush_table('%s')".formatted(name));
            insert(
                    session,
                    name,
                    Stream.generate(() ->
                                    model.write(dice.below(8), 21_600 + 600L * dice.below(12)))
                            .limit(40)
                            .toList());
            if (!model.mode.equals("append")) {
                var gone = row(dice, 1 + dice.below(5), 21_600 + 600L * dice.below(12));
                session.execute(
                        "DELETE FROM %s WHERE host = %s AND ts = %s"
                                .formatted(name, gone.get(0), gone.get(3)));
                model.rows
                        .values()
                        .removeIf(row ->
                                row.get(0).equals(gone.get(0)) && row.get(3).equals(gone.get(3)));
            }
        }
        if (dice.below(3) > 0) {
            session.execute("ADMIN flush_table('%s')".formatted(name));
        }
        for (int record = 0; record < 10; record++) {
            long seconds = 28_800 + 7_000L * record;
            insert(
                    session,
                    name,
                    IntStream.range(0, 24)
                            .mapToObj(i -> model.write(i % 8, seconds + i / 8 * 900L))
                            .toList());
        }
    }

    /// Fractions are quarters, so that sums do not depend on their order.
    private static List<String> row(Dice dice, int host, long seconds) {
        boolean hasNulls = host % 3 == 1 || seconds >= 21_600;
        UnaryOperator<String> orNull = value -> hasNulls && dice.below(6) == 0 ? "NULL" : value;
        return List.of(
                HOSTS.get(host),
                host == 3 ? "NULL" : "'dc" + host % 2 + "'",
                host == 5 ? "NULL" : Integer.toString(host % 3 - 1),
                "'" + BEGIN.plusSeconds(seconds) + "'",
                orNull.apply(Integer.toString(dice.below(20) + 10 * host - 10)),
                orNull.apply(dice.below(200) == 0 ? "32767" : Integer.toString(dice.below(7) - 3)),
                orNull.apply(
                        host == 2
                                ? dice.pick("9223372036854775807", "-9223372036854775807", "1")
                                : dice.below(99) + "000000000"),
                orNull.apply(Double.toString((dice.below(400) - 100) / 4.0)),
                orNull.apply(
                        host < 4
                                ? dice.pick("0.0", "1.5", "-2.5")
                                : dice.pick(
                                        "'NaN'",
                                        "'Infinity'",
                                        "'-Infinity'",
                                        "-0.0",
                                        "0.0",
                                        "3.5")),
                orNull.apply(dice.pick("0.1", "0.5", "-1.25", "3")),
                orNull.apply(BigDecimal.valueOf(dice.below(2_000) - 500, 2).toPlainString()),
                orNull.apply(dice.pick("true", "false")),
                orNull.apply(dice.pick("'disk full'", "'ok'", "'100% ü'", "''", "'a_b'")));
    }

    private static void insert(CaseSession session, String table, List<List<String>> rows)
            throws IOException, InterruptedException {
        var values =
                rows.stream()
                        .map(row -> "(" + String.join(", ", row) + ")")
                        .collect(Collectors.joining(", "));
        session.execute("INSERT INTO %s (%s) VALUES %s".formatted(table, COLUMNS, values));
    }
}
