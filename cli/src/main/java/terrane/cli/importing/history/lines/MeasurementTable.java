package terrane.cli.importing.history.lines;

import terrane.cli.importing.history.lines.LinePoint.CellKind;
import terrane.cli.importing.history.lines.LinePoint.TypedName;
import terrane.cli.importing.run.ImportRun;
import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.frontend.protocol.influx.PointsBinder;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The table that takes a measurement.
///
/// @param existing its columns before this run; empty if it was missing
/// @param columns of each tag and field
record MeasurementTable(
        String database,
        MeasurementSurvey survey,
        List<ColumnPlan.Existing> existing,
        String timeColumn,
        boolean isAppendOnly,
        Map<TypedName, TypedName> columns) {
    /// For one query that counts, which then ends within the frontend's time limit.
    private static final long COUNT_POINTS = 50_000_000;

    /// Looks at the table, if there is one, and plans its columns. Changes nothing.
    static MeasurementTable plan(
            ImportRun run,
            String database,
            MeasurementSurvey survey,
            boolean exists,
            ColumnPlan.Conflicts conflicts)
            throws InterruptedException {
        var existing = new ArrayList<ColumnPlan.Existing>();
        var time = PointsBinder.TIME_COLUMN;
        boolean isAppendOnly = false;
        if (exists) {
            var table = Quoting.name(survey.id.measurement());
            // Column, Type, Key, Null, Default, Semantic Type
            for (var row : run.query("DESC TABLE " + table, database).rows()) {
                var name = row.getFirst().asString();
                var type = row.get(1).asString();
                var semantic = row.get(5).asString();
                var words = semantic.toLowerCase(Locale.ROOT) + " of type " + type;
                existing.add(new ColumnPlan.Existing(name, kind(semantic, type), words));
                time = semantic.equals("TIMESTAMP") ? name : time;
            }
            var created = run.query("SHOW CREATE TABLE " + table, database).rows().getFirst();
            isAppendOnly = checkOptions(run, survey, created.get(1).asString());
        }
        var known =
                exists
                        ? existing
                        : List.of(new ColumnPlan.Existing(time, Optional.empty(), "the time"));
        var plan = new ColumnPlan(survey, known, conflicts);
        plan.notes().forEach(run::note);
        return new MeasurementTable(database, survey, existing, time, isAppendOnly, plan.columns());
    }

    private static Optional<CellKind> kind(String semantic, String type) {
        if (semantic.equals("TAG")) {
            return Optional.of(CellKind.TAG).filter(_ -> type.equals("String"));
        }
        return Optional.ofNullable(
                switch (type.replaceFirst("[0-9]+$", "")) {
                    case "Float" -> CellKind.FLOAT;
                    case "Int" -> CellKind.INTEGER;
                    case "UInt" -> CellKind.UNSIGNED;
                    case "Boolean" -> CellKind.BOOLEAN;
                    case "String" -> CellKind.STRING;
                    default -> null;
                });
    }

    /// @return whether the table is in append mode
    private static boolean checkOptions(ImportRun run, MeasurementSurvey survey, String created) {
        var name = survey.id.measurement();
        long fields =
                survey.keys.keySet().stream()
                        .filter(key -> key.kind() != CellKind.TAG)
                        .map(TypedName::name)
                        .distinct()
                        .count();
        if (survey.fieldsMax == 1 && fields > 1 && !has(created, "merge_mode", "last_non_null'")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "each line of measurement '%s' has one of its fields, and its table would not"
                            + " join them into rows; create the table WITH (merge_mode ="
                            + " 'last_non_null'), or choose another --db; nothing was written",
                    name);
        }
        if (has(created, "ttl", "[0-9]")) {
            run.note("table '%s' has a ttl; older points will be missing".formatted(name));
        }
        return has(created, "append_mode", "true'");
    }

    private static boolean has(String created, String option, String valueStart) {
        return created.matches("(?s).*\\b%s'? = '%s.*".formatted(option, valueStart));
    }

    String name() {
        return database + "." + survey.id.measurement();
    }

    /// How many values the files have for each column of fields.
    Map<String, Long> fieldValues() {
        var values = new LinkedHashMap<String, Long>();
        survey.keys.forEach((key, usage) -> {
            if (key.kind() != CellKind.TAG) {
                values.merge(column(key).name(), usage.values, Long::sum);
            }
        });
        return values;
    }

    TypedName column(TypedName key) {
        return columns.getOrDefault(key, key);
    }

    /// Counts the values of these columns between the first and the last time of the files.
    Map<String, Long> count(ImportRun run, List<String> fields) throws InterruptedException {
        var counts = new HashMap<String, Long>();
        var items =
                fields.stream()
                        .map(field -> "count(%s)".formatted(Quoting.name(field)))
                        .collect(Collectors.joining(", "));
        // In whole seconds, which the time index has in any unit.
        long first = Math.floorDiv(survey.firstNanos, 1_000_000_000);
        long last = Math.floorDiv(survey.lastNanos, 1_000_000_000);
        long step = (last - first) / (1 + survey.points / COUNT_POINTS) + 1;
        for (long from = first; from <= last && !fields.isEmpty(); from += step) {
            var sql =
                    "SELECT %s FROM %s WHERE %s"
                            .formatted(
                                    items,
                                    Quoting.name(survey.id.measurement()),
                                    between(from, Math.min(last + 1, from + step)));
            var row = run.query(sql, database).rows().getFirst();
            for (int i = 0; i < fields.size(); i++) {
                counts.merge(fields.get(i), row.get(i).asLong(), Long::sum);
            }
        }
        return counts;
    }

    /// Leaves out a bound that nanoseconds cannot express.
    private String between(long fromSeconds, long toSeconds) {
        long limit = Long.MAX_VALUE / 1_000_000_000;
        var time = Quoting.name(timeColumn);
        var lower = "%s >= '%s'".formatted(time, Instant.ofEpochSecond(fromSeconds));
        var upper = "%s < '%s'".formatted(time, Instant.ofEpochSecond(toSeconds));
        return (fromSeconds < -limit ? "true" : lower)
                + " AND "
                + (toSeconds > limit ? "true" : upper);
    }
}
