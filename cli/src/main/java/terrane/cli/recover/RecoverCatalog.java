package terrane.cli.recover;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.cli.local.ClusterLocation;
import terrane.cli.local.StoredCluster;
import terrane.cli.process.ExitCode;
import terrane.cli.upgrade.StoredFormat;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.formation.FolderState;
import terrane.core.recovery.CatalogCopy;
import terrane.core.recovery.CopyMode;
import terrane.core.recovery.NumberedCopy;
import terrane.core.time.Clock;
import terrane.engine.recovery.CatalogRecovery;
import terrane.metasrv.admin.FormationClient;
import terrane.metasrv.raft.CatalogBackup;
import terrane.metasrv.raft.RecoveredFolder;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/// `terrane recover catalog`.
@Command(
        name = "catalog",
        mixinStandardHelpOptions = true,
        description = {
            "Rebuilds the metasrvs from the copy of the catalog on shared storage, when most or all"
                    + " of them have lost their folders. No row is lost.",
            "%nStop all metasrvs, and move away the folders that are left. With --config, run this"
                    + " for each metasrv on its machine, and start them when all are done. Kafka"
                    + " must run; datanodes and frontends may. The command can be interrupted and"
                    + " repeated."
        },
        footer = {
            "",
            "Example: terrane recover catalog --config terrane.conf --set metasrv.id=0 --dry-run",
            ExitCode.HELP
        })
final class RecoverCatalog implements Callable<Integer> {
    @Mixin private ClusterLocation location = new ClusterLocation();

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "begin with this file of 'terrane metasrv backup', not with the copy")
    private @Nullable Path backup;

    @Override
    public Integer call() throws InterruptedException {
        try (var cluster = location.open();
                var connections = new OpenSite(cluster)) {
            var source = Optional.ofNullable(backup).map(RecoverCatalog::read);
            var site = connections.open();
            var recovery = new CatalogRecovery(site);
            var pending = recovery.pending().map(NumberedCopy::copy);
            var folders = foldersToWrite(cluster, pending);
            if (folders.isEmpty()) {
                connections.print("The catalog is recovered already. " + next(cluster));
                return ExitCode.OK;
            }
            if (cluster.folder().isEmpty()) {
                refuseWhileRunning(cluster.settings(), pending.isPresent(), site.clock());
            }
            var plan = recovery.plan(source);
            connections.print(RecoveryPrinter.plan(plan, folders));
            if (location.isDryRun()) {
                connections.print("Nothing was changed.");
                return ExitCode.OK;
            }
            location.confirm("recover the catalog?");
            var recovered = recovery.store(plan);
            folders.forEach(folder -> folder.write(recovered));
            connections.print("The catalog is recovered. " + next(cluster));
            return ExitCode.OK;
        }
    }

    private static CatalogCopy read(Path file) {
        var backup = CatalogBackup.load(file);
        StoredFormat.checkBackup(backup);
        var catalog = CatalogBackup.read(backup);
        if (catalog.cluster().isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT, "the backup is of no cluster: %s", file);
        }
        try {
            return CatalogCopy.of(
                    catalog, CopyMode.ALL, Files.getLastModifiedTime(file).toInstant());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /// Leaves out those that an earlier run has written.
    private static List<RecoveredFolder> foldersToWrite(
            StoredCluster cluster, Optional<CatalogCopy> pending) {
        var folders =
                cluster.metasrvs().stream()
                        .map(each -> new RecoveredFolder(each.folder(SettingKey.METASRV_FOLDER)))
                        .filter(folder -> pending.filter(folder::has).isEmpty())
                        .toList();
        var used =
                folders.stream()
                        .filter(RecoveredFolder::hasCatalog)
                        .map(RecoveredFolder::directory)
                        .toList();
        if (!used.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "a metasrv still has a catalog, so nothing was changed. If most metasrvs have"
                            + " theirs, start them: they need no recovery. Otherwise move these"
                            + " folders away, and repeat the command: %s",
                    used);
        }
        return folders;
    }

    /// Others may wait with the recovered catalog already: none of them has led with it yet.
    private static void refuseWhileRunning(Settings settings, boolean isPending, Clock clock)
            throws InterruptedException {
        var self = settings.text(SettingKey.METASRV_ID);
        try (var client = new FormationClient(settings.tls(clock))) {
            for (var member : settings.members()) {
                var state = client.folderState(member);
                boolean isWaiting =
                        isPending
                                && !member.id().equals(self)
                                && state.equals(Optional.of(FolderState.Formed.UNKNOWN));
                if (state.isPresent() && !isWaiting) {
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "metasrv %s runs at %s, so nothing was changed. If most metasrvs run,"
                                    + " replace the lost one (docs/operating/metasrv.md); otherwise"
                                    + " stop all of them, and repeat the command",
                            member.id(),
                            member.http());
                }
            }
        }
    }

    private static String next(StoredCluster cluster) {
        if (cluster.folder().isPresent()) {
            return "Start the cluster: terrane up --data " + cluster.folder().get();
        }
        return cluster.settings().members().size() == 1
                ? "Start the metasrv."
                : "Run this command for each of the other metasrvs, and then start them all.";
    }
}
