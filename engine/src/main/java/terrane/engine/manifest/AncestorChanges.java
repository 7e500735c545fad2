package terrane.engine.manifest;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.repartition.Ancestry;
import terrane.core.scan.TimeRange;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds out at which times the ancestors of a region have changed rows since a flow last read
/// them. Their sealed manifests say so, until the retired regions are deleted.
public final class AncestorChanges {
    /// The rows that a child writes have at least this version; those that it inherits do not.
    private static final WalOffset FIRST_OWN = new WalOffset(InheritedFiles.VERSIONS);

    private AncestorChanges() {}

    /// Reads the latest manifest of a region, if it still has one.
    public interface Manifests {
        Optional<Manifest> of(RegionId region) throws InterruptedException;
    }

    /// From where on the changes of a region are its own.
    public static WalOffset firstOwn(Manifest manifest) {
        return manifest.lineage().ancestry().isPresent() ? FIRST_OWN : WalOffset.ZERO;
    }

    /// @param files those that the region has now
    /// @param since by ancestor, the offset below which the flow has the results
    /// @return empty if nobody can tell, because a manifest is gone or a TRUNCATE may have removed
    ///   rows of any time
    public static Optional<List<TimeRange>> find(
            Manifest region,
            List<Manifest.DataFile> files,
            Map<RegionId, WalOffset> since,
            Manifests manifests)
            throws InterruptedException {
        if (region.lineage()
                .ancestry()
                .filter(made -> !made.heirs().contains(region.region()))
                .isPresent()) {
            return Optional.of(List.of()); // its sibling answers for the ancestors
        }
        if (mayBeTruncated(files, firstOwn(region))) {
            return Optional.empty();
        }
        var times = new ArrayList<TimeRange>();
        var seen = new HashSet<RegionId>();
        var waiting = new ArrayDeque<>(parents(region));
        while (!waiting.isEmpty()) {
            var id = waiting.removeFirst();
            if (!seen.add(id)) {
                continue;
            }
            var sealed = manifests.of(id).filter(Manifest::isSealed).orElse(null);
            if (sealed == null) {
                return Optional.empty();
            }
            var from = since.getOrDefault(id, firstOwn(sealed));
            if (mayBeTruncated(sealed.files(), from)) {
                return Optional.empty();
            }
            times.addAll(timesSince(sealed, from));
            if (!since.containsKey(id)) {
                waiting.addAll(parents(sealed));
            }
        }
        return Optional.of(times);
    }

    private static List<RegionId> parents(Manifest manifest) {
        return manifest.lineage().ancestry().map(Ancestry::parentIds).orElse(List.of());
    }

    /// A TRUNCATE from an offset on would have removed every file below it.
    private static boolean mayBeTruncated(List<Manifest.DataFile> files, WalOffset since) {
        return !since.equals(WalOffset.ZERO)
                && files.stream().noneMatch(file -> file.lastOffset().isBelow(since));
    }

    private static List<TimeRange> timesSince(Manifest sealed, WalOffset since) {
        var times = new ArrayList<TimeRange>();
        sealed.files().stream()
                .filter(file -> !file.lastOffset().isBelow(since))
                .forEach(file -> times.add(file.times()));
        sealed.deletions().stream()
                .filter(deletion -> !deletion.offset().isBelow(since))
                .forEach(deletion -> times.add(deletion.times()));
        return times;
    }
}
