package terrane.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;

import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.region.RegionEngine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// Reads rows of a region with [RowScanner] and with DuckDB, and compares them.
///
/// @param what for messages
record RowsBothWays(
        RowScanner rows,
        RegionScanner duck,
        BufferAllocator allocator,
        RegionEngine.RegionSources region,
        String what) {
    private TableSchema schema() {
        return region.schema();
    }

    /// Compares all rows in any order.
    void compareAll(ScanRequest spec) throws IOException, InterruptedException {
        var expected = fromDuck(spec);
        var actual = read(new RowRequest(spec, new Selection.All()));
        if (spec.limit() == ScanRequest.NO_LIMIT) {
            var surplus = counted(actual);
            counted(expected).forEach((row, times) -> surplus.merge(row, -times, Long::sum));
            surplus.values().removeIf(times -> times == 0);
            assertThat(surplus).as(what).isEmpty();
        } else {
            assertThat(actual).as(what).hasSameSizeAs(expected);
            assertThat(fromDuck(unlimited(spec, spec.columnIds()))).as(what).containsAll(actual);
        }
    }

    /// Compares the rows that several threads write.
    void compareText(ScanRequest spec, TextScanner texts) throws IOException, InterruptedException {
        var all = unlimited(spec, spec.columnIds());
        var lines = lines(texts.scan(all, region, _ -> new PlainText()));
        assertThat(lines.stream().sorted().toList())
                .as(what)
                .isEqualTo(fromDuck(all).stream().map(PlainText::line).sorted().toList());
    }

    /// Compares the rows in order of time. Those of the same time may come in any order.
    void compareByTime(ScanRequest spec, boolean isDescending)
            throws IOException, InterruptedException {
        var ids = new ArrayList<Integer>();
        ids.add(schema().timeIndex().id());
        ids.addAll(spec.columnIds());
        var all = fromDuck(unlimited(spec, ids));
        Comparator<List<@Nullable Object>> order = Comparator.comparingLong(row -> time(row, 0));
        all.sort(isDescending ? order.reversed() : order);
        var byTime = new ScanRequest(ids, spec.times(), spec.predicates(), spec.limit());
        var actual = read(new RowRequest(byTime, new Selection.ByTime(isDescending)));
        int count = (int) Math.min(spec.limit(), all.size());
        assertThat(actual.stream().map(row -> time(row, 0)).toList())
                .as(what)
                .isEqualTo(all.subList(0, count).stream().map(row -> time(row, 0)).toList());
        var missing = counted(all);
        counted(actual).forEach((row, times) -> missing.merge(row, -times, Long::sum));
        assertThat(missing.values()).as(what).allMatch(times -> times >= 0);
    }

    private static long time(List<@Nullable Object> row, int column) {
        return (long) Objects.requireNonNull(row.get(column));
    }

    /// Compares the last row of each group of series.
    ///
    /// @param tags by which the series are grouped
    void compareLast(ScanRequest spec, List<Column> tags) throws IOException, InterruptedException {
        var ids = new ArrayList<>(tags.stream().map(Column::id).toList());
        ids.add(schema().timeIndex().id());
        ids.addAll(spec.columnIds());
        var onTags =
                spec.predicates().stream()
                        .filter(each ->
                                schema().tags().stream().anyMatch(t -> t.id() == each.columnId()))
                        .toList();
        var all = new ScanRequest(ids, spec.times(), onTags, ScanRequest.NO_LIMIT);
        var groups = new HashMap<List<@Nullable Object>, List<List<@Nullable Object>>>();
        for (var row : fromDuck(all)) {
            groups.computeIfAbsent(row.subList(0, tags.size()), _ -> new ArrayList<>()).add(row);
        }
        var actual =
                read(
                        new RowRequest(
                                all, new Selection.Last(tags.stream().map(Column::id).toList())));
        assertThat(actual).as(what).hasSize(groups.size());
        for (var row : actual) {
            var group = Objects.requireNonNull(groups.get(row.subList(0, tags.size())));
            long last = group.stream().mapToLong(r -> time(r, tags.size())).max().orElseThrow();
            assertThat(time(row, tags.size())).as(what).isEqualTo(last);
            assertThat(group).as(what).contains(row);
        }
        var keys = actual.stream().map(row -> row.subList(0, tags.size())).toList();
        assertThat(new HashSet<>(keys)).as(what).hasSameSizeAs(keys);
        assertThat(keys).as(what).isSortedAccordingTo(RowsBothWays::compare);
    }

    private static int compare(List<@Nullable Object> left, List<@Nullable Object> right) {
        for (int i = 0; i < left.size(); i++) {
            var a = left.get(i);
            var b = right.get(i);
            int order =
                    switch (a) {
                        case null -> b == null ? 0 : 1;
                        case Object _ when b == null -> -1;
                        case Long number -> number.compareTo((Long) b);
                        default -> Arrays.compareUnsigned(bytes(a), bytes(b));
                    };
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    private static byte[] bytes(Object text) {
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static ScanRequest unlimited(ScanRequest spec, List<Integer> columns) {
        return new ScanRequest(columns, spec.times(), spec.predicates(), ScanRequest.NO_LIMIT);
    }

    private List<List<@Nullable Object>> fromDuck(ScanRequest spec)
            throws IOException, InterruptedException {
        return read(duck.scan(spec, schema(), region.files(), region.memtables()));
    }

    private List<List<@Nullable Object>> read(RowRequest request)
            throws IOException, InterruptedException {
        var found = read(rows.scan(request, region));
        if (!(request.selection() instanceof Selection.All)) {
            assertThat(lines(rows.text(request, region, _ -> new PlainText())))
                    .as("as text: %s", what)
                    .isEqualTo(found.stream().map(PlainText::line).toList());
        }
        return found;
    }

    private List<String> lines(RegionEngine.TextRows result) throws InterruptedException {
        var lines = new ArrayList<String>();
        try (result) {
            for (var part = result.next(); part.isPresent(); part = result.next()) {
                var text = StandardCharsets.UTF_8.decode(part.get().text()).toString();
                assertThat(text.lines()).as(what).hasSize((int) part.get().rowCount());
                lines.addAll(text.lines().toList());
            }
        }
        return lines;
    }

    private List<List<@Nullable Object>> read(RegionEngine.Rows result)
            throws IOException, InterruptedException {
        var found = new ArrayList<List<@Nullable Object>>();
        try (result) {
            for (var part = result.next(); part.isPresent(); part = result.next()) {
                found.addAll(ScanRows.of(part.get(), allocator));
            }
        }
        // DuckDB makes 0.0 of -0.0 where a file has only zeros.
        found.forEach(row -> row.replaceAll(v -> v instanceof Double real ? real + 0.0 : v));
        return found;
    }

    private static Map<List<@Nullable Object>, Long> counted(List<List<@Nullable Object>> rows) {
        return rows.stream()
                .collect(Collectors.groupingBy(row -> row, HashMap::new, Collectors.counting()));
    }
}
