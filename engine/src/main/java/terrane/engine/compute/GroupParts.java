package terrane.engine.compute;

import terrane.core.scan.RowExpr;
import terrane.engine.group.KeyTable;

import java.io.IOException;
import java.util.List;

/// Numbers the parts of [TagGroups] from 0. Each has the rows of one span of time that have the
/// same values of some fields.
final class GroupParts {
    // The places in a key, behind the group: the span, a bit for each null, then the values.
    private static final int SPAN = 1;
    private static final int NULLS = 2;
    private static final int VALUES = 3;

    private final List<CompiledExpr> fields;
    private final long partsMax;
    private final RowVector[] values;
    private final long[] key;
    private final KeyTable parts;

    GroupParts(List<RowExpr> fields, ExprCompiler compiler, long partsMax) {
        ExprCompiler.check(fields.size() <= Long.SIZE, fields);
        this.fields = fields.stream().map(compiler::compile).toList();
        this.partsMax = partsMax;
        this.values = new RowVector[fields.size()];
        this.key = new long[VALUES + values.length];
        this.parts = new KeyTable(key.length);
    }

    /// If not, all rows between two moves have one part.
    boolean hasFields() {
        return values.length > 0;
    }

    void moveTo(RowBlock block, int group, long span) throws IOException {
        key[0] = group;
        key[SPAN] = span;
        for (int i = 0; i < values.length; i++) {
            values[i] = fields.get(i).of(block);
        }
    }

    int of(int row) {
        key[NULLS] = 0;
        for (int i = 0; i < values.length; i++) {
            boolean isNull = values[i].isNull(row);
            key[NULLS] |= isNull ? 1L << i : 0;
            key[VALUES + i] = isNull ? 0 : values[i].bits(row);
        }
        int part = parts.number(key);
        if (part >= partsMax) {
            throw PieceWorker.tooLarge("groups");
        }
        return part;
    }
}
