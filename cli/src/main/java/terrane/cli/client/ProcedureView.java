package terrane.cli.client;

import terrane.core.RegionId;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A procedure as the admin API describes it.
///
/// @param json the whole description
public record ProcedureView(JsonNode json) {
    /// @param ended empty for the current stage
    public record Stage(String name, Instant began, Optional<Instant> ended) {
        /// Empty for the current stage.
        public Optional<Duration> duration() {
            return ended.map(end -> Duration.between(began, end));
        }
    }

    public String id() {
        return text("procedure_id").orElse("");
    }

    public String kind() {
        return text("kind").orElse("");
    }

    /// `Running`, `Done`, `Failed` or `Cancelled`.
    public String status() {
        return text("status").orElse("");
    }

    public String stage() {
        return text("stage").orElse("");
    }

    public Optional<String> error() {
        return text("error");
    }

    public boolean isRunning() {
        return status().equals("Running");
    }

    public boolean isDone() {
        return status().equals("Done");
    }

    public Optional<String> region() {
        return text("region_id");
    }

    /// Whether it is a split, a merge or another replacement of regions.
    public boolean isRepartition() {
        return json.path("parents").isArray();
    }

    /// The regions that a repartition replaces.
    public List<RegionId> parents() {
        return regions("parents");
    }

    /// The regions that a repartition makes, unless it is rolled back.
    public List<RegionId> children() {
        return regions("children");
    }

    private List<RegionId> regions(String field) {
        return json.path(field)
                .valueStream()
                .map(id -> RegionId.parse(field, id.asString()))
                .toList();
    }

    /// Whether it moves, replaces or makes this region.
    public boolean involves(String region) {
        return region().filter(region::equals).isPresent()
                || Stream.concat(parents().stream(), children().stream())
                        .anyMatch(id -> id.toString().equals(region));
    }

    /// The migrations that a repartition has made: they gather its parents and spread its children.
    ///
    /// @param all procedures, the newest first
    /// @return the oldest first
    public List<ProcedureView> movesAmong(List<ProcedureView> all) {
        var began = stages().getFirst().began();
        var ended = isRunning() ? Instant.MAX : stages().getLast().began();
        return all.reversed().stream()
                .filter(each ->
                        each.kind().equals("region_balancing")
                                && each.region().filter(this::involves).isPresent())
                .filter(move -> {
                    var at = move.stages().getFirst().began();
                    return !at.isBefore(began) && !at.isAfter(ended);
                })
                .toList();
    }

    public Optional<String> source() {
        return text("from_peer_id");
    }

    public Optional<String> target() {
        return text("to_peer_id");
    }

    public Optional<String> lagRecords() {
        return text("lag_records");
    }

    public Optional<Double> predictedGapMillis() {
        return number("predicted_gap_ms");
    }

    /// Empty if no client wrote to the region.
    public Optional<Double> writeGapMillis() {
        return number("write_gap_ms");
    }

    /// Whether source and target, or parents and children, agree on what was handed over; empty if
    /// one of them did not report.
    public Optional<Boolean> agreed() {
        var agreed = (isRepartition() ? json : json.path("certificate")).path("agreed");
        return agreed.isBoolean() ? Optional.of(agreed.asBoolean()) : Optional.empty();
    }

    public List<Stage> stages() {
        var stages = new ArrayList<Stage>();
        for (var stage : json.path("stages")) {
            var ended = stage.path("ended");
            stages.add(
                    new Stage(
                            stage.path("name").asString(),
                            Instant.parse(stage.path("began").asString()),
                            ended.isString()
                                    ? Optional.of(Instant.parse(ended.asString()))
                                    : Optional.empty()));
        }
        return stages;
    }

    private Optional<String> text(String field) {
        var value = json.path(field);
        return value.isNull() || value.isMissingNode()
                ? Optional.empty()
                : Optional.of(value.asString());
    }

    private Optional<Double> number(String field) {
        var value = json.path(field);
        return value.isNumber() ? Optional.of(value.asDouble()) : Optional.empty();
    }
}
