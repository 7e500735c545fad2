package terrane.metasrv.repartition;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.RegionRecord;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.function.Function;

/// Sends instructions to whichever datanode the catalog names as a region's leader.
record LeaderCalls(CatalogStore store, Mailbox mailbox) {
    /// Longer than a flush takes.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// @param instruction for the leader's epoch
    /// @throws TerraneException.Unavailable if the region has no leader now
    <R extends Reply> R send(RegionId region, Function<Epoch, Instruction<R>> instruction)
            throws InterruptedException {
        var led = leader(region);
        return mailbox.send(led.leader(), instruction.apply(led.epoch()), TIMEOUT);
    }

    /// @throws TerraneException.Unavailable if the region has no leader now
    Leadership.Led leader(RegionId region) {
        if (store.read(catalog -> catalog.region(region)).map(RegionRecord::leadership).orElse(null)
                instanceof Leadership.Led led) {
            return led;
        }
        throw TerraneException.unavailable(
                ErrorCode.NOT_READY, "region %s has no leader at the moment", region);
    }

    /// Whether this metasrv has to stop, where another error only means to try again.
    static boolean endsLeadership(TerraneException e) {
        return e.code() == ErrorCode.NO_METASRV_LEADER;
    }
}
