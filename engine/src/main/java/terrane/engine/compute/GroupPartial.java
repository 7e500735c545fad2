package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;

import java.io.IOException;
import java.util.List;

/// One partial aggregate of all groups of a [GroupOutput].
interface GroupPartial {
    void resize(int groups);

    /// Computes the operands for the calls that follow.
    void load(RowBlock block, @Nullable RowVector passed) throws IOException;

    /// Adds neighbouring rows of one group.
    void addStretch(int group, int from, int to) throws IOException;

    /// Adds rows of any groups.
    ///
    /// @param groups by the places in `rows`
    void addRows(int[] rows, int[] groups, int count) throws IOException;

    /// The results by group; null for a group without a value.
    List<ColumnValues> columns();
}
