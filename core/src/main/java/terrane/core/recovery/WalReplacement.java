package terrane.core.recovery;

import terrane.core.RegionId;
import terrane.core.WalPartition;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// An operator's decision to give up what Kafka has lost, and to go on with a new topic.
///
/// @param topicId of the successor. The decision counts only for a Kafka that has this topic
/// @param missing the earlier generations of the successor that did not exist
/// @param losses the regions whose manifests named a lost log
/// @param decided by the wall clock of the operator's machine; for people
public record WalReplacement(
        WalPartition successor,
        String topicId,
        List<WalPartition> missing,
        List<Loss> losses,
        Instant decided) {

    public WalReplacement {
        missing = List.copyOf(missing);
        losses = List.copyOf(losses);
    }

    /// @param since from when on the region's writes may be lost; empty if that is not known
    public record Loss(RegionId region, Optional<Instant> since) {}

    public List<RegionId> regions() {
        return losses.stream().map(Loss::region).toList();
    }
}
