package terrane.cli.importing.history.lines;

import terrane.cli.importing.history.TargetDatabases;
import terrane.cli.importing.history.lines.MeasurementSurvey.MeasurementId;
import terrane.cli.importing.run.CountComparison;
import terrane.cli.importing.run.CountComparison.Reason;
import terrane.cli.importing.run.DistinctHashes;
import terrane.cli.importing.run.ImportRun;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// One import of files: checks them, plans the tables, sends the points and compares the counts.
final class LineImport {
    /// Each takes a table, and some KiB here.
    private static final int MEASUREMENTS_MAX = 100_000;

    private static final int LISTED_MISTAKES_MAX = 20;
    private static final Duration NOTE_INTERVAL = Duration.ofSeconds(10);

    /// @param database the value of `--db`
    record Policy(
            Optional<String> database, ColumnPlan.Conflicts conflicts, boolean skipsBadLines) {}

    private record Field(MeasurementId table, String column) {}

    private final ImportRun run;
    private final PointFiles files;
    private final Policy policy;

    /// Has `sent`, the number of points, and `before`, what the tables had in their time.
    private final ObjectNode state;

    private final Map<MeasurementId, MeasurementSurvey> surveys = new LinkedHashMap<>();
    private final Map<MeasurementId, MeasurementTable> tables = new LinkedHashMap<>();
    private long points;
    private long earlyPoints;
    private long badLines;
    private long passed;
    private long nextNoteNanos;

    LineImport(ImportRun run, PointFiles files, Policy policy, ObjectNode state) {
        this.run = run;
        this.files = files;
        this.policy = policy;
        this.state = state;
    }

    List<CountComparison> run() throws InterruptedException {
        nextNoteNanos = run.clock().nanosAfter(NOTE_INTERVAL);
        files.read(this::survey, this::noteMistake);
        if (points == 0) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "found no points to import; check the source, --source-db and"
                            + " --retention-policy");
        }
        if (earlyPoints > 0) {
            run.note("some times lie in 1970: points=" + earlyPoints);
        }
        plan();
        if (run.isDryRun()) {
            run.progress(points, points, points);
        } else {
            send();
        }
        var counts = compare();
        if (badLines > 0) {
            var reasons = List.of(new Reason(-badLines, "are left out by --skip-bad-lines"));
            counts.add(new CountComparison("the files", "bad lines", badLines, 0, reasons));
        }
        return counts;
    }

    private void survey(PointReader.Found found, long nanos) {
        surveys.computeIfAbsent(MeasurementId.of(found), MeasurementSurvey::new).add(found, nanos);
        if (surveys.size() > MEASUREMENTS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "%s: too many measurements, of which each needs a table: max=%d",
                    found.place(),
                    MEASUREMENTS_MAX);
        }
        earlyPoints += nanos >= 0 && nanos < PointTimes.YEAR_NANOS ? 1 : 0;
        if (++points % 100_000 == 0 && run.clock().passed(nextNoteNanos)) {
            nextNoteNanos = run.clock().nanosAfter(NOTE_INTERVAL);
            run.note("checking before anything is written; now at " + found.place());
        }
    }

    private void noteMistake(String text) {
        if (!policy.skipsBadLines()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s; mend it, or add --skip-bad-lines; nothing was written",
                    text);
        }
        if (++badLines <= LISTED_MISTAKES_MAX) {
            run.note("leaving out " + text);
        }
    }

    private void plan() throws InterruptedException {
        var origins = surveys.keySet().stream().map(MeasurementId::origin).distinct().toList();
        var databases = DatabasePlan.of(origins, policy.database());
        var present = new HashSet<List<String>>();
        for (var database : databases.values()) {
            if (TargetDatabases.exists(run, database)) {
                run.query("SHOW TABLES", database)
                        .rows()
                        .forEach(row -> present.add(List.of(database, row.getFirst().asString())));
            }
        }
        for (var survey : surveys.values()) {
            var database = Objects.requireNonNull(databases.get(survey.id.origin()));
            boolean exists = present.contains(List.of(database, survey.id.measurement()));
            var table = MeasurementTable.plan(run, database, survey, exists, policy.conflicts());
            tables.put(survey.id, table);
        }
        for (var entry : databases.entrySet()) {
            if (!entry.getKey().database().isEmpty()) {
                run.note(
                        "database '%s', retention policy '%s', goes into the database '%s'"
                                .formatted(
                                        entry.getKey().database(),
                                        entry.getKey().policy(),
                                        entry.getValue()));
            }
            var _ = TargetDatabases.provide(run, entry.getValue());
        }
        for (var table : tables.values()) {
            run.plan(
                    "write %s points from %s to %s into the %s table %s"
                            .formatted(
                                    table.survey().points,
                                    PointTimes.instant(table.survey().firstNanos),
                                    PointTimes.instant(table.survey().lastNanos),
                                    table.existing().isEmpty() ? "new" : "existing",
                                    table.name()));
        }
    }

    private void send() throws InterruptedException {
        if (state.path("sent").asLong(0) > 0
                && tables.values().iterator().next().existing().isEmpty()) {
            run.beginAgain("the tables of the earlier import are gone");
            state.remove(List.of("sent", "before"));
        }
        if (!state.has("before")) {
            countBefore(state.putObject("before"));
            run.save(state);
        }
        long earlier = state.path("sent").asLong(0);
        if (earlier > 0) {
            run.note("an earlier run has sent %d of %d points".formatted(earlier, points));
        }
        var sender =
                new LineSender(
                        run,
                        earlier,
                        sent -> {
                            run.save(state.put("sent", sent));
                            run.progress(sent, points, sent - earlier);
                        });
        files.read(
                (found, nanos) -> {
                    if (++passed > earlier) {
                        sender.add(table(found), found, nanos);
                    }
                },
                _ -> {});
        sender.flush();
    }

    private MeasurementTable table(PointReader.Found found) {
        var table = tables.get(MeasurementId.of(found));
        if (table == null) {
            throw run.cannotContinue(found.place() + " has changed since it was checked");
        }
        return table;
    }

    private void countBefore(ObjectNode before) throws InterruptedException {
        for (var table : tables.values()) {
            var fields = table.fieldValues().keySet();
            var names = table.existing().stream().map(ColumnPlan.Existing::name);
            table.count(run, names.filter(fields::contains).toList())
                    .forEach((field, count) -> {
                        if (count > 0) {
                            before.put(table.name() + "." + field, count);
                        }
                    });
        }
    }

    private List<CountComparison> compare() throws InterruptedException {
        var stored = new HashMap<Field, Long>();
        var lacking = new HashSet<Field>();
        for (var table : run.isDryRun() ? List.<MeasurementTable>of() : tables.values()) {
            var values = table.fieldValues();
            table.count(run, List.copyOf(values.keySet()))
                    .forEach((column, count) -> {
                        var field = new Field(table.survey().id, column);
                        stored.put(field, count);
                        if (count < values.getOrDefault(column, 0L) && !table.isAppendOnly()) {
                            lacking.add(field);
                        }
                    });
        }
        var distinct = countDistinct(lacking);
        var counts = new ArrayList<CountComparison>();
        tables.forEach((id, table) ->
                table.fieldValues()
                        .forEach((column, values) -> {
                            var field = new Field(id, column);
                            var name = table.name() + "." + column;
                            long found = stored.getOrDefault(field, 0L);
                            long expected = distinct.getOrDefault(field, values);
                            var reasons =
                                    List.of(
                                            new Reason(
                                                    expected - values,
                                                    "repeat the tags and the time of another; the"
                                                            + " last one counts"),
                                            TargetDatabases.older(
                                                    found - expected,
                                                    state.path("before").path(name)));
                            counts.add(new CountComparison(name, "values", values, found, reasons));
                        }));
        return counts;
    }

    /// Reads the files once more, to tell repeated values from lost ones. InfluxDB exports each
    /// version of a value that it has not yet compacted.
    private Map<Field, Long> countDistinct(Set<Field> fields) throws InterruptedException {
        var counts = new HashMap<Field, Long>();
        if (fields.isEmpty()) {
            return counts;
        }
        try (var hashes = new DistinctHashes<Field>()) {
            files.read(
                    (found, nanos) -> {
                        var table = table(found);
                        long row = MeasurementSurvey.rowHash(found.point(), nanos);
                        found.point().fields().stream()
                                .map(it ->
                                        new Field(
                                                MeasurementId.of(found),
                                                table.column(it.key()).name()))
                                .filter(fields::contains)
                                .forEach(field -> hashes.add(field, row));
                    },
                    _ -> {});
            fields.forEach(field -> counts.put(field, hashes.count(field)));
        }
        return counts;
    }
}
