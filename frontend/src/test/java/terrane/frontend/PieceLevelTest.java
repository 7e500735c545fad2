package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.scan.RowExpr;

import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A datanode of an earlier release gets no piece that it cannot read.
class PieceLevelTest {
    private static final String RANKED =
            "EXPLAIN SELECT * FROM cpu WHERE usage > 0 QUALIFY rank()"
                    + " OVER (PARTITION BY %s ORDER BY usage) = 1";

    @ParameterizedTest
    @CsvSource({"9, false, false", "10, true, false", "11, true, true"})
    void firstRowsNeedTheirLevels(
            int level, boolean hasTies, boolean hasSpans, @TempDir Path folder) throws Exception {
        var cluster = new FakeCluster();
        cluster.level = new FormatLevel(level);
        try (var frontend = new FakeFrontend(cluster, folder)) {
            assertThat(frontend.post("/write?db=public", "cpu,host=a usage=1 7").statusCode())
                    .isEqualTo(204);

            String ofHosts = frontend.sql(RANKED.formatted("host"));
            String ofDays = frontend.sql(RANKED.formatted("greptime_timestamp::DATE"));

            assertThat(ofHosts.contains("and their ties")).as(ofHosts).isEqualTo(hasTies);
            assertThat(ofDays.contains("for each span of")).as(ofDays).isEqualTo(hasSpans);
        }
    }

    @ParameterizedTest
    @CsvSource({"18, false", "19, true"})
    void sketchesAndPercentilesOfWindowsNeedTheirLevel(
            int level, boolean hasThem, @TempDir Path folder) throws Exception {
        var cluster = new FakeCluster();
        cluster.level = new FormatLevel(level);
        try (var frontend = new FakeFrontend(cluster, folder)) {
            assertThat(frontend.post("/write?db=public", "cpu,host=a usage=1 7").statusCode())
                    .isEqualTo(204);

            String sketch = frontend.sql("EXPLAIN SELECT uddsketch_state(9, 0.1, usage) FROM cpu");
            String window =
                    frontend.sql("EXPLAIN SELECT median(usage) OVER (PARTITION BY host) FROM cpu");

            assertThat(sketch.contains("__uddsketch_merged")).as(sketch).isEqualTo(hasThem);
            assertThat(window.contains("__window_0")).as(window).isEqualTo(hasThem);
        }
    }

    @ParameterizedTest
    @CsvSource({"18, false", "19, true"})
    void mathCallsDrawsAndLookupsNeedTheirLevel(int level, boolean hasThem, @TempDir Path folder)
            throws Exception {
        var cluster = new FakeCluster();
        cluster.level = new FormatLevel(level);
        try (var frontend = new FakeFrontend(cluster, folder)) {
            assertThat(frontend.post("/write?db=public", "cpu,host=a usage=1 7").statusCode())
                    .isEqualTo(204);

            String math = frontend.sql("EXPLAIN SELECT max(ln(usage)) FROM cpu");
            String draw = frontend.sql("EXPLAIN SELECT * FROM cpu TABLESAMPLE 50%");
            String lookup =
                    frontend.sql(
                            "EXPLAIN SELECT max(usage * w) FROM cpu JOIN (VALUES ('a', 2)) v(host,"
                                    + " w) USING (host)");

            assertThat(math.contains("with max(ln(usage))")).as(math).isEqualTo(hasThem);
            assertThat(draw.contains("where (random() < 0.5)")).as(draw).isEqualTo(hasThem);
            assertThat(lookup.contains("with max((usage * ")).as(lookup).isEqualTo(hasThem);
        }
    }

    @ParameterizedTest
    @CsvSource({"19, 0", "20, 3"})
    void periodsNeedTheirLevel(int level, int expected, @TempDir Path folder) throws Exception {
        var cluster = new FakeCluster();
        cluster.level = new FormatLevel(level);
        try (var frontend = new FakeFrontend(cluster, folder)) {
            assertThat(frontend.post("/write?db=public", "cpu,host=a usage=1 7").statusCode())
                    .isEqualTo(204);
            String days =
                    "range(TIMESTAMP '1970-01-01', TIMESTAMP '1970-01-09', INTERVAL 1 DAY) r(day)";

            for (String form :
                    List.of(
                            "SELECT usage FROM %s JOIN cpu ON greptime_timestamp = day",
                            "SELECT usage FROM %s ASOF JOIN cpu ON greptime_timestamp <= day",
                            "SELECT sum(usage) FROM %s JOIN cpu ON greptime_timestamp <= day +"
                                    + " INTERVAL 1 MONTH")) {
                cluster.failNextRead(TerraneException.rejected(ErrorCode.TABLE_EXISTS, "enough"));
                assertThat(
                                frontend.post(
                                                "/v1/sql?sql="
                                                        + URLEncoder.encode(
                                                                form.formatted(days), UTF_8),
                                                "")
                                        .body())
                        .contains("enough");
            }

            assertThat(cluster.pieces())
                    .hasSizeGreaterThanOrEqualTo(3)
                    .filteredOn(piece ->
                            piece.expressions()
                                    .flatMap(RowExpr::parts)
                                    .anyMatch(RowExpr.Period.class::isInstance))
                    .hasSize(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"19, false", "20, true"})
    void sortedWindowsNeedTheirLevel(int level, boolean computes, @TempDir Path folder)
            throws Exception {
        var cluster = new FakeCluster();
        cluster.level = new FormatLevel(level);
        try (var frontend = new FakeFrontend(cluster, folder)) {
            assertThat(frontend.post("/write?db=public", "cpu,host=a usage=1 7").statusCode())
                    .isEqualTo(204);

            for (String window :
                    List.of(
                            "rank() OVER (PARTITION BY host ORDER BY usage)",
                            "lag(usage) OVER (PARTITION BY host, usage > 1 ORDER BY $)",
                            "covar_pop(usage, -usage) OVER (PARTITION BY host ORDER BY $)")) {
                String query = "EXPLAIN SELECT %s FROM cpu WHERE usage > 0".formatted(window);
                String plan = frontend.sql(query.replace("$", "greptime_timestamp"));

                assertThat(plan.contains("__window_0")).as(plan).isEqualTo(computes);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"19, false", "20, true"})
    void calendarsNeedTheirLevel(int level, boolean reads, @TempDir Path folder) throws Exception {
        var cluster = new FakeCluster();
        cluster.level = new FormatLevel(level);
        try (var frontend = new FakeFrontend(cluster, folder)) {
            assertThat(frontend.post("/write?db=public", "cpu,host=a usage=1 7").statusCode())
                    .isEqualTo(204);

            for (String form :
                    List.of(
                            "SELECT sum(usage) FROM cpu WHERE month($) = 5",
                            "SELECT DISTINCT ON (month($)) * FROM cpu ORDER BY month($), usage",
                            "SELECT sum(usage) OVER (PARTITION BY host, year($), month($)) FROM cpu"
                                    + " WHERE usage > 0",
                            "SELECT sum(usage * range) FROM cpu JOIN range(9) ON month($) ="
                                    + " range")) {
                String plan = frontend.sql("EXPLAIN " + form.replace("$", "greptime_timestamp"));

                assertThat(
                                Stream.of(
                                                "month(greptime_timestamp, 'Z')",
                                                "a month in Z",
                                                "to_real($1)")
                                        .anyMatch(plan::contains))
                        .as(plan)
                        .isEqualTo(reads);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"16, false", "17, true"})
    void bucketsNeedTheirLevel(int level, boolean hasBuckets, @TempDir Path folder)
            throws Exception {
        var cluster = new FakeCluster();
        cluster.level = new FormatLevel(level);
        try (var frontend = new FakeFrontend(cluster, folder)) {
            assertThat(frontend.post("/write?db=public", "cpu,host=a usage=1 7").statusCode())
                    .isEqualTo(204);

            String plan =
                    frontend.sql(
                            "EXPLAIN SELECT sum(usage) OVER (PARTITION BY host,"
                                    + " greptime_timestamp::DATE) FROM cpu WHERE usage > 0");

            assertThat(plan).contains("__piece_0");
            assertThat(plan.contains("for each host and span of 24h"))
                    .as(plan)
                    .isEqualTo(hasBuckets);
        }
    }
}
