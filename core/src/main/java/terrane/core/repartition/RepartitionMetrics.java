package terrane.core.repartition;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/// Measurements of a repartition, for reports. No decision depends on them.
///
/// @param writeGap the longest time that a client waited; empty if no client wrote
/// @param agreed whether each child has inherited exactly what its parents ended with
/// @param inheritedFiles how many data files the parents had in the end
public record RepartitionMetrics(
        Optional<Duration> predictedGap,
        Optional<Duration> writeGap,
        Optional<Boolean> agreed,
        Optional<Long> inheritedFiles) {
    public static final RepartitionMetrics NOTHING =
            new RepartitionMetrics(
                    Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public static RepartitionMetrics ofPrediction(Duration gap) {
        return new RepartitionMetrics(
                Optional.of(gap), Optional.empty(), Optional.empty(), Optional.empty());
    }

    public static RepartitionMetrics ofWriteGap(Duration gap) {
        return new RepartitionMetrics(
                Optional.empty(), Optional.of(gap), Optional.empty(), Optional.empty());
    }

    public static RepartitionMetrics ofInheritance(boolean agreed, long files) {
        return new RepartitionMetrics(
                Optional.empty(), Optional.empty(), Optional.of(agreed), Optional.of(files));
    }

    /// Newer measurements replace the old ones. Of two write gaps, the longer stays.
    public RepartitionMetrics and(RepartitionMetrics newer) {
        return new RepartitionMetrics(
                newer.predictedGap.or(() -> predictedGap),
                Stream.concat(writeGap.stream(), newer.writeGap.stream()).max(Duration::compareTo),
                newer.agreed.or(() -> agreed),
                newer.inheritedFiles.or(() -> inheritedFiles));
    }
}
