package terrane.query.sql.simple;

import terrane.core.scan.AggregateRequest.Function;
import terrane.query.plan.AggregateQuery.BucketForm;

/// An expression of a [SimpleSelect]. Names have the case in which they are written.
sealed interface SimpleExpression {
    /// A column, or an alias.
    ///
    /// @param identifier the name in the case that the dialect gives it
    /// @param mayBeFunction whether it is a word such as `current_date`
    record Name(String text, String identifier, boolean mayBeFunction)
            implements SimpleExpression {}

    /// The number of a column of the result, from 1.
    record Position(int number) implements SimpleExpression {}

    /// The beginning of the time bucket that holds a column's value.
    record Bucket(BucketForm form, long seconds, String column) implements SimpleExpression {}

    /// An aggregate.
    ///
    /// @param name in lower case
    /// @param function what datanodes compute for it; the sum for an average
    /// @param column empty for `*`
    /// @param by the column by which `arg_min` or `arg_max` chooses a value; empty for the others
    record Call(String name, Function function, String column, String by)
            implements SimpleExpression {}
}
