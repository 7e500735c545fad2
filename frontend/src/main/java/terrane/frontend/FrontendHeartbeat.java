package terrane.frontend;

import terrane.core.Address;
import terrane.core.Incarnation;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.frontend.catalog.MetasrvClient;
import terrane.wire.message.FrontendRequest.Heartbeat;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// Tells the metasrv every few seconds that this frontend is alive, so that `cluster_info` shows
/// it, and which format level it knows. The metasrv refuses the heartbeat if this frontend is too
/// old, or while the log cannot work.
final class FrontendHeartbeat implements AutoCloseable {
    private static final Logger LOG = System.getLogger(FrontendHeartbeat.class.getName());
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(3);

    private final MetasrvClient metasrv;
    private final Clock clock;
    private final Heartbeat hello;
    private final Consumer<Optional<TerraneException>> refusals;
    private final Thread loop;

    /// @param refusals gets the reason after each reply, or nothing if the heartbeat was accepted
    FrontendHeartbeat(
            MetasrvClient metasrv,
            Clock clock,
            Incarnation self,
            Address http,
            Consumer<Optional<TerraneException>> refusals) {
        this.refusals = refusals;
        this.metasrv = metasrv;
        this.clock = clock;
        this.hello = new Heartbeat(self, http, FrontendServer.VERSION);
        this.loop = Threads.virtual("frontend-heartbeat", this::run);
    }

    private void run() {
        try {
            while (true) {
                try {
                    metasrv.call(hello, HEARTBEAT_INTERVAL);
                    refusals.accept(Optional.empty());
                } catch (TerraneException.Rejected e) {
                    refusals.accept(Optional.of(e));
                } catch (TerraneException e) {
                    LOG.log(Level.DEBUG, () -> "no metasrv received the heartbeat: " + e.text());
                }
                clock.sleepUntilTick(HEARTBEAT_INTERVAL);
            }
        } catch (InterruptedException e) {
            // Only [#close] interrupts this thread, which ends here.
            LOG.log(Level.DEBUG, "frontend heartbeat ends");
        }
    }

    @Override
    public void close() {
        loop.interrupt();
    }
}
