package terrane.query.sql;

/// A SELECT that was rewritten for its first stage.
///
/// @param select runs only with the result of that stage in its place
public record StagedSelect(AnalyzedSelect select, LimitPlanner.Staged first) {}
