package terrane.cli.backup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.backup.BackupCommand.BackupOptions;
import terrane.cli.output.OutputOptions;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Durations;
import terrane.core.time.SystemClock;
import terrane.engine.backup.Backup;
import terrane.engine.backup.BackupLock;
import terrane.engine.backup.BackupPruner;
import terrane.engine.backup.BackupPruner.Plan;
import terrane.engine.backup.BackupPruner.Rule;
import terrane.engine.backup.BackupStore;
import terrane.engine.storage.ObjectStore;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;

/// `terrane backup prune`.
@Command(
        name = "prune",
        mixinStandardHelpOptions = true,
        description = {
            "Deletes the old backups of one cluster, and the files that no other backup needs. It"
                    + " needs no running cluster. If it is interrupted, run it again.",
            BackupCommand.SETTINGS_HELP
        },
        footer = {
            "",
            "Example: terrane backup prune s3://backups/production --older-than 30d",
            ExitCode.HELP
        })
final class BackupPrune implements Callable<Integer> {
    @Mixin private BackupOptions options = new BackupOptions();

    @Option(
            names = "--older-than",
            paramLabel = "AGE",
            required = true,
            description = "deletes backups that began longer ago, such as 30d or 12h")
    private String age = "";

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "keeps the N newest backups whatever their age, and the N newest of the whole"
                            + " cluster; default is 1")
    private int keep = 1;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "whose backups; needed if the store has those of several clusters")
    private String cluster = "";

    @Option(names = "--dry-run", description = "only say what would be deleted")
    private boolean isDryRun;

    @Override
    public Integer call() throws InterruptedException {
        var limit = Durations.parse("--older-than", age);
        var clock = new SystemClock();
        try (var store = options.openBackups(true)) {
            var all = new BackupStore(store).list();
            var rule = new Rule(chooseCluster(all), limit, keep);
            var _ = BackupStorageCheck.checkDestination(options, Optional.of(rule.cluster()));
            if (isDryRun) {
                print(
                        new BackupPruner(store).plan(all, rule, clock.now(), Optional.empty()),
                        false);
            } else {
                prune(store, rule);
            }
        }
        return ExitCode.OK;
    }

    private void prune(ObjectStore store, Rule rule) throws InterruptedException {
        var clock = new SystemClock();
        var screen = new Screen(System.err, Screen.isInteractive());
        var pruner = new BackupPruner(store);
        try (var lock = BackupLock.take(store, BackupLock.Kind.PRUNE, clock, Randomness.system())) {
            boolean isBackupRunning = lock.seesOther(BackupLock.Kind.RUN);
            var all = new BackupStore(store).list();
            var whole = pruner.plan(all, rule, clock.now(), Optional.of(lock));
            var plan = isBackupRunning ? whole.withoutFiles() : whole;
            pruner.delete(
                    plan,
                    lock,
                    (done, count) -> screen.progress("%d of %d files".formatted(done, count)));
            screen.erase();
            print(plan, isBackupRunning);
        } finally {
            screen.erase();
        }
    }

    private ClusterId chooseCluster(List<Backup> all) {
        var clusters = all.stream().map(Backup::cluster).distinct().toList();
        if (!cluster.isEmpty()) {
            try {
                return new ClusterId(UUID.fromString(cluster));
            } catch (IllegalArgumentException e) {
                throw new TerraneException.Rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "--cluster is not the id of a cluster; 'terrane backup list' shows them: "
                                + cluster,
                        e);
            }
        }
        if (clusters.size() != 1) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the store has backups of %d clusters; check its name, or choose one with"
                            + " --cluster: %s",
                    clusters.size(),
                    BackupCommand.lastOfEachCluster(all));
        }
        return clusters.getFirst();
    }

    private void print(Plan plan, boolean isBackupRunning) {
        var json =
                OutputOptions.object()
                        .put("dry_run", isDryRun)
                        .put("deleted_files", plan.files().size())
                        .put("deleted_bytes", plan.sizeBytes())
                        .put("backup_running", isBackupRunning);
        var deleted = json.putArray("deleted");
        var kept = json.putArray("kept");
        plan.kept().forEach(backup -> kept.add(backup.name()));
        var verb = isDryRun ? "would delete" : "deleted";
        var text = new StringBuilder();
        for (var backup : plan.backups()) {
            deleted.add(backup.name());
            text.append("%s backup %s%n".formatted(verb, backup.name()));
        }
        text.append(
                "%s %s and %s with %d bytes; keeps %s%n"
                        .formatted(
                                verb,
                                BackupContents.counted(plan.backups().size(), "backup"),
                                BackupContents.counted(plan.files().size(), "file"),
                                plan.sizeBytes(),
                                BackupContents.counted(plan.kept().size(), "backup")));
        if (isBackupRunning) {
            text.append("a backup is running and may need the files; a later prune deletes them");
        }
        options.print(json, text.toString());
    }
}
