package terrane.frontend.job.flow;

import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.query.sql.dialect.SqlParameters;
import terrane.query.sql.flow.FlowWindow;
import terrane.query.value.SqlValue;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the windows that some times belong to, and the rows that these windows need. It knows
/// nothing about widths, calendars or origins: it has the flow's own expression computed at growing
/// distances from the times, until another window begins.
final class WindowFinder {
    /// The distances are 1 s, 2 s, 4 s and so on, up to 34 years.
    private static final int DOUBLINGS = 31;

    /// What every unit holds, with room for a window to begin earlier.
    private static final Instant FIRST = Instant.parse("1715-01-01T00:00:00Z");

    private static final Instant LAST = Instant.parse("2260-01-01T00:00:00Z");

    /// @param windows in the unit of the sink
    /// @param sql the flow's query over enough of its source for these; empty if that is all
    record Part(TimeRange windows, Optional<String> sql) {}

    private final FlowSession session;
    private final FlowWindow window;
    private final ColumnType sourceType;
    private final ColumnType sinkType;

    WindowFinder(FlowSession session, FlowWindow window, ColumnType sinkType) {
        this.session = session;
        this.window = window;
        this.sourceType = window.source().schema().timeIndex().type();
        this.sinkType = sinkType;
    }

    /// The greatest value of a type that is not after a time; the least if there is none.
    static long floor(Instant time, ColumnType type) {
        var units =
                BigInteger.valueOf(time.getEpochSecond())
                        .multiply(BigInteger.valueOf(type.unitsPerSecond()))
                        .add(
                                BigInteger.valueOf(
                                        time.getNano() / (1_000_000_000 / type.unitsPerSecond())));
        return units.max(BigInteger.valueOf(Long.MIN_VALUE))
                .min(BigInteger.valueOf(Long.MAX_VALUE))
                .longValueExact();
    }

    private long clamped(long time) {
        return Math.clamp(time, floor(FIRST, sourceType), floor(LAST, sourceType));
    }

    /// The window of a time, in the unit of the sink.
    long windowOf(Instant time) throws InterruptedException {
        return windows(List.of(clamped(floor(time, sourceType)))).getFirst();
    }

    /// The windows of each of some ranges of the source's times, without those between them.
    ///
    /// @param all what [#find] gives for them together, or a part of that
    /// @return ascending; in the unit of the sink
    List<TimeRange> windowsOf(List<TimeRange> changed, TimeRange all) throws InterruptedException {
        if (changed.size() == 1) {
            return List.of(all);
        }
        var ends =
                changed.stream()
                        .flatMap(each -> Stream.of(each.from(), each.to()))
                        .map(this::clamped)
                        .toList();
        var values = windows(ends);
        var found = new ArrayList<TimeRange>();
        for (int i = 0; i < ends.size(); i += 2) {
            long slack = slack(ends.get(i), values.get(i), ends.get(i + 1));
            var times = changed.get(i / 2);
            long from = times.from() < ends.get(i) ? Long.MIN_VALUE : values.get(i) - slack;
            long to = times.to() > ends.get(i + 1) ? Long.MAX_VALUE : values.get(i + 1) + slack;
            found.add(new TimeRange(Math.max(from, all.from()), Math.min(to, all.to())));
        }
        found.removeIf(TimeRange::isEmpty);
        return TimeRange.union(found);
    }

    /// @param changed in the unit of the source
    /// @param oldest the part need not have the rows of earlier windows
    Part find(TimeRange changed, long oldest) throws InterruptedException {
        var earlier = probes(clamped(changed.from()), -1);
        var later = probes(clamped(changed.to()), 1);
        var all = new ArrayList<>(earlier);
        all.addAll(later);
        var values = windows(all);
        var below = values.subList(0, earlier.size());
        var above = values.subList(earlier.size(), all.size());
        long slack = slack(earlier.getFirst(), below.getFirst(), later.getFirst());
        long from = below.getFirst() - slack;
        long to = above.getFirst() + slack;
        var first = IntStream.range(0, below.size()).filter(i -> below.get(i) < from - slack);
        var last = IntStream.range(0, above.size()).filter(i -> above.get(i) > to + slack);
        var begin = first.mapToObj(earlier::get).findFirst();
        var end = last.mapToObj(later::get).findFirst();
        if (oldest > from && oldest <= to) {
            // Looks from the other end, so that rows before the oldest window are not read.
            var back = probes(later.getFirst(), -1);
            var passed = windows(back);
            var found = IntStream.range(0, back.size()).filter(i -> passed.get(i) < oldest - slack);
            begin = Stream.concat(begin.stream(), found.mapToObj(back::get)).max(Long::compare);
        }
        var windows =
                new TimeRange(
                        changed.from() < earlier.getFirst() ? Long.MIN_VALUE : from,
                        changed.to() > later.getFirst() ? Long.MAX_VALUE : to);
        if (begin.isEmpty()
                || end.isEmpty()
                || windows.from() == Long.MIN_VALUE
                || windows.to() == Long.MAX_VALUE) {
            return new Part(windows, Optional.empty());
        }
        var times = List.of(text(begin.get()), text(end.get()));
        return new Part(windows, Optional.of(SqlParameters.bind(window.partSql(), times)));
    }

    private SqlValue text(long time) {
        return new SqlValue.Text(sourceType.instant(time).toString());
    }

    /// The time itself, and then others in one direction.
    private List<Long> probes(long time, int direction) {
        var probes = new ArrayList<>(List.of(time));
        for (int i = 0; i < DOUBLINGS; i++) {
            var probe = sourceType.instant(time).plusSeconds(direction * (1L << i));
            probes.add(clamped(floor(probe, sourceType)));
        }
        return probes;
    }

    /// Where clocks change, a later time may have an earlier window: by at most twice the change.
    ///
    /// @return that much in the unit of the sink, or 0 if no clocks change near the windows
    private long slack(long from, long firstWindow, long to) {
        var time = sourceType.instant(from);
        var begin = sinkType.instant(firstWindow);
        var margin = Duration.between(begin, time).abs().plusDays(2);
        var end = sourceType.instant(to).plus(margin);
        long seconds = 0;
        for (var zone : window.zones()) {
            var change = zone.getRules().nextTransition(time.minus(margin));
            while (change != null && change.getInstant().isBefore(end)) {
                seconds = Math.max(seconds, 2 * change.getDuration().abs().toSeconds());
                change = zone.getRules().nextTransition(change.getInstant());
            }
        }
        return seconds * sinkType.unitsPerSecond();
    }

    private List<Long> windows(List<Long> times) throws InterruptedException {
        var values =
                IntStream.range(0, times.size())
                        .mapToObj(i -> "(%d, %d)".formatted(i, times.get(i)))
                        .collect(Collectors.joining(", "));
        return session.numbers(
                ("SELECT CAST(%s AS %s) FROM (SELECT n, %s AS %s FROM (VALUES %s) AS"
                                + " given(n, units)) AS probes ORDER BY n")
                        .formatted(
                                window.expression(),
                                sinkType.duckType(),
                                FlowSink.time("units", sourceType),
                                FlowWindow.TIME,
                                values));
    }
}
