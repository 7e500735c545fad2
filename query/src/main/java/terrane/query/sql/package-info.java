/// Runs a SELECT over tables with many regions: finds out which columns and rows the query needs,
/// fetches them from the regions into DuckDB, and runs the query there. `SelectDistributor` divides
/// queries that datanodes can run in parts.
///
/// Conditions that are pushed down to the regions only save work. DuckDB runs the whole query over
/// the rows that the regions return, so they never change the result. A query can read only tables:
/// no files, network, environment or settings. Its memory, time and result are limited.
@NullMarked
package terrane.query.sql;

import org.jspecify.annotations.NullMarked;
