package terrane.metasrv.raft;

import terrane.core.Address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// Finds addresses for members, which must know those of all before any of them listens.
public final class RaftAddresses {
    /// Below the ports that Linux gives to other sockets while a member is down.
    private static final int PORT_FIRST = 1_100;

    private static final int PORTS = 1_500;

    /// Ports are given in turn, so that no two members get the same.
    private static final AtomicLong NEXT = new AtomicLong(97 * ProcessHandle.current().pid());

    private RaftAddresses() {}

    public static Address next() {
        int port =
                IntStream.generate(() -> PORT_FIRST + Math.floorMod(NEXT.getAndIncrement(), PORTS))
                        .limit(PORTS)
                        .filter(RaftAddresses::isFree)
                        .findFirst()
                        .orElseThrow(
                                () -> new IllegalStateException("no free port from " + PORT_FIRST));
        return new Address("127.0.0.1", port);
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
