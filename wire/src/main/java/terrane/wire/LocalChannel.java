package terrane.wire;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// One end of a channel within a process. Messages are passed on without a copy.
final class LocalChannel implements Transport.Channel {
    /// A sender waits while the receiver has this much to read, as in [TcpChannel].
    private static final int RECEIVED_BYTES_MAX = TcpChannel.RECEIVED_BYTES_MAX;

    private final String peer;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition arrived = lock.newCondition();
    private final Condition read = lock.newCondition();
    private final ArrayDeque<byte[]> received = new ArrayDeque<>();
    private long receivedBytes;
    private volatile boolean isClosed;
    private @Nullable LocalChannel other;

    /// Set while nothing is in `received`, so that messages stay in order.
    private volatile @Nullable Consumer<byte[]> receiver;

    /// Both ends of a channel.
    record Pair(LocalChannel dialled, LocalChannel accepted) {}

    private LocalChannel(String peer, Clock clock) {
        this.peer = peer;
        this.clock = clock;
    }

    static Pair pair(String address, Clock clock) {
        var dialled = new LocalChannel(address, clock);
        var accepted = new LocalChannel("a node of this process", clock);
        dialled.other = accepted;
        accepted.other = dialled;
        return new Pair(dialled, accepted);
    }

    private LocalChannel other() {
        return Objects.requireNonNull(other);
    }

    @Override
    public void send(byte[] message) throws InterruptedException {
        checkSize(message);
        while (!other().pass(message)) {
            other().lock.lockInterruptibly();
            try {
                if (other().add(message)) {
                    return;
                }
                if (other().receiver == null) {
                    other().read.await();
                }
            } finally {
                other().lock.unlock();
            }
        }
    }

    @Override
    public boolean send(byte[] message, Duration timeout) throws InterruptedException {
        checkSize(message);
        long deadlineNanos = clock.nanosAfter(timeout);
        while (!other().pass(message)) {
            other().lock.lockInterruptibly();
            try {
                if (other().add(message)) {
                    return true;
                }
                if (other().receiver == null) {
                    if (clock.passed(deadlineNanos)) {
                        return false;
                    }
                    clock.await(other().read, clock.until(deadlineNanos));
                }
            } finally {
                other().lock.unlock();
            }
        }
        return true;
    }

    /// Gives this end's receiver a message.
    ///
    /// @return false if there is none yet
    private boolean pass(byte[] message) {
        var known = receiver;
        if (known == null) {
            return false;
        }
        refuseIfClosed();
        known.accept(message);
        return true;
    }

    @Override
    public void passTo(Consumer<byte[]> newReceiver) {
        while (true) {
            byte[] message;
            lock.lock();
            try {
                if (received.isEmpty()) {
                    receiver = newReceiver;
                    read.signalAll();
                    return;
                }
                message = remove();
            } finally {
                lock.unlock();
            }
            newReceiver.accept(message);
        }
    }

    private static void checkSize(byte[] message) {
        if (message.length > MESSAGE_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "message too large: bytes=%d max=%d",
                    message.length,
                    MESSAGE_BYTES_MAX);
        }
    }

    /// Gives this end a message, if it has room and no receiver. The caller holds the lock.
    private boolean add(byte[] message) {
        refuseIfClosed();
        if (receiver != null || receivedBytes >= RECEIVED_BYTES_MAX) {
            return false;
        }
        received.add(message);
        receivedBytes += sizeBytes(message);
        arrived.signal();
        return true;
    }

    private static long sizeBytes(byte[] message) {
        return (long) message.length + TcpChannel.MESSAGE_OVERHEAD_BYTES;
    }

    private void refuseIfClosed() {
        if (isClosed) {
            throw TerraneException.unavailable(
                    ErrorCode.UNREACHABLE, "channel is closed: peer=%s", peer);
        }
    }

    @Override
    public byte[] receive() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (received.isEmpty()) {
                refuseIfClosed();
                arrived.await();
            }
            return remove();
        } finally {
            lock.unlock();
        }
    }

    /// The caller holds the lock.
    private byte[] remove() {
        var message = received.remove();
        receivedBytes -= sizeBytes(message);
        read.signalAll();
        return message;
    }

    @Override
    public String peer() {
        return peer;
    }

    @Override
    public void close() {
        end();
        other().end();
    }

    private void end() {
        lock.lock();
        try {
            isClosed = true;
            arrived.signalAll();
            read.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
