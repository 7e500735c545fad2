package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.cli.bench.query.LogBench;
import terrane.core.time.SystemClock;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Random searches in tags and fields of text find in the scan what they find in DuckDB, from files
/// and then from the cache.
@ExtendWith(CaseCluster.Shared.class)
class TextSearchPropertyTest {
    private static final int QUERIES = 40;
    private static final int ROWS = 70_000;

    /// Among them the letters that are lowered or folded into ASCII, and signs that differ from
    /// others as capitals do from small letters.
    private static final List<String> WORDS =
            List.of(
                    "error", "Error", "disk", "DISK", "dİsk", "diſk", "disK", "ok", "öl", "ÖL",
                    "😀", " ", "\n", "50%", "a_b", "\\", "@", "`", ".", "42");

    private final Dice dice = new Dice();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void scanFindsWhatDuckDbFinds(boolean isAppend, CaseCluster cluster)
            throws IOException, InterruptedException {
        int inScans = 0;
        try (var session = cluster.open("text_search_" + isAppend)) {
            create(session, isAppend);
            for (int round = 0; round < Dice.rounds(QUERIES); round++) {
                String query = query();

                var expected = session.runOnce("SET direct_scan = false; " + query);

                assertThat(expected.error()).as(query).isEmpty();
                assertThat(session.runOnce(query))
                        .as("with %s: %s", dice, query)
                        .isEqualTo(expected);
                assertThat(session.runOnce(query))
                        .as("again, with %s: %s", dice, query)
                        .isEqualTo(expected);
                inScans +=
                        session.runOnce("EXPLAIN " + query).rows().toString().contains("LOWER_LIKE")
                                ? 1
                                : 0;
            }
        }
        assertThat(inScans).isGreaterThan(Dice.rounds(QUERIES) / 20);
    }

    /// Each host has pages of its own and one word, so the filters of most pages rule a search out.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void filtersOfPagesChangeNoResult(boolean isFlushed, CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("text_filters_" + isFlushed)) {
            session.execute(
                    """
                    CREATE TABLE t (host INT PRIMARY KEY, ts TIMESTAMP TIME INDEX, line STRING);
                    INSERT INTO t SELECT i %% %d, make_timestamp(i * 1000), if(i %% 101 = 0, NULL,
                    if(i %% 7 = 0, '', i || repeat('-', 900) || ' ') || ['%s'][i %% %1$d + 1])
                    FROM range(6000) r(i)
                    """
                            .formatted(WORDS.size(), String.join("', '", WORDS)));
            if (isFlushed) {
                session.execute("ADMIN flush_table('t')");
            }
            for (int round = 0; round < Dice.rounds(QUERIES); round++) {
                String query =
                        dice.pick(
                                        "SELECT %s AS k, count(*) FROM t GROUP BY k ORDER BY k",
                                        "SELECT count(*) FROM t WHERE %s",
                                        "SELECT count(*) FROM t WHERE NOT (%s)",
                                        "SELECT host, ts FROM t WHERE %s ORDER BY ts LIMIT 20")
                                .formatted(rareSearch());

                var expected = session.runOnce("SET direct_scan = false; " + query);

                assertThat(expected.error()).as(query).isEmpty();
                assertThat(session.runOnce(query))
                        .as("with %s: %s", dice, query)
                        .isEqualTo(expected);
            }
        }
    }

    private String rareSearch() {
        return dice.pick(
                        "line LIKE '%%%s%%'",
                        "line ILIKE '%%- %s'",
                        "line NOT ILIKE '%%%s%%'",
                        "line ~ '%s|%s'",
                        "matches_term(line, '%s')",
                        "line = '%s'",
                        "line <> '%s'",
                        "line IN ('%s', '%s')")
                .formatted(dice.pick(WORDS.subList(0, 7)), dice.pick(WORDS.subList(0, 7)));
    }

    @Test
    void benchmarkWritesItsLines(CaseCluster cluster) throws IOException, InterruptedException {
        try (var session = cluster.open("logs_bench")) {
            var millis =
                    new LogBench(cluster.address(), new SystemClock(), 80)
                            .run("bench_logs", /* hasIndexes= */ true);

            assertThat(millis).containsKeys("write", "flush", "trace id, flushed");
            assertThat(
                            session.run(
                                            "SELECT count(DISTINCT message), count(DISTINCT"
                                                    + " trace_id) FROM public.bench_logs")
                                    .rows())
                    .containsExactly("| 80 | 10 |");
            session.execute("DROP TABLE public.bench_logs NOW");
        }
    }

    @Test
    void eachPartOfATextIsFoundHoweverItIsWritten(CaseCluster cluster)
            throws IOException, InterruptedException {
        var values =
                List.of(
                        "\"abc\"",
                        "\"\\u0061bc\"",
                        "\"/a\\/b\"",
                        "\"x\\\"y\\\\z\"",
                        "\"50%_\"",
                        "\"ölé\"",
                        "\"a\\tb\"",
                        "500",
                        "5e2",
                        "1.50",
                        "1e30",
                        "-0.00",
                        "123456789012345678901234",
                        "true",
                        "[1, 2]",
                        "{ \"b\": 1}");
        var parts =
                List.of("j->>'k'", "json_get_string(j, 'k')", "s->>'$.k'", "split_part(s, ' ', 2)");
        try (var session = cluster.open("text_parts")) {
            session.execute("CREATE TABLE t (ts TIMESTAMP TIME INDEX, j JSON, s STRING)");
            for (int i = 0; i < values.size(); i++) {
                session.execute(
                        "INSERT INTO t VALUES (%1$d, '%2$s', '%2$s')"
                                .formatted(i, "{\"k\": " + values.get(i) + "}"));
            }
            for (String part : parts) {
                String count = "SELECT count(*) FROM t WHERE (%s) = '%s'";
                assertThat(session.runOnce("EXPLAIN " + count.formatted(part, "abc")).rows())
                        .anyMatch(row -> row.contains("LIKE '%abc%'"));
                var groups =
                        session.runOnce(
                                "SELECT hex(%s) AS k, count(*) FROM t GROUP BY k HAVING k > ''"
                                        .formatted(part));
                assertThat(groups.rows()).hasSizeGreaterThan(10);
                for (String row : groups.rows()) {
                    String[] cells = row.split(" ", -1);
                    String query =
                            count.formatted(
                                    part,
                                    new String(
                                            HexFormat.of().parseHex(cells[1]),
                                            StandardCharsets.UTF_8));
                    assertThat(session.runOnce(query).rows())
                            .as(query)
                            .containsExactly("| %s |".formatted(cells[3]));
                }
            }
        }
    }

    @Test
    void scanKnowsAllLettersThatDuckDbTakesForAscii(CaseCluster cluster)
            throws IOException, InterruptedException {
        String query =
                "SELECT i FROM range(128, 131072) r(i) WHERE CASE WHEN i NOT BETWEEN 55296 AND"
                        + " 57343 THEN %s END ORDER BY i";
        try (var session = cluster.open("text_letters")) {
            var lowered = "unicode(lower(chr(i::INT))) < 128 OR length(lower(chr(i::INT))) <> 1";
            assertThat(session.runOnce(query.formatted(lowered)).rows())
                    .containsExactly("| 304 |", "| 8490 |");
            var folded = "regexp_matches(chr(i::INT), '(?i)[ -~]')";
            assertThat(session.runOnce(query.formatted(folded)).rows())
                    .containsExactly("| 383 |", "| 8490 |");
        }
    }

    /// `few` has a small dictionary, `many` a large one, and `line` none.
    private void create(CaseSession session, boolean isAppend)
            throws IOException, InterruptedException {
        session.execute(
                """
                CREATE TABLE t (host STRING, ts TIMESTAMP TIME INDEX, n BIGINT, tag STRING,
                few STRING, many STRING, line STRING %s, PRIMARY KEY (host, tag))
                WITH (append_mode = '%s')
                """
                        .formatted(dice.pick("", "FULLTEXT INDEX"), isAppend));
        String insert =
                """
                INSERT INTO t SELECT 'h' || i %% 7, make_timestamp(i * 1000), i, %s, %s, %s,
                if(i %% 9 = 0, NULL, %s || repeat('-', i %% 4 * 20) || %s)
                FROM range(%d) r(i), (SELECT ['%s', ''] AS words)
                """
                        .formatted(
                                words(1, 9),
                                words(1, 0),
                                words(3, 1),
                                words(2, 4),
                                words(3, 6),
                                ROWS,
                                String.join("', '", WORDS));
        for (String rows : List.of("i % 50 > 0", "i % 25 = 0")) { // two files that overlap
            session.execute(insert + "WHERE i < 68000 AND " + rows);
            session.execute("ADMIN flush_table('t')");
        }
        for (int record = 0; record < 30; record++) { // in no order of time, and most rows twice
            session.execute(
                    insert + "WHERE i >= 68000 AND i %% 30 - %d IN (0, 1)".formatted(record));
        }
    }

    /// The place 0 in the list is null.
    private static String words(int count, int salt) {
        return IntStream.range(salt, salt + count)
                .mapToObj(each ->
                        "words[(hash(i * 10 + %d) %% %d)::INT]".formatted(each, WORDS.size() + 2))
                .collect(Collectors.joining(" || "));
    }

    private String query() {
        String search =
                dice.below(3) > 0
                        ? search()
                        : search() + dice.pick(" AND ", " OR ", " AND NOT ") + search();
        int from = ROWS - dice.below(dice.below(2) == 0 ? ROWS : 3_000);
        String times =
                "ts BETWEEN '%s' AND '%s' AND "
                        .formatted(
                                Instant.ofEpochMilli(from),
                                Instant.ofEpochMilli(from + dice.below(900)));
        String rows =
                "FROM t WHERE %s(%s)"
                        .formatted(
                                dice.pick(
                                        "",
                                        "",
                                        "n % 3 = 1 AND ",
                                        "n > 4321 AND ",
                                        "host = 'h3' AND ",
                                        times),
                                search);
        return switch (dice.below(8)) {
            case 6 ->
                    "SELECT sum(n), count(*) FROM (SELECT DISTINCT ON (%s) n %s ORDER BY ts %s)"
                            .formatted(partition(), rows, dice.pick("ASC", "DESC"));
            case 7 ->
                    "SELECT sum(n), count(*) FROM (SELECT n %s QUALIFY %s <= 2)"
                            .formatted(rows, rank());
            case 0 -> "SELECT * %s ORDER BY ts DESC LIMIT %d".formatted(rows, 1 + dice.below(300));
            case 1 -> "SELECT * FROM t WHERE %s(%s) ORDER BY ts".formatted(times, search);
            case 2 -> "SELECT * %s ORDER BY length(line) DESC, n LIMIT 9".formatted(rows);
            case 3 ->
                    "SELECT %s AS k, sum(n) %s GROUP BY k ORDER BY 2 DESC, k LIMIT 9"
                            .formatted(field(), rows);
            case 4 -> "SELECT %s AS k, sum(n) FROM t GROUP BY k ORDER BY k".formatted(search);
            default -> "SELECT sum(n), count(line), sum(length(%s)) %s".formatted(field(), rows);
        };
    }

    private String partition() {
        return dice.pick("few", "few", "many", "upper(few)")
                + dice.pick("", ", host", ", date_trunc('second', ts)");
    }

    private String rank() {
        return "%s() OVER (PARTITION BY %s ORDER BY %s)"
                .formatted(
                        dice.pick("rank", "dense_rank"),
                        partition(),
                        dice.pick("ts DESC", "length(line) NULLS FIRST", "line DESC"));
    }

    private String field() {
        return dice.pick("tag", "few", "many", "line", "line");
    }

    private String search() {
        String text = dice.below(4) == 0 ? "lower(%s)".formatted(field()) : field();
        String word = dice.pick(WORDS);
        return switch (dice.below(8)) {
            case 0, 1, 2 ->
                    "%s %s '%s'"
                            .formatted(
                                    text,
                                    dice.pick("LIKE", "ILIKE", "ILIKE", "NOT ILIKE"),
                                    pattern());
            case 3 ->
                    "%s(%s, '%s')"
                            .formatted(
                                    dice.pick(
                                            "contains", "starts_with", "ends_with", "matches_term"),
                                    text,
                                    word);
            case 4 ->
                    "%s %s '%s'".formatted(text, dice.pick("=", "<>", "<", "<=", ">", ">="), word);
            case 5 ->
                    "%s %s '%s%s'"
                            .formatted(
                                    text,
                                    dice.pick("~", "!~", "SIMILAR TO"),
                                    dice.pick("", "(?i)"),
                                    regex(2));
            default ->
                    "%s(%s, '%s'%s)"
                            .formatted(
                                    dice.pick("regexp_matches", "regexp_like"),
                                    text,
                                    regex(2),
                                    dice.pick("", "", ", 'i'", ", 's'"));
        };
    }

    private String pattern() {
        var pattern = new StringBuilder(dice.pick("", "%", "%"));
        for (int left = dice.below(2); left >= 0; left--) {
            pattern.append(dice.pick(WORDS).replace("\\", "\\\\"))
                    .append(dice.pick("", "%", "%", "_%", "\\%%"));
        }
        return pattern.toString();
    }

    private String regex(int depth) {
        String word = dice.pick(WORDS).replaceAll("[.\\\\]", "\\\\$0");
        return switch (depth == 0 ? 0 : dice.below(7)) {
            case 0 -> word;
            case 1 -> regex(depth - 1) + "|" + regex(depth - 1);
            case 2 ->
                    dice.pick("(", "(?:", "(?i:")
                            + regex(depth - 1)
                            + dice.pick(")", ")?", ")+", "|)")
                            + word;
            case 3 -> dice.pick("^", ".*", "\\b", "") + regex(depth - 1) + dice.pick("$", ".*", "");
            case 4 -> word + dice.pick("?", "*", "+?", "{0,2}", "{x}") + regex(depth - 1);
            default ->
                    word
                            + dice.pick(
                                    "", ".", "\\d+", "[^a|)]", "[]e]", "[[:alpha:]]", "\\x20", "$")
                            + regex(depth - 1);
        };
    }
}
