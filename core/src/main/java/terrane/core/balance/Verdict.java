package terrane.core.balance;

import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.time.Durations;

import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;

/// Whether the balancer moves a region to a datanode, and why. If several cases apply, the first
/// one in this order counts. Loads and gains are multiples of the mean load of the datanodes.
public sealed interface Verdict {
    /// A word for programs.
    String label();

    /// Says for people what is the case, and what would change it.
    String text();

    /// Whether the region may move.
    default boolean isMove() {
        return this instanceof Good || this instanceof RequiredByPin;
    }

    record LeadsAlready() implements Verdict {
        @Override
        public String label() {
            return "LEADS_ALREADY";
        }

        @Override
        public String text() {
            return "leads the region";
        }
    }

    /// The target or the present leader is down. A failover moves the regions of a lost leader.
    record NodeDown(PeerId peer) implements Verdict {
        @Override
        public String label() {
            return "NODE_DOWN";
        }

        @Override
        public String text() {
            return "datanode %s is down; start it".formatted(peer);
        }
    }

    /// The regions of the target or of the present leader leave it.
    record NodeDraining(PeerId peer) implements Verdict {
        @Override
        public String label() {
            return "NODE_DRAINING";
        }

        @Override
        public String text() {
            return "datanode %s is draining; its regions leave it".formatted(peer);
        }
    }

    record StorageNotProven(PeerId peer) implements Verdict {
        @Override
        public String label() {
            return "STORAGE_NOT_PROVEN";
        }

        @Override
        public String text() {
            return ("datanode %s has not read what the metasrv wrote; compare their storage.*"
                            + " settings")
                    .formatted(peer);
        }
    }

    /// @param procedure empty if the region has no leader and no migration
    record Migrating(Optional<ProcedureId> procedure) implements Verdict {
        @Override
        public String label() {
            return "MIGRATING";
        }

        @Override
        public String text() {
            return procedure
                    .map(id -> "migrates now; see 'terrane procedure show %s'".formatted(id))
                    .orElse("has no leader; a failover will choose one");
        }
    }

    /// @param peers the only datanodes that may lead the region
    record Pinned(SortedSet<PeerId> peers) implements Verdict {
        @Override
        public String label() {
            return "PINNED";
        }

        @Override
        public String text() {
            return "pinned to datanodes %s; 'terrane balance unpin' removes the pin"
                    .formatted(list(peers));
        }
    }

    record InMaintenance(String reason) implements Verdict {
        @Override
        public String label() {
            return "IN_MAINTENANCE";
        }

        @Override
        public String text() {
            return "no region moves during maintenance " + reason;
        }
    }

    record Resting(Duration left) implements Verdict {
        @Override
        public String label() {
            return "RESTING";
        }

        @Override
        public String text() {
            return "has moved recently, or could not; rests for another " + rounded(left);
        }
    }

    /// @param needsBytes size of the region's unflushed rows
    record NotEnoughMemory(long hasBytes, long needsBytes) implements Verdict {
        @Override
        public String label() {
            return "NOT_ENOUGH_MEMORY";
        }

        @Override
        public String text() {
            return "not enough memory for its unflushed rows; flush the region: free=%s needed=%s"
                    .formatted(mebibytes(hasBytes), mebibytes(needsBytes));
        }
    }

    record OutsideWindow(ZonedDateTime opens) implements Verdict {
        @Override
        public String label() {
            return "OUTSIDE_WINDOW";
        }

        @Override
        public String text() {
            return "regions do not move at this time; the next window opens at "
                    + DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(opens);
        }
    }

    record TooManyMoves(int moving, int max) implements Verdict {
        @Override
        public String label() {
            return "TOO_MANY_MOVES";
        }

        @Override
        public String text() {
            return "other regions move first: moving=%d max=%d".formatted(moving, max);
        }
    }

    /// The new leaders of moved regions have to download what the old ones had in their caches.
    record TooMuchCacheMoved(long movedBytes, long maxBytes) implements Verdict {
        @Override
        public String label() {
            return "TOO_MUCH_CACHE_MOVED";
        }

        @Override
        public String text() {
            return "too much cached data has moved within an hour; wait: moved=%s max=%s"
                    .formatted(mebibytes(movedBytes), mebibytes(maxBytes));
        }
    }

    /// The present leader may not lead the region.
    record RequiredByPin(SortedSet<PeerId> peers) implements Verdict {
        @Override
        public String label() {
            return "REQUIRED_BY_PIN";
        }

        @Override
        public String text() {
            return "moves, because it is pinned to datanodes " + list(peers);
        }
    }

    record NotMeasured(Duration measured, Duration needed) implements Verdict {
        @Override
        public String label() {
            return "NOT_MEASURED";
        }

        @Override
        public String text() {
            return "its load is not known well enough yet: measured for %s of %s"
                    .formatted(rounded(measured), rounded(needed));
        }
    }

    /// @param busiest the part of its processors that the busiest datanode uses
    record ClusterIdle(double busiest, double min) implements Verdict {
        @Override
        public String label() {
            return "CLUSTER_IDLE";
        }

        @Override
        public String text() {
            return ("the cluster has little to do: the busiest datanode uses %s of its processors,"
                            + " and regions move from %s on")
                    .formatted(percent(busiest), percent(min));
        }
    }

    /// @param min the load from which regions leave a datanode
    record LeaderNotBusy(double load, double min) implements Verdict {
        @Override
        public String label() {
            return "LEADER_NOT_BUSY";
        }

        @Override
        public String text() {
            return ("its leader is not overloaded: it has %s of the mean load, and regions leave it"
                            + " from %s on")
                    .formatted(percent(load), percent(min));
        }
    }

    /// @param load of the region alone
    record TooBig(double load) implements Verdict {
        @Override
        public String label() {
            return "TOO_BIG";
        }

        @Override
        public String text() {
            return ("too big for any datanode: it causes %s of the mean load alone; only a split"
                            + " helps")
                    .formatted(percent(load));
        }
    }

    /// @param gain by how much the busier of the two datanodes would have less to do afterwards;
    ///   negative if it would have more
    record WouldNotHelp(double gain, double min) implements Verdict {
        @Override
        public String label() {
            return "WOULD_NOT_HELP";
        }

        @Override
        public String text() {
            return gain > 0
                    ? "would help too little: by %s of the mean load, and at least %s are needed"
                            .formatted(percent(gain), percent(min))
                    : "would not help: the target would have more to do than the leader has now";
        }
    }

    /// @param gain as for [WouldNotHelp]
    record Good(double gain) implements Verdict {
        @Override
        public String label() {
            return "GOOD";
        }

        @Override
        public String text() {
            return "helps: the busier of the two datanodes gets rid of %s of the mean load"
                    .formatted(percent(gain));
        }
    }

    private static String list(SortedSet<PeerId> peers) {
        return peers.stream().map(PeerId::toString).collect(Collectors.joining(", "));
    }

    private static String rounded(Duration duration) {
        return Durations.format(duration.truncatedTo(ChronoUnit.SECONDS));
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + "MiB";
    }

    private static String percent(double part) {
        return Math.round(part * 1_000) / 10.0 + " %";
    }
}
