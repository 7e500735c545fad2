package terrane.cli.recover;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import terrane.cli.config.SettingKey;
import terrane.cli.local.ClusterLocation;
import terrane.cli.local.StoredCluster;
import terrane.cli.process.ExitCode;
import terrane.core.FormatLevel;
import terrane.engine.recovery.WalRecovery;

import java.util.concurrent.Callable;

/// `terrane recover wal`.
@Command(
        name = "wal",
        mixinStandardHelpOptions = true,
        description = {
            "Reopens regions from their files on new topics, when Kafka has lost topics of the log."
                    + " Gives up the rows that were not flushed, and says for each table from which"
                    + " time on rows may be missing. Regions that have their log are left alone.",
            "%nIf datanodes still run, first save the rows in their memory with ADMIN"
                    + " flush_table('name'). Kafka must run, though it may be empty; with --config"
                    + " the cluster may run too. The command can be interrupted and repeated."
        },
        footer = {
            "",
            "Example: terrane recover wal --config terrane.conf --dry-run",
            ExitCode.HELP
        })
final class RecoverWal implements Callable<Integer> {
    @Mixin private ClusterLocation location = new ClusterLocation();

    @Override
    public Integer call() throws InterruptedException {
        try (var cluster = location.open();
                var connections = new OpenSite(cluster)) {
            var recovery = new WalRecovery(connections.open());
            var plan = recovery.plan();
            var servers = cluster.settings().required(SettingKey.KAFKA_SERVERS);
            connections.print(RecoveryPrinter.plan(plan, servers));
            if (plan.steps().isEmpty()) {
                return ExitCode.OK;
            }
            if (cluster.folder().isEmpty()) {
                connections.print(
                        "Datanodes that still run may have these rows in memory. Save them first:"
                                + " ADMIN flush_table('name')");
            }
            if (location.isDryRun()) {
                connections.print("Nothing was changed.");
                return ExitCode.OK;
            }
            location.confirm("give up what was only in these topics?");
            recovery.carryOut(plan);
            connections.print("The lost topics are replaced. " + next(cluster, plan.level()));
            return ExitCode.OK;
        }
    }

    private static String next(StoredCluster cluster, FormatLevel level) {
        if (cluster.folder().isPresent()) {
            return "Start the cluster: terrane up --data " + cluster.folder().get();
        }
        return FormatLevel.RELEASE_2.isAtLeast(level)
                ? "The regions open once all nodes run this release, and 'terrane upgrade' has"
                        + " raised the format level."
                : "The regions open within seconds if the cluster runs, or else when it starts.";
    }
}
