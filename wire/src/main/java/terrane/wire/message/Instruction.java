package terrane.wire.message;

import terrane.core.Epoch;
import terrane.core.LeaderHint;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.partition.PartitionExpr;
import terrane.core.repartition.Ancestry;
import terrane.core.repartition.CutChooser;
import terrane.core.table.TableSchema;
import terrane.core.wal.UnflushedSum;
import terrane.wire.Reply;
import terrane.wire.Request;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// An instruction from the metasrv leader to a datanode, sent over the channel that the datanode
/// opened. Every instruction is idempotent.
public sealed interface Instruction<R extends Reply> extends Request<R> {
    /// Tells the datanode to send a heartbeat now. The instruction itself grants nothing.
    record SendHeartbeat() implements Instruction<Reply.Ack> {}

    /// Opens a follower: the datanode reads the manifest, then the log, and warms up the producer,
    /// the connections and the code. It replies when the follower is open, which then goes on
    /// reading the log.
    ///
    /// @param schema the table's columns, for a region that has no manifest yet
    record OpenFollower(
            ProcedureId procedure, RegionId region, WalPartition wal, TableSchema schema)
            implements Instruction<Progress> {}

    /// Sets the regions that the datanode follows to be ready to lead them. The datanode opens
    /// missing followers later, and replies at once with the progress of the open ones.
    record Follow(List<FollowedRegion> regions) implements Instruction<FollowReply> {
        public Follow {
            regions = List.copyOf(regions);
        }
    }

    /// @param flushed the flushed offset of the region's leader, as far as the metasrv knows
    record FollowedRegion(RegionId region, WalPartition wal, WalOffset flushed) {}

    /// Waits until the follower has applied all records below `offset` and has read the manifest's
    /// version `manifestVersion` or a later one. After `timeout`, the datanode replies with the
    /// progress so far.
    record AwaitApplied(
            ProcedureId procedure,
            RegionId region,
            WalOffset offset,
            long manifestVersion,
            Duration timeout)
            implements Instruction<Progress> {}

    /// Asks the leader which offsets it has applied and flushed.
    record GetPosition(ProcedureId procedure, RegionId region, Epoch epoch)
            implements Instruction<Position> {}

    /// Asks the leader which queries it has answered last, and which data files they have read.
    record GetRecentReads(ProcedureId procedure, RegionId region, Epoch epoch)
            implements Instruction<RecentReads> {}

    /// Tells the target to download data files, which queries will probably read again. It replies
    /// at once, and no later step waits for the files.
    ///
    /// @param files as in [RecentReads]
    record PrefetchFiles(ProcedureId procedure, RegionId region, List<String> files)
            implements Instruction<Reply.Ack> {
        public PrefetchFiles {
            files = List.copyOf(files);
        }
    }

    /// Tells the target to run queries and discard their results, so that its caches have what
    /// clients will ask for. It replies when it is done, or after `timeout`.
    ///
    /// @param queries as in [RecentReads]
    record WarmCaches(
            ProcedureId procedure, RegionId region, List<byte[]> queries, Duration timeout)
            implements Instruction<Reply.Ack> {
        public WarmCaches {
            queries = List.copyOf(queries);
        }
    }

    /// Tells the source to create no manifest versions until the handover or a [Thaw]. The source
    /// flushes before that if a flush takes less time than a replay.
    record Freeze(ProcedureId procedure, RegionId region, Epoch epoch)
            implements Instruction<Position> {}

    /// Allows the leader to create manifest versions again.
    record Thaw(ProcedureId procedure, RegionId region, Epoch epoch)
            implements Instruction<Reply.Ack> {}

    /// Tells the target to request a lease for `epoch` by a heartbeat now. It replies when it has
    /// the lease. From then on, writes that it receives for the epoch wait until it has read the
    /// fence.
    record PrepareToLead(ProcedureId procedure, RegionId region, Epoch epoch)
            implements Instruction<Reply.Ack> {}

    /// Tells the source to accept no more writes and reads, and to append the fence of
    /// `successor.epoch()`. It replies when the log has acknowledged the fence and `epoch` is
    /// final.
    record HandOver(ProcedureId procedure, RegionId region, Epoch epoch, LeaderHint successor)
            implements Instruction<HandedOver> {}

    /// Waits until the target leads under `epoch`. After `timeout`, the reply is an error.
    record AwaitLead(ProcedureId procedure, RegionId region, Epoch epoch, Duration timeout)
            implements Instruction<Leading> {}

    /// Tells the claimant to become the leader: claim the manifest, append the fence, replay the
    /// log, and lead. The metasrv sends this when every lower epoch is final or its lease has
    /// expired. The claimant replies when it leads, or after a short time with its progress; then
    /// the metasrv sends the instruction again.
    ///
    /// @param skip offset of an unreadable record that the region must skip from now on
    /// @param origin of a region that has no manifest yet and begins with rows
    record Claim(
            ProcedureId procedure,
            RegionId region,
            Epoch epoch,
            WalPartition wal,
            TableSchema schema,
            Optional<WalOffset> skip,
            Optional<Origin> origin)
            implements Instruction<ClaimReply> {}

    /// A manifest version and its data files in another folder of shared storage.
    record Origin(String folder, long manifestVersion) {}

    /// Closes the replica, unless it leads under `epoch` or a later one.
    record Close(ProcedureId procedure, RegionId region, Epoch epoch)
            implements Instruction<Reply.Ack> {}

    /// Tells the leader to append the schema to the log. It replies when it has applied the record.
    record Alter(RegionId region, Epoch epoch, TableSchema schema)
            implements Instruction<Reply.Ack> {}

    /// Tells the leader to write all applied rows to files.
    record Flush(RegionId region, Epoch epoch) implements Instruction<Position> {}

    /// Tells the leader to merge the files that the region has. It replies when that is done, or
    /// after some seconds that it is not; then it continues, and the instruction can be repeated.
    record Compact(RegionId region, Epoch epoch) implements Instruction<Position> {}

    /// Tells the leader to keep the rows that it has applied: it flushes, and has the manifest hold
    /// the latest version. Repeated, it changes nothing.
    record Hold(ProcedureId snapshot, RegionId region, Epoch epoch) implements Instruction<Held> {}

    /// Tells the leader that the manifest need not hold anything for the snapshot.
    record Release(ProcedureId snapshot, RegionId region, Epoch epoch)
            implements Instruction<Reply.Ack> {}

    /// Closes the region and deletes its files. The metasrv sends this only after a table was
    /// dropped and no datanode may lead its regions any more.
    record Drop(RegionId region) implements Instruction<Reply.Ack> {}

    /// As [Claim], for a child of a repartition, or for a parent that must not serve any more. From
    /// format level 7 on, as are all instructions of repartitions.
    record ClaimInRepartition(Claim claim, Ancestry ancestry) implements Instruction<ClaimReply> {}

    /// What the leader of a region does for splits and merges.
    sealed interface OfRepartition<R extends Reply> extends Instruction<R> {}

    /// Asks the leader where its region should be cut.
    ///
    /// @param range the region's; empty if the table has no rule yet
    record ProposeCut(RegionId region, Epoch epoch, Optional<PartitionExpr.HashRange> range)
            implements OfRepartition<ProposedCut> {}

    record ProposedCut(CutChooser.Cut cut) implements Reply {}

    /// Asks a datanode which of the regions that it leads have at least so many series in memory.
    record CountSeries(long seriesMin) implements OfRepartition<SeriesCounts> {}

    record SeriesCounts(List<SeriesCount> regions) implements Reply {}

    record SeriesCount(RegionId region, long series) {}

    /// Asks a leader that serves what its manifest still needs of other regions.
    ///
    /// @param isUrgent whether it is to merge, and so must rewrite its inherited files beyond its
    ///   budget
    record ListInherited(RegionId region, Epoch epoch, boolean isUrgent)
            implements OfRepartition<InheritedReport> {}

    /// @param folders the regions in whose folders its inherited files lie
    /// @param partialFiles how many of these files have series of other shares too
    /// @param gracePeriod how long a scan may still read a file that has left the manifest
    /// @param obstacle why no child could inherit its files; empty if one can
    record InheritedReport(
            List<RegionId> folders,
            long partialFiles,
            Duration gracePeriod,
            Optional<String> obstacle)
            implements Reply {}

    /// Tells the leader of all parents and children to end the parents, and to let the children go
    /// on with what these have in memory.
    ///
    /// @param leases one for each parent and child
    record Switch(Ancestry ancestry, List<DatanodeRequest.RegionEpoch> leases)
            implements OfRepartition<Reply.Ack> {}

    /// Tells the leader of a parent to end it, to flush, and to mark the manifest as final.
    record Seal(RegionId region, Epoch epoch) implements OfRepartition<Sealed> {}

    /// @param digest of the files and keys in the final manifest
    record Sealed(long fileCount, String digest) implements Reply {}

    /// Tells the leader of a child to take over the final manifests of its parents.
    record Inherit(RegionId region, Epoch epoch) implements OfRepartition<Inherited> {}

    /// @param digests as in [Sealed], for each parent
    /// @param matchesMemory false if the child had gone on with other writes than the manifests
    ///   have
    record Inherited(List<String> digests, boolean matchesMemory) implements Reply {}

    /// Deletes the objects of a retired region, which no live region and no snapshot needs.
    record DeleteRetired(RegionId region) implements OfRepartition<Reply.Ack> {}

    /// The progress of a follower.
    ///
    /// @param end the end of the log when the follower last read from it
    /// @param recordsPerSecond measured replay speed; 0 if the follower has not replayed any record
    record Progress(WalOffset applied, WalOffset end, long manifestVersion, long recordsPerSecond)
            implements Reply {}

    /// The progress of all open followers of a datanode.
    record FollowReply(List<RegionProgress> regions) implements Reply {
        public FollowReply {
            regions = List.copyOf(regions);
        }
    }

    record RegionProgress(RegionId region, Progress progress) {}

    /// The offsets that a leader has applied and flushed.
    ///
    /// @param applied the leader has applied all records below this offset
    /// @param appendLatency recent median from the admission of a write to its acknowledgement;
    ///   zero without writes
    record Position(
            WalOffset applied, WalOffset flushed, long manifestVersion, Duration appendLatency)
            implements Reply {}

    /// What the manifest version has that a region keeps for a snapshot.
    record Held(long manifestVersion, long rowCount, long sizeBytes) implements Reply {}

    /// @param files names in the manifest; the one that was read last comes first
    /// @param queries encoded [RegionRequest]s, which the metasrv only passes on; the latest first
    record RecentReads(List<String> files, List<byte[]> queries) implements Reply {
        public RecentReads {
            files = List.copyOf(files);
            queries = List.copyOf(queries);
        }
    }

    /// The source's half of the handover certificate.
    ///
    /// @param fence offset of the fence
    /// @param stopToFence time from the last accepted write to the acknowledgement of the fence
    record HandedOver(
            Epoch epoch,
            WalOffset fence,
            long manifestVersion,
            String manifestDigest,
            UnflushedSum unflushed,
            Duration stopToFence)
            implements Reply {}

    /// The reply to a [Claim].
    sealed interface ClaimReply extends Reply
            permits Leading, Copying, Replaying, FoundUnreadableRecord {}

    /// The claimant copies the files that a new region begins with. It has claimed nothing yet.
    /// With `files` 0 the claim waits behind others, and `copied` counts the steps of those.
    record Copying(Epoch epoch, long copied, long files) implements ClaimReply {}

    /// The claimant has claimed the manifest and appended the fence, and now replays the log.
    ///
    /// @param applied the claimant has applied all records below this offset
    /// @param end the end of the log when the claimant last read from it
    record Replaying(Epoch epoch, WalOffset applied, WalOffset end) implements ClaimReply {}

    /// The claimant has stopped at a record of the region that it cannot read. Its epoch is final.
    ///
    /// @param canSkip whether the record holds only rows, so that replay can go on without it
    /// @param reason for error messages: partition, offset, and what is wrong with the record
    record FoundUnreadableRecord(Epoch epoch, WalOffset offset, boolean canSkip, String reason)
            implements ClaimReply {}

    /// The new leader's half of the handover certificate.
    ///
    /// @param fence offset of the new leader's fence
    /// @param agreed whether the new leader's sum equals the sum in the fence; empty if the fence
    ///   has none
    /// @param skipped number of records that the manifest tells every replica to skip
    record Leading(
            Node leader,
            Epoch epoch,
            WalOffset fence,
            long manifestVersion,
            String manifestDigest,
            UnflushedSum unflushed,
            Optional<Boolean> agreed,
            long skipped)
            implements ClaimReply {}
}
