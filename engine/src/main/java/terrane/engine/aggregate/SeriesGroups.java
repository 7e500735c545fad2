package terrane.engine.aggregate;

import terrane.core.bytes.ByteWriter;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.GroupKey;
import terrane.core.table.ColumnType;
import terrane.core.tags.ValueList;
import terrane.engine.memtable.SeriesTable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// The series of one source that a query wants, and the group of each, found once so that no row
/// needs a look at its tags.
///
/// @param series their numbers, ascending
/// @param groups for each of these the number of its group
record SeriesGroups(int[] series, int[] groups) {
    /// @param chosen the series that are wanted
    static SeriesGroups of(
            BitSet chosen, SeriesTable.View series, AggregateRequest request, GroupStates states) {
        int[] wanted = chosen.stream().toArray();
        var tags = new ArrayList<SeriesTable.TagView>();
        for (int id : request.tagIds()) {
            tags.add(tag(series, id));
        }
        int[] groups = new int[wanted.length];
        for (int i = 0; i < groups.length; i++) {
            if (i == 0 || !tags.isEmpty()) {
                groups[i] = states.group(key(tags, wanted[i]));
            }
        }
        if (tags.isEmpty() && groups.length > 0) {
            Arrays.fill(groups, groups[0]);
        }
        return new SeriesGroups(wanted, groups);
    }

    /// For each series its group; -1 for a series that is not wanted.
    int[] bySeries(int seriesCount) {
        int[] all = new int[seriesCount];
        Arrays.fill(all, -1);
        for (int i = 0; i < series.length; i++) {
            all[series[i]] = groups[i];
        }
        return all;
    }

    /// The group of one series.
    static int group(
            SeriesTable.View series, int number, AggregateRequest request, GroupStates states) {
        var tags = request.tagIds().stream().map(id -> tag(series, id)).toList();
        return states.group(key(tags, number));
    }

    /// A tag that came later is null in all series.
    private static SeriesTable.TagView tag(SeriesTable.View series, int id) {
        return series.tag(id)
                .orElseGet(() ->
                        new SeriesTable.TagView(
                                id, ColumnType.STRING, ValueList.EMPTY, new int[series.count()]));
    }

    private static byte[] key(List<SeriesTable.TagView> tags, int series) {
        var key = new ByteWriter(32);
        for (var tag : tags) {
            int code = tag.codes()[series];
            if (code == 0) {
                GroupKey.addNull(key);
            } else {
                GroupKey.add(key, tag.value(code - 1));
            }
        }
        return key.toBytes();
    }
}
