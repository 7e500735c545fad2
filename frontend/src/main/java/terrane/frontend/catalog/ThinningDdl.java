package terrane.frontend.catalog;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Downsampling;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.table.ThinningOptions;
import terrane.core.time.Durations;
import terrane.query.promql.thinning.RetentionRules;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Refuses statements with which the options `downsample` and `retention` would do something else
/// than they say.
final class ThinningDdl {
    private final MetasrvClient metasrv;
    private final CatalogCache cache;
    private final Duration atMost;

    /// @param atMost for a reply of the metasrv
    ThinningDdl(MetasrvClient metasrv, CatalogCache cache, Duration atMost) {
        this.metasrv = metasrv;
        this.cache = cache;
        this.atMost = atMost;
    }

    void checkCreate(FrontendRequest.CreateTable request) throws InterruptedException {
        if (!ThinningOptions.areIn(request.options())) {
            return;
        }
        var options = new TreeMap<>(request.options());
        if (cache.object(ObjectKey.database(request.name().schema())).orElse(null)
                instanceof CatalogObject.Database database) {
            options.compute(
                    TableSchema.DATABASE_TTL, (_, _) -> database.options().get(TableSchema.TTL));
        }
        check(request.schema().withOptions(options));
    }

    void checkAlter(Table known, List<TableAlteration> alterations) throws InterruptedException {
        var changes =
                alterations.stream()
                        .filter(TableAlteration.SetOption.class::isInstance)
                        .map(TableAlteration.SetOption.class::cast)
                        .toList();
        boolean setsOne =
                changes.stream()
                        .anyMatch(each ->
                                ThinningOptions.isOne(each.option()) && each.value().isPresent());
        boolean changesTtl =
                changes.stream().anyMatch(each -> each.option().equals(TableSchema.TTL));
        if (!setsOne && !(changesTtl && ThinningOptions.areIn(known.options()))) {
            return;
        }
        cache.refresh(atMost);
        var table = cache.table(known.id()).orElse(known);
        var options = new TreeMap<>(table.options());
        changes.forEach(
                each -> options.compute(each.option(), (_, _) -> each.value().orElse(null)));
        var schema = table.schema().withOptions(options);
        if (ThinningOptions.areIn(options)) {
            check(schema);
            var rules = RetentionRules.of(schema);
            cache.objects(LogicalTable.class)
                    .filter(each -> each.physical().equals(table.id()))
                    .forEach(each -> checkName(rules, each.dataId(), each.name().table()));
        }
    }

    void checkRename(TableName name, TableName to) throws InterruptedException {
        cache.refresh(atMost);
        cache.table(name)
                .flatMap(Table::storage)
                .ifPresent(storage ->
                        checkName(
                                RetentionRules.of(storage.physical().schema()),
                                storage.dataId(),
                                to.table()));
    }

    /// Datanodes know a metric by its first name only.
    private static void checkName(RetentionRules rules, String dataId, String name) {
        var first = ThinningOptions.nameOf(dataId);
        if (first.equals(name)) {
            return;
        }
        for (var rule : rules.rules()) {
            if (rule.selector().canSelect(first) != rule.selector().canSelect(name)) {
                throw invalid(
                        "retention knows the metric '%s' by its first name '%s'; keep that name, or"
                                + " have the rule select both names or neither: %s",
                        name, first, rule.selector().text());
            }
        }
    }

    private void check(TableSchema schema) throws InterruptedException {
        if (!schema.options().containsKey(MetricTables.PHYSICAL)) {
            throw invalid(
                    "only a physical table takes downsample and retention, for all its metrics;"
                            + " other tables have ttl, and a flow can aggregate their rows");
        }
        var ages =
                Stream.concat(
                        Downsampling.of(schema).tiers().stream().map(Downsampling.Tier::age),
                        RetentionRules.of(schema).rules().stream().map(RetentionRules.Rule::age));
        var oldest = ages.max(Duration::compareTo).orElseThrow();
        var ttl = schema.ttl();
        if (ttl.isPresent() && oldest.compareTo(ttl.get()) > 0) {
            throw invalid(
                    "the ttl removes all samples before they are as old as downsample or retention"
                            + " says; raise the ttl, or lower that age: ttl=%s age=%s",
                    Durations.format(ttl.get()), Durations.format(oldest));
        }
        metasrv.level().require(FormatLevel.METRICS, "downsampling or retention by selector");
        if (Downsampling.of(schema).hasHistograms()) {
            metasrv.level().require(FormatLevel.THINNED_HISTOGRAMS, "downsampling of histograms");
        }
    }

    private static TerraneException invalid(String format, Object... values) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, values);
    }
}
