package terrane.cli.upgrade;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.command.ConnectionOptions;
import terrane.cli.local.ClusterLocation;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.core.time.SystemClock;

import java.io.IOException;
import java.util.concurrent.Callable;

/// `terrane upgrade`.
@Command(
        name = "upgrade",
        mixinStandardHelpOptions = true,
        description = {
            "Brings a cluster to the format level of this release. Earlier releases cannot open it"
                    + " afterwards.",
            "%nWith --config, first restart every process with this release, one at a time. The"
                    + " cluster serves meanwhile, and while this command runs. With --data, stop"
                    + " 'terrane up' first.",
            "%nA cluster of format 1 (release d82b49eb) is converted instead: stop all its"
                + " processes, but not Kafka, and run this for each metasrv, on its machine. It can"
                + " be interrupted and repeated."
        },
        footer = {"", ExitCode.HELP})
public final class UpgradeCommand implements Callable<Integer> {
    @Mixin private ClusterLocation location = new ClusterLocation();
    @Mixin private ConnectionOptions connection = new ConnectionOptions();

    @Option(
            names = "--delete-old",
            description =
                    "delete what a conversion from format 1 has kept: now, or after the conversion")
    private boolean deletesOld;

    @Override
    public Integer call() throws InterruptedException, IOException {
        var screen = Screen.standard();
        try (var cluster = location.open()) {
            var converted = new Format1Upgrade(location, cluster, screen).run(deletesOld);
            if (converted.isPresent()) {
                return converted.getAsInt();
            }
            new LevelUpgrade(location, connection, screen, new SystemClock()).run(cluster);
        }
        return ExitCode.OK;
    }
}
