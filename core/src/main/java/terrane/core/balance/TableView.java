package terrane.core.balance;

import terrane.core.RegionId;
import terrane.core.partition.PartitionOptions;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// What the metasrv leader knows about a table that it might split or merge.
///
/// @param regions in the order of the table's rule
/// @param isHashed false if the rule has comparisons; then only a person can say where to cut
/// @param isDivisible false if the table is one series, and cannot have partitions by batch
public record TableView(
        PartitionOptions options, boolean isHashed, boolean isDivisible, List<Part> regions) {
    public TableView {
        regions = List.copyOf(regions);
    }

    /// @param isLoose whether the balancer has cut it from the region before
    /// @param quiet for how long it has been far below every limit
    /// @param refusal why the last attempt to split or merge it has failed, while it rests from
    ///   that
    public record Part(
            RegionId id, Size size, boolean isLoose, Duration quiet, Optional<String> refusal) {}

    /// @param series in its memory; 0 if they are few
    public record Size(long series, long rows, int files) {
        public static final Size UNKNOWN = new Size(0, 0, 0);
    }
}
