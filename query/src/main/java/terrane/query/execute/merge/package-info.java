/// Joins two relations of a frontend by keys and a time, where their rows lie in its files. Scans
/// send each series in order of time, so nothing is sorted, and the heap has only where each such
/// run lies (decision 0144).
@NullMarked
package terrane.query.execute.merge;

import org.jspecify.annotations.NullMarked;
