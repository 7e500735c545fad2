/// The rules that make DuckDB compute what `docs/reference/semantics.md` says. [Rules] applies
/// them, and [FunctionTable] has a row for each function that needs one.
///
/// A rule takes types only from its `Site`, and what it makes is not rewritten again.
@NullMarked
package terrane.query.sql.rewrite;

import org.jspecify.annotations.NullMarked;
