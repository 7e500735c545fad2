package terrane.frontend.protocol.http;

import io.helidon.common.socket.PeerInfo;
import io.helidon.webserver.ServerConnectionException;

import org.jspecify.annotations.Nullable;

import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.security.Principal;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// The bytes from one client. While a query runs, nobody needs any, but only a read shows whether
/// the client is still there. So another thread then reads ahead. Thread-safe.
final class ClientReads implements Supplier<byte @Nullable []> {
    /// A client that closes its side sooner may still wait for the reply, as `nc -N` does.
    private static final Duration HALF_CLOSE_TIME = Duration.ofMillis(100);

    private final Supplier<byte @Nullable []> socket;
    private final Clock clock;

    /// For reading from the socket, and for the two fields below.
    private final Semaphore turn = new Semaphore(1);

    private boolean isAhead;
    private byte @Nullable [] ahead;
    private volatile boolean hasLeft;

    /// @param socket blocks, and returns null at the end
    ClientReads(Supplier<byte @Nullable []> socket, Clock clock) {
        this.socket = socket;
        this.clock = clock;
    }

    /// @return null at the end
    @Override
    public byte @Nullable [] get() {
        try {
            // Unlike `acquire`, this leaves an interrupt to the socket.
            if (!turn.tryAcquire()) {
                turn.acquire();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ServerConnectionException("the connection is being closed", e);
        }
        try {
            byte[] next = isAhead ? ahead : socket.get();
            isAhead = next == null; // the end stays
            ahead = null;
            return next;
        } finally {
            turn.release();
        }
    }

    /// Whether the client has closed the connection since an earlier call. Never blocks.
    boolean hasLeft() {
        if (turn.tryAcquire()) {
            var _ = Threads.virtual("client-watch", this::readAhead);
        }
        return hasLeft;
    }

    private void readAhead() {
        long late = clock.nanosAfter(HALF_CLOSE_TIME);
        try {
            if (!isAhead) {
                ahead = socket.get();
                isAhead = true;
                hasLeft = ahead == null && clock.passed(late);
            }
        } catch (RuntimeException e) {
            isAhead = !isTimeout(e);
            hasLeft = isAhead;
        } finally {
            turn.release();
        }
    }

    private static boolean isTimeout(@Nullable Throwable failure) {
        return failure != null
                && (failure instanceof SocketTimeoutException || isTimeout(failure.getCause()));
    }

    /// Brings the reads to the handler of a request, which sees no more of its connection.
    record Peer(PeerInfo remote, ClientReads reads) implements PeerInfo {
        @Override
        public SocketAddress address() {
            return remote.address();
        }

        @Override
        public String host() {
            return remote.host();
        }

        @Override
        public int port() {
            return remote.port();
        }

        @Override
        public Optional<Principal> tlsPrincipal() {
            return remote.tlsPrincipal();
        }

        @Override
        public Optional<Certificate[]> tlsCertificates() {
            return remote.tlsCertificates();
        }
    }
}
