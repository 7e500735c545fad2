package terrane.datanode.read;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The times at which the filters of a piece may let a row pass. Unlike the one range of a request,
/// they leave out what lies between two alternatives, or between the events of a join.
///
/// @param ranges ascending and apart
record PassingTimes(List<TimeRange> ranges) {
    private static final PassingTimes ALL = new PassingTimes(List.of(TimeRange.ALL));

    /// A filter that is undecided in more cells is periodic, or reads other columns.
    private static final int OPEN_CELLS_MAX = 16;

    /// @param stored cover the times of all rows
    static PassingTimes of(PieceRequest piece, int timeId, Supplier<List<TimeRange>> stored) {
        var time = new RowExpr.Stored(timeId);
        var passing =
                piece.firstFilters().stream()
                        .map(filter -> of(filter, false, time))
                        .reduce(within(piece.rows().times()), PassingTimes::and);
        return piece.firstFilters().stream()
                .filter(filter -> computesWith(filter, time))
                .reduce(Operation.AND::of)
                .map(filter -> passing.without(filter, time, stored.get()))
                .orElse(passing);
    }

    private static boolean computesWith(RowExpr filter, RowExpr time) {
        return filter.parts().anyMatch(part -> takes(part, time));
    }

    /// Whether it does more with the time than to compare it.
    private static boolean takes(RowExpr part, RowExpr time) {
        return part instanceof RowExpr.Call(var operation, var operands)
                ? operation != Operation.LESS
                        && operation != Operation.EQUAL
                        && operands.contains(time)
                : part instanceof RowExpr.Calendar calendar && calendar.time().equals(time);
    }

    /// Leaves out stored times at which a filter is false. It halves them, the longest first.
    private PassingTimes without(RowExpr filter, RowExpr time, List<TimeRange> stored) {
        var found = and(new PassingTimes(TimeRange.union(stored))).ranges();
        if (found.isEmpty()) {
            return this;
        }
        var all = new TimeRange(found.getFirst().from(), found.getLast().to());
        var kept = new ArrayList<TimeRange>();
        var open = new ArrayDeque<>(List.of(all));
        boolean dropsAny = false;
        while (!open.isEmpty() && open.size() <= OPEN_CELLS_MAX) {
            var cell = open.removeFirst();
            var truth = new FilterBounds(time, cell).decide(filter);
            if (truth.isEmpty() && cell.from() < cell.to()) {
                long middle = cell.from() + ((cell.to() - cell.from()) >>> 1);
                open.add(new TimeRange(cell.from(), middle));
                open.add(new TimeRange(middle + 1, cell.to()));
            } else if (truth.orElse(true)) {
                kept.add(cell);
            } else {
                dropsAny = true;
            }
        }
        kept.addAll(open);
        // An open end stays open, which the search for last rows prefers.
        if (all.from() > Long.MIN_VALUE) {
            kept.add(new TimeRange(Long.MIN_VALUE, all.from() - 1));
        }
        if (all.to() < Long.MAX_VALUE) {
            kept.add(new TimeRange(all.to() + 1, Long.MAX_VALUE));
        }
        return dropsAny ? and(new PassingTimes(TimeRange.joined(kept))) : this;
    }

    private static PassingTimes within(TimeRange times) {
        return new PassingTimes(times.isEmpty() ? List.of() : List.of(times));
    }

    private static PassingTimes of(RowExpr filter, boolean isNegated, RowExpr time) {
        if (!(filter instanceof RowExpr.Call(var operation, var operands))) {
            return ALL;
        }
        var first = operands.getFirst();
        var last = operands.getLast();
        return switch (operation) {
            case NOT -> of(first, !isNegated, time);
            case AND, OR ->
                    (operation == Operation.AND) != isNegated
                            ? of(first, isNegated, time).and(of(last, isNegated, time))
                            : of(first, isNegated, time).or(of(last, isNegated, time));
            case LESS -> isNegated ? ordered(last, first, time) : ordered(first, last, time);
            case EQUAL ->
                    isNegated
                            ? ALL
                            : oddPeriods(filter)
                                    .map(period -> new PassingTimes(period.periods().odd()))
                                    .orElseGet(() ->
                                            ordered(first, last, time)
                                                    .and(ordered(last, first, time)));
            default -> ALL;
        };
    }

    /// Those at which one value is at most another.
    private static PassingTimes ordered(RowExpr low, RowExpr high, RowExpr time) {
        if (low.equals(time) && high instanceof RowExpr.WholeValue(long to)) {
            return within(new TimeRange(Long.MIN_VALUE, to));
        }
        return high.equals(time) && low instanceof RowExpr.WholeValue(long from)
                ? within(new TimeRange(from, Long.MAX_VALUE))
                : ALL;
    }

    /// The periods of a filter that [RowExpr.Period#isOdd] has made.
    private static Optional<RowExpr.Period> oddPeriods(RowExpr filter) {
        return filter instanceof RowExpr.Call(var _, var sides)
                        && sides.getFirst() instanceof RowExpr.Call(var _, var operands)
                        && operands.getFirst() instanceof RowExpr.Period period
                        && filter.equals(period.isOdd())
                ? Optional.of(period)
                : Optional.empty();
    }

    private PassingTimes or(PassingTimes other) {
        return new PassingTimes(
                TimeRange.union(Stream.concat(ranges.stream(), other.ranges.stream()).toList()));
    }

    private PassingTimes and(PassingTimes other) {
        var common = new ArrayList<TimeRange>();
        int own = 0;
        int others = 0;
        while (own < ranges.size() && others < other.ranges.size()) {
            var one = ranges.get(own);
            var another = other.ranges.get(others);
            if (one.overlaps(another)) {
                common.add(one.intersection(another));
            }
            if (one.to() < another.to()) {
                own++;
            } else {
                others++;
            }
        }
        return new PassingTimes(common);
    }

    boolean isAll(TimeRange times) {
        return equals(within(times));
    }

    boolean overlaps(TimeRange times) {
        int place = firstEndingFrom(times.from());
        return place < ranges.size() && ranges.get(place).overlaps(times);
    }

    private int firstEndingFrom(long time) {
        int place =
                Collections.binarySearch(
                        ranges, new TimeRange(time, time), Comparator.comparingLong(TimeRange::to));
        return place < 0 ? ~place : place;
    }

    /// The piece from the first to the last of these ranges that has any rows.
    ///
    /// @param stored cover the times of all rows
    PieceRequest narrow(PieceRequest piece, int timeId, List<TimeRange> stored) {
        var found = and(new PassingTimes(TimeRange.union(stored))).ranges();
        var times =
                found.isEmpty()
                        ? new TimeRange(1, 0)
                        : new TimeRange(
                                ranges.get(firstEndingFrom(found.getFirst().from())).from(),
                                ranges.get(firstEndingFrom(found.getLast().to())).to());
        var time = new RowExpr.Stored(timeId);
        var rows = piece.rows();
        var narrow =
                piece.withRows(
                        new ScanRequest(rows.columnIds(), times, rows.predicates(), rows.limit()));
        return piece.windows().isPresent() || found.isEmpty()
                ? narrow
                : narrow.withFilters(
                        piece.filters().stream()
                                .filter(each -> !holds(each, times) && !holdsIn(each, time, found))
                                .toList());
    }

    /// Whether a computed filter lets all rows pass from the first of some times to the last.
    private static boolean holdsIn(RowExpr filter, RowExpr time, List<TimeRange> times) {
        var all = new TimeRange(times.getFirst().from(), times.getLast().to());
        return computesWith(filter, time)
                && new FilterBounds(time, all).decide(filter).orElse(false);
    }

    /// Whether a filter is known to let all rows of some times pass.
    private static boolean holds(RowExpr filter, TimeRange times) {
        return oddPeriods(filter)
                .filter(period -> period.keys().isEmpty())
                .filter(period ->
                        period.periods().odd().stream()
                                .anyMatch(range -> range.intersection(times).equals(times)))
                .isPresent();
    }
}
