package terrane.query.execute.given;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Partial;
import terrane.core.scan.PieceRequest.Reduction;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.CutSelect;
import terrane.query.plan.CutSelect.Meaning;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Asks for the rows of a [Meaning.Nearest] that has its groups.
final class NearestRequests {
    /// Outside of the partner's times, the keys that still lack rows are sought so much further in
    /// turn, and then in all other times.
    private static final List<Duration> STEPS =
            List.of(
                    Duration.ofMinutes(2),
                    Duration.ofHours(1),
                    Duration.ofHours(36),
                    Duration.ofDays(45));

    private final CutSelect.Piece piece;
    private final Meaning.Nearest meaning;
    private final PartnerTimes partner;
    private final PartnerTimes.Found found;
    private final GivenQueries queries;
    private final Column time;
    private final Shape.TopOfGroups nearest;

    NearestRequests(
            CutSelect.Piece piece,
            Meaning.Nearest meaning,
            PartnerTimes partner,
            PartnerTimes.Found found,
            GivenQueries queries) {
        this.piece = piece;
        this.meaning = meaning;
        this.partner = partner;
        this.found = found;
        this.queries = queries;
        this.time = piece.table().schema().timeIndex();
        var order =
                new PieceRequest.SortKey(new RowExpr.Stored(time.id()), meaning.isEarlier(), false);
        this.nearest =
                new Shape.TopOfGroups(
                        meaning.groups().orElseThrow().columnIds(),
                        new Shape.Top(List.of(order), meaning.count()));
    }

    /// One for the times of the partner, and some for the nearest rows outside of them.
    List<PieceRequest> of(PieceRequest allRows) throws InterruptedException {
        var times = found.all();
        var requests = new ArrayList<PieceRequest>();
        var inside = during(allRows, times);
        requests.add(
                found.period()
                        .map(period -> inside.withShape(nearest.withComputed(List.of(period))))
                        .orElse(inside));
        var rest = during(allRows, behind(times));
        boolean isByKeys = meaning.groups().orElseThrow().conditionCount() == meaning.keys().size();
        var hashes =
                isByKeys && !meaning.keys().isEmpty() && !rest.rows().times().isEmpty()
                        ? partner.hashes()
                        : Optional.<List<Long>>empty();
        if (hashes.isPresent()) {
            requests.addAll(inSteps(rest, hashes.get()));
        } else {
            requests.add(rest.withShape(nearest.columnIds().isEmpty() ? nearest.top() : nearest));
        }
        return requests;
    }

    /// Any row of a key will do here, so no times behind those that have enough are read.
    private List<PieceRequest> inSteps(PieceRequest outside, List<Long> hashes)
            throws InterruptedException {
        var lacking = new LinkedHashMap<Long, Long>();
        hashes.forEach(hash -> lacking.put(hash, (long) meaning.count()));
        var requests = new ArrayList<PieceRequest>();
        var rest = outside;
        for (int i = 0; !lacking.isEmpty() && !rest.rows().times().isEmpty(); i++) {
            var wanted = List.copyOf(lacking.keySet());
            var places = LongStream.range(0, wanted.size()).boxed().toList();
            var place = new RowExpr.Lookup(partner.keys(), false, wanted, places);
            var isWanted = Stream.of(Operation.NOT.of(Operation.IS_NULL.of(place)));
            var times = i < STEPS.size() ? first(rest.rows().times(), STEPS.get(i)) : TimeRange.ALL;
            var step =
                    during(rest, times)
                            .withFilters(Stream.concat(rest.filters().stream(), isWanted).toList());
            if (i == STEPS.size() || count(step, place, lacking)) {
                requests.add(step.withShape(nearest));
            }
            rest = during(rest, behind(times));
        }
        return requests;
    }

    /// @param place of each row's key among its hashes
    /// @param lacking by these, how many rows are still needed. It is changed
    /// @return whether there are any rows
    private boolean count(PieceRequest step, RowExpr.Lookup place, Map<Long, Long> lacking)
            throws InterruptedException {
        var partials =
                Stream.of(Reduction.MIN, Reduction.COUNT)
                        .map(reduction -> new Partial(reduction, List.of(place)))
                        .toList();
        var rows = step.rows();
        var ids = List.of(time.id());
        var counts =
                new PieceRequest(
                        new ScanRequest(ids, rows.times(), rows.predicates(), rows.limit()),
                        step.filters(),
                        new Shape.Grouped(List.of(place), Optional.empty(), partials));
        queries.load(
                new CutSelect.Piece(
                        piece.relation(),
                        piece.table(),
                        ids,
                        counts,
                        List.of(ColumnType.INT64, ColumnType.INT64),
                        List.of(),
                        piece.reason()));
        return queries.run(
                "SELECT %s, %s FROM temp.main.%s"
                        .formatted(CutSelect.partName(0), CutSelect.partName(1), piece.relation()),
                groups -> {
                    boolean hasRows = false;
                    while (groups.next()) {
                        long count = groups.getLong(2);
                        lacking.computeIfPresent(
                                place.hashes().get(groups.getInt(1)),
                                (_, needed) -> needed > count ? needed - count : null);
                        hasRows = true;
                    }
                    return hasRows;
                });
    }

    /// The times that the search meets first.
    private TimeRange first(TimeRange times, Duration length) {
        long units = length.toSeconds() * time.type().unitsPerSecond();
        return meaning.isEarlier()
                ? new TimeRange(Math.max(times.to(), Long.MIN_VALUE + units) - units, times.to())
                : new TimeRange(
                        times.from(), Math.min(times.from(), Long.MAX_VALUE - units) + units);
    }

    /// Those that it meets after some.
    private TimeRange behind(TimeRange times) {
        if (meaning.isEarlier() ? times.from() == Long.MIN_VALUE : times.to() == Long.MAX_VALUE) {
            return PieceConstants.NO_TIMES;
        }
        return meaning.isEarlier()
                ? new TimeRange(Long.MIN_VALUE, times.from() - 1)
                : new TimeRange(times.to() + 1, Long.MAX_VALUE);
    }

    private static PieceRequest during(PieceRequest request, TimeRange times) {
        var rows = request.rows();
        return request.withRows(
                new ScanRequest(
                        rows.columnIds(),
                        rows.times().intersection(times),
                        rows.predicates(),
                        rows.limit()));
    }
}
