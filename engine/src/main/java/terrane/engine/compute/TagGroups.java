package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.RowExpr;
import terrane.engine.group.KeyTable;
import terrane.engine.memtable.SeriesTable;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/// Numbers the groups of series that have the same values of some tags, from 0.
final class TagGroups {
    private final List<CompiledExpr> keys;
    private final long groupsMax;
    private final KeyTable groups;

    /// A bit for each null, then the values.
    private final long[] tags;

    /// For each series of a source 1 more than its group, once that is known. Most files of a
    /// region share their series.
    private final Map<SeriesTable.View, int[]> ofSources = new WeakHashMap<>();

    private SeriesTable.@Nullable View source;
    private int[] ofSource = new int[0];

    /// @param keys read only tags
    TagGroups(List<? extends RowExpr> keys, ExprCompiler compiler, long groupsMax) {
        ExprCompiler.check(
                keys.size() <= Long.SIZE && keys.stream().allMatch(compiler::readsOnlyTags), keys);
        this.keys = keys.stream().map(compiler::compile).toList();
        this.groupsMax = groupsMax;
        this.tags = new long[1 + keys.size()];
        this.groups = new KeyTable(tags.length);
    }

    int count() {
        return groups.size();
    }

    boolean hasKeys() {
        return !keys.isEmpty();
    }

    int of(RowBlock series) throws IOException {
        if (keys.isEmpty()) {
            return groups.size() == 0 ? find(series) : 0;
        }
        if (!series.series().equals(source)) {
            source = series.series();
            ofSource = ofSources.computeIfAbsent(source, all -> new int[all.count()]);
        }
        if (ofSource[series.number()] == 0) {
            ofSource[series.number()] = 1 + find(series);
        }
        return known(series.number());
    }

    /// Of a series that was asked for, in the source that was asked for last.
    int known(int series) {
        return keys.isEmpty() ? 0 : ofSource[series] - 1;
    }

    private int find(RowBlock series) throws IOException {
        tags[0] = 0;
        for (int i = 0; i < keys.size(); i++) {
            var tag = keys.get(i).of(series);
            tags[0] |= tag.isNull(0) ? 1L << i : 0;
            tags[1 + i] = tag.isNull(0) ? 0 : tag.bits(0);
        }
        int group = groups.number(tags);
        if (group >= groupsMax) {
            throw PieceWorker.tooLarge("groups");
        }
        return group;
    }
}
