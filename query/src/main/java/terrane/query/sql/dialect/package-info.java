/// Everything that changes the text of a statement before DuckDB's parser reads it, and the rules
/// that a session or a cluster can choose. The passes run in this order:
///
/// 1. `MySqlDialect`, for MySQL's clients only: their quotes, comments and a few words.
/// 2. `SqlParameters`: the values of `?` and `$1`. EXECUTE puts its values in here, too.
/// 3. `SelectExtractor`, while the statement is parsed: backticks, and the case of table names.
///    Views and flows store the text as it is then.
/// 4. `TqlQuery.replaceAll`: each `TQL EVAL` becomes a SELECT of a relation.
/// 5. `QuerySyntax`: what GreptimeDB adds to SELECT. It runs `NullTreatment`, `CallSyntax`,
///    `ClauseSyntax` and `RangeSyntax`.
///
/// A pass reads tokens, so it never changes a string or a quoted name by mistake. Whatever depends
/// on names or types is left to the rules over the tree.
@NullMarked
package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;
