package terrane.query.sql.flow;

import terrane.core.table.Column;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;

/// A value that each row of a relation has: a column, an expression, or the identity of the row.
/// Equal expressions are one object, whichever names and subqueries lead to them.
final class FlowTerm {
    /// What it is computed from; empty if nothing is known, and an empty list for a constant.
    final Optional<List<FlowTerm>> arguments;

    /// Present if it is a column of a table.
    final Optional<Column> column;

    /// Present if it cuts a time index into windows: its expression over [FlowWindow#TIME].
    final Optional<JsonNode> window;

    final boolean hasClock;

    /// Whether it is NULL only if an argument is.
    final boolean isStrict;

    FlowTerm(
            Optional<List<FlowTerm>> arguments,
            Optional<Column> column,
            Optional<JsonNode> window,
            boolean hasClock,
            boolean isStrict) {
        this.arguments = arguments;
        this.column = column;
        this.window = window;
        this.hasClock = hasClock;
        this.isStrict = isStrict;
    }

    /// A value of which nothing is known.
    static FlowTerm unknown() {
        return unknown(false);
    }

    static FlowTerm unknown(boolean hasClock) {
        return new FlowTerm(Optional.empty(), Optional.empty(), Optional.empty(), hasClock, false);
    }

    boolean isConstant() {
        return arguments.filter(List::isEmpty).isPresent() && !hasClock;
    }

    boolean isTag() {
        return column.filter(each -> each.semantic() == Column.Semantic.TAG).isPresent();
    }
}
