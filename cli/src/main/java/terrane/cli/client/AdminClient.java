package terrane.cli.client;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.migration.MigrationPlan;
import terrane.core.time.Clock;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Calls the admin API. Any metasrv will do, because the others forward requests to the leader.
public final class AdminClient implements AutoCloseable {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);

    /// Longer than an election and the start of the new leader together.
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private static final String ADVICE =
            "no metasrv listens there; start a cluster with 'terrane up', or name other metasrvs"
                    + " with --metasrv host:port,host:port";

    private final List<Http> metasrvs;
    private final Clock clock;
    private final ObjectMapper json = new ObjectMapper();
    private Http current;

    /// @param metasrvs HTTP addresses, at least one
    public AdminClient(List<Address> metasrvs, Clock clock) {
        this(metasrvs, ClientSecurity.PLAIN, clock);
    }

    /// @param metasrvs HTTP addresses, at least one
    public AdminClient(List<Address> metasrvs, ClientSecurity security, Clock clock) {
        this.metasrvs =
                metasrvs.stream().map(address -> new Http(address, ADVICE, security)).toList();
        this.clock = clock;
        this.current = this.metasrvs.getFirst();
    }

    /// Starts a migration and does not wait for its end.
    ///
    /// @return the id of its procedure; empty if the region is on the target already
    /// @throws TerraneException.Rejected if the metasrv refuses it; nothing has changed
    public Optional<String> migrate(MigrationRequest request) throws InterruptedException {
        var reply = call("POST", "/admin/region-migration", request.parameters());
        var id = reply.path("procedure_id");
        return id.isString() ? Optional.of(id.asString()) : Optional.empty();
    }

    /// Starts a repartition and does not wait for its end.
    ///
    /// @return the id of its procedure
    /// @throws TerraneException.Rejected if the metasrv refuses it; nothing has changed
    public String repartition(RepartitionRequest request, MigrationPlan.Limits limits)
            throws InterruptedException {
        var parameters = new TreeMap<>(request.parameters(limits));
        // The metasrv starts only one procedure for each id, so repeating is harmless.
        parameters.put("procedure_id", ProcedureId.random(Randomness.system()).toString());
        return new ProcedureView(call("POST", "/admin/region/" + request.action(), parameters))
                .id();
    }

    public ProcedureView procedure(String id) throws InterruptedException {
        return new ProcedureView(call("GET", "/admin/procedure", Map.of("procedure_id", id)));
    }

    /// The newest is the first.
    public List<ProcedureView> procedures() throws InterruptedException {
        var procedures = new ArrayList<ProcedureView>();
        for (var each : call("GET", "/admin/procedures", Map.of()).path("procedures")) {
            procedures.add(new ProcedureView(each));
        }
        return procedures;
    }

    /// Cancels a migration or a repartition; the metasrv refuses that once the handover or the
    /// switch has begun.
    public ProcedureView cancel(String id) throws InterruptedException {
        return new ProcedureView(
                call("POST", "/admin/procedure/cancel", Map.of("procedure_id", id)));
    }

    /// Makes a region continue after the unreadable record that it waits at.
    ///
    /// @return the regions that still wait, as `/admin/quarantine` lists them
    public JsonNode skip(String region, String offset) throws InterruptedException {
        return call("POST", "/admin/region/skip", Map.of("region_id", region, "offset", offset));
    }

    /// Begins to drain a datanode. Returns its progress, as [#drains] does.
    public JsonNode drain(String peer, String owner, String reason) throws InterruptedException {
        return call(
                "POST", "/admin/drain", Map.of("peer_id", peer, "owner", owner, "reason", reason));
    }

    /// Tells how many regions a drain would move.
    public JsonNode checkDrain(String peer) throws InterruptedException {
        return call("POST", "/admin/drain", Map.of("peer_id", peer, "dry_run", "true"));
    }

    /// Lets a datanode lead regions again.
    public JsonNode undrain(String peer) throws InterruptedException {
        return call("POST", "/admin/undrain", Map.of("peer_id", peer));
    }

    /// The progress of all drains.
    public List<JsonNode> drains() throws InterruptedException {
        return all(call("GET", "/admin/drains", Map.of()).path("drains"));
    }

    /// Forgets a datanode that has ended.
    public JsonNode removeNode(String peer) throws InterruptedException {
        return call("POST", "/admin/node/remove", Map.of("peer_id", peer));
    }

    /// Begins a maintenance mode.
    ///
    /// @param id names the mode, so that a repeated call begins no second one
    /// @param time as in `30m`
    public JsonNode beginMaintenance(
            String id, String owner, String reason, String time, boolean failover)
            throws InterruptedException {
        var parameters =
                Map.of(
                        "id", id,
                        "owner", owner,
                        "reason", reason,
                        "for", time,
                        "no_failover", Boolean.toString(!failover));
        return call("POST", "/admin/maintenance/begin", parameters);
    }

    /// Ends a maintenance mode, and returns the others, as [#maintenance] does.
    public List<JsonNode> endMaintenance(String id) throws InterruptedException {
        return all(call("POST", "/admin/maintenance/end", Map.of("id", id)).path("maintenance"));
    }

    /// The maintenance modes that are on.
    public List<JsonNode> maintenance() throws InterruptedException {
        return all(call("GET", "/admin/maintenance", Map.of()).path("maintenance"));
    }

    private static List<JsonNode> all(JsonNode array) {
        var nodes = new ArrayList<JsonNode>();
        array.forEach(nodes::add);
        return nodes;
    }

    /// Reads `/admin/balance/…`: `plan`, `policy` or `explain`.
    public JsonNode balance(String what, Map<String, String> parameters)
            throws InterruptedException {
        return call("GET", "/admin/balance/" + what, parameters);
    }

    /// Changes how regions are balanced, or moves them: `mode`, `policy`, `pin` or `run`. A plan
    /// that was run is refused if it is run again.
    public JsonNode changeBalance(String what, Map<String, String> parameters)
            throws InterruptedException {
        return call("POST", "/admin/balance/" + what, parameters);
    }

    /// The cluster's format level, and what keeps it from being raised.
    ///
    /// @return empty if the metasrv is of a release without levels
    public Optional<JsonNode> format() throws InterruptedException {
        try {
            return Optional.of(call("GET", "/admin/format", Map.of()));
        } catch (TerraneException.Rejected e) {
            if (e.text().startsWith("unknown endpoint")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// Whether the cluster's format level allows splits and merges.
    public boolean canRepartition() throws InterruptedException {
        return format().filter(
                        format -> format.path("level").asInt(0) >= FormatLevel.REPARTITION.number())
                .isPresent();
    }

    /// Raises the format level, and returns what [#format] does.
    public JsonNode raiseFormat() throws InterruptedException {
        return call("POST", "/admin/format/raise", Map.of());
    }

    /// Returns the metadata of the whole cluster, to be stored in a file.
    public String backup() throws InterruptedException {
        return send("GET", "/admin/backup", Map.of()).body();
    }

    private JsonNode call(String method, String path, Map<String, String> parameters)
            throws InterruptedException {
        return parse(send(method, path, parameters));
    }

    /// Retries while no metasrv leads. Repeating is harmless for all calls of this class.
    private Http.Response send(String method, String path, Map<String, String> parameters)
            throws InterruptedException {
        long deadline = clock.nanosAfter(LEADER_TIMEOUT);
        int attempts = 0;
        while (true) {
            try {
                return sendOnce(method, path, parameters);
            } catch (TerraneException.Unavailable | TerraneException.Uncertain e) {
                attempts++;
                boolean noneListens =
                        attempts >= metasrvs.size() && e.code() == ErrorCode.UNREACHABLE;
                if (noneListens || clock.passed(deadline)) {
                    throw e;
                }
                current = metasrvs.get(attempts % metasrvs.size());
                clock.sleep(RETRY_DELAY);
            }
        }
    }

    private Http.Response sendOnce(String method, String path, Map<String, String> parameters)
            throws InterruptedException {
        var response =
                method.equals("GET")
                        ? current.get(path, parameters, REPLY_TIMEOUT)
                        : current.post(path, parameters, Map.of(), REPLY_TIMEOUT);
        if (response.isSuccessful()) {
            return response;
        }
        var error = parse(response).path("error");
        throw failure(
                response.status(),
                "%s (%s)"
                        .formatted(
                                error.path("message").asString(response.body()),
                                error.path("code").asString("HTTP " + response.status())));
    }

    private JsonNode parse(Http.Response response) {
        try {
            return json.readTree(response.body());
        } catch (JacksonException e) {
            throw failure(
                    response.status() / 100 == 2 ? 502 : response.status(),
                    "%s did not reply as a metasrv does; check --metasrv: reply=%s"
                            .formatted(current.address(), response.body().strip()));
        }
    }

    /// @param text names the error code already
    private static TerraneException failure(int status, String text) {
        if (status == 503) {
            return new TerraneException.Unavailable(
                    ErrorCode.NO_METASRV_LEADER, text, RETRY_DELAY, null);
        }
        // Not INVALID_ARGUMENT, because that means a wrong command line (see ExitCode).
        return status / 100 == 4
                ? new TerraneException.Rejected(ErrorCode.UNSUPPORTED, text, null)
                // Retried: the leader may have lost its majority half-way.
                : new TerraneException.Uncertain(ErrorCode.INTERNAL, text, null);
    }

    @Override
    public void close() {
        metasrvs.forEach(Http::close);
    }
}
