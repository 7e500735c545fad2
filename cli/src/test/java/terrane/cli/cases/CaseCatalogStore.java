package terrane.cli.cases;

import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeCodec;
import terrane.core.catalog.ChangeResult;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// A catalog in memory whose only member always leads. It encodes and decodes every change, as the
/// Raft log would.
final class CaseCatalogStore implements CatalogStore {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Catalog catalog = new Catalog();
    private final Member self;
    private final Clock clock;

    CaseCatalogStore(Member self, Clock clock) {
        this.self = self;
        this.clock = clock;
    }

    @Override
    public ChangeResult commit(Change change) {
        lock.lock();
        try {
            changed.signalAll();
            return catalog.apply(ChangeCodec.decode(ChangeCodec.encode(change)));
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
        return List.of(self);
    }

    @Override
    public OptionalLong leadingTerm() {
        return OptionalLong.of(1);
    }

    @Override
    public Optional<Member> leader() {
        return Optional.of(self);
    }

    @Override
    public void close() {}
}
