package terrane.frontend.read;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.duckdb.DuckErrors;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.read.plan.QueryPlan;
import terrane.query.execute.Chunk;
import terrane.query.execute.ChunkStream;
import terrane.query.execute.SelectExecutor;
import terrane.query.result.RowSink;
import terrane.wire.message.RegionRequest.Query;
import terrane.wire.message.RegionRequest.ScanChunk;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/// Has datanodes run statements in DuckDB. Passes the result of one on, and combines those of
/// several.
final class RemoteQueryExecutor {
    private final RpcClient rpcClient;
    private final SelectExecutor executor;

    RemoteQueryExecutor(RpcClient rpcClient, SelectExecutor executor) {
        this.rpcClient = rpcClient;
        this.executor = executor;
    }

    /// @throws TerraneException.Unavailable if the datanode no longer leads a region; then the
    ///   query can start again, unless the sink has sent rows
    void run(QueryPlan.OnDatanode plan, Duration atMost, RowSink sink) throws InterruptedException {
        try (var results = new Results(List.of(plan), atMost)) {
            pass(results, sink);
        } catch (TerraneException.Rejected e) {
            if (e.code() == ErrorCode.INVALID_SQL && !sink.hasSent()) {
                executor.findMistake(plan.select(), atMost);
            }
            throw last(e, sink);
        }
    }

    /// @throws TerraneException.Unavailable as the other method
    void run(QueryPlan.Distributed plan, Duration atMost, RowSink sink)
            throws InterruptedException {
        try (var results = new Results(plan.parts(), atMost)) {
            if (plan.query().frontendSql().isPresent()) {
                executor.execute(plan.select(), plan.query(), results, atMost, sink);
            } else {
                pass(results, sink);
            }
        } catch (TerraneException.Rejected e) {
            throw last(e, sink);
        }
    }

    /// Once a client has rows, no other method runs the statement and words its error.
    private static TerraneException last(TerraneException.Rejected failure, RowSink sink) {
        return sink.hasSent() ? DuckErrors.ofDatanode(failure) : failure;
    }

    private void pass(Results results, RowSink sink) throws InterruptedException {
        results.awaitFirstParts();
        boolean hasColumns = false;
        for (var part = results.next(); part.isPresent(); part = results.next()) {
            // The first part of each result only names the columns, which are the same.
            if (part.get().rowCount() > 0 || !hasColumns) {
                executor.pass(part.get().arrow(), part.get().rowCount(), sink);
                sink.flush();
                hasColumns = true;
            }
        }
    }

    /// The results of some datanodes, one after the other. All of them compute at the same time,
    /// and each sends some megabytes ahead.
    private final class Results implements ChunkStream {
        private final List<ReplyStream<ScanChunk>> streams = new ArrayList<>();
        private final Queue<ScanChunk> firstParts = new ArrayDeque<>();
        private int current;

        Results(List<QueryPlan.OnDatanode> parts, Duration atMost) throws InterruptedException {
            try {
                for (var part : parts) {
                    var select = part.select();
                    var leader = part.leader();
                    var query =
                            new Query(
                                    leader.leader().incarnation(),
                                    select.sql(),
                                    part.relations(),
                                    select.isReadOnce(),
                                    atMost);
                    streams.add(rpcClient.stream(leader.address(), query, atMost));
                }
            } catch (InterruptedException | RuntimeException e) {
                close();
                throw e;
            }
        }

        /// A datanode that has replied has the rows of its regions, also if they move afterwards.
        /// Until all have, the query must be able to begin again.
        void awaitFirstParts() throws InterruptedException {
            for (var stream : streams) {
                next(stream).ifPresent(firstParts::add);
            }
        }

        @Override
        public Optional<Chunk> next() throws InterruptedException {
            var part = Optional.ofNullable(firstParts.poll());
            while (part.isEmpty() && current < streams.size()) {
                part = next(streams.get(current));
                current += part.isEmpty() ? 1 : 0;
            }
            return part.map(found -> new Chunk(found.rowCount(), found.arrow()));
        }

        private static Optional<ScanChunk> next(ReplyStream<ScanChunk> stream)
                throws InterruptedException {
            try {
                return stream.next();
            } catch (TerraneException.Rejected e) {
                if (e.code() == ErrorCode.REGION_NOT_FOUND) {
                    throw new TerraneException.Unavailable(e.code(), e.text(), Duration.ZERO, e);
                }
                throw e;
            }
        }

        @Override
        public void close() {
            streams.forEach(ReplyStream::close);
        }
    }
}
