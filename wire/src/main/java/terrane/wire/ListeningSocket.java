package terrane.wire;

import io.netty.channel.socket.nio.NioServerSocketChannel;

import java.util.concurrent.TimeUnit;

/// A server socket whose port can be used again as soon as it has been closed.
final class ListeningSocket extends NioServerSocketChannel {
    /// Closes the socket, and waits until the port is free. Not for an event loop's thread.
    void freePort() {
        close().awaitUninterruptibly();
        // The JDK keeps the port until the selector drops the socket. That happens on the event
        // loop, so a task of the loop sees both done or neither.
        boolean isHeld = true;
        while (isHeld) {
            var check = eventLoop().schedule(javaChannel()::isRegistered, 1, TimeUnit.MILLISECONDS);
            isHeld = check.awaitUninterruptibly().isSuccess() && check.getNow();
        }
    }
}
