/// SQL and PromQL without a cluster: `sql` parses and plans, `plan` holds what is planned,
/// `execute` runs it in DuckDB, `value` converts constants, and `result` encodes rows for clients.
@NullMarked
package terrane.query;

import org.jspecify.annotations.NullMarked;
