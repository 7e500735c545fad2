package terrane.cli.bench;

import terrane.cli.client.LineProtocolClient;
import terrane.core.Address;
import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Writes to the tables of the demo at a fixed rate: a generated load to `cpu`, and this machine's
/// metrics to `machine`. Each writer has a thread of its own.
final class DemoWriters implements AutoCloseable {
    static final String CPU_TABLE = "cpu";
    static final String MACHINE_TABLE = "machine";

    /// Written only while the demo rehearses on it.
    static final String REHEARSAL_TABLE = "rehearsal";

    private static final int REHEARSAL_HOSTS = 10;
    private static final int CPU_WRITERS = 2;
    private static final int HOSTS_PER_WRITER = 50;
    private static final Duration CPU_INTERVAL = Duration.ofMillis(20);
    private static final Duration MACHINE_INTERVAL = Duration.ofMillis(100);

    private final Clock clock;
    private final LineProtocolClient client;
    private final WriteCounter cpuCounter = new WriteCounter();
    private final WriteCounter machineCounter = new WriteCounter();
    private final WriteCounter rehearsalCounter = new WriteCounter();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;
    private volatile boolean isRehearsing = true;

    private DemoWriters(Address frontend, Clock clock) {
        this.clock = clock;
        this.client = new LineProtocolClient(frontend);
    }

    static DemoWriters start(Address frontend, Clock clock) {
        var writers = new DemoWriters(frontend, clock);
        for (int i = 0; i < CPU_WRITERS; i++) {
            int firstHost = i * HOSTS_PER_WRITER;
            writers.startThread(
                    "demo-cpu-" + i, writers.cpuCounter, () -> writers.writeCpu(firstHost));
        }
        writers.startThread("demo-rehearsal", writers.rehearsalCounter, writers::writeRehearsal);
        writers.startThread("demo-machine", writers.machineCounter, writers::writeMachine);
        return writers;
    }

    @FunctionalInterface
    private interface WriteLoop {
        void run() throws InterruptedException;
    }

    private void startThread(String name, WriteCounter counter, WriteLoop loop) {
        threads.add(
                Threads.virtual(
                        name,
                        () -> {
                            try {
                                loop.run();
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            } catch (RuntimeException e) {
                                counter.addFailure("the writer stopped: " + e);
                            }
                        }));
    }

    private void writeCpu(int firstHost) throws InterruptedException {
        var ticker = new FixedRateTicker(clock, CPU_INTERVAL);
        long firstMillis = clock.now().toEpochMilli();
        for (long tick = 0; !stopping; tick++) {
            ticker.await();
            var data = new TsbsCpuData(CPU_TABLE, firstHost, HOSTS_PER_WRITER, tick);
            // Counted, not read from the clock: after a late tick two rows could share a time.
            var reply = client.write(data.at(firstMillis + tick * CPU_INTERVAL.toMillis()));
            if (reply.isAcknowledged()) {
                cpuCounter.addRows(data.rowCount());
            } else {
                cpuCounter.addFailure(reply.error());
            }
        }
    }

    private void writeRehearsal() throws InterruptedException {
        var ticker = new FixedRateTicker(clock, CPU_INTERVAL);
        var data = new TsbsCpuData(REHEARSAL_TABLE, 0, REHEARSAL_HOSTS, 0);
        for (long millis = clock.now().toEpochMilli(); !stopping; millis++) {
            ticker.await();
            if (!isRehearsing) {
                continue;
            }
            var reply = client.write(data.at(millis));
            if (reply.isAcknowledged()) {
                rehearsalCounter.addRows(data.rowCount());
            } else {
                rehearsalCounter.addFailure(reply.error());
            }
        }
    }

    /// Begins or ends the writes to the table of the rehearsal.
    void rehearse(boolean isOn) {
        isRehearsing = isOn;
    }

    WriteCounter rehearsalCounter() {
        return rehearsalCounter;
    }

    private void writeMachine() throws InterruptedException {
        var metrics = new MachineMetrics(Path.of("/proc"));
        var ticker = new FixedRateTicker(clock, MACHINE_INTERVAL);
        while (!stopping) {
            ticker.await();
            var line = metrics.readLine(MACHINE_TABLE, clock.now());
            var reply = client.write(line.getBytes(StandardCharsets.UTF_8));
            if (reply.isAcknowledged()) {
                machineCounter.addRows(1);
            } else {
                machineCounter.addFailure(reply.error());
            }
        }
    }

    WriteCounter cpuCounter() {
        return cpuCounter;
    }

    WriteCounter machineCounter() {
        return machineCounter;
    }

    long rows() {
        return cpuCounter.rows() + machineCounter.rows();
    }

    /// Blocks until each writer has the reply to its last request.
    void stop() throws InterruptedException {
        stopping = true;
        for (var thread : threads) {
            thread.join();
        }
    }

    @Override
    public void close() {
        stopping = true;
        threads.forEach(Thread::interrupt);
        client.close();
    }
}
