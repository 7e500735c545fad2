package terrane.query.plan;

import terrane.core.scan.TimeRange;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// Finds the times at which a condition may hold. Each round is told in which of some cells of time
/// it may, and the next divides those at the edges. A round takes two milliseconds, so the first
/// has fine cells near the present, where most edges lie. All times are seconds.
public final class CellSearch {
    /// The columns of the cells: the second at which one begins, and its first and last time.
    public static final String CELL = "__cell";

    public static final String FIRST = "__first";
    public static final String LAST = "__last";

    /// From 1901 to 2174. Times with nanoseconds reach further on both sides.
    private static final TimeRange SEARCHED = new TimeRange(-1L << 31, (3L << 31) - 1);

    /// It divides a day and an hour, so that none of the finest cells lies across two.
    private static final long FINEST_SECONDS = 16;

    /// A cell of the first round has this part of its distance from the present.
    private static final int PAST_SHARE = 16;

    private static final int FUTURE_SHARE = 2;

    /// About so many cells make each later round.
    private static final int ROUND_CELLS = 512;

    /// At the end of a long run, reading a shorter time costs less than another round.
    private static final long EDGE_SECONDS_MAX = 3_600;

    /// Such a run may pass only because its cells are too coarse.
    private static final int SHORT_RUN_CELLS = 4;

    /// With more edges the condition is periodic, and would spare few files.
    private static final int EDGES_MAX = 16;

    private final List<TimeRange> found =
            new ArrayList<>(
                    List.of(
                            new TimeRange(Long.MIN_VALUE, SEARCHED.from() - 1),
                            new TimeRange(SEARCHED.to() + 1, Long.MAX_VALUE)));

    private List<TimeRange> cells = new ArrayList<>();

    public CellSearch(Instant present) {
        long centre =
                Math.clamp(present.getEpochSecond(), 0, SEARCHED.to())
                        / FINEST_SECONDS
                        * FINEST_SECONDS;
        for (long end = centre; end > SEARCHED.from(); end = cells.getLast().from()) {
            long from = end - whole((centre - end) / PAST_SHARE);
            cells.add(new TimeRange(Math.max(from, SEARCHED.from()), end - 1));
        }
        Collections.reverse(cells);
        for (long from = centre; from <= SEARCHED.to(); from = cells.getLast().to() + 1) {
            long end = from + whole((from - centre) / FUTURE_SHARE);
            cells.add(new TimeRange(from, Math.min(end - 1, SEARCHED.to())));
        }
    }

    /// A length of one or more of the finest cells.
    private static long whole(long seconds) {
        return Math.max(1, Math.ceilDiv(seconds, FINEST_SECONDS)) * FINEST_SECONDS;
    }

    private static long length(TimeRange cell) {
        return cell.to() + 1 - cell.from();
    }

    /// Those of this round, ascending; none if the search is over.
    public List<TimeRange> cells() {
        return cells;
    }

    /// Ends a round.
    ///
    /// @param passing the beginnings of the cells in which the condition may hold
    public void take(Set<Long> passing) {
        var kept = new ArrayList<TimeRange>();
        var edges = new ArrayList<TimeRange>();
        for (var run :
                runs(cells.stream().filter(each -> passing.contains(each.from())).toList())) {
            for (int i = 0; i < run.size(); i++) {
                (isEdge(run, i) ? edges : kept).add(run.get(i));
            }
        }
        if (edges.size() > EDGES_MAX) {
            kept.addAll(edges);
            edges.clear();
        }
        found.addAll(TimeRange.joined(kept));
        cells = new ArrayList<>();
        for (var edge : edges) {
            long step = whole(length(edge) * edges.size() / ROUND_CELLS);
            for (long from = edge.from(); from <= edge.to(); from += step) {
                cells.add(new TimeRange(from, Math.min(from + step - 1, edge.to())));
            }
        }
    }

    /// An end that touches what was found before is no edge.
    private boolean isEdge(List<TimeRange> run, int place) {
        var cell = run.get(place);
        boolean opens = !isFound(run.getFirst().from() - 1);
        boolean closes = !isFound(run.getLast().to() + 1);
        if (run.size() <= SHORT_RUN_CELLS && opens && closes) {
            return length(cell) > FINEST_SECONDS;
        }
        return length(cell) > EDGE_SECONDS_MAX
                && ((place == 0 && opens) || (place == run.size() - 1 && closes));
    }

    private boolean isFound(long second) {
        return found.stream().anyMatch(range -> range.contains(second));
    }

    /// Of ascending ranges, those that follow each other without a gap.
    private static List<List<TimeRange>> runs(List<TimeRange> ranges) {
        var runs = new ArrayList<List<TimeRange>>();
        for (var range : ranges) {
            if (runs.isEmpty() || runs.getLast().getLast().to() + 1 < range.from()) {
                runs.add(new ArrayList<>());
            }
            runs.getLast().add(range);
        }
        return runs;
    }

    /// When it is over: ascending and apart, with all times that it has not looked at.
    public List<TimeRange> ranges() {
        return TimeRange.joined(found);
    }
}
