package terrane.datanode.replica;

import terrane.core.time.Clock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/// Limits how many regions this datanode claims at a time. Without a limit, hundreds of claims
/// would share the connections to storage and the processors, so that each of them ran into its
/// timeout and was repeated.
public final class OpeningQueue {
    /// Two thirds of the connections to S3. A claim takes five requests one after the other, so at
    /// 30 ms each this opens about 150 regions in a second.
    public static final int TURNS_MAX = 32;

    /// One element for each free turn. Claims get them in the order in which they came.
    private final ArrayBlockingQueue<Boolean> free;

    private final AtomicLong progress = new AtomicLong();
    private final Clock clock;

    public OpeningQueue(int turnsMax, Clock clock) {
        this.free = new ArrayBlockingQueue<>(turnsMax, true);
        this.clock = clock;
        for (int i = 0; i < turnsMax; i++) {
            free.add(true);
        }
    }

    /// The right to use storage for one claim. Close it once.
    public final class Turn implements AutoCloseable {
        private Turn() {}

        /// The claim has got further.
        public void countProgress() {
            progress.incrementAndGet();
        }

        @Override
        public void close() {
            free.add(true);
        }
    }

    /// @return empty if no turn was free in time
    public Optional<Turn> await(Duration timeout) throws InterruptedException {
        return clock.poll(free, timeout) == null ? Optional.empty() : Optional.of(new Turn());
    }

    /// Grows as long as claims get further, so that waiting for a turn makes sense.
    public long progress() {
        return progress.get();
    }
}
