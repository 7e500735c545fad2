package terrane.sim.log;

import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.engine.wal.Wal;
import terrane.sim.world.SimProcess;
import terrane.sim.world.WaitPoint;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// One partition: its records in order, and the readers that wait for more.
public final class SimPartition {
    private static final int POLL_RECORDS_MAX = 50;

    private final SimBroker broker;
    private final WalPartition name;

    private final TreeMap<Long, byte[]> records = new TreeMap<>();

    private final List<WaitPoint> readers = new ArrayList<>();
    private final String topicId;
    private boolean isLost;
    private long floor;
    private long end;
    private int gapPercent;

    SimPartition(SimBroker broker, WalPartition name, String topicId) {
        this.topicId = topicId;
        this.broker = broker;
        this.name = name;
    }

    String topicId() {
        return topicId;
    }

    /// From now on its producers and readers get no reply.
    void lose() {
        isLost = true;
    }

    boolean isLost() {
        return isLost;
    }

    void setGapPercent(int percent) {
        gapPercent = percent;
    }

    void sent(byte[] record, SimProcess by) {
        broker.sent(name, record, by);
    }

    WalOffset append(byte[] record, SimProcess by) {
        if (broker.world().random().percent(gapPercent)) {
            end += 1 + broker.world().random().below(3);
        }
        long at = end++;
        records.put(at, record);
        broker.landed(name, new WalOffset(at), record, by);
        wakeReaders();
        return new WalOffset(at);
    }

    /// Appends an unreadable record, without telling the observers, because they could not read it
    /// either.
    public WalOffset appendUnreadable(byte[] record) {
        long at = end++;
        records.put(at, record);
        broker.world().trace().add(record);
        wakeReaders();
        return new WalOffset(at);
    }

    private void wakeReaders() {
        var waiting = List.copyOf(readers);
        readers.clear();
        for (var reader : waiting) {
            broker.world().after(broker.delayNanos(), reader::wake);
        }
    }

    void prune(WalOffset below) {
        floor = Math.max(floor, Math.min(below.value(), end));
    }

    long floor() {
        return floor;
    }

    public WalOffset end() {
        return new WalOffset(end);
    }

    List<Wal.Entry> read(long from) {
        return records.tailMap(from, true).entrySet().stream()
                .limit(POLL_RECORDS_MAX)
                .map(entry -> new Wal.Entry(new WalOffset(entry.getKey()), entry.getValue()))
                .toList();
    }

    void wakeWhenGrown(WaitPoint reader) {
        readers.add(reader);
    }
}
