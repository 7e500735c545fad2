package terrane.wire.message;

import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.LeaderHint;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.cardinality.SeriesCount;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TextFormat;
import terrane.core.scan.TimeRange;
import terrane.core.wal.IdempotencyKey;
import terrane.core.wal.InheritedKeys;
import terrane.wire.Reply;
import terrane.wire.Request;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A request from a frontend to a datanode, about one region.
public sealed interface RegionRequest<R extends Reply> extends Request<R> {
    RegionId region();

    /// Writes a batch. Requests with the same key write it only once.
    ///
    /// @param epoch the epoch under which `leader` leads the region, as far as the frontend knows
    /// @param since the end of the region's log when the frontend first used the key, as far as it
    ///   knew. A leader that has forgotten keys after this offset refuses the write. Empty if a
    ///   client chose the key
    /// @param batch an encoded [terrane.core.rows.RowBatch]
    record Write(
            RegionId region,
            Epoch epoch,
            Incarnation leader,
            Optional<IdempotencyKey> key,
            Optional<WalOffset> since,
            int schemaVersion,
            byte[] batch)
            implements RegionRequest<Written> {}

    /// Writes rows of a batch that was sent to a region which has been replaced since, without a
    /// reply. The leader refuses it if it cannot tell what became of these attempts. From format
    /// level 7 on.
    record WriteRerouted(Write write, List<InheritedKeys.Attempt> attempts)
            implements RegionRequest<Written> {
        @Override
        public RegionId region() {
            return write.region();
        }
    }

    /// Writes batches of several regions that one datanode leads. A failure that is not `Uncertain`
    /// means that none was written. From format level 9 on.
    record WriteAll(List<Write> writes) implements RegionRequest<WrittenAll> {
        @Override
        public RegionId region() {
            return writes.getFirst().region();
        }
    }

    /// As [WriteAll]. A batch may be a `NumberedBatch` without definitions, and the reply has the
    /// numbers of the other batches' series. From format level 13 on.
    record WriteSeries(List<Write> writes) implements RegionRequest<WrittenSeries> {
        @Override
        public RegionId region() {
            return writes.getFirst().region();
        }
    }

    /// @param outcomes one for each write
    record WrittenSeries(List<SeriesOutcome> outcomes) implements Reply {}

    /// @param numbers for each series of a batch that came with tags; empty if its record has none
    record SeriesOutcome(WriteOutcome outcome, long dictionary, int[] numbers) {
        public static SeriesOutcome of(WriteOutcome outcome) {
            return new SeriesOutcome(outcome, 0, new int[0]);
        }
    }

    /// Asks what [Describe] would say of `applied`, for regions that one datanode has. From format
    /// level 12 on.
    record GetOffsets(List<RegionId> regions) implements RegionRequest<Offsets> {
        @Override
        public RegionId region() {
            return regions.getFirst();
        }
    }

    /// @param applied one for each region
    record Offsets(List<WalOffset> applied) implements Reply {}

    /// @param outcomes one for each write
    record WrittenAll(List<WriteOutcome> outcomes) implements Reply {}

    /// @param written empty if the write has failed; its repetition tells why
    /// @param isUnknown whether it may be in the log all the same
    record WriteOutcome(Optional<Written> written, boolean isUnknown) {}

    /// Asks the leader which of some series the limits let in, before their samples are written.
    /// From format level 6 on. Repeating it is harmless.
    ///
    /// @param regionMax what the other regions leave of the database's limits
    /// @param isStrict whether a new leader waits until it has read its stored series
    record AdmitSeries(
            RegionId region,
            Epoch epoch,
            SeriesCount regionMax,
            boolean isStrict,
            List<MetricSeries> metrics)
            implements RegionRequest<AdmittedSeries> {}

    /// @param hashes of the labels, by [terrane.core.cardinality.SeriesHash]
    record MetricSeries(String dataId, SeriesCount max, long[] hashes) {}

    /// @param refusals for each series of the request 0, or the tag of the limit that refuses it
    /// @param count of the whole region
    record AdmittedSeries(byte[] refusals, SeriesCount count) implements Reply {}

    /// Asks for rows, or for what is computed from them.
    sealed interface ReadRequest extends RegionRequest<ScanChunk>, ChunkRequest {}

    /// A read whose replies are [AnalyzeReply]s.
    sealed interface ChunkRequest {}

    /// A query that a datanode answers with its own scan, without DuckDB.
    sealed interface DirectQuery {
        RegionId region();

        Epoch epoch();

        Incarnation leader();
    }

    /// Reads rows. The leader replies with a stream of [ScanChunk]s if its lease is still valid
    /// after it has taken a snapshot.
    record Scan(RegionId region, Epoch epoch, Incarnation leader, ScanRequest spec)
            implements ReadRequest {}

    /// Reads rows as they are, without DuckDB. The leader replies as to [Scan]; each part names its
    /// columns, and there is one even if there are no rows.
    record SelectRows(RegionId region, Epoch epoch, Incarnation leader, RowRequest request)
            implements ReadRequest, DirectQuery {}

    /// Reads rows as text, which the frontend passes on to a client. The leader replies with a
    /// stream of [TextChunk]s. A request for rows in no order must have no limit.
    record SelectText(
            RegionId region, Epoch epoch, Incarnation leader, RowRequest request, TextFormat format)
            implements RegionRequest<TextChunk>, DirectQuery {}

    /// Computes aggregates of the region's rows. The leader replies as to [Scan], with
    /// [terrane.core.scan.AggregateGroups] in each chunk.
    record Aggregate(RegionId region, Epoch epoch, Incarnation leader, AggregateRequest request)
            implements ReadRequest, DirectQuery {}

    /// Computes pieces of a statement from one snapshot, from format level 6 on. The leader replies
    /// as to [Scan], with the chunks of one piece after the other. A chunk without rows ends each.
    record Compute(RegionId region, Epoch epoch, Incarnation leader, List<PieceRequest> pieces)
            implements ReadRequest, DirectQuery {}

    /// Computes a part of a PromQL query. The leader replies as to [Scan], with series in each
    /// chunk.
    ///
    /// @param fragment and the chunks are encoded by `FragmentCodec`
    record Evaluate(
            RegionId region, Epoch epoch, Incarnation leader, ScanRequest rows, byte[] fragment)
            implements ReadRequest, DirectQuery {}

    /// Runs a statement over rows of regions that one datanode leads. The leader replies as to
    /// [Scan], with the columns of the statement's result.
    ///
    /// @param sql reads nothing but the relations, as `temp.main.NAME`
    /// @param isReadOnce whether the statement reads each relation at most once
    record Query(
            Incarnation leader,
            String sql,
            List<Relation> relations,
            boolean isReadOnce,
            Duration timeout)
            implements ReadRequest {
        @Override
        public RegionId region() {
            return relations.getFirst().regions().getFirst().region();
        }
    }

    /// Rows of a table under a name of their own.
    ///
    /// @param regions those that may have such rows; at least one
    record Relation(String name, List<LedRegion> regions, ScanRequest spec) {}

    /// @param epoch the epoch under which the datanode leads the region
    record LedRegion(RegionId region, Epoch epoch) {}

    /// Reads as the request says, and reports what that took. The leader replies with the
    /// [ScanChunk]s of the request, and then one [ReadStatistics].
    record Analyze(ReadRequest request) implements RegionRequest<AnalyzeReply>, ChunkRequest {
        @Override
        public RegionId region() {
            return request.region();
        }
    }

    /// As [Analyze], with a [FetchStatistics] before the last reply. From format level 6 on.
    record AnalyzeFetches(ReadRequest request)
            implements RegionRequest<AnalyzeReply>, ChunkRequest {
        @Override
        public RegionId region() {
            return request.region();
        }
    }

    /// Asks the leader what a read would see now. It replies if its lease is still valid
    /// afterwards. From format level 7 on, like the requests to followers.
    record GetReadPosition(RegionId region, Epoch epoch) implements RegionRequest<ReadPosition> {}

    /// @param applied a read sees the region's records below this offset
    record ReadPosition(RegionId region, WalOffset applied, long manifestVersion, int schemaVersion)
            implements Reply {}

    /// What a follower must have for a read.
    ///
    /// @param regions one for each region that is read
    /// @param isExact whether the follower leaves out later records, so that the read is
    ///   linearizable
    record ReadPositions(List<ReadPosition> regions, boolean isExact) {}

    /// Has a follower wait a moment until it can read at the positions. It refuses if it cannot.
    record AwaitPositions(ReadPositions positions) implements RegionRequest<Reply.Ack> {
        @Override
        public RegionId region() {
            return positions.regions().getFirst().region();
        }
    }

    /// Has a follower answer a request that was made for the leader. It does not wait.
    record FollowerRead(ReadPositions positions, ChunkRequest request)
            implements RegionRequest<AnalyzeReply> {
        @Override
        public RegionId region() {
            return positions.regions().getFirst().region();
        }
    }

    /// As [FollowerRead], for text.
    record FollowerTextRead(ReadPositions positions, SelectText request)
            implements RegionRequest<TextChunk> {
        @Override
        public RegionId region() {
            return request.region();
        }
    }

    /// Asks what the datanode knows about the region. Leaders and followers reply.
    record Describe(RegionId region) implements RegionRequest<Described> {}

    /// Asks the leader at which times rows were written or deleted from an offset on.
    record ListChanges(RegionId region, Epoch epoch, WalOffset since)
            implements RegionRequest<ChangedTimes> {}

    /// @param times may cover more than what has changed
    /// @param applied the offset for the next request
    record ChangedTimes(List<TimeRange> times, WalOffset applied) implements Reply {}

    /// As [ListChanges], for a region that has replaced those whose offsets a flow knows. From
    /// format level 8 on.
    record ListInheritedChanges(RegionId region, Epoch epoch, List<SourceOffset> since)
            implements RegionRequest<InheritedChanges> {}

    /// @param changes of the region and its ancestors; empty if any row may have changed
    record InheritedChanges(Optional<ChangedTimes> changes) implements Reply {}

    /// Acknowledges a write: the batch is in the log.
    ///
    /// @param offset of the record with the batch, which an earlier request with the key may have
    ///   written
    /// @param end the leader has applied all records below this offset; the frontend can send it as
    ///   `since` from now on
    /// @param successor the next leader, if this one has already handed the region over
    record Written(WalOffset offset, WalOffset end, Optional<LeaderHint> successor)
            implements Reply {}

    /// Some rows of a scan: one Arrow IPC stream (schema and batches) with the requested columns,
    /// or only the number of rows if no column was requested.
    record ScanChunk(long rowCount, byte[] arrow) implements AnalyzeReply {}

    /// Some text of rows. It may end within a row, which then goes on in the next chunk.
    ///
    /// @param rowCount how many rows end in it and in the chunks before it that have 0
    record TextChunk(long rowCount, ByteBuffer text) implements Reply {}

    /// A reply to [Analyze].
    sealed interface AnalyzeReply extends Reply
            permits ScanChunk, FetchStatistics, ReadStatistics {}

    /// What a request has fetched from shared storage.
    record FetchStatistics(long requests, long bytes) implements AnalyzeReply {}

    /// What a datanode has done for a request.
    ///
    /// @param opening until the rows could be read: it has downloaded files that were not in its
    ///   cache
    /// @param reading computing included
    /// @param sending waiting for a slow frontend included
    record ReadStatistics(
            List<RegionStatistics> regions, Duration opening, Duration reading, Duration sending)
            implements AnalyzeReply {}

    /// What a datanode has read of a region. Rows are counted as they are stored: a row that was
    /// written twice may count twice.
    ///
    /// @param filesSkipped files that have no rows of the times asked for
    /// @param rowsRead if DuckDB has read them, all rows of the files and memtables in question
    record RegionStatistics(
            RegionId region, int filesRead, int filesSkipped, long rowsRead, long rowsSkipped) {}

    /// @param epoch the highest epoch whose fence this replica has read
    record Described(Epoch epoch, boolean leads, WalOffset applied, Optional<LeaderHint> hint)
            implements Reply {}
}
