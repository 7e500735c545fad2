package terrane.engine.compute;

import terrane.core.scan.RowExpr;
import terrane.engine.group.KeyTable;

import java.io.IOException;
import java.util.List;

/// Numbers the groups of series that have the same values of some tags, from 0.
final class TagGroups {
    private final List<CompiledExpr> keys;
    private final long groupsMax;
    private final KeyTable groups;

    /// A bit for each null, then the values.
    private final long[] tags;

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
