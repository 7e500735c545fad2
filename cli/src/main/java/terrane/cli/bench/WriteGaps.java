package terrane.cli.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds in the writers' acknowledgements how long the slowest writer waited.
final class WriteGaps {
    private WriteGaps() {}

    /// Returns for each change of leader the longest time from a writer's last acknowledgement
    /// under an earlier epoch to its first under the new one.
    ///
    /// @return by the new epoch; a writer that was never acknowledged under it does not count
    static SortedMap<Long, Long> byEpoch(List<AckTimeline> writers) {
        var worst = new TreeMap<Long, Long>();
        for (var writer : writers) {
            for (int i = 1; i < writer.size(); i++) {
                if (writer.epoch(i) != writer.epoch(i - 1)) {
                    worst.merge(writer.epoch(i), writer.nanos(i) - writer.nanos(i - 1), Math::max);
                }
            }
        }
        return worst;
    }

    /// Returns when the last writer was first acknowledged under each epoch, except for the first
    /// epoch of each writer.
    static SortedMap<Long, Long> lastArrivals(List<AckTimeline> writers) {
        var last = new TreeMap<Long, Long>();
        for (var writer : writers) {
            for (int i = 1; i < writer.size(); i++) {
                if (writer.epoch(i) != writer.epoch(i - 1)) {
                    last.merge(writer.epoch(i), writer.nanos(i), Math::max);
                }
            }
        }
        return last;
    }

    /// Returns for each of these moments the longest time between the two acknowledgements of a
    /// writer around it.
    static List<Long> around(List<Long> instants, List<AckTimeline> writers) {
        var worst = new ArrayList<Long>();
        for (long instant : instants) {
            long longest =
                    writers.stream().mapToLong(each -> each.gapAround(instant)).max().orElse(-1);
            if (longest >= 0) {
                worst.add(longest);
            }
        }
        return worst;
    }

    /// Returns for each change of leader when the first writer was last acknowledged by the old
    /// one. So the write gaps of all writers end later.
    static List<Long> handovers(List<AckTimeline> writers) {
        var first = new TreeMap<Long, Long>();
        for (var writer : writers) {
            for (int i = 1; i < writer.size(); i++) {
                if (writer.epoch(i) != writer.epoch(i - 1)) {
                    first.merge(writer.epoch(i), writer.nanos(i - 1), Math::min);
                }
            }
        }
        return List.copyOf(first.values());
    }

    /// Returns for the 50 ms after each of these moments the longest time between two
    /// acknowledgements of a writer.
    static List<Long> inWindows(List<Long> instants, List<AckTimeline> writers) {
        var worst = new ArrayList<Long>();
        for (long from : instants) {
            long to = from + WriteWindows.WINDOW_NANOS;
            worst.add(
                    writers.stream().mapToLong(each -> each.longestGap(from, to)).max().orElse(0));
        }
        return worst;
    }
}
