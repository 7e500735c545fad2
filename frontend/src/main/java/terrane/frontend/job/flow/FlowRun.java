package terrane.frontend.job.flow;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.frontend.statement.DeleteExecutor;
import terrane.frontend.statement.InsertExecutor;
import terrane.frontend.write.WriteService;
import terrane.query.sql.flow.FlowQuery;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.RegionRequest.ChangedTimes;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/// One run of a flow: writes the rows that the query returns, and deletes those that it no longer
/// returns. With windows, it asks the source's regions what has changed, and computes only these
/// windows again. Repeating a run gives the same rows.
public final class FlowRun {
    /// Of each statement.
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// Begins [#warning].
    static final String SHORT_KEY = "the key of the sink is too short";

    /// The time of one data file, which a change in it costs anyway once it is flushed.
    private static final Duration GAP_MAX = Duration.ofHours(2);

    private static final List<TimeRange> ALL_TIMES = List.of(TimeRange.ALL);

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

    private final Dependencies uses;
    private final Flow flow;
    private final FlowSession session;
    private final FlowQuery query;
    private final FlowSink sink;
    private SourceChanges changes = new SourceChanges(List.of(), Map.of(), false);

    /// Whether the run relies on no result of an earlier one.
    private boolean isTotal = true;

    private boolean hasLostRows;

    FlowRun(Dependencies uses, Flow flow) throws InterruptedException {
        this.uses = uses;
        this.flow = flow;
        var client =
                Session.Client.ofTask(flow.key().toString(), flow.owner(), uses.cache()::access);
        session = new FlowSession(uses, flow.query(), client);
        query = session.plan();
        FlowSink.checkPrivileges(flow.options().sink(), client);
        var table = uses.ddl().existing(flow.options().sink());
        if (flow.query().isSinkOwner() || SinkSchema.isAutomatic(table)) {
            table = alter(table, SinkSchema.additions(table, query));
        }
        table = alter(table, SinkSchema.widenings(new FlowSink(table, query), query, isOwner()));
        sink = new FlowSink(table, query);
    }

    private Table alter(Table table, List<TableAlteration> alterations)
            throws InterruptedException {
        if (alterations.isEmpty()) {
            return table;
        }
        session.session().client().check(Privilege.DEFINE, new AccessScope.OneTable(table.name()));
        uses.ddl().alter(new FrontendRequest.AlterTable(table.name(), alterations));
        return uses.ddl().existing(table.name());
    }

    /// @return whether there is something to compute
    boolean findChanges(List<SourceOffset> since) throws InterruptedException {
        if (sink.window().isEmpty()) {
            return true;
        }
        var before = FlowCheckpoint.decode(since);
        var regions = sink.window().get().source().regions();
        var asked = new Leaders(uses.selects(), session.session());
        isTotal = !before.holdsFor(definitions());
        if (!isTotal) {
            changes = SourceChanges.find(regions, before.offsets(), asked);
            isTotal = changes.mayBeTruncated() && isOwner();
        }
        if (isTotal) {
            changes = SourceChanges.find(regions, Map.of(), asked);
        }
        hasLostRows = before.hasLostRows() && !isTotal;
        // The offsets of new regions are saved at once, because the old ones will soon be deleted.
        return isTotal
                || !changes.times().isEmpty()
                || !SourceChanges.replaced(regions, before.offsets()).isEmpty();
    }

    private record Leaders(QueryService selects, Session session) implements SourceChanges.Regions {
        @Override
        public ChangedTimes changes(RegionId region, WalOffset since) throws InterruptedException {
            return selects.changes(region, since, session);
        }

        @Override
        public Optional<ChangedTimes> inherited(RegionId region, List<SourceOffset> since)
                throws InterruptedException {
            return selects.inheritedChanges(region, since, session);
        }
    }

    private long definitions() {
        var columns = sink.table().schema().columns().stream();
        var text =
                query.definitions()
                        + sink.table().id()
                        + columns.filter(each -> sink.filled().contains(each.name()))
                                .map(each -> each.id() + each.type().label())
                                .toList();
        var hash = new CRC32C();
        hash.update(text.getBytes(StandardCharsets.UTF_8));
        return hash.getValue();
    }

    /// From where the next run must look for changes.
    List<SourceOffset> offsets() {
        return new FlowCheckpoint(changes.offsets(), OptionalLong.of(definitions()), hasLostRows)
                .encode();
    }

    /// Says why the sink differs from the query after this run; empty if it does not. Earlier
    /// releases have not looked for lost rows, so for their flows it is enough that some may be.
    String warning() {
        if (!hasLostRows && !(flow.query().zone().isEmpty() && sink.isKeyShort())) {
            return "";
        }
        return ("%s, so rows of the query overwrite each other; create the flow again with a new"
                        + " sink, or with one whose PRIMARY KEY and TIME INDEX tell the rows"
                        + " apart: sink=%s key=%s")
                .formatted(SHORT_KEY, sink.table().name(), sink.keyNames());
    }

    /// @return the number of rows written
    long compute(LeaseCheck lease) throws InterruptedException {
        if (sink.window().isPresent()) {
            var type = sink.table().schema().timeIndex().type();
            return computeWindows(new WindowFinder(session, sink.window().get(), type), lease);
        }
        List<TimeRange> cleared = isOwner() && !sink.isHistory() ? List.of(unexpired()) : List.of();
        return replace(sink.rows(flow.query().sql(), ALL_TIMES), cleared, lease);
    }

    private long computeWindows(WindowFinder finder, LeaseCheck lease) throws InterruptedException {
        long rows = 0;
        long next = oldest(finder);
        boolean clearsGaps = isTotal && isOwner();
        for (var slices = new TimeSlices(changes.times(), gapMax()); slices.hasNext(); ) {
            long began = uses.clock().nanos();
            var times = slices.next();
            var part = finder.find(TimeSlices.hull(times), next);
            var all = new TimeRange(Math.max(next, part.windows().from()), part.windows().to());
            var changed = clearsGaps ? List.of(all) : finder.windowsOf(times, all);
            if (all.isEmpty() || changed.isEmpty()) {
                slices.done(times, Duration.ZERO);
                continue;
            }
            var windows = TimeSlices.hull(changed);
            var cleared = clearsGaps ? List.of(new TimeRange(next, windows.to())) : changed;
            try {
                rows +=
                        replace(
                                sink.rows(part.sql().orElse(flow.query().sql()), changed),
                                isOnlyWriter() ? cleared : List.of(),
                                lease);
                slices.done(times, Duration.ofNanos(uses.clock().nanos() - began));
            } catch (TerraneException e) {
                if (!isTooMuch(e) || windows.from() == windows.to() || !slices.divide(times)) {
                    throw e;
                }
                continue;
            }
            if (windows.to() == Long.MAX_VALUE) {
                return rows;
            }
            next = windows.to() + 1;
        }
        if (clearsGaps) {
            lease.renew();
            session.delete(sink, sink.within(List.of(new TimeRange(next, Long.MAX_VALUE))));
        }
        return rows;
    }

    /// Between the times of all rows there is nothing to read.
    private long gapMax() {
        var type = sink.window().orElseThrow().source().schema().timeIndex().type();
        return isTotal ? Long.MAX_VALUE : GAP_MAX.toSeconds() * type.unitsPerSecond();
    }

    /// Whether a statement over fewer rows may succeed.
    private static boolean isTooMuch(TerraneException e) {
        return e.code() == ErrorCode.OUT_OF_MEMORY
                || (e.code() == ErrorCode.TIMED_OUT && e instanceof TerraneException.Rejected);
    }

    /// @param cleared the times at which the sink is to have no other rows
    /// @return the number of rows written
    private long replace(String rows, List<TimeRange> cleared, LeaseCheck lease)
            throws InterruptedException {
        lease.renew();
        long written = session.insert(sink, rows);
        long keys = written;
        if (!sink.isKeyProven() && written > 1) {
            lease.renew();
            var counts = session.numbers(sink.countKeys(rows));
            keys = counts.getFirst();
            hasLostRows |= counts.getLast() > 0;
        }
        // Without windows, rows may have been written at other times than those that are cleared.
        boolean isCounted = sink.window().isPresent() || cleared.equals(ALL_TIMES);
        if (!cleared.isEmpty()
                && (!isCounted || session.numbers(sink.count(cleared)).getFirst() > keys)) {
            lease.renew();
            session.delete(sink, sink.others(cleared, rows));
        }
        return written;
    }

    private boolean isOwner() {
        return flow.query().isSinkOwner() && isOnlyWriter();
    }

    private boolean isOnlyWriter() {
        return uses.cache()
                        .objects(Flow.class)
                        .filter(other -> other.options().sink().equals(flow.options().sink()))
                        .count()
                == 1;
    }

    /// The time before which rows of a source have expired, or will during this run.
    private Optional<Instant> expiry(Instant now) {
        return query.sources().stream()
                .flatMap(source -> source.schema().ttl().stream())
                .map(ttl ->
                        now.minus(ttl).plus(Collections.min(List.of(TIMEOUT, ttl.dividedBy(4)))))
                .max(Instant::compareTo);
    }

    /// The times of the sink at which a missing result does not come from expired rows.
    private TimeRange unexpired() {
        var now = uses.clock().now();
        var limits = new ArrayList<Instant>();
        expiry(now).ifPresent(limits::add);
        flow.options().expireAfter().map(now::minus).ifPresent(limits::add);
        if (limits.isEmpty() || !sink.hasTime()) {
            return TimeRange.ALL;
        }
        var type = sink.table().schema().timeIndex().type();
        return new TimeRange(WindowFinder.floor(Collections.max(limits), type), Long.MAX_VALUE);
    }

    /// Returns the first window to compute. An earlier window keeps its result, because its rows
    /// have expired or soon will. The current window is always computed.
    private long oldest(WindowFinder finder) throws InterruptedException {
        var now = uses.clock().now();
        long oldest = Long.MIN_VALUE;
        if (flow.options().expireAfter().isPresent()) {
            oldest = finder.windowOf(now.minus(flow.options().expireAfter().get()));
        }
        var expiry = expiry(now);
        if (expiry.isPresent()) {
            long whole = finder.windowOf(expiry.get()) + 1;
            oldest = Math.max(oldest, Math.min(whole, finder.windowOf(now)));
        }
        return oldest;
    }
}
