/// Imports what `greptime cli data export` or `COPY DATABASE … TO` has written.
///
/// Of the export's SQL only statements run that create the database, a table or a view in it.
/// `copy_from.sql` is not read: it names paths on the server that made the export.
@NullMarked
package terrane.cli.importing.greptime;

import org.jspecify.annotations.NullMarked;
