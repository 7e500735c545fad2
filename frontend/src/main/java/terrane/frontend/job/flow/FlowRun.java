package terrane.frontend.job.flow;

import terrane.core.WalOffset;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.frontend.statement.DeleteExecutor;
import terrane.frontend.statement.InsertExecutor;
import terrane.frontend.write.WriteService;
import terrane.query.result.CollectedRows;
import terrane.query.sql.dialect.SqlParameters;
import terrane.query.sql.parse.Statement;
import terrane.query.value.SqlValue;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/// One run of a flow: asks the source's regions what has changed, and computes those windows again.
/// Repeating a run gives the same rows.
public final class FlowRun {
    /// Of each statement.
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    public record Dependencies(
            CatalogCache cache,
            DdlClient ddl,
            QueryService selects,
            InsertExecutor inserts,
            DeleteExecutor deletes,
            WriteService writes,
            Clock clock) {}

    /// Is called before each statement that writes.
    interface LeaseCheck {
        /// @throws TerraneException if the run must stop
        void renew() throws InterruptedException;
    }

    private record Span(Instant from, Instant before) {}

    private final Dependencies uses;
    private final Flow flow;
    private final Session session;
    private final Table source;
    private final FlowSink sink;
    private final List<TimeRange> changed = new ArrayList<>();
    private final List<SourceOffset> offsets = new ArrayList<>();

    FlowRun(Dependencies uses, Flow flow) throws InterruptedException {
        this.uses = uses;
        this.flow = flow;
        var cache = uses.cache();
        var client = Session.Client.ofTask(flow.key().toString(), flow.owner(), cache::access);
        session = new Session(client, flow.query().schema(), TIMEOUT);
        flow.query().zone().ifPresent(zone -> session.setTimeZone(zone.getId()));
        var query =
                uses.selects().selectPlanner().flow(flow.query(), ReadableTables.of(cache, client));
        source = query.sources().getFirst();
        FlowSink.checkPrivileges(flow.options().sink(), client);
        sink = new FlowSink(uses.ddl().existing(flow.options().sink()), query);
    }

    /// @return whether there is something to compute
    boolean findChanges(List<SourceOffset> since) throws InterruptedException {
        if (sink.window().isEmpty()) {
            return true;
        }
        var known =
                since.stream()
                        .collect(Collectors.toMap(SourceOffset::region, SourceOffset::offset));
        for (var region : source.regions()) {
            var reply =
                    uses.selects()
                            .changes(region, known.getOrDefault(region, WalOffset.ZERO), session);
            changed.addAll(reply.times());
            offsets.add(new SourceOffset(region, reply.applied()));
        }
        return !changed.isEmpty();
    }

    /// From where the next run must look for changes.
    List<SourceOffset> offsets() {
        return List.copyOf(offsets);
    }

    /// @return the number of rows written
    long compute(LeaseCheck lease) throws InterruptedException {
        if (sink.window().isEmpty()) {
            return insert(sink.rows(flow.query().sql()));
        }
        long rows = 0;
        var done = Instant.MIN;
        for (var times : TimeRange.union(changed)) {
            var first =
                    Collections.max(List.of(done, oldest(), windowOf(time(times.from())).from()));
            // A time with nanoseconds may be rounded up.
            var before = windowOf(time(times.to()).plusNanos(999)).before();
            if (first.isBefore(before)) {
                rows += compute(new Span(first, before), lease);
                done = before;
            }
        }
        return rows;
    }

    private long compute(Span windows, LeaseCheck lease) throws InterruptedException {
        lease.renew();
        long rows = insert(sink.rows(windows.from(), windows.before()));
        if (isOnlyWriter()
                && numbers(sink.count(windows.from(), windows.before())).getFirst() > rows) {
            lease.renew();
            uses.deletes()
                    .delete(
                            sink.deleteOthers(windows.from(), windows.before(), session.schema()),
                            session,
                            uses.writes().freshKeys());
        }
        return rows;
    }

    private boolean isOnlyWriter() {
        return uses.cache()
                        .objects(Flow.class)
                        .filter(other -> other.options().sink().equals(flow.options().sink()))
                        .count()
                == 1;
    }

    /// Returns the first window to compute. An earlier window keeps its result, because its rows
    /// have expired or soon will. The current window is always computed.
    private Instant oldest() throws InterruptedException {
        var now = uses.clock().now();
        var limits = new ArrayList<>(List.of(Instant.MIN));
        if (flow.options().expireAfter().isPresent()) {
            limits.add(windowOf(now.minus(flow.options().expireAfter().get())).from());
        }
        if (source.schema().ttl().isPresent()) {
            var ttl = source.schema().ttl().get();
            var margin = Collections.min(List.of(TIMEOUT, ttl.dividedBy(4)));
            limits.add(
                    Collections.min(
                            List.of(
                                    windowOf(now.minus(ttl).plus(margin)).before(),
                                    windowOf(now).from())));
        }
        return Collections.max(limits);
    }

    private Instant time(long value) {
        return source.schema().timeIndex().type().instant(value);
    }

    private Span windowOf(Instant time) throws InterruptedException {
        var micros = BigInteger.valueOf(time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000);
        var bounds =
                numbers(
                        SqlParameters.bind(
                                sink.window().orElseThrow().boundsSql(),
                                List.of(new SqlValue.Whole(micros))));
        var type = ColumnType.TIMESTAMP_MICROSECOND;
        return new Span(type.instant(bounds.getFirst()), type.instant(bounds.getLast()));
    }

    private List<Long> numbers(String sql) throws InterruptedException {
        var rows = new CollectedRows();
        uses.selects().run(new Statement.Select(sql, session.schema()), session, rows);
        return rows.result().rows().getFirst().stream()
                .map(cell -> (Long) Objects.requireNonNull(cell))
                .toList();
    }

    private long insert(String rows) throws InterruptedException {
        return uses.inserts()
                .insertQuery(
                        sink.insert(rows, session.schema()), session, uses.writes().freshKeys())
                .count();
    }
}
