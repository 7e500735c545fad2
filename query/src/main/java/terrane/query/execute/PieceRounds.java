package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.PieceRequest.Shape;
import terrane.duckdb.DuckSession;
import terrane.query.execute.given.GivenQueries;
import terrane.query.execute.given.PieceConstants;
import terrane.query.plan.CutSelect;
import terrane.query.plan.CutSelect.Piece;
import terrane.query.plan.PieceRefusal;

import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/// Makes the relations of one try of a [CutSelect]. Each round asks for the pieces whose constants
/// can be computed by then.
final class PieceRounds implements GivenQueries {
    /// Pieces are counted up to each of these in turn, so that it takes no longer than the rows of
    /// the smallest. For the first two, a datanode fetches only the files that it needs.
    private static final List<Integer> COUNTS_MAX = List.of(1 << 12, 1 << 16, 1 << 18, 1 << 20);

    private static final int RANGES_MIN = 1 << 16;

    /// Failures that all rows in the place of the first ones would not avoid.
    private static final Set<PieceRefusal> NEEDS_OTHER_CUT =
            Set.of(
                    PieceRefusal.MANY_BUCKETS,
                    PieceRefusal.MANY_LAST_ROWS,
                    PieceRefusal.SEVERAL_REGIONS,
                    PieceRefusal.SEVERAL_SERIES,
                    PieceRefusal.LARGE_PARTITIONS);

    private final DuckSession session;
    private final RankRounds source;
    private final FetchedRelations relations;
    private final Set<String> done = new HashSet<>();

    PieceRounds(DuckSession session, RankRounds source, FetchedRelations relations) {
        this.session = session;
        this.source = source;
        this.relations = relations;
    }

    /// Makes all relations, unless one needs a percentile that is not exact yet.
    void prepare(List<Piece> allPieces, List<CutSelect.Shared> allShared)
            throws InterruptedException {
        var pieces = new ArrayList<>(allPieces);
        var shared = new ArrayList<>(allShared);
        while ((!pieces.isEmpty() || !shared.isEmpty()) && source.isExact()) {
            var next = shared.stream().filter(each -> each.query().isReady(done)).findFirst();
            if (next.isPresent()) {
                store(next.get());
                shared.remove(next.get());
                done.add(next.get().relation());
                continue;
            }
            var ready = new ArrayList<Piece>();
            for (var piece : pieces) {
                if (piece.missing(done).isEmpty()) {
                    ready.addAll(fill(piece));
                }
            }
            if (ready.isEmpty()) {
                ready.addAll(smallest(pieces));
            }
            if (!source.isExact()) {
                return;
            }
            loadOrMerge(ready, allPieces);
            ready.forEach(piece -> done.add(piece.relation()));
            pieces.removeIf(piece -> done.contains(piece.relation()));
        }
    }

    private List<Piece> fill(Piece piece) throws InterruptedException {
        return session.withEnoughMemory(
                _ -> new PieceConstants(piece, this, source.takesPeriods()).fill(done));
    }

    @Override
    public <T> T run(String sql, Reader<T> reader) throws InterruptedException {
        String ready = relations.prepare(sql);
        return session.run(() -> {
            try (var statement = session.statement();
                    var rows = statement.executeQuery(ready)) {
                return reader.read(rows);
            }
        });
    }

    /// Of pieces that wait for each other, the one with the fewest rows goes on without that.
    private List<Piece> smallest(List<Piece> waiting) throws InterruptedException {
        var able =
                waiting.stream()
                        .filter(piece ->
                                piece.missing(done).stream()
                                        .allMatch(given -> given.meaning().isOptional()))
                        .sorted(
                                Comparator.comparing((Piece piece) -> !hasFirstRows(piece))
                                        .thenComparing(this::waitsForPeriods)
                                        .thenComparing(this::waitsForSmaller))
                        .toList();
        if (able.isEmpty()) {
            throw TerraneException.rejected(ErrorCode.UNSUPPORTED, "its pieces need each other");
        }
        var filled = new ArrayList<>(List.of(fill(able.getFirst())));
        if (able.size() == 1 || hasFirstRows(able.getFirst())) {
            return filled.getFirst();
        }
        for (int countMax : COUNTS_MAX) {
            for (int i = 0; i < able.size(); i++) {
                if (i == filled.size()) {
                    filled.add(fill(able.get(i)));
                }
                if (hasFewerRows(filled.get(i).getFirst(), countMax)) {
                    return filled.get(i);
                }
            }
        }
        return filled.getFirst();
    }

    private static boolean hasFirstRows(Piece piece) {
        return piece.request().shape() instanceof Shape.Top;
    }

    private boolean waitsForPeriods(Piece piece) {
        return piece.missing(done).stream()
                .anyMatch(each -> each.meaning() instanceof CutSelect.Meaning.Period);
    }

    private boolean waitsForSmaller(Piece piece) {
        return piece.missing(done).stream().anyMatch(CutSelect.ConstantQuery::isOfSmaller);
    }

    /// Whether a piece is known to read fewer rows than these.
    private boolean hasFewerRows(Piece piece, int count) throws InterruptedException {
        if (piece.request().windows().isPresent()) {
            return false;
        }
        long rows = 0;
        try (var parts = source.compute(List.of(piece.withSomeTimes(count)))) {
            for (var part = parts.next(); part.isPresent(); part = parts.next()) {
                session.checkTime();
                rows += part.get().rows().rowCount();
                if (rows >= count) {
                    return false;
                }
            }
        }
        return true;
    }

    private void store(CutSelect.Shared shared) throws InterruptedException {
        var _ = session.useAllThreads();
        var _ =
                relations.run(
                        shared.query().sql(),
                        query ->
                                session.run(() -> {
                                    session.execute(
                                            "CREATE OR REPLACE TEMP TABLE %s AS %s"
                                                    .formatted(shared.relation(), query));
                                    return true;
                                }));
    }

    /// The frontend merges two large sides faster than the DuckDB of a datanode joins them.
    private void loadOrMerge(List<Piece> pieces, List<Piece> all) throws InterruptedException {
        try {
            loadFirstOrAll(pieces);
        } catch (TerraneException.Rejected e) {
            if (PieceRefusal.of(e) != PieceRefusal.MANY_ROWS || !joinsLargeSides(all)) {
                throw e;
            }
            if (all.stream().anyMatch(PieceRounds::isGroupedByPartner)) {
                throw PieceRefusal.MANY_GROUPS.exception(e); // each time would be a group
            }
            source.takeAllRows();
            loadFirstOrAll(pieces);
        }
    }

    private boolean joinsLargeSides(List<Piece> all) throws InterruptedException {
        for (var piece : all) {
            if (hasManyRanges(piece)) {
                return true;
            }
            for (var partner : all) {
                if (isJoinedByTime(piece, partner) && hasManyRows(piece) && hasManyRows(partner)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Whether its times must lie in the ranges of a partner that has too many for periods.
    private boolean hasManyRanges(Piece piece) throws InterruptedException {
        for (var given : piece.givens()) {
            if (given.meaning() instanceof CutSelect.Meaning.Times times
                    && times.isRange()
                    && given.query().isReady(done)
                    && run(
                            "FROM (%s) LIMIT 1 OFFSET %d"
                                    .formatted(given.query().sql(), RANGES_MIN),
                            ResultSet::next)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isJoinedByTime(Piece piece, Piece partner) {
        return piece.givens().stream()
                .anyMatch(given ->
                        given.meaning().isOfTimes()
                                && given.query().needs().contains(partner.relation()));
    }

    private static boolean isGroupedByPartner(Piece piece) {
        return piece.givens().stream()
                .anyMatch(given -> given.meaning() instanceof CutSelect.Meaning.Period);
    }

    private boolean hasManyRows(Piece piece) throws InterruptedException {
        return (piece.request().shape() instanceof Shape.Filtered || isGroupedByPartner(piece))
                && piece.missing(done).stream().allMatch(given -> given.meaning().isOptional())
                && !hasFewerRows(fill(piece).getFirst(), COUNTS_MAX.getLast());
    }

    /// If first rows are too many to hold, all rows do as well, and those are sent as they are
    /// read.
    private void loadFirstOrAll(List<Piece> pieces) throws InterruptedException {
        try {
            load(pieces);
        } catch (TerraneException.Rejected e) {
            boolean hasPeriods = pieces.stream().anyMatch(Piece::hasTopOfPeriods);
            var unlimited =
                    pieces.stream()
                            .map(each ->
                                    hasPeriods && !each.hasTopOfPeriods()
                                            ? each
                                            : each.withAllRows())
                            .toList();
            // A field with too many values is of a large table, which DuckDB reads faster itself.
            boolean isFutile =
                    pieces.size() == 1
                            && pieces.getFirst().hasTopOfFields()
                            && !unlimited.getFirst().request().isSelective();
            if (e.code() != ErrorCode.UNSUPPORTED
                    || NEEDS_OTHER_CUT.contains(PieceRefusal.of(e))
                    || unlimited.equals(pieces)
                    || isFutile) {
                throw e;
            }
            loadFirstOrAll(unlimited);
        }
    }

    @Override
    public void load(Piece piece) throws InterruptedException {
        load(List.of(piece));
    }

    /// @param pieces several may have the rows of one relation
    private void load(List<Piece> pieces) throws InterruptedException {
        var byRelation = new LinkedHashMap<String, PieceLoad>();
        var loads = new ArrayList<PieceLoad>();
        for (var piece : pieces) {
            loads.add(
                    byRelation.computeIfAbsent(
                            piece.relation(), _ -> new PieceLoad(session, piece)));
        }
        try (var parts = source.compute(pieces)) {
            for (var part = parts.next(); part.isPresent(); part = parts.next()) {
                session.checkTime();
                loads.get(part.get().piece()).add(part.get().rows());
            }
        }
        for (var load : byRelation.values()) {
            load.end(relations);
        }
    }
}
