/// Imports CSV, JSON and Parquet files by the readers of COPY, and proposes a table for them.
///
/// A proposal comes from every row of the text files, and loses nothing: what is not plainly a
/// number or a time stays text, what is ambiguous is asked for, and the table keeps every row.
@NullMarked
package terrane.cli.importing.file;

import org.jspecify.annotations.NullMarked;
