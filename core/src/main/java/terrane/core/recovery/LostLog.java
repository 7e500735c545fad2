package terrane.core.recovery;

import terrane.core.RegionId;
import terrane.core.WalPartition;

/// What every process says about a region whose log Kafka has lost.
public final class LostLog {
    /// Messages between processes have no field for a lost log, so this text marks one.
    public static final String REASON = "Kafka has lost the log";

    private LostLog() {}

    public static boolean isReason(String text) {
        return text.contains(REASON);
    }

    /// The error for clients and operators.
    public static String text(RegionId region, WalPartition wal) {
        return ("%s of a region: its topic does not exist, or was created again. Check"
                        + " kafka.bootstrap.servers; if the topic is gone for good, run 'terrane"
                        + " recover wal': region=%s topic=%s")
                .formatted(REASON, region, wal.topic());
    }
}
