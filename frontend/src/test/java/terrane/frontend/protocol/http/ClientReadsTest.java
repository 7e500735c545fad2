package terrane.frontend.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.frontend.SleepClock;

import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.SynchronousQueue;

class ClientReadsTest {
    private final SleepClock clock = new SleepClock();
    private final BlockingQueue<Callable<byte[]>> events = new SynchronousQueue<>();
    private final ClientReads reads = new ClientReads(this::next, clock);

    private byte[] next() {
        try {
            return events.take().call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theNextRequestIsKeptAndATimeoutMeansNothing() throws Exception {
        assertThat(reads.hasLeft()).isFalse();
        events.put(() -> {
            throw new SocketTimeoutException();
        });
        await().until(() -> !reads.hasLeft() && events.offer(() -> new byte[] {7}));

        assertThat(reads.hasLeft()).isFalse();
        assertThat(reads.get()).containsExactly(7);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1000, true"})
    void aClientThatClosesItsSideAtOnceHasNotLeft(long millis, boolean hasLeft) throws Exception {
        assertThat(reads.hasLeft()).isFalse();

        events.put(() -> {
            clock.sleep(Duration.ofMillis(millis));
            return null;
        });

        assertThat(reads.get()).isNull();
        assertThat(reads.hasLeft()).isEqualTo(hasLeft);
    }
}
