package terrane.engine.recovery;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.recovery.NumberedCopy;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.storage.StorageMark;
import terrane.engine.storage.Transfers;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/// Reads what shared storage has of one cluster, and notes what it cannot read.
final class StorageSurvey {
    /// A store needs hardly longer for so many small objects than for one.
    private static final int READS_AT_ONCE_MAX = 16;

    private static final int REGIONS_PER_PROGRESS = 32 * READS_AT_ONCE_MAX;

    private final RecoverySite site;
    private final Optional<StorageMark> mark;
    private final List<String> findings = new ArrayList<>();
    private final List<NumberedCopy> copies = new ArrayList<>();
    private long lastNumber;
    private int damagedCopies;

    /// Reads the mark and the copies of the catalog.
    StorageSurvey(RecoverySite site) throws InterruptedException {
        this.site = site;
        mark = StorageMark.read(site.store());
        mark.ifPresent(found -> found.level().checkKnown("the shared storage"));
        var records = new RecoveryStore(site.store());
        for (long number : records.copyNumbers().reversed()) {
            lastNumber = Math.max(lastNumber, number);
            try {
                records.readCopy(number).filter(this::isOurs).ifPresent(copies::add);
            } catch (TerraneException.Corrupt e) {
                damagedCopies++;
                findings.add("a copy of the catalog is damaged, and is not used: " + e.text());
            }
        }
    }

    private boolean isOurs(NumberedCopy numbered) {
        return cluster().filter(id -> !id.equals(numbered.copy().cluster())).isEmpty();
    }

    Optional<StorageMark> mark() {
        return mark;
    }

    /// Empty if the storage has neither a mark nor a copy.
    Optional<ClusterId> cluster() {
        return mark.map(StorageMark::cluster)
                .or(() -> copies.stream().findFirst().map(each -> each.copy().cluster()));
    }

    /// The readable copies, the latest first.
    List<NumberedCopy> copies() {
        return copies;
    }

    /// The highest number of any copy; 0 if there is none.
    long lastNumber() {
        return lastNumber;
    }

    int damagedCopies() {
        return damagedCopies;
    }

    /// For operators: what could not be read so far.
    List<String> findings() {
        return List.copyOf(findings);
    }

    /// Every region that has objects, whatever they are.
    List<RegionId> regionIds() throws InterruptedException {
        site.progress().accept("listing the regions on shared storage");
        return RegionPaths.findAll(site.store());
    }

    /// The cluster of a storage that an earlier release wrote, which has no mark.
    ///
    /// @throws TerraneException.Rejected unless the regions are those of one cluster
    ClusterId owner(List<RegionId> ids) throws InterruptedException {
        var owners = new TreeSet<ClusterId>();
        for (var id : ids) {
            try {
                owners.add(StoredRegion.read(site.store(), id).manifest().cluster());
            } catch (TerraneException.Corrupt e) {
                // `regions` reports it.
            }
        }
        if (owners.size() != 1) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the shared storage is not that of one cluster; check storage.*: clusters=%s",
                    owners);
        }
        return owners.first();
    }

    /// Those of the regions that have a readable manifest of this cluster.
    SortedMap<RegionId, StoredRegion> regions(List<RegionId> ids, ClusterId cluster)
            throws InterruptedException {
        var regions = new ConcurrentSkipListMap<RegionId, StoredRegion>();
        var problems = new ConcurrentSkipListMap<RegionId, String>();
        for (int from = 0; from < ids.size(); from += READS_AT_ONCE_MAX) {
            if (from % REGIONS_PER_PROGRESS == 0) {
                site.progress().accept("reading manifests: %d of %d".formatted(from, ids.size()));
            }
            Transfers.runAll(
                    ids.subList(from, Math.min(ids.size(), from + READS_AT_ONCE_MAX)).stream()
                            .map(id -> read(id, cluster, regions, problems))
                            .toList());
        }
        problems.forEach(
                (id, text) -> findings.add("region %s is left out: %s".formatted(id, text)));
        return new TreeMap<>(regions);
    }

    private Transfers.Transfer read(
            RegionId id,
            ClusterId cluster,
            SortedMap<RegionId, StoredRegion> regions,
            SortedMap<RegionId, String> problems) {
        return () -> {
            try {
                var region = StoredRegion.read(site.store(), id);
                if (region.manifest().cluster().equals(cluster)) {
                    regions.put(id, region);
                } else {
                    problems.put(id, "it belongs to cluster " + region.manifest().cluster());
                }
            } catch (TerraneException.Corrupt e) {
                problems.put(id, e.text());
            } catch (TerraneException.Rejected e) {
                if (e.code() != ErrorCode.REGION_NOT_FOUND) { // else it was dropped meanwhile
                    throw e;
                }
            }
        };
    }
}
