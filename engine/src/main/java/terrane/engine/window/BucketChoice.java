package terrane.engine.window;

import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.memtable.SeriesTable.TagView;

import java.util.List;
import java.util.function.ToIntFunction;

/// Decides from the first tasks of a thread whether groups by tags and time are so small that
/// [WindowBuckets] would be faster.
///
/// @param tags see [terrane.core.scan.PieceRequest#bucketTags]
/// @param rowCount about how many rows the thread will read
public record BucketChoice(TableSchema schema, List<Column> tags, long rowCount, boolean hasRanks) {
    private static final int GROUPS_MIN = 1 << 13;

    /// To hash a group, send it and hash it again takes as long as to collect so many rows.
    private static final int GROUP_ROWS_MAX = 40;

    /// A row takes so many times as long if the series of its group must be merged by time.
    private static final int MERGE_COST = 2;

    /// With fewer for each value of the tags, later files may only fill the same groups.
    private static final int BUCKETS_MIN = 4;

    /// A refusal drops at most one part in so many of the work.
    private static final int PARTS_MIN = 3;

    /// Groups with percentiles cost far more, and mostly a second round.
    private static final int RANKED_GROUPS_MIN = 1 << 8;

    /// The same if the series of a group must be merged by time.
    private static final int MERGED_RANKED_GROUPS_MIN = 1 << 11;

    private static final int RANKED_GROUP_ROWS_MAX = 1 << 12;

    private static final int CLASS_VALUES_MIN = 1 << 6;

    /// What a thread has done so far.
    ///
    /// @param tagGroupCount how many values of the tags its groups have
    public record Progress(long rowCount, int groupCount, int tagGroupCount) {}

    /// Whether groups that are not by time are by so many values of tags that classes of these
    /// would be faster.
    ///
    /// @param hasStates whether a group has percentiles or sketches
    public boolean prefersClasses(Progress done, boolean hasStates) {
        return tags.isEmpty()
                && done.tagGroupCount() > CLASS_VALUES_MIN
                && done.groupCount() > (hasStates ? RANKED_GROUPS_MIN : GROUPS_MIN)
                && done.rowCount() <= rowCount / PARTS_MIN;
    }

    /// As [#prefersBuckets], if no other series will come to these groups.
    public boolean hasSmallGroups(Progress done) {
        return !tags.isEmpty()
                && done.groupCount() > (hasRanks ? RANKED_GROUPS_MIN : GROUPS_MIN)
                && done.groupCount() / (hasRanks ? 2 : BUCKETS_MIN) >= done.tagGroupCount()
                && done.rowCount() / (hasRanks ? RANKED_GROUP_ROWS_MAX : GROUP_ROWS_MAX)
                        < done.groupCount()
                && done.rowCount() <= rowCount / PARTS_MIN;
    }

    /// @param series of a large source
    public boolean prefersBuckets(Progress done, SeriesTable.View series) {
        return prefersBuckets(
                done,
                series.count(),
                tag -> series.tag(tag.id()).map(TagView::valueCount).orElse(0));
    }

    boolean prefersBuckets(Progress done, int seriesCount, ToIntFunction<Column> valueCounts) {
        int valueCount = tags.stream().mapToInt(valueCounts).reduce(1, Math::max);
        long seriesOfGroup = tags.equals(schema.tags()) ? 1 : Math.max(1, seriesCount / valueCount);
        if (hasRanks) {
            return hasSmallGroups(done)
                    && (seriesOfGroup == 1 || done.groupCount() > MERGED_RANKED_GROUPS_MIN);
        }
        // Series come in the order of their tags, so a group by the first tags has had all of them.
        boolean isComplete = tags.equals(schema.tags().subList(0, tags.size()));
        long rows = done.rowCount() * (isComplete ? 1 : seriesOfGroup);
        return hasSmallGroups(done)
                && rows * (seriesOfGroup > 1 ? MERGE_COST : 1) / GROUP_ROWS_MAX < done.groupCount();
    }
}
