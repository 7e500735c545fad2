package terrane.core.catalog;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.catalog.Procedure.Migrating;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Answers questions about write gaps from the procedures that the catalog remembers.
public final class WriteGapHistory {
    /// Older gaps say little about today's load. And slow handovers must not keep moves with a
    /// `max_pause` from ever being tried again.
    public static final Duration RECENT_TIMEOUT = Duration.ofMinutes(5);

    /// Enough that two unlucky handovers do not decide.
    private static final int SAMPLES_MAX = 5;

    private final List<Procedure> procedures;

    /// @param procedures the oldest first
    public WriteGapHistory(Collection<Procedure> procedures) {
        this.procedures = List.copyOf(procedures);
    }

    private Stream<Migrating> newestFirst() {
        return procedures.reversed().stream()
                .filter(Migrating.class::isInstance)
                .map(Migrating.class::cast);
    }

    /// Returns the epoch by which the catalog knows the procedure that has allocated `seen`. A
    /// procedure that had to reclaim the region knows only its last one.
    public Optional<Epoch> lastEpochOf(RegionId region, Epoch seen) {
        return newestFirst()
                .filter(migration -> migration.plan().region().equals(region))
                .flatMap(migration -> migration.given().stream())
                .filter(given -> !seen.isAbove(given))
                .min(Comparator.comparingLong(Epoch::value));
    }

    /// The repartition whose gap a client has met at the first write to a region under an epoch:
    /// the one that has made the region, unless the epoch began after that procedure's end.
    public Optional<Procedure.Repartitioning> repartitionOf(RegionId region, Epoch epoch) {
        var began =
                newestFirst()
                        .filter(migration ->
                                migration.plan().region().equals(region)
                                        && migration.given().equals(Optional.of(epoch)))
                        .map(Migrating::submitted)
                        .findFirst();
        return repartitions()
                .filter(each -> each.ancestry().children().contains(region))
                .filter(each ->
                        !each.finished()
                                || began.filter(each.stages().getLast().began()::isAfter)
                                        .isPresent())
                .findFirst();
    }

    private Stream<Procedure.Repartitioning> repartitions() {
        return procedures.reversed().stream()
                .filter(Procedure.Repartitioning.class::isInstance)
                .map(Procedure.Repartitioning.class::cast);
    }

    /// The median gap of the last repartitions, or else [#typicalGap].
    public Optional<Duration> typicalRepartitionGap(Instant now) {
        return median(
                        repartitions()
                                .filter(each ->
                                        each.stages()
                                                .getLast()
                                                .began()
                                                .isAfter(now.minus(RECENT_TIMEOUT)))
                                .flatMap(each -> each.measured().writeGap().stream()))
                .or(() -> typicalGap(now));
    }

    private static Optional<Duration> median(Stream<Duration> newestFirst) {
        var gaps = newestFirst.filter(Duration::isPositive).limit(SAMPLES_MAX).sorted().toList();
        return gaps.isEmpty() ? Optional.empty() : Optional.of(gaps.get((gaps.size() - 1) / 2));
    }

    /// The median gap of the last handovers for which a client has waited; of two the shorter one.
    /// Failovers and handovers that lost a node do not count.
    public Optional<Duration> typicalGap(Instant now) {
        var oldest = now.minus(RECENT_TIMEOUT);
        return median(
                newestFirst()
                        .filter(migration -> migration.stages().getLast().began().isAfter(oldest))
                        .map(Migrating::measured)
                        .filter(measured ->
                                measured.certificate()
                                        .flatMap(certificate -> certificate.source())
                                        .isPresent())
                        .flatMap(measured -> measured.writeGap().stream()));
    }
}
