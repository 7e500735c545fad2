/// Parses InfluxDB's line protocol into columns, and converts these to rows of a table.
///
/// Invariants: a request is parsed whole before any of its rows is written; a refused point creates
/// no table and no column; malformed bytes end in a rejection that names line and column, in time
/// and memory proportional to the bytes; all names and text are UTF-8.
@NullMarked
package terrane.frontend.protocol.influx;

import org.jspecify.annotations.NullMarked;
