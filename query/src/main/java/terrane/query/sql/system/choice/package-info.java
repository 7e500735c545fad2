/// Finds the tables that a query of the catalog asks about (decision 0128). A choice may have too
/// many tables, but never too few: all conditions stay in the query.
@NullMarked
package terrane.query.sql.system.choice;

import org.jspecify.annotations.NullMarked;
