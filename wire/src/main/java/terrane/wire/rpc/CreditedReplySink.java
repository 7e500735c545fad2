package terrane.wire.rpc;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.wire.Reply;
import terrane.wire.Transport;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The server's end of a stream. Each reply uses up one credit; without credit, the server waits.
final class CreditedReplySink implements ReplySink {
    private final Transport.Channel channel;
    private final long id;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private long credit;
    private boolean stopped;
    private @Nullable Thread worker;
    private TerraneException.@Nullable Unavailable abortCause;

    CreditedReplySink(Transport.Channel channel, long id, int credit) {
        this.channel = channel;
        this.id = id;
        this.credit = credit;
    }

    @Override
    public void send(Reply reply) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (credit == 0 && !stopped) {
                changed.await();
            }
            if (stopped) {
                throw closed();
            }
            credit--;
        } finally {
            lock.unlock();
        }
        channel.send(Frame.streamReply(id, reply));
    }

    private TerraneException closed() {
        if (abortCause != null) {
            return abortCause;
        }
        return TerraneException.unavailable(
                ErrorCode.UNREACHABLE, "the client has closed the stream: peer=%s", channel.peer());
    }

    @Override
    public <T> T runWhileOpen(Work<T> work) throws InterruptedException {
        setWorker(Thread.currentThread());
        try {
            return work.run();
        } finally {
            setWorker(null);
        }
    }

    /// @throws TerraneException.Unavailable in place of the work's own exception if it was ended
    private void setWorker(@Nullable Thread thread) {
        lock.lock();
        try {
            worker = thread;
            if (stopped) {
                // The interrupt was meant for the work alone.
                var _ = Thread.interrupted();
                throw closed();
            }
        } finally {
            lock.unlock();
        }
    }

    void grant(int replies) {
        lock.lock();
        try {
            credit += replies;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void abort(TerraneException.Unavailable cause) {
        lock.lock();
        try {
            if (!stopped) {
                abortCause = cause;
                stop();
            }
        } finally {
            lock.unlock();
        }
    }

    void stop() {
        lock.lock();
        try {
            stopped = true;
            changed.signalAll();
            if (worker != null) {
                worker.interrupt();
            }
        } finally {
            lock.unlock();
        }
    }
}
