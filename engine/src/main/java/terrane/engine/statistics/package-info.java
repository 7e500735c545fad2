/// What the footers of data files say of their row groups, so that scans need not decode those that
/// cannot matter.
///
/// Invariant: a row group is skipped only where its rows have no other versions. A row that fails a
/// condition still hides an older one that meets it.
@org.jspecify.annotations.NullMarked
package terrane.engine.statistics;
