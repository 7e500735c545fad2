package terrane.wire;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.wire.tls.ClusterTls;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Implements channels with Netty: one TCP connection for each channel, and a length before each
/// message.
///
/// Callbacks run on the event loops and never block; callers wait on their own (virtual) threads.
/// Keepalives detect peers that are no longer reachable. Each side sends an empty message when it
/// has sent nothing else for a third of [#keepaliveTimeout], and closes a channel on which nothing
/// has arrived for all of it. Receivers never get the empty messages.
public final class TcpTransport implements Transport {
    /// Longer than the pauses of garbage collection and of the scheduler on a busy machine, and
    /// shorter than any lease. The sockets of a killed process close at once anyway.
    public static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(2);

    /// Enough for 1,000 datanodes with two lanes each, and as many channels to other processes.
    static final int CHANNELS_MAX = 4_096;

    /// Two loops transfer more than 1 GB/s; most processes need less than one.
    private static final int EVENT_LOOPS = 2;

    /// A sender waits while more than the second number of bytes wait for the socket. One reply of
    /// a scan fits.
    private static final WriteBufferWaterMark UNSENT_BYTES =
            new WriteBufferWaterMark(1 << 19, 1 << 20);

    /// Messages that are sent at about the same time share a system call, up to so many.
    private static final int FLUSH_MESSAGES_MAX = 64;

    private static final System.Logger LOG = System.getLogger(TcpTransport.class.getName());

    static {
        // For the whole process. Netty would record a stack trace for every 128th buffer.
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }

    private final Clock clock;
    private final Duration keepaliveTimeout;
    private final Optional<SslContext> client;
    private final Optional<SslContext> server;
    private final EventLoopGroup eventLoops;
    private final Set<TcpChannel> channels = ConcurrentHashMap.newKeySet();
    private final Set<TcpListener> listeners = ConcurrentHashMap.newKeySet();
    private final Thread keeper;

    /// Without TLS.
    public TcpTransport(Clock clock) {
        this(clock, KEEPALIVE_TIMEOUT);
    }

    /// @param tls empty for connections without TLS
    public TcpTransport(Clock clock, Optional<ClusterTls> tls) {
        this(clock, KEEPALIVE_TIMEOUT, tls);
    }

    /// @param keepaliveTimeout how long a peer may be silent before its channel is closed
    public TcpTransport(Clock clock, Duration keepaliveTimeout) {
        this(clock, keepaliveTimeout, Optional.empty());
    }

    private TcpTransport(Clock clock, Duration keepaliveTimeout, Optional<ClusterTls> tls) {
        this.client = tls.map(ClusterTls::client);
        this.server = tls.map(ClusterTls::server);
        this.clock = clock;
        this.keepaliveTimeout = keepaliveTimeout;
        // The threads of Netty's own factory have the allocator's caches.
        eventLoops =
                new MultiThreadIoEventLoopGroup(
                        EVENT_LOOPS,
                        new DefaultThreadFactory("rpc-io", true),
                        NioIoHandler.newFactory());
        keeper = Threads.virtual("rpc-keepalive", this::keepAlive);
    }

    private void keepAlive() {
        var interval = keepaliveTimeout.dividedBy(3);
        try {
            while (true) {
                // A channel that opens meanwhile gets its first message in time.
                clock.sleepUntilTick(
                        channels.isEmpty() ? keepaliveTimeout.dividedBy(4) : interval.dividedBy(2));
                channels.forEach(channel -> channel.tick(interval, keepaliveTimeout));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Channel dial(Address to, Duration timeout) throws InterruptedException {
        // Resolved here, because an event loop must not wait for a name server.
        var address = new InetSocketAddress(to.host(), to.port());
        if (address.isUnresolved()) {
            throw TerraneException.unavailable(ErrorCode.UNREACHABLE, "unknown host: peer=%s", to);
        }
        var socket = new NioSocketChannel();
        var channel = new TcpChannel(socket, to.toString(), clock, _ -> {}, this::forget);
        try {
            prepare(
                    socket,
                    client.map(tls -> tls.newHandler(socket.alloc(), to.host(), to.port())),
                    channel);
            eventLoops.register(socket).addListener(channel::endIfFailed);
            channels.add(channel);
            socket.connect(address).addListener(channel::endIfFailed);
            channel.awaitOpen(timeout);
            return channel;
        } catch (InterruptedException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public Listener listen(Address bind, Consumer<Channel> accepted) {
        var listener = new TcpListener(accepted);
        var bound =
                new ServerBootstrap()
                        .group(eventLoops)
                        .channelFactory((ChannelFactory<ListeningSocket>) ListeningSocket::new)
                        .childHandler(listener)
                        .bind(new InetSocketAddress(bind.host(), bind.port()))
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            var cause = bound.cause();
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "cannot listen at %s: %s"
                            .formatted(
                                    bind,
                                    Objects.requireNonNullElse(cause.getMessage(), "unknown host")),
                    cause);
        }
        var socket = (ListeningSocket) bound.channel();
        listener.opened(socket, new Address(bind.host(), socket.localAddress().getPort()));
        listeners.add(listener);
        return listener;
    }

    private static void prepare(
            SocketChannel socket, Optional<SslHandler> tls, TcpChannel channel) {
        socket.config().setTcpNoDelay(true).setWriteBufferWaterMark(UNSENT_BYTES);
        tls.ifPresent(handler -> socket.pipeline().addLast(handler));
        socket.pipeline()
                .addLast(
                        new FlushConsolidationHandler(FLUSH_MESSAGES_MAX, true),
                        new LengthFieldBasedFrameDecoder(
                                Integer.BYTES + Channel.MESSAGE_BYTES_MAX,
                                0,
                                Integer.BYTES,
                                0,
                                Integer.BYTES),
                        new FrameEncoder(),
                        channel.events());
    }

    /// Copies a message with its length into one buffer that the socket can take.
    private static final class FrameEncoder extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object written, ChannelPromise promise) {
            var message = (ByteBuf) written;
            int length = message.readableBytes();
            var frame = context.alloc().ioBuffer(Integer.BYTES + length);
            frame.writeInt(length).writeBytes(message.array(), message.arrayOffset(), length);
            var _ = context.write(frame, promise);
        }
    }

    private void forget(TcpChannel channel) {
        channels.remove(channel);
    }

    @Override
    public void close() {
        keeper.interrupt();
        listeners.forEach(TcpListener::close);
        channels.forEach(TcpChannel::close);
        Future<?> stopping = eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        stopping.addListener(done -> LOG.log(System.Logger.Level.DEBUG, "rpc transport closed"));
    }

    /// Accepts connections, and starts a virtual thread for each.
    private final class TcpListener extends ChannelInitializer<SocketChannel>
            implements Transport.Listener {
        private final Consumer<Channel> accepted;
        private final Set<TcpChannel> own = ConcurrentHashMap.newKeySet();
        private volatile @Nullable ListeningSocket listening;
        private volatile boolean isClosed;
        private volatile @Nullable Address address;

        TcpListener(Consumer<Channel> accepted) {
            this.accepted = accepted;
        }

        void opened(ListeningSocket opened, Address at) {
            listening = opened;
            address = at;
        }

        @Override
        public Address address() {
            return Objects.requireNonNull(address);
        }

        @Override
        protected void initChannel(SocketChannel socket) {
            var channel =
                    new TcpChannel(
                            socket,
                            String.valueOf(socket.remoteAddress()),
                            clock,
                            open -> Threads.virtual("rpc-accepted", () -> serve(open)),
                            this::removeOwn);
            own.add(channel);
            channels.add(channel);
            if (isClosed || own.size() > CHANNELS_MAX) {
                channel.close();
            } else {
                prepare(socket, server.map(tls -> tls.newHandler(socket.alloc())), channel);
            }
        }

        private void serve(TcpChannel channel) {
            try (channel) {
                accepted.accept(channel);
            }
        }

        private void removeOwn(TcpChannel channel) {
            own.remove(channel);
            forget(channel);
        }

        @Override
        public void close() {
            isClosed = true;
            var open = listening;
            if (listeners.remove(this) && open != null) {
                own.forEach(TcpChannel::close);
                open.freePort();
            }
        }
    }
}
