package terrane.cli.importing;

import picocli.CommandLine.Command;

import terrane.cli.importing.run.ImportOptions;

/// `terrane import`.
@Command(
        name = "import",
        mixinStandardHelpOptions = true,
        description = "Brings in files, and the history of other databases.",
        footer = {"", ImportOptions.EXIT_CODES})
public final class ImportCommand {}
