package terrane.datanode.cardinality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.cardinality.SeriesCount;
import terrane.core.cardinality.SeriesHash;
import terrane.core.cardinality.SeriesLimit;
import terrane.core.time.SystemClock;
import terrane.wire.message.RegionRequest;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

class RegionLimiterTest {
    private static final RegionId REGION = new TableId(1).region(0);
    private static final byte REFUSED = SeriesLimit.METRIC_SERIES.tag();

    private final RegionLimiter limiter = new RegionLimiter(REGION, new SystemClock());
    private final AtomicInteger readings = new AtomicInteger();

    /// Has the series 1 and 2.
    private void stored(StoredSeriesReader.Receiver receiver) {
        readings.incrementAndGet();
        receiver.accept("m", SeriesHash.of("1"), Duration.ZERO);
        receiver.accept("m", SeriesHash.of("2"), Duration.ZERO);
    }

    /// With room for two series.
    private byte[] admit(
            boolean isStrict, RegionLimiter.Source source, long bytesMax, String... series)
            throws InterruptedException {
        var metric =
                new RegionRequest.MetricSeries(
                        "m",
                        new SeriesCount(2, 9),
                        Arrays.stream(series).mapToLong(SeriesHash::of).toArray());
        var request =
                new RegionRequest.AdmitSeries(
                        REGION, new Epoch(1), SeriesCount.UNLIMITED, isStrict, List.of(metric));
        return limiter.admit(request, source, bytesMax).refusals();
    }

    @Test
    void strictRequestWaitsForTheStoredSeries() throws InterruptedException {
        assertThat(admit(true, this::stored, Long.MAX_VALUE, "3", "1", "2"))
                .containsExactly(REFUSED, 0, 0);
        assertThat(admit(true, this::stored, Long.MAX_VALUE, "3")).containsExactly(REFUSED);
        assertThat(readings).hasValue(1);
    }

    @Test
    void defaultsReadTheStoredSeriesOnlyBeforeTheFirstRefusal() throws InterruptedException {
        assertThat(admit(false, this::stored, Long.MAX_VALUE, "3", "4")).containsOnly(0);
        assertThat(readings).hasValue(0);
        assertThat(admit(false, this::stored, Long.MAX_VALUE, "1")).containsOnly(0);
        var next = new AtomicInteger(5);
        await().until(() ->
                admit(false, this::stored, Long.MAX_VALUE, "" + next.incrementAndGet())[0]
                        == REFUSED);
        assertThat(admit(false, this::stored, Long.MAX_VALUE, "1", "2", "3", "4")).containsOnly(0);
    }

    @Test
    void nothingIsRefusedIfTheStoredSeriesCannotBeRead() throws InterruptedException {
        RegionLimiter.Source failing =
                _ -> {
                    throw TerraneException.unavailable(ErrorCode.STORAGE_UNAVAILABLE, "away");
                };
        assertThat(admit(true, failing, Long.MAX_VALUE, "3", "4", "1", "2")).containsOnly(0);
    }

    @Test
    void nothingIsRefusedIfTheStoredSeriesDoNotFitIntoMemory() throws InterruptedException {
        assertThat(admit(true, this::stored, 1, "3", "4", "1", "2")).containsOnly(0);
        assertThat(admit(true, this::stored, Long.MAX_VALUE, "3", "4", "1", "2")).containsOnly(0);
    }
}
