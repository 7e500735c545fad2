package terrane.cli.bench;

import terrane.cli.client.ProcedureView;
import terrane.cli.command.ProcedurePrinter;
import terrane.cli.command.RepartitionPrinter;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The result of a demo.
///
/// @param migrations as they ended
/// @param splits as they ended
/// @param seconds how long the writers wrote
record DemoReport(
        List<ProcedureView> migrations,
        List<ProcedureView> splits,
        List<TableCount> tables,
        double seconds) {
    /// Compares the acknowledged rows of a table with the stored ones.
    ///
    /// @param stored as SQL counted them after the last write
    /// @param firstError empty if no write failed
    record TableCount(
            String table, long acknowledged, long stored, long failures, String firstError) {
        boolean isComplete() {
            return acknowledged == stored && failures == 0 && acknowledged > 0;
        }

        String line() {
            return String.format(
                    Locale.ROOT,
                    "table %-9s %,10d rows acknowledged, %,10d rows in the table: %s",
                    table,
                    acknowledged,
                    stored,
                    acknowledged == stored ? "equal" : "NOT EQUAL");
        }
    }

    DemoReport {
        migrations = List.copyOf(migrations);
        splits = List.copyOf(splits);
        tables = List.copyOf(tables);
    }

    boolean isSuccessful() {
        return migrations.stream().allMatch(DemoReport::isSuccessful)
                && splits.stream().allMatch(DemoReport::isSuccessful)
                && tables.stream().allMatch(TableCount::isComplete);
    }

    private static boolean isSuccessful(ProcedureView migration) {
        return migration.isDone()
                && migration.agreed().orElse(false)
                && migration.writeGapMillis().isPresent();
    }

    List<String> lines() {
        var lines = new ArrayList<String>();
        lines.add(
                "moves      %d of %d succeeded; source and target agreed on %d"
                        .formatted(
                                migrations.stream().filter(ProcedureView::isDone).count(),
                                migrations.size(),
                                migrations.stream().filter(m -> m.agreed().orElse(false)).count()));
        lines.add(
                "write gap  "
                        + migrations.stream()
                                .map(migration ->
                                        migration
                                                .writeGapMillis()
                                                .map(ProcedurePrinter::gap)
                                                .orElse("not measured"))
                                .collect(Collectors.joining(", ")));
        for (var split : splits) {
            lines.add(
                    "split      %s; write gap %s, with the move of one half; %s"
                            .formatted(
                                    split.isDone() ? "succeeded" : "FAILED",
                                    split.writeGapMillis()
                                            .map(ProcedurePrinter::gap)
                                            .orElse("not measured"),
                                    RepartitionPrinter.agreement(split)
                                            .orElse("nothing was compared")));
        }
        tables.forEach(table -> lines.add(table.line()));
        long rows = tables.stream().mapToLong(TableCount::acknowledged).sum();
        lines.add(String.format(Locale.ROOT, "load       %,.0f rows/s", rows / seconds));
        for (var table : tables) {
            if (table.failures() > 0) {
                lines.add(
                        "%d writes to the table %s FAILED; the first error: %s"
                                .formatted(table.failures(), table.table(), table.firstError()));
            }
        }
        lines.add(isSuccessful() ? "the demo succeeded" : "THE DEMO FAILED, see above");
        return lines;
    }
}
