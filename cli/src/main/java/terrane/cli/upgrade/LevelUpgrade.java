package terrane.cli.upgrade;

import terrane.cli.client.AdminClient;
import terrane.cli.client.ClientSecurity;
import terrane.cli.command.ConnectionOptions;
import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.cli.local.ClusterLocation;
import terrane.cli.local.LocalCluster;
import terrane.cli.local.StoredCluster;
import terrane.cli.output.Screen;
import terrane.cli.role.SharedResources;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.access.Protection;
import terrane.core.time.Clock;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageMark;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.metasrv.raft.FolderLevel;
import terrane.wire.tls.NodeTls;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// Raises the format level of a cluster that this program can run.
final class LevelUpgrade {
    /// Longer than a metasrv takes to notice that a frontend has ended, or to hear of all.
    private static final Duration OBSTACLE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration MARK_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private static final String OLD_LEADER = "the metasrv leader runs an older release";

    private final ClusterLocation location;
    private final ConnectionOptions connection;
    private final Screen screen;
    private final Clock clock;

    LevelUpgrade(
            ClusterLocation location, ConnectionOptions connection, Screen screen, Clock clock) {
        this.location = location;
        this.connection = connection;
        this.screen = screen;
        this.clock = clock;
    }

    void run(StoredCluster cluster) throws InterruptedException {
        if (cluster.folder().isPresent()) {
            raiseStopped(cluster, cluster.folder().get());
        } else {
            raiseRunning(cluster.settings());
        }
    }

    /// A cluster on one machine raises its level by itself, so this runs it for a moment.
    private void raiseStopped(StoredCluster cluster, Path folder) throws InterruptedException {
        var level =
                cluster.metasrvs().stream()
                        .map(each -> FolderLevel.read(each.folder(SettingKey.METASRV_FOLDER)))
                        .max(FormatLevel::compareTo)
                        .orElseThrow();
        if (!isRaiseWanted(level)) {
            return;
        }
        cluster.close();
        screen.line("running the cluster for a moment ...");
        var unchanged =
                new LocalCluster.RequestedShape(
                        Optional.empty(), Optional.empty(), Optional.empty());
        var plan = new LocalCluster.Plan(folder, unchanged, false, location.flags());
        try (var _ = LocalCluster.start(plan, screen::line)) {
            awaitMark(cluster.settings(), "see the logs in " + folder.resolve("logs"));
        }
        screen.line("raised the format level to " + FormatLevel.CURRENT);
    }

    private void raiseRunning(Settings settings) throws InterruptedException {
        var metasrvs = settings.members().stream().map(Member::http).toList();
        try (var admin = new AdminClient(metasrvs, security(settings), clock)) {
            var report = awaitReport(admin);
            var ofLeader = new FormatLevel(report.path("program_level").asInt());
            ofLeader.checkKnown("the metasrv leader");
            if (!ofLeader.isAtLeast(FormatLevel.CURRENT)) {
                throw notYet(OLD_LEADER);
            }
            if (!report.path("obstacles").isEmpty()) {
                report.path("obstacles")
                        .forEach(obstacle -> screen.line("  " + obstacle.path("text").asString()));
                throw notYet("mend what is listed above");
            }
            if (isRaiseWanted(new FormatLevel(report.path("level").asInt()))) {
                screen.line("raised the format level to " + admin.raiseFormat().path("level"));
            }
        }
    }

    private JsonNode awaitReport(AdminClient admin) throws InterruptedException {
        long deadline = clock.nanosAfter(OBSTACLE_TIMEOUT);
        while (true) {
            var report = admin.format().orElseThrow(() -> notYet(OLD_LEADER));
            var obstacles = report.path("obstacles");
            if (obstacles.isEmpty()
                    || clock.passed(deadline)
                    || !obstacles
                            .valueStream()
                            .allMatch(each -> each.path("may_pass").asBoolean())) {
                screen.erase();
                return report;
            }
            screen.progress("waiting: " + obstacles.get(0).path("text").asString());
            clock.sleep(CHECK_INTERVAL);
        }
    }

    private static TerraneException notYet(String why) {
        return TerraneException.rejected(
                ErrorCode.FORMAT_TOO_OLD,
                "the format level cannot be raised yet, and nothing was changed: %s. Restart every"
                        + " process with this release, then run this command again",
                why);
    }

    /// Shows what would be done, and asks.
    private boolean isRaiseWanted(FormatLevel level) {
        if (level.isAtLeast(FormatLevel.CURRENT)) {
            screen.line("the cluster has format level %s; there is nothing to do".formatted(level));
            return false;
        }
        screen.line(
                "the cluster has format level %s, and can be raised to %s"
                        .formatted(level, FormatLevel.CURRENT));
        screen.line("no data is rewritten; earlier releases cannot join or open it afterwards");
        if (location.isDryRun()) {
            screen.line("dry run: nothing was changed");
            return false;
        }
        location.confirm("raise the level?");
        return true;
    }

    private void awaitMark(Settings settings, String advice) throws InterruptedException {
        long deadline = clock.nanosAfter(MARK_TIMEOUT);
        try (var store = ObjectStore.open(SharedResources.storage(settings))) {
            while (StorageMark.read(store)
                    .filter(mark -> mark.level().isAtLeast(FormatLevel.CURRENT))
                    .isEmpty()) {
                if (clock.passed(deadline)) {
                    throw TerraneException.unavailable(
                            ErrorCode.NOT_READY, "the format level was not raised; %s", advice);
                }
                clock.sleep(CHECK_INTERVAL);
            }
        }
    }

    /// The options win. Otherwise the metasrv's settings tell how to reach it.
    private ClientSecurity security(Settings settings) {
        var given = connection.security();
        return new ClientSecurity(
                given.authorization()
                        .or(() ->
                                settings.secret(SettingKey.ADMIN_PASSWORD)
                                        .map(password ->
                                                ClientSecurity.basic(
                                                        Protection.FIRST_USER, password))),
                given.tls().or(() -> settings.tls(clock).map(NodeTls::client)));
    }
}
