package terrane.wire;

import terrane.core.Address;
import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Connects nodes of the same process without sockets, and all others through another transport.
public final class LocalTransport implements Transport {
    private final Transport remote;
    private final Clock clock;
    private final ConcurrentHashMap<Address, LocalListener> listeners = new ConcurrentHashMap<>();

    /// Held from before a socket is bound until its listener is known.
    private final ReentrantLock opening = new ReentrantLock();

    /// @param remote for other processes; closed with this transport
    public LocalTransport(Transport remote, Clock clock) {
        this.remote = remote;
        this.clock = clock;
    }

    @Override
    public Channel dial(Address to, Duration timeout) throws InterruptedException {
        var listener = listeners.get(to);
        if (listener != null) {
            return listener.connect();
        }
        var channel = remote.dial(to, timeout);
        // Nodes start together, so that may be the socket of one that has just begun to listen.
        opening.lock();
        try {
            listener = listeners.get(to);
        } finally {
            opening.unlock();
        }
        if (listener == null) {
            return channel;
        }
        channel.close();
        return listener.connect();
    }

    @Override
    public Listener listen(Address bind, Consumer<Channel> accepted) {
        opening.lock();
        try {
            var listener = new LocalListener(remote.listen(bind, accepted), accepted);
            listeners.put(listener.address(), listener);
            return listener;
        } finally {
            opening.unlock();
        }
    }

    @Override
    public void close() {
        listeners.values().forEach(LocalListener::close);
        remote.close();
    }

    /// Accepts channels of this process; the socket behind it accepts those of others.
    private final class LocalListener implements Listener {
        private final Listener socket;
        private final Consumer<Channel> accepted;
        private final Set<LocalChannel> channels = ConcurrentHashMap.newKeySet();
        private volatile boolean isClosed;

        LocalListener(Listener socket, Consumer<Channel> accepted) {
            this.socket = socket;
            this.accepted = accepted;
        }

        Channel connect() {
            var pair = LocalChannel.pair(address().toString(), clock);
            channels.add(pair.accepted());
            if (isClosed) {
                pair.accepted().close(); // `close` may not have seen it
            }
            Threads.virtual("rpc-accepted", () -> serve(pair.accepted()));
            return pair.dialled();
        }

        private void serve(LocalChannel channel) {
            try (channel) {
                accepted.accept(channel);
            } finally {
                channels.remove(channel);
            }
        }

        @Override
        public Address address() {
            return socket.address();
        }

        @Override
        public void close() {
            listeners.remove(address(), this);
            isClosed = true;
            channels.forEach(LocalChannel::close);
            socket.close();
        }
    }
}
