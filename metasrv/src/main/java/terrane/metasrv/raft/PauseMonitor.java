package terrane.metasrv.raft;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/// Ratis' watch for pauses of the JVM, which has a leader step down after one. Members of one
/// process pause together, so that would only cost them an election, and the watch takes a tenth of
/// the CPU time of an idle cluster. Ratis has no setting for it, so this uses reflection.
final class PauseMonitor {
    private PauseMonitor() {}

    /// @param server has started
    static void stop(RaftServer server) {
        try {
            var field = server.getClass().getDeclaredField("pauseMonitor");
            field.setAccessible(true);
            ((JvmPauseMonitor) field.get(server)).stop();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis has another pause monitor", e);
        }
    }
}
