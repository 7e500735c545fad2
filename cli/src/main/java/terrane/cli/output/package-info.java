/// Prints for people and for scripts: progress, tables, and the results of SQL.
@NullMarked
package terrane.cli.output;

import org.jspecify.annotations.NullMarked;
