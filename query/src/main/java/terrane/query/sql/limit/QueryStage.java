package terrane.query.sql.limit;

import org.jspecify.annotations.Nullable;

import terrane.query.sql.analyze.Binder;
import terrane.query.sql.tree.QueryNode;

import java.util.List;

/// A part of a statement that runs first, and then stands in it as a constant.
public sealed interface QueryStage permits BoundStage, SubqueryStage {
    /// Puts the texts of the part's result into a copy of the statement.
    QueryNode fill(QueryNode statement, List<List<@Nullable String>> rows, Binder binder);
}
