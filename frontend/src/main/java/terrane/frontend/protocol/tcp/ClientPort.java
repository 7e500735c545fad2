package terrane.frontend.protocol.tcp;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.time.Duration;

/// An open port for clients.
public interface ClientPort extends AutoCloseable {
    /// The real port, where 0 was asked for.
    int port();

    /// Takes no new connections, and ends the others as soon as their clients wait for nothing.
    void stop();

    /// Waits for the end of all connections after [#stop].
    ///
    /// @return whether all of them ended in time
    boolean awaitEnd(Duration atMost) throws InterruptedException;

    /// Closes all connections, whatever they do.
    @Override
    void close();

    static TerraneException.Rejected cannotListen(String protocol, Address bind, IOException e) {
        return new TerraneException.Rejected(
                ErrorCode.INVALID_ARGUMENT,
                "cannot listen for clients; choose another address, or none: frontend.%s.bind=%s"
                        .formatted(protocol, bind),
                e);
    }
}
