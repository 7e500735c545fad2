package terrane.metasrv.admin;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.wire.message.NodeReport;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Raises the format level of the catalog to that of this program, once every process knows it.
/// Only the metasrv leader can.
public final class FormatUpgrade {
    private static final System.Logger LOG = System.getLogger(FormatUpgrade.class.getName());

    /// Two heartbeats of a frontend and a little more. A leader knows all frontends after this
    /// time, and one that is silent for so long has ended.
    private static final Duration FRONTEND_TIMEOUT = Duration.ofSeconds(7);

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final CatalogStore store;
    private final MetasrvStatus status;
    private final MemberLevels members;
    private final Clock clock;

    /// Asks a metasrv for the highest level that it knows.
    public interface MemberLevels {
        /// Empty if it does not reply.
        Optional<FormatLevel> levelOf(Member member) throws InterruptedException;
    }

    /// Something that keeps the level from being raised.
    ///
    /// @param text says what to do
    /// @param mayPass whether it may end within seconds, without an operator
    record Obstacle(String text, boolean mayPass) {}

    public FormatUpgrade(
            CatalogStore store, MetasrvStatus status, MemberLevels members, Clock clock) {
        this.store = store;
        this.status = status;
        this.members = members;
        this.clock = clock;
    }

    private boolean isRaised() {
        return store.read(Catalog::formatLevel).isAtLeast(FormatLevel.CURRENT);
    }

    /// `GET /admin/format`.
    AdminResponse report() throws InterruptedException {
        var document =
                AdminJson.object()
                        .put("cluster_id", store.read(Catalog::cluster).orElseThrow().toString())
                        .put("level", store.read(Catalog::formatLevel).number())
                        .put("program_level", FormatLevel.CURRENT.number());
        var all = document.putArray("obstacles");
        for (var obstacle : obstacles()) {
            all.add(
                    AdminJson.object()
                            .put("text", obstacle.text())
                            .put("may_pass", obstacle.mayPass()));
        }
        return AdminResponse.json(AdminJson.write(document));
    }

    /// `POST /admin/format/raise`. Safe to repeat.
    AdminResponse raise(AdminRequest request) throws InterruptedException {
        if (!request.method().equals("POST")) {
            return AdminApi.wrongMethod(request, "POST");
        }
        raise(obstacles());
        return report();
    }

    private void raise(List<Obstacle> obstacles) throws InterruptedException {
        if (!obstacles.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.FORMAT_TOO_OLD,
                    "the format level was not raised: %s",
                    obstacles.stream().map(Obstacle::text).collect(Collectors.joining(". ")));
        }
        if (isRaised()) {
            return;
        }
        if (store.commit(new Change.RaiseFormatLevel(FormatLevel.CURRENT))
                instanceof ChangeResult.Refused refused) {
            throw new TerraneException.Rejected(refused.code(), refused.text(), null);
        }
        LOG.log(Level.INFO, "raised the format level: level={0}", FormatLevel.CURRENT);
    }

    /// Blocks until this metasrv or another has raised the level.
    public void raiseWhenPossible() throws InterruptedException {
        var logged = "";
        while (!isRaised()) {
            try {
                if (status.migrations().isPresent()) {
                    raise(obstacles());
                }
            } catch (TerraneException e) {
                LOG.log(e.text().equals(logged) ? Level.DEBUG : Level.INFO, "{0}", e.text());
                logged = e.text();
            }
            clock.sleep(RETRY_DELAY);
        }
    }

    List<Obstacle> obstacles() throws InterruptedException {
        if (isRaised()) {
            return List.of();
        }
        var obstacles = new ArrayList<Obstacle>();
        for (var member : store.members()) {
            if (!member.http().equals(status.http())) {
                obstacleOf(member).ifPresent(obstacles::add);
            }
        }
        for (var node : store.read(catalog -> catalog.nodesBelow(FormatLevel.CURRENT))) {
            var peer = node.node().peer();
            obstacles.add(
                    new Obstacle(
                            ("datanode %s at %s last ran the older release %s; start it with the"
                                            + " new one or, if it is gone for good, run 'terrane"
                                            + " node remove %s'")
                                    .formatted(peer, node.rpc(), node.version(), peer),
                            false));
        }
        obstacles.addAll(ofFrontends(status.nodes(), status.leadingFor(), clock.now()));
        return Collections.unmodifiableList(obstacles);
    }

    /// A metasrv that does not reply may come back with the older release, and could not read the
    /// log any more.
    private Optional<Obstacle> obstacleOf(Member member) throws InterruptedException {
        var level = members.levelOf(member);
        if (level.filter(known -> known.isAtLeast(FormatLevel.CURRENT)).isPresent()) {
            return Optional.empty();
        }
        var fault = level.isPresent() ? "runs an older release" : "does not reply";
        return Optional.of(
                new Obstacle(
                        "metasrv %s at %s %s; start it with the new release"
                                .formatted(member.id(), member.http(), fault),
                        false));
    }

    static List<Obstacle> ofFrontends(List<NodeReport> nodes, Duration leadingFor, Instant now) {
        var obstacles = new ArrayList<Obstacle>();
        if (leadingFor.compareTo(FRONTEND_TIMEOUT) < 0) {
            obstacles.add(
                    new Obstacle(
                            "the metasrv leader is new, and may not know all frontends yet; try"
                                    + " again in some seconds",
                            true));
        }
        var since = now.minus(FRONTEND_TIMEOUT);
        var older = new LinkedHashMap<Address, NodeReport>();
        for (var node : nodes) {
            if (node.kind().equals("FRONTEND")
                    && node.lastSeen().filter(since::isBefore).isPresent()
                    && !FormatLevel.ofProgram(node.version().orElse(""))
                            .isAtLeast(FormatLevel.CURRENT)) {
                older.put(node.http(), node);
            }
        }
        older.forEach((address, node) ->
                obstacles.add(
                        new Obstacle(
                                "the frontend at %s runs the older release %s; upgrade it"
                                        .formatted(address, node.version().orElse("")),
                                true)));
        return obstacles;
    }
}
