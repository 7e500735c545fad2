package terrane.cli.importing.history.lines;

import terrane.cli.importing.history.lines.PointReader.Origin;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.TableName;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Gives each retention policy a database of its own. Policies often have the same series at
/// different resolutions, which one table would mix.
final class DatabasePlan {
    /// InfluxDB's names for the policy that it creates with a database.
    private static final Set<String> FIRST_POLICIES = Set.of("", "autogen", "default");

    private DatabasePlan() {}

    /// @param origins those that have points, each once
    /// @param chosen the value of `--db`
    static Map<Origin, String> of(Collection<Origin> origins, Optional<String> chosen) {
        var named =
                origins.stream().map(Origin::database).filter(name -> !name.isEmpty()).distinct();
        var databases = named.toList();
        if (chosen.isPresent() && databases.size() > 1) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "--db would merge several databases; leave it out, or choose one with"
                            + " --source-db: databases=%s",
                    databases);
        }
        var plan = new LinkedHashMap<Origin, String>();
        for (var origin : origins) {
            var name =
                    chosen.orElse(
                            origin.database().isEmpty()
                                    ? TableName.SCHEMA
                                    : fit(origin.database()));
            boolean isAlone =
                    origins.stream().filter(it -> it.database().equals(origin.database())).count()
                            == 1;
            if (!isAlone && !FIRST_POLICIES.contains(origin.policy())) {
                name += "_" + fit(origin.policy());
            }
            if (plan.containsValue(name)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "points of different origins would be merged in the database '%s'; import"
                                + " them one by one, with --source-db, --retention-policy and --db",
                        name);
            }
            plan.put(origin, name);
        }
        return plan;
    }

    /// Replaces what the name of a database cannot have.
    private static String fit(String name) {
        return name.replaceAll("[^\\p{L}\\p{N}_:.@#-]", "_");
    }
}
