package terrane.engine.compaction;

import terrane.core.scan.TimeRange;
import terrane.engine.manifest.Manifest.DataFile;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Chooses merges that run side by side and share one manifest version. A small merge mostly waits
/// for shared storage, and each version lists all files of the region.
public final class MergeBatch {
    static final int MERGES_MAX = 64;

    /// Some seconds of work, which a move of the region wastes.
    private static final long BYTES_MAX = 64 << 20;

    private static final long ROWS_MAX = 16 << 20;

    private MergeBatch() {}

    /// As [#first], without each merge that overlaps an earlier one in time. Whether a merge is
    /// safe depends only on the files of its times, so none of these changes that for another.
    static List<List<DataFile>> apart(Stream<List<DataFile>> merges) {
        var seen = new ArrayList<TimeRange>();
        var apart = new ArrayList<List<DataFile>>();
        for (var files : merges.limit(4L * MERGES_MAX).toList()) {
            var times = FileGroup.times(files);
            if (seen.stream().noneMatch(times::overlaps)) {
                apart.add(files);
            }
            seen.add(times);
        }
        return first(apart.stream());
    }

    /// The first merge however large it is, and those behind it as far as the batch has room.
    ///
    /// @param merges the files of each
    public static List<List<DataFile>> first(Stream<List<DataFile>> merges) {
        var batch = new ArrayList<List<DataFile>>();
        long bytes = 0;
        long rows = 0;
        for (var files : merges.limit(MERGES_MAX).toList()) {
            bytes += files.stream().mapToLong(DataFile::sizeBytes).sum();
            rows += files.stream().mapToLong(DataFile::rowCount).sum();
            if (!batch.isEmpty() && (bytes > BYTES_MAX || rows > ROWS_MAX)) {
                break;
            }
            batch.add(files);
        }
        return batch;
    }
}
