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

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;

@Timeout(60)
class LocalTransportTest {
    private static final Address ANY = new Address("127.0.0.1", 0);
    private static final Duration LONG = Duration.ofSeconds(30);

    private final SystemClock clock = new SystemClock();
    private final Transport transport = new LocalTransport(new TcpTransport(clock), clock);
    private final BlockingQueue<Transport.Channel> accepted = new LinkedBlockingQueue<>();
    private final CountDownLatch done = new CountDownLatch(1);

    private Transport.Listener listen(Transport at) {
        return listen(at, ANY);
    }

    /// Keeps its channels open, because a dial fails if its channel is closed at once.
    private Transport.Listener listen(Transport at, Address bind) {
        return at.listen(
                bind,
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
    void messagesOfTheSameProcessArriveInOrderWithoutACopy() throws InterruptedException {
        var client = transport.dial(listen(transport).address(), LONG);
        var server = accepted.take();
        byte[][] sent = new byte[1_000][1];
        for (byte[] message : sent) {
            client.send(message);
            server.send(message);
        }
        for (byte[] message : sent) {
            assertThat(server.receive()).isSameAs(message);
            assertThat(client.receive()).isSameAs(message);
        }
    }

    @Test
    void aNodeThatBeginsToListenDuringADialIsReachedWithoutASocket() throws Exception {
        var dialling = new CountDownLatch(1);
        var listening = new CountDownLatch(1);
        var sockets = new TcpTransport(clock);
        var late =
                new Transport() {
                    @Override
                    public Channel dial(Address to, Duration timeout) throws InterruptedException {
                        dialling.countDown();
                        listening.await();
                        return sockets.dial(to, timeout);
                    }

                    @Override
                    public Listener listen(Address bind, Consumer<Channel> taker) {
                        return sockets.listen(bind, taker);
                    }

                    @Override
                    public void close() {
                        sockets.close();
                    }
                };
        var taken = listen(transport); // keeps a port for the node
        try (var local = new LocalTransport(late, clock)) {
            var dial = new FutureTask<>(() -> local.dial(taken.address(), LONG));
            Threads.virtual("dial", dial);
            dialling.await();
            taken.close();
            var _ = listen(local, taken.address());
            listening.countDown();

            assertThat(dial.get()).isInstanceOf(LocalChannel.class);
        }
    }

    @Test
    void otherProcessesAreReachedThroughTheOtherTransport() throws InterruptedException {
        try (var elsewhere = new TcpTransport(clock)) {
            var client = transport.dial(listen(elsewhere).address(), LONG);
            client.send(new byte[] {7});
            assertThat(accepted.take().receive()).containsExactly(7);

            var back = elsewhere.dial(listen(transport).address(), LONG);
            back.send(new byte[] {8});
            assertThat(accepted.take().receive()).containsExactly(8);
        }
    }

    @Test
    void senderWaitsForASlowReceiver() throws InterruptedException {
        var client = transport.dial(listen(transport).address(), LONG);
        var server = accepted.take();
        client.send(new byte[TcpChannel.RECEIVED_BYTES_MAX]);
        assertThat(client.send(new byte[] {1}, Duration.ofMillis(20))).isFalse();
        var sending = Threads.virtual("sender", () -> sendQuietly(client, new byte[] {2}));
        server.receive();
        assertThat(server.receive()).containsExactly(2);
        sending.join();
    }

    private static void sendQuietly(Transport.Channel channel, byte[] message) {
        try {
            channel.send(message);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void receiverGetsAllMessagesInOrder() throws InterruptedException {
        var client = transport.dial(listen(transport).address(), LONG);
        var server = accepted.take();
        int count = 100_000;
        var sending =
                Threads.virtual(
                        "sender",
                        () -> {
                            for (int i = 0; i < count; i++) {
                                sendQuietly(client, ByteBuffer.allocate(4).putInt(i).array());
                            }
                        });
        var numbers = new ArrayList<Integer>(); // one thread after the other adds to it
        for (int i = 0; i < 10; i++) {
            numbers.add(ByteBuffer.wrap(server.receive()).getInt());
        }
        server.passTo(message -> numbers.add(ByteBuffer.wrap(message).getInt()));
        sending.join();
        assertThat(numbers).isEqualTo(IntStream.range(0, count).boxed().toList());
        client.close();
        assertThatThrownBy(server::receive).isInstanceOf(TerraneException.Unavailable.class);
        assertThatThrownBy(() -> client.send(new byte[] {1}))
                .isInstanceOf(TerraneException.Unavailable.class);
    }

    @Test
    void closingOneEndOrTheListenerClosesBothEnds() throws InterruptedException {
        var listener = listen(transport);
        var first = transport.dial(listener.address(), LONG);
        // Each channel is accepted on its own thread, so two could arrive in either order.
        var otherEnd = accepted.take();
        var second = transport.dial(listener.address(), LONG);
        first.close();
        assertThatThrownBy(otherEnd::receive).isInstanceOf(TerraneException.Unavailable.class);
        listener.close();
        assertThatThrownBy(second::receive).isInstanceOf(TerraneException.Unavailable.class);
        assertThatThrownBy(() -> second.send(new byte[] {1}))
                .isInstanceOf(TerraneException.Unavailable.class);
        assertThatThrownBy(() -> transport.dial(listener.address(), LONG))
                .isInstanceOf(TerraneException.Unavailable.class);
    }
}
