package terrane.wire.rpc;

import terrane.core.TerraneException;
import terrane.wire.Reply;

/// Sends the replies to a request that asked for a stream.
public interface ReplySink {
    /// Sends one reply. Blocks while the reader is slow.
    ///
    /// @throws TerraneException.Unavailable if the reader has closed the stream or the connection
    ///   is lost; the handler should stop and need not catch this
    void send(Reply reply) throws InterruptedException;

    /// Something that takes long and ends when its thread is interrupted.
    @FunctionalInterface
    interface Work<T> {
        T run() throws InterruptedException;
    }

    /// Does the work between two replies. Interrupts it if the reader closes the stream meanwhile
    /// or the connection is lost, so that it does not go on for nobody.
    ///
    /// @throws TerraneException.Unavailable as [#send]
    default <T> T runWhileOpen(Work<T> work) throws InterruptedException {
        return work.run();
    }

    /// Makes [#send] and [#runWhileOpen] throw `cause` from now on, also if they are under way. For
    /// any thread.
    default void abort(TerraneException.Unavailable cause) {}
}
