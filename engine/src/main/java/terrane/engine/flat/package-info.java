/// Reads sources with many short series column by column (decision 0123). A *flat source* has one
/// series with all rows, whose times do not ascend, and gives its tags and times as fields. Nothing
/// here holds the series of a file.
@org.jspecify.annotations.NullMarked
package terrane.engine.flat;
