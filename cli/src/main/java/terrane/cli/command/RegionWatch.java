package terrane.cli.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;

import java.util.concurrent.Callable;

/// `terrane region watch`.
@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        description = {
            "Shows the progress of a migration, a split or a merge until it has ended.",
            "%nThe exit code is 0 if it has succeeded, and 1 if not."
        },
        footer = {"", ExitCode.HELP})
final class RegionWatch implements Callable<Integer> {
    @Mixin private MetasrvOptions options = new MetasrvOptions();

    @Parameters(
            paramLabel = "ID",
            description = "the id of a procedure, or of a region to watch its newest procedure")
    private String id = "";

    @Override
    public Integer call() throws InterruptedException {
        var clock = new SystemClock();
        try (var admin = options.open(clock)) {
            var procedure = id;
            if (id.chars().allMatch(Character::isDigit)) {
                procedure =
                        admin.procedures().stream()
                                .filter(each -> each.involves(id))
                                .findFirst()
                                .orElseThrow(() -> noProcedure(id))
                                .id();
            }
            return MigrationWatch.run(admin, procedure, options.json(), clock);
        }
    }

    private static TerraneException.Rejected noProcedure(String region) {
        return TerraneException.rejected(
                ErrorCode.PROCEDURE_NOT_FOUND,
                "region %s has no procedure; 'terrane region list' lists the regions, 'terrane"
                        + " procedure list' the procedures",
                region);
    }
}
