package terrane.engine.scan;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.AggregateGroups;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Aggregate;
import terrane.core.scan.GroupKey;
import terrane.core.scan.ScanRequest;
import terrane.core.table.TableSchema;
import terrane.engine.region.RegionModel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Groups as text: those of [AggregateScanner], and those of the plain rows of [RegionModel].
final class AggregatedRows {
    private AggregatedRows() {}

    static Map<String, String> of(List<AggregateGroups> parts) {
        var groups = new TreeMap<String, String>();
        for (var part : parts) {
            var same = AggregateGroups.of(part.toBytes());
            for (int i = 0; i < same.size(); i++) {
                var values = new ArrayList<String>();
                for (int a = 0; a < same.counts().length; a++) {
                    long count = same.counts()[a][i];
                    values.add(count + ":" + (count == 0 ? "" : same.values()[a][i]));
                }
                var key = same.buckets()[i] + " " + GroupKey.read(same.tags()[i]);
                var before = groups.put(key, values.toString());
                if (before != null) {
                    throw new AssertionError("group twice: " + key);
                }
            }
        }
        return groups;
    }

    static Map<String, String> expected(
            AggregateRequest request, TableSchema schema, RegionModel model) {
        var ids =
                Stream.of(
                                request.tagIds().stream(),
                                Stream.of(schema.timeIndex().id()),
                                request.aggregates().stream().map(Aggregate::columnId))
                        .flatMap(each -> each)
                        .toList();
        var scan =
                new ScanRequest(ids, request.times(), request.conditions(), ScanRequest.NO_LIMIT);
        int tags = request.tagIds().size();
        var groups = new TreeMap<String, List<List<@Nullable Object>>>();
        for (var row : model.answer(scan, schema)) {
            long time = (long) Objects.requireNonNull(row.get(tags));
            long bucket =
                    request.bucketLength() == 0 ? 0 : Math.floorDiv(time, request.bucketLength());
            var key = new ArrayList<Object>();
            row.subList(0, tags).forEach(tag -> key.add(Optional.ofNullable(tag)));
            groups.computeIfAbsent(bucket + " " + key, _ -> new ArrayList<>()).add(row);
        }
        var expected = new TreeMap<String, String>();
        groups.forEach((key, rows) -> {
            var values = new ArrayList<String>();
            for (int a = 0; a < request.aggregates().size(); a++) {
                int column = tags + 1 + a;
                if (request.aggregates().get(a).function().isPoint()) {
                    values.add(point(request.aggregates().get(a), rows, tags, column));
                    continue;
                }
                var present =
                        rows.stream().map(row -> row.get(column)).filter(Objects::nonNull).toList();
                values.add(
                        present.size()
                                + ":"
                                + (present.isEmpty()
                                        ? ""
                                        : result(request.aggregates().get(a), present)));
            }
            expected.put(key, values.toString());
        });
        return expected;
    }

    /// The first or the last value, or its time.
    private static String point(
            Aggregate aggregate, List<List<@Nullable Object>> rows, int timeColumn, int column) {
        var function = aggregate.function();
        long time = 0;
        long value = 0;
        boolean isFound = false;
        for (var row : rows) {
            long rowTime = (long) Objects.requireNonNull(row.get(timeColumn));
            long bits =
                    switch (row.get(column)) {
                        case null -> 0;
                        case Double real -> Double.doubleToRawLongBits(real);
                        case Object whole -> (long) whole;
                    };
            boolean isBetter = !isFound || function.replaces(rowTime, bits, time, value);
            if (row.get(column) != null && isBetter) {
                isFound = true;
                time = rowTime;
                value = bits;
            }
        }
        boolean isTime =
                function == AggregateRequest.Function.FIRST_TIME
                        || function == AggregateRequest.Function.LAST_TIME;
        return isFound ? "1:" + (isTime ? time : value) : "0:";
    }

    private static String result(Aggregate aggregate, List<Object> values) {
        if (aggregate.function() == AggregateRequest.Function.COUNT) {
            return Integer.toString(values.size());
        }
        if (values.getFirst() instanceof Double) {
            var doubles = values.stream().map(Double.class::cast);
            double result =
                    switch (aggregate.function()) {
                        case SUM, COUNT -> doubles.reduce(0.0, Double::sum);
                        case MIN -> doubles.min(Double::compare).orElseThrow();
                        case MAX -> doubles.max(Double::compare).orElseThrow();
                        case FIRST, LAST, FIRST_TIME, LAST_TIME ->
                                throw aggregate.function().unexpected();
                    };
            return Long.toString(Double.doubleToRawLongBits(result));
        }
        var longs = values.stream().map(Long.class::cast);
        return switch (aggregate.function()) {
            case SUM, COUNT -> longs.reduce(0L, Long::sum).toString();
            case MIN -> longs.min(Long::compare).orElseThrow().toString();
            case MAX -> longs.max(Long::compare).orElseThrow().toString();
            case FIRST, LAST, FIRST_TIME, LAST_TIME -> throw aggregate.function().unexpected();
        };
    }
}
