package terrane.datanode.repartition;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.repartition.RuleEdit;
import terrane.core.wal.IdempotencyWindow;
import terrane.datanode.maintenance.CompactionScheduler;
import terrane.datanode.maintenance.FlushScheduler;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionOpener;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.manifest.InheritedFiles;
import terrane.engine.manifest.Lineage;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.region.ParentMemory;
import terrane.wire.Reply;
import terrane.wire.message.DatanodeRequest.RegionEpoch;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Carries out the instructions of splits and merges. Each can be repeated.
public final class RepartitionHandler {
    /// For writes in flight, and for the manifest lock. The metasrv repeats the instruction.
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// For all parents together. The rest is for the files that they flush until they end.
    private static final int VERSIONS = InheritedFiles.VERSIONS * 3 / 4;

    private final RegionMap regionMap;
    private final RegionOpener regionOpener;
    private final FlushScheduler flushScheduler;
    private final CompactionScheduler compactions;
    private final CutProposer cutProposer;
    private final Duration gracePeriod;

    /// @param gracePeriod longer than the longest scan
    public RepartitionHandler(
            RegionMap regionMap,
            RegionOpener regionOpener,
            FlushScheduler flushScheduler,
            CompactionScheduler compactions,
            CutProposer cutProposer,
            Duration gracePeriod) {
        this.regionMap = regionMap;
        this.regionOpener = regionOpener;
        this.flushScheduler = flushScheduler;
        this.compactions = compactions;
        this.cutProposer = cutProposer;
        this.gracePeriod = gracePeriod;
    }

    public Reply handle(Instruction.OfRepartition<?> instruction) throws InterruptedException {
        return switch (instruction) {
            case Instruction.ProposeCut(var region, var epoch, var range) ->
                    new Instruction.ProposedCut(
                            cutProposer.propose(regionMap.get(region), epoch, range));
            case Instruction.ListInherited(var region, var epoch, boolean isUrgent) ->
                    listInherited(regionMap.get(region), epoch, isUrgent);
            case Instruction.CountSeries(long min) ->
                    new Instruction.SeriesCounts(
                            regionMap.leading().stream()
                                    .map(replica ->
                                            new Instruction.SeriesCount(
                                                    replica.region(),
                                                    replica.data().seriesInMemory()))
                                    .filter(count -> count.series() >= min)
                                    .toList());
            case Instruction.Switch over -> switchOver(over);
            case Instruction.Seal(var region, var epoch) -> seal(regionMap.get(region), epoch);
            case Instruction.Inherit(var region, var epoch) ->
                    inherit(regionMap.get(region), epoch);
            case Instruction.DeleteRetired(var region) -> deleteRetired(region);
        };
    }

    private Instruction.InheritedReport listInherited(
            RegionReplica replica, Epoch epoch, boolean isUrgent) {
        try (var _ = replica.state().lock()) {
            replica.state().checkServing(epoch);
        }
        replica.data().checkNotPending();
        var manifest = replica.data().manifest();
        if (isUrgent) {
            compactions.hurry(replica.region());
        }
        return new Instruction.InheritedReport(
                manifest.inheritedFolders(),
                manifest.files().stream().filter(Manifest.DataFile::isPartial).count(),
                gracePeriod,
                obstacle(manifest, isUrgent ? VERSIONS / RuleEdit.PARENTS_MAX : VERSIONS));
    }

    private static Optional<String> obstacle(Manifest manifest, int versionsMax) {
        return InheritedFiles.countVersions(manifest.files()) > versionsMax
                ? Optional.of(
                        "region %s has over %d files of one time; run ADMIN compact_table first"
                                .formatted(manifest.region(), versionsMax))
                : Optional.empty();
    }

    /// A snapshot holds only files in the region's own folder.
    ///
    /// @throws TerraneException.Unavailable if the region has others; it hurries to rewrite them
    public void checkOwnsFiles(RegionReplica replica, Epoch epoch) throws InterruptedException {
        if (replica.data().manifest().inheritedFiles().isEmpty()) {
            return;
        }
        flushScheduler.flushNow(
                replica, epoch); // a TRUNCATE takes files off the manifest only then
        compactions.hurry(replica.region());
        int left = replica.data().manifest().inheritedFiles().size();
        if (left > 0) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the region is still rewriting the files of a split or merge: region=%s"
                            + " files=%d",
                    replica.region(),
                    left);
        }
    }

    /// The children begin only when every parent is final.
    private Reply.Ack switchOver(Instruction.Switch instruction) throws InterruptedException {
        var ancestry = instruction.ancestry();
        var epochs =
                instruction.leases().stream()
                        .collect(Collectors.toMap(RegionEpoch::region, RegionEpoch::epoch));
        var parents = ancestry.parentIds().stream().map(regionMap::get).toList();
        var children = ancestry.children().stream().map(regionMap::get).toList();
        for (var parent : parents) {
            parent.end(epochs.getOrDefault(parent.region(), Epoch.NONE));
        }
        var ended = new ArrayList<ParentMemory.Parent>();
        for (var parent : parents) {
            ended.add(parent.awaitFinal(epochs.getOrDefault(parent.region(), Epoch.NONE), TIMEOUT));
        }
        for (var child : children) {
            if (child.isForEpoch(epochs.getOrDefault(child.region(), Epoch.NONE))) {
                child.data().continueFrom(new ParentMemory(ancestry, child.region(), ended));
                child.state().onInherited();
            }
        }
        return new Reply.Ack();
    }

    private Instruction.Sealed seal(RegionReplica parent, Epoch epoch) throws InterruptedException {
        parent.end(epoch);
        if (!parent.data().manifest().isSealed()) {
            var _ = parent.awaitFinal(epoch, TIMEOUT);
            flushScheduler.flushNow(parent, epoch);
            edit(
                    parent,
                    epoch,
                    latest -> latest.with(latest.lineage().with(Lineage.Ending.SEALED)));
        }
        var sealed = parent.data().manifest();
        return new Instruction.Sealed(sealed.files().size(), ManifestCodec.contentDigest(sealed));
    }

    private Instruction.Inherited inherit(RegionReplica child, Epoch epoch)
            throws InterruptedException {
        child.position(epoch); // throws unless it leads under that epoch
        var ancestry = child.data().manifest().lineage().ancestry().orElseThrow();
        var sealed = new ArrayList<Manifest>();
        for (var parent : ancestry.parentIds()) {
            sealed.add(sealedManifest(parent));
        }
        boolean agrees = child.data().agreesWith(sealed);
        List<Manifest.DataFile> files =
                ancestry.heirs().contains(child.region())
                        ? InheritedFiles.of(ancestry, sealed.stream().map(Manifest::files).toList())
                        : List.of();
        var keys =
                ParentMemory.keys(
                        ancestry,
                        sealed.stream().map(each -> IdempotencyWindow.of(each.keys())).toList(),
                        sealed.stream().map(each -> each.lineage().keys()).toList());
        edit(
                child,
                epoch,
                latest ->
                        latest.lineage().isPending()
                                ? latest.withContent(
                                                latest.schema(),
                                                latest.flushed(),
                                                latest.fenceEpoch(),
                                                files,
                                                latest.keys())
                                        .with(latest.lineage().with(keys))
                                : latest);
        child.state().onInherited();
        return new Instruction.Inherited(
                sealed.stream().map(ManifestCodec::contentDigest).toList(), agrees);
    }

    private Manifest sealedManifest(RegionId parent) throws InterruptedException {
        return regionOpener
                .manifests(parent)
                .latest()
                .filter(Manifest::isSealed)
                .orElseThrow(() ->
                        TerraneException.unavailable(
                                ErrorCode.NOT_READY,
                                "the region is not sealed yet: region=%s",
                                parent));
    }

    /// Creates a manifest version, unless nothing changes.
    private static void edit(RegionReplica replica, Epoch epoch, UnaryOperator<Manifest> change)
            throws InterruptedException {
        var lock = replica.manifestLock();
        if (!lock.acquire(TIMEOUT)) {
            throw busy(replica);
        }
        try {
            if (!lock.beginCreating(TIMEOUT)) {
                throw busy(replica);
            }
            var latest = replica.data().manifest();
            var changed = change.apply(latest);
            if (!changed.equals(latest)) {
                var writer =
                        replica.manifests().writer(epoch, replica.identity().node().incarnation());
                replica.data()
                        .adopt(
                                replica.create(changed.next(writer))
                                        .orElseThrow(() -> busy(replica)));
            }
        } finally {
            lock.release();
        }
    }

    private static TerraneException busy(RegionReplica replica) {
        return TerraneException.unavailable(
                ErrorCode.NOT_READY,
                "the region's manifest cannot be changed now: region=%s",
                replica.region());
    }

    /// A restored catalog may take a region for retired that has gone on to serve.
    private Reply.Ack deleteRetired(RegionId region) throws InterruptedException {
        try (var _ = regionOpener.lock(region)) {
            var latest = regionOpener.manifests(region).latest();
            if (latest.filter(each -> !each.lineage().isPending() && !each.isSealed())
                    .isPresent()) {
                throw TerraneException.rejected(
                        ErrorCode.CATALOG_LOST,
                        "the region is not retired, so the catalog is older than the storage; run"
                                + " 'terrane recover catalog': region=%s",
                        region);
            }
            regionMap.find(region).ifPresent(regionMap::remove);
            regionOpener.deleteAll(region);
            return new Reply.Ack();
        }
    }
}
