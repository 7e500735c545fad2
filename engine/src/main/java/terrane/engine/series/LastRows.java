package terrane.engine.series;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.IntStream;

/// Finds the last row of each group of series that have the same values of some tags. It goes from
/// the newest slice to the oldest; a group that is found is not looked for any more, and of a slice
/// without new groups only the tags are read.
public final class LastRows {
    private final SeriesRequest request;
    private final FileCaches files;
    private final List<Column> groupTags;
    private final SeriesMatcher groups;
    private final BitSet found = new BitSet();
    private final RowCollector rows;
    private final WantedSeries series;

    /// The group of each row.
    private final List<Integer> groupOfRow = new ArrayList<>();

    /// The rows in the order of the result.
    private int[] sorted = new int[0];

    /// By source: for each series its group.
    private final WeakHashMap<SeriesTable.View, int[]> groupOfSeries = new WeakHashMap<>();

    /// @param groupTags at least one
    /// @param columns of the result
    public LastRows(
            SeriesRequest request, List<Column> groupTags, List<Column> columns, FileCaches files) {
        this.files = files;
        this.request = request;
        this.groupTags = groupTags;
        this.groups = new SeriesMatcher(groupTags);
        var withTime = new ArrayList<>(columns);
        withTime.add(request.schema().timeIndex());
        this.rows = new RowCollector(request, withTime);
        this.series = new NewSeries(SeriesSelector.of(request, files));
    }

    public int count() {
        return rows.count();
    }

    /// Adds the groups that a slice has and no newer one.
    ///
    /// @param slice older than all before
    public void add(SeriesSlice slice) throws IOException {
        try (var open = OpenSlice.open(request, slice, series, files)) {
            open.keepLastRows(files.pages());
            var last = new SeriesRun[groups.count()];
            long[] times = new long[last.length];
            for (int number = 0; number < open.seriesCount(); number++) {
                var own = open.rows(number);
                if (!own.isEmpty()) {
                    addLast(open, own, last, times);
                }
            }
            var runs = new ArrayList<SeriesRun>();
            for (int group = 0; group < last.length; group++) {
                if (last[group] != null) {
                    runs.add(last[group]);
                    groupOfRow.add(group);
                    found.set(group);
                }
            }
            rows.addLast(runs);
        }
    }

    /// The series whose group is not found yet.
    private final class NewSeries extends WantedSeries {
        NewSeries(SeriesSelector selector) {
            super(selector);
        }

        @Override
        public BitSet of(SeriesTable.View series) {
            var wanted = super.of(series);
            int[] numbers =
                    groupOfSeries.computeIfAbsent(series, _ -> groups.numbers(series, wanted));
            for (int i = wanted.nextSetBit(0); i >= 0; i = wanted.nextSetBit(i + 1)) {
                if (found.get(numbers[i])) {
                    wanted.clear(i);
                }
            }
            return wanted;
        }
    }

    private void addLast(
            OpenSlice open, List<SourceRows> own, @Nullable SeriesRun[] last, long[] times)
            throws IOException {
        var newest = own.getLast();
        long time = newest.lastTime();
        boolean isAlone = true;
        for (var each : own.subList(0, own.size() - 1)) {
            long other = each.lastTime();
            if (other > time) {
                newest = each;
                time = other;
                isAlone = true;
            } else if (other == time) {
                isAlone = false;
            }
        }
        int[] groupsOfSource = groupOfSeries.get(newest.source().series());
        int group = requireNonNull(groupsOfSource)[newest.number()];
        SeriesRun run;
        if (isAlone && newest.isPlain()) {
            run = newest.last().run();
        } else {
            var versions = new ArrayList<SourceRows>();
            for (var each : own) {
                each.since(time).ifPresent(versions::add);
            }
            var merged = open.merged(versions);
            if (merged.to() == 0) {
                merged = open.merged(own); // the last row is deleted
            }
            if (merged.to() == 0) {
                return;
            }
            run = merged;
            time = merged.lastTime();
        }
        if (last[group] == null || time > times[group]) {
            last[group] = run;
            times[group] = time;
        }
    }

    /// The rows that were found, in the order of the tags; null comes last.
    public List<ColumnValues> values() {
        Comparator<Integer> order = (_, _) -> 0;
        for (int tag = 0; tag < groupTags.size(); tag++) {
            byte[][] keys = new byte[groupOfRow.size()][];
            for (int row = 0; row < keys.length; row++) {
                keys[row] = groups.value(groupOfRow.get(row), tag);
            }
            order =
                    order.thenComparing(
                            row -> keys[row], Comparator.nullsLast(Arrays::compareUnsigned));
        }
        sorted =
                IntStream.range(0, groupOfRow.size())
                        .boxed()
                        .sorted(order)
                        .mapToInt(Integer::intValue)
                        .toArray();
        rows.keep(sorted);
        var values = rows.values();
        return values.subList(0, values.size() - 1);
    }

    /// Lets other queries begin with the rows that [#values] has returned.
    ///
    /// @param newest the newest memtable of the region, if there is one
    public void remember(
            LastRowCache cache, List<ColumnValues> values, Optional<MemtableSnapshot> newest) {
        int[] rowOfGroup = new int[groups.count()];
        Arrays.fill(rowOfGroup, -1);
        for (int row = 0; row < sorted.length; row++) {
            rowOfGroup[groupOfRow.get(sorted[row])] = row;
        }
        int[] rowOfSeries =
                newest.flatMap(last -> Optional.ofNullable(groupOfSeries.get(last.series())))
                        .map(int[]::clone)
                        .orElse(new int[0]);
        Arrays.setAll(rowOfSeries, i -> rowOfSeries[i] < 0 ? -1 : rowOfGroup[rowOfSeries[i]]);
        long[] times = ((ColumnValues.Longs) rows.lastColumn()).values();
        cache.put(sorted.length, values, times, rowOfSeries);
    }
}
