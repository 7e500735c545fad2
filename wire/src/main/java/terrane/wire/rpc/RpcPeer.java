package terrane.wire.rpc;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.Transport;
import terrane.wire.message.MessageCodec;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/// Sends requests over a channel, and handles the requests that the peer at the other end sends. It
/// does not matter which side opened the channel. Safe for many threads.
public final class RpcPeer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RpcPeer.class.getName());

    /// Requests without a reply yet. At 64 KiB each, these are 256 MiB, which is more than should
    /// wait for one peer.
    static final int PENDING_MAX = 4_096;

    /// Replies of one stream that the server may send before the reader takes them, so that the
    /// reader finds the next one ready. Most have a megabyte; the largest possible take 32 MiB
    /// together.
    static final int REPLIES_AHEAD_MAX = 4;

    private final Transport.Channel channel;
    private final Clock clock;
    private final RequestDispatcher requestDispatcher;
    private final ConcurrentHashMap<Long, ReplyQueue<?>> pending = new ConcurrentHashMap<>();
    private final AtomicLong ids = new AtomicLong();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final List<Runnable> onClosed = new ArrayList<>(); // guarded by itself
    private volatile @Nullable TerraneException closed;

    private RpcPeer(
            Transport.Channel channel,
            RequestHandler handler,
            Optional<RequestQueue> queue,
            Clock clock) {
        this.channel = channel;
        this.clock = clock;
        requestDispatcher = new RequestDispatcher(this, channel, handler, queue);
    }

    /// Starts to receive from `channel`. From now on only this peer may use the channel.
    ///
    /// @param handler handles the requests of the peer
    public static RpcPeer start(Transport.Channel channel, RequestHandler handler, Clock clock) {
        return start(channel, handler, Optional.empty(), clock);
    }

    /// @param queue is offered each request that has one reply, before the handler
    public static RpcPeer start(
            Transport.Channel channel,
            RequestHandler handler,
            Optional<RequestQueue> queue,
            Clock clock) {
        var peer = new RpcPeer(channel, handler, queue, clock);
        Threads.virtual("rpc-receive", peer::receive);
        return peer;
    }

    /// Sends a request and waits for the reply.
    ///
    /// @throws TerraneException as the server threw it; Unavailable if the request certainly did
    ///   not reach it; Uncertain with TIMED_OUT or OUTCOME_UNKNOWN if it may have been carried out
    public <R extends Reply> R call(Request<R> request, Duration timeout)
            throws InterruptedException {
        long deadlineNanos = clock.nanosAfter(timeout);
        try (var reply = callAsync(request, timeout)) {
            return reply.getUntil(deadlineNanos);
        }
    }

    /// Sends a request. The caller waits for the reply by the returned future, and closes it.
    ///
    /// @param timeout for sending the request
    /// @throws TerraneException.Unavailable if the request certainly did not reach the server
    public <R extends Reply> ReplyFuture<R> callAsync(Request<R> request, Duration timeout)
            throws InterruptedException {
        long id = ids.incrementAndGet();
        var waiting = new ReplyQueue<R>(replyType(request), 1, clock);
        begin(id, waiting);
        try {
            send(Frame.unaryRequest(id, request), timeout);
        } catch (InterruptedException | RuntimeException e) {
            pending.remove(id);
            throw e;
        }
        return new ReplyFuture<>(this, id, waiting);
    }

    /// Ignores the reply if it still arrives.
    void forget(long id) {
        pending.remove(id);
    }

    /// Sends a request that has a stream of replies. The server waits when it is
    /// [#REPLIES_AHEAD_MAX] replies ahead of the reader.
    ///
    /// @param timeout for sending the request, and then for each reply
    /// @throws TerraneException.Unavailable if the request certainly did not reach the server
    public <R extends Reply> ReplyStream<R> stream(Request<R> request, Duration timeout)
            throws InterruptedException {
        long id = ids.incrementAndGet();
        var parts = new ReplyQueue<R>(replyType(request), REPLIES_AHEAD_MAX, clock);
        begin(id, parts);
        try {
            send(Frame.streamRequest(id, REPLIES_AHEAD_MAX, request), timeout);
        } catch (InterruptedException | RuntimeException e) {
            pending.remove(id);
            throw e;
        }
        return new CreditedReplyStream<>(this, id, parts, timeout);
    }

    @SuppressWarnings("unchecked") // the codec has the type of reply that each request declares
    private static <R extends Reply> Class<R> replyType(Request<R> request) {
        return (Class<R>) MessageCodec.replyTypeOf(request);
    }

    private void begin(long id, ReplyQueue<?> waiting) {
        if (pending.size() >= PENDING_MAX) {
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED,
                    "too many requests wait for this peer, retry later: peer=%s",
                    peer());
        }
        pending.put(id, waiting);
        var reason = closed;
        if (reason != null) {
            pending.remove(id);
            throw TerraneException.unavailable(
                    ErrorCode.UNREACHABLE, "connection is closed: peer=%s", peer());
        }
    }

    private void send(byte[] frame, Duration timeout) throws InterruptedException {
        if (!channel.send(frame, timeout)) {
            throw TerraneException.unavailable(
                    ErrorCode.TIMED_OUT,
                    "the peer does not read from the connection: peer=%s timeout=%s",
                    peer(),
                    timeout);
        }
    }

    Clock clock() {
        return clock;
    }

    /// Allows the server to send more replies of a stream.
    void grantCredit(long id, int replies) throws InterruptedException {
        try {
            channel.send(Frame.credit(id, replies));
        } catch (TerraneException.Unavailable e) {
            // The reader can still take the replies that have arrived; then it gets Uncertain.
        }
    }

    /// Ignores further replies of a stream, and tells the server to stop if it has not ended.
    void cancelStream(long id) {
        if (pending.remove(id) != null && isOpen()) {
            Threads.virtual(
                    "rpc-cancel", () -> RequestDispatcher.sendOrDrop(channel, Frame.cancel(id)));
        }
    }

    private void receive() {
        // However this thread ends, waiting callers must get an error, and `isOpen` must be false
        // so
        // that clients connect again.
        TerraneException reason =
                TerraneException.unavailable(ErrorCode.INTERNAL, "receiving failed unexpectedly");
        try {
            channel.passTo(this::take);
            while (true) {
                dispatch(Frame.decode(channel.receive()));
            }
        } catch (TerraneException e) {
            reason = e;
        } catch (InterruptedException e) {
            reason = TerraneException.unavailable(ErrorCode.SHUTTING_DOWN, "shutting down");
        } finally {
            channel.close();
            end(reason);
        }
    }

    /// Takes a message on the thread that has brought it, which must not get the error.
    private void take(byte[] message) {
        try {
            dispatch(Frame.decode(message));
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "malformed message: peer=" + peer(), e);
            channel.close();
        }
    }

    /// Never blocks; work that may block runs on other threads.
    private void dispatch(Frame frame) {
        switch (frame) {
            case Frame.UnaryRequest request -> requestDispatcher.handle(request);
            case Frame.StreamRequest request -> requestDispatcher.handleStream(request);
            case Frame.Credit credit -> requestDispatcher.credit(credit);
            case Frame.Cancel cancel -> requestDispatcher.cancel(cancel.id());
            case Frame.UnaryReply reply -> {
                addReply(reply.id(), reply.message());
                endReplies(reply.id());
            }
            case Frame.StreamReply reply -> addReply(reply.id(), reply.message());
            case Frame.StreamEnd end -> endReplies(end.id());
            case Frame.Failure failure -> {
                var waiting = pending.remove(failure.id());
                if (waiting != null) {
                    waiting.fail(failure.error());
                }
            }
        }
    }

    private void addReply(long id, ByteReader message) {
        var waiting = pending.get(id);
        if (waiting != null) { // null if the caller no longer waits
            waiting.receive(message);
        }
    }

    private void endReplies(long id) {
        var waiting = pending.remove(id);
        if (waiting != null) {
            waiting.end();
        }
    }

    private void end(TerraneException reason) {
        closed = reason;
        var unknown =
                new TerraneException.Uncertain(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "connection lost: peer=%s reason=%s".formatted(peer(), reason.text()),
                        reason);
        for (var id : List.copyOf(pending.keySet())) {
            var waiting = pending.remove(id);
            if (waiting != null) {
                waiting.fail(unknown);
            }
        }
        requestDispatcher.stopStreams();
        List<Runnable> tasks;
        synchronized (onClosed) {
            ended.countDown();
            tasks = List.copyOf(onClosed);
            onClosed.clear();
        }
        tasks.forEach(task -> Threads.virtual("rpc-closed", task));
    }

    /// Whether the channel is open, as far as this side knows.
    public boolean isOpen() {
        return closed == null;
    }

    /// Runs `task` once, on a virtual thread, when the channel is closed or lost, or now if it
    /// already is.
    public void onClosed(Runnable task) {
        synchronized (onClosed) {
            if (ended.getCount() > 0) {
                onClosed.add(task);
                return;
            }
        }
        Threads.virtual("rpc-closed", task);
    }

    /// Blocks until the channel is closed or lost.
    public void awaitClosed() throws InterruptedException {
        ended.await();
    }

    /// The name of the peer, for messages.
    public String peer() {
        return channel.peer();
    }

    /// Closes the channel. Waiting calls throw Uncertain. Handlers of the peer's requests go on,
    /// but their replies are dropped.
    @Override
    public void close() {
        channel.close();
    }
}
