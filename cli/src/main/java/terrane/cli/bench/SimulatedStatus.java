package terrane.cli.bench;

import terrane.core.Address;
import terrane.core.TableId;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.time.Clock;
import terrane.datanode.HostPlatform;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Answers `/metrics` for all simulated datanodes, with as much text as a datanode with a hundred
/// regions has.
final class SimulatedStatus implements HostPlatform.NodeStatus, AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int REGIONS = 100;

    /// Those of the JVM, of requests and of files.
    private static final int OTHER_METRICS = 200;

    private final AtomicLong rows = new AtomicLong();
    private final HostPlatform.StatusPort port;

    SimulatedStatus(Clock clock) {
        var any = new Address(HOST, 0);
        port =
                HostPlatform.system(clock)
                        .status(any, new BrowserRequestCheck(any, List.of(), List.of()), this);
    }

    @Override
    public boolean isServing() {
        return true;
    }

    @Override
    public Optional<String> notReadyReason() {
        return Optional.empty();
    }

    @Override
    public String metrics() {
        var text = new StringBuilder();
        long written = rows.incrementAndGet();
        for (int number = 0; number < REGIONS; number++) {
            text.append("terrane_region_written_rows_total{region_id=\"")
                    .append(TableId.FIRST.region(number))
                    .append("\"} ")
                    .append(written)
                    .append('\n');
        }
        for (int number = 0; number < OTHER_METRICS; number++) {
            text.append("terrane_simulated_metric_total{number=\"")
                    .append(number)
                    .append("\"} ")
                    .append(written)
                    .append('\n');
        }
        return text.toString();
    }

    /// How often a metasrv has read the metrics.
    long readCount() {
        return rows.get();
    }

    Address address() {
        return new Address(HOST, port.port());
    }

    @Override
    public void close() {
        port.close();
    }
}
