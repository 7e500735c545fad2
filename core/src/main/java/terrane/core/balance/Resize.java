package terrane.core.balance;

import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.repartition.RepartitionOrder;

import java.util.List;
import java.util.Optional;

/// A split or a merge that the cluster needs.
///
/// @param regions one to split, or two to merge
/// @param leader of the first region
/// @param why what makes it necessary
/// @param obstacle why it does not begin now; empty if it does
public record Resize(
        List<RegionId> regions, PeerId leader, String why, Optional<Obstacle> obstacle) {
    public Resize {
        regions = List.copyOf(regions);
    }

    /// @param label a word for programs
    /// @param text says for people what is the case, and what would change it
    public record Obstacle(String label, String text) {
        static Obstacle of(Verdict verdict) {
            return new Obstacle(verdict.label(), verdict.text());
        }
    }

    public boolean isSplit() {
        return regions.size() == 1;
    }

    public boolean begins() {
        return obstacle.isEmpty();
    }

    public RepartitionOrder order() {
        return isSplit()
                ? new RepartitionOrder.Split(regions.getFirst())
                : new RepartitionOrder.Merge(regions.getFirst(), regions.getLast());
    }

    /// A word for programs.
    public String label() {
        return obstacle.map(Obstacle::label).orElse(isSplit() ? "SPLIT" : "MERGE");
    }

    public String text() {
        String verb = isSplit() ? "split" : "merge";
        return obstacle.map(
                        each -> "should %s, because %s; but %s".formatted(verb, why, each.text()))
                .orElse("%ss, because %s".formatted(verb, why));
    }
}
