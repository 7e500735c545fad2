package terrane.metasrv.heartbeat;

import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.balance.AverageLoad;
import terrane.wire.message.DatanodeRequest.Measurement;
import terrane.wire.message.DatanodeRequest.RegionWork;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Knows how many processors each region keeps busy. A datanode cannot measure that for each
/// region, so a region gets the part of the datanode's processor time that it has of the datanode's
/// work. So the loads of all regions sum up to what the datanodes really use.
///
/// Thread-safe. Lives for one leadership.
public final class RegionLoads {
    /// How much work it is to read one row, as a part of the work to write one.
    private static final double SCAN_WORK = 0.01;

    private static final double NANOS_PER_SECOND = 1e9;

    /// The latest measurement of each datanode, without its regions.
    private final Map<PeerId, NodeMeasurement> nodes = new HashMap<>();

    private final Map<RegionId, Numbers> regions = new HashMap<>();

    /// The work of each datanode in a second, by its process.
    private final Map<ProcessName, Map<PeerId, Double>> processes = new HashMap<>();

    /// @param host where the datanode runs, so that processes of several hosts are told apart
    public record NodeMeasurement(Node node, String host, Measurement measurement) {
        private double workPerSecond() {
            double seconds = seconds(measurement);
            double sum = 0;
            for (var region : measurement.regions()) {
                sum += work(region);
            }
            return seconds == 0 ? 0 : sum / seconds;
        }

        private NodeMeasurement withoutRegions() {
            var m = measurement;
            return new NodeMeasurement(
                    node,
                    host,
                    new Measurement(m.period(), m.cpu(), m.freeMemoryBytes(), List.of()));
        }

        private ProcessName process() {
            return new ProcessName(host, measurement.cpu().processId());
        }
    }

    private record ProcessName(String host, long id) {}

    /// @param latest from the datanode that led the region then
    public record RegionLoad(AverageLoad average, RegionWork latest) {}

    /// A [RegionLoad] that changes in place. With new objects for each measurement, the garbage
    /// collector would copy those of all regions again and again.
    private static final class Numbers {
        private double recent;
        private double lasting;
        private double measuredSeconds;
        private long writtenRows;
        private long scannedRows;
        private long writtenBytes;
        private long rowCount;
        private long memoryBytes;
        private int fileCount;
        private long cachedBytes;

        private AverageLoad average() {
            return new AverageLoad(recent, lasting, measuredSeconds);
        }

        private void set(AverageLoad average, RegionWork latest) {
            recent = average.recent();
            lasting = average.lasting();
            measuredSeconds = average.measuredSeconds();
            writtenRows = latest.writtenRows();
            scannedRows = latest.scannedRows();
            writtenBytes = latest.writtenBytes();
            rowCount = latest.rowCount();
            memoryBytes = latest.memoryBytes();
            fileCount = latest.fileCount();
            cachedBytes = latest.cachedBytes();
        }

        private RegionLoad load(RegionId region) {
            return new RegionLoad(
                    average(),
                    new RegionWork(
                            region,
                            writtenRows,
                            scannedRows,
                            writtenBytes,
                            rowCount,
                            memoryBytes,
                            fileCount,
                            cachedBytes));
        }
    }

    private static double seconds(Measurement measurement) {
        return measurement.period().toNanos() / NANOS_PER_SECOND;
    }

    private static double work(RegionWork region) {
        return region.writtenRows() + SCAN_WORK * region.scannedRows();
    }

    synchronized void add(NodeMeasurement latest) {
        var peer = latest.node().peer();
        var earlier = nodes.put(peer, latest.withoutRegions());
        if (earlier != null) {
            processes.computeIfPresent(
                    earlier.process(),
                    (_, peers) -> {
                        peers.remove(peer);
                        return peers.isEmpty() ? null : peers;
                    });
        }
        processes
                .computeIfAbsent(latest.process(), _ -> new TreeMap<>())
                .put(peer, latest.workPerSecond());
        var measurement = latest.measurement();
        double seconds = seconds(measurement);
        double work = processWork(latest) * seconds;
        double busy = measurement.cpu().busy().toNanos() / NANOS_PER_SECOND;
        for (var region : measurement.regions()) {
            var numbers = regions.computeIfAbsent(region.region(), _ -> new Numbers());
            var average = numbers.average();
            double processors =
                    work == 0 || seconds == 0 ? 0 : busy / seconds * work(region) / work;
            numbers.set(seconds == 0 ? average : average.and(processors, seconds), region);
        }
    }

    /// The work for each second of all datanodes in the process: with `terrane up` there are
    /// several, and each of them reports the processor time of the whole process.
    private double processWork(NodeMeasurement latest) {
        return processes.getOrDefault(latest.process(), Map.of()).values().stream()
                .mapToDouble(Double::doubleValue)
                .sum();
    }

    /// The latest measurement, without its regions; empty if this incarnation has not reported to
    /// this leader.
    public synchronized Optional<Measurement> node(Node node) {
        return Optional.ofNullable(nodes.get(node.peer()))
                .filter(latest -> latest.node().equals(node))
                .map(NodeMeasurement::measurement);
    }

    /// Empty if no datanode has reported the region to this leader.
    public synchronized Optional<RegionLoad> region(RegionId region) {
        return Optional.ofNullable(regions.get(region)).map(numbers -> numbers.load(region));
    }

    /// In the order of their ids.
    public List<RegionLoad> all() {
        return copy().stream()
                .sorted(Comparator.comparing(load -> load.latest().region()))
                .toList();
    }

    /// All heartbeats wait while this runs.
    private synchronized List<RegionLoad> copy() {
        return regions.entrySet().stream()
                .map(entry -> entry.getValue().load(entry.getKey()))
                .toList();
    }

    synchronized void forget(Set<RegionId> dropped) {
        regions.keySet().removeAll(dropped);
    }
}
