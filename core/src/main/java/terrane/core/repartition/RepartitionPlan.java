package terrane.core.repartition;

import terrane.core.WalPartition;
import terrane.core.migration.MigrationPlan;

import java.time.Instant;
import java.util.Optional;

/// What a repartition is to achieve. It does not change while the procedure runs.
///
/// @param wal the WAL partition of all children; empty to choose one for each when they open
/// @param limits the timeout is that of Gathering and Opening
/// @param reason why the balancer has begun it; empty if a user has
public record RepartitionPlan(
        Ancestry ancestry,
        Optional<WalPartition> wal,
        MigrationPlan.Limits limits,
        Optional<String> reason,
        Instant submitted) {}
