package terrane.query.execute.given;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.query.plan.CutSelect;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.plan.PieceRefusal;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/// Computes the constants of one piece, just before it is asked for.
public final class PieceConstants {
    static final RowExpr TRUE = new RowExpr.WholeValue(1);
    static final RowExpr FALSE = new RowExpr.WholeValue(0);
    static final TimeRange NO_TIMES = new TimeRange(1, 0);

    private final CutSelect.Piece piece;
    private final GivenQueries queries;
    private final boolean mayHavePeriods;
    private final Column time;

    /// By [RowExpr.Given#index].
    private final List<RowExpr> values = new ArrayList<>();

    private final List<Predicate> forIndex = new ArrayList<>();
    private final ClassKeys classes = new ClassKeys();
    private Optional<NearestRequests> nearest = Optional.empty();

    /// @param mayHavePeriods see [terrane.core.FormatLevel#PERIODS]
    public PieceConstants(CutSelect.Piece piece, GivenQueries queries, boolean mayHavePeriods) {
        this.piece = piece;
        this.queries = queries;
        this.mayHavePeriods = mayHavePeriods;
        this.time = piece.table().schema().timeIndex();
    }

    /// @param done the relations that exist. A constant that needs others must be optional
    /// @return what to ask for; together they have the rows of the piece's relation
    /// @throws TerraneException.Rejected with code UNSUPPORTED if another method must run the query
    public List<CutSelect.Piece> fill(Set<String> done) throws InterruptedException {
        for (var given : piece.givens()) {
            if (given.query().isReady(done)) {
                values.add(value(given.query().sql(), given.meaning()));
            } else {
                values.add(given.meaning() instanceof Meaning.Period ? eachTime() : TRUE);
                if (given.meaning() instanceof Meaning.Classes meaning) {
                    classes.leaveOut(meaning);
                }
            }
        }
        var request = classes.apply(piece.request().with(values, time.id()));
        var rows = request.rows();
        var filters = request.filters().stream().filter(each -> !each.equals(TRUE)).toList();
        var times = filters.contains(FALSE) ? NO_TIMES : rows.times();
        var predicates = new ArrayList<>(rows.predicates());
        forIndex.stream().filter(request::canSkipBy).forEach(predicates::add);
        var narrow =
                request.withFilters(filters)
                        .withRows(
                                new ScanRequest(
                                        rows.columnIds(),
                                        times,
                                        List.copyOf(predicates),
                                        rows.limit()));
        var requests = nearest.isPresent() ? nearest.get().of(narrow) : List.of(narrow);
        return requests.stream().map(each -> piece.with(each, List.of())).toList();
    }

    private RowExpr eachTime() {
        return new RowExpr.Stored(time.id());
    }

    private RowExpr value(String sql, Meaning meaning) throws InterruptedException {
        return switch (meaning) {
            case Meaning.Scalar(var scale) -> queries.run(sql, rows -> number(rows, scale));
            case Meaning.Numbers bounds ->
                    queries.run(sql, rows -> NumberBounds.filter(rows, bounds));
            case Meaning.Lookup lookup ->
                    queries.run(
                            first(sql, LookupValues.ROWS_MAX),
                            rows -> LookupValues.read(rows, lookup, values));
            case Meaning.Classes wanted ->
                    queries.run(
                            first(sql, LookupValues.ROWS_MAX),
                            rows -> classes.read(rows, wanted, values) ? TRUE : FALSE);
            case Meaning.RepeatedKeys _ -> {
                if (queries.run(first(sql, 1), ResultSet::next)) {
                    throw PieceRefusal.UNFIT_LOOKUP.exception(null);
                }
                yield TRUE;
            }
            case Meaning.LabelValues labels -> {
                var listed = listed(sql);
                listed.predicate(labels).ifPresent(forIndex::add);
                yield listed.isEmpty(labels.hasNull()) ? FALSE : TRUE;
            }
            case Meaning.Values wanted -> {
                var column = piece.table().schema().column(wanted.columnId()).orElseThrow();
                var listed = listed(sql);
                listed.predicate(column, wanted).ifPresent(forIndex::add);
                yield listed.filter(column, wanted);
            }
            case Meaning.Times(var keys, var lower, var upper, _) ->
                    filter(partner(sql, keys).ranges(lower, upper));
            case Meaning.Cells cells ->
                    mayHavePeriods
                            ? new CellQueries(queries, sql, cells, time)
                                    .search()
                                    .map(RowExpr.Period::isOdd)
                                    .orElse(TRUE)
                            : TRUE;
            case Meaning.Nearest wanted -> filter(sql, wanted);
            case Meaning.Period(var keys, var compared) -> {
                var found =
                        mayHavePeriods
                                ? partner(sql, keys).between(compared)
                                : Optional.<RowExpr.Period>empty();
                yield found.isPresent() ? found.get() : eachTime();
            }
        };
    }

    private ListedValues listed(String sql) throws InterruptedException {
        String distinct =
                sql.startsWith("SELECT DISTINCT ")
                        ? sql
                        : "SELECT DISTINCT * FROM (%s)".formatted(sql);
        return queries.run(first(distinct, ListedValues.ROWS_MAX), ListedValues::read);
    }

    /// DuckDB collects a whole result beyond its memory limit, however little of it is read.
    private static String first(String sql, int rowCount) {
        return "FROM (%s) LIMIT %d".formatted(sql, rowCount);
    }

    private PartnerTimes partner(String sql, List<Meaning.Lookup.Key> keys) {
        var own =
                keys.stream()
                        .map(key -> new Meaning.Lookup.Key(key.own().with(values), key.scale()))
                        .toList();
        return new PartnerTimes(queries, sql, own, time);
    }

    private static RowExpr number(ResultSet rows, OptionalInt scale) throws SQLException {
        try {
            return Optional.ofNullable(rows.next() ? rows.getString(1) : null)
                    .map(text -> CutSelect.constant(text, scale))
                    .orElseGet(() -> new RowExpr.NullValue(scale.isEmpty()));
        } catch (ArithmeticException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.UNSUPPORTED, "a constant has more than 64 bits", e);
        }
    }

    private RowExpr filter(PartnerTimes.Found ranges) {
        var isInOne =
                ranges.period()
                        .filter(each -> mayHavePeriods && each.periods().boundCount() > 2)
                        .map(RowExpr.Period::isOdd);
        return within(ranges.all(), isInOne);
    }

    private RowExpr filter(String sql, Meaning.Nearest meaning) throws InterruptedException {
        var partner = partner(sql, meaning.keys());
        var found = partner.around(meaning.value());
        var all = found.all();
        if (all.isEmpty()) {
            return FALSE;
        }
        var request = piece.request();
        if (mayHavePeriods
                && meaning.groups().isPresent()
                && request.shape() instanceof Shape.Filtered
                && request.windows().isEmpty()
                && request.rows().limit() == ScanRequest.NO_LIMIT) {
            nearest = Optional.of(new NearestRequests(piece, meaning, partner, found, queries));
        }
        return within(
                meaning.isEarlier()
                        ? new TimeRange(Long.MIN_VALUE, all.to())
                        : new TimeRange(all.from(), Long.MAX_VALUE),
                Optional.empty());
    }

    private RowExpr within(TimeRange times, Optional<RowExpr> further) {
        if (times.isEmpty()) {
            return FALSE;
        }
        var conditions = Stream.<RowExpr>builder();
        if (times.from() > Long.MIN_VALUE) {
            var least = new RowExpr.WholeValue(times.from());
            conditions.add(Operation.NOT.of(Operation.LESS.of(eachTime(), least)));
        }
        if (times.to() < Long.MAX_VALUE) {
            var most = new RowExpr.WholeValue(times.to());
            conditions.add(Operation.NOT.of(Operation.LESS.of(most, eachTime())));
        }
        further.ifPresent(conditions::add);
        return conditions.build().reduce(Operation.AND::of).orElse(TRUE);
    }
}
