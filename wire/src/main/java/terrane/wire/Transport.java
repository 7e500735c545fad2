package terrane.wire;

import terrane.core.Address;

import java.time.Duration;
import java.util.function.Consumer;

/// Carries messages between processes over ordered, bidirectional channels. [TcpTransport]
/// implements it for production; the simulation has its own.
public interface Transport extends AutoCloseable {
    /// Opens a channel; blocks until it is open.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if the process does not reply in time
    Channel dial(Address to, Duration timeout) throws InterruptedException;

    /// Accepts channels at `bind`. `accepted` runs on a virtual thread for each channel, which is
    /// closed when `accepted` returns.
    ///
    /// @return the listener; closing it also closes its channels
    Listener listen(Address bind, Consumer<Channel> accepted);

    @Override
    void close();

    interface Listener extends AutoCloseable {
        /// The address with the actual port if `bind` had port 0.
        Address address();

        @Override
        void close();
    }

    /// An ordered, reliable, bidirectional stream of messages of at most
    /// [Channel#MESSAGE_BYTES_MAX].
    interface Channel extends AutoCloseable {
        /// The largest WAL record has 4 MiB; the rest of its message needs room too.
        int MESSAGE_BYTES_MAX = 8 << 20;

        /// Sends a message. Blocks while the peer receives too slowly. Safe for many threads.
        ///
        /// @throws terrane.core.TerraneException.Unavailable if the channel is closed
        void send(byte[] message) throws InterruptedException;

        /// Sends a message like [#send(byte[])], but blocks no longer than `timeout`.
        ///
        /// @return false if the timeout has passed; the message was not sent
        /// @throws terrane.core.TerraneException.Unavailable if the channel is closed
        boolean send(byte[] message, Duration timeout) throws InterruptedException;

        /// Waits for the next message. Only one thread may receive.
        ///
        /// @throws terrane.core.TerraneException.Unavailable once the channel is closed or lost
        byte[] receive() throws InterruptedException;

        /// Lets each message go straight to `receiver`, on the thread that brings it: waking
        /// another thread would take longer than a small request. Then [#receive] only waits until
        /// the channel is closed. A channel may ignore this.
        ///
        /// @param receiver never blocks
        default void passTo(Consumer<byte[]> receiver) {}

        /// The name of the peer, for messages.
        String peer();

        /// Closes the channel for both sides at once. Messages that the peer has not received yet
        /// may be lost.
        @Override
        void close();
    }
}
