package terrane.frontend.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;

class LeaseSchedulerTest {
    private static final ObjectKey KEY = new ObjectKey(ObjectKey.Kind.LEASE, TableName.of("group"));

    @Test
    void jobRunsOnceAtATimeAndHasEndedWhenTheSchedulerStops() throws InterruptedException {
        var events = new LinkedBlockingQueue<String>();
        Runnable task =
                () -> {
                    try {
                        events.add("began");
                        new CountDownLatch(1).await();
                    } catch (InterruptedException e) {
                        events.add("ended");
                    }
                };
        var jobs =
                new LeasedJobs() {
                    @Override
                    public List<Job> due() {
                        return List.of(new Job(KEY, task));
                    }

                    @Override
                    public void giveBack() {
                        events.add("given back");
                    }
                };
        var scheduler = new LeaseScheduler(jobs, new SystemClock());
        scheduler.startDue();
        assertThat(events.take()).isEqualTo("began");
        scheduler.startDue();
        scheduler.stop();
        assertThat(events).containsExactlyInAnyOrder("ended", "given back");
    }

    @Test
    void leaseExpiresOnlyIfItIsNotRenewed() {
        var watch = new LeaseWatch();
        var time = Duration.ofNanos(10);
        var holder = new UUID(1, 2);
        var renewed = new CatalogObject.GroupLease(KEY.name(), holder, 1);
        assertThat(
                        watch.isUnchangedFor(
                                new CatalogObject.GroupLease(KEY.name(), holder, 0), time, 100))
                .isFalse();
        assertThat(watch.isUnchangedFor(renewed, time, 110)).isFalse();
        assertThat(watch.isUnchangedFor(renewed, time, 119)).isFalse();
        assertThat(watch.isUnchangedFor(renewed, time, 120)).isTrue();
        watch.restart(KEY);
        assertThat(watch.isUnchangedFor(renewed, time, 121)).isFalse();
    }
}
