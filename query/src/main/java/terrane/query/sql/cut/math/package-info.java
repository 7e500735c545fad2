/// Logarithms, powers, trigonometry and long lists of numbers as expressions of a scan, computed as
/// DuckDB computes them.
@NullMarked
package terrane.query.sql.cut.math;

import org.jspecify.annotations.NullMarked;
