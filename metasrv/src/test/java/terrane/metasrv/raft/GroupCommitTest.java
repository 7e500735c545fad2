package terrane.metasrv.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeCodec;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.EntryCodec;
import terrane.core.time.Clock;
import terrane.core.time.SystemClock;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.stream.IntStream;

/// Shows which changes share an entry, and which result each of them gets. The test stands in for
/// the Raft log.
class GroupCommitTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long TERM = 7;

    /// The number of changes in each entry that has arrived at the log.
    private final LinkedBlockingQueue<Integer> arrived = new LinkedBlockingQueue<>();

    /// The log applies one entry for each permit.
    private final Semaphore permits = new Semaphore(0);

    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final StoppingClock clock = new StoppingClock();
    private final GroupCommit groupCommit = new GroupCommit(this::append, clock, TIMEOUT);

    /// Moves by a microsecond whenever it is read. A sleep lasts until the test ends it.
    private static final class StoppingClock implements Clock {
        private final Clock system = new SystemClock();
        private final AtomicLong nanos = new AtomicLong();
        private final Semaphore wakeUps = new Semaphore(0);

        @Override
        public long nanos() {
            return nanos.addAndGet(1_000);
        }

        @Override
        public Instant now() {
            return system.now();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            wakeUps.acquire();
        }

        @Override
        public boolean await(Condition condition, Duration duration) throws InterruptedException {
            return system.await(condition, duration);
        }

        @Override
        public <T> @Nullable T poll(BlockingQueue<T> queue, Duration duration)
                throws InterruptedException {
            return system.poll(queue, duration);
        }

        @Override
        public <T> T get(Future<T> future, Duration duration)
                throws InterruptedException, ExecutionException, TimeoutException {
            return system.get(future, duration);
        }
    }

    @AfterEach
    void close() {
        groupCommit.close();
        clients.shutdownNow();
    }

    /// Returns the seconds of each lease as its result, so that results can be told apart.
    private List<ChangeResult> append(long term, byte[] entry) throws InterruptedException {
        var changes = EntryCodec.decode(entry);
        arrived.add(changes.size());
        if (term != TERM) {
            throw notLeader();
        }
        permits.acquire();
        return changes.stream().map(GroupCommitTest::applied).toList();
    }

    private static ChangeResult applied(Change change) {
        if (change instanceof Change.RaiseLongestLease lease) {
            return new ChangeResult.Done(lease.lease().toSeconds());
        }
        if (change instanceof Change.Noop) {
            throw notLeader();
        }
        return new ChangeResult.Done(0);
    }

    private static TerraneException.NotLeader notLeader() {
        return new TerraneException.NotLeader(
                ErrorCode.NO_METASRV_LEADER, "not the leader", null, null);
    }

    private Future<ChangeResult> commit(Change change) {
        return commit(TERM, change);
    }

    private Future<ChangeResult> commit(long term, Change change) {
        return clients.submit(() -> groupCommit.commit(term, ChangeCodec.encode(change)));
    }

    private Future<ChangeResult> commit(long seconds) {
        return commit(new Change.RaiseLongestLease(Duration.ofSeconds(seconds)));
    }

    /// Puts one entry on its way, and has `count` changes wait for the next.
    private List<Future<ChangeResult>> commitWithPending(int count) throws Exception {
        var first = commit(1_000);
        assertThat(arrived.take()).isEqualTo(1);
        var results = new ArrayList<Future<ChangeResult>>(List.of(first));
        IntStream.range(0, count).forEach(i -> results.add(commit(i)));
        await().until(() -> groupCommit.pendingCount() == count);
        return results;
    }

    @Test
    void changesThatComeMeanwhileShareTheNextEntry() throws Exception {
        var outcomes = commitWithPending(64);
        permits.release(2);
        assertThat(outcomes.getFirst().get()).isEqualTo(new ChangeResult.Done(1_000));
        for (int i = 0; i < 64; i++) {
            assertThat(outcomes.get(i + 1).get()).isEqualTo(new ChangeResult.Done(i));
        }
        assertThat(arrived).containsExactly(64);
    }

    /// Commits a shared entry, and returns a change that waits for others afterwards.
    private Future<ChangeResult> commitAfterASharedEntry() throws Exception {
        var shared = commitWithPending(2);
        permits.release(100);
        assertThat(arrived.take()).isEqualTo(2);
        shared.getLast().get();
        var waiting = commit(5);
        await().until(clock.wakeUps::hasQueuedThreads);
        return waiting;
    }

    @Test
    void changeWaitsForOthersOnlyShortlyAfterASharedEntry() throws Exception {
        var first = commitAfterASharedEntry();
        var _ = commit(6);
        await().until(() -> groupCommit.pendingCount() == 1);
        clock.wakeUps.release();
        assertThat(first.get()).isEqualTo(new ChangeResult.Done(5));
        assertThat(arrived.take()).isEqualTo(2);

        clock.wakeUps.release(); // for one more
        commit(7).get();
        clock.nanos.addAndGet(Duration.ofSeconds(1).toNanos());

        assertThat(commit(8).get()).isEqualTo(new ChangeResult.Done(8));
    }

    @Test
    void closingFailsAChangeThatWaitsForOthers() throws Exception {
        var waiting = commitAfterASharedEntry();

        groupCommit.close();

        assertThatThrownBy(waiting::get).hasRootCauseInstanceOf(InterruptedException.class);
    }

    @Test
    void changeJoinsNoEntryThatWasSentBefore() throws Exception {
        var outcomes = commitWithPending(1);
        permits.release();
        outcomes.getFirst().get();
        assertThat(arrived.take()).isEqualTo(1);
        assertThat(outcomes.getLast().isDone()).isFalse();
        permits.release();
        assertThat(outcomes.getLast().get()).isEqualTo(new ChangeResult.Done(0));
    }

    private static List<Change.FlushedTo> flushed(int regions) {
        return IntStream.range(0, regions)
                .mapToObj(i -> new Change.FlushedTo(new RegionId(i), new WalOffset(i)))
                .toList();
    }

    @Test
    void entryIsNoLargerThanTheLogTakes() throws Exception {
        var outcomes = new ArrayList<>(commitWithPending(0));
        int bytes = ChangeCodec.encode(new Change.CommitFlushed(flushed(1_000))).length / 1_000;
        var large = new Change.CommitFlushed(flushed(GroupCommit.ENTRY_BYTES_MAX * 2 / 5 / bytes));
        for (int i = 0; i < 3; i++) {
            outcomes.add(commit(large)); // two fit
        }
        await().until(() -> groupCommit.pendingCount() == 3);
        permits.release(3);
        clock.wakeUps.release();
        for (var each : outcomes) {
            each.get();
        }
        assertThat(arrived).containsExactly(2, 1);
    }

    @Test
    void everyChangeOfARefusedEntryIsRefused() throws Exception {
        var outcomes = commitWithPending(0);
        var refused = List.of(commit(new Change.Noop()), commit(new Change.Noop()));
        await().until(() -> groupCommit.pendingCount() == 2);
        permits.release(2);
        outcomes.getFirst().get();
        for (var each : refused) {
            assertThatThrownBy(each::get).hasCauseInstanceOf(TerraneException.NotLeader.class);
        }
    }

    @Test
    void changesOfALeadershipThatIsOverAreNotSentWithThoseOfTheNext() throws Exception {
        var outcomes = commitWithPending(0);
        var late = commit(TERM - 1, new Change.RaiseLongestLease(Duration.ofSeconds(1)));
        await().until(() -> groupCommit.pendingCount() == 1);
        outcomes.add(commit(2));
        await().until(() -> groupCommit.pendingCount() == 2);
        permits.release(2);
        assertThatThrownBy(late::get).hasCauseInstanceOf(TerraneException.NotLeader.class);
        assertThat(outcomes.getLast().get()).isEqualTo(new ChangeResult.Done(2));
        assertThat(arrived).containsExactly(1, 1);
    }

    @Test
    void changesThatArePendingAtTheEndHaveAnUnknownOutcome() throws Exception {
        var outcomes = commitWithPending(2);
        groupCommit.close();
        for (var each : outcomes) {
            assertThatThrownBy(each::get).hasCauseInstanceOf(TerraneException.Uncertain.class);
        }
        assertThatThrownBy(() -> commit(3).get())
                .hasCauseInstanceOf(TerraneException.Uncertain.class);
    }
}
