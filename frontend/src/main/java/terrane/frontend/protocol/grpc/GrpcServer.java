package terrane.frontend.protocol.grpc;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;

import org.apache.arrow.flight.FlightGrpcUtils;
import org.apache.arrow.flight.auth.ServerAuthHandler;
import org.apache.arrow.memory.RootAllocator;

import terrane.core.Address;
import terrane.core.HeapLimit;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.frontend.protocol.otlp.OtlpWriter;
import terrane.frontend.protocol.tcp.ClientPort;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.wire.tls.NodeTls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ExecutorService;

/// Listens for the clients of gRPC. Each call runs on a virtual thread.
public final class GrpcServer implements ClientPort {
    /// Enough for 65,536 rows of the TSBS benchmark.
    private static final int MESSAGE_BYTES_MAX = 32 << 20;

    private static final int CALLS_PER_CONNECTION_MAX = 32;
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    private final ExecutorService calls = Threads.requestExecutor("grpc-call");
    private final Server server;
    private final Clock clock;

    /// Starts to listen at once.
    ///
    /// @param protocol as the setting of the port has it
    /// @throws terrane.core.TerraneException.Rejected if the port is in use
    @SuppressWarnings("deprecation") // Flight demands a handler of its former way to log in
    public GrpcServer(String protocol, Address bind, PortContext context, OtlpWriter otlp) {
        clock = context.clock();
        var allocator = new RootAllocator(HeapLimit.of(512L << 20, 4));
        var flight = new FlightSqlService(context, allocator);
        var builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(bind.host(), bind.port()))
                        .executor(calls)
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                        .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                        .addService(new IngesterService(context).definition())
                        .addService(IngesterService.health())
                        .addService(
                                ServerInterceptors.intercept(
                                        FlightGrpcUtils.createFlightService(
                                                allocator, flight, ServerAuthHandler.NO_OP, calls),
                                        new GrpcCall.FlightLogin(context)))
                        .intercept(new GrpcCall.Interceptor());
        for (var signal : OtlpWriter.Signal.values()) {
            builder.addService(new OtlpService(context, otlp).definition(signal));
        }
        context.tls().ifPresent(tls -> builder.sslContext(http2(tls)));
        try {
            server = builder.build().start();
        } catch (IOException e) {
            throw ClientPort.cannotListen(protocol, bind, e);
        }
    }

    private static JdkSslContext http2(NodeTls tls) {
        var protocols =
                new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        "h2");
        return new JdkSslContext(
                tls.server(),
                false,
                null,
                IdentityCipherSuiteFilter.INSTANCE,
                protocols,
                ClientAuth.NONE,
                null,
                false);
    }

    @Override
    public int port() {
        return server.getPort();
    }

    @Override
    public void stop() {
        server.shutdown();
    }

    @Override
    public boolean awaitEnd(Duration atMost) throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        while (!server.isTerminated() && !clock.passed(deadline)) {
            clock.sleep(CHECK_INTERVAL);
        }
        return server.isTerminated();
    }

    @Override
    public void close() {
        server.shutdownNow();
        calls.shutdownNow();
    }
}
