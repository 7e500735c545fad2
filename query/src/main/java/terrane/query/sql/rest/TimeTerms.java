package terrane.query.sql.rest;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.ColumnType;
import terrane.query.execute.rest.Term;
import terrane.query.execute.rest.Term.Operation;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;

import java.util.ArrayList;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Translates the functions with which statements divide times into buckets, in UTC.
final class TimeTerms {
    /// What the [Binder] may compute for the widths and origins of buckets.
    static final FunctionKinds CONSTANT_FUNCTIONS =
            new FunctionKinds(
                    Set.of(),
                    Set.of(
                            "*",
                            "date_bin",
                            "time_bucket",
                            "epoch_us",
                            "__months",
                            "trunc",
                            "to_milliseconds",
                            "to_seconds",
                            "to_minutes",
                            "to_hours",
                            "to_days",
                            "to_weeks"),
                    Map.of());

    private static final ColumnType MICROS = ColumnType.TIMESTAMP_MICROSECOND;
    private static final ColumnType NANOS = ColumnType.TIMESTAMP_NANOSECOND;
    private static final long FIRST_MONDAY = TimeUnit.DAYS.toMicros(4);

    private TimeTerms() {}

    /// @return empty for other functions
    static Optional<Term> of(Expr call, TermReader reader) {
        return Optional.ofNullable(
                switch (call.function() + " " + call.arguments().size()) {
                    case "__cut_nanos 1" ->
                            RestTerms.convert(span(time(call, 0, NANOS, reader), 1_000, 0), MICROS);
                    case "date_trunc 2" -> truncated(call, reader);
                    case "date_bin 2", "date_bin 3", "time_bucket 2" -> bucket(call, reader);
                    case "date_part 2" -> epoch(call, reader);
                    case "epoch_us 1" -> retyped(time(call, 0, MICROS, reader), ColumnType.INT64);
                    case "epoch_ns 1" -> retyped(time(call, 0, NANOS, reader), ColumnType.INT64);
                    case "make_timestamp 1" -> retyped(integer(call, reader), MICROS);
                    case "make_timestamp_ns 1" -> retyped(integer(call, reader), NANOS);
                    case "__span 3" -> rangeSpan(call, reader);
                    default -> null;
                });
    }

    private static Term time(Expr call, int index, ColumnType unit, TermReader reader) {
        var time = reader.read(call.argument(index));
        unless(time.type().isTimestamp(), call.function() + " gets no timestamp");
        return RestTerms.convert(time, unit);
    }

    private static Term retyped(Term value, ColumnType type) {
        return RestTerms.call(Operation.RETYPE, type, value);
    }

    /// The first argument.
    private static Term integer(Expr call, TermReader reader) {
        var value = reader.read(call.argument(0));
        unless(value.type().equals(ColumnType.INT64), call.function() + " gets no BIGINT");
        return value;
    }

    private static String part(Expr call) {
        return call.argument(0).text().orElse("").toLowerCase(Locale.ROOT);
    }

    private static Term truncated(Expr call, TermReader reader) {
        var time = time(call, 1, MICROS, reader);
        unless(reader.type(call).equals(MICROS), "date_trunc gives another type");
        return switch (part(call)) {
            case "second" -> span(time, TimeUnit.SECONDS.toMicros(1), 0);
            case "minute" -> span(time, TimeUnit.MINUTES.toMicros(1), 0);
            case "hour" -> span(time, TimeUnit.HOURS.toMicros(1), 0);
            case "day" -> span(time, TimeUnit.DAYS.toMicros(1), 0);
            case "week" -> span(time, TimeUnit.DAYS.toMicros(7), FIRST_MONDAY);
            case "month" -> RestTerms.call(Operation.MONTHS, MICROS, time, number(1));
            case "quarter" -> RestTerms.call(Operation.MONTHS, MICROS, time, number(3));
            case "year" -> RestTerms.call(Operation.MONTHS, MICROS, time, number(12));
            default -> throw new OtherQueryException("date_trunc has another part");
        };
    }

    /// DuckDB says how long the buckets are, and where that of 1970 begins.
    private static Term bucket(Expr call, TermReader reader) {
        var time = time(call, 1, MICROS, reader);
        var binder = reader.binder();
        var width = call.argument(0).cast("INTERVAL");
        unless(value(Expr.call("__months", width), binder) == 0, "a bucket has months");
        var arguments = new ArrayList<>(call.arguments());
        arguments.set(1, Expr.ofText("1970-01-01").cast("TIMESTAMP"));
        long phase = value(Expr.call("epoch_us", call.withArguments(arguments)), binder);
        return span(time, value(Expr.call("epoch_us", width), binder), phase);
    }

    private static long value(Expr integer, Binder binder) {
        return binder.value(integer)
                .filter(digits -> digits.matches("-?\\d{1,18}"))
                .map(Long::parseLong)
                .orElseThrow(() -> new OtherQueryException("a bucket has no constant width"));
    }

    private static Term rangeSpan(Expr call, TermReader reader) {
        long length = value(call.argument(1), reader.binder());
        long phase = value(call.argument(2), reader.binder());
        unless(phase >= 0 && phase < length, "a span has an odd phase");
        return span(integer(call, reader), length, phase);
    }

    private static Term span(Term time, long length, long phase) {
        unless(length > 0, "a bucket is empty");
        return RestTerms.call(Operation.SPAN, time.type(), time, number(length), number(phase));
    }

    private static Term number(long value) {
        return Term.Constant.of(value, ColumnType.INT64);
    }

    private static Term epoch(Expr call, TermReader reader) {
        unless(part(call).equals("epoch"), "it takes a part of a date");
        return RestTerms.call(Operation.EPOCH, ColumnType.FLOAT64, time(call, 1, MICROS, reader));
    }
}
