package terrane.cli.backup;

import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.manifest.RegionVerifier;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.storage.ObjectStore;

import java.util.stream.Collectors;

/// Tells what the metasrv has deleted after splits and merges from what is lost.
///
/// A sealed manifest never changes. So it still lists the files that its region had inherited when
/// the children have rewritten them and their folder is deleted. A region that needs such a file
/// lists it too, and is damaged without it.
final class RetiredFiles {
    private RetiredFiles() {}

    /// Whether the region does without this file if it is not there.
    static boolean isReleased(StoredRegion stored, Manifest.DataFile file) {
        return stored.manifest().isSealed() && file.inheritance().isPresent();
    }

    /// Removes the released files from the problems of a region.
    static RegionVerifier.Report excuse(RegionVerifier.Report report, ObjectStore store)
            throws InterruptedException {
        if (report.isWhole() || report.version().isEmpty()) {
            return report;
        }
        var stored = StoredRegion.read(store, report.region());
        var released =
                stored.manifest().files().stream()
                        .filter(file -> isReleased(stored, file))
                        .map(new RegionPaths(report.region())::object)
                        .collect(Collectors.toSet());
        var problems =
                report.problems().stream()
                        .filter(problem ->
                                problem.defect() != RegionVerifier.Defect.MISSING
                                        || !released.contains(problem.object()))
                        .toList();
        return new RegionVerifier.Report(
                report.region(),
                report.version(),
                report.fileCount(),
                report.sizeBytes(),
                report.rowCount(),
                problems);
    }
}
