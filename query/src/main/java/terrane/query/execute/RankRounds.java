package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Partial;
import terrane.core.scan.PieceRequest.Shape;
import terrane.duckdb.DuckSession;
import terrane.duckdb.function.RankFunctions;
import terrane.query.plan.CutSelect;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Has the pieces of one statement look for its percentiles more closely in each round, until all
/// are exact.
final class RankRounds implements PieceSource {
    /// Each divides the values in question by some hundred, or by ten if the groups are thousands.
    private static final int ROUNDS_MAX = 8;

    /// Each takes 30 bytes of the request to every region.
    private static final int WINDOWS_MAX = 1 << 16;

    private record Place(String relation, int partial) {}

    private final PieceSource source;
    private final DuckSession session;
    private final Map<Place, RankFunctions.OpenSearch> searches = new LinkedHashMap<>();
    private int round = 1;

    RankRounds(PieceSource source, DuckSession session) {
        this.source = source;
        this.session = session;
    }

    @Override
    public Parts compute(List<CutSelect.Piece> pieces) throws InterruptedException {
        return source.compute(pieces.stream().map(this::withRequests).toList());
    }

    @Override
    public boolean takesPeriods() {
        return source.takesPeriods();
    }

    @Override
    public void takeAllRows() {
        source.takeAllRows();
    }

    private CutSelect.Piece withRequests(CutSelect.Piece piece) {
        if (!piece.request().hasRanks()) {
            return piece;
        }
        var shape = (Shape.Grouped) piece.request().shape();
        var partials = new ArrayList<Partial>();
        for (var partial : shape.partials()) {
            partials.add(
                    partial.reduction() == PieceRequest.Reduction.RANKS
                            ? searches.computeIfAbsent(
                                            new Place(piece.relation(), partials.size()),
                                            _ -> session.searchRanks())
                                    .request()
                                    .addTo(partial)
                            : partial);
        }
        return piece.with(
                piece.request().withShape(new Shape.Grouped(shape.keys(), shape.spans(), partials)),
                piece.givens());
    }

    /// Whether all that DuckDB has computed in this round is right.
    boolean isExact() {
        return searches.values().stream().noneMatch(open -> open.search().hasGuessed());
    }

    /// @throws TerraneException.Rejected with code UNSUPPORTED if another method must answer
    void next() {
        int windows = 0;
        for (var open : searches.values()) {
            windows += open.search().nextRound();
        }
        if (++round > ROUNDS_MAX || windows > WINDOWS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "its percentiles have too many groups, or their rows change too fast");
        }
    }
}
