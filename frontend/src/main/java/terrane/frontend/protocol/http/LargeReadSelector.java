package terrane.frontend.protocol.http;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataReader;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.PeerInfo;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.ListenerContext;
import io.helidon.webserver.ProxyProtocolData;
import io.helidon.webserver.Router;
import io.helidon.webserver.ServerConnectionException;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;

import org.jspecify.annotations.Nullable;

import terrane.core.time.Clock;

import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/// Speaks HTTP/1.1 as Helidon does, but reads more at once from clients that send large requests.
/// Helidon reads 8 KiB at a time: 200 calls of the operating system for 5,000 rows, which cost as
/// much as parsing them.
///
/// The server must not use NIO sockets (`useNio`), which read no more than 8 KiB.
final class LargeReadSelector implements ServerConnectionSelector {
    /// Of the line with the URL. Grafana sends queries there that list thousands of hosts.
    static final int REQUEST_LINE_BYTES_MAX = 128 << 10;

    /// [FrontendHttp] checks the query of a URL instead.
    private final ServerConnectionSelector http =
            Http1ConnectionSelector.builder()
                    .config(
                            Http1Config.builder()
                                    .validatePrologue(false)
                                    .maxPrologueLength(REQUEST_LINE_BYTES_MAX)
                                    .build())
                    .build();

    private final Clock clock;

    LargeReadSelector(Clock clock) {
        this.clock = clock;
    }

    @Override
    public int bytesToIdentifyConnection() {
        return http.bytesToIdentifyConnection();
    }

    @Override
    public Support supports(BufferData start) {
        return http.supports(start);
    }

    @Override
    public Set<String> supportedApplicationProtocols() {
        return http.supportedApplicationProtocols();
    }

    @Override
    public ServerConnection connection(ConnectionContext context) {
        var reads =
                new ClientReads(
                        new SocketReads(context.dataReader(), context.serverSocket()), clock);
        return http.connection(new Connection(context, reads, DataReader.create(reads)));
    }

    /// Reads as much at once as the client seems to have sent. Used by one thread at a time.
    static final class SocketReads implements Supplier<byte @Nullable []> {
        static final int BYTES_MIN = 8 << 10;
        static final int BYTES_MAX = 128 << 10;

        private final DataReader first;
        private final HelidonSocket socket;
        private int size = BYTES_MIN;
        private BufferData buffer = BufferData.create(size);

        /// @param first what the server has read already to see which protocol the client speaks
        SocketReads(DataReader first, HelidonSocket socket) {
            this.first = first;
            this.socket = socket;
        }

        /// @return null at the end
        @Override
        public byte @Nullable [] get() {
            if (first.available() > 0) {
                return first.readBytes(first.available());
            }
            int count = fill(buffer.reset());
            if (count < 0) {
                return null;
            }
            byte[] read = new byte[count];
            buffer.read(read);
            if (count == size && size < BYTES_MAX) {
                resize(size * 4);
            } else if (count < BYTES_MIN && size > BYTES_MIN) {
                resize(BYTES_MIN); // thousands of idle clients keep no more
            }
            return read;
        }

        private void resize(int bytes) {
            size = bytes;
            buffer = BufferData.create(bytes);
        }

        // Helidon will remove the method, but has no other yet that reads more than 8 KiB.
        @SuppressWarnings("removal")
        private int fill(BufferData empty) {
            try {
                return socket.read(empty);
            } catch (UncheckedIOException e) {
                throw new ServerConnectionException("cannot read from the client", e);
            }
        }
    }

    private record Connection(ConnectionContext server, ClientReads reads, DataReader dataReader)
            implements ConnectionContext {
        @Override
        public ListenerContext listenerContext() {
            return server.listenerContext();
        }

        @Override
        public ExecutorService executor() {
            return server.executor();
        }

        @Override
        public DataWriter dataWriter() {
            return server.dataWriter();
        }

        @Override
        public Router router() {
            return server.router();
        }

        @Override
        public Optional<ProxyProtocolData> proxyProtocolData() {
            return server.proxyProtocolData();
        }

        @Override
        public HelidonSocket serverSocket() {
            return server.serverSocket();
        }

        @Override
        public PeerInfo remotePeer() {
            return new ClientReads.Peer(server.remotePeer(), reads);
        }

        @Override
        public PeerInfo localPeer() {
            return server.localPeer();
        }

        @Override
        public boolean isSecure() {
            return server.isSecure();
        }

        @Override
        public String socketId() {
            return server.socketId();
        }

        @Override
        public String childSocketId() {
            return server.childSocketId();
        }
    }
}
