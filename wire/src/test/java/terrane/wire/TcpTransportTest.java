package terrane.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import terrane.core.Address;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;
import terrane.core.time.Threads;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;

/// Channels over real sockets on loopback: ordered, bounded, and closed when the other side is gone
/// or silent.
@Timeout(60)
class TcpTransportTest {
    private static final Address ANY = new Address("127.0.0.1", 0);
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration KEEPALIVE_TIMEOUT = Duration.ofSeconds(1);

    private final SystemClock clock = new SystemClock();
    private TcpTransport transport = new TcpTransport(clock);
    private final BlockingQueue<Transport.Channel> accepted = new LinkedBlockingQueue<>();
    private final CountDownLatch done = new CountDownLatch(1);

    /// Only for tests of silence, because a busy machine is silent too.
    private void useShortKeepalive() {
        transport.close();
        transport = new TcpTransport(clock, KEEPALIVE_TIMEOUT);
    }

    private Transport.Listener listen() {
        return transport.listen(
                ANY,
                channel -> {
                    accepted.add(channel);
                    try {
                        done.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    @AfterEach
    void close() {
        done.countDown();
        transport.close();
    }

    @Test
    void messagesArriveInOrderBothWays() throws InterruptedException {
        var client = transport.dial(listen().address(), LONG);
        var server = accepted.take();
        for (int i = 0; i < 1_000; i++) {
            client.send(new byte[] {(byte) i, 1});
            server.send(new byte[] {(byte) i, 2});
        }
        for (int i = 0; i < 1_000; i++) {
            assertThat(server.receive()).containsExactly((byte) i, 1);
            assertThat(client.receive()).containsExactly((byte) i, 2);
        }
    }

    @Test
    void largestMessageFitsAndALargerOneIsRefused() throws InterruptedException {
        var client = transport.dial(listen().address(), LONG);
        var server = accepted.take();
        client.send(new byte[Transport.Channel.MESSAGE_BYTES_MAX]);
        assertThat(server.receive()).hasSize(Transport.Channel.MESSAGE_BYTES_MAX);
        server.send(new byte[Transport.Channel.MESSAGE_BYTES_MAX]);
        assertThat(client.receive()).hasSize(Transport.Channel.MESSAGE_BYTES_MAX);
        assertThatThrownBy(() -> client.send(new byte[Transport.Channel.MESSAGE_BYTES_MAX + 1]))
                .isInstanceOf(TerraneException.Rejected.class);
    }

    @Test
    void receiverThatDoesNotReceiveStopsTheSenderAndStaysConnected() throws InterruptedException {
        useShortKeepalive();
        var client = transport.dial(listen().address(), LONG);
        var server = accepted.take();
        var message = new byte[100_000];
        int sent = 0;
        while (client.send(message, KEEPALIVE_TIMEOUT.multipliedBy(3))) {
            sent++;
        }
        // What is read ahead, the buffers of both sockets, and what waits for the socket.
        assertThat(sent * 100_000L).isLessThan(48 << 20);
        for (int i = 0; i < sent; i++) {
            assertThat(server.receive()).hasSize(message.length);
        }
        client.send(message);
        assertThat(server.receive()).hasSize(message.length);
    }

    @Test
    void idleChannelStaysOpen() throws InterruptedException {
        useShortKeepalive();
        var client = transport.dial(listen().address(), LONG);
        var server = accepted.take();
        clock.sleep(
                KEEPALIVE_TIMEOUT.multipliedBy(3)); // what is to be shown is that nothing happens
        client.send(new byte[] {1});
        assertThat(server.receive()).containsExactly(1);
    }

    @Test
    void cutOffPeerIsNoticedBySilence() throws Exception {
        useShortKeepalive();
        var listener = listen();
        try (var relay = new Relay(listener.address())) {
            var client = transport.dial(relay.address(), LONG);
            var server = accepted.take();
            client.send(new byte[] {1});
            assertThat(server.receive()).containsExactly(1);
            long cutNanos = clock.nanos();
            relay.cut();
            assertThatThrownBy(client::receive)
                    .isInstanceOf(TerraneException.Unavailable.class)
                    .hasMessageContaining("silent");
            assertThatThrownBy(server::receive).isInstanceOf(TerraneException.Unavailable.class);
            assertThat(clock.nanos() - cutNanos).isLessThan(LONG.toNanos() / 3);
        }
    }

    @Test
    void closedTransportEndsItsPeers() throws InterruptedException {
        var other = new TcpTransport(clock);
        var client = other.dial(listen().address(), LONG);
        var server = accepted.take();
        other.close();
        assertThatThrownBy(server::receive).isInstanceOf(TerraneException.Unavailable.class);
        assertThatThrownBy(client::receive).isInstanceOf(TerraneException.Unavailable.class);
        assertThatThrownBy(() -> client.send(new byte[1]))
                .isInstanceOf(TerraneException.Unavailable.class);
    }

    @Test
    void nobodyAtTheAddressIsUnavailableAtOnce() {
        var listener = listen();
        listener.close();
        assertThatThrownBy(() -> transport.dial(listener.address(), LONG))
                .isInstanceOf(TerraneException.Unavailable.class);
        assertThatThrownBy(() -> transport.dial(new Address("no-such-host.invalid", 1), LONG))
                .isInstanceOf(TerraneException.Unavailable.class);
    }

    @Test
    void silentListenerIsUnavailableAfterTheDeadline() throws IOException {
        try (var mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var address = new Address("127.0.0.1", mute.getLocalPort());
            assertThatThrownBy(() -> transport.dial(address, Duration.ofMillis(100)))
                    .isInstanceOf(TerraneException.Unavailable.class)
                    .hasMessageContaining("no answer");
        }
    }

    @Test
    void clientOfAnotherProtocolIsNotAccepted() throws IOException {
        var address = listen().address();
        for (var text : List.of("GET / HTTP/1.1\r\n\r\n", "\0\0\0\2v2")) {
            try (var socket = new Socket(address.host(), address.port())) {
                socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
                socket.getInputStream()
                        .transferTo(OutputStream.nullOutputStream()); // until it is closed
            }
        }
        assertThat(accepted).isEmpty();
    }

    @Test
    void portOfAClosedListenerIsFreeAtOnce() {
        var listener = listen();
        for (int i = 0; i < 100; i++) {
            listener.close();
            listener = transport.listen(listener.address(), _ -> {});
        }
    }

    @Test
    void addressInUseIsRefused() {
        var listener = listen();
        assertThatThrownBy(() -> transport.listen(listener.address(), channel -> {}))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("in use");
    }

    /// Passes bytes on between two sockets until it is cut; then the sockets stay open, silent.
    private static final class Relay implements AutoCloseable {
        private final ServerSocket listening =
                new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        private final BlockingQueue<Socket> sockets = new LinkedBlockingQueue<>();
        private final Address target;
        private volatile boolean cut;

        Relay(Address target) throws IOException {
            this.target = target;
            Threads.virtual("relay", this::accept);
        }

        Address address() {
            return new Address("127.0.0.1", listening.getLocalPort());
        }

        private void accept() {
            try {
                var inner = listening.accept();
                var outer = new Socket(target.host(), target.port());
                sockets.add(inner);
                sockets.add(outer);
                Threads.virtual("relay-in", () -> copy(inner, outer));
                Threads.virtual("relay-out", () -> copy(outer, inner));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        private void copy(Socket from, Socket to) {
            var buffer = new byte[8_192];
            try {
                int count = from.getInputStream().read(buffer);
                while (count > 0 && !cut) {
                    to.getOutputStream().write(buffer, 0, count);
                    count = from.getInputStream().read(buffer);
                }
            } catch (IOException e) {
                cut = true; // closed
            }
        }

        void cut() {
            cut = true;
        }

        @Override
        public void close() throws IOException {
            listening.close();
            for (var socket : sockets) {
                socket.close();
            }
        }
    }
}
