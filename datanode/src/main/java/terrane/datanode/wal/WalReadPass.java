package terrane.datanode.wal;

import org.jspecify.annotations.Nullable;

import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.wal.WalRecordCodec;
import terrane.engine.wal.Wal;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Reads a partition once, with one consumer, for all regions that have joined.
///
/// Until the pass first reaches the log's end, it *replays*. If a region joins a replay and needs
/// older records, the pass goes back to them. It then reads some records twice, but no second pass
/// has to read the rest. Regions that have received a record do not get it again.
final class WalReadPass {
    private static final System.Logger LOG = System.getLogger(WalReadPass.class.getName());
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    /// Each time, the pass reads again at most what it has read before. So a replay reads a
    /// partition at most four times, however many regions join. Later ones wait for the next pass.
    private static final int REWINDS_MAX = 3;

    /// Kafka's next reply may be intact, so this many must be damaged before the regions are told.
    private static final int DAMAGED_MAX = 3;

    private final WalClientPool clients;
    private final WalPartition partition;
    private final ReentrantLock lock;

    /// One for each region that has joined.
    private final Map<RegionId, WalSubscription> subscriptions = new HashMap<>();

    private WalOffset damagedAt = WalOffset.ZERO;
    private int damagedCount;

    private WalOffset position = WalOffset.ZERO;

    /// Whether the reader is somewhere else than at `position`.
    private boolean needsSeek = true;

    private boolean hasStarted;
    private boolean isReplaying = true;
    private int rewinds;
    private Wal.@Nullable Reader reader;

    WalReadPass(WalClientPool clients, WalPartition partition, ReentrantLock lock) {
        this.clients = clients;
        this.partition = partition;
        this.lock = lock;
    }

    // ------------------------------------------------------------ the caller holds the lock

    boolean isEmpty() {
        return subscriptions.isEmpty();
    }

    boolean isReplaying() {
        return isReplaying;
    }

    WalOffset position() {
        return position;
    }

    Optional<WalSubscription> find(RegionId region) {
        return Optional.ofNullable(subscriptions.get(region));
    }

    List<WalSubscription> subscriptions() {
        return List.copyOf(subscriptions.values());
    }

    /// Whether regions have joined and the reading has not started.
    boolean isReadyToStart() {
        return !hasStarted && !subscriptions.isEmpty();
    }

    /// From now on, a region that needs older records makes the pass go back.
    void start() {
        hasStarted = true;
    }

    /// Adds a region, unless this pass cannot deliver everything that the region needs.
    boolean tryAdd(WalSubscription subscription) {
        if (subscriptions.isEmpty()) {
            hasStarted = false;
            isReplaying = true;
            rewinds = 0;
            moveTo(subscription.next());
        } else if (subscription.next().isBelow(position)) {
            if (hasStarted && (!isReplaying || rewinds == REWINDS_MAX)) {
                return false;
            }
            rewinds += hasStarted ? 1 : 0;
            moveTo(subscription.next());
        }
        subscriptions.put(subscription.region(), subscription);
        return true;
    }

    /// Takes over the regions of another pass, if that has read as far as this one.
    boolean tryMerge(WalReadPass other) {
        if (!subscriptions.isEmpty() && other.position.isBelow(position)) {
            return false;
        }
        if (subscriptions.isEmpty()) {
            hasStarted = true;
            isReplaying = other.isReplaying;
            moveTo(other.position);
        }
        subscriptions.putAll(other.subscriptions);
        other.subscriptions.clear();
        return true;
    }

    void remove(WalSubscription subscription) {
        subscriptions.remove(subscription.region(), subscription);
    }

    private void moveTo(WalOffset offset) {
        position = offset;
        needsSeek = true;
        wakeUp();
    }

    /// Ends a poll that waits for records.
    void wakeUp() {
        if (reader != null) {
            reader.wakeup();
        }
    }

    // ------------------------------------------------------------ the pass's own thread

    /// Polls once and delivers the records. Blocks for a moment if there are none.
    void readOnce() throws InterruptedException {
        var source = openReader();
        var entries = source.poll(POLL_TIMEOUT);
        clients.metrics().countRead(bytes(entries));
        var end = source.lastKnownEnd();
        Map<RegionId, WalSubscription> now;
        lock.lock();
        try {
            if (needsSeek) {
                return; // the pass has moved while it polled, and reads elsewhere now
            }
            position = source.position();
            isReplaying &= end.isEmpty() || position.isBelow(end.get());
            now = new HashMap<>(subscriptions); // Map.copyOf has another order in each process
        } finally {
            lock.unlock();
        }
        for (var entry : entries) {
            deliver(entry, now);
        }
        for (var subscription : now.values()) {
            subscription.advance(source.position(), end);
        }
    }

    private void deliver(Wal.Entry entry, Map<RegionId, WalSubscription> to)
            throws InterruptedException {
        var owner = WalRecordCodec.ownerOf(entry.record(), clients.cluster());
        if (owner.isEmpty()) {
            clients.metrics().countForeignRecord();
            LOG.log(
                    Level.WARNING,
                    "skipped a record that no datanode of this cluster wrote; use the topic for"
                            + " this cluster only:"
                            + " partition={0} offset={1} bytes={2}",
                    partition,
                    entry.offset(),
                    entry.record().length);
            return;
        }
        var subscription = to.get(owner.get());
        if (subscription != null) {
            subscription.deliver(entry);
        }
    }

    private static long bytes(List<Wal.Entry> entries) {
        long bytes = 0;
        for (var entry : entries) {
            bytes += entry.record().length;
        }
        return bytes;
    }

    private Wal.Reader openReader() {
        var source = reader;
        if (source == null) {
            source = clients.wal().reader(partition, firstPosition());
        }
        lock.lock();
        try {
            reader = source;
            if (needsSeek) { // also if a region joined while the reader was opened
                source.seek(position);
                needsSeek = false;
            }
            return source;
        } finally {
            lock.unlock();
        }
    }

    private WalOffset firstPosition() {
        lock.lock();
        try {
            return position;
        } finally {
            lock.unlock();
        }
    }

    /// The log does not have the records at this position. The regions that need them fail; the
    /// others go on.
    void onLost(TerraneException cause) {
        closeReader();
        var behind = new ArrayList<WalSubscription>();
        lock.lock();
        try {
            for (var member : subscriptions.values()) {
                if (!position.isBelow(member.next())) {
                    behind.add(member);
                }
            }
            if (behind.isEmpty()) {
                behind.addAll(subscriptions.values());
            }
            behind.forEach(this::remove);
            subscriptions.values().stream()
                    .map(WalSubscription::next)
                    .min(WalOffset::compareTo)
                    .ifPresent(this::moveTo);
        } finally {
            lock.unlock();
        }
        behind.forEach(member -> member.fail(cause));
    }

    /// A reply of Kafka contradicts its own checksum. A new reader requests it again.
    void onDamage(TerraneException cause) {
        closeReader();
        clients.metrics().countDamagedRead();
        List<WalSubscription> waiting;
        WalOffset at;
        lock.lock();
        try {
            at = position;
            waiting = subscriptions();
        } finally {
            lock.unlock();
        }
        damagedCount = at.equals(damagedAt) ? damagedCount + 1 : 1;
        damagedAt = at;
        if (damagedCount == DAMAGED_MAX) {
            LOG.log(
                    Level.ERROR,
                    "the log is damaged; reading is tried again until it succeeds: {0}",
                    cause.text());
        }
        if (damagedCount >= DAMAGED_MAX) {
            waiting.forEach(member -> member.stall(at, cause));
        }
    }

    void closeReader() {
        Wal.@Nullable Reader source;
        lock.lock();
        try {
            source = reader;
            reader = null;
            needsSeek = true;
        } finally {
            lock.unlock();
        }
        if (source != null) {
            source.close();
        }
    }
}
