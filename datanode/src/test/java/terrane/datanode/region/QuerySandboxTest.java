package terrane.datanode.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.datanode.maintenance.FlushFixture;
import terrane.wire.message.RegionRequest;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// Sends a datanode statements that no frontend would send. DuckDB must not run them: it can read
/// the files of all regions in the cache.
class QuerySandboxTest {
    /// They read nothing but their arguments.
    private static final Set<String> HARMLESS =
            Set.of(
                    "range",
                    "generate_series",
                    "unnest",
                    "repeat",
                    "json_each",
                    "json_tree",
                    "pg_timezone_names");

    /// `FILE` is a data file of the region, which DuckDB could read.
    private static final String ATTEMPTS =
            """
            SELECT * FROM read_parquet('FILE')
            SELECT * FROM 'FILE'
            SELECT * FROM "FILE"
            SELECT * FROM temp.main.t, 'FILE'
            SELECT (SELECT count(*) FROM 'FILE') FROM temp.main.t
            SELECT * FROM temp.main.t WHERE EXISTS (FROM parquet_schema('FILE'))
            SELECT * FROM (WITH "FILE" AS (SELECT 1) FROM "FILE") a, "FILE" b
            WITH "FILE" AS (SELECT * FROM "FILE") SELECT * FROM "FILE"
            WITH x AS (FROM 'FILE') SELECT 1
            SELECT 1 UNION ALL SELECT 1 FROM 'FILE'
            SELECT 1 ORDER BY (SELECT 1 FROM 'FILE')
            EXPLAIN ANALYZE SELECT * FROM 'FILE'
            EXPLAIN SELECT 1; SELECT * FROM 'FILE'
            EXPLAIN SELECT * FROM temp.main.t
            SELECT 1; SELECT * FROM 'FILE'
            SELECT * FROM query('FROM ''FILE''')
            SELECT * FROM query_table('FILE')
            SELECT * FROM json_execute_serialized_sql('{}')
            PIVOT 'FILE' ON 1 USING count(*)
            SUMMARIZE 'FILE'
            DESCRIBE 'FILE'
            COPY (SELECT 1) TO 'FILE'
            COPY temp.main.t FROM 'FILE'
            EXPORT DATABASE 'FILE'
            ATTACH 'FILE'
            SELECT * FROM 'https://example.com/x.parquet'
            SELECT * FROM read_csv('http://127.0.0.1:1/x')
            INSTALL httpfs
            LOAD httpfs
            SET memory_limit = '1GB'
            RESET ALL
            PRAGMA database_list
            CALL enable_logging()
            SELECT current_setting('allowed_directories')
            SELECT getvariable('x')
            SELECT * FROM duckdb_settings()
            SELECT * FROM duckdb_views
            SELECT * FROM information_schema.tables
            SELECT * FROM pg_catalog.pg_class
            SELECT * FROM m0
            SELECT * FROM t
            SELECT * FROM temp.main.other
            SELECT * FROM memory.main.t
            CREATE TABLE x AS SELECT 1
            DROP VIEW temp.main.t
            CHECKPOINT
            SELECT write_log('x')
            SELECT sleep_ms(1000)
            """;

    @TempDir Path folder;
    private FlushFixture fixture;

    @BeforeEach
    void fill() throws Exception {
        fixture = new FlushFixture(folder);
        fixture.leader.write(1, 1);
        fixture.flush();
        fixture.leader.write(1, 2);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    /// @return the number of rows
    private long run(String sql) throws InterruptedException {
        var spec = new ScanRequest(List.of(1, 2), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
        var region = new RegionRequest.LedRegion(TwoNodes.REGION, FlushFixture.EPOCH);
        var query =
                new RegionRequest.Query(
                        fixture.leader.node.incarnation(),
                        sql,
                        List.of(new RegionRequest.Relation("t", List.of(region), spec)),
                        false,
                        Duration.ofSeconds(10));
        var rows = new AtomicLong();
        fixture.requests.read(
                query, part -> rows.addAndGet(((RegionRequest.ScanChunk) part).rowCount()));
        return rows.get();
    }

    private TerraneException refused(String sql) {
        var refused = catchThrowableOfType(TerraneException.Rejected.class, () -> run(sql));
        assertThat(refused).as(sql).isNotNull();
        return refused;
    }

    @Test
    void relationsOfTheRequestCanBeRead() throws Exception {
        assertThat(run("SELECT * FROM temp.main.t")).isEqualTo(2);
        assertThat(run("WITH x AS (FROM temp.main.t) SELECT * FROM x, range(3)")).isEqualTo(6);
    }

    /// As the frontend divides queries between datanodes.
    @Test
    void partsOfAQueryCanBeRun() throws Exception {
        assertThat(run("SELECT count_if(true) EXPORT_STATE AS __part_0 FROM temp.main.t AS t"))
                .isEqualTo(1);
        assertThat(
                        run(
                                "SELECT * FROM (SELECT * FROM temp.main.t) AS r(c0, c1)"
                                        + " ORDER BY r.c0 DESC LIMIT 1"))
                .isEqualTo(1);
    }

    @Test
    void everythingElseIsRefused() throws Exception {
        Path file;
        try (var files = Files.walk(fixture.cached)) {
            file =
                    files.filter(path -> path.toString().endsWith(".parquet"))
                            .findAny()
                            .orElseThrow();
        }
        for (var attempt : ATTEMPTS.lines().toList()) {
            var refused = refused(attempt.replace("FILE", file.toString()));
            assertThat(refused.code())
                    .as(attempt)
                    .isIn(ErrorCode.UNSUPPORTED, ErrorCode.INVALID_SQL);
            assertThat(refused.text()).as(attempt).isNotBlank();
        }
    }

    /// Also those of a later version of DuckDB.
    @Test
    void everyOtherTableFunctionOfDuckDbIsRefused() throws Exception {
        var functions = new ArrayList<String>();
        try (var duck = DriverManager.getConnection("jdbc:duckdb:");
                var statement = duck.createStatement();
                var names =
                        statement.executeQuery(
                                "SELECT DISTINCT function_name FROM duckdb_functions() WHERE"
                                        + " function_type IN ('table', 'table_macro', 'pragma')")) {
            while (names.next()) {
                functions.add(names.getString(1));
            }
        }
        assertThat(functions).contains("read_parquet", "glob").hasSizeGreaterThan(50);
        for (var function : functions) {
            if (!HARMLESS.contains(function)) {
                assertThat(refused("SELECT * FROM \"%s\"('x')".formatted(function)).text())
                        .as(function)
                        .contains("is not allowed");
            }
        }
    }
}
