package terrane.metasrv.admin;

import terrane.core.PeerId;
import terrane.core.catalog.Maintenance;
import terrane.core.time.Durations;
import terrane.metasrv.placement.DrainManager;
import terrane.metasrv.placement.MaintenanceManager;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.Optional;

/// Answers the requests of the admin API about drains and maintenance modes.
final class OrderApi {
    private static final Duration MAINTENANCE_DEFAULT = Duration.ofHours(1);

    /// GreptimeDB's API knows one maintenance mode, which has no name.
    private static final String UNNAMED = "api";

    private final MetasrvStatus status;

    OrderApi(MetasrvStatus status) {
        this.status = status;
    }

    private interface Answer {
        AdminResponse give() throws InterruptedException;
    }

    private static AdminResponse post(AdminRequest request, Answer answer)
            throws InterruptedException {
        return request.method().equals("POST")
                ? answer.give()
                : AdminApi.wrongMethod(request, "POST");
    }

    private static AdminResponse json(ObjectNode node) {
        return AdminResponse.json(AdminJson.write(node));
    }

    // ------------------------------------------------------------ drains

    private DrainManager drainManager() {
        return status.drains().orElseThrow(AdminApi::notLeader);
    }

    private static PeerId peer(AdminRequest request) {
        return request.required("peer_id", "2", PeerId::parse);
    }

    AdminResponse drain(AdminRequest request) throws InterruptedException {
        return post(
                request,
                () -> {
                    var peer = peer(request);
                    if (request.flag("dry_run")) {
                        return json(
                                AdminJson.object()
                                        .put("peer_id", AdminJson.unsigned(peer.value()))
                                        .put("state", "DRY_RUN")
                                        .put("regions_left", drainManager().check(peer)));
                    }
                    drainManager()
                            .drain(
                                    peer,
                                    request.param("owner").orElse(UNNAMED),
                                    request.param("reason").orElse(""));
                    return progress(peer);
                });
    }

    AdminResponse undrain(AdminRequest request) throws InterruptedException {
        return post(
                request,
                () -> {
                    var peer = peer(request);
                    drainManager().undrain(peer);
                    return progress(peer);
                });
    }

    /// After the last region has returned, there is no drain any more.
    private AdminResponse progress(PeerId peer) {
        return json(
                drainManager()
                        .report(peer)
                        .map(OrderApi::drain)
                        .orElseGet(() ->
                                AdminJson.object()
                                        .put("peer_id", AdminJson.unsigned(peer.value()))
                                        .put("state", "ACTIVE")));
    }

    AdminResponse drains() {
        var all = AdminJson.array();
        drainManager().reports().forEach(report -> all.add(drain(report)));
        return json(AdminJson.object().set("drains", all));
    }

    private static ObjectNode drain(DrainManager.Report report) {
        var drain = report.drain();
        var node =
                AdminJson.object()
                        .put("peer_id", AdminJson.unsigned(drain.peer().value()))
                        .put("state", report.state().name())
                        .put("owner", drain.owner())
                        .put("reason", drain.reason())
                        .put("began", drain.began().toString())
                        .put("regions_left", report.regionsLeft())
                        .put("followers_left", report.followersLeft());
        report.expected()
                .ifPresentOrElse(
                        time -> node.put("expected_ms", time.toMillis()),
                        () -> node.putNull("expected_ms"));
        var waiting = node.putArray("regions");
        for (var region : report.waiting()) {
            waiting.addObject()
                    .put("region_id", AdminJson.unsigned(region.region().value()))
                    .put("waits_for", region.reason());
        }
        return node;
    }

    AdminResponse removeNode(AdminRequest request) throws InterruptedException {
        return post(
                request,
                () -> {
                    var peer = peer(request);
                    drainManager().remove(peer);
                    return json(
                            AdminJson.object()
                                    .put("peer_id", AdminJson.unsigned(peer.value()))
                                    .put("state", "REMOVED"));
                });
    }

    // ------------------------------------------------------------ maintenance

    private MaintenanceManager maintenanceManager() {
        return status.maintenance().orElseThrow(AdminApi::notLeader);
    }

    AdminResponse maintenance() {
        var modes = maintenanceManager().modes();
        var node = AdminJson.object().put("enabled", !modes.isEmpty());
        var all = node.putArray("maintenance");
        for (var mode : modes) {
            all.addObject()
                    .put("id", mode.id())
                    .put("owner", mode.owner())
                    .put("reason", mode.reason())
                    .put("failover", mode.failover())
                    .put("began", mode.began().toString())
                    .put("seconds_left", mode.left().toSeconds());
        }
        return json(node);
    }

    AdminResponse beginMaintenance(AdminRequest request) throws InterruptedException {
        return post(
                request,
                () -> {
                    var owner = request.required("owner", "ann", (_, text) -> text);
                    var order = order(request, request.param("id"), owner, MAINTENANCE_DEFAULT);
                    return json(AdminJson.object().put("id", maintenanceManager().begin(order)));
                });
    }

    private static MaintenanceManager.Order order(
            AdminRequest request, Optional<String> id, String owner, Duration time) {
        return new MaintenanceManager.Order(
                id,
                owner,
                request.param("reason").orElse(""),
                request.optional("for", Durations::parse).orElse(time),
                !request.flag("no_failover"));
    }

    AdminResponse endMaintenance(AdminRequest request) throws InterruptedException {
        return post(
                request,
                () -> {
                    var id = request.required("id", "3f9a01c2", (_, text) -> text);
                    maintenanceManager().end(id);
                    return maintenance();
                });
    }

    /// As GreptimeDB answers it.
    AdminResponse enableMaintenance(AdminRequest request) throws InterruptedException {
        return post(
                request,
                () -> {
                    maintenanceManager()
                            .begin(
                                    order(
                                            request,
                                            Optional.of(UNNAMED),
                                            UNNAMED,
                                            Maintenance.TIME_MAX));
                    return json(AdminJson.object().put("enabled", true));
                });
    }

    /// Other modes may still be on; the answer says so.
    AdminResponse disableMaintenance(AdminRequest request) throws InterruptedException {
        return post(
                request,
                () -> {
                    maintenanceManager().end(UNNAMED);
                    return json(
                            AdminJson.object()
                                    .put("enabled", !maintenanceManager().modes().isEmpty()));
                });
    }
}
