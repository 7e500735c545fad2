package terrane.datanode;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;

import terrane.core.Address;
import terrane.core.TerraneException;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.time.Clock;
import terrane.core.time.PlatformThreads;
import terrane.duckdb.DuckDatabase;
import terrane.engine.region.ParquetRegionEngine;
import terrane.engine.region.RegionEngine;
import terrane.engine.series.FileCaches;
import terrane.wire.message.DatanodeRequest;

import java.time.Duration;
import java.util.Optional;

/// What a datanode uses of the machine that it runs on, apart from its folder: threads that no
/// virtual thread can hold up, native code, and a port that people look at. An interface, so that a
/// simulation can do without all three.
public interface HostPlatform {
    PlatformThreads threads();

    /// Memory for rows.
    BufferAllocator allocator();

    /// @param allocator for rows on their way into the engine and out of it
    RegionEngine engine(DuckDatabase.Settings settings, BufferAllocator allocator);

    /// The processor time that this process has used so far, without that of the JVM's compilers:
    /// it would make the balancer split the regions of a datanode that has just joined.
    DatanodeRequest.CpuUsage cpuUsage();

    /// Answers `/health`, `/ready` and `/metrics` from then on.
    StatusPort status(Address bind, BrowserRequestCheck browsers, NodeStatus status);

    /// What a node says about itself.
    interface NodeStatus {
        /// Whether it answers requests.
        boolean isServing();

        /// Why another node must not be restarted yet; empty if it may.
        Optional<String> notReadyReason() throws InterruptedException;

        /// Why Kafka or the shared storage cannot work; empty if they do.
        default Optional<TerraneException> dependencyFailure() throws InterruptedException {
            return Optional.empty();
        }

        /// In the Prometheus text format.
        String metrics();
    }

    /// Where people look.
    interface StatusPort extends AutoCloseable {
        /// The real one, where 0 was asked for.
        int port();

        @Override
        void close();
    }

    /// The one that this process runs on.
    static HostPlatform system(Clock clock) {
        var compilers = new CompilerTime();
        return new HostPlatform() {
            @Override
            public PlatformThreads threads() {
                return PlatformThreads.system();
            }

            @Override
            public BufferAllocator allocator() {
                return new RootAllocator();
            }

            @Override
            public RegionEngine engine(DuckDatabase.Settings settings, BufferAllocator allocator) {
                return new ParquetRegionEngine(
                        DuckDatabase.open(settings, clock), allocator, FileCaches.ofThisProcess());
            }

            @Override
            public synchronized DatanodeRequest.CpuUsage cpuUsage() {
                var process = ProcessHandle.current();
                return new DatanodeRequest.CpuUsage(
                        process.pid(),
                        Runtime.getRuntime().availableProcessors(),
                        process.info()
                                .totalCpuDuration()
                                .map(total -> total.minus(compilers.total()))
                                .orElse(Duration.ZERO));
            }

            @Override
            public StatusPort status(
                    Address bind, BrowserRequestCheck browsers, NodeStatus status) {
                return StatusHttpServer.start(bind, browsers, status);
            }
        };
    }
}
