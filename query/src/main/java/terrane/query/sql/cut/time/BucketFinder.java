package terrane.query.sql.cut.time;

import terrane.core.scan.PieceRequest;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Recognizes the expressions of the time index that have one value within each of some spans, and
/// another in each span. `hour(ts)` is none, and neither are months, or the days of a zone.
public final class BucketFinder {
    private static final long SECOND = 1_000_000_000L;

    private static final Pattern EVEN_UNITS = Pattern.compile("(?i)(second|minute|hour|day)s?");

    private final FlatRelation relation;
    private final Binder binder;
    private final GrainFinder grains;

    public BucketFinder(FlatRelation relation, Binder binder, Function<Expr, SqlType> types) {
        this.relation = relation;
        this.binder = binder;
        this.grains = new GrainFinder(relation, binder, types);
    }

    /// Whether a SELECT with `DISTINCT ON` or `row_number()` calls the functions of [#ofEpoch].
    public static boolean mayPartitionByEpoch(QueryNode statement) {
        return QueryNode.within(statement.node()).stream()
                .anyMatch(select -> {
                    var called =
                            Trees.results(select).stream()
                                    .flatMap(Trees::parts)
                                    .map(Expr::function)
                                    .toList();
                    return called.containsAll(List.of("floor", "date_part"))
                            && (called.contains("row_number")
                                    || select.node()
                                                    .path("modifiers")
                                                    .findValue("distinct_on_targets")
                                            != null);
                });
    }

    /// @param key resolved
    public Optional<PieceRequest.TimeSpans> find(Expr key) {
        var time = relation.scan().table().schema().timeIndex();
        if (relation.stored(key).equals(Optional.of(time))) {
            return Optional.of(TimeGrain.EXACT.spans(time.type()));
        }
        long unit = SECOND / time.type().unitsPerSecond();
        return Optional.of(key)
                .filter(_ -> Trees.isFixed(key, binder.functions()))
                .flatMap(this::grain)
                .filter(grain -> !grain.isZoned() && grain.length() % unit == 0)
                .map(grain -> grain.spans(time.type()));
    }

    private Optional<TimeGrain> grain(Expr key) {
        var all = key.arguments();
        return switch (key.function() + ":" + all.size()) {
            case "*:2" -> count(all.getLast()).flatMap(_ -> ofEpoch(all.getFirst()));
            case "floor:1" -> ofEpoch(key);
            case "-:2" -> // of RANGE
                    Optional.of(all.getFirst())
                            .filter(span ->
                                    span.function().equals("__span")
                                            && binder.value(all.getLast()).equals(Optional.of("0")))
                            .flatMap(this::grain);
            default -> grains.find(key).filter(_ -> differsInEach(key));
        };
    }

    /// @param key has a grain
    private boolean differsInEach(Expr key) {
        if (key.is(Expr.Kind.CAST)) {
            return grains.isEven(key.child());
        }
        var all = key.arguments();
        return switch (key.function()) {
            case "date_trunc", "datetrunc" ->
                    grains.isEven(all.get(1))
                            && binder.value(all.getFirst())
                                    .filter(EVEN_UNITS.asMatchPredicate())
                                    .isPresent();
            case "date_bin", "__date_bin", "time_bucket" ->
                    grains.isEven(all.get(1))
                            && grains.number(Expr.call("__months", all.getFirst().cast("INTERVAL")))
                                    .equals(Optional.of(0L));
            case "__span" ->
                    all.getFirst().arguments().size() == 1
                            && grains.isEven(all.getFirst().argument(0));
            default -> false;
        };
    }

    /// For Grafana's `floor(extract(epoch FROM ts) / 60)`. It holds within
    /// [terrane.core.scan.WindowBuckets#SECONDS_MAX].
    private Optional<TimeGrain> ofEpoch(Expr floor) {
        if (!isCall(floor, "floor", 1) || !isCall(floor.argument(0), "/", 2)) {
            return Optional.empty();
        }
        var seconds = floor.argument(0).argument(0);
        var grain =
                count(floor.argument(0).argument(1)).map(count -> TimeGrain.of(count * SECOND, 0));
        boolean isEpoch =
                isCall(seconds, "date_part", 2)
                        && binder.value(seconds.argument(0))
                                .filter("epoch"::equalsIgnoreCase)
                                .isPresent()
                        && grains.isEven(seconds.argument(1));
        return isEpoch ? grains.of(seconds.argument(1), grain) : Optional.empty();
    }

    private static boolean isCall(Expr call, String name, int argumentCount) {
        return call.function().equals(name) && call.arguments().size() == argumentCount;
    }

    /// A positive integer whose products with seconds are exact as doubles.
    private static Optional<Long> count(Expr constant) {
        return constant.digits()
                .filter(digits -> digits.matches("[1-9]\\d{0,5}"))
                .map(Long::parseLong);
    }
}
