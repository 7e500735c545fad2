package terrane.datanode.warmup;

import terrane.core.TableId;
import terrane.core.partition.PartitionRule;
import terrane.core.scan.PieceRequest;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.duckdb.DuckDatabase;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.RegionEngine.RegionSources;
import terrane.query.execute.CutExecutor;
import terrane.query.execute.PieceSource;
import terrane.query.plan.CutSelect;
import terrane.query.plan.TableLookup;
import terrane.query.result.CollectedRows;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.dialect.SessionVariables;

import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Runs ordinary statements over the imaginary region of [JvmWarmUp]. They alternate, so that the
/// JVM compiles the scan once for all kinds of pieces. Otherwise each new kind makes it compile the
/// scan again, and runs several times slower meanwhile.
final class StatementWarmUp {
    /// The tags are `c2` to `c11`, the doubles `c12` to `c21`, and the integers `c22` and `c23`.
    private static final List<String> STATEMENTS =
            List.of(
                    "SELECT c2, avg(c22 - c23), sum(c22 + c23) FROM t GROUP BY 1 ORDER BY 2",
                    "SELECT c3, avg(c12 * 2 + c13), min(c12), max(c13) FROM t GROUP BY 1",
                    "SELECT count(*), sum(c22) FROM t WHERE c22 < 9 OR (c23 > 50 AND c22 <> 20)",
                    "SELECT max(c22) FROM t WHERE c12 < 3 OR NOT c13 < 10",
                    "SELECT date_bin('1m', c1), min(c23) FROM t WHERE c2 LIKE 'h%' GROUP BY 1",
                    "SELECT c2, max(c22), min(c23) FROM t GROUP BY 1 HAVING avg(c22) > 1",
                    "SELECT c3, stddev(c22), var_pop(c12) FROM t GROUP BY 1",
                    "SELECT median(c22), count(DISTINCT c2) FROM t WHERE c2 LIKE 'host_1%'",
                    "SELECT c23, count(*), sum(c22) FROM t GROUP BY 1",
                    "SELECT DISTINCT c4 FROM t",
                    "SELECT c3, sum(CASE WHEN c22 > 50 THEN c23 ELSE 0 END) FROM t GROUP BY 1",
                    "SELECT c1, c2, c12, c22 FROM t ORDER BY c22 DESC, c1 DESC LIMIT 5",
                    "SELECT c1, c2 FROM t ORDER BY c12 LIMIT 5",
                    "SELECT c2, first_value(c22), arg_max(c12, c1) + 1 FROM t GROUP BY 1",
                    "SELECT c1, c12 - lag(c12) OVER (ORDER BY c1) FROM t WHERE c2 = 'host_1'");

    /// The thorough compiler takes a loop after 5,000 calls, and a piece has a hundred series.
    private static final int ROUNDS = 32;

    /// Planning takes most of the time, and the first compiler is enough for it.
    private static final int PLANNED_EVERY = 5;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RegionEngine engine;
    private final List<RegionSources> regions;
    private final Set<PieceRequest> requests = new LinkedHashSet<>();

    /// @param regions of one schema
    StatementWarmUp(RegionEngine engine, List<RegionSources> regions) {
        this.engine = engine;
        this.regions = regions;
    }

    void run(DuckDatabase database, JvmWarmUp.Pause pause) throws InterruptedException {
        var table =
                new Table(
                        new TableId(0),
                        TableName.of("t"),
                        regions.getFirst().schema(),
                        PartitionRule.SINGLE,
                        new TreeMap<>());
        var tables = TableLookup.of(List.of(table));
        var planner = new SelectPlanner(database);
        var executor = new CutExecutor(database);
        for (int round = 0; round < ROUNDS; round++) {
            for (var sql : round % PLANNED_EVERY == 0 ? STATEMENTS : List.<String>of()) {
                pause.await();
                var select =
                        planner.analyze(
                                sql,
                                TableName.SCHEMA,
                                ZoneOffset.UTC,
                                tables,
                                new SessionVariables());
                var cut = planner.cut(select).query().orElseThrow();
                executor.execute(cut, this::compute, TIMEOUT, new CollectedRows());
            }
            for (var request : requests) {
                pause.await();
                var _ = compute(0, request);
            }
        }
    }

    private PieceSource.Parts compute(List<CutSelect.Piece> pieces) throws InterruptedException {
        var all = new ArrayList<PieceSource.Part>();
        for (int i = 0; i < pieces.size(); i++) {
            requests.add(pieces.get(i).request());
            all.addAll(compute(i, pieces.get(i).request()));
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

    private List<PieceSource.Part> compute(int piece, PieceRequest request)
            throws InterruptedException {
        var parts = new ArrayList<PieceSource.Part>();
        for (var region : regions) {
            for (var part : engine.compute(request, region)) {
                parts.add(new PieceSource.Part(piece, part.arrow()));
            }
        }
        return parts;
    }
}
