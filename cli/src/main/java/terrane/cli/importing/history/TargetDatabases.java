package terrane.cli.importing.history;

import terrane.cli.importing.run.CountComparison;
import terrane.cli.importing.run.ImportRun;
import terrane.core.Quoting;
import terrane.core.table.TableName;

import tools.jackson.databind.JsonNode;

/// Deals with databases that may be missing, or may have data already.
public final class TargetDatabases {
    private TargetDatabases() {}

    public static boolean exists(ImportRun run, String database) throws InterruptedException {
        return run.query("SHOW DATABASES", TableName.SCHEMA).rows().stream()
                .anyMatch(row -> row.getFirst().asString().equals(database));
    }

    /// Creates a database only if it is missing, which needs a privilege that writers may lack.
    ///
    /// @return whether it existed
    public static boolean provide(ImportRun run, String database) throws InterruptedException {
        boolean existed = exists(run, database);
        if (!existed) {
            run.execute(
                    "CREATE DATABASE IF NOT EXISTS " + Quoting.name(database), TableName.SCHEMA);
        }
        return existed;
    }

    /// Explains a surplus by what Terrane had before the import, of which the source may have
    /// replaced any part.
    ///
    /// @param before a count, or missing
    public static CountComparison.Reason older(long surplus, JsonNode before) {
        return new CountComparison.Reason(
                Math.clamp(surplus, 0, before.asLong(0)), "were there before");
    }
}
