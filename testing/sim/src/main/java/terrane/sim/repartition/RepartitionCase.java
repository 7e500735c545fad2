package terrane.sim.repartition;

import terrane.core.repartition.RepartitionState;
import terrane.sim.table.Fault;
import terrane.sim.table.FaultMoment;
import terrane.sim.table.FaultTable;
import terrane.sim.table.FaultTarget;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One cell of the fault table of splits and merges: `fault` happens to `role` when the procedure
/// has entered `state`. The source is the datanode of the first parent. The target is that of the
/// second, or any other.
public record RepartitionCase(
        boolean isMerge, RepartitionState state, FaultTarget role, Fault fault) {
    public static List<RepartitionCase> all() {
        var cells = new ArrayList<RepartitionCase>();
        var hits =
                FaultTable.cells().stream()
                        .filter(cell -> cell.moment() == FaultMoment.OPENING)
                        .toList();
        for (boolean isMerge : new boolean[] {false, true}) {
            for (var state : RepartitionState.values()) {
                if (state != RepartitionState.ROLLED_BACK) {
                    hits.forEach(hit ->
                            cells.add(
                                    new RepartitionCase(isMerge, state, hit.role(), hit.fault())));
                    // It keeps its old rule, because it reaches no metasrv.
                    cells.add(
                            new RepartitionCase(
                                    isMerge, state, FaultTarget.FRONTEND, Fault.NO_LEASE));
                }
            }
        }
        return cells;
    }

    /// Empty if no cell has this name.
    public static Optional<RepartitionCase> named(String name) {
        return all().stream().filter(cell -> cell.toString().equals(name)).findFirst();
    }

    @Override
    public String toString() {
        return (isMerge ? "MERGE-" : "SPLIT-") + state + "-" + role + "-" + fault;
    }
}
