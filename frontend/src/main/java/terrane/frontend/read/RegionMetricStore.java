package terrane.frontend.read;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.Literal;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.catalog.RegionPart;
import terrane.frontend.read.fanout.CountedMetrics;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.query.promql.Fragment;
import terrane.query.promql.FragmentCodec;
import terrane.query.promql.FragmentRun;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.MetricStore;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;
import terrane.query.promql.cardinality.Cardinality;
import terrane.wire.message.RegionRequest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Has the leaders of regions compute the fragments of one PromQL query. If a region moves
/// meanwhile, its new leader computes the fragment again.
public final class RegionMetricStore implements MetricStore {
    /// Queries of metrics that do not exist are common, and must not wait long for a metasrv that
    /// is away.
    private static final Duration REFRESH_TIMEOUT = Duration.ofMillis(200);

    /// Of one selector at a time. A datanode refuses too many.
    private static final int REQUESTS_MAX = 8;

    private final SelectRunner runner;
    private final SelectRunner.Sources sources;
    private final long deadlineNanos;
    private final MetricCatalog catalog;

    /// By selector, whether one of its metrics has some. To find out may take a million steps.
    private final Map<List<LabelMatcher>, Boolean> histograms = new ConcurrentHashMap<>();

    private boolean isRefreshed;

    RegionMetricStore(SelectRunner runner, SelectRunner.Sources sources, Session session) {
        this.runner = runner;
        this.sources = sources;
        this.deadlineNanos = runner.deadline(session);
        this.catalog =
                new MetricCatalog(
                        ReadableTables.of(sources.cache(), session.client()), session.schema());
    }

    public MetricCatalog catalog() {
        return catalog;
    }

    /// One request.
    record RegionRead(TableName table, RegionPart part, byte[] fragment) {
        RegionId region() {
            return part.region();
        }

        ScanRequest rows() {
            return part.rows();
        }
    }

    /// The requests of a selector, in rounds: one, unless it matches very many metrics.
    Iterator<List<RegionRead>> plan(List<LabelMatcher> matchers, Fragment.Task task)
            throws InterruptedException {
        refreshIfUnknown(matchers);
        var ordinary = catalog.ordinaryTargets(matchers);
        if (ordinary.isPresent()) {
            var fields = ordinary.get().stream().limit(needsEachField(task) ? Long.MAX_VALUE : 1);
            return List.of(plan(fields.toList(), matchers, task)).iterator();
        }
        var portions = catalog.portions(matchers);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return portions.hasNext();
            }

            @Override
            public List<RegionRead> next() {
                return plan(
                        MetricCatalog.targets(portions.next(), matchers, sources.cache()),
                        matchers,
                        task);
            }
        };
    }

    private List<RegionRead> plan(
            List<MetricCatalog.Target> targets, List<LabelMatcher> matchers, Fragment.Task task) {
        var reads = new ArrayList<RegionRead>();
        for (var target : targets) {
            var table = target.table();
            var columns =
                    Stream.concat(table.schema().tags().stream(), fields(target, matchers, task))
                            .map(Column::id)
                            .toList();
            var times = times(task.times(), table);
            var rows = new ScanRequest(columns, times, target.conditions(), ScanRequest.NO_LIMIT);
            byte[] fragment =
                    FragmentCodec.encode(new Fragment(target.source(), target.matchers(), task));
            RegionPart.of(table, rows)
                    .forEach(part -> reads.add(new RegionRead(table.name(), part, fragment)));
        }
        return reads;
    }

    /// A scan of floats alone is faster, so only selectors of metrics with native histograms read
    /// their column.
    private Stream<Column> fields(
            MetricCatalog.Target target, List<LabelMatcher> matchers, Fragment.Task task) {
        if (!task.needsSamples()) {
            return Stream.empty();
        }
        boolean isOfFloats =
                task instanceof Fragment.Count
                        || task instanceof Fragment.Top
                        || !task.operations().isEmpty();
        boolean hasHistograms =
                (!isOfFloats || task.histogramOperation().isPresent())
                        && MetricTables.hasHistograms(target.table())
                        && hasHistograms(matchers);
        return hasHistograms
                ? Stream.of(target.field(), MetricTables.HISTOGRAM_FIELD)
                : Stream.of(target.field());
    }

    private boolean hasHistograms(List<LabelMatcher> matchers) {
        return histograms.computeIfAbsent(
                matchers, _ -> hasLabel(matchers, MetricTables.HISTOGRAM));
    }

    private boolean hasLabel(List<LabelMatcher> matchers, String label) {
        return catalog.candidates(matchers).anyMatch(each -> each.labels().contains(label));
    }

    /// The buckets of a classic histogram are series, which may lie in several regions.
    @Override
    public boolean computesHistograms(List<LabelMatcher> matchers) throws InterruptedException {
        refreshIfUnknown(matchers);
        return hasHistograms(matchers)
                && !hasLabel(matchers, "le")
                && sources.level().hasIfAvailable(FormatLevel.HISTOGRAM_FUNCTIONS);
    }

    @Override
    public boolean computes(List<LabelMatcher> matchers, FormatLevel level)
            throws InterruptedException {
        refreshIfUnknown(matchers);
        return !hasHistograms(matchers) && sources.level().hasIfAvailable(level);
    }

    private void refreshIfUnknown(List<LabelMatcher> matchers) throws InterruptedException {
        if (!isRefreshed && !catalog.namesLogical(matchers) && catalog.named(matchers).isEmpty()) {
            isRefreshed = true;
            refresh();
        }
    }

    /// Another frontend may have created a metric a moment ago.
    private void refresh() throws InterruptedException {
        try {
            sources.cache().refresh(REFRESH_TIMEOUT);
        } catch (TerraneException e) {
            // No metasrv replied: use the metrics that this frontend knows.
        }
    }

    /// Converts milliseconds to the unit of a table's time index.
    public static TimeRange times(TimeRange millis, Table table) {
        long perSecond = table.schema().timeIndex().type().unitsPerSecond();
        return new TimeRange(
                units(millis.from(), perSecond), units(millis.to() + 1, perSecond) - 1);
    }

    /// The first time in a table's unit that is not before `millis`.
    private static long units(long millis, long perSecond) {
        long factor = perSecond / 1_000;
        return factor == 0
                ? Math.ceilDiv(millis, 1_000)
                : Math.clamp(millis, -Long.MAX_VALUE / factor, Long.MAX_VALUE / factor) * factor;
    }

    @Override
    public List<RawSeries> read(List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
            throws InterruptedException {
        while (true) {
            long version = sources.cache().version();
            try {
                return readOnce(matchers, task, memory);
            } catch (TerraneException.Unavailable e) {
                if (e.code() != ErrorCode.REGION_NOT_FOUND
                        || sources.cache().version() == version) {
                    throw e;
                }
            }
        }
    }

    private List<RawSeries> readOnce(
            List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
            throws InterruptedException {
        var rounds = plan(matchers, task);
        var reads = rounds.hasNext() ? rounds.next() : List.<RegionRead>of();
        if (reads.size() == 1 && !rounds.hasNext()) {
            return read(reads.getFirst(), memory);
        }
        if (task.needsSamples()
                && catalog.named(matchers).filter(RegionMetricStore::splitsSeries).isPresent()) {
            var samples = read(plan(matchers, new Fragment.Samples(task.times())).next(), memory);
            return FragmentRun.over(samples, task, memory);
        }
        var all = new ArrayList<>(read(reads, memory));
        while (rounds.hasNext() && !isEnough(all, task)) {
            all.addAll(read(rounds.next(), memory));
        }
        return all;
    }

    /// A listing finds the same series for all fields of an ordinary table.
    private static boolean needsEachField(Fragment.Task task) {
        return !(task instanceof Fragment.Listing listing)
                || listing.only().equals(MetricCatalog.FIELD)
                || (listing.only().isEmpty() && listing.hasValues());
    }

    private static boolean isEnough(List<RawSeries> found, Fragment.Task task) {
        return task instanceof Fragment.Listing listing
                && found.size() >= listing.limit()
                && found.stream().map(RawSeries::labels).distinct().count() >= listing.limit();
    }

    /// Counts the series of the logical tables that a selector matches, however many these are.
    ///
    /// @param isCounted chooses among them
    /// @param period in milliseconds
    /// @param earlierMillis the length of the period before it, to which it is compared
    public Cardinality count(
            List<LabelMatcher> matchers,
            Predicate<TableName> isCounted,
            TimeRange period,
            long earlierMillis,
            QueryMemory memory)
            throws InterruptedException {
        sources.level().require(FormatLevel.SERIES, "counting series");
        refresh();
        var task =
                new Fragment.Count(
                        new TimeRange(period.from() - earlierMillis, period.to()), period.from());

        var cardinality = new Cardinality();
        var metrics = catalog.candidates(matchers).filter(each -> isCounted.test(each.name()));
        for (var some : CountedMetrics.divide(metrics, sources.cache())) {
            var targets = MetricCatalog.targets(some, matchers, sources.cache());
            read(plan(targets, matchers, task), memory).forEach(cardinality::add);
        }
        return cardinality;
    }

    /// Whether a series can lie in two regions: with partitions by batch, or because a null tag and
    /// an empty one are the same label. Null is less than every text, so only a comparison with the
    /// empty text tells these apart.
    private static boolean splitsSeries(Table table) {
        var rule = table.partitions();
        return !table.isLogical()
                && (rule.isByBatch()
                        || rule.regions().stream().anyMatch(RegionMetricStore::hasEmptyText));
    }

    private static boolean hasEmptyText(PartitionExpr condition) {
        return switch (condition) {
            case PartitionExpr.And(var lhs, var rhs) -> hasEmptyText(lhs) || hasEmptyText(rhs);
            case PartitionExpr.Or(var lhs, var rhs) -> hasEmptyText(lhs) || hasEmptyText(rhs);
            case PartitionExpr.HashRange _ -> false;
            case PartitionExpr.Comparison comparison ->
                    comparison.value().equals(new Literal.Text(""));
        };
    }

    private List<RawSeries> read(List<RegionRead> reads, QueryMemory memory)
            throws InterruptedException {
        var all = new ArrayList<RawSeries>();
        var permits = new Semaphore(REQUESTS_MAX);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var running =
                    reads.stream()
                            .map(read ->
                                    threads.submit(() -> {
                                        permits.acquire();
                                        try {
                                            return read(read, memory);
                                        } finally {
                                            permits.release();
                                        }
                                    }))
                            .toList();
            try {
                for (var region : running) {
                    all.addAll(region.get());
                }
            } finally {
                threads.shutdownNow();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TerraneException known
                    ? known
                    : new IllegalStateException("a region could not be read", e);
        }
        return all;
    }

    List<RawSeries> read(RegionRead read, QueryMemory memory) throws InterruptedException {
        try {
            return evaluate(read, memory);
        } catch (TerraneException.Rejected e) {
            var now =
                    sources.cache()
                            .replacedIn(read.region())
                            .filter(_ -> e.code() == ErrorCode.REGION_NOT_FOUND)
                            .orElseThrow(() -> e);
            if (splitsSeries(now)) {
                throw read.part().replaced();
            }
            return read(
                    read.part().successors(now).stream()
                            .map(part -> new RegionRead(read.table(), part, read.fragment()))
                            .toList(),
                    memory);
        }
    }

    private List<RawSeries> evaluate(RegionRead read, QueryMemory memory)
            throws InterruptedException {
        return runner.askLeader(
                read.region(),
                deadlineNanos,
                (leader, atMost) -> {
                    var request =
                            new RegionRequest.Evaluate(
                                    read.region(),
                                    leader.epoch(),
                                    leader.leader().incarnation(),
                                    read.rows(),
                                    read.fragment());
                    var series = new ArrayList<RawSeries>();
                    try (var parts =
                            sources.rpcClient().stream(leader.address(), request, atMost)) {
                        for (var part = parts.next(); part.isPresent(); part = parts.next()) {
                            FragmentCodec.receive(part.get().arrow(), series, memory);
                        }
                    }
                    return series;
                });
    }
}
