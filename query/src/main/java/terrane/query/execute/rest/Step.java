package terrane.query.execute.rest;

import terrane.core.table.ColumnType;

import java.util.List;

/// Makes rows of those of the step before it.
public sealed interface Step {
    record Filter(Term condition) implements Step {}

    record Project(List<Term> terms) implements Step {}

    /// Gives the keys and then the aggregates, for the groups in the order of their first rows.
    /// Without keys there is one group, also of no rows.
    record Group(List<Term> keys, List<Aggregate> aggregates) implements Step {}

    /// Rows with equal keys keep their order.
    ///
    /// @param offset how many of the first rows are left out
    record Sort(List<SortKey> keys, int offset, int limit) implements Step {}

    record SortKey(Term term, boolean isDescending, boolean hasNullsFirst) {}

    /// @param filter which rows it sees
    record Aggregate(Reduction reduction, List<Term> operands, Term filter, ColumnType type) {}

    /// All leave out the rows whose last operand is null.
    enum Reduction {
        COUNT,
        COUNT_DISTINCT,
        SUM,
        /// The first operand of a row in which the last one is least.
        AT_MIN,
        AT_MAX,
        /// Of the parts of [terrane.duckdb.function.PartialFunctions#covariance], and its `less`.
        COVARIANCE
    }
}
