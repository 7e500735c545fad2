package terrane.core.scan;

import terrane.core.partition.PartitionExpr;
import terrane.core.table.Literal;

import java.util.List;

/// One conjunct of a WHERE clause that a region can apply. A null never satisfies a comparison.
public sealed interface Predicate {
    int columnId();

    /// The column compared with a constant.
    record Compare(int columnId, PartitionExpr.Operator operator, Literal value)
            implements Predicate {}

    /// The column equals one of the constants.
    record In(int columnId, List<Literal> values) implements Predicate {}

    /// The text in the column has one of the terms; see [Words#hasTerm].
    record HasTerm(int columnId, List<String> terms) implements Predicate {}

    /// The row's series lies in the share of a region.
    ///
    /// @param columnId any tag; the share depends on others too
    record InShare(int columnId, PartitionExpr share) implements Predicate {}

    /// The column is null, or is not.
    record IsNull(int columnId, boolean negated) implements Predicate {}
}
