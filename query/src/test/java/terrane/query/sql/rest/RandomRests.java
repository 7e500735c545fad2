package terrane.query.sql.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;
import terrane.duckdb.LentRows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes rows of all types that can be lent, and statements over them as `$r`.
final class RandomRests {
    /// `n` numbers the rows, so that orders can be total.
    private static final List<String> NAMES =
            List.of(
                    "n", "Host", "j", "b", "i8", "i16", "i32", "i64", "f", "d", "dt", "s", "ms",
                    "us", "ns");

    private static final List<ColumnType> TYPES =
            List.of(
                    ColumnType.INT64,
                    ColumnType.STRING,
                    ColumnType.JSON,
                    ColumnType.BOOLEAN,
                    ColumnType.INT8,
                    ColumnType.INT16,
                    ColumnType.INT32,
                    ColumnType.INT64,
                    ColumnType.FLOAT32,
                    ColumnType.FLOAT64,
                    ColumnType.DATE,
                    ColumnType.TIMESTAMP_SECOND,
                    ColumnType.TIMESTAMP_MILLISECOND,
                    ColumnType.TIMESTAMP_MICROSECOND,
                    ColumnType.TIMESTAMP_NANOSECOND);

    private static final String LABELS =
            "{}|{'a':''}|{'ab':'ü','b':'a'}|{'a':'x,}','a':'y','ab':'z'}";

    private static final String OTHER_JSON =
            "{'a':1}|{'a':'\\n'}|{'a':'x',}|{'a':'x'|{'a'}|{'a':'x'}}|{ 'a':'x'}|{'a':'\t'}|[]|{'}";

    /// In a form, `%N` is a number, `%D` a double, `%B` a condition, `%S` a text and `%T` a time.
    private static final Pattern HOLE = Pattern.compile("%([NDBST])");

    private static final String LEAVES =
            """
            N i8|i16|i32|I64|i64|t.i32|d|f|1|3|-7|100|0|2.5|0.10|-100.0|1e0|2.5e-1|5000000000|NULL
            D d|d|f::DOUBLE|i64::DOUBLE|0.5e0
            B b|b|true|false|NULL
            S host|host|j|'a'|'ü'|''
            T s|ms|us|us|__cut_nanos(ns)
            """;

    private static final String FORMS =
            """
            N (%N + %N)|(%N - %N)|(%N * %N)|(%N / %N)|(%N // %N)|(%N % %N)|(- %N)|abs(%N)|%D
            N coalesce(%N, %N)|nullif(%N, %N)|greatest(%N, %N)|least(%N, %N)|if(%B, %N, %N)
            N CASE WHEN %B THEN %N WHEN %B THEN %N END|CASE %N WHEN 1 THEN %N ELSE %N END
            N %N::BIGINT|%N::TINYINT|%N::HUGEINT|%N::DECIMAL(6, 2)|%D::FLOAT|%B::INTEGER
            N TRY_CAST(%N AS SMALLINT)|epoch_ns(ns)|epoch_ns(%T)
            N __span(epoch_ns(ns), 60000000000, 7)
            D %N::DOUBLE|(%D * %N)|(%N / 8)|round(%D)|round(%D, 1)|round(%D / 3, 4)|floor(%D)
            D ceil(%D)|sqrt(abs(%D))|date_part('epoch', %T)|round(%N, 2)
            B (%N = %N)|(%N <> %N)|(%N < %N)|(%N <= %N)|(%N > %N)|(%N >= %N)|(%S < %S)|(%S = %S)
            B (%T >= %T)|(%N IS DISTINCT FROM %N)|(%S IS NOT DISTINCT FROM %S)|(%N IS NULL)
            B (%S IS NOT NULL)|(%N BETWEEN %N AND %N)|(%N NOT BETWEEN 1 AND %N)|(%N IN (1, %N, %N))
            B (%S NOT IN ('a', %S))|(%B AND %B)|(%B OR %B OR %B)|(NOT %B)|(dt < %T::DATE)|(%B = %B)
            S coalesce(%S, %S)|CASE WHEN %B THEN %S ELSE %S END|nullif(%S, 'a')|greatest(%S, %S)
            S json_extract_string(j, '/a')|json_extract_string(j, '/ab')
            T date_trunc('second', %T)|date_trunc('minute', %T)|date_trunc('HOUR', %T)
            T date_trunc('day', %T)|date_trunc('week', %T)|date_trunc('month', %T)
            T date_trunc('quarter', %T)|date_trunc('year', %T)|time_bucket('5 hours', %T)
            T date_bin(INTERVAL 7 MINUTES, %T)|time_bucket(INTERVAL 3 DAYS, %T)|%T::TIMESTAMP
            T date_bin('1 day', %T, TIMESTAMP '2001-02-03 04:05:06')|date_bin('2 months', %T)
            T make_timestamp(epoch_us(%T))|date_trunc('day', %T)::TIMESTAMP_S|ms::TIMESTAMP_NS
            T make_timestamp(epoch_us(ms))::TIMESTAMP_MS|%T::TIMESTAMP_MS
            T coalesce(%T, %T)|__cut_nanos(make_timestamp_ns(epoch_ns(ns)))
            """;

    /// An average of integers may differ from DuckDB's in its last bit.
    private static final String AGGREGATES =
            """
            count(*)|count(%N)|count(DISTINCT %S)|count(DISTINCT %N)|sum(%N)|sum(i64)|avg(%D)\
            |round(avg(i32), 6)|min(%N)|max(%N)|min(%S)|max(%T)|max(ns)|max(%B)|sum(DISTINCT i8)\
            |arg_max(%N, n)|arg_min(%S, n)|arg_min_null(%N, nullif(n, 2))|arg_max_null(%T, n)\
            |sum(%N) FILTER (%B)|count(*) FILTER (%B)|coalesce(sum(i32), 0)::BIGINT * 100.0 / 3\
            |(max(i32) - min(%N))|__covariance(list(list_value(n, d, d, 2e0)) FILTER (d > -50), 1)\
            """;

    private final Random random;

    RandomRests(long seed) {
        random = new Random(seed);
    }

    /// @param hasExtremes whether some values are the greatest of their types, NaN or infinite
    LentRows rows(boolean hasExtremes) {
        var batches = new ArrayList<LentRows.Batch>();
        for (int batch = random.nextInt(4); batch > 0; batch--) {
            int count = random.nextInt(60);
            long[] numbers = new long[count];
            int first = batch * 100;
            Arrays.setAll(numbers, row -> first + row);
            var columns = new ArrayList<Optional<ColumnValues>>();
            columns.add(
                    Optional.of(
                            new ColumnValues.Longs(
                                    0, ColumnType.INT64, Optional.empty(), numbers)));
            for (var type : TYPES.subList(1, TYPES.size())) {
                var column = column(type, count, hasExtremes && random.nextInt(4) == 0);
                columns.add(Optional.of(column).filter(_ -> random.nextInt(20) > 0));
            }
            batches.add(new LentRows.Batch(count, columns));
        }
        return new LentRows(NAMES, TYPES, batches);
    }

    private ColumnValues column(ColumnType type, int count, boolean hasExtremes) {
        long mostlyOnes = random.longs(2).reduce(0, (a, b) -> a | b);
        var validity = Optional.of(new long[] {mostlyOnes}).filter(_ -> random.nextBoolean());
        if (type.isText()) {
            var choices = type.equals(ColumnType.JSON) ? LABELS : "|a|ab|Z|ü|a\0";
            var all = hasExtremes ? choices + "|" + pick(OTHER_JSON.split("\\|", -1)) : choices;
            byte[][] texts =
                    Arrays.stream(all.replace('\'', '"').split("\\|", -1))
                            .map(text -> text.getBytes(UTF_8))
                            .toArray(byte[][]::new);
            int[] codes = random.ints(count, 0, texts.length).toArray();
            return new ColumnValues.Bytes(0, type, validity, texts, codes);
        }
        if (type.physical() == ColumnType.Physical.DOUBLE) {
            double[] extremes = {Double.NaN, -0.0, 1 / 0.0, -1 / 0.0, 0x1p127, 0x1p53, 0x1p-100};
            double[] values = new double[count];
            Arrays.setAll(
                    values,
                    _ ->
                            hasExtremes && random.nextInt(9) == 0
                                    ? extremes[random.nextInt(extremes.length)]
                                    : random.nextInt(-200, 200) / 4.0);
            return new ColumnValues.Doubles(0, type, validity, values);
        }
        long[] values = new long[count];
        Arrays.setAll(values, _ -> whole(type, hasExtremes && random.nextInt(9) == 0));
        return new ColumnValues.Longs(0, type, validity, values);
    }

    private long whole(ColumnType type, boolean isExtreme) {
        if (type.isTimestamp()) {
            long seconds = isExtreme ? 9_100_000_000L : random.nextBoolean() ? 90 : 50_000_000;
            return random.nextLong(-seconds, seconds) * type.unitsPerSecond()
                    + random.nextLong(type.unitsPerSecond());
        }
        long greatest =
                switch (type.kind()) {
                    case BOOLEAN -> -1;
                    case INT8 -> Byte.MAX_VALUE;
                    case INT16, DATE -> Short.MAX_VALUE;
                    case INT32 -> Integer.MAX_VALUE;
                    default -> Long.MAX_VALUE >> (random.nextBoolean() ? 0 : 9);
                };
        if (greatest < 0) {
            return random.nextInt(2);
        }
        return isExtreme ? (random.nextBoolean() ? greatest : ~greatest) : random.nextInt(-3, 12);
    }

    /// One whose rows have only one order.
    String statement() {
        String where = pick("", " WHERE true", " WHERE %B");
        String limit = pick("", "", " LIMIT 3", " LIMIT 70 OFFSET 2", " OFFSET 5", " LIMIT 0");
        String value = pick("%N", "%N", "%N", "%D", "%B", "%S", "%T", "%T", "ns", "dt");
        String form =
                switch (random.nextInt(6)) {
                    case 0 -> "SELECT *, $v AS v FROM $r t$w ORDER BY $v$o, n DESC";
                    case 1 -> "SELECT $v, %N x, HOST FROM $r t$w ORDER BY x$o, t.n";
                    case 2 -> "SELECT DISTINCT $v AS k, %B AS c FROM $r t$w ORDER BY 2$o, k$o";
                    case 3 -> "SELECT $a, $a AS x, $a AS y FROM $r t$w";
                    case 4 ->
                            "SELECT $v AS k, host, $a AS x, $a FROM $r t$w GROUP BY "
                                    + pick("k, 2", "ALL", "host, 1 HAVING x > 2", "Host, k")
                                    + " ORDER BY "
                                    + pick("x$o, ", "max(i8)$o, ", "")
                                    + "k$o, host$o";
                    default ->
                            pick(
                                    "SELECT count(k), max(x), min(q.k) FROM ($q) q",
                                    "WITH q AS ($q) SELECT * FROM q WHERE x IS NOT NULL ORDER BY"
                                            + " k");
                };
        String text =
                form.replace("$q", "SELECT $v AS k, $a AS x FROM $r t$w GROUP BY 1")
                                .replace("$v", value)
                                .replace("$w", where)
                        + limit;
        text = replace(Pattern.compile("\\$a"), text, () -> pick(AGGREGATES.split("\\|", -1)));
        text =
                replace(
                        Pattern.compile("\\$o"),
                        text,
                        () -> pick("", " DESC", " NULLS FIRST", " DESC NULLS LAST"));
        return fill(text, random.nextInt(3));
    }

    private static String replace(Pattern hole, String text, Supplier<String> filling) {
        return hole.matcher(text).replaceAll(_ -> Matcher.quoteReplacement(filling.get()));
    }

    private String fill(String form, int depth) {
        return HOLE.matcher(form)
                .replaceAll(hole -> {
                    boolean isLeaf = depth == 0 || random.nextInt(3) == 0;
                    var choices =
                            (isLeaf ? LEAVES : FORMS)
                                    .lines()
                                    .filter(line -> line.startsWith(hole.group(1)))
                                    .flatMap(line ->
                                            Arrays.stream(line.substring(2).split("\\|", -1)));
                    return Matcher.quoteReplacement(
                            fill(pick(choices.toArray(String[]::new)), Math.max(0, depth - 1)));
                });
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
