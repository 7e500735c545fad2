package terrane.cli.client;

import terrane.core.migration.MigrationPlan;
import terrane.core.time.Durations;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A split, a merge or a change of the WAL partition. Regions are named by their ids, or by table
/// and number as in `cpu/7`.
///
/// @param action the last part of the endpoint's path
/// @param subject the parameters that say what to change
public record RepartitionRequest(String action, Map<String, String> subject) {
    public RepartitionRequest {
        subject = Map.copyOf(subject);
    }

    public static RepartitionRequest split(String region) {
        return new RepartitionRequest("split", Map.of("region_id", region));
    }

    public static RepartitionRequest merge(String region, String other) {
        return new RepartitionRequest(
                "merge", Map.of("region_id", region, "other_region_id", other));
    }

    /// @param topic if empty, the metasrv chooses one
    public static RepartitionRequest changeWal(String region, Optional<String> topic) {
        return new RepartitionRequest(
                "change-wal",
                topic.map(name -> Map.of("region_id", region, "topic", name))
                        .orElseGet(() -> Map.of("region_id", region)));
    }

    Map<String, String> parameters(MigrationPlan.Limits limits) {
        var parameters = new TreeMap<>(subject);
        parameters.put("timeout", Durations.format(limits.replayTimeout()));
        limits.maxPause().ifPresent(pause -> parameters.put("max_pause", Durations.format(pause)));
        if (limits.dryRun()) {
            parameters.put("dry_run", "true");
        }
        return parameters;
    }
}
