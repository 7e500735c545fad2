package terrane.cli.importing.greptime;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import terrane.cli.importing.file.FileFlags;
import terrane.cli.importing.run.ImportOptions;

import java.nio.file.Path;
import java.util.concurrent.Callable;

/// `terrane import greptime`.
@Command(
        name = "greptime",
        aliases = "greptimedb",
        mixinStandardHelpOptions = true,
        description = {
            "Imports what 'greptime cli data export' or COPY DATABASE has written.",
            "Creates the databases, tables and views that are missing. Each file goes to the table"
                    + " of its name."
        },
        footer = {
            "",
            "Examples:",
            "  terrane import greptime /backup               # every database of an export",
            "  terrane import greptime /backup/greptime/shop --db shop_copy",
            "",
            ImportOptions.EXIT_CODES
        })
public final class GreptimeCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FOLDER", description = "of the export, or of one of its databases")
    private Path folder = Path.of("");

    @Mixin private ImportOptions options = new ImportOptions();
    @Mixin private FileFlags flags = new FileFlags();

    @Override
    public Integer call() throws InterruptedException {
        return options.run(new GreptimeImport(folder, options.database(), flags.options()));
    }
}
