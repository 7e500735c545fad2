/// Sends the rows of files to a table so that none is lost or doubled, and compares the counts.
///
/// One batch is on its way at a time, so rows arrive in the order of their file. The table's
/// [LoadHistory] is saved before each, and names it by its rows and their digest: a file may be
/// mended or grow behind the rows that were sent.
@NullMarked
package terrane.cli.importing.table;

import org.jspecify.annotations.NullMarked;
