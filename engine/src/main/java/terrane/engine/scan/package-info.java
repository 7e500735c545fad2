/// Reads a region: rows, aggregates and text straight from files and memtables, and all other
/// queries through DuckDB. Every scanner sees the same merged rows.
@NullMarked
package terrane.engine.scan;

import org.jspecify.annotations.NullMarked;
