package terrane.core.repartition;

import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionHash;

import java.util.List;
import java.util.Optional;

/// What a user or the balancer asks for.
public sealed interface RepartitionOrder {
    TableId table();

    /// Cuts a region in two by hash, where its leader proposes.
    record Split(RegionId region) implements RepartitionOrder {
        @Override
        public TableId table() {
            return region.table();
        }
    }

    record Merge(RegionId first, RegionId second) implements RepartitionOrder {
        @Override
        public TableId table() {
            return first.table();
        }
    }

    /// Gives the rows of a region another WAL partition.
    ///
    /// @param topic empty for the one with the fewest regions
    record ChangeWal(RegionId region, Optional<String> topic) implements RepartitionOrder {
        @Override
        public TableId table() {
            return region.table();
        }
    }

    /// See [RuleEdit#byHash]. From format level 20 on.
    record ByHash(TableId table, PartitionHash hash, int regionCount) implements RepartitionOrder {}

    /// See [RuleEdit#ofConditions].
    record Replace(TableId table, List<PartitionExpr> from, List<PartitionExpr> into)
            implements RepartitionOrder {}
}
