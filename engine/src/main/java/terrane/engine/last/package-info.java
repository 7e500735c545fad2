/// Finds the last row of each of many partitions, and remembers where these lie (decision 0125).
/// Each query checks what is remembered against its own sources, so nothing else has to report a
/// flush, a merge or a delete.
@org.jspecify.annotations.NullMarked
package terrane.engine.last;
