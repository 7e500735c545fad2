package terrane.datanode.maintenance;

import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.engine.manifest.ManifestBundleStore;

import java.time.Duration;

/// Unpacks the bundles of first manifests that this datanode has created or met, slowly enough to
/// leave storage and processors to the writes that have made the regions.
public final class BundleUnpacker implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(BundleUnpacker.class.getName());

    /// The write that has made the regions is over by then.
    private static final Duration START_DELAY = Duration.ofSeconds(10);

    /// With [#VERSIONS_MAX], a thousand regions take about two minutes.
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private static final int VERSIONS_MAX = 16;

    private final ManifestBundleStore bundles;
    private final Clock clock;
    private final Thread thread;

    public BundleUnpacker(ManifestBundleStore bundles, Clock clock) {
        this.bundles = bundles;
        this.clock = clock;
        this.thread = Threads.virtual("bundles", this::run);
    }

    private void run() {
        try {
            while (true) {
                bundles.awaitBundle();
                clock.sleep(START_DELAY);
                while (bundles.hasBundle()) {
                    unpackSome();
                    clock.sleep(INTERVAL);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void unpackSome() throws InterruptedException {
        try {
            bundles.unpackSome(VERSIONS_MAX);
        } catch (TerraneException e) {
            LOG.log(System.Logger.Level.INFO, "first manifests are unpacked later: {0}", e.text());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
