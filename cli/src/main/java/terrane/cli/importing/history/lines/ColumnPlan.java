package terrane.cli.importing.history.lines;

import terrane.cli.importing.history.lines.LinePoint.CellKind;
import terrane.cli.importing.history.lines.LinePoint.TypedName;
import terrane.cli.importing.history.lines.MeasurementSurvey.Usage;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Decides which column takes each tag and field of a measurement. InfluxDB allows what a table
/// does not: a field with another type in another shard, a tag and a field of one name, names that
/// differ only in case. The plan stays the same once a part of it has been carried out.
final class ColumnPlan {
    /// What to do if several tags or fields need the same column.
    enum Conflicts {
        REFUSE,
        SPLIT,
        WIDEN
    }

    /// A column of the table.
    ///
    /// @param kind what it takes; empty if no tag or field fits it
    record Existing(String name, Optional<CellKind> kind, String type) {}

    private final MeasurementSurvey survey;
    private final Conflicts conflicts;
    private final Map<String, Existing> existing = new HashMap<>();
    private final Map<String, List<TypedName>> rivals = new LinkedHashMap<>();
    private final Map<TypedName, TypedName> columns = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();

    /// @throws TerraneException.Rejected for a conflict, if those are to be refused
    ColumnPlan(MeasurementSurvey survey, List<Existing> table, Conflicts conflicts) {
        this.survey = survey;
        this.conflicts = conflicts;
        table.forEach(column -> existing.put(fold(column.name()), column));
        for (var key : survey.keys.keySet()) {
            rivals.computeIfAbsent(fold(key.name()), _ -> new ArrayList<>()).add(key);
        }
        rivals.values().forEach(this::settle);
    }

    /// The column of each tag and field.
    Map<TypedName, TypedName> columns() {
        return columns;
    }

    /// A sentence for each column that differs from its tag or field.
    List<String> notes() {
        return notes;
    }

    private void settle(List<TypedName> keys) {
        var column = Optional.ofNullable(existing.get(fold(keys.getFirst().name())));
        // Senders go on with what the table has, else with their tags and their newest type.
        var winner =
                column.isPresent()
                        ? column.flatMap(ColumnPlan::key)
                        : keys.stream()
                                .map(key -> Map.entry(widened(key, keys), usage(key).lastNanos))
                                .max(
                                        Comparator.<Map.Entry<TypedName, Long>, Boolean>comparing(
                                                        entry ->
                                                                entry.getKey().kind()
                                                                        == CellKind.TAG)
                                                .thenComparing(Map.Entry::getValue))
                                .map(Map.Entry::getKey);
        for (var key : keys) {
            if (winner.equals(Optional.of(key))) {
                columns.put(key, key);
                continue;
            }
            if (conflicts == Conflicts.REFUSE) {
                throw refusal(key, column, winner);
            }
            boolean isWidened = winner.equals(Optional.of(widened(key, winner.stream().toList())));
            var target = isWidened ? winner.orElseThrow() : renamed(key);
            columns.put(key, target);
            notes.add(
                    "measurement '%s': %s goes into the %s column '%s': values=%d"
                            .formatted(
                                    survey.id.measurement(),
                                    describe(key),
                                    target.kind().word(),
                                    target.name(),
                                    usage(key).values));
        }
    }

    private TypedName widened(TypedName key, List<TypedName> others) {
        var real = new TypedName(key.name(), CellKind.FLOAT);
        return conflicts == Conflicts.WIDEN && usage(key).fitsDouble && others.contains(real)
                ? real
                : key;
    }

    private TypedName renamed(TypedName key) {
        for (int number = 1; ; number++) {
            var name = key.name() + "_" + key.kind().word() + (number == 1 ? "" : "_" + number);
            var wanted = new TypedName(name, key.kind());
            var column = existing.get(fold(name));
            if (!rivals.containsKey(fold(name))
                    && columns.values().stream().noneMatch(it -> it.name().equalsIgnoreCase(name))
                    && (column == null || key(column).equals(Optional.of(wanted)))) {
                return wanted;
            }
        }
    }

    private TerraneException refusal(
            TypedName key, Optional<Existing> column, Optional<TypedName> winner) {
        var rival =
                winner.filter(survey.keys::containsKey)
                        .map(other -> "%s of %s".formatted(describe(other), usage(other).first))
                        .or(() ->
                                column.map(it ->
                                        "the table's column '%s' (%s)"
                                                .formatted(it.name(), it.type())))
                        .orElseThrow();
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s: %s of measurement '%s' cannot share a column with %s. With --conflicts split"
                        + " it gets the column '%s'; --conflicts widen does the same, but stores"
                        + " integers among floats where that is exact; nothing was written",
                usage(key).first,
                describe(key),
                survey.id.measurement(),
                rival,
                renamed(key).name());
    }

    private static Optional<TypedName> key(Existing column) {
        return column.kind().map(kind -> new TypedName(column.name(), kind));
    }

    private static String describe(TypedName key) {
        return "the %s '%s'"
                .formatted(
                        key.kind() == CellKind.TAG ? "tag" : key.kind().word() + " field",
                        key.name());
    }

    private Usage usage(TypedName key) {
        return Objects.requireNonNull(survey.keys.get(key));
    }

    private static String fold(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
