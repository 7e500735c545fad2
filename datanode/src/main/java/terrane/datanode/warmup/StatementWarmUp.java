package terrane.datanode.warmup;

import terrane.core.table.TableName;
import terrane.duckdb.DuckDatabase;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.RegionEngine.RegionSources;
import terrane.query.execute.Chunk;
import terrane.query.execute.PieceSource;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.AggregateQuery;
import terrane.query.plan.CutSelect;
import terrane.query.plan.RowQuery;
import terrane.query.plan.TableLookup;
import terrane.query.result.DiscardedJson;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.simple.QueryScope;
import terrane.query.sql.simple.SimpleSelectParser;

import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs ordinary statements over [ImaginaryHosts]. They alternate, so that the JVM compiles the
/// scan once for all kinds of pieces. Otherwise each new kind makes it compile the scan again, and
/// runs several times slower meanwhile.
final class StatementWarmUp {
    private static final List<String> WITH_PIECES =
            List.of(
                    "SELECT host, avg(busy - idle), sum(busy + bytes) FROM t GROUP BY 1 ORDER BY 2",
                    "SELECT dc, avg(heat * 2 + heat), min(heat), max(heat) FROM t GROUP BY 1",
                    "SELECT count(*) FROM t WHERE busy < 9 OR idle > 90",
                    "SELECT count(*), sum(busy) FROM t WHERE busy > 80 OR (idle < 9 AND busy <> 5)",
                    "SELECT count(*) FROM t WHERE busy < idle OR busy + idle = 150",
                    "SELECT ts, busy FROM t WHERE (busy = 3 AND idle = 3) OR bytes % 9999 = 1",
                    "SELECT max(busy) FROM t WHERE heat < 3 OR NOT bytes < 90000000",
                    "SELECT date_bin('1h', ts), min(idle) FROM t WHERE host LIKE '%1%' GROUP BY 1",
                    "SELECT host, max(busy), min(idle) FROM t GROUP BY 1 HAVING avg(busy) > 1",
                    "SELECT dc, stddev(busy), var_pop(heat) FROM t GROUP BY 1",
                    "SELECT median(busy), count(DISTINCT host) FROM t WHERE host LIKE 'host_1%'",
                    "SELECT idle, count(*), sum(busy) FROM t GROUP BY 1",
                    "SELECT DISTINCT dc FROM t",
                    "SELECT dc, sum(CASE WHEN busy > 50 THEN idle ELSE 0 END) FROM t GROUP BY 1",
                    "SELECT ts, host, heat, busy FROM t ORDER BY busy DESC, ts DESC LIMIT 5",
                    "SELECT ts, host FROM t ORDER BY heat LIMIT 5",
                    "SELECT host, first_value(busy), arg_max(heat, ts) + 1 FROM t GROUP BY 1",
                    "SELECT ts, host, heat * 2 FROM t WHERE host = '$host' AND busy + idle > 99",
                    "SELECT ts, idle - lag(idle) OVER (ORDER BY ts) FROM t WHERE host = '$host'");

    private static final List<String> WITH_ROWS =
            List.of(
                    "SELECT * FROM t ORDER BY ts DESC LIMIT 50",
                    "SELECT * FROM t WHERE host = '$host' AND busy > 70",
                    "SELECT ts, host, busy, idle FROM t WHERE host = '$host' AND idle < 30");

    private static final List<String> WITHOUT_DUCKDB =
            List.of(
                    "SELECT count(*), sum(idle) FROM t WHERE busy > 40 AND heat < 20",
                    "SELECT dc, min(busy), max(heat), avg(idle) FROM t WHERE idle IN (1, 9) GROUP"
                            + " BY 1",
                    "SELECT sum(busy), min(idle), max(idle), sum(heat) FROM t",
                    "SELECT * FROM t WHERE busy = 1 AND idle = 2",
                    "SELECT * FROM t WHERE busy > 95 AND idle < 5 ORDER BY ts DESC LIMIT 20");

    /// The thorough compiler takes a method after 20,000 calls, and a piece has 300 blocks.
    private static final int ROUNDS = 48;

    /// The first compiler takes a method after 200 calls, which is enough for the rest in DuckDB.
    private static final int WHOLE_EVERY = 4;

    /// Planning calls most of its methods many times.
    private static final int PLANNED_EVERY = 12;

    /// These are short, and most of their code runs once for each query.
    private static final int ROW_QUERIES = 2;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final TableLookup TABLES = TableLookup.of(List.of(ImaginaryHosts.TABLE));

    private final RegionEngine engine;
    private final RegionSources region;

    StatementWarmUp(RegionEngine engine, RegionSources region) {
        this.engine = engine;
        this.region = region;
    }

    void run(DuckDatabase database, JvmWarmUp.Pause pause) throws InterruptedException {
        var planner = new SelectPlanner(database);
        var executor = new SelectExecutor(database).cuts();
        var cuts = new ArrayList<CutSelect>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < ROW_QUERIES; i++) {
                pause.await();
                selectRows(round * ROW_QUERIES + i);
            }
            for (var sql : WITHOUT_DUCKDB) {
                pause.await();
                scan(sql);
            }
            if (round % PLANNED_EVERY == 0) {
                cuts.clear();
                for (var sql : WITH_PIECES) {
                    pause.await();
                    cuts.add(cut(planner, ofHost(sql, round)));
                }
            }
            for (var cut : cuts) {
                pause.await();
                // Only the executor completes the request for a percentile.
                if (round % WHOLE_EVERY == 0 || cut.hasRanks()) {
                    var json = new DiscardedJson();
                    executor.execute(cut, this::compute, TIMEOUT, json);
                    json.end();
                } else {
                    compute(cut.pieces()).close();
                }
            }
        }
    }

    private static String ofHost(String sql, int number) {
        return sql.replace("$host", "host_" + number % ImaginaryHosts.HOSTS);
    }

    private static CutSelect cut(SelectPlanner planner, String sql) throws InterruptedException {
        var select =
                planner.analyze(
                        sql, TableName.SCHEMA, ZoneOffset.UTC, TABLES, new SessionVariables());
        return planner.cut(select, /* mayHaveWindows= */ true).query().orElseThrow();
    }

    private void selectRows(int number) throws InterruptedException {
        for (var sql : WITH_ROWS) {
            scan(ofHost(sql, number));
        }
    }

    private void scan(String sql) throws InterruptedException {
        switch (SimpleSelectParser.parse(sql, QueryScope.of(TABLES::table)).query().orElseThrow()) {
            case RowQuery rows -> JvmWarmUp.writeText(engine, rows.request(), region);
            case AggregateQuery groups -> JvmWarmUp.aggregate(engine, groups.request(), region);
        }
    }

    private PieceSource.Parts compute(List<CutSelect.Piece> pieces) throws InterruptedException {
        var all = new ArrayList<PieceSource.Part>();
        for (int i = 0; i < pieces.size(); i++) {
            for (var part : engine.compute(pieces.get(i).request(), region)) {
                all.add(new PieceSource.Part(i, new Chunk(part.rowCount(), part.arrow())));
            }
        }
        var left = all.iterator();
        return new PieceSource.Parts() {
            @Override
            public Optional<PieceSource.Part> next() {
                return left.hasNext() ? Optional.of(left.next()) : Optional.empty();
            }

            @Override
            public void close() {}
        };
    }
}
