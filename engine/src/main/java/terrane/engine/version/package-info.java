/// Finds out once which rows of a file or a block of a memtable have newer versions elsewhere. What
/// it remembers is about two sources that never change, so it never becomes wrong.
@org.jspecify.annotations.NullMarked
package terrane.engine.version;
