package terrane.engine.recovery;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.RecoveryChanges;
import terrane.core.recovery.CatalogCopy;
import terrane.core.recovery.Era;
import terrane.core.recovery.NumberedCopy;
import terrane.core.recovery.RegionEvidence;
import terrane.core.table.TableSchema;
import terrane.engine.manifest.Lineage;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.storage.StorageMark;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Makes the catalog with which the metasrvs of a cluster begin again: [#plan], then [#store], then
/// the caller gives the result to each metasrv.
public final class CatalogRecovery {
    private final RecoverySite site;
    private final StorageSurvey storage;

    /// @param recovered the catalog for the metasrvs; its time is that of the copy it was made of
    /// @param isStored whether an earlier call has stored it, for this or another metasrv
    /// @param findings for operators: what the storage has that the copy did not know
    public record Plan(NumberedCopy recovered, boolean isStored, List<String> findings) {}

    /// Reads the copies of the catalog.
    public CatalogRecovery(RecoverySite site) throws InterruptedException {
        this.site = site;
        this.storage = new StorageSurvey(site);
    }

    /// The catalog that an earlier recovery has stored, as long as no metasrv has acted on it. All
    /// metasrvs must begin with the same one.
    public Optional<NumberedCopy> pending() {
        return storage.copies().stream()
                .findFirst()
                .filter(latest -> latest.isRecovered() && latest.number() == storage.lastNumber());
    }

    /// Changes nothing.
    ///
    /// @param backup to begin with in place of the latest copy
    /// @throws TerraneException.Rejected if there is nothing to begin with
    public Plan plan(Optional<CatalogCopy> backup) throws InterruptedException {
        if (pending().isPresent()) {
            return new Plan(pending().get(), true, storage.findings());
        }
        var source = backup.orElseGet(this::latestCopy);
        storage.cluster()
                .filter(owner -> !owner.equals(source.cluster()))
                .ifPresent(owner -> {
                    throw StorageMark.foreign(owner, source.cluster());
                });
        var ids = storage.regionIds();
        var logs = new LogSurvey(site, source.cluster());
        var regions = storage.regions(ids, source.cluster()).values();
        var catalog = source.catalog();
        var findings = new ArrayList<>(storage.findings());
        var evidence = evidence(regions, logs, catalog, findings);
        findings.addAll(
                new RecoveryChanges(catalog, evidence, site.clock().now(), site.randomness())
                        .apply(
                                nextEra(source),
                                unusedTable(ids),
                                storage.mark()
                                        .map(StorageMark::level)
                                        .orElse(FormatLevel.RELEASE_2)));
        var recovered = CatalogCopy.of(catalog, source.mode(), source.taken());
        return new Plan(
                new NumberedCopy(storage.lastNumber() + 1, true, recovered), false, findings);
    }

    private CatalogCopy latestCopy() {
        var latest = storage.copies().stream().findFirst().map(NumberedCopy::copy);
        if (latest.isPresent() && latest.get().hasCatalog()) {
            return latest.get();
        }
        var why =
                storage.damagedCopies() > 0
                        ? "all copies of the catalog on the shared storage are damaged"
                        : "the shared storage has no copy of the catalog: storage.* is wrong, or"
                                + " metasrv.catalog.copy was off";
        throw TerraneException.rejected(
                ErrorCode.CATALOG_LOST,
                "%s; give a file of 'terrane metasrv backup' with --backup",
                why);
    }

    /// A damaged copy may have begun an era.
    private Era nextEra(CatalogCopy source) {
        var last = source.era();
        for (var each : storage.copies()) {
            last = each.copy().era().isAfter(last) ? each.copy().era() : last;
        }
        return last.plus(1 + storage.damagedCopies());
    }

    private TableId unusedTable(List<RegionId> stored) {
        return Stream.concat(
                        stored.stream().map(region -> region.table().next()),
                        storage.copies().stream().map(each -> each.copy().nextTable()))
                .max(TableId::compareTo)
                .orElse(TableId.FIRST);
    }

    private SortedMap<RegionId, RegionEvidence> evidence(
            Collection<StoredRegion> regions, LogSurvey logs, Catalog copy, List<String> findings)
            throws InterruptedException {
        var evidence = new TreeMap<RegionId, RegionEvidence>();
        var intact = new ArrayList<Manifest>();
        int lost = 0;
        for (var region : regions) {
            var id = region.manifest().region();
            evidence.put(id, evidence(region));
            boolean isNew = id.table().compareTo(RecoveryChanges.nextTable(copy)) >= 0;
            if ((!isNew && copy.table(id.table()).isEmpty()) || region.manifest().isSealed()) {
                continue; // it stays unread, or has nothing in its log
            }
            if (logs.isIntact(region.manifest())) {
                intact.add(region.manifest());
            } else {
                lost++;
            }
        }
        var tails = logs.tails(intact);
        tails.forEach((id, tail) ->
                evidence.computeIfPresent(
                        id, (_, known) -> known.with(tail.schema(), tail.hasRows())));
        if (lost > 0) {
            findings.add(
                    "Kafka has lost the log of regions; run 'terrane recover wal' too: regions="
                            + lost);
        }
        intact.stream()
                .filter(manifest ->
                        !tails.containsKey(manifest.region()) && !manifest.lineage().isPending())
                .forEach(manifest ->
                        findings.add(
                                "the log of region %s is pruned, so it cannot open: topic=%s"
                                        .formatted(manifest.region(), manifest.wal().topic())));
        return evidence;
    }

    private static RegionEvidence evidence(StoredRegion region) {
        var manifest = region.manifest();
        var holds = new TreeMap<ProcedureId, TableSchema>();
        for (var hold : manifest.holds()) {
            var held = region.held().stream().filter(each -> each.version() == hold.version());
            holds.put(hold.snapshot(), held.findFirst().orElse(manifest).schema());
        }
        return new RegionEvidence(
                manifest.region(),
                manifest.writer().epoch(),
                manifest.wal(),
                manifest.flushed(),
                manifest.schema(),
                holds,
                manifest.files().stream().mapToLong(Manifest.DataFile::ownRowCount).sum(),
                manifest.lineage().ancestry(),
                manifest.lineage().isPending(),
                manifest.lineage().ending() != Lineage.Ending.NONE,
                false);
    }

    /// Stores the recovered catalog, so that no later recovery uses its ids and epochs.
    ///
    /// @return the catalog for the metasrvs: the plan's, or that of a recovery that was quicker
    /// @throws TerraneException.Unavailable if the recovery must be repeated
    public CatalogCopy store(Plan plan) throws InterruptedException {
        var records = new RecoveryStore(site.store());
        long number = plan.recovered().number();
        if (!plan.isStored()) {
            var _ = records.createCopy(plan.recovered()); // what is there counts, whoever made it
        }
        boolean isLatest = records.copyNumbers().stream().allMatch(each -> each <= number);
        return records.readCopy(number)
                .filter(stored -> isLatest && stored.isRecovered())
                .orElseThrow(() ->
                        TerraneException.unavailable(
                                ErrorCode.STORAGE_UNAVAILABLE,
                                "the recovered catalog was not stored, or a metasrv has written a"
                                        + " copy meanwhile; stop all metasrvs, and repeat the"
                                        + " command: object=%s",
                                RecoveryStore.copyName(number)))
                .copy();
    }
}
