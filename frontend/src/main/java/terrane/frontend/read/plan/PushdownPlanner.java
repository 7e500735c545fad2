package terrane.frontend.read.plan;

import terrane.core.FormatLevel;
import terrane.core.LeaderHint;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.read.plan.QueryPlan.Method;
import terrane.frontend.read.pushdown.PieceLimits;
import terrane.frontend.read.pushdown.PieceLimits.Limit;
import terrane.query.plan.CutSelect;
import terrane.query.plan.ParsedQuery;
import terrane.query.sql.AnalyzedSelect;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.cut.relation.ScanAbility;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Plans `PUSHDOWN`: a cut that the cluster's format level allows, its regions and its limits.
public final class PushdownPlanner {
    private final SelectPlanner planner;
    private final CatalogCache cache;
    private final RegionReaders readers;

    public PushdownPlanner(SelectPlanner planner, CatalogCache cache, RegionReaders readers) {
        this.planner = planner;
        this.cache = cache;
        this.readers = readers;
    }

    public Optional<QueryPlan.Pushdown> plan(
            AnalyzedSelect select, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        var cut = pieces(select, excluded, ability);
        return cut.isEmpty() ? Optional.empty() : plan(select, cut.get(), excluded, ability);
    }

    /// A cut that the cluster's format level allows.
    public Optional<CutSelect> pieces(
            AnalyzedSelect select, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        if (!select.readsOnlyTables()) {
            excluded.putIfAbsent(Method.PUSHDOWN, Exclusions.NOT_ONLY_TABLES);
        } else if (!excluded.containsKey(Method.PUSHDOWN)
                && !cache.level().hasIfAvailable(FormatLevel.SERIES)) {
            excluded.put(
                    Method.PUSHDOWN,
                    "it needs format level %s; run 'terrane upgrade'"
                            .formatted(FormatLevel.SERIES));
        }
        var cut =
                excluded.containsKey(Method.PUSHDOWN)
                        ? Optional.<CutSelect>empty()
                        : Exclusions.found(cut(select, ability), Method.PUSHDOWN, excluded);
        if (cut.filter(CutSelect::hasTopOfSpans).isPresent()
                && !cache.level().hasIfAvailable(FormatLevel.TOP_OF_SPANS)) {
            cut = cut.map(CutSelect::withoutTopOfSpans);
        }
        return cut;
    }

    /// Finds the regions and the limits of a cut.
    public Optional<QueryPlan.Pushdown> plan(
            AnalyzedSelect select, CutSelect cut, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        var leaders = new HashMap<String, List<LeaderHint>>();
        for (var piece : cut.pieces()) {
            var known = readers.leaders(piece.table(), piece.request().rows().predicates());
            if (known.isEmpty()) {
                excluded.put(Method.PUSHDOWN, Exclusions.NO_LEADER);
                return Optional.empty();
            }
            leaders.put(piece.relation(), known.get());
        }
        var regions = leaders.values().stream().flatMap(List::stream).toList();
        int readerCount = readers.byReaders(regions).size();
        var limits =
                excluded.containsKey(Method.DATANODE)
                        ? PieceLimits.NONE
                        : PieceLimits.of(cut, readerCount <= 1, select.hasOneMention());
        boolean takesPeriods =
                cut.takesPeriods() && cache.level().hasIfAvailable(FormatLevel.PERIODS);
        boolean mayRefuse = ability.isFirstCut() && ability != ScanAbility.CLASSES;
        limits =
                limits.with(Limit.LAST_ROWS, mayRefuse && !cut.hasNearestRows())
                        .with(Limit.BUCKETS, mayRefuse && mayHaveBuckets(cut))
                        .with(
                                Limit.CLASSES,
                                cut.mayHaveClasses()
                                        && cache.level().hasIfAvailable(FormatLevel.PERIODS))
                        .with(
                                Limit.ROW_SHARE,
                                readerCount <= PieceLimits.ROW_SHARE_READERS_MAX
                                        && cache.level().hasIfAvailable(FormatLevel.BUCKETS))
                        .withPeriods(takesPeriods);
        return Optional.of(new QueryPlan.Pushdown(cut, leaders, limits));
    }

    private boolean mayHaveBuckets(CutSelect cut) throws InterruptedException {
        return cut.mayHaveBuckets()
                && cache.level()
                        .hasIfAvailable(
                                cut.hasRanks() ? FormatLevel.SKETCHES : FormatLevel.BUCKETS);
    }

    private ParsedQuery<CutSelect> cut(AnalyzedSelect select, ScanAbility ability)
            throws InterruptedException {
        boolean lacksClasses =
                ability == ScanAbility.CLASSES
                        && !cache.level().hasIfAvailable(FormatLevel.PERIODS);
        var cut = planner.cut(select, lacksClasses ? ScanAbility.LOOKUPS : ability);
        if (cut.query().filter(CutSelect::needsSortingLevel).isPresent()
                && !cache.level().hasIfAvailable(FormatLevel.SORTED_WINDOWS)) {
            cut = planner.cut(select, ScanAbility.TOTALS);
        }
        if ((cut.query().filter(CutSelect::needsTextLevel).isPresent()
                        && !cache.level().hasIfAvailable(FormatLevel.TEXTS))
                || (cut.query().filter(CutSelect::hasBuckets).isPresent()
                        && !cache.level().hasIfAvailable(FormatLevel.BUCKETS))
                || (cut.query().filter(CutSelect::needsSketchLevel).isPresent()
                        && !cache.level().hasIfAvailable(FormatLevel.SKETCHES))
                || (cut.query().filter(CutSelect::readsCalendar).isPresent()
                        && !cache.level().hasIfAvailable(FormatLevel.PERIODS))) {
            cut = planner.cut(select, ScanAbility.WINDOWS);
        }
        boolean isTooNew =
                (cut.query().filter(CutSelect::hasWindows).isPresent()
                                && !cache.level().hasIfAvailable(FormatLevel.WINDOWS))
                        || (cut.query().filter(CutSelect::readsLabels).isPresent()
                                && !cache.level().hasIfAvailable(FormatLevel.LABELS))
                        || (cut.query().filter(CutSelect::hasRanks).isPresent()
                                && !cache.level().hasIfAvailable(FormatLevel.RANKS));
        return isTooNew ? planner.cut(select, ScanAbility.BASIC) : cut;
    }
}
