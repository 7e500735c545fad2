package terrane.sim.log;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.wal.WalErrors;
import terrane.engine.wal.Wal;
import terrane.sim.world.SimProcess;
import terrane.sim.world.WaitPoint;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The log, as seen by one simulated process.
public final class SimWal implements Wal {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    private final SimBroker broker;
    private final SimProcess process;
    private final Duration deliveryTimeout;
    private boolean closed;

    /// @param deliveryTimeout after this time the outcome of an append is unknown
    public SimWal(SimBroker broker, SimProcess process, Duration deliveryTimeout) {
        this.broker = broker;
        this.process = process;
        this.deliveryTimeout = deliveryTimeout;
    }

    @Override
    public Producer producer(WalPartition partition) {
        try {
            call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TerraneException.Unavailable(
                    ErrorCode.SHUTTING_DOWN, "interrupted", Duration.ZERO, e);
        }
        return new SimProducer(broker, broker.partition(partition), process, deliveryTimeout);
    }

    @Override
    public Reader reader(WalPartition partition, WalOffset from) {
        return new SimReader(broker, broker.partition(partition), process, from);
    }

    @Override
    public WalOffset end(WalPartition partition) throws InterruptedException {
        var result = new ArrayList<WalOffset>();
        call(() -> {
            if (broker.has(partition)) {
                result.add(broker.partition(partition).end());
            }
        });
        return result.stream().findFirst().orElseThrow(() -> missing(partition.topic()));
    }

    @Override
    public String topicId(String topic) throws InterruptedException {
        call();
        return broker.topicId(topic).orElseThrow(() -> missing(topic));
    }

    private static TerraneException missing(String topic) {
        return WalErrors.lost(topic, "it does not exist");
    }

    private void call() throws InterruptedException {
        call(() -> {});
    }

    /// Sends a request to the brokers, and retries while they do not reply.
    private void call(Runnable effect) throws InterruptedException {
        long deadline = process.clock().nanosAfter(REPLY_TIMEOUT);
        while (!closed) {
            if (tryCall(effect)) {
                return;
            }
            if (process.clock().passed(deadline)) {
                break;
            }
            process.clock().sleep(Duration.ofMillis(100));
        }
        throw TerraneException.unavailable(
                closed ? ErrorCode.SHUTTING_DOWN : ErrorCode.WAL_UNAVAILABLE, "no result");
    }

    private boolean tryCall(Runnable effect) throws InterruptedException {
        var waitPoint = new WaitPoint();
        List<Boolean> replies = new ArrayList<>();
        broker.world()
                .after(
                        broker.delayNanos(),
                        () -> {
                            if (broker.isReachableFrom(process)
                                    && replies.isEmpty()
                                    && !waitPoint.isWoken()) {
                                effect.run();
                                replies.add(true);
                            }
                            broker.world().after(broker.delayNanos(), waitPoint::wake);
                        });
        waitPoint.await();
        return !replies.isEmpty() && broker.canReplyTo(process);
    }

    @Override
    public void close() {
        closed = true;
    }
}
