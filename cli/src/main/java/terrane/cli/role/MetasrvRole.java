package terrane.cli.role;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.cli.upgrade.StoredFormat;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.HeapLimit;
import terrane.core.Readiness;
import terrane.core.TerraneException;
import terrane.core.access.Authenticator;
import terrane.core.access.Protection;
import terrane.core.formation.FolderState;
import terrane.core.recovery.CopyMode;
import terrane.engine.recovery.RecoveryStore;
import terrane.engine.storage.ObjectStore;
import terrane.metasrv.MetasrvServer;
import terrane.metasrv.admin.AdminLogin;
import terrane.metasrv.admin.AdminServer;
import terrane.metasrv.admin.FormatUpgrade;
import terrane.metasrv.admin.FormationClient;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.metasrv.raft.FolderLevel;
import terrane.metasrv.raft.FormationDriver;
import terrane.metasrv.raft.MemberFolder;
import terrane.metasrv.raft.RaftCatalogStore;
import terrane.metasrv.recovery.RecoveryConfig;
import terrane.metasrv.wal.WalSetup;
import terrane.wire.tls.NodeTls;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;

/// A metasrv, with its admin API and the resources that it closes.
public final class MetasrvRole implements ServerRole {
    private final SharedResources shared;
    private final MetasrvServer.Config config;
    private final AdminServer admin;
    private final RoleTasks tasks = new RoleTasks();

    /// Closes what has been opened, the last first.
    private final Deque<Runnable> closers = new ArrayDeque<>();

    private MetasrvRole(SharedResources shared, MetasrvServer.Config config, AdminServer admin) {
        this.shared = shared;
        this.config = config;
        this.admin = admin;
    }

    /// Starts the metasrv; the cluster may elect its leader later. The first start of a cluster
    /// blocks until each of its metasrvs has been started.
    public static MetasrvRole start(SharedResources shared) throws InterruptedException {
        var settings = shared.settings();
        var self = self(settings);
        var config = config(settings, self);
        boolean isUpgradeAutomatic = isUpgradeAutomatic(settings);
        var _ = FolderLevel.read(config.directory());
        StoredFormat.of(config.directory())
                .checkOpenable("the folder " + config.directory(), "--config FILE");
        var folder = MemberFolder.open(config.directory(), shared.randomness());
        if (settings.flag(SettingKey.METASRV_JOIN)) {
            folder.join();
        }
        var bind = new Address(settings.required(SettingKey.METASRV_BIND), self.http().port());
        var members = settings.members().stream().map(Member::http).toList();
        var browsers = settings.browsers(bind, members);
        var protection = settings.protection(bind);
        boolean isNew = folder.state() instanceof FolderState.Blank;
        if (isNew
                && protection == Protection.NETWORK
                && settings.secret(SettingKey.ADMIN_PASSWORD).isEmpty()) {
            throw Protection.withoutUsers();
        }
        var login =
                new AdminLogin(
                        protection,
                        new Authenticator(shared.clock(), shared.randomness()),
                        shared.clock(),
                        shared.randomness());
        var tls = settings.tls(shared.clock());
        var admin = new AdminServer(bind, tls, browsers, login, self.id(), folder::state);
        var role = new MetasrvRole(shared, config, admin);
        try {
            role.open(folder, tls, isUpgradeAutomatic);
            return role;
        } catch (InterruptedException | RuntimeException e) {
            role.close();
            throw e;
        }
    }

    private void open(MemberFolder folder, Optional<NodeTls> tls, boolean isUpgradeAutomatic)
            throws InterruptedException {
        var settings = shared.settings();
        var clock = shared.clock();
        var store = shared.store();
        closers.push(store::close);
        var guard = new StorageGuard(store, clock, shared.randomness());
        admin.dependOn(guard::lastFailure);
        var copy = SettingKey.METASRV_CATALOG_COPY;
        var mode = CopyMode.parse(copy.key(), settings.text(copy));
        var recovery = new RecoveryConfig(new RecoveryStore(store), mode, guard::awaitOwned);
        var others = new FormationClient(tls);
        closers.push(others::close);
        FormationDriver.await(config.raft(), folder, others, guard::checkBeforeFounding, clock);

        var topics = ConfiguredTopics.open(settings, clock);
        closers.push(topics::close);
        var server =
                MetasrvServer.start(
                        config,
                        new MetasrvServer.Dependencies(
                                opener(shared),
                                shared.transport(),
                                guard,
                                topics,
                                Optional.of(recovery),
                                clock,
                                shared.randomness()));
        closers.push(server::close);
        var catalog = server.store();
        tasks.start(
                "raft-failure",
                () -> {
                    throw catalog.awaitFailure();
                });
        tasks.start("storage-mark", () -> guard.run(catalog));
        if (isUpgradeAutomatic) {
            var upgrade = new FormatUpgrade(catalog, server, others, clock);
            tasks.start("format-upgrade", upgrade::raiseWhenPossible);
        }
        watchDependencies(server, new WalSetup(catalog, topics, clock), guard, store);
        admin.serve(catalog, server, clock);
        settings.secret(SettingKey.ADMIN_PASSWORD)
                .map(password -> FirstUser.create(catalog, password, clock, shared.randomness()))
                .ifPresent(firstUser -> closers.push(firstUser::close));
    }

    private void watchDependencies(
            MetasrvServer server, WalSetup wal, StorageGuard guard, ObjectStore store) {
        var kafka =
                new DependencyCheck(DependencyCheck.Dependency.KAFKA, wal::check, shared.clock());
        closers.push(kafka::close);
        server.tellFrontends(kafka::lastFailure);
        var storage =
                new DependencyCheck(
                        DependencyCheck.Dependency.STORAGE,
                        () -> {
                            guard.checkOwned();
                            DependencyCheck.checkStorage(store);
                        },
                        shared.clock());
        closers.push(storage::close);
        Readiness ofKafka = kafka::failure;
        admin.dependOn(ofKafka.and(storage::failure));
    }

    private static boolean isUpgradeAutomatic(Settings settings) {
        return switch (settings.required(SettingKey.METASRV_UPGRADE).toLowerCase(Locale.ROOT)) {
            case "automatic" -> true;
            case "manual" -> false;
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "metasrv.upgrade must be manual or automatic, not %s",
                            TerraneException.quoted(settings.text(SettingKey.METASRV_UPGRADE)));
        };
    }

    private static CatalogStore.Opener opener(SharedResources shared) {
        var tls = shared.settings().clusterTls(shared.clock());
        boolean joins = shared.settings().flag(SettingKey.METASRV_JOIN);
        return (config, time, changed) -> {
            var store =
                    joins
                            ? RaftCatalogStore.join(config, tls, time, changed)
                            : RaftCatalogStore.start(config, tls, shared.raftPace(), time, changed);
            return store.among(shared.metasrvs());
        };
    }

    private static Member self(Settings settings) {
        var id = settings.required(SettingKey.METASRV_ID);
        return settings.members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.INVALID_ARGUMENT,
                                "metasrv.id is '%s', but metasrv.members has no such member; add"
                                        + " it, or correct the id: %s",
                                id,
                                settings.required(SettingKey.METASRV_MEMBERS)));
    }

    private static MetasrvServer.Config config(Settings settings, Member self) {
        var bind = settings.required(SettingKey.METASRV_BIND);
        return new MetasrvServer.Config(
                settings.members(),
                self.id(),
                new Address(bind, self.rpc().port()),
                new Address(bind, self.raft().port()),
                settings.folder(SettingKey.METASRV_FOLDER),
                settings.leases(),
                settings.duration(SettingKey.DROP_KEEP),
                HeapLimit.of(settings.size(SettingKey.METASRV_METRICS_SIZE), 6),
                FormatLevel.PROGRAM_VERSION);
    }

    @Override
    public String describe() {
        return "metasrv %s: rpc=%s http port=%d"
                .formatted(config.self(), config.bindRpc(), admin.port());
    }

    @Override
    public TerraneException awaitFailure() throws InterruptedException {
        return tasks.awaitFailure();
    }

    @Override
    public void close() {
        tasks.close();
        admin.close();
        while (!closers.isEmpty()) {
            closers.pop().run();
        }
    }
}
