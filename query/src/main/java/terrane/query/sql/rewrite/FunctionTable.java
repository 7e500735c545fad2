package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.guard.FloatNegation;
import terrane.query.sql.guard.HexOfFloats;
import terrane.query.sql.rewrite.literal.IntervalOfParts;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The functions and operators that a macro cannot make: aggregates, those with any number of
/// arguments, and those that depend on a type or on the session's zone. All others are DuckDB's, or
/// macros beside `DuckSetup`.
final class FunctionTable {
    /// @param calls separated by blanks: a name with its number of arguments, or `*` for any number
    private record Row(String calls, Rule rule) {}

    private static final List<Row> OPERATORS =
            List.of(
                    new Row("/:2", Division::divide),
                    new Row("//:2", Division::divideWhole),
                    new Row("+:2 add:2", TimeArithmetic.operator("+")),
                    new Row("-:2 subtract:2", TimeArithmetic.operator("-")),
                    new Row("-:1 subtract:1", FloatNegation::apply),
                    new Row("~~:2", new LikeEscape("like_escape")),
                    new Row("!~~:2", new LikeEscape("not_like_escape")),
                    new Row("~~*:2", new LikeEscape("ilike_escape")),
                    new Row("!~~*:2", new LikeEscape("not_ilike_escape")),
                    new Row("@@:2", renamed("matches_term")),
                    new Row("width_bucket:4", FunctionTable::widthBucket),
                    new Row("arrow_cast:2", Casts::arrowCast));

    private static final List<Row> TIMES =
            List.of(
                    new Row(
                            """
                            century:1 day:1 dayname:1 dayofmonth:1 dayofweek:1 dayofyear:1
                            days_in_month:1 decade:1 era:1 hour:1 isodow:1 isoyear:1 julian:1
                            last_day:1 microsecond:1 millennium:1 millisecond:1 minute:1 month:1
                            monthname:1 quarter:1 second:1 week:1 weekday:1 weekofyear:1 year:1
                            yearweek:1
                            """,
                            LocalTimes.takesLocal(0)),
                    new Row("age:1", LocalTimes::age),
                    new Row("age:2", LocalTimes.takesLocal(0, 1)),
                    new Row("date_part:2 datepart:2", LocalTimes::part),
                    new Row("date_diff:3 datediff:3 date_sub:3 datesub:3", LocalTimes::difference),
                    new Row("timezone:1 timezone_hour:1 timezone_minute:1", LocalTimes::offset),
                    new Row("timezone:2", LocalTimes::atTimeZone),
                    new Row("epoch:1 epoch_us:1", LocalTimes.takesInstants(0)),
                    new Row("epoch_ns:1", FunctionTable::fromMidnight),
                    new Row("epoch_ms:1", LocalTimes::epochMillis),
                    new Row("to_unixtime:1 unix_timestamp:1", LocalTimes::unixTime),
                    new Row("from_unixtime:1", LocalTimes::fromUnixTime),
                    new Row("to_date:1", FunctionTable::toDate),
                    new Row("to_date:2", new Template("strptime($1, $2)::DATE")),
                    new Row("from_unixtime:2", LocalTimes::fromUnixTime),
                    new Row(
                            "to_timestamp:* to_timestamp_micros:*",
                            new TimeParsing(SqlType.MICROS)),
                    new Row("to_timestamp_seconds:*", new TimeParsing(SqlType.SECONDS)),
                    new Row("to_timestamp_millis:*", new TimeParsing(SqlType.MILLIS)),
                    new Row("to_timestamp_nanos:*", new TimeParsing(SqlType.NANOS)),
                    new Row("to_timestamp:1", LocalTimes::toTimestamp),
                    new Row("to_timestamp_seconds:1", Casts.toTimestamp(SqlType.SECONDS)),
                    new Row("to_timestamp_millis:1", Casts.toTimestamp(SqlType.MILLIS)),
                    new Row("to_timestamp_micros:1", Casts.toTimestamp(SqlType.MICROS)),
                    new Row("to_timestamp_nanos:1", Casts.toTimestamp(SqlType.NANOS)),
                    new Row(
                            "make_timestamp:6 make_timestamptz:6 strptime:2 try_strptime:2",
                            LocalTimes::returnsLocal),
                    new Row("current_date:0 today:0", LocalTimes.ofNow("DATE")),
                    new Row("current_localtime:0", LocalTimes.ofNow("TIME")),
                    new Row(
                            "now:0 current_timestamp:0 get_current_timestamp:0"
                                    + " transaction_timestamp:0",
                            LocalTimes::now),
                    new Row("current_localtimestamp:0", LocalTimes.nowAs("TIMESTAMP")),
                    new Row("current_time:0 get_current_time:0", LocalTimes.nowAs("TIMETZ")),
                    new Row("current_time:*", renamed("get_current_time")),
                    new Row("make_interval:*", (call, _) -> Optional.of(IntervalOfParts.of(call))),
                    new Row("ago:1", new Template("now() - $1::INTERVAL")),
                    new Row("date_add:2", TimeArithmetic.function("+")),
                    new Row("date_sub:2", TimeArithmetic.function("-")),
                    new Row("date_trunc:2 date_trunc:3 datetrunc:2", TimeBuckets::truncate),
                    new Row("date_bin:2 date_bin:3 date_bin:4", TimeBuckets::bin),
                    new Row("time_bucket:2 time_bucket:3", TimeBuckets::timeBucket),
                    new Row("generate_series:3 range:3", TimeSeries::inZone),
                    new Row("date_format:2", TimeFormatting::dateFormat),
                    new Row("strftime:2", TimeFormatting::strftime),
                    new Row("to_char:2", TimeFormatting::toChar),
                    new Row("concat:* concat_ws:* ||:2 printf:*", LocalTimes::concatenation));

    private static final List<Row> TEXT =
            List.of(
                    new Row("lpad:2", new Template("lpad($1, $2::INTEGER, ' ')")),
                    new Row("rpad:2", new Template("rpad($1, $2::INTEGER, ' ')")),
                    new Row("mid:3", renamed("substr")),
                    new Row("substr_index:3", renamed("substring_index")),
                    new Row("strcmp:2", new Template("($1 > $2)::INTEGER - ($1 < $2)::INTEGER")),
                    new Row("encode:2", TextRules::encode),
                    new Row("decode:2", TextRules::decode),
                    new Row("if:2", new Template("CASE WHEN $1 THEN $2 END")),
                    new Row("hex:1 to_hex:1 bin:1 to_binary:1", HexOfFloats::apply),
                    new Row("rand:0", renamed("random")),
                    new Row("octet_length:1", TextRules::octetLength),
                    new Row("format:*", TextRules::format),
                    new Row("upper:1", TextRules::upper),
                    new Row("matches:2", TextRules::matches),
                    new Row("string_to_array:2", TextRules::split),
                    new Row("elt:*", TextRules.choice("list_extract($2, greatest($1::BIGINT, 0))")),
                    new Row("field:*", TextRules.choice("coalesce(list_position($2, $1), 0)")));

    private static final List<Row> LISTS =
            List.of(
                    new Row("make_array:* make_list:*", renamed("list_value")),
                    new Row("array_element:2", renamed("list_extract")),
                    new Row("array_any_value:1", renamed("list_any_value")),
                    new Row("array_max:1", renamed("list_max")),
                    new Row("array_min:1", renamed("list_min")),
                    new Row("arrays_overlap:2", renamed("list_has_any")),
                    new Row("list_length:*", renamed("array_length")),
                    new Row("list_pop_back:1", renamed("array_pop_back")),
                    new Row("list_pop_front:1", renamed("array_pop_front")),
                    new Row("list_push_back:2", renamed("list_append")),
                    new Row("list_push_front:2", renamed("list_prepend")),
                    new Row(
                            "array_join:2 list_join:2 list_to_string:2",
                            renamed("array_to_string")),
                    new Row(
                            "array_to_string:3 array_join:3 list_join:3 list_to_string:3",
                            new Template(
                                    """
                                    array_to_string(list_transform($1, lambda __e:
                                    coalesce(__e::VARCHAR, $3)), $2)
                                    """)),
                    new Row(
                            "string_to_array:3 string_to_list:3",
                            new Template(
                                    """
                                    list_transform(__string_to_array($1, $2), lambda __e:
                                    nullif(__e, $3))
                                    """)),
                    new Row("string_to_list:2", renamed("__string_to_array")),
                    new Row("empty:1 array_empty:1 list_empty:1", new Template("len($1) = 0")),
                    new Row(
                            "array_ndims:1 list_ndims:1",
                            new Template(
                                    """
                                    CASE WHEN $1 IS NOT NULL THEN
                                    length(regexp_extract(typeof($1), '(\\[\\])*$')) // 2 END
                                    """)),
                    new Row(
                            "array_positions:2 list_positions:2",
                            new Template(
                                    """
                                    list_filter(range(1, len($1) + 1), lambda __k: $1[__k] IS NOT
                                    DISTINCT FROM $2)
                                    """)),
                    new Row(
                            "array_repeat:2 list_repeat:2",
                            new Template("list_transform(range($2::BIGINT), lambda __i: $1)")),
                    new Row(
                            "array_union:2 list_union:2",
                            new Template(
                                    """
                                    list_filter(list_concat($1, $2), lambda __e, __i:
                                    list_position(list_concat($1, $2), __e) = __i)
                                    """)),
                    new Row(
                            "array_except:2 list_except:2",
                            new Template(
                                    """
                                    list_filter($1, lambda __e, __i: list_position($1, __e) = __i
                                    AND list_position($2, __e) IS NULL)
                                    """)),
                    new Row(
                            "array_remove:2 list_remove:2",
                            new Template(
                                    """
                                    list_filter($1, lambda __e, __i: __i IS DISTINCT FROM
                                    list_position($1, $2))
                                    """)),
                    new Row(
                            "array_remove_n:3 list_remove_n:3",
                            new Template(
                                    """
                                    list_filter($1, lambda __e, __i: NOT
                                    list_contains(list_filter(range(1, len($1) + 1), lambda __k:
                                    $1[__k] IS NOT DISTINCT FROM $2)[:greatest($3, 0)], __i))
                                    """)),
                    new Row(
                            "array_remove_all:2 list_remove_all:2",
                            new Template("list_filter($1, lambda __e: __e IS DISTINCT FROM $2)")),
                    new Row(
                            "array_replace:3 list_replace:3",
                            new Template(
                                    """
                                    list_transform($1, lambda __e, __i: CASE WHEN __i =
                                    list_position($1, $2) THEN $3 ELSE __e END)
                                    """)),
                    new Row(
                            "array_replace_n:4 list_replace_n:4",
                            new Template(
                                    """
                                    list_transform($1, lambda __e, __i: CASE WHEN
                                    list_contains(list_filter(range(1, len($1) + 1), lambda __k:
                                    $1[__k] IS NOT DISTINCT FROM $2)[:greatest($4, 0)], __i) THEN
                                    $3 ELSE __e END)
                                    """)),
                    new Row(
                            "array_replace_all:3 list_replace_all:3",
                            new Template(
                                    """
                                    list_transform($1, lambda __e: CASE WHEN __e IS NOT DISTINCT
                                    FROM $2 THEN $3 ELSE __e END)
                                    """)),
                    new Row(
                            "list_avg:1 list_aggregate:2 list_aggr:2 array_aggregate:2 array_aggr:2"
                                    + " aggregate:2",
                            IntervalAggregates::listAverage),
                    new Row("cardinality:1", ListRules::cardinality),
                    new Row("named_struct:*", ListRules::namedStruct),
                    new Row("struct:*", ListRules::struct),
                    new Row("get_field:2", renamed("struct_extract")));

    private static final List<Row> AGGREGATES =
            List.of(
                    new Row("first_value:1", new FirstLastByTime(true)),
                    new Row("last_value:1", new FirstLastByTime(false)),
                    new Row("sum:1", IntervalAggregates::apply),
                    new Row(
                            "avg:1 mean:1",
                            (call, site) ->
                                    IntervalAggregates.apply(call, site)
                                            .or(() -> withoutNanos(call, site))),
                    new Row("mad:1 approx_quantile:2", FunctionTable::withoutNanos),
                    new Row(
                            "quantile_cont:1 quantile_cont:2",
                            (call, site) ->
                                    IntervalAggregates.percentile(call, site)
                                            .or(() -> withoutNanos(call, site))),
                    new Row("median:1 approx_median:1", FunctionTable::median),
                    new Row("approx_percentile_cont:*", FunctionTable::percentile),
                    new Row("approx_percentile_cont_with_weight:3", FunctionTable::weighted),
                    new Row(
                            "hll:1",
                            (call, site) ->
                                    new Template("__hll_state(list(__hll_token($1::VARCHAR)))")
                                            .apply(call.distinct(), site)),
                    new Row("hll_merge:1", new Template("__hll_merged(list(__state_text($1)))")),
                    new Row(
                            "uddsketch_state:3",
                            new Template(
                                    """
                                    __uddsketch_state($1, $2, histogram(__uddsketch_key($2,
                                    $3::DOUBLE)))
                                    """)),
                    new Row(
                            "uddsketch_merge:3",
                            new Template("__uddsketch_merged($1, $2, list(__state_text($3)))")),
                    new Row(
                            "geo_path:3",
                            new Template(
                                    "__geo_path(list_sort(list(row($3, $1::DOUBLE,"
                                            + " $2::DOUBLE))))")),
                    new Row(
                            "json_encode_path:3",
                            new Template(
                                    "__json_path_of(list_sort(list(row($3, $1::DOUBLE,"
                                            + " $2::DOUBLE))))")),
                    new Row("string_agg:* group_concat:* listagg:*", TextRules::joined),
                    new Row("nth_value:2", ListRules::nthValue),
                    // DuckDB's macros would hide these aggregates from the datanodes.
                    new Row("geomean:1 geometric_mean:1", new Template("exp(avg(ln($1)))")),
                    new Row(
                            "weighted_avg:2 wavg:2",
                            new Template(
                                    "sum($1 * $2) / sum(CASE WHEN $1 IS NOT NULL THEN $2 ELSE 0"
                                            + " END)")),
                    new Row("covar:*", renamed("covar_samp")),
                    new Row("std:*", renamed("stddev_pop")),
                    new Row("var:* var_sample:*", renamed("var_samp")),
                    new Row("var_population:*", renamed("var_pop")),
                    new Row(
                            "count_hash:1 approx_distinct:1",
                            (call, _) ->
                                    Optional.of(
                                            call.withCall("count", call.arguments()).distinct())),
                    new Row("vec_sum:1", new Template("__vec_sum(list(parse_vec($1)))")),
                    new Row("vec_avg:1", new Template("__vec_avg(list(parse_vec($1)))")),
                    new Row("vec_product:1", new Template("__vec_product(list(parse_vec($1)))")),
                    new Row(
                            "anomaly_score_zscore:1",
                            new Template(
                                    """
                                    __anomaly_score_zscore($1::DOUBLE, count($1), avg($1::DOUBLE),
                                      stddev_pop($1::DOUBLE))
                                    """)),
                    new Row(
                            "anomaly_score_mad:1",
                            new Template(
                                    """
                                    __anomaly_score_mad($1::DOUBLE, count($1), median($1::DOUBLE),
                                      mad($1::DOUBLE))
                                    """)),
                    new Row(
                            "anomaly_score_iqr:2",
                            new Template(
                                    """
                                    __anomaly_score_iqr($1::DOUBLE, count($1),
                                      quantile_cont($1::DOUBLE, 0.25),
                                      quantile_cont($1::DOUBLE, 0.75), $2)
                                    """)));

    private static final Map<String, Rule> RULES =
            Stream.of(OPERATORS, TIMES, TEXT, LISTS, AGGREGATES)
                    .flatMap(List::stream)
                    .flatMap(row ->
                            Stream.of(row.calls().split("\\s+"))
                                    .map(call -> Map.entry(call, row.rule())))
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    /// Functions without brackets.
    private static final Map<String, Rule> KEYWORDS =
            Map.of(
                    "current_date", LocalTimes.ofNow("DATE"),
                    "localtime", LocalTimes.ofNow("TIME"),
                    "current_timestamp", LocalTimes::now,
                    "localtimestamp", LocalTimes.nowAs("TIMESTAMP"),
                    "current_time", LocalTimes.nowAs("TIMETZ"));

    private FunctionTable() {}

    static Optional<Rule> rule(Expr call) {
        return Optional.ofNullable(RULES.get(call.function() + ":" + call.arguments().size()))
                .or(() -> Optional.ofNullable(RULES.get(call.function() + ":*")));
    }

    static Optional<Rule> keyword(String name) {
        return Optional.ofNullable(KEYWORDS.get(name.toLowerCase(Locale.ROOT)));
    }

    private static Rule renamed(String function) {
        return (call, _) -> Optional.of(call.withCall(function, call.arguments()));
    }

    /// DuckDB computes these aggregates in microseconds, and would round.
    private static Optional<Expr> withoutNanos(Expr call, Site site) {
        var times = new Times(site);
        call.arguments().stream().limit(1).forEach(value -> site.replace(value, times.cut(value)));
        if (!call.arguments().isEmpty() && !call.function().equals("approx_quantile")) {
            asTime(call.argument(0), site);
        }
        return Optional.empty();
    }

    private static Optional<Expr> median(Expr call, Site site) {
        asTime(call.argument(0), site);
        return Optional.of(call.withCall("median", call.arguments()))
                .filter(_ -> !call.function().equals("median"));
    }

    private static Optional<Expr> fromMidnight(Expr call, Site site) {
        asTime(call.argument(0), site);
        return TimeTextArguments.apply(call, site);
    }

    /// For a function that would let a day begin in UTC.
    private static void asTime(Expr value, Site site) {
        var times = new Times(site);
        if (!times.isUtc() && site.type(value).equals(SqlType.DATE)) {
            site.replace(value, times.midnight(value));
        }
    }

    /// The result is exact, so it needs no number of centroids.
    private static Optional<Expr> percentile(Expr call, Site site) {
        var _ = withoutNanos(call, site);
        var exact = call.withCall("quantile_cont", call.arguments().stream().limit(2).toList());
        return IntervalAggregates.percentile(exact, site).or(() -> Optional.of(exact));
    }

    /// No macro, because scans compute this arithmetic. A value that is volatile is drawn once.
    private static Optional<Expr> widthBucket(Expr call, Site site) {
        String span = "__bucket_span($2::DOUBLE, $3::DOUBLE, $4::INTEGER)";
        String place = "$4::INTEGER * ($1::DOUBLE - $2::DOUBLE) / " + span;
        String bucket =
                "CASE WHEN %1$s < 0 THEN 0 WHEN %1$s >= $4::INTEGER THEN $4::INTEGER + 1 ELSE"
                        + " floor(%1$s)::INTEGER + 1 END";
        String sql =
                Trees.isVolatile(call.node(), site.binder().functions())
                        ? "list_transform([%s], lambda __p: %s)[1]"
                                .formatted(place, bucket.formatted("__p"))
                        : bucket.formatted(place);
        return new Template(sql).apply(call, site);
    }

    /// An integer counts days since 1970.
    private static Optional<Expr> toDate(Expr call, Site site) {
        if (site.type(call.argument(0)).isInteger()) {
            return new Template("DATE '1970-01-01' + $1::INTEGER").apply(call, site);
        }
        var cast = call.argument(0).cast("DATE");
        return Casts.apply(cast, site).or(() -> Optional.of(cast));
    }

    /// The result is an integer if the values are.
    private static Optional<Expr> weighted(Expr call, Site site) {
        String sql = "__weighted_quantile(list([$1::DOUBLE, $2::DOUBLE]), $3::DOUBLE)";
        boolean isWhole = site.type(call.argument(0)).isInteger();
        return new Template(isWhole ? "trunc(" + sql + ")::BIGINT" : sql).apply(call, site);
    }
}
