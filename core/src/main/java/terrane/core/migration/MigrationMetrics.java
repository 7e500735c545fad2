package terrane.core.migration;

import java.time.Duration;
import java.util.Optional;

/// Measurements of a migration, for reports. No decision depends on them.
///
/// @param lagRecords how many records the target was behind the log, when it last reported
/// @param predictedGap the write gap that was predicted before the handover
/// @param certificate what the source and the target reported about the handover
/// @param writeGap the longest time that a client waited; empty if no client wrote
public record MigrationMetrics(
        Optional<Long> lagRecords,
        Optional<Duration> predictedGap,
        Optional<HandoverCertificate> certificate,
        Optional<Duration> writeGap) {
    public static final MigrationMetrics NOTHING =
            new MigrationMetrics(
                    Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /// Merges in `newer` measurements, which replace the old ones. Of two write gaps, the longer
    /// stays.
    public MigrationMetrics and(MigrationMetrics newer) {
        return new MigrationMetrics(
                newer.lagRecords.or(() -> lagRecords),
                newer.predictedGap.or(() -> predictedGap),
                newer.certificate.or(() -> certificate),
                longer(writeGap, newer.writeGap));
    }

    private static Optional<Duration> longer(Optional<Duration> one, Optional<Duration> other) {
        if (one.isPresent() && other.isPresent()) {
            return one.get().compareTo(other.get()) >= 0 ? one : other;
        }
        return one.or(() -> other);
    }

    public MigrationMetrics withWriteGap(Duration gap) {
        return and(
                new MigrationMetrics(
                        Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(gap)));
    }
}
