package terrane.cli.importing.history.lines;

import terrane.cli.importing.history.lines.LinePoint.CellKind;
import terrane.cli.importing.history.lines.LinePoint.TypedName;
import terrane.cli.importing.run.DistinctHashes;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.LinkedHashMap;
import java.util.Map;

/// What the files have of one measurement in one retention policy.
final class MeasurementSurvey {
    /// More than a table can have. Stops a file whose names are really values.
    private static final int KEYS_MAX = 10_000;

    record MeasurementId(PointReader.Origin origin, String measurement) {
        static MeasurementId of(PointReader.Found found) {
            return new MeasurementId(found.origin(), found.point().measurement());
        }
    }

    /// What the files have of one tag or field.
    static final class Usage {
        final PointReader.Place first;
        long values;
        long lastNanos = Long.MIN_VALUE;

        /// Whether it is an integer, and doubles hold all its values exactly.
        boolean fitsDouble;

        Usage(PointReader.Place first, CellKind kind) {
            this.first = first;
            fitsDouble = kind == CellKind.INTEGER || kind == CellKind.UNSIGNED;
        }
    }

    final MeasurementId id;
    final Map<TypedName, Usage> keys = new LinkedHashMap<>();
    long points;
    long firstNanos = Long.MAX_VALUE;
    long lastNanos = Long.MIN_VALUE;

    /// Of one line.
    int fieldsMax;

    MeasurementSurvey(MeasurementId id) {
        this.id = id;
    }

    void add(PointReader.Found found, long nanos) {
        points++;
        firstNanos = Math.min(firstNanos, nanos);
        lastNanos = Math.max(lastNanos, nanos);
        fieldsMax = Math.max(fieldsMax, found.point().fields().size());
        found.point().tags().forEach(tag -> add(tag, found.place(), nanos));
        found.point().fields().forEach(field -> add(field, found.place(), nanos));
        if (keys.size() > KEYS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "%s: the measurement has more tags and fields than a table can have; divide"
                            + " it",
                    found.place());
        }
    }

    private void add(LinePoint.Cell cell, PointReader.Place place, long nanos) {
        var usage = keys.computeIfAbsent(cell.key(), key -> new Usage(place, key.kind()));
        usage.values++;
        usage.lastNanos = Math.max(usage.lastNanos, nanos);
        usage.fitsDouble = usage.fitsDouble && cell.fitsDouble();
    }

    /// Identifies the row of a point, whatever the order of its tags.
    static long rowHash(LinePoint point, long nanos) {
        long sum = 0;
        for (var tag : point.tags()) {
            sum += DistinctHashes.hash(DistinctHashes.hash(0, tag.key().name()), tag.text());
        }
        return DistinctHashes.hash(sum, nanos);
    }
}
