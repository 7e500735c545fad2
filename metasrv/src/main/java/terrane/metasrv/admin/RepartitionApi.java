package terrane.metasrv.admin;

import terrane.core.IntegerParser;
import terrane.core.ProcedureId;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.RegionRecord;
import terrane.core.migration.MigrationPlan;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.time.Durations;
import terrane.metasrv.procedure.ProcedureReporter;
import terrane.metasrv.raft.CatalogStore;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The endpoints that split and merge regions, and give them other topics of the log.
final class RepartitionApi {
    /// For the states behind Gathering, which the procedure's own timeout does not limit.
    private static final Duration SETTLING_TIMEOUT = Duration.ofMinutes(1);

    private static final int TOPICS_MAX = 1_024;

    private final CatalogStore store;
    private final MetasrvStatus status;

    RepartitionApi(CatalogStore store, MetasrvStatus status) {
        this.store = store;
        this.status = status;
    }

    AdminResponse split(AdminRequest request) throws InterruptedException {
        return submit(
                request,
                catalog -> new RepartitionOrder.Split(RegionParameter.required(catalog, request)));
    }

    AdminResponse merge(AdminRequest request) throws InterruptedException {
        return submit(
                request,
                catalog ->
                        new RepartitionOrder.Merge(
                                RegionParameter.required(catalog, request),
                                request.required(
                                        "other_region_id",
                                        "cpu/2",
                                        (name, text) ->
                                                RegionParameter.parse(catalog, name, text))));
    }

    AdminResponse changeWal(AdminRequest request) throws InterruptedException {
        return submit(
                request,
                catalog ->
                        new RepartitionOrder.ChangeWal(
                                RegionParameter.required(catalog, request),
                                request.param("topic")));
    }

    /// Lists the topics of the log with their regions. POST adds topics first.
    AdminResponse walTopics(AdminRequest request) throws InterruptedException {
        if (request.method().equals("POST")) {
            long count =
                    request.required(
                            "count",
                            "8",
                            (name, text) -> IntegerParser.parse(name, text, TOPICS_MAX, "8"));
            var _ =
                    status.walSetup()
                            .orElseThrow(AdminApi::notLeader)
                            .extend(Math.toIntExact(count));
        } else if (!request.method().equals("GET")) {
            return AdminApi.wrongMethod(request, "GET or POST");
        }
        var regions =
                store.read(catalog ->
                        catalog.regions().stream()
                                .collect(
                                        Collectors.groupingBy(
                                                RegionRecord::wal,
                                                Collectors.mapping(
                                                        RegionRecord::id, Collectors.toList()))));
        var node = AdminJson.object();
        var topics = node.putArray("topics");
        for (var wal : store.read(Catalog::walPartitions)) {
            var own = regions.getOrDefault(wal, List.of());
            var ids =
                    topics.addObject()
                            .put("topic", wal.topic())
                            .put("regions", own.size())
                            .putArray("region_ids");
            own.forEach(region -> ids.add(AdminJson.unsigned(region.value())));
        }
        return AdminResponse.json(AdminJson.write(node));
    }

    private AdminResponse submit(AdminRequest request, Function<Catalog, RepartitionOrder> order)
            throws InterruptedException {
        if (!request.method().equals("POST")) {
            return AdminApi.wrongMethod(request, "POST");
        }
        var repartitions = status.repartitions().orElseThrow(AdminApi::notLeader);
        var id =
                request.optional("procedure_id", ProcedureId::parse).orElseGet(repartitions::newId);
        var limits =
                new MigrationPlan.Limits(
                        request.optional("timeout", Durations::parse)
                                .orElse(MigrationPlan.Limits.DEFAULT.replayTimeout()),
                        request.optional("max_pause", Durations::parse),
                        request.flag("dry_run"));
        boolean waits = request.flag("wait");
        if (store.read(catalog -> catalog.procedure(id)).isEmpty()) {
            repartitions.submit(id, store.read(order), limits);
        }
        if (waits) {
            repartitions.awaitEnd(id, limits.replayTimeout().plus(SETTLING_TIMEOUT));
        }
        var procedure = store.read(catalog -> catalog.procedure(id)).orElseThrow();
        return AdminResponse.json(AdminJson.write(describe(procedure)));
    }

    /// The report of any procedure; that of a repartition has further fields.
    static ObjectNode describe(Procedure procedure) {
        var node = AdminJson.procedure(ProcedureReporter.of(procedure));
        if (procedure instanceof Procedure.Repartitioning repartition) {
            var ancestry = repartition.ancestry();
            var parents = node.putArray("parents");
            ancestry.parentIds().forEach(region -> parents.add(AdminJson.unsigned(region.value())));
            var children = node.putArray("children");
            ancestry.children().forEach(region -> children.add(AdminJson.unsigned(region.value())));
            node.put("partition_version", ancestry.rule().version());
            node.put("reason", repartition.plan().reason().orElse(null));
            node.put("agreed", repartition.measured().agreed().orElse(null));
            node.put("inherited_files", repartition.measured().inheritedFiles().orElse(null));
        }
        return node;
    }
}
