package terrane.wire.rpc;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.time.Threads;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.Transport;
import terrane.wire.message.MessageCodec;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Runs the handler for the requests of one peer, each on a virtual thread of its own, unless a
/// [RequestQueue] takes them.
final class RequestDispatcher {
    /// A frontend with a thousand clients has one write of each in flight. At 64 KiB each, these
    /// take 64 MiB for one peer.
    static final int IN_FLIGHT_MAX = 1_024;

    /// A Terrane process has at most [RpcPeer#PENDING_MAX] requests open. The dispatcher
    /// disconnects a peer that needs more refusals than that at a time, because it must be
    /// something else.
    private static final int REFUSALS_MAX = RpcPeer.PENDING_MAX;

    private static final System.Logger LOG = System.getLogger(RequestDispatcher.class.getName());

    private final RpcPeer peer;
    private final Transport.Channel channel;
    private final RequestHandler handler;
    private final Optional<RequestQueue> queue;
    private final Semaphore slots = new Semaphore(IN_FLIGHT_MAX);
    private final Semaphore refusals = new Semaphore(REFUSALS_MAX);
    private final ConcurrentHashMap<Long, CreditedReplySink> sinks = new ConcurrentHashMap<>();

    RequestDispatcher(
            RpcPeer peer,
            Transport.Channel channel,
            RequestHandler handler,
            Optional<RequestQueue> queue) {
        this.peer = peer;
        this.channel = channel;
        this.handler = handler;
        this.queue = queue;
    }

    void handle(Frame.UnaryRequest ask) {
        long id = ask.id();
        if (!takeSlot(id)) {
            return;
        }
        if (queue.isEmpty()) {
            begin(id, () -> Frame.unaryReply(id, handler.handle(request(ask.message()), peer)));
            return;
        }
        try {
            var request = request(ask.message());
            if (!queue.get().offer(request, work -> reply(id, work))) {
                begin(id, () -> Frame.unaryReply(id, handler.handle(request, peer)));
            }
        } catch (RuntimeException e) {
            begin(
                    id,
                    () -> {
                        throw e;
                    });
        }
    }

    /// A peer that does not read must not delay the other replies of the queue's thread.
    private void reply(long id, Supplier<Reply> work) {
        byte[] frame = outcome(id, () -> Frame.unaryReply(id, work.get()));
        try {
            if (channel.send(frame, Duration.ZERO)) {
                slots.release();
                return;
            }
        } catch (TerraneException e) {
            slots.release(); // the channel is closed
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        begin(id, () -> frame);
    }

    void handleStream(Frame.StreamRequest open) {
        if (!takeSlot(open.id())) {
            return;
        }
        var sink = new CreditedReplySink(channel, open.id(), open.credit());
        sinks.put(open.id(), sink); // before the thread starts, so that a Cancel finds it
        begin(
                open.id(),
                () -> {
                    try {
                        handler.handleStream(request(open.message()), sink, peer);
                        return Frame.streamEnd(open.id());
                    } finally {
                        sinks.remove(open.id());
                    }
                });
    }

    void credit(Frame.Credit credit) {
        var sink = sinks.get(credit.id());
        if (sink != null) {
            sink.grant(credit.replies());
        }
    }

    void cancel(long id) {
        var sink = sinks.remove(id);
        if (sink != null) {
            sink.stop();
        }
    }

    void stopStreams() {
        sinks.values().forEach(CreditedReplySink::stop);
    }

    /// Handles a request and returns the frame to send.
    private interface Work {
        byte[] run() throws InterruptedException;
    }

    /// The caller has taken a slot, which the thread releases.
    private void begin(long id, Work work) {
        Threads.virtual("rpc-serve", () -> serve(id, work));
    }

    /// @return false if there is none; then the request is refused
    private boolean takeSlot(long id) {
        if (slots.tryAcquire()) {
            return true;
        }
        if (!refusals.tryAcquire()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "peer sends too many requests, disconnected: peer={0}",
                    channel.peer());
            channel.close();
            return false;
        }
        Threads.virtual("rpc-refuse", () -> refuse(id));
        return false;
    }

    private void refuse(long id) {
        try {
            var overloaded =
                    TerraneException.unavailable(
                            ErrorCode.OVERLOADED,
                            "too many requests at once, retry later: max=%d",
                            IN_FLIGHT_MAX);
            sendOrDrop(channel, Frame.failure(id, overloaded));
        } finally {
            refusals.release();
        }
    }

    private void serve(long id, Work work) {
        try {
            sendOrDrop(channel, outcome(id, work));
        } finally {
            slots.release();
        }
    }

    private static byte[] outcome(long id, Work work) {
        try {
            var frame = work.run();
            if (frame.length > Transport.Channel.MESSAGE_BYTES_MAX) {
                return Frame.failure(
                        id,
                        TerraneException.uncertain(
                                ErrorCode.TOO_LARGE, "reply too large: bytes=%d", frame.length));
            }
            return frame;
        } catch (TerraneException.Corrupt e) {
            // The reply has no cause.
            LOG.log(System.Logger.Level.ERROR, "request met damaged data", e);
            return Frame.failure(id, e);
        } catch (TerraneException e) {
            return Frame.failure(id, e);
        } catch (InterruptedException e) {
            return Frame.failure(
                    id, TerraneException.uncertain(ErrorCode.SHUTTING_DOWN, "shutting down"));
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.ERROR, "request failed unexpectedly", e);
            return Frame.failure(
                    id, TerraneException.uncertain(ErrorCode.INTERNAL, "internal error: %s", e));
        }
    }

    private static Request<?> request(ByteReader message) {
        var decoded = MessageCodec.decode(message);
        if (decoded instanceof Request<?> request) {
            return request;
        }
        throw message.corrupt("not a request: " + decoded.getClass().getSimpleName());
    }

    /// Sends a frame, or drops it if the channel is closed.
    static void sendOrDrop(Transport.Channel channel, byte[] frame) {
        try {
            channel.send(frame);
        } catch (TerraneException e) {
            LOG.log(System.Logger.Level.DEBUG, "frame not sent: {0}", e.text());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
