package terrane.query.sql.flow;

import terrane.query.plan.OtherQueryException;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Finds the key of a union: those of its branches, and a column with another constant in each.
final class UnionAnalyzer {
    private final TermFacts facts;
    private final List<FlowRelation> branches;

    UnionAnalyzer(TermFacts facts, List<FlowRelation> branches) {
        this.facts = facts;
        this.branches = branches;
    }

    FlowRelation analyze() {
        var first = branches.getFirst().columns();
        OtherQueryException.unless(
                branches.stream().allMatch(branch -> branch.columns().size() == first.size()),
                "its branches differ in their columns");
        var columns = new ArrayList<FlowRelation.Named>();
        for (int i = 0; i < first.size(); i++) {
            var term = FlowTerm.unknown(terms(i).stream().anyMatch(each -> each.hasClock));
            if (terms(i).stream().allMatch(facts::isNotNull)) {
                facts.addNotNull(term);
            }
            columns.add(first.get(i).with(term));
        }
        var positions = new TreeSet<Integer>();
        branches.forEach(branch -> positions.addAll(branch.keyPositions(facts)));
        var label = IntStream.range(0, first.size()).filter(this::isLabel).findFirst();
        label.ifPresent(positions::add);
        var keys = positions.stream().map(i -> columns.get(i).term()).toList();
        var union = new FlowRelation(columns, false, FlowTerm.unknown(), keys);
        if (label.isPresent()
                && branches.stream().allMatch(each -> each.isKey(List.copyOf(positions), facts))) {
            facts.addDependency(keys, List.of(union.row()));
        }
        return union;
    }

    private List<FlowTerm> terms(int position) {
        return branches.stream().map(branch -> branch.columns().get(position).term()).toList();
    }

    private boolean isLabel(int position) {
        var labels = terms(position).stream().flatMap(term -> facts.label(term).stream());
        return labels.distinct().count() == branches.size();
    }
}
