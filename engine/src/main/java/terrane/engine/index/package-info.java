/// Finds series by their tags and labels: in the index that a data file with many series carries
/// (`docs/formats/data-files.md`), and in postings that grow with a memtable.
///
/// Invariant: both find exactly the series that a test of each series' values would find.
@org.jspecify.annotations.NullMarked
package terrane.engine.index;
