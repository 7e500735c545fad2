package terrane.engine.backup;

import terrane.core.WalOffset;
import terrane.engine.manifest.Manifest.DataFile;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// Gives the files of a region the small numbers that their rows get as versions in a restore, and
/// translates the offsets of flows to these numbers.
final class FileVersions {
    /// @param version that all its rows get
    record Ranked(DataFile file, long version) {}

    private final List<Ranked> ranked = new ArrayList<>();

    /// Each file gets a version above those of all older files that share times with it. A file
    /// that a flow has not read gets one above all files that the flow has read.
    ///
    /// @param flowOffsets below each of them a flow has read all records of the region
    FileVersions(List<DataFile> files, Collection<WalOffset> flowOffsets) {
        var sorted = files.stream().sorted(Comparator.comparing(DataFile::lastOffset)).toList();
        for (var file : sorted) {
            var read =
                    flowOffsets.stream()
                            .filter(offset -> !file.lastOffset().isBelow(offset))
                            .max(Comparator.naturalOrder())
                            .orElse(WalOffset.ZERO);
            long version =
                    ranked.stream()
                            .filter(older ->
                                    older.file().lastOffset().isBelow(read)
                                            || older.file().times().overlaps(file.times()))
                            .mapToLong(older -> older.version() + 1)
                            .max()
                            .orElse(0);
            ranked.add(new Ranked(file, version));
        }
    }

    List<Ranked> all() {
        return List.copyOf(ranked);
    }

    /// Returns the offset in the restored region from which a flow continues: not above any file
    /// that it has not read, nor above any later write.
    ///
    /// Later writes are only known to be above the files that are restored. A file with deletes may
    /// be left out, so it does not count.
    ///
    /// @param flowOffset one of those that the constructor got
    WalOffset translate(WalOffset flowOffset) {
        return new WalOffset(
                ranked.stream()
                        .filter(each -> each.file().lastOffset().isBelow(flowOffset))
                        .filter(each -> !each.file().hasState() && each.file().rowCount() > 0)
                        .mapToLong(each -> each.version() + 1)
                        .max()
                        .orElse(0));
    }
}
