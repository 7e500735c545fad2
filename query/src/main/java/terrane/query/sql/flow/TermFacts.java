package terrane.query.sql.flow;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What holds for all rows of a query's result: which terms determine which others, which are
/// equal, and which are never NULL. Some columns are a key if they determine the identity of a row.
final class TermFacts {
    /// Rows that agree in all of `from` agree in all of `to`.
    private record Dependency(List<FlowTerm> from, List<FlowTerm> to) {}

    private final List<Dependency> dependencies = new ArrayList<>();
    private final List<List<FlowTerm>> equalities = new ArrayList<>();
    private final Set<FlowTerm> notNull = new HashSet<>();
    private final Map<FlowTerm, String> labels = new HashMap<>();

    void addDependency(Collection<FlowTerm> from, Collection<FlowTerm> to) {
        dependencies.add(new Dependency(List.copyOf(from), List.copyOf(to)));
    }

    /// Adds an expression, after its arguments.
    void addExpression(FlowTerm term) {
        term.arguments.ifPresent(arguments -> addDependency(arguments, List.of(term)));
    }

    void addEquality(FlowTerm left, FlowTerm right) {
        addDependency(List.of(left), List.of(right));
        addDependency(List.of(right), List.of(left));
        equalities.add(List.of(left, right));
    }

    /// Notes that a term is a constant with this text.
    void addLabel(FlowTerm term, String text) {
        labels.put(term, text);
    }

    Optional<String> label(FlowTerm term) {
        return Optional.ofNullable(labels.get(term));
    }

    void addNotNull(FlowTerm term) {
        notNull.add(term);
    }

    boolean isNotNull(FlowTerm term) {
        // Arguments come before their expressions, so one pass is enough.
        for (var each : dependencies) {
            for (var result : each.to()) {
                if (result.isStrict && result.arguments.filter(notNull::containsAll).isPresent()) {
                    notNull.add(result);
                }
            }
        }
        return notNull.contains(term);
    }

    boolean determines(Collection<FlowTerm> given, FlowTerm wanted) {
        var known = new HashSet<>(given);
        for (int size = -1; size < known.size(); ) {
            size = known.size();
            for (var each : dependencies) {
                if (known.containsAll(each.from())) {
                    known.addAll(each.to());
                }
            }
        }
        return known.contains(wanted);
    }

    /// The terms, and all that are equal to one of them.
    Set<FlowTerm> withEquals(Collection<FlowTerm> terms) {
        var all = new LinkedHashSet<>(terms);
        for (int size = -1; size < all.size(); ) {
            size = all.size();
            equalities.stream()
                    .filter(pair -> !Collections.disjoint(pair, all))
                    .forEach(all::addAll);
        }
        return all;
    }
}
