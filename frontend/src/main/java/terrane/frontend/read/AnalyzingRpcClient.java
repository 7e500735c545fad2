package terrane.frontend.read;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.read.follower.RoutedStream;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.message.RegionRequest.Analyze;
import terrane.wire.message.RegionRequest.AnalyzeFetches;
import terrane.wire.message.RegionRequest.AnalyzeReply;
import terrane.wire.message.RegionRequest.FetchStatistics;
import terrane.wire.message.RegionRequest.ReadRequest;
import terrane.wire.message.RegionRequest.ReadStatistics;
import terrane.wire.message.RegionRequest.ScanChunk;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Has datanodes report what they do for the requests of one query. The rows of the replies pass
/// through it as they are.
final class AnalyzingRpcClient implements RpcClient, AutoCloseable {
    /// So many parts are read of a region whose rows were not all needed, to get its report.
    private static final int UNUSED_PARTS_MAX = 16;

    private final RpcClient client;
    private final boolean countsFetches;
    private final Clock clock;
    private final Queue<AnalyzedStream> streams = new ConcurrentLinkedQueue<>();

    /// What a request has taken.
    ///
    /// @param fetches empty if the format level is too low to ask for them
    /// @param bytes of the replies
    /// @param elapsed until the last reply had arrived
    /// @param note why the query has not used the replies, and who has answered if the session
    ///   prefers followers
    record AnalyzedRequest(
            Address address,
            ReadRequest request,
            ReadStatistics statistics,
            Optional<FetchStatistics> fetches,
            long rows,
            long bytes,
            Duration elapsed,
            Optional<String> note) {

        AnalyzedRequest unused(String reason) {
            var text = "not used, because " + reason + note.map(own -> "; " + own).orElse("");
            return new AnalyzedRequest(
                    address, request, statistics, fetches, rows, bytes, elapsed, Optional.of(text));
        }
    }

    AnalyzingRpcClient(RpcClient client, boolean countsFetches, Clock clock) {
        this.countsFetches = countsFetches;
        this.client = client;
        this.clock = clock;
    }

    @Override
    public <R extends Reply> R call(Address to, Request<R> request, Duration atMost)
            throws InterruptedException {
        return client.call(to, request, atMost);
    }

    @Override
    @SuppressWarnings("unchecked") // the replies to a ReadRequest are ScanChunks
    public <R extends Reply> ReplyStream<R> stream(Address to, Request<R> request, Duration atMost)
            throws InterruptedException {
        if (!(request instanceof ReadRequest read)) {
            return client.stream(to, request, atMost);
        }
        long beganNanos = clock.nanos();
        Request<AnalyzeReply> analyze =
                countsFetches ? new AnalyzeFetches(read) : new Analyze(read);
        var replies = client.stream(to, analyze, atMost);
        var stream = new AnalyzedStream(to, read, replies, beganNanos);
        streams.add(stream);
        return (ReplyStream<R>) stream;
    }

    private final class AnalyzedStream implements ReplyStream<ScanChunk> {
        private final Address address;
        private final ReadRequest request;
        private final ReplyStream<AnalyzeReply> replies;
        private final long beganNanos;
        private volatile OptionalLong closedNanos = OptionalLong.empty();
        private long rows;
        private long bytes;
        private Optional<FetchStatistics> fetches = Optional.empty();
        private @Nullable AnalyzedRequest result;
        private volatile Optional<String> unusedReason = Optional.empty();
        private boolean wasRead;

        AnalyzedStream(
                Address address,
                ReadRequest request,
                ReplyStream<AnalyzeReply> replies,
                long beganNanos) {
            this.address = address;
            this.request = request;
            this.replies = replies;
            this.beganNanos = beganNanos;
        }

        @Override
        public synchronized Optional<ScanChunk> next() throws InterruptedException {
            wasRead = true;
            while (true) {
                switch (replies.next().orElse(null)) {
                    case null -> {
                        return Optional.empty();
                    }
                    case ScanChunk chunk -> {
                        rows += chunk.rowCount();
                        bytes += chunk.arrow().length;
                        return Optional.of(chunk);
                    }
                    case FetchStatistics fetched -> fetches = Optional.of(fetched);
                    case ReadStatistics statistics -> result = analyzed(statistics);
                }
            }
        }

        private AnalyzedRequest analyzed(ReadStatistics statistics) {
            var routed =
                    replies instanceof RoutedStream<AnalyzeReply> stream
                            ? Optional.of(stream)
                            : Optional.<RoutedStream<AnalyzeReply>>empty();
            return new AnalyzedRequest(
                    routed.map(RoutedStream::address).orElse(address),
                    request,
                    statistics,
                    fetches,
                    rows,
                    bytes,
                    Duration.ofNanos(closedNanos.orElseGet(clock::nanos) - beganNanos),
                    routed.map(RoutedStream::note));
        }

        /// Stays open, because the report may still come.
        @Override
        public void close() {
            closedNanos = OptionalLong.of(closedNanos.orElseGet(clock::nanos));
        }

        void giveUp(String reason) {
            unusedReason = Optional.of(unusedReason.orElse(reason));
        }

        synchronized Optional<AnalyzedRequest> result() throws InterruptedException {
            if (!wasRead) {
                giveUp("the query went on without it");
            }
            try {
                for (int i = 0; result == null && i < UNUSED_PARTS_MAX; i++) {
                    if (next().isEmpty()) {
                        break;
                    }
                }
            } catch (TerraneException e) {
                return Optional.empty(); // the query has gone on without this request
            }
            return Optional.ofNullable(result)
                    .map(found -> unusedReason.map(found::unused).orElse(found));
        }
    }

    /// To be called when an attempt of a statement begins.
    ///
    /// @return takes the failure of that attempt, if there is one
    static Consumer<TerraneException> watchAttempt(RpcClient client) {
        if (!(client instanceof AnalyzingRpcClient analyzing)) {
            return _ -> {};
        }
        int earlier = analyzing.streams.size();
        return failure ->
                analyzing.streams.stream()
                        .skip(earlier)
                        .forEach(each -> each.giveUp("the query began again: " + failure.text()));
    }

    /// To be called when the query has ended.
    ///
    /// @return the requests that were answered, in the order in which they were sent
    List<AnalyzedRequest> results() throws InterruptedException {
        var results = new ArrayList<AnalyzedRequest>();
        for (var stream : streams) {
            stream.result().ifPresent(results::add);
        }
        return results;
    }

    @Override
    public void close() {
        streams.forEach(stream -> stream.replies.close());
    }
}
