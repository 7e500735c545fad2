package terrane.cli.importing.table;

import static terrane.cli.importing.run.CountComparison.number;

import terrane.cli.importing.run.CountComparison;
import terrane.cli.importing.run.CountComparison.Reason;
import terrane.cli.importing.run.ImportRun;
import terrane.cli.importing.table.LoadHistory.Baseline;
import terrane.cli.importing.table.LoadHistory.Position;
import terrane.core.table.MergeMode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Imports files into one table, from where an earlier command stopped, and compares the counts.
public final class TableLoad {
    /// Other clients mostly write rows that are younger than this, and imports mostly older ones.
    private static final Duration RECENT = Duration.ofHours(1);

    private final ImportRun run;
    private final TargetTable table;
    private final List<RowFile> files;
    private final LoadProgress progress;
    private LoadHistory history;
    private long badRows;

    private TableLoad(
            ImportRun run, TargetTable table, List<RowFile> files, LoadProgress progress) {
        this.run = run;
        this.table = table;
        this.files = files;
        this.progress = progress;
        this.history = new LoadHistory(table.id());
    }

    /// The state belongs to the table, so that a command with more files sends only the new ones.
    public static CountComparison load(
            ImportRun run, TargetTable table, List<RowFile> files, LoadProgress progress)
            throws InterruptedException {
        try (var own = run.part("files for " + table.name())) {
            var load = new TableLoad(own, table, files, progress);
            load.begin();
            for (var file : files) {
                load.send(file);
                progress.finish(file);
            }
            return own.isDryRun() ? load.foretell() : load.compare();
        }
    }

    private boolean isAppend() {
        return table.schema().mergeMode() == MergeMode.APPEND;
    }

    private boolean canExpire() {
        return table.schema().ttl().isPresent();
    }

    private void begin() throws InterruptedException {
        long rows = table.count(run);
        run.saved().map(LoadHistory::of).ifPresent(saved -> take(saved, rows));
        if (history.baseline().isEmpty()) {
            long recent = run.clock().now().minus(RECENT).getEpochSecond();
            history.begin(new Baseline(rows, recent, rows == 0 ? 0 : table.countFrom(run, recent)));
        }
    }

    /// Continues a history if the table still has its rows.
    private void take(LoadHistory saved, long rows) {
        boolean hasWritten = saved.positions().stream().anyMatch(each -> each.acknowledged() > 0);
        if (!saved.tableId().equals(table.id()) || (hasWritten && rows == 0)) {
            if (files.stream().anyMatch(file -> saved.position(file).isPresent())) {
                run.note(
                        "%s was emptied or replaced since the earlier import, which begins again"
                                .formatted(table.label()));
            }
            return;
        }
        history = saved;
        if (run.isRestart()) {
            files.forEach(history::forget);
        }
        boolean isUnderWay =
                files.stream()
                        .flatMap(file -> saved.position(file).stream())
                        .anyMatch(each -> each.sent() > each.compared());
        if (!isUnderWay) {
            history.settle();
        } else if (isAppend() && !canExpire() && rows < history.newRows()) {
            throw run.cannotContinue(
                    "%s has %s rows, fewer than the %s that were sent"
                            .formatted(table.label(), number(rows), number(history.newRows())));
        }
    }

    private void send(RowFile file) throws InterruptedException {
        var known = history.position(file);
        if (known.isPresent() && known.get().version().equals(file.version())) {
            return;
        }
        if (known.isPresent() && known.get().sent() > 0) {
            run.note(
                    "%s: %s rows were sent before; checking them, to continue behind them"
                            .formatted(file.name(), number(known.get().acknowledged())));
            if (send(file, known.get())) {
                return;
            }
            if (isAppend() || known.get().version().isEmpty()) {
                throw run.cannotContinue(
                        "%s or its options have changed within the %s rows sent to %s"
                                .formatted(file.name(), number(known.get().sent()), table.label()));
            }
            run.note(file.name() + " has changed; its rows are sent again");
        }
        var _ = send(file, Position.start(run.clock().now()));
    }

    private boolean send(RowFile file, Position from) throws InterruptedException {
        var version = file.version();
        try (var batches = file.open(table.schema(), from.began())) {
            var sender = new FileSender(table.schema(), from, new FileDestination(file));
            boolean isSent = sender.send(batches, version);
            if (isSent) {
                batches.remarks().forEach(run::note);
                badRows += batches.badRows();
            }
            return isSent;
        }
    }

    private final class FileDestination implements FileSender.Destination {
        private final RowFile file;

        FileDestination(RowFile file) {
            this.file = file;
        }

        @Override
        public void save(Position position) {
            history.put(file, position);
            run.save(history.toJson());
        }

        @Override
        public void write(Position position, long firstRow, byte[] body)
                throws InterruptedException {
            if (!run.isDryRun()) {
                var batch = "%s %s %d".formatted(file.identity(), position.began(), firstRow);
                table.write(run, run.key(batch), body);
            }
        }

        @Override
        public void progress(long readBytes, long rows) {
            progress.add(readBytes, rows);
        }
    }

    private List<Position> positions() {
        return files.stream().map(file -> history.position(file).orElseThrow()).toList();
    }

    private long rowsInSource() {
        return positions().stream().mapToLong(Position::sent).sum();
    }

    /// Reads the files again, unless the table keeps every row.
    private RowCensus.Counts census(long firstSecond) throws InterruptedException {
        if (isAppend() && !canExpire()) {
            return new RowCensus.Counts(rowsInSource(), 0, 0);
        }
        run.preview(
                "reading the files of %s again, to count what it keeps".formatted(table.label()));
        try (var census = new RowCensus(table.schema(), firstSecond)) {
            for (var file : files) {
                var began = history.position(file).orElseThrow().began();
                try (var batches = file.open(table.schema(), began)) {
                    for (var batch = batches.next(); batch.isPresent(); batch = batches.next()) {
                        census.add(batch.get());
                    }
                }
            }
            return census.counts();
        }
    }

    private CountComparison foretell() throws InterruptedException {
        var source = census(RowCensus.firstSecond(table.schema(), run.clock().now()));
        if (source.expired() > 0) {
            run.plan(
                    "not keep %s rows of %s that are older than its ttl allows"
                            .formatted(number(source.expired()), table.label()));
        }
        if (source.replaced() > 0) {
            run.plan(
                    "replace %s rows of %s by later ones with the same tags and time"
                            .formatted(number(source.replaced()), table.label()));
        }
        return new CountComparison(table.label(), "rows", rowsInSource() + badRows, 0);
    }

    private CountComparison compare() throws InterruptedException {
        var baseline = history.baseline().orElseThrow();
        long inSource = rowsInSource();
        long inTable = table.count(run);
        long earlier = positions().stream().mapToLong(Position::compared).sum();
        long before = baseline.rows() + history.newRows() - (inSource - earlier);
        var rule = new CountReasons(before, earlier, !isAppend(), canExpire());
        var reasons =
                rule.isPlain(inSource, inTable)
                        ? List.of(new Reason(inTable - inSource, CountReasons.BEFORE))
                        : explain(rule, baseline, inTable);
        history.settle();
        run.save(history.toJson());
        var all = new ArrayList<>(reasons);
        all.addFirst(new Reason(-badRows, "could not be read, and were skipped"));
        return new CountComparison(table.label(), "rows", inSource + badRows, inTable, all);
    }

    private List<Reason> explain(CountReasons rule, Baseline baseline, long inTable)
            throws InterruptedException {
        long first = RowCensus.firstSecond(table.schema(), run.clock().now());
        boolean isCut = canExpire() && inTable > 0;
        long lasting = isCut ? Math.min(inTable, table.countFrom(run, first)) : inTable;
        boolean areAllOld =
                history.positions().stream()
                        .filter(each -> each.sent() > each.compared())
                        .allMatch(each -> each.newestSecond() < baseline.recentSecond());
        long byOthers =
                areAllOld
                        ? table.countFrom(run, baseline.recentSecond()) - baseline.recentRows()
                        : 0;
        byOthers = Math.clamp(byOthers, 0, lasting);
        var reasons = new ArrayList<>(rule.explain(census(first), lasting - byOthers));
        reasons.add(new Reason(inTable - lasting, "are still there, and expire within a minute"));
        reasons.add(new Reason(byOthers, "newer ones were written by other clients meanwhile"));
        return reasons;
    }
}
