package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.catalog.MetasrvClient;
import terrane.query.result.QueryResult;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.parse.Statement;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.ProcedureReport;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Has the metasrv split or merge regions, and waits for that if the statement says so.
final class RepartitionExecutor {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    /// For the states that the procedure's own timeout does not limit.
    private static final Duration SETTLING_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

    private final MetasrvClient metasrv;
    private final CatalogCache cache;
    private final DdlClient ddl;
    private final Randomness randomness;
    private final Clock clock;

    RepartitionExecutor(
            MetasrvClient metasrv,
            CatalogCache cache,
            DdlClient ddl,
            Randomness randomness,
            Clock clock) {
        this.metasrv = metasrv;
        this.cache = cache;
        this.ddl = ddl;
        this.randomness = randomness;
        this.clock = clock;
    }

    StatementResult run(Statement.Repartition statement) throws InterruptedException {
        var table = ddl.existing(statement.table());
        if (table.isLogical()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "'%s' is a logical table, which has no regions; split those of '%s' with ADMIN"
                            + " split_region(region_id)",
                    table.name().table(),
                    table.storage().orElseThrow().physical().name().table());
        }
        var id = run(statement.order().apply(table), statement.options());
        return statement.options().waits()
                ? new StatementResult.AffectedRows(0)
                : new StatementResult.Records(
                        new QueryResult(
                                List.of(new ResultColumn("procedure_id", "String")),
                                List.of(List.of(id.toString()))));
    }

    ProcedureId run(RepartitionOrder order, Statement.RepartitionOptions options)
            throws InterruptedException {
        metasrv.level().require(FormatLevel.REPARTITION, "splitting and merging regions");
        if (order instanceof RepartitionOrder.ByHash) {
            metasrv.level().require(FormatLevel.GROWTH, "ALTER TABLE … PARTITION BY");
        }
        var id = ProcedureId.random(randomness);
        metasrv.call(new FrontendRequest.Repartition(id, order, options.limits()), CALL_TIMEOUT);
        if (!options.waits()) {
            return id;
        }
        var report = awaitEnd(id, options.limits().replayTimeout().plus(SETTLING_TIMEOUT));
        if (report.error().isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the repartition ended as %s: %s: procedure_id=%s",
                    report.stage(),
                    report.error().get(),
                    id);
        }
        cache.refresh(CALL_TIMEOUT);
        return id;
    }

    private ProcedureReport awaitEnd(ProcedureId id, Duration timeout) throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        while (!clock.passed(deadline)) {
            var ended =
                    metasrv
                            .call(new FrontendRequest.ListProcedures(Optional.of(id)), CALL_TIMEOUT)
                            .procedures()
                            .stream()
                            .filter(report -> !report.status().equals("Running"))
                            .findFirst();
            if (ended.isPresent()) {
                return ended.get();
            }
            clock.sleep(CHECK_INTERVAL);
        }
        throw TerraneException.uncertain(
                ErrorCode.TIMED_OUT,
                "the repartition goes on; follow it with ADMIN procedure_state('%s')",
                id);
    }
}
