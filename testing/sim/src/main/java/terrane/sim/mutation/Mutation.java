package terrane.sim.mutation;

import static terrane.sim.mutation.MethodPatch.WHOLE;

import terrane.sim.mutation.Replacement.By;
import terrane.sim.mutation.Replacement.False;
import terrane.sim.mutation.Replacement.Nothing;
import terrane.sim.mutation.Replacement.True;

import java.util.List;
import java.util.stream.Stream;

/// A change that removes one safety check from the product.
///
/// @param name as in the table of `docs/testing/mutations.md`
record Mutation(String name, List<MethodPatch> cuts) {
    private static final String DATANODE = "terrane.datanode.";
    private static final String STORE = "terrane.engine.manifest.ManifestStore";
    private static final String LEASE = "terrane.core.lease.";
    private static final String RECOVERY = "terrane.engine.recovery.";
    private static final String RECOVERY_CHANGES = "terrane.core.catalog.RecoveryChanges";
    private static final String ARCHIVER = "terrane.metasrv.recovery.CatalogArchiver";

    private static final List<Mutation> OF_REGIONS =
            List.of(
                    of(
                            "post-append-lease",
                            cut(writer(), "onAcknowledged", "LeaseTable.isHeld", new True())),
                    of(
                            "landed-is-applied",
                            cut(writer(), "onAcknowledged", "RegionData.apply", "applyIfHeld")),
                    of("start-epoch", cut(replica(), "<init>", "Manifest.fenceEpoch", "noEpoch")),
                    of(
                            "rows-under-fence",
                            cut(replica(), "apply", "ReplayRule.verdict", "rowsCount")),
                    of(
                            "lower-fence",
                            cut(replica(), "apply", "ReplayRule.verdict", "fencesCount"),
                            cut(replica(), "apply", "ReplayRule.next", "afterFence")),
                    of(
                            "claim",
                            cut(
                                    DATANODE + "replica.RegionOpener",
                                    "claim",
                                    "ManifestStore.claim",
                                    "latest")),
                    of(
                            "claim-before-fence",
                            cut(
                                    instructions(),
                                    "claimManifest",
                                    "RegionOpener.claim",
                                    "fenceAndClaim"),
                            cut(instructions(), "fence", "RegionOpener.fence", "fenceUnlessDone"),
                            cut(
                                            DATANODE + "replica.RegionStateMachine",
                                            "becomeLeader",
                                            "Fence.manifestVersion",
                                            "anyVersion")
                                    .at(2)),
                    of(
                            "freeze",
                            cut(instructions(), "freeze", "ManifestLock.freeze", new True()),
                            cut(instructions(), "handOver", "ManifestLock.isFrozenBy", new True())),
                    of(
                            "wait-of-a-new-metasrv",
                            cut(LEASE + "LeaseLedger", "<init>", "LeaseTerms.honoured", "noTime")),
                    of(
                            "lease-counts-from-the-question",
                            cut(
                                    "terrane.datanode.heartbeat.DatanodeHeartbeat",
                                    "sendHeartbeat",
                                    "LeaseTable.applyReply",
                                    "answeredNow")),
                    of(
                            "uncertain-after-a-failure",
                            cut(
                                            DATANODE + "replica.RegionWorker",
                                            "handle",
                                            "RegionStateMachine.giveUp",
                                            "onlyIfTailFailed")
                                    .at(2)),
                    of(
                            "superseded-stops",
                            cut(STORE, "resolveLoss", "ManifestStore.supersedes", new False()),
                            cut(STORE, "claim", "ManifestStore.supersedes", new False())),
                    of(
                            "wait-before-a-reclaim",
                            cut(
                                            "terrane.metasrv.migration.ReclaimExecutor",
                                            "awaitLeasesExpired",
                                            "LeaseLedger.hasExpired",
                                            new True())
                                    .at(2),
                            cut(
                                    LEASE + "LeaseLedger",
                                    "mayGrant",
                                    "LeaseLedger.hasExpired",
                                    new True())),
                    of(
                            "quorum-before-a-grant",
                            cut(
                                    "terrane.metasrv.heartbeat.DatanodeService",
                                    "answerHeartbeats",
                                    "CatalogStore.quorumRound",
                                    new Nothing())),
                    of(
                            "incarnation",
                            cut("terrane.core.Node", "equals", WHOLE, "samePeer"),
                            cut("terrane.core.Node", "hashCode", WHOLE, "peersHash")),
                    of(
                            "prune-pin",
                            cut(
                                    "terrane.core.catalog.Catalog",
                                    "pruneFloors",
                                    "WalOffset.min",
                                    "flushedOnly")),
                    of(
                            "key-of-a-held-write",
                            cut(
                                    DATANODE + "write.StalledWrites$Stalled",
                                    "decide",
                                    "Function.apply",
                                    "asHeld"),
                            cut(
                                    writer(),
                                    "admit",
                                    "ReplicaWriter.findEarlierAttempt",
                                    "unknownIfHeld")),
                    of(
                            "reads-end-before-the-fence",
                            cut(
                                    DATANODE + "replica.RegionReplica",
                                    "read",
                                    "RegionStateMachine.awaitLeader",
                                    "awaitReadable"),
                            cut(
                                    DATANODE + "replica.RegionReplica",
                                    "read",
                                    "RegionStateMachine.checkServing",
                                    "checkReadable")),
                    of(
                            "poison-stops",
                            cut(
                                    DATANODE + "replica.RegionWorker",
                                    "apply",
                                    "RegionWorker.onRecord",
                                    "onReadableRecord")),
                    of(
                            "skips-are-in-the-manifest",
                            cut(STORE, "claim", "UnaryOperator.apply", "rememberSkips"),
                            cut(
                                    DATANODE + "replica.RegionWorker",
                                    "isGivenUp",
                                    "List.contains",
                                    "isRemembered")),
                    of(
                            "truncate-hides-files",
                            cut(replica(), "files", "WalOffset.isBelow", new False())),
                    of(
                            "truncated-files-leave-the-manifest",
                            cut(
                                    DATANODE + "maintenance.FlushScheduler",
                                    "commit",
                                    "RegionData.files",
                                    "filesOfManifest")),
                    of(
                            "merged-files-are-still-there",
                            cut(
                                    DATANODE + "maintenance.FileReplacer",
                                    "replaceNow",
                                    "List.containsAll",
                                    new True())),
                    of(
                            "expired-rows-are-hidden",
                            cut(
                                    DATANODE + "read.RegionRead",
                                    "oldestTime",
                                    "Retention.oldestTime",
                                    "never")),
                    of(
                            "only-expired-files-are-dropped",
                            cut(
                                    "terrane.engine.compaction.CompactionPicker",
                                    "expired",
                                    "DataFile.maxTime",
                                    "oldestTime")),
                    of(
                            "held-files-are-kept",
                            cut(
                                    "terrane.engine.manifest.OrphanFileCleaner",
                                    "sweep",
                                    "Manifest.holds",
                                    "noHolds")),
                    of(
                            "flush-by-age",
                            cut(
                                    DATANODE + "maintenance.FlushDeadlines",
                                    "findDue",
                                    "FlushDeadlines.isOld",
                                    new False())),
                    of(
                            "age-survives-a-change-of-leader",
                            cut(
                                    DATANODE + "maintenance.FlushDeadlines",
                                    "epochsOutlived",
                                    "FlushDeadlines.hasReplayedRows",
                                    new False())),
                    of(
                            "idle-under-a-lease",
                            cut(
                                    DATANODE + "maintenance.IdleLogReleaser",
                                    "findIdle",
                                    "IdleLogReleaser.isQuiet",
                                    new True())),
                    of(
                            "quorum-before-a-copy",
                            cut(ARCHIVER, "write", "CatalogStore.quorumRound", new Nothing())),
                    of(
                            "epochs-are-skipped",
                            cut(RECOVERY_CHANGES, "unusedEpoch", WHOLE, "lastEpoch")),
                    of(
                            "table-ids-are-skipped",
                            cut(RECOVERY_CHANGES, "begin", "Collections.max", "firstOf"),
                            cut(RECOVERY_CHANGES, "begin", "TableId.value", "withoutGap")),
                    of("era-is-marked", cut(ARCHIVER, "beginEra", "Era.isAtStart", new False())),
                    of(
                            "one-catalog-for-all",
                            cut(
                                    RECOVERY + "CatalogRecovery",
                                    "plan",
                                    "Optional.isPresent",
                                    new False())),
                    of(
                            "schemas-from-the-log",
                            cut(
                                    RECOVERY + "CatalogRecovery",
                                    "evidence",
                                    "LogSurvey.tails",
                                    "noSchemas")),
                    of(
                            "offsets-go-on",
                            cut("terrane.core.WalPartition", "firstOffset", WHOLE, "zeroOffset")),
                    of(
                            "intact-logs-stay",
                            cut(
                                    RECOVERY + "WalRecovery",
                                    "addRegions",
                                    "LogSurvey.isIntact",
                                    new False())),
                    of(
                            "replacement-for-this-kafka",
                            cut(
                                    "terrane.metasrv.failover.LostLogWatcher",
                                    "carryOut",
                                    "LostLogWatcher.isForThisKafka",
                                    new True())),
                    of(
                            "topic-id-is-checked",
                            cut(
                                    DATANODE + "replica.RegionOpener",
                                    "claimed",
                                    "RegionOpener.checkTopic",
                                    new Nothing())),
                    of(
                            "successor-id-is-checked",
                            cut(
                                    DATANODE + "replica.RegionOpener",
                                    "claim",
                                    "RegionOpener.isRecreated",
                                    new False())),
                    of(
                            "schema-moves-along",
                            cut(
                                            DATANODE + "replica.RegionOpener",
                                            "moved",
                                            "TableSchema.version",
                                            "noVersion")
                                    .at(2)),
                    of(
                            "numbers-of-applied-records",
                            cut(numberer(), "number", "RegionData.findNumbers", "numbersOfSent")),
                    of(
                            "flush-ends-the-dictionary",
                            cut(
                                    writer(),
                                    "beginFlush",
                                    "SeriesNumberer.endDictionary",
                                    new Nothing())),
                    of(
                            "truncate-ends-the-dictionary",
                            cut(
                                    writer(),
                                    "admitOrStall",
                                    "SeriesNumberer.endDictionary",
                                    new Nothing())),
                    of(
                            "numbers-are-given-once",
                            cut(
                                    numberer(),
                                    "endDictionary",
                                    "SeriesNumberer.following",
                                    "sameDictionary")),
                    of(
                            "numbers-belong-to-an-epoch",
                            cut(
                                    "terrane.engine.memtable.SeriesDictionary",
                                    "isOf",
                                    "Epoch.equals",
                                    new True())),
                    of(
                            "sent-numbers-keep-their-dictionary",
                            cut(numberer(), "accept", "SeriesNumberer.isOpen", new True())),
                    of(
                            "sent-numbers-keep-their-epoch",
                            cut(
                                    "terrane.frontend.write.RegionBatchSender",
                                    "beginInBundle",
                                    "Epoch.equals",
                                    new True())),
                    of(
                            "numbers-need-the-level",
                            cut(
                                    DATANODE + "region.RegionServer",
                                    "isNumbered",
                                    "StoredLevel.has",
                                    new True())),
                    of(
                            "follower-stops-at-the-position",
                            cut(
                                    DATANODE + "read.FollowerViews",
                                    "view",
                                    "ReadPositions.isExact",
                                    new False())),
                    of(
                            "follower-reaches-the-position",
                            cut(replica(), "obstacle", "RegionData.hasReached", new True())),
                    of(
                            "time-of-the-last-flush",
                            cut(
                                    RECOVERY + "FlushHistory",
                                    "firstWithOffsetOf",
                                    WHOLE,
                                    "sameIndex")));

    private static final List<Mutation> OF_BUNDLES =
            List.of(
                    of(
                            "claims-look-into-bundles",
                            cut(STORE, "latest", "ManifestBundleStore.unpack", new Nothing())),
                    of(
                            "first-version-first",
                            cut(STORE, "create", "ManifestBundleStore.unpackKnown", new Nothing())),
                    of(
                            "bundles-stay-until-unpacked",
                            cut(
                                    "terrane.engine.manifest.ManifestBundleStore",
                                    "drain",
                                    "ManifestBundleStore.isUnpacked",
                                    new True())),
                    of(
                            "drops-unpack-bundles",
                            cut(
                                    DATANODE + "replica.RegionOpener",
                                    "deleteAll",
                                    "ManifestBundleStore.unpackAround",
                                    new Nothing())),
                    of(
                            "recoveries-look-into-bundles",
                            cut(
                                    "terrane.engine.manifest.StoredRegion",
                                    "bundled",
                                    "ManifestBundle.canHave",
                                    new False())));

    /// One mutation for each check that the protocols need to be safe.
    static final List<Mutation> ALL =
            Stream.of(OF_REGIONS, OF_BUNDLES, RepartitionMutations.list())
                    .flatMap(List::stream)
                    .toList();

    Mutation {
        cuts = List.copyOf(cuts);
    }

    private static String replica() {
        return "terrane.engine.region.RegionData";
    }

    private static String writer() {
        return DATANODE + "write.ReplicaWriter";
    }

    private static String numberer() {
        return DATANODE + "write.SeriesNumberer";
    }

    private static String instructions() {
        return DATANODE + "region.InstructionHandler";
    }

    static Mutation of(String name, MethodPatch... cuts) {
        return new Mutation(name, List.of(cuts));
    }

    static MethodPatch cut(String type, String method, String call, String substitute) {
        return cut(type, method, call, new By(substitute));
    }

    static MethodPatch cut(String type, String method, String call, Replacement by) {
        return new MethodPatch(type, method, call, 1, by);
    }

    static int number(String name) {
        for (int i = 0; i < ALL.size(); i++) {
            if (ALL.get(i).name().equals(name)) {
                return i;
            }
        }
        throw new IllegalArgumentException("no mutation " + name);
    }
}
