/// Reads the files of users, for COPY and `terrane import`: CSV and its relatives, JSON, Parquet
/// and ORC.
///
/// A [FileOpener] makes a [RecordReader] of a [UserFile], and a [BatchReader] turns its records
/// into rows of a table. Memory does not grow with the file. What is ambiguous or would lose a
/// value is refused with the user's name of the file, the line, the column and the option that
/// helps.
@NullMarked
package terrane.query.file;

import org.jspecify.annotations.NullMarked;
