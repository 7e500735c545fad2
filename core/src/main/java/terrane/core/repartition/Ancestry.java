package terrane.core.repartition;

import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionRule;

import java.util.List;
import java.util.stream.Stream;

/// Which regions a repartition replaces by which. Each child's manifest has it, so that shared
/// storage alone tells a table's rule.
///
/// @param repartition the procedure
/// @param rule the table's rule afterwards
/// @param children in the order of the rule
public record Ancestry(
        ProcedureId repartition,
        List<Parent> parents,
        List<RegionId> children,
        PartitionRule rule) {
    public Ancestry {
        parents = List.copyOf(parents);
        children = List.copyOf(children);
    }

    /// A region that is replaced, and the series that it had.
    public record Parent(RegionId region, PartitionExpr share) {}

    public TableId table() {
        return children.getFirst().table();
    }

    public List<RegionId> parentIds() {
        return parents.stream().map(Parent::region).toList();
    }

    /// The parents, then the children.
    public List<RegionId> regions() {
        return Stream.concat(parentIds().stream(), children.stream()).toList();
    }

    public boolean involves(RegionId region) {
        return children.contains(region) || parentIds().contains(region);
    }

    /// The children that get rows of the parents. With partitions by batch the first gets all.
    public List<RegionId> heirs() {
        return rule.isByBatch() ? children.subList(0, 1) : children;
    }

    public PartitionExpr share(RegionId child) {
        return rule.share(rule.place(child.number()).orElseThrow());
    }

    /// The word for reports.
    public String kind() {
        return parents.size() == 1 && children.size() > 1
                ? "split"
                : parents.size() > 1 && children.size() == 1 ? "merge" : "repartition";
    }
}
