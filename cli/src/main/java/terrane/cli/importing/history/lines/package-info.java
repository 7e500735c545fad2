/// Imports files of line protocol, and the exports of InfluxDB. It reads them once to check and to
/// plan, and writes only in a second pass, so a mistake in a file changes nothing.
@NullMarked
package terrane.cli.importing.history.lines;

import org.jspecify.annotations.NullMarked;
