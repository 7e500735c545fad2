package terrane.sim.cluster;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.MemoryLimiter;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.catalog.PooledRpcClient;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.read.DistributedTableSource;
import terrane.frontend.read.follower.FollowerRouter;
import terrane.frontend.session.ReadPreference;
import terrane.frontend.write.Inserter;
import terrane.frontend.write.WriteGapReporter;
import terrane.frontend.write.WriteLimits;
import terrane.frontend.write.WriteMeters;
import terrane.frontend.write.series.SeriesNumberCache;
import terrane.sim.net.SimTransport;
import terrane.sim.world.SimProcess;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.Connections;
import terrane.wire.rpc.ReplyStream;
import terrane.wire.rpc.RequestHandler;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// A machine with a frontend, without its HTTP server.
public final class FrontendHost extends SimHost {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration DDL_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);

    private final SimEnvironment environment;
    private @Nullable Parts parts;

    /// The parts of a frontend that clients call.
    record Parts(
            CatalogCache cache,
            MetasrvClient metasrv,
            DdlClient changer,
            Inserter writer,
            SeriesNumberCache numbers,
            Function<ReadPreference, DistributedTableSource> readers) {}

    FrontendHost(SimEnvironment environment, String name, long number) {
        super(environment.world(), name, number);
        this.environment = environment;
    }

    @Nullable Parts parts() {
        return parts;
    }

    @Override
    void run(SimProcess started) {
        var clock = started.clock();
        var connections =
                new Connections(
                        new SimTransport(environment.network(), started),
                        RequestHandler.none(),
                        clock,
                        CONNECT_TIMEOUT);
        var calls =
                new ObservedCalls(new PooledRpcClient(connections), environment.invariantChecker());
        var metasrv = new MetasrvClient(environment.metasrvs(), calls, clock);
        var cache = new CatalogCache(metasrv, clock);
        var followers = new FollowerRouter(calls, cache, metasrv, clock);
        var limits = WriteLimits.DEFAULT;
        var meters = new WriteMeters(new SimpleMeterRegistry());
        parts =
                new Parts(
                        cache,
                        metasrv,
                        new DdlClient(
                                metasrv, cache, clock, environment.world().random(), DDL_TIMEOUT),
                        new Inserter(
                                cache,
                                calls,
                                clock,
                                limits,
                                new MemoryLimiter(
                                        "requests to this frontend", limits.heldBytesMax()),
                                meters,
                                new WriteGapReporter(metasrv, meters)),
                        new SeriesNumberCache(clock, 0),
                        preference ->
                                new DistributedTableSource(
                                        cache, followers.client(preference), clock, QUERY_TIMEOUT));
    }

    @Override
    void stopped() {
        parts = null;
    }

    /// Tells the invariantChecker what datanodes acknowledge.
    private record ObservedCalls(RpcClient calls, InvariantChecker invariantChecker)
            implements RpcClient {
        @Override
        public <R extends Reply> R call(Address to, Request<R> request, Duration atMost)
                throws InterruptedException {
            var answer = calls.call(to, request, atMost);
            Request<?> plain =
                    request instanceof RegionRequest.WriteRerouted rerouted
                            ? rerouted.write()
                            : request;
            if (plain instanceof RegionRequest.Write write
                    && answer instanceof RegionRequest.Written written) {
                invariantChecker.acknowledged(write, written);
            }
            if (request instanceof RegionRequest.WriteAll(var writes)
                    && answer instanceof RegionRequest.WrittenAll(var outcomes)) {
                observe(writes, outcomes);
            }
            if (request instanceof RegionRequest.WriteSeries(var writes)
                    && answer instanceof RegionRequest.WrittenSeries(var outcomes)) {
                observe(
                        writes,
                        outcomes.stream().map(RegionRequest.SeriesOutcome::outcome).toList());
            }
            return answer;
        }

        private void observe(
                List<RegionRequest.Write> writes, List<RegionRequest.WriteOutcome> outcomes) {
            for (int i = 0; i < writes.size(); i++) {
                var one = writes.get(i);
                outcomes.get(i)
                        .written()
                        .ifPresent(each -> invariantChecker.acknowledged(one, each));
            }
        }

        @Override
        public <R extends Reply> ReplyStream<R> stream(
                Address to, Request<R> request, Duration atMost) throws InterruptedException {
            if (request instanceof RegionRequest.FollowerRead) {
                invariantChecker.countFollowerRead();
            }
            return calls.stream(to, request, atMost);
        }
    }
}
