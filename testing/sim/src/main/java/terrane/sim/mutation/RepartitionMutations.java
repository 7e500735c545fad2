package terrane.sim.mutation;

import static terrane.sim.mutation.MethodPatch.WHOLE;
import static terrane.sim.mutation.Mutation.cut;

import terrane.sim.mutation.Replacement.False;
import terrane.sim.mutation.Replacement.Nothing;
import terrane.sim.mutation.Replacement.True;

import java.util.List;
import java.util.stream.Stream;

/// One mutation for each rule of `docs/protocols/repartition.md` that safety needs.
final class RepartitionMutations {
    private static final String REPLICA = "terrane.datanode.replica.";
    private static final String STATE = REPLICA + "RegionStateMachine";
    private static final String DATA = "terrane.engine.region.RegionData";
    private static final String FRONTEND = "terrane.frontend.";
    private static final String METASRV = "terrane.metasrv.repartition.";

    private RepartitionMutations() {}

    static List<Mutation> list() {
        return Stream.of(ofTheSwitch(), ofFiles(), ofRequests(), ofBatches())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Mutation> ofTheSwitch() {
        return List.of(
                Mutation.of(
                        "children-await-their-parents",
                        cut(DATA, "awaitsParents", "Lineage.isPending", new False())),
                Mutation.of(
                        "ended-parents-refuse",
                        cut(STATE, "checkServing", "RegionStateMachine.hasEnded", new False())),
                Mutation.of(
                        "claims-mark-the-end",
                        cut(REPLICA + "RegionOpener", "within", "List.contains", new False()),
                        cut(REPLICA + "RegionOpener", "within", "Optional.equals", new True())),
                Mutation.of(
                        "pending-children-do-not-flush",
                        cut(DATA, "beginFlush", "RegionData.checkNotPending", new Nothing())),
                Mutation.of(
                        "parents-await-their-writes",
                        cut(
                                REPLICA + "RegionReplica",
                                "awaitFinal",
                                "ReplicaWriter.isIdle",
                                new True())),
                Mutation.of(
                        "parents-end-under-a-lease",
                        cut(
                                REPLICA + "RegionReplica",
                                "awaitFinal",
                                "RegionStateMachine.checkLease",
                                new Nothing())));
    }

    private static List<Mutation> ofFiles() {
        return List.of(
                Mutation.of(
                        "reads-keep-to-the-share",
                        cut(DATA + "$View", "shareCondition", WHOLE, "noCondition")),
                Mutation.of(
                        "compactions-sift",
                        cut(
                                "terrane.datanode.maintenance.ShareSifter",
                                "sift",
                                "DataFile.isPartial",
                                new False())),
                Mutation.of(
                        "merges-need-whole-files",
                        cut(
                                METASRV + "ParentGatherer",
                                "checkFiles",
                                "InheritedReport.partialFiles",
                                "noFiles"),
                        cut(
                                "terrane.engine.manifest.InheritedFiles",
                                "of",
                                "DataFile.isPartial",
                                new False())),
                Mutation.of(
                        "children-write-above-their-files",
                        cut(
                                REPLICA + "RegionOpener",
                                "initialManifest",
                                "RegionOpener.endAbove",
                                "anyEnd")),
                Mutation.of(
                        "inherited-files-keep-their-order",
                        cut(
                                "terrane.engine.manifest.InheritedFiles",
                                "of",
                                "InheritedFiles.versions",
                                "reversedVersions")),
                Mutation.of(
                        "needed-folders-stay",
                        cut(
                                METASRV + "RetiredRegionSweeper",
                                "findUnneeded",
                                "HashSet.contains",
                                new False())));
    }

    private static List<Mutation> ofRequests() {
        return List.of(
                Mutation.of(
                        "children-inherit-keys",
                        cut(
                                "terrane.datanode.write.InheritedWrites",
                                "findUnwritten",
                                "InheritedKeys.sharesWith",
                                "noShares")),
                Mutation.of(
                        "keys-hold-for-their-share",
                        cut(
                                "terrane.datanode.write.InheritedWrites",
                                "outside",
                                "ShareFilter.outside",
                                "nothingOutside")),
                Mutation.of(
                        "batches-are-numbered-through",
                        cut(
                                FRONTEND + "write.Inserter",
                                "sendAll",
                                "RegionBatch.numbered",
                                "sameBatch")),
                Mutation.of(
                        "keyed-batches-are-cut-last",
                        cut(
                                FRONTEND + "write.Inserter",
                                "split",
                                "Inserter.staysUncut",
                                new False())),
                Mutation.of(
                        "successors-read-the-old-share",
                        cut(
                                FRONTEND + "catalog.RegionPart",
                                "successors",
                                "Shares.cover",
                                new True())));
    }

    private static List<Mutation> ofBatches() {
        return List.of(
                Mutation.of(
                        "batches-have-one-heir",
                        cut(
                                "terrane.core.repartition.Ancestry",
                                "heirs",
                                "PartitionRule.isByBatch",
                                new False())),
                Mutation.of(
                        "batches-follow-their-key",
                        cut(
                                FRONTEND + "write.Inserter",
                                "placed",
                                "IdempotencyKey.point",
                                "anyPoint")),
                Mutation.of(
                        "scans-of-batches-begin-again",
                        cut(
                                FRONTEND + "catalog.RegionPart",
                                "successors",
                                "PartitionHash.isOfBatches",
                                new False())));
    }
}
