package terrane.metasrv.admin;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.IntegerParser;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.Readiness;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.access.Login;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.TableRecord;
import terrane.core.migration.MigrationPlan;
import terrane.core.table.TableName;
import terrane.core.time.Durations;
import terrane.metasrv.live.LiveFeed;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.raft.CatalogBackup;
import terrane.metasrv.raft.CatalogStore;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Answers the requests of the admin API, independent of HTTP.
final class AdminApi {
    private static final String PATHS =
            "GET /admin/health, /admin/leader, /admin/backup, /admin/formation, /admin/members,"
                + " /admin/route, /admin/procedure, /admin/procedures, /admin/heartbeat,"
                + " /admin/node-lease, /admin/quarantine, /admin/drains, /admin/maintenance,"
                + " /admin/format, /admin/live, /admin/history, /metrics; GET or POST"
                + " /admin/region-migration; POST /admin/procedure/cancel, /admin/member/replace,"
                + " /admin/region/split, /admin/region/merge, /admin/region/change-wal,"
                + " /admin/wal/topics, /admin/region/skip, /admin/drain, /admin/undrain,"
                + " /admin/node/remove, /admin/maintenance/begin, /admin/maintenance/end,"
                + " /admin/format/raise; and /admin/balance/plan";

    /// With `wait=true` a request waits this much longer than the replay timeout, for the handover
    /// or, if that fails, for reclaiming the region.
    private static final Duration HANDOVER_TIMEOUT = Duration.ofMinutes(5);

    private final CatalogStore store;
    private final AdminLogin login;
    private final MetasrvStatus status;
    private final OrderApi orders;
    private final RepartitionApi repartitions;
    private final SessionApi sessions;
    private final LiveFeed live;
    private final FormatUpgrade format;
    private final Readiness readiness;

    AdminApi(
            CatalogStore store,
            AdminLogin login,
            MetasrvStatus status,
            LiveFeed live,
            FormatUpgrade format,
            Readiness readiness) {
        this.format = format;
        this.readiness = readiness;
        this.store = store;
        this.login = login;
        this.status = status;
        this.orders = new OrderApi(status);
        this.repartitions = new RepartitionApi(store, status);
        this.sessions = new SessionApi(store, login);
        this.live = live;
    }

    Optional<Address> leader() {
        return status.migrations().isPresent()
                ? Optional.of(status.http())
                : store.leader().map(CatalogStore.Member::http);
    }

    boolean isLeader() {
        return status.migrations().isPresent();
    }

    static AdminResponse unknown(AdminRequest request) {
        return AdminResponse.error(
                404,
                ErrorCode.UNSUPPORTED,
                "unknown endpoint %s %s; available: %s"
                        .formatted(request.method(), request.path(), PATHS));
    }

    /// @param host of the client
    /// @throws TerraneException if the client may not use the endpoint
    Login check(AdminEndpoint endpoint, AdminRequest request, String host)
            throws InterruptedException {
        return login.check(endpoint, store.read(Catalog::access), request, host);
    }

    /// Whether a client may still see the cluster. Its user may have been dropped.
    boolean allows(AdminRequest viewer, String host) throws InterruptedException {
        try {
            check(AdminEndpoint.LIVE, viewer, host);
            return true;
        } catch (TerraneException e) {
            return false; // the check has logged why
        }
    }

    /// Checks the client first.
    AdminResponse answer(AdminEndpoint endpoint, AdminRequest request, String host)
            throws InterruptedException {
        var client = check(endpoint, request, host);
        return switch (endpoint) {
            case HEALTH, PROBE -> get(request, AdminResponse.text("OK"));
            case READY -> get(request, ready(request));
            case FORMAT -> get(request, format.report());
            case RAISE_FORMAT -> format.raise(request);
            case METRICS ->
                    get(
                            request,
                            new AdminResponse(
                                    200,
                                    "text/plain; version=0.0.4; charset=utf-8",
                                    status.metrics()));
            case LEADER -> get(request, leaderAddress());
            case ROUTE -> get(request, route(request));
            case REGION_MIGRATION -> migrate(request);
            case PROCEDURE -> get(request, procedure(request));
            case PROCEDURES -> get(request, procedures());
            case CANCEL -> cancel(request);
            case BACKUP -> backup(request);
            case MEMBERS -> get(request, members());
            case REPLACE_MEMBER -> replace(request);
            case QUARANTINE -> get(request, quarantine());
            case SKIP -> skip(request);
            case SPLIT -> repartitions.split(request);
            case MERGE -> repartitions.merge(request);
            case CHANGE_WAL -> repartitions.changeWal(request);
            case WAL_TOPICS -> repartitions.walTopics(request);
            // AdminServer sends the stream itself. This refuses other methods than GET.
            case LIVE -> get(request, noLeader());
            case LOGIN -> sessions.logIn(request, client);
            case LOGOUT -> sessions.logOut(request, client);
            case HISTORY -> get(request, history(request));
            case HEARTBEAT -> get(request, heartbeat(request));
            case NODE_LEASE ->
                    get(
                            request,
                            AdminResponse.json(
                                    AdminJson.write(AdminJson.leases(status.datanodes()))));
            case BALANCE_PLAN,
                    BALANCE_EXPLAIN,
                    BALANCE_POLICY,
                    BALANCE_RUN,
                    BALANCE_MODE,
                    BALANCE_PIN ->
                    balance().answer(request);
            case DRAIN -> orders.drain(request);
            case UNDRAIN -> orders.undrain(request);
            case DRAINS -> get(request, orders.drains());
            case REMOVE_NODE -> orders.removeNode(request);
            case MAINTENANCE, MAINTENANCE_STATUS -> get(request, orders.maintenance());
            case BEGIN_MAINTENANCE -> orders.beginMaintenance(request);
            case END_MAINTENANCE -> orders.endMaintenance(request);
            case ENABLE_MAINTENANCE -> orders.enableMaintenance(request);
            case DISABLE_MAINTENANCE -> orders.disableMaintenance(request);
        };
    }

    /// A metasrv that has applied the whole catalog counts towards the majority, so that another
    /// one may end.
    private AdminResponse ready(AdminRequest request) throws InterruptedException {
        if (!isLeader() && !store.isUpToDate()) {
            return AdminResponse.error(
                    503,
                    ErrorCode.NOT_READY,
                    "this metasrv has not received the whole catalog yet");
        }
        return (request.flag("local") ? Readiness.ALWAYS : readiness)
                .failure()
                .map(failure -> AdminResponse.error(503, failure.code(), failure.text()))
                .orElse(AdminResponse.text("OK"));
    }

    private BalanceApi balance() {
        return new BalanceApi(store, status.balanceDriver().orElseThrow(AdminApi::notLeader));
    }

    static AdminResponse get(AdminRequest request, AdminResponse answer) {
        return switch (request.method()) {
            case "GET", "HEAD" -> answer;
            default -> wrongMethod(request, "GET");
        };
    }

    static AdminResponse wrongMethod(AdminRequest request, String method) {
        return AdminResponse.error(
                405,
                ErrorCode.UNSUPPORTED,
                "%s does not work at %s; use %s"
                        .formatted(request.method(), request.path(), method));
    }

    private AdminResponse leaderAddress() {
        return leader().map(address -> AdminResponse.text(address.toString()))
                .orElseGet(this::noLeader);
    }

    AdminResponse noLeader() {
        return AdminResponse.error(
                503,
                ErrorCode.NO_METASRV_LEADER,
                "no metasrv leads at the moment: try again; if that does not help, start more"
                        + " metasrvs, because a majority of them must run");
    }

    private AdminResponse route(AdminRequest request) {
        var followers = status.followers();
        var document =
                store.read(catalog -> {
                    var table = table(catalog, request).table();
                    var route = catalog.route(table.id()).orElseThrow();
                    return RouteDocument.of(table, route, followers);
                });
        String format = request.param("format").orElse("");
        if (!format.isEmpty() && !format.equals("json")) {
            throw AdminRequest.malformed(
                    "parameter format is unknown: %s (example: format=json)",
                    TerraneException.quoted(format));
        }
        boolean isPlainJson = format.equals("json");
        return AdminResponse.json(isPlainJson ? document : AdminJson.quoted(document));
    }

    static TableRecord table(Catalog catalog, AdminRequest request) {
        var id =
                request.optional("table_id", TableId::parse)
                        .or(() ->
                                request.optional(
                                                "region_id",
                                                (parameter, text) ->
                                                        RegionParameter.parse(
                                                                catalog, parameter, text))
                                        .map(RegionId::table));
        var name =
                request.param("table")
                        .map(table ->
                                new TableName(
                                        request.param("catalog").orElse(TableName.CATALOG),
                                        request.param("schema").orElse(TableName.SCHEMA),
                                        table));
        if (id.isEmpty() && name.isEmpty()) {
            throw AdminRequest.malformed(
                    "parameter table_id is missing (example: table_id=1087, or"
                        + " region_id=4668629450752, or catalog=greptime&schema=public&table=cpu)");
        }
        var found = id.isPresent() ? catalog.table(id.get()) : catalog.table(name.orElseThrow());
        return found.orElseThrow(() ->
                TerraneException.rejected(
                        ErrorCode.TABLE_NOT_FOUND,
                        "no such table: %s",
                        id.map(Object::toString).or(() -> name.map(Object::toString)).orElse("")));
    }

    private AdminResponse migrate(AdminRequest request) throws InterruptedException {
        if (!request.method().equals("GET") && !request.method().equals("POST")) {
            return wrongMethod(request, "GET or POST");
        }
        var migration = store.read(catalog -> migration(catalog, request));
        boolean wait = request.flag("wait");
        var id = migrations().submit(migration);
        if (id.isEmpty()) {
            return AdminResponse.json(AdminJson.write(AdminJson.object().putNull("procedure_id")));
        }
        if (wait) {
            var timeout = migration.limits().replayTimeout().plus(HANDOVER_TIMEOUT);
            migrations().awaitEnd(id.get(), timeout);
            return AdminResponse.json(AdminJson.write(report(id.get())));
        }
        return AdminResponse.json(
                AdminJson.write(AdminJson.object().put("procedure_id", id.get().toString())));
    }

    static RegionMigrationManager.Move migration(Catalog catalog, AdminRequest request) {
        var region = RegionParameter.required(catalog, request);
        var from = request.required("from_peer_id", "2", PeerId::parse);
        var to = request.required("to_peer_id", "1", PeerId::parse);
        var replayTimeout = request.required("replay_timeout", "5m", Durations::parse);
        var maxPause = request.optional("max_pause", Durations::parse);
        var limits = new MigrationPlan.Limits(replayTimeout, maxPause, request.flag("dry_run"));
        return new RegionMigrationManager.Move(
                region, from, to, limits, request.param("request_id"));
    }

    private RegionMigrationManager migrations() {
        return status.migrations().orElseThrow(AdminApi::notLeader);
    }

    static TerraneException notLeader() {
        return TerraneException.unavailable(
                ErrorCode.NO_METASRV_LEADER,
                "this metasrv has just lost the leadership; try again");
    }

    private ObjectNode report(ProcedureId id) {
        return store.read(catalog -> catalog.procedure(id))
                .map(RepartitionApi::describe)
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.PROCEDURE_NOT_FOUND, "no such procedure: %s", id));
    }

    static ProcedureId procedureId(AdminRequest request) {
        return request.required(
                "procedure_id", "538b7476-9f79-4e50-aa9c-b1de90710839", ProcedureId::parse);
    }

    private AdminResponse procedure(AdminRequest request) {
        return AdminResponse.json(AdminJson.write(report(procedureId(request))));
    }

    private AdminResponse procedures() {
        var all = AdminJson.array();
        store.read(catalog -> List.copyOf(catalog.procedures()))
                .reversed()
                .forEach(each -> all.add(RepartitionApi.describe(each)));
        return AdminResponse.json(AdminJson.write(AdminJson.object().set("procedures", all)));
    }

    private AdminResponse cancel(AdminRequest request) throws InterruptedException {
        if (!request.method().equals("POST")) {
            return wrongMethod(request, "POST");
        }
        var id = procedureId(request);
        var repartitions = status.repartitions();
        if (repartitions.isEmpty() || !repartitions.get().cancel(id)) {
            migrations().cancel(id);
        }
        return AdminResponse.json(AdminJson.write(report(id)));
    }

    private AdminResponse quarantine() {
        var reporter = status.quarantineReporter().orElseThrow(AdminApi::notLeader);
        return AdminResponse.json(
                AdminJson.write(AdminJson.quarantine(reporter.all(), reporter.skipped())));
    }

    private AdminResponse skip(AdminRequest request) throws InterruptedException {
        if (!request.method().equals("POST")) {
            return wrongMethod(request, "POST");
        }
        var region = RegionParameter.required(store, request);
        var offset = request.required("offset", "1087", AdminApi::offset);
        migrations().skip(region, offset);
        return quarantine();
    }

    private static WalOffset offset(String parameter, String text) {
        return new WalOffset(IntegerParser.parse(parameter, text, Long.MAX_VALUE, "1087"));
    }

    /// The quorum round proves that this metasrv still leads, so that its catalog is complete.
    private AdminResponse backup(AdminRequest request) throws InterruptedException {
        if (!request.method().equals("GET")) {
            return wrongMethod(request, "GET");
        }
        store.quorumRound();
        return AdminResponse.text(store.read(CatalogBackup::of));
    }

    private AdminResponse members() {
        var all = AdminJson.array();
        for (var member : store.members()) {
            all.add(
                    AdminJson.object()
                            .put("id", member.id())
                            .put("rpc", member.rpc().toString())
                            .put("http", member.http().toString())
                            .put("raft", member.raft().toString()));
        }
        return AdminResponse.json(AdminJson.write(AdminJson.object().set("members", all)));
    }

    private AdminResponse replace(AdminRequest request) throws InterruptedException {
        if (!request.method().equals("POST")) {
            return wrongMethod(request, "POST");
        }
        var lostId = request.required("id", "2", (_, id) -> id);
        var successor =
                request.required("by", "3:meta-3:3001:3002:3003", CatalogStore.Member::parse);
        store.replace(lostId, successor);
        return members();
    }

    /// The metrics of the last hour, or those after the time `since` in milliseconds.
    private AdminResponse history(AdminRequest request) {
        long since = request.optional("since", AdminApi::millis).orElse(0L);
        return AdminResponse.json(AdminJson.write(live.history(Instant.ofEpochMilli(since))));
    }

    private static long millis(String parameter, String text) {
        return IntegerParser.parse(parameter, text, Long.MAX_VALUE, "1766379000000");
    }

    private AdminResponse heartbeat(AdminRequest request) {
        return AdminResponse.json(
                AdminJson.write(AdminJson.heartbeats(status.datanodes(), request.param("addr"))));
    }
}
