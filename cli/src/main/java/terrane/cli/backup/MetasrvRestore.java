package terrane.cli.backup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.cli.process.ExitCode;
import terrane.cli.upgrade.StoredFormat;
import terrane.metasrv.raft.CatalogBackup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// `terrane metasrv restore`.
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Creates the folder of one metasrv, metasrv.folder, from a backup.",
            "%nStop all metasrvs of the cluster first. Run this command for each of them with the"
                    + " same file and an empty folder, and then start them all."
        },
        footer = {"", ExitCode.HELP})
public final class MetasrvRestore implements Callable<Integer> {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "settings, as for 'terrane metasrv'; may be given several times")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "one setting; may be given several times")
    private List<String> flags = new ArrayList<>();

    @Parameters(paramLabel = "FILE", description = "a file that 'terrane metasrv backup' wrote")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        var settings = Settings.load(files, System.getenv(), flags);
        var folder = settings.folder(SettingKey.METASRV_FOLDER);
        var backup = CatalogBackup.load(file);
        StoredFormat.checkBackup(backup);
        CatalogBackup.restore(backup, folder);
        System.out.println("restored into " + folder);
        return ExitCode.OK;
    }
}
