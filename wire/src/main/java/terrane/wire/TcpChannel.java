package terrane.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// One TCP connection, seen from either end. It is open when the peer's greeting has arrived.
///
/// TCP does the flow control: a sender waits while the socket takes no more, and this class reads
/// only while the received messages that wait here have less than [#RECEIVED_BYTES_MAX].
final class TcpChannel implements Transport.Channel {
    /// Half the largest message. One more message may arrive on top, so a channel with a slow
    /// receiver takes up to 12 MiB.
    static final int RECEIVED_BYTES_MAX = 4 << 20;

    /// Memory of an array and its place in the queue, without its content.
    static final int MESSAGE_OVERHEAD_BYTES = 64;

    /// Never given to a receiver.
    private static final byte[] KEEPALIVE = {};

    /// The first message of each side. It names the version of the frames.
    private static final byte[] GREETING = "terrane.Mailbox/v1".getBytes(StandardCharsets.US_ASCII);

    private static final String STRANGER =
            "the peer speaks another protocol; check the port, and tls.nodes.* on both sides";

    /// Enough for a TLS handshake on a busy machine. Whoever dials mostly gives up earlier.
    private static final Duration GREETING_TIMEOUT = Duration.ofSeconds(30);

    private final SocketChannel socket;
    private final Consumer<TcpChannel> opened;
    private final String peer;
    private final Clock clock;
    private final Consumer<TcpChannel> ended;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition(); // opened, closed, or ready to send
    private final Condition arrived =
            lock.newCondition(); // a message has arrived, or the channel is closed
    private final ArrayDeque<byte[]> received = new ArrayDeque<>();
    private long receivedBytes;
    private boolean paused; // reads nothing because the receiver is slow
    private boolean open;
    private @Nullable Consumer<byte[]> receiver;
    private @Nullable String closed; // the reason

    private volatile long lastReceivedNanos;
    private volatile long lastSentNanos;

    /// @param opened runs on an event loop, so it must not block
    TcpChannel(
            SocketChannel socket,
            String peer,
            Clock clock,
            Consumer<TcpChannel> opened,
            Consumer<TcpChannel> ended) {
        this.socket = socket;
        this.opened = opened;
        this.peer = peer;
        this.clock = clock;
        this.ended = ended;
        lastReceivedNanos = clock.nanos();
        lastSentNanos = lastReceivedNanos;
    }

    /// Takes whole messages from the socket.
    ChannelHandler events() {
        return new Events();
    }

    void endIfFailed(Future<?> done) {
        if (!done.isSuccess()) {
            end(reason(done.cause()));
        }
    }

    private static String reason(Throwable cause) {
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    void awaitOpen(Duration timeout) throws InterruptedException {
        long deadlineNanos = clock.nanosAfter(timeout);
        lock.lock();
        try {
            while (!open && closed == null) {
                if (clock.passed(deadlineNanos)) {
                    throw TerraneException.unavailable(
                            ErrorCode.UNREACHABLE, "no answer: peer=%s timeout=%s", peer, timeout);
                }
                clock.await(changed, clock.until(deadlineNanos));
            }
            refuseIfClosed();
        } finally {
            lock.unlock();
        }
    }

    private void refuseIfClosed() {
        if (closed != null) {
            throw TerraneException.unavailable(
                    ErrorCode.UNREACHABLE, "channel is closed: peer=%s reason=%s", peer, closed);
        }
    }

    @Override
    public void send(byte[] message) throws InterruptedException {
        check(message);
        lock.lockInterruptibly();
        try {
            refuseIfClosed();
            while (!socket.isWritable()) {
                changed.await();
                refuseIfClosed();
            }
            write(message);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean send(byte[] message, Duration timeout) throws InterruptedException {
        check(message);
        lock.lockInterruptibly(); // other senders hold it only while they queue a message
        try {
            refuseIfClosed();
            if (!socket.isWritable() && !becomesReady(clock.nanosAfter(timeout))) {
                return false;
            }
            write(message);
            return true;
        } finally {
            lock.unlock();
        }
    }

    private boolean becomesReady(long deadlineNanos) throws InterruptedException {
        while (!socket.isWritable()) {
            if (clock.passed(deadlineNanos)) {
                return false;
            }
            clock.await(changed, clock.until(deadlineNanos));
            refuseIfClosed();
        }
        return true;
    }

    private static void check(byte[] message) {
        if (message.length > MESSAGE_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "message too large: bytes=%d max=%d",
                    message.length,
                    MESSAGE_BYTES_MAX);
        }
        Invariant.check(message.length > 0, "empty message");
    }

    private void write(byte[] message) {
        lastSentNanos = clock.nanos();
        var _ = socket.writeAndFlush(Unpooled.wrappedBuffer(message), socket.voidPromise());
    }

    @Override
    public byte[] receive() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (received.isEmpty()) {
                refuseIfClosed();
                arrived.await();
            }
            var message = received.remove();
            receivedBytes -= message.length + MESSAGE_OVERHEAD_BYTES;
            if (paused && receivedBytes < RECEIVED_BYTES_MAX / 2) {
                paused = false;
                lastReceivedNanos =
                        clock.nanos(); // the peer was silent because this side was paused
                socket.config().setAutoRead(true);
            }
            return message;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void passTo(Consumer<byte[]> newReceiver) {
        while (true) {
            byte[] message;
            lock.lock();
            try {
                message = received.poll();
                if (message == null) {
                    receiver = newReceiver;
                    receivedBytes = 0;
                    paused = false;
                    socket.config().setAutoRead(true);
                    return;
                }
            } finally {
                lock.unlock();
            }
            newReceiver.accept(message);
        }
    }

    @Override
    public String peer() {
        return peer;
    }

    @Override
    public void close() {
        end("closed here");
        lock.lock();
        try {
            received.clear();
            receivedBytes = 0;
        } finally {
            lock.unlock();
        }
    }

    /// Sends a keepalive if this side has been silent, and closes the channel if the peer has.
    void tick(Duration interval, Duration keepaliveTimeout) {
        long now = clock.nanos();
        boolean silent;
        lock.lock();
        try {
            if (closed != null) {
                return;
            }
            silent =
                    !paused
                            && now - lastReceivedNanos
                                    > (open ? keepaliveTimeout : GREETING_TIMEOUT).toNanos();

            if (open
                    && !silent
                    && now - lastSentNanos > interval.toNanos()
                    && socket.isWritable()) {
                write(KEEPALIVE);
            }
        } finally {
            lock.unlock();
        }
        if (silent) {
            end("silent for longer than " + keepaliveTimeout.toMillis() + " ms");
        }
    }

    private void arrived(byte[] message) {
        lastReceivedNanos = clock.nanos();
        Consumer<byte[]> to;
        lock.lock();
        try {
            if (closed != null || message.length == 0) {
                return;
            }
            to = receiver;
            if (to == null) {
                received.add(message);
                receivedBytes += message.length + MESSAGE_OVERHEAD_BYTES;
                arrived.signal();
                paused = receivedBytes >= RECEIVED_BYTES_MAX;
                socket.config().setAutoRead(!paused);
                return;
            }
        } finally {
            lock.unlock();
        }
        to.accept(message); // without the lock, because the receiver takes locks that senders hold
    }

    private void open() {
        lock.lock();
        try {
            open = true;
            lastReceivedNanos = clock.nanos();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        opened.accept(this);
    }

    private void writable() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void end(String reason) {
        lock.lock();
        try {
            if (closed != null) {
                return;
            }
            closed = reason;
            changed.signalAll();
            arrived.signalAll();

        } finally {
            lock.unlock();
        }
        var _ = socket.close();
        ended.accept(this);
    }

    /// Runs on the socket's event loop.
    private final class Events extends SimpleChannelInboundHandler<ByteBuf> {
        private boolean isGreeted;

        @Override
        public void channelActive(ChannelHandlerContext context) {
            write(GREETING);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            byte[] message = ByteBufUtil.getBytes(bytes);
            if (isGreeted) {
                arrived(message);
            } else if (Arrays.equals(message, GREETING)) {
                isGreeted = true;
                open();
            } else {
                end(STRANGER);
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            writable();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end("closed or lost by the peer");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            end(cause instanceof TooLongFrameException ? STRANGER : reason(cause));
        }
    }
}
