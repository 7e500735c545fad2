package terrane.e2e.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Finds free ports. A role must know its own port and those of others before it starts.
public final class Ports {
    /// Above those of [UpCluster], and below those that Linux gives to other sockets while a role
    /// starts or restarts.
    private static final int FIRST = 30_200;

    private static final int COUNT = 2_500;

    /// They are given in turn, so that no two roles get the same before either listens.
    private static final AtomicLong NEXT = new AtomicLong(97 * ProcessHandle.current().pid());

    private Ports() {}

    public static List<Integer> free(int count) throws IOException {
        var found =
                Stream.generate(() -> FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT))
                        .limit(COUNT)
                        .filter(Ports::isFree)
                        .limit(count)
                        .toList();
        if (found.size() < count) {
            throw new IOException("too few free ports from " + FIRST);
        }
        return found;
    }

    static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
