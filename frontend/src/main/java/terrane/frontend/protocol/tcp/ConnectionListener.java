package terrane.frontend.protocol.tcp;

import terrane.core.Address;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Threads;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Accepts the connections of one protocol, and serves each on a virtual thread.
public final class ConnectionListener implements ClientPort {
    private static final System.Logger LOG = System.getLogger(ConnectionListener.class.getName());

    /// Ten times as many as PostgreSQL takes. Each has about 30 KiB of buffers, and up to 10 MiB
    /// while a client reads a large result slowly.
    private static final int CONNECTIONS_MAX = 1_000;

    private static final int BACKLOG = 128;
    private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);

    /// The connection of one client.
    public interface Handler {
        /// Serves the client until one of both ends the connection.
        void serve() throws IOException, InterruptedException;

        /// Tells the client that there are too many.
        void refuse() throws IOException;

        /// Ends the connection as soon as its client waits for nothing.
        void stop() throws IOException;
    }

    /// Creates the handlers.
    public interface Protocol {
        /// @param id positive; by it the listener finds the handler
        Handler open(PortContext context, ConnectionListener listener, Socket socket, int id)
                throws IOException;
    }

    private record Served(Handler handler, Socket socket, Thread thread) {}

    private final String name;
    private final PortContext context;
    private final Protocol protocol;
    private final ServerSocket listener;
    private final Map<Integer, Served> connections = new ConcurrentHashMap<>();

    /// Begins anywhere, because a load balancer may bring the request to cancel a query to another
    /// frontend.
    private final AtomicLong lastId = new AtomicLong(Randomness.system().nextLong());

    /// Starts to listen at once.
    ///
    /// @param name of the protocol in settings
    /// @throws TerraneException.Rejected if the port is in use
    public ConnectionListener(String name, Address bind, PortContext context, Protocol protocol) {
        this.name = name;
        this.context = context;
        this.protocol = protocol;
        try {
            listener = new ServerSocket();
            listener.bind(new InetSocketAddress(bind.host(), bind.port()), BACKLOG);
        } catch (IOException e) {
            throw ClientPort.cannotListen(name, bind, e);
        }
        var _ = Threads.virtual(name + "-listener", this::listen);
    }

    @Override
    public int port() {
        return listener.getLocalPort();
    }

    public Optional<Handler> find(int id) {
        return Optional.ofNullable(connections.get(id)).map(Served::handler);
    }

    private void listen() {
        try {
            while (!listener.isClosed()) {
                accept();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void accept() throws InterruptedException {
        try {
            var socket = listener.accept();
            var _ = Threads.virtual(name + "-connection", () -> serve(socket));
        } catch (IOException e) {
            if (!listener.isClosed()) {
                // For example because the process has too many open files.
                LOG.log(Level.WARNING, "cannot accept a client: protocol=" + name, e);
                context.clock().sleep(ACCEPT_RETRY_DELAY);
            }
        }
    }

    private void serve(Socket socket) {
        int id = 1 + Math.floorMod(lastId.incrementAndGet(), Integer.MAX_VALUE);
        try (socket) {
            socket.setTcpNoDelay(true);
            socket.setKeepAlive(true);
            var handler = protocol.open(context, this, socket, id);
            connections.put(id, new Served(handler, socket, Thread.currentThread()));
            if (connections.size() > CONNECTIONS_MAX) {
                handler.refuse();
            } else if (!listener.isClosed()) {
                handler.serve();
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "a client went away", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "a connection ended by a mistake in Terrane", e);
        } finally {
            connections.remove(id);
        }
    }

    @Override
    public void stop() {
        end(listener);
        connections.values().forEach(served -> end(served.handler()::stop));
    }

    @Override
    public boolean awaitEnd(Duration atMost) throws InterruptedException {
        long deadline = context.clock().nanosAfter(atMost);
        for (var served : connections.values()) {
            var _ = served.thread().join(context.clock().until(deadline));
        }
        return connections.isEmpty();
    }

    @Override
    public void close() {
        stop();
        connections.values().forEach(served -> end(served.socket()));
    }

    private static void end(Closeable connection) {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "a client went away", e);
        }
    }
}
