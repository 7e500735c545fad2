package terrane.metasrv.raft;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeCodec;
import terrane.core.catalog.ChangeResult;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// A catalog of a single member, in memory. It leads until [#leads] says otherwise. It encodes and
/// decodes every change, as the Raft log would.
public final class LoneCatalogStore implements CatalogStore {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Catalog catalog = new Catalog();
    private final List<Change> changes = new ArrayList<>();
    private final Clock clock;
    private final AtomicInteger leaderChecks = new AtomicInteger();
    private boolean leads = true;
    private volatile Optional<Member> followed = Optional.empty();

    public LoneCatalogStore(Clock clock) {
        this.clock = clock;
    }

    /// While it does not lead, it refuses changes.
    public void leads(boolean leads) {
        lock.lock();
        try {
            this.leads = leads;
        } finally {
            lock.unlock();
        }
    }

    /// From now on it names that member as the leader.
    public void follows(Member leader) {
        followed = Optional.of(leader);
    }

    @Override
    public void electIfLeaderHasEnded() {
        leaderChecks.incrementAndGet();
    }

    /// How often [#electIfLeaderHasEnded] was called.
    public int leaderChecks() {
        return leaderChecks.get();
    }

    /// All changes so far.
    public List<Change> changes() {
        lock.lock();
        try {
            return List.copyOf(changes);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public ChangeResult commit(Change change) {
        lock.lock();
        try {
            if (!leads) {
                throw new TerraneException.NotLeader(
                        ErrorCode.NO_METASRV_LEADER, "does not lead", null, null);
            }
            var decoded = ChangeCodec.decode(ChangeCodec.encode(change));
            changes.add(decoded);
            var changeResult = catalog.apply(decoded);
            changed.signalAll();
            return changeResult;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public <T> T read(Function<Catalog, T> reader) {
        lock.lock();
        try {
            return reader.apply(catalog);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean awaitChange(long version, Duration timeout) throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        lock.lock();
        try {
            while (catalog.version() <= version && !clock.passed(deadline)) {
                clock.await(changed, clock.until(deadline));
            }
            return catalog.version() > version;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public List<Member> members() {
        return List.of();
    }

    @Override
    public OptionalLong leadingTerm() {
        lock.lock();
        try {
            return leads ? OptionalLong.of(1) : OptionalLong.empty();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Optional<Member> leader() {
        return followed;
    }

    @Override
    public void close() {
        leads(false);
    }
}
