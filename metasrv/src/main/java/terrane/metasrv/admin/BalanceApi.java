package terrane.metasrv.admin;

import terrane.core.ErrorCode;
import terrane.core.IntegerParser;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.balance.BalancePolicy;
import terrane.core.balance.BalancePolicy.Mode;
import terrane.core.balance.BalancePolicy.TimeWindow;
import terrane.core.balance.Resize;
import terrane.core.balance.Verdict;
import terrane.core.catalog.Catalog;
import terrane.metasrv.placement.BalanceDriver;
import terrane.metasrv.procedure.ProcedureReporter;
import terrane.metasrv.raft.CatalogStore;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Answers the requests to `/admin/balance`.
final class BalanceApi {
    static final String PREFIX = "/admin/balance/";

    private static final String PATHS =
            "GET /admin/balance/plan, explain, policy; POST /admin/balance/run, mode, policy, pin";

    private final CatalogStore store;
    private final BalanceDriver driver;

    BalanceApi(CatalogStore store, BalanceDriver driver) {
        this.store = store;
        this.driver = driver;
    }

    AdminResponse answer(AdminRequest request) throws InterruptedException {
        return switch (request.method() + " " + request.path().substring(PREFIX.length())) {
            case "GET plan" -> json(plan());
            case "GET explain" -> json(explain(RegionParameter.required(store, request)));
            case "GET policy" -> json(policy(driver.policy()));
            case "POST run" -> json(run(request));
            case "POST mode" -> {
                var mode = request.required("mode", "on", Mode::parse);
                yield json(policy(driver.change(policy -> policy.withMode(mode))));
            }
            case "POST policy" -> json(policy(driver.change(policy -> changed(policy, request))));
            case "POST pin" -> json(policy(pin(request)));
            default ->
                    AdminResponse.error(
                            404,
                            ErrorCode.UNSUPPORTED,
                            "unknown endpoint %s %s; available: %s"
                                    .formatted(request.method(), request.path(), PATHS));
        };
    }

    private static AdminResponse json(ObjectNode node) {
        return AdminResponse.json(AdminJson.write(node));
    }

    private ObjectNode plan() {
        var plan = driver.plan();
        var node =
                AdminJson.object()
                        .put("plan_id", plan.id())
                        .put("mode", driver.policy().mode().toString())
                        .put("busiest", rounded(plan.before()))
                        .put("busiest_after", rounded(plan.after()));
        var moves = node.putArray("moves");
        plan.moves()
                .forEach(move ->
                        move(moves, move.region(), move.source(), move.target(), move.reason()));
        var blocked = node.putArray("blocked");
        plan.blocked()
                .forEach(move ->
                        move(blocked, move.region(), move.source(), move.target(), move.reason()));
        resizes(node, plan.resizes());
        return node;
    }

    private void resizes(ObjectNode node, List<Resize> resizes) {
        var all = node.putArray("resizes");
        for (var resize : resizes) {
            var each = all.addObject().put("kind", resize.isSplit() ? "split" : "merge");
            var ids = each.putArray("region_ids");
            resize.regions().forEach(region -> ids.add(AdminJson.unsigned(region.value())));
            each.put("region", name(resize.regions().getFirst()))
                    .put("begins", resize.begins())
                    .put("verdict", resize.label())
                    .put("reason", resize.text());
        }
    }

    private static double rounded(double load) {
        return Math.round(load * 100) / 100.0;
    }

    private void move(
            ArrayNode moves, RegionId region, PeerId source, PeerId target, Verdict reason) {
        var node = moves.addObject().put("region_id", AdminJson.unsigned(region.value()));
        node.put("region", name(region));
        node.put("from_peer_id", AdminJson.unsigned(source.value()));
        node.put("to_peer_id", AdminJson.unsigned(target.value()));
        verdict(node, reason);
    }

    private String name(RegionId region) {
        return store.read(catalog -> RegionParameter.name(catalog, region));
    }

    private static void verdict(ObjectNode node, Verdict verdict) {
        node.put("moves", verdict.isMove())
                .put("verdict", verdict.label())
                .put("reason", verdict.text());
    }

    private ObjectNode explain(RegionId region) {
        var verdicts = driver.explain(region);
        String whyHere = store.read(catalog -> whyHere(catalog, region));
        var node =
                AdminJson.object()
                        .put("region_id", AdminJson.unsigned(region.value()))
                        .put("region", name(region))
                        .put("why_here", whyHere);
        var all = node.putArray("datanodes");
        verdicts.forEach((peer, verdict) ->
                verdict(all.addObject().put("peer_id", AdminJson.unsigned(peer.value())), verdict));
        resizes(
                node,
                driver.plan().resizes().stream()
                        .filter(resize -> resize.regions().contains(region))
                        .toList());
        return node;
    }

    /// Names the last migration that the catalog remembers.
    private static String whyHere(Catalog catalog, RegionId region) {
        return catalog.procedures().stream()
                .map(ProcedureReporter::of)
                .filter(report -> report.region().equals(Optional.of(region)))
                .filter(report -> report.status().equals("Done"))
                .reduce((_, later) -> later)
                .map(report ->
                        "%s at %s, procedure %s"
                                .formatted(
                                        report.kind(),
                                        report.stages().getLast().began(),
                                        report.id()))
                .orElse("its last migration was longer ago than the metasrv remembers");
    }

    private ObjectNode run(AdminRequest request) throws InterruptedException {
        var id = request.param("plan_id").orElseGet(() -> driver.plan().id());
        var node = AdminJson.object().put("plan_id", id);
        var procedures = node.putArray("procedures");
        driver.run(id).forEach(procedure -> procedures.add(procedure.toString()));
        return node;
    }

    private static BalancePolicy changed(BalancePolicy policy, AdminRequest request) {
        return new BalancePolicy(
                policy.mode(),
                request.optional("moves_max", (name, text) -> positive(name, text, 1_000))
                        .map(Math::toIntExact)
                        .orElse(policy.movesMax()),
                request.optional(
                                "cache_gib_per_hour", (name, text) -> positive(name, text, 1 << 20))
                        .map(gibibytes -> gibibytes << 30)
                        .orElse(policy.cacheBytesPerHour()),
                request.optional("windows", BalanceApi::windows).orElse(policy.windows()),
                request.optional("time_zone", BalancePolicy::parseZone).orElse(policy.zone()),
                policy.tablePins(),
                policy.regionPins());
    }

    private static long positive(String name, String text, long max) {
        long value = IntegerParser.parse(name, text, max, "4");
        if (value == 0) {
            throw AdminRequest.malformed(
                    "parameter %s is 0; to move nothing, use mode=advise", name);
        }
        return value;
    }

    /// @param text empty for no windows
    private static List<TimeWindow> windows(String name, String text) {
        return text.isBlank()
                ? List.of()
                : Arrays.stream(text.split(",", -1))
                        .map(window -> TimeWindow.parse(name, window))
                        .toList();
    }

    private BalancePolicy pin(AdminRequest request) throws InterruptedException {
        var peers = request.optional("peer_ids", BalanceApi::peers).orElseGet(TreeSet::new);
        store.read(catalog -> {
            peers.stream()
                    .filter(peer -> catalog.node(peer).isEmpty())
                    .findFirst()
                    .ifPresent(BalanceApi::throwNoPeer);
            return peers;
        });
        if (request.param("region_id").isPresent()) {
            var region = RegionParameter.required(store, request);
            return driver.change(policy -> policy.withPin(region, peers));
        }
        var table = store.read(catalog -> AdminApi.table(catalog, request).table().id());
        return driver.change(policy -> policy.withPin(table, peers));
    }

    private static void throwNoPeer(PeerId peer) {
        throw TerraneException.rejected(
                ErrorCode.PEER_NOT_FOUND, "no such datanode: peer_id=%s", peer);
    }

    /// @param text empty for none
    private static SortedSet<PeerId> peers(String name, String text) {
        return text.isBlank()
                ? new TreeSet<>()
                : Arrays.stream(text.split(",", -1))
                        .map(peer -> PeerId.parse(name, peer.strip()))
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    private ObjectNode policy(BalancePolicy policy) {
        var node =
                AdminJson.object()
                        .put("mode", policy.mode().toString())
                        .put("moves_max", policy.movesMax())
                        .put("cache_gib_per_hour", policy.cacheBytesPerHour() >> 30);
        var windows = node.putArray("windows");
        policy.windows().forEach(window -> windows.add(window.toString()));
        node.put("time_zone", policy.zone().getId());
        var pins = node.putArray("pins");
        store.read(catalog -> {
            policy.tablePins()
                    .forEach((table, peers) ->
                            pin(
                                    pins,
                                    catalog.table(table)
                                            .map(each -> each.table().name().toString())
                                            .orElse("dropped table " + table),
                                    peers));
            policy.regionPins()
                    .forEach((region, peers) ->
                            pin(pins, RegionParameter.name(catalog, region), peers));
            return pins;
        });
        return node;
    }

    private static void pin(ArrayNode pins, String pinned, SortedSet<PeerId> peers) {
        var ids = pins.addObject().put("pinned", pinned).putArray("peer_ids");
        peers.forEach(peer -> ids.add(AdminJson.unsigned(peer.value())));
    }
}
