package terrane.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Closing waits for the port itself, however late the selector runs.
@Timeout(60)
class ListeningSocketTest {
    @Test
    void portIsFreeThoughTasksKeepTheLoopFromSelecting() throws Exception {
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            var socket = new ListeningSocket();
            var loopback = InetAddress.getLoopbackAddress();
            loops.register(socket).sync();
            socket.bind(new InetSocketAddress(loopback, 0)).sync();
            int port = socket.localAddress().getPort();
            socket.closeFuture().addListener(_ -> keepBusy(socket.eventLoop(), 40));

            socket.freePort();

            try (var again = new ServerSocket(port, 1, loopback)) {
                assertThat(again.isBound()).isTrue();
            }
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    /// Runs slow tasks, each of which queues the next.
    private static void keepBusy(EventLoop loop, int tasks) {
        if (tasks > 0) {
            loop.execute(() -> keepBusy(loop, tasks - 1));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
